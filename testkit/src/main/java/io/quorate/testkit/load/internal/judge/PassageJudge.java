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
 * Judges the records of a workload in an output topic to which an application has copied them, as {@link Judge} does in the input topic.
 * The application may write a record to any partition; the record's checksum identifies its input partition. Order is compared only among
 * records with the same input partition, output partition and producer incarnation.
 *
 * <p>Not thread-safe.
 */
public final class PassageJudge {
    private final LoadHistory history;
    private final List<RecordCodec> codecs;
    private final List<Checker> checkers;
    private final Map<Anomaly.Kind, Long> anomalyCounts = new EnumMap<>(Anomaly.Kind.class);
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

    /** Judges one record of the output. Call it in offset order for each output partition. */
    public void judgeOutputRecord(TopicPartition to, long offset, byte @Nullable [] value) {
        read++;
        Decoded decoded = Decoded.CORRUPT;
        // Only the codec of the record's input partition accepts its checksum, so try each in turn. Start at the output
        // partition's number, because most applications keep the partition.
        for (int i = 0; i < codecs.size() && decoded.equals(Decoded.CORRUPT); i++) {
            int from = (i + to.partition()) % codecs.size();
            decoded = codecs.get(from).decode(value);
            if (decoded.isOwn()) {
                judgeOwnRecord(to, from, offset, decoded.stamp());
            }
        }
        if (decoded.equals(Decoded.CORRUPT)) {
            reportAnomaly(new Anomaly(Anomaly.Kind.CORRUPT, to, "?", -1, offset));
        } else if (!decoded.isOwn()) {
            foreign++;
        }
    }

    private void judgeOwnRecord(TopicPartition to, int from, long offset, Stamp stamp) {
        Route route = new Route(to, stamp.incarnation());
        for (Anomaly.Kind kind : checkers.get(from).check(stamp.producer(), stamp.sequence(), route)) {
            String producer = kind == Anomaly.Kind.CORRUPT ? "?" : name(stamp.producer());
            reportAnomaly(new Anomaly(kind, to, producer, stamp.sequence(), offset));
        }
    }

    /** How many acknowledged records have not been read yet. */
    public long missingCount() {
        return missing().count();
    }

    /** Returns the offset after the last acknowledged record that the workload's group read in an input partition, or 0 if none. */
    public static long acknowledgedEndOffset(PartitionHistory source) {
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

    /**
     * Builds the report; call it once. Missing records count as lost only if verification was complete, and otherwise as unverified.
     *
     * @param unread the reasons why the output may not have been read completely; empty if it was
     */
    public PassageReport report(List<String> unread) {
        List<String> incomplete = new ArrayList<>(unread);
        if (read > 0 && count(Anomaly.Kind.CORRUPT) == read) {
            incomplete.add(
                    "none of the records in the output has the bytes that the workload sent, so the application"
                            + " changes them, for example by treating them as strings. Use DeliveryCheck for such an application");
        }
        if (incomplete.isEmpty()) {
            missing().forEach(this::reportAnomaly);
        }
        // The two zeros are rewritten offsets and commit regressions, which are not checked in the output.
        return new PassageReport(
                history.acknowledged(),
                read,
                foreign,
                incomplete.isEmpty() ? 0 : missingCount(),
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
        return IntStream.range(0, history.size())
                .boxed()
                .flatMap(from -> IntStream.range(0, history.producers().size())
                        .boxed()
                        .flatMap(producer -> missing(from, producer)));
    }

    private Stream<Anomaly> missing(int from, int producer) {
        TopicPartition source = history.partition(from).partition();
        return checkers.get(from)
                .missing(producer)
                .mapToObj(sequence -> new Anomaly(Anomaly.Kind.LOST, source, name(producer), sequence, -1));
    }

    private void reportAnomaly(Anomaly anomaly) {
        if (anomalyCounts.merge(anomaly.kind(), 1L, Long::sum) <= PartitionHistory.MAX_LISTED_ANOMALIES) {
            anomalies.add(anomaly);
        }
    }

    private String name(int producer) {
        return history.producers().get(producer);
    }

    private long count(Anomaly.Kind kind) {
        return anomalyCounts.getOrDefault(kind, 0L);
    }
}
