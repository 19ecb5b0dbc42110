// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import io.quorate.result.OperationResult;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The result of copying records, including the offsets to resume from. Immutable. */
public final class CopyResult implements OperationResult {
    private final String topic;
    private final ReadResult<?, ?> read;
    private final SortedMap<Integer, Long> heldBack;
    private final long copied;
    private final long unknown;
    private final List<Gap> failures;
    private final String notes;
    private final List<Gap> doubts;
    private final List<Gap> unverified;
    private final long afterFailure;
    private final boolean mayExceedRetention;

    CopyResult(
            String topic,
            ReadResult<?, ?> read,
            SortedMap<Integer, Long> heldBack,
            long copied,
            long unknown,
            List<Gap> failures,
            String notes,
            List<Gap> doubts,
            List<Gap> unverified,
            long afterFailure,
            boolean mayExceedRetention) {
        this.topic = topic;
        this.read = read;
        this.heldBack = Collections.unmodifiableSortedMap(new TreeMap<>(heldBack));
        this.copied = copied;
        this.unknown = unknown;
        this.failures = List.copyOf(failures);
        this.notes = notes;
        this.doubts = List.copyOf(doubts);
        this.unverified = List.copyOf(unverified);
        this.afterFailure = afterFailure;
        this.mayExceedRetention = mayExceedRetention;
    }

    /** {@return how many records the brokers acknowledged} */
    public long copied() {
        return copied;
    }

    /** {@return the number of records that were not acknowledged but may have been written} They are not counted in {@link #copied()}. */
    public long outcomeUnknown() {
        return unknown;
    }

    /**
     * {@return how many acknowledged records follow a failed one in their source partition} They are counted in {@link #copied()}, and
     * resuming at {@link #nextOffsets()} writes them again.
     */
    public long copiedAfterFailure() {
        return afterFailure;
    }

    /**
     * {@return whether the copies alone may exceed a target's {@code retention.bytes}, so that Kafka deletes some} Check this before you
     * delete the source, because only an observed or likely loss makes the copy fail. It is also true if the limit cannot be read and a partition
     * received more than 1 MiB. With {@code DESCRIBE} on the cluster, the sizes of the logs rule out more cases.
     */
    public boolean mayExceedRetention() {
        return mayExceedRetention;
    }

    /**
     * Returns the offsets at which the copy can resume. To resume, pass them to {@link RecordQuery#fromOffsets}. After a failed write,
     * resuming at these offsets may repeat records that were in flight. A partition that could not be read when the copy started is missing
     * from the map, unless the copy's query gave its start offset. Before you resume, add an offset for any missing partition, because
     * {@code fromOffsets} needs one for every selected partition.
     *
     * @return the first unprocessed offset of each source partition. An offset is processed if its record was copied, was filtered out by
     *     the query, or was skipped and reported in {@link #gaps()}. A record that is too new for {@link RecordQuery#until} is not processed
     */
    public SortedMap<Integer, Long> nextOffsets() {
        return read.nextOffsets();
    }

    /**
     * {@return the {@link #nextOffsets()} with the source's id, to store and to pass to {@link RecordQuery#fromPosition}} Store it also
     * after a failure.
     */
    public ReadPosition position() {
        return read.position();
    }

    /**
     * {@return how much is left for a later copy, by source partition} This counts the offsets that an open transaction blocked, and the
     * selected records behind one that is too new for {@link RecordQuery#until}. They are also reported in {@link #gaps()}, unless the query
     * has {@link RecordQuery#allowHeldBack()}, or the copy ended earlier, at its limit or at a failure. With that option, the query's filters
     * are not applied to the waiting records, so the count includes those that they would reject.
     */
    public SortedMap<Integer, Long> heldBack() {
        return heldBack;
    }

    /**
     * {@return the problems that occurred while copying} The list contains the read failures and the first 100 distinct write failures,
     * and names the partitions with {@linkplain #heldBack() held-back records}.
     *
     * <p>A compacted target topic keeps only the last record that is written for each key. If the copy cannot tell which source record of a
     * key is the newest, the target may therefore keep an older value. This happens, for example, if a key occurs in several source
     * partitions with the same timestamp. The list reports this risk unless the target is known not to be compacted.
     *
     * <p>The list also names a target whose {@code retention.bytes} is likely to delete some of the copies, one that has already lost some, and one that was
     * deleted or recreated during the copy. In the latter case, {@link #nextOffsets()} go back to the first records that were sent to it.
     */
    public List<Gap> gaps() {
        return Stream.of(read.gaps(), failures, doubts).flatMap(List::stream).toList();
    }

    @Override
    public boolean isSuccess() {
        return gaps().isEmpty();
    }

    @Override
    public List<Gap> problems() {
        return gaps();
    }

    @Override
    public List<Gap> unverified() {
        return Stream.concat(read.unverified().stream(), unverified.stream()).toList();
    }

    @Override
    public Changed changed() {
        // A doubt is about records that were all written, so it does not make the copy a partial one.
        return Changed.of(
                copied, Stream.concat(read.gaps().stream(), failures.stream()).toList());
    }

    @Override
    public String describe() {
        boolean complete = read.isSuccess() && failures.isEmpty();
        return "Copied " + Text.count(copied, "record") + " from topic " + topic
                + (complete ? "." : "; the copy is incomplete.")
                + (unknown == 0 ? "" : " " + unknown + " more may have been written.")
                + notes
                + ReadResult.lines(doubts.stream()
                        .map(gap -> "Not confirmed: " + gap.describe())
                        .toList())
                + ReadResult.lines(unverified.stream()
                        .map(gap -> "Not verified: " + gap.describe())
                        .toList())
                + read.details()
                + ReadResult.lines(failures.stream()
                        .map(gap -> "Not copied: " + gap.describe())
                        .toList())
                + (complete ? "" : "\n" + read.continuation() + repeats(afterFailure));
    }

    /** The sentence that follows the advice to continue. */
    static String repeats(long afterFailure) {
        return afterFailure == 0
                ? ""
                : " That repeats " + Text.count(afterFailure, "later record")
                        + " which the brokers have already acknowledged.";
    }

    @Override
    public String toString() {
        return describe();
    }
}
