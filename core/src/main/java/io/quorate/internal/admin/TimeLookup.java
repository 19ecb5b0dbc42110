// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Subject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.DescribeProducersResult.PartitionProducerState;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Finds in each partition the first offset that is not known to be older than a given time.
 * {@link LeaderCalls#findFirstOffsetsNotOlderThan} creates one instance for each search, for example to reset offsets or to delete records
 * by time.
 *
 * <p>Kafka's own search is not enough. It skips records without a timestamp as if they were old, and it finds nothing at all if it meets a
 * recent segment that has only such records. A deletion or a reset that trusted it could delete or skip recent records.
 *
 * <p>Here a record is <i>old</i> if it has a timestamp before the given time. The <i>cut</i> is the offset that Kafka's search returns, or
 * the end of the log if it returns none. The steps are:
 *
 * <ol>
 *   <li>Ask Kafka for the cut.
 *   <li>Accept the cut if no record precedes it, or if the record just before it is old: all earlier records arrived before that one. An
 *       old record does not suffice if Kafka found nothing although the log's highest timestamp is not old.
 *   <li>If the caller does not check that record, or lacks the settings or the ACL for it, accept the cut unless something indicates
 *       records without timestamps. If the caller wanted the check, the result has a {@code NOT_ASKED} gap, unless the bisection confirms
 *       the cut.
 *   <li>Otherwise, also if the read of that record failed, bisect by time for the newest old record, and return the offset after it. If
 *       that offset is before the cut, the result has a gap for the records of unknown age.
 * </ol>
 *
 * <p>For example, offsets 0 to 4 have the timestamps 100, 200, none, none and 900, and the time is 500. Kafka returns 4. The caller reads
 * offset 3, which has no timestamp, so the bisection runs and finds offset 1. The result is 2, with a gap.
 */
final class TimeLookup {
    private static final ListOffsetsResultInfo NO_RECORD = new ListOffsetsResultInfo(-1, -1, Optional.empty());

    private final LeaderCalls leaders;
    private final Map<TopicPartition, Long> targetTimes;
    /** The cuts that step 2 has not confirmed. */
    private final Map<TopicPartition, Cut> unconfirmedCuts = new HashMap<>();
    /** Kafka's answers that step 3 has accepted with a {@code NOT_ASKED} gap. */
    private final Map<TopicPartition, Observed<Long>> uncheckedAnswers = new HashMap<>();

    private final Map<TopicPartition, Observed<Long>> results = new HashMap<>();

    /**
     * The cut of one partition.
     *
     * @param kafkaAnswer what Kafka's search returned: the cut's offset, or -1 if it found nothing
     * @param missedNewerRecord whether that search found nothing although the highest timestamp shows a record that is not old
     */
    private record Cut(long offset, long logStart, long kafkaAnswer, boolean missedNewerRecord) {}

    /**
     * The state of one partition's bisection for its newest old record.
     *
     * @param lowTime the timestamp of the newest old record found so far; equal to {@code highTime} if there is no old record to start from
     * @param highTime a time for which Kafka's search returns no old record
     * @param offsetAfterOld the offset after that old record, or else the start of the log
     */
    private record Search(long lowTime, long highTime, long offsetAfterOld) {
        long middleTime() {
            return lowTime + (highTime - lowTime) / 2;
        }
    }

    TimeLookup(LeaderCalls leaders, Map<TopicPartition, Long> targetTimes) {
        this.leaders = leaders;
        this.targetTimes = targetTimes;
    }

    /**
     * Returns each partition's offset, or -1 if all its records are old. A partition for which a required read fails is unavailable.
     *
     * @param readPrecedingTimestamps reads the timestamp of the last record before each cut. It returns a {@code NOT_ASKED} gap if it lacks
     *     the settings or the ACL for that, and no entries if the caller does not want this check
     */
    Map<TopicPartition, Observed<Long>> findOffsets(
            Function<Map<TopicPartition, Long>, Map<TopicPartition, Observed<Long>>> readPrecedingTimestamps) {
        askForCuts();
        Map<TopicPartition, Long> cutOffsets = new HashMap<>();
        unconfirmedCuts.forEach((partition, cut) -> cutOffsets.put(partition, cut.offset()));
        var precedingTimestamps = readPrecedingTimestamps.apply(cutOffsets);
        precedingTimestamps.forEach(this::confirmCutByPrecedingRecord);
        bisect(chooseSearches(precedingTimestamps));
        unconfirmedCuts.forEach(this::compareBisectionWithCut);
        return results;
    }

    /** Step 1. Each partition gets Kafka's answer as its result, until a later step replaces it. */
    private void askForCuts() {
        // The ends and the highest timestamps are read before the search by time, so that a record which is written
        // meanwhile does not look like one that the search has covered or missed.
        var ends = listOffsetsAndRecordFailures(OffsetQuery.END, targetTimes.keySet());
        // The highest timestamps need Kafka 3.0. They are optional evidence, so their errors are ignored.
        var highestTimestamps = leaders.listOffsets(OffsetQuery.HIGHEST_TIMESTAMP, ends.keySet(), answer -> answer)
                .observed(Subject.Partition::new)
                .orElse(Map.of());
        var kafkaAnswers = listOffsetsAndRecordFailures(OffsetQuery.atTime(this::targetTime), ends.keySet());
        listOffsetsAndRecordFailures(OffsetQuery.START, kafkaAnswers.keySet()).forEach((partition, start) -> {
            long kafkaAnswer = requireNonNull(kafkaAnswers.get(partition)).offset();
            long cut = kafkaAnswer < 0 ? requireNonNull(ends.get(partition)).offset() : kafkaAnswer;
            var newestRecord = highestTimestamps.getOrDefault(partition, NO_RECORD);
            results.put(partition, Observed.present(kafkaAnswer));
            // Step 2 without reading a record: the cut needs no check if no record precedes it, or if the record with
            // the highest timestamp is just before it and is old.
            if (cut > start.offset()
                    && !(newestRecord.offset() == cut - 1 && isOld(partition, newestRecord.timestamp()))) {
                boolean missedNewerRecord = kafkaAnswer < 0 && newestRecord.timestamp() >= targetTime(partition);
                unconfirmedCuts.put(partition, new Cut(cut, start.offset(), kafkaAnswer, missedNewerRecord));
            }
        });
    }

    /** Step 2. A confirmed cut also saves the search from the start of the log, which may read remote storage. */
    private void confirmCutByPrecedingRecord(TopicPartition partition, Observed<Long> timestamp) {
        if (timestamp.isComplete() && isOld(partition, timestamp.orElse(-1L))) {
            unconfirmedCuts.computeIfPresent(partition, (_, cut) -> cut.missedNewerRecord() ? cut : null);
        }
    }

    /** Step 3. Returns the bisections that step 4 has to run. */
    private Map<TopicPartition, Search> chooseSearches(Map<TopicPartition, Observed<Long>> precedingTimestamps) {
        // The producers need READ on the topic. They are optional evidence, so their errors are ignored.
        var producers = leaders.describeProducers(unconfirmedCuts.keySet())
                .observed(Subject.Partition::new)
                .orElse(Map.of());
        Map<TopicPartition, Search> searches = new HashMap<>();
        // For each cut that is still in doubt, a search for time 0 finds the first record that has a timestamp.
        var firstTimestampedRecords =
                listOffsetsAndRecordFailures(OffsetQuery.atTime(_ -> 0L), unconfirmedCuts.keySet());
        firstTimestampedRecords.forEach((partition, first) -> {
            Cut cut = requireNonNull(unconfirmedCuts.get(partition));
            var preceding = precedingTimestamps.get(partition);
            boolean firstIsOld = isOld(partition, first.timestamp());
            // If the caller tried to read the preceding record, that read decides: there is doubt if the record is not
            // old, or if the read failed. Otherwise there are two signs of records without timestamps: records precede
            // the cut although the first one with a timestamp is not old, or a producer's last write had none.
            boolean mayLackTimestamps = (preceding != null && wasAttempted(preceding))
                    ? !isOld(partition, preceding.orElse(-1L))
                    : !firstIsOld || hasWriteWithoutTimestamp(producers.get(partition));
            if (!mayLackTimestamps && !cut.missedNewerRecord()) {
                if (preceding == null) {
                    // The caller does not check preceding records, so Kafka's answer stands.
                    return;
                }
                // The caller wanted the check, but lacks the settings or the ACL for it. The bisection may still
                // confirm the cut.
                uncheckedAnswers.put(partition, Observed.of(cut.kafkaAnswer(), preceding.gaps()));
            }
            if (first.offset() < 0 && cut.kafkaAnswer() < 0) {
                // Neither search found a record with a timestamp, so the age of the whole log is unknown.
                results.put(partition, unknownAgeFrom(partition, cut.logStart(), Gap.Category.UNSUPPORTED));
            } else if (firstIsOld) {
                searches.put(partition, new Search(first.timestamp(), targetTime(partition), first.offset() + 1));
            } else {
                // There is no old record to start from, so the range is empty and the result is the log's start.
                searches.put(partition, new Search(targetTime(partition), targetTime(partition), cut.logStart()));
            }
        });
        return searches;
    }

    private static boolean wasAttempted(Observed<Long> read) {
        return read.gaps().stream().noneMatch(gap -> gap.category() == Gap.Category.NOT_ASKED);
    }

    private static boolean hasWriteWithoutTimestamp(@Nullable PartitionProducerState state) {
        return state != null && state.activeProducers().stream().anyMatch(producer -> producer.lastTimestamp() < 0);
    }

    /**
     * After the bisection, a partial result holds the offset from which the age is unknown. If that offset has reached the cut, the cut is
     * confirmed after all. If not, the partial result stays, unless step 3 has accepted Kafka's answer with a gap.
     */
    private void compareBisectionWithCut(TopicPartition partition, Cut cut) {
        if (results.get(partition) instanceof Observed.Partial<Long> bisected) {
            results.put(
                    partition,
                    bisected.orElse(-1L) >= cut.offset()
                            ? Observed.present(cut.kafkaAnswer())
                            : uncheckedAnswers.getOrDefault(partition, bisected));
        }
    }

    private boolean isOld(TopicPartition partition, long timestamp) {
        return timestamp >= 0 && timestamp < targetTime(partition);
    }

    /**
     * Halves the time range of each search until it is at most one millisecond, with one round of requests for all partitions in each step.
     * It empties the map, and leaves in {@code results} the offset after each partition's newest old record, as a partial result. A
     * partition that stops answering becomes unavailable.
     */
    private void bisect(Map<TopicPartition, Search> openSearches) {
        while (!openSearches.isEmpty()) {
            openSearches.forEach((partition, search) ->
                    results.put(partition, unknownAgeFrom(partition, search.offsetAfterOld, Gap.Category.FAILED)));
            openSearches.values().removeIf(search -> search.highTime - search.lowTime <= 1);
            var answers = listOffsetsAndRecordFailures(
                    OffsetQuery.atTime(partition ->
                            requireNonNull(openSearches.get(partition)).middleTime()),
                    openSearches.keySet());
            openSearches.keySet().retainAll(answers.keySet());
            openSearches.replaceAll((partition, search) -> {
                ListOffsetsResultInfo answer = requireNonNull(answers.get(partition));
                // An old record at or after the middle raises the lower bound. Otherwise search the earlier half.
                return isOld(partition, answer.timestamp())
                        ? new Search(
                                Math.max(search.middleTime(), answer.timestamp()), search.highTime, answer.offset() + 1)
                        : new Search(search.lowTime, search.middleTime(), search.offsetAfterOld);
            });
        }
    }

    /** Returns the offset as a partial result, whose gap says that the age of the records from that offset on is unknown. */
    private static Observed<Long> unknownAgeFrom(TopicPartition partition, long from, Gap.Category kind) {
        String cause = kind == Gap.Category.UNSUPPORTED
                ? "a search by time finds no record with a timestamp"
                : "records there may have no timestamp, or could not be read";
        return Observed.of(
                from, List.of(new Gap(new Subject.Other("age of " + partition + " from offset " + from), kind, cause)));
    }

    private long targetTime(TopicPartition partition) {
        return requireNonNull(targetTimes.get(partition));
    }

    /**
     * Sends the query and waits for the answers. A partition that fails is omitted, and its entry in {@code results} becomes unavailable.
     */
    private Map<TopicPartition, ListOffsetsResultInfo> listOffsetsAndRecordFailures(
            OffsetQuery query, Set<TopicPartition> partitions) {
        Map<TopicPartition, ListOffsetsResultInfo> answers = new HashMap<>();
        leaders.listOffsets(query, partitions, answer -> answer).forEach((partition, reply) -> {
            var answer = reply.observed(() -> query.subject(partition));
            answer.value().ifPresent(value -> answers.put(partition, value));
            answer.gaps().forEach(gap -> results.put(partition, Observed.unavailable(gap)));
        });
        return answers;
    }
}
