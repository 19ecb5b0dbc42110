// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.judge;

import io.quorate.testkit.load.Anomaly;
import io.quorate.testkit.load.RecordCounts;
import io.quorate.testkit.load.RecordFaults;
import io.quorate.testkit.load.internal.history.CommitLog;
import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import io.quorate.testkit.load.internal.history.PartitionHistory;
import io.quorate.testkit.load.internal.history.ReadLog;
import io.quorate.testkit.load.internal.history.RecordCodec.Decoded;
import io.quorate.testkit.load.internal.history.RecordCodec.Stamp;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Judges the history of one partition by the rules of {@link Checker}, to build a workload's report. It does not change the history.
 *
 * <ul>
 *   <li>Records of another run are counted as foreign. Damaged bytes are corrupt.
 *   <li>The order of different incarnations of a producer is not compared: a request of an abandoned producer may reach the log
 *       after its successor's.
 *   <li>An aborted read counts only if the group reads committed records.
 *   <li>A missing record is lost if the partition was read to its end, and unverified otherwise.
 *   <li>A committed offset below one that was acknowledged before it was requested has regressed.
 * </ul>
 */
public final class Judge {
    private final PartitionHistory history;
    private final List<String> producerNames;
    private final Isolation isolation;

    private final Checker checker;
    private final List<Anomaly> anomalies = new ArrayList<>();
    private final Map<Anomaly.Kind, Long> anomalyCounts = new EnumMap<>(Anomaly.Kind.class);
    private long foreign;
    private long unverified;

    private Judge(PartitionHistory history, List<String> producerNames, Isolation isolation) {
        this.history = history;
        this.producerNames = producerNames;
        this.isolation = isolation;
        this.checker = new Checker(history.outcomes());
    }

    public static Verdict judge(PartitionHistory history, List<String> producerNames, Isolation isolation) {
        return new Judge(history, producerNames, isolation).verdict();
    }

    private Verdict verdict() {
        ReadLog reads = history.reads();
        for (int index = 0; index < reads.size(); index++) {
            judgeRead(reads.offset(index), Decoded.unpacked(reads.content(index)));
        }
        anomalyCounts.put(Anomaly.Kind.REWRITTEN, reads.rewritten());
        reportCommitRegressions();
        reportMissingRecords();
        RecordCounts counts = new RecordCounts(
                sent(),
                history.count(Outcome.ACKNOWLEDGED),
                history.count(Outcome.ABORTED),
                history.count(Outcome.UNKNOWN),
                reads.size(),
                reads.redelivered(),
                foreign,
                unverified);
        return new Verdict(counts, faults(), List.copyOf(anomalies));
    }

    private void judgeRead(long offset, Decoded decoded) {
        if (decoded.kind() == Decoded.Kind.FOREIGN) {
            foreign++;
            return;
        }
        Stamp stamp = decoded.stamp();
        // Neither foreign nor our own: the bytes are damaged.
        if (!decoded.isOwn()) {
            reportAnomaly(Anomaly.Kind.CORRUPT, -1, stamp.producer(), offset);
            return;
        }
        for (Anomaly.Kind kind : checker.check(stamp.producer(), stamp.sequence(), stamp.incarnation())) {
            if (kind != Anomaly.Kind.ABORTED_READ || isolation == Isolation.READ_COMMITTED) {
                reportAnomaly(kind, stamp.sequence(), stamp.producer(), offset);
            }
        }
    }

    private void reportCommitRegressions() {
        CommitLog commits = history.commits();
        commits.regressedOffsets().forEach(offset -> reportAnomaly(Anomaly.Kind.COMMIT_REGRESSED, -1, 0, offset));
        anomalyCounts.put(Anomaly.Kind.COMMIT_REGRESSED, commits.regressions());
    }

    private void reportMissingRecords() {
        boolean readToEnd = history.isReadToEnd();
        for (int producer = 0; producer < history.producers(); producer++) {
            int producerIndex = producer;
            if (readToEnd) {
                checker.missing(producerIndex)
                        .forEach(sequence -> reportAnomaly(Anomaly.Kind.LOST, sequence, producerIndex, -1));
            } else {
                unverified += checker.missing(producerIndex).count();
            }
        }
    }

    /**
     * Counts an anomaly, and lists the first ones of each kind. A sequence or offset of -1 means that there is none. Without a sequence,
     * the producer is ignored.
     */
    private void reportAnomaly(Anomaly.Kind kind, int sequence, int producer, long offset) {
        if (anomalyCounts.merge(kind, 1L, Long::sum) <= PartitionHistory.MAX_LISTED_ANOMALIES) {
            String name = sequence < 0 || producer >= producerNames.size() ? "?" : producerNames.get(producer);
            anomalies.add(new Anomaly(kind, history.partition(), name, sequence, offset));
        }
    }

    private long sent() {
        return IntStream.range(0, history.producers())
                .mapToLong(producer -> history.outcomes(producer).sent())
                .sum();
    }

    private long count(Anomaly.Kind kind) {
        return anomalyCounts.getOrDefault(kind, 0L);
    }

    private RecordFaults faults() {
        return new RecordFaults(
                count(Anomaly.Kind.LOST),
                count(Anomaly.Kind.DUPLICATED),
                count(Anomaly.Kind.REORDERED),
                count(Anomaly.Kind.CORRUPT),
                count(Anomaly.Kind.ABORTED_READ),
                count(Anomaly.Kind.REWRITTEN),
                count(Anomaly.Kind.COMMIT_REGRESSED));
    }

    /** The isolation level by which the group's reads are judged. Saved histories store the names of these constants. */
    public enum Isolation {
        READ_COMMITTED,
        READ_UNCOMMITTED
    }

    /** The numbers of one partition, and the first anomalies of each kind. */
    public record Verdict(RecordCounts counts, RecordFaults faults, List<Anomaly> anomalies) {}
}
