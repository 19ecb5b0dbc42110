// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.history;

import io.quorate.testkit.load.internal.history.OutcomeLog.Outcome;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * The history of one partition of a workload: the outcome of each sent record, the content of each offset that was read, and the group's
 * position and commits.
 *
 * <p>Thread-safe: producers, consumers and callers that ask for progress share it.
 */
public final class PartitionHistory {
    /** How many anomalies of each kind are listed for one partition. All are counted. */
    public static final int MAX_LISTED_ANOMALIES = 20;

    private final TopicPartition partition;
    private final long baseline;
    private final List<OutcomeLog> outcomes = new ArrayList<>();
    private final CommitLog commits;
    private ReadLog reads = new ReadLog();
    private long acknowledgedEnd;
    private long position;
    private long lag;
    private OptionalLong end = OptionalLong.empty();

    /**
     * Begins the history of a partition.
     *
     * @param baseline the offset at which the partition ended before the workload began; what lies below is not judged
     */
    public PartitionHistory(TopicPartition partition, int producers, long baseline) {
        this.partition = partition;
        this.baseline = baseline;
        this.position = baseline;
        this.acknowledgedEnd = baseline;
        this.commits = new CommitLog(baseline);
        for (int producer = 0; producer < producers; producer++) {
            outcomes.add(new OutcomeLog());
        }
    }

    public TopicPartition partition() {
        return partition;
    }

    public int producers() {
        return outcomes.size();
    }

    public synchronized int takeNextSequence(int producer) {
        return outcomes.get(producer).next();
    }

    public synchronized void settle(int producer, int sequence, Outcome outcome) {
        outcomes.get(producer).settle(sequence, outcome);
    }

    /** Records the offset at which a broker stored a record. The offset is negative if the response had none. */
    public synchronized void recordStoredOffset(long offset) {
        acknowledgedEnd = Math.max(acknowledgedEnd, offset + 1);
    }

    /** Records what was read at an offset, unless the offset is below the baseline. Returns whether a new offset was added. */
    public synchronized boolean recordRead(long offset, RecordCodec.Decoded decoded) {
        int before = reads.size();
        if (offset >= baseline) {
            reads.add(offset, decoded.packed());
        }
        return reads.size() > before;
    }

    /** Records the group's position, which is the offset that it reads next, and its lag if that is known. */
    public synchronized void recordPosition(long nextOffset, OptionalLong remaining) {
        position = nextOffset;
        remaining.ifPresent(records -> lag = records);
    }

    /** Records a commit of the group that the coordinator has acknowledged. */
    public synchronized void recordCommit(long offset) {
        commits.raiseFloor(offset);
    }

    /** Returns the lowest committed offset that a request sent from now on may return without being a regression. */
    public synchronized long committedFloor() {
        return commits.floor();
    }

    /** Records a fetched committed offset, or -1 if there was none, with the {@link #committedFloor()} from before the request. */
    public synchronized void recordFetchedCommit(long floor, long offset) {
        commits.recordFetchedOffset(floor, offset);
    }

    /** Records the log's end offset, which must have been fetched after the last record was sent. */
    public synchronized void recordEndOffset(long offset) {
        end = OptionalLong.of(offset);
    }

    public synchronized boolean isReadToEnd() {
        return whyNotReadToEnd().isEmpty();
    }

    /**
     * Returns why the partition does not count as read to its end, or empty if it does. With such a reason, missing records are unverified,
     * not lost.
     *
     * <p>An end offset below what was acknowledged or read is not trusted, because a new leader's high watermark may still be behind.
     */
    public synchronized Optional<String> whyNotReadToEnd() {
        long known = Math.max(acknowledgedEnd, reads.end());
        if (end.isEmpty()) {
            return Optional.of("its end offset could not be read");
        }
        if (end.getAsLong() < known) {
            return Optional.of(
                    "its log ends at offset %s, but records up to offset %s were acknowledged or read: the log was"
                                    .formatted(end.getAsLong(), known - 1)
                            + " truncated, or its high watermark has not caught up");
        }
        if (position < end.getAsLong()) {
            return Optional.of("the group read up to offset %s of %s".formatted(position, end.getAsLong()));
        }
        return Optional.empty();
    }

    public synchronized long count(Outcome outcome) {
        return outcomes.stream().mapToLong(log -> log.count(outcome)).sum();
    }

    public synchronized long acknowledgedBy(int producer) {
        return outcomes.get(producer).count(Outcome.ACKNOWLEDGED);
    }

    public synchronized long readCount() {
        return reads.size();
    }

    public synchronized long lag() {
        return lag;
    }

    /** Returns the outcomes of one producer: for the judge, once nothing is recorded any more. */
    public OutcomeLog outcomes(int producer) {
        return outcomes.get(producer);
    }

    public List<OutcomeLog> outcomes() {
        return List.copyOf(outcomes);
    }

    /** Returns the commits: for the judge, once nothing is recorded any more. */
    public CommitLog commits() {
        return commits;
    }

    public synchronized void write(DataOutput out) throws IOException {
        Wire.writeText(out, partition.topic());
        out.writeInt(partition.partition());
        out.writeLong(baseline);
        out.writeInt(outcomes.size());
        for (OutcomeLog one : outcomes) {
            one.write(out);
        }
        reads.write(out);
        commits.write(out);
        out.writeLong(acknowledgedEnd);
        out.writeLong(position);
        out.writeLong(lag);
        out.writeLong(end.orElse(-1));
    }

    public static PartitionHistory read(DataInput in) throws IOException {
        TopicPartition partition = new TopicPartition(Wire.readText(in), in.readInt());
        PartitionHistory history = new PartitionHistory(partition, 0, in.readLong());
        int producers = Wire.readCount(in);
        for (int producer = 0; producer < producers; producer++) {
            history.outcomes.add(OutcomeLog.read(in));
        }
        history.reads = ReadLog.read(in);
        history.commits.readInto(in);
        history.acknowledgedEnd = in.readLong();
        history.position = in.readLong();
        history.lag = in.readLong();
        long end = in.readLong();
        history.end = end < 0 ? OptionalLong.empty() : OptionalLong.of(end);
        return history;
    }

    /** Returns the reads: for the judge, once nothing is recorded any more. */
    public ReadLog reads() {
        return reads;
    }
}
