// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.records.TruncationSearch;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.ChangeResult;
import io.quorate.result.CombinedResult;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult;
import io.quorate.result.OperationResult.Changed;
import io.quorate.time.Time;
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Deletes the records of a plan that {@link RecordDeletion} has just made again and compared with the approved one. The groups are
 * moved last ({@link DeletionMoveRun}), so that they skip no records if the deletion fails.
 */
final class DeletionRun {
    private final AdminCalls calls;
    private final Time time;
    private final RecordDeletionPlan plan;
    private final List<OperationResult> steps = new ArrayList<>();
    /** Why the request must not be sent again, for each partition that is no longer the planned one. It may have been repeated before. */
    private final Map<TopicPartition, Reason> notRepeated = new HashMap<>();

    /** The leaders as they were described for the latest write, or after it if it has failed. */
    private LeaderCalls leaders;

    DeletionRun(AdminCalls calls, Time time, RecordDeletionPlan plan) {
        this.time = time;
        this.calls = calls;
        this.plan = plan;
        this.leaders = calls.leaders(List.of());
    }

    /** The result of a deletion that has changed nothing, with the refusal as its only step. */
    static CombinedResult refused(RecordDeletionPlan plan, List<Reason> problems) {
        String text = Lines.under(
                "Did not delete records:",
                "  ",
                Repeats.similar(problems.stream().map(Reason::message).toList()));
        return new CombinedResult(
                text,
                List.of(new ChangeResult(
                        new Subject.Cluster(), Changed.NOTHING, text, List.copyOf(problems), plan.unverified())));
    }

    CombinedResult run(RecordDeletionPlan approved, Collection<? extends Consent> consents) {
        DeletionMoveRun moves = new DeletionMoveRun(calls, time, approved, plan);
        List<Reason> obstacles = moves.prepare(consents);
        if (!obstacles.isEmpty()) {
            return refused(plan, obstacles);
        }
        Map<TopicPartition, Long> starts = deleteRecords();
        steps.addAll(moves.moveTo(starts, leaders));
        for (Gap gap : plan.groups().gaps()) {
            steps.add(new ChangeResult(
                    gap.subject(),
                    Changed.NOTHING,
                    "More groups may be affected; could not read " + gap.describe(),
                    List.of(),
                    List.of(gap)));
        }
        return new CombinedResult(
                steps.isEmpty()
                        ? "No records to delete."
                        : steps.stream().map(OperationResult::describe).collect(Lines.joiningBlocks()),
                steps);
    }

    /**
     * Decides whether the request may be repeated. It names the topic, not its id, and a whole timeout may have passed since the plan was
     * checked, so the topic id and the records before the cut are checked again.
     */
    private Function<TopicPartition, Recheck> recheckBeforeRepeating(List<TopicPartition> partitions) {
        ClusterState state = new TopicLookup(calls)
                .readByName(partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet()));
        List<TopicPartition> ofPlannedTopics = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            state.topic(partition.topic()).ifPresent(topic -> {
                if (topic.id().equals(plan.topicIds().get(topic.name()))) {
                    ofPlannedTopics.add(partition);
                } else {
                    notRepeated.put(
                            partition,
                            Reason.outdated(
                                    new Subject.Topic(topic.name()),
                                    "topic " + topic.name() + " was recreated during the call; plan again"));
                }
            });
        }
        leaders = calls.leaders(List.of());
        Map<TopicPartition, Integer> epochs = leaders.listOffsets(
                        OffsetQuery.END,
                        ofPlannedTopics,
                        end -> end.leaderEpoch().orElse(-1))
                .observed(Subject.Partition::new)
                .orElse(Map.of());
        notRepeated.putAll(plan.findTruncations(TruncationSearch.using(leaders), epochs));
        return partition -> epochs.containsKey(partition) && !notRepeated.containsKey(partition)
                ? Recheck.NOT_APPLIED
                : Recheck.UNKNOWN;
    }

    /**
     * Deletes the records, and adds a result line for each partition. Returns the new log start offsets where the deletion is confirmed.
     */
    private Map<TopicPartition, Long> deleteRecords() {
        // Only Kafka's response shows that the followers have deleted the records too; otherwise a new leader brings
        // them back. So the request is repeated even if the leader's log already starts at the offset.
        Map<TopicPartition, Long> offsets = plan.offsets();
        Map<TopicPartition, KafkaException> failures = AdminCalls.writeAndRecheck(
                offsets.keySet(),
                some -> deleteRecordsBefore(some.stream()
                        .collect(Collectors.toMap(one -> one, one -> Objects.requireNonNull(offsets.get(one))))),
                this::recheckBeforeRepeating);
        if (!failures.isEmpty()) {
            leaders = calls.leaders(List.of());
        }
        Observed<Map<TopicPartition, Long>> starts = readLogStarts(plan.cuts());

        Map<TopicPartition, Long> reached = new HashMap<>();
        for (Cut cut : plan.cuts()) {
            // The start is -1 if it could not be read back.
            long start = starts.orElse(Map.of()).getOrDefault(cut.partition(), -1L);
            KafkaException error = failures.get(cut.partition());
            Subject subject = new Subject.Partition(cut.partition());
            if (error != null) {
                steps.add(failedStep(cut, start, error));
            } else if (start >= cut.before()) {
                reached.put(cut.partition(), start);
                String text =
                        cut.partition() + " starts at " + start + ": deleted " + Text.count(cut.deleted(), "offset");
                steps.add(new ChangeResult(
                        subject, cut.deleted() > 0 ? Changed.ALL : Changed.NOTHING, text, List.of(), List.of()));
            } else {
                String text = describeDoubt(cut)
                        + (start < 0 ? "its start could not be read back" : "its log still starts at " + start);
                var errorType = starts.gaps().stream()
                        .filter(gap -> gap.subject().equals(subject))
                        .findFirst()
                        .flatMap(Gap::errorType);
                steps.add(
                        ChangeResult.notMade(text, new Reason(Problem.Kind.OUTCOME_UNKNOWN, subject, text, errorType)));
            }
        }
        return reached;
    }

    private Map<TopicPartition, KafkaException> deleteRecordsBefore(Map<TopicPartition, Long> offsets) {
        leaders = calls.leaders(List.of());
        if (plan.groups().orElse(List.of()).stream().anyMatch(plan.moves()::isMoved)) {
            leaders.describeWithNextTopics(Set.of(GroupCalls.OFFSETS_TOPIC));
        }
        return leaders.deleteRecords(offsets);
    }

    private ChangeResult failedStep(Cut cut, long start, KafkaException error) {
        Reason problem = AdminErrors.problem(new Subject.Partition(cut.partition()), error);
        Reason objection = notRepeated.get(cut.partition());
        if (objection == null && !AdminErrors.isTransient(error)) {
            String text =
                    cut.partition() + ": records before " + cut.before() + " were not deleted: " + problem.message();
            return ChangeResult.notMade(text, problem.withMessage(text));
        }
        String text;
        if (objection != null) {
            text = describeDoubt(cut) + objection.message();
        } else if (start >= cut.before()) {
            text = cut.partition() + " starts at " + start
                    + " on its leader, but not every replica confirmed it; apply the plan again: " + problem.message();
        } else {
            text = describeDoubt(cut) + problem.message();
        }
        return ChangeResult.notMade(text, problem.withMessage(text).withKind(Problem.Kind.OUTCOME_UNKNOWN));
    }

    private static String describeDoubt(Cut cut) {
        return cut.partition() + ": records before " + cut.before() + " may or may not be deleted: ";
    }

    private Observed<Map<TopicPartition, Long>> readLogStarts(List<Cut> cuts) {
        return leaders.listOffsets(
                        OffsetQuery.START, cuts.stream().map(Cut::partition).toList())
                .observed(Subject.Partition::new);
    }
}
