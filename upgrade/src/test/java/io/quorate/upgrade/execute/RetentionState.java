// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The retention configs of brokers 1 and 2, and Kafka's order of precedence among them. All times are in hours.
 *
 * @param files the lines of each broker's file
 * @param dynamic {@code log.retention.ms} by broker id, or {@link #CLUSTER}
 */
record RetentionState(Map<Integer, Map<String, Long>> files, Map<String, Long> dynamic) {
    static final String HOURS = "log.retention.hours";
    static final String MS = "log.retention.ms";
    static final String CLUSTER = "cluster";
    static final long HOUR = 3_600_000;
    static final List<Integer> BROKERS = List.of(1, 2);

    static RetentionState of(Map<String, Long> file, Map<String, Long> dynamic) {
        return new RetentionState(Map.of(1, file, 2, file), dynamic);
    }

    /** Files with 30 days, in one of them above a shorter line. Each dynamic value is absent, equal to the files, or different. */
    static List<RetentionState> starts() {
        List<RetentionState> starts = new ArrayList<>();
        for (Map<String, Long> file : List.of(Map.of(HOURS, 720L), Map.of(MS, 720L), Map.of(MS, 720L, HOURS, 360L))) {
            for (long cluster : List.of(0L, 720L, 1440L)) {
                for (long own : List.of(0L, 720L, 360L)) {
                    Map<String, Long> dynamic = new TreeMap<>(Map.of(CLUSTER, cluster, "2", own));
                    dynamic.values().removeIf(time -> time == 0);
                    starts.add(of(file, dynamic));
                }
            }
        }
        return starts;
    }

    static String text(String key, long hours) {
        return String.valueOf(key.equals(MS) ? hours * HOUR : hours);
    }

    static long hours(String key, String text) {
        return Long.parseLong(text) / (key.equals(MS) ? HOUR : 1);
    }

    Map<String, Long> file(int broker) {
        return Objects.requireNonNull(files.get(broker));
    }

    long inFile(int broker) {
        return file(broker).getOrDefault(MS, file(broker).getOrDefault(HOURS, 168L));
    }

    Optional<Long> dynamic(int broker) {
        return Optional.ofNullable(dynamic.get(String.valueOf(broker)))
                .or(() -> Optional.ofNullable(dynamic.get(CLUSTER)));
    }

    long effective(int broker) {
        return dynamic(broker).orElse(inFile(broker));
    }
}
