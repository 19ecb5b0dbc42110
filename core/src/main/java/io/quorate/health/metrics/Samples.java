// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The values of one snapshot, by family and values of tags. What was not read is {@link #UNKNOWN} or absent, never 0.
 *
 * <p>Confined to one thread.
 */
final class Samples {
    static final double UNKNOWN = Double.NaN;

    private final Map<Family, Map<List<String>, Double>> values = new EnumMap<>(Family.class);

    void put(Family family, double value, String... tagValues) {
        values.computeIfAbsent(family, _ -> new LinkedHashMap<>()).put(List.of(tagValues), value);
    }

    /**
     * Adds the total, a series for each of the {@code limit} largest topics, and the number of topics left out. A total of 0 is reported as
     * unknown unless the data is complete.
     */
    void putByTopic(Family family, Map<String, ? extends Number> byTopic, boolean complete, int limit) {
        double sum = byTopic.values().stream().mapToDouble(Number::doubleValue).sum();
        put(family, sum == 0 && !complete ? UNKNOWN : sum, Family.TOTAL);
        byTopic.entrySet().stream()
                .sorted(Comparator.<Map.Entry<String, ? extends Number>>comparingLong(
                                entry -> -entry.getValue().longValue())
                        .thenComparing(entry -> entry.getKey()))
                .limit(limit)
                .forEach(entry -> put(family, entry.getValue().doubleValue(), entry.getKey()));
        putLeftOut(family, Math.max(0, byTopic.size() - limit));
    }

    void putLeftOut(Family family, int series) {
        put(Family.LEFT_OUT, series, family.prometheusName());
    }

    Map<List<String>, Double> of(Family family) {
        return values.getOrDefault(family, Map.of());
    }
}
