// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.judge;

import io.quorate.testkit.load.Anomaly;
import io.quorate.testkit.load.PassageReport;
import io.quorate.testkit.load.RecordFaults;
import io.quorate.testkit.load.internal.history.LoadHistory;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import io.quorate.testkit.load.internal.history.PartitionHistory;
import io.quorate.testkit.load.internal.history.ReadLog;
import io.quorate.testkit.load.internal.history.RecordCodec;
import io.quorate.testkit.load.internal.history.RecordCodec.Decoded;
import io.quorate.testkit.load.internal.history.RecordCodec.Stamp;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Judges the records of a workload in a topic to which an application has copied them, as {@link Judge} does in the topic
 * to which they were sent. The application may put a record into any partition; which one it came from is told by its
 * checksum. The order counts within one partition of either topic.
 *
 * <p>Not thread-safe.
 */
public final class PassageJudge {
    private final LoadHistory history;
    private final List<RecordCodec> codecs;
    private final List<Checker> checkers;
    private final Map<Anomaly.Kind, Long> found = new EnumMap<>(Anomaly.Kind.class);
    private final List<Anomaly> anomalies = new ArrayList<>();
    private long read;
    private long foreign;

    private record Route(TopicPartition to, int incarnation) {}

    public PassageJudge(LoadHistory history, List<RecordCodec> codecs) {
        this.history = history;
        this.codecs = List.copyOf(codecs);
        this.checkers = history.partitions().stream()
                .map(source -> new Checker(source.outcomes()))
                .toList();
    }

    /** Takes the records of each partition in the order of their offsets. */
    public void read(TopicPartition to, long offset, byte @Nullable [] value) {
        read++;
        Decoded decoded = Decoded.CORRUPT;
        // Most applications keep the partition.
        for (int i = 0; i < codecs.size() && decoded.equals(Decoded.CORRUPT); i++) {
            int from = (i + to.partition()) % codecs.size();
            decoded = codecs.get(from).decode(value);
            if (decoded.isOwn()) {
                meet(to, from, offset, decoded.stamp());
            }
        }
        if (decoded.equals(Decoded.CORRUPT)) {
            tell(new Anomaly(Anomaly.Kind.CORRUPT, to, "?", -1, offset));
        } else if (!decoded.isOwn()) {
            foreign++;
        }
    }

    private void meet(TopicPartition to, int from, long offset, Stamp stamp) {
        Route route = new Route(to, stamp.incarnation());
        for (Anomaly.Kind kind : checkers.get(from).check(stamp.producer(), stamp.sequence(), route)) {
            String producer = kind == Anomaly.Kind.CORRUPT ? "?" : name(stamp.producer());
            tell(new Anomaly(kind, to, producer, stamp.sequence(), offset));
        }
    }

    /** How many acknowledged records have not been read yet. */
    public long awaited() {
        return missing().count();
    }

    /** The offset behind the last acknowledged record of a source partition, as the workload's own group read it. */
    public static long end(PartitionHistory source) {
        ReadLog reads = source.reads();
        for (int index = reads.size() - 1; index >= 0; index--) {
            Decoded decoded = Decoded.unpacked(reads.content(index));
            Stamp stamp = decoded.stamp();
            if (decoded.isOwn()
                    && stamp.producer() < source.producers()
                    && stamp.sequence() < source.outcomes(stamp.producer()).sent()
                    && source.outcomes(stamp.producer()).outcome(stamp.sequence()) == Outcome.ACKNOWLEDGED) {
                return reads.offset(index) + 1;
            }
        }
        return 0;
    }

    public PassageReport report(List<String> unread) {
        List<String> incomplete = new ArrayList<>(unread);
        if (read > 0 && count(Anomaly.Kind.CORRUPT) == read) {
            incomplete.add(
                    "none of the records in the output has the bytes that the workload sent, so the application"
                            + " changes them, for example by treating them as strings. Use DeliveryCheck for such an application");
        }
        if (incomplete.isEmpty()) {
            missing().forEach(this::tell);
        }
        return new PassageReport(
                history.acknowledged(),
                read,
                foreign,
                incomplete.isEmpty() ? 0 : awaited(),
                new RecordFaults(
                        count(Anomaly.Kind.LOST),
                        count(Anomaly.Kind.DUPLICATED),
                        count(Anomaly.Kind.REORDERED),
                        count(Anomaly.Kind.CORRUPT),
                        count(Anomaly.Kind.ABORTED_READ),
                        0,
                        0),
                anomalies,
                incomplete);
    }

    private Stream<Anomaly> missing() {
        return IntStream.range(0, history.size()).boxed().flatMap(from -> IntStream.range(
                        0, history.producers().size())
                .boxed()
                .flatMap(producer -> missing(from, producer)));
    }

    private Stream<Anomaly> missing(int from, int producer) {
        TopicPartition source = history.partition(from).partition();
        return checkers.get(from)
                .missing(producer)
                .mapToObj(sequence -> new Anomaly(Anomaly.Kind.LOST, source, name(producer), sequence, -1));
    }

    private void tell(Anomaly anomaly) {
        if (found.merge(anomaly.kind(), 1L, Long::sum) <= PartitionHistory.LISTED) {
            anomalies.add(anomaly);
        }
    }

    private String name(int producer) {
        return history.producers().get(producer);
    }

    private long count(Anomaly.Kind kind) {
        return found.getOrDefault(kind, 0L);
    }
}
