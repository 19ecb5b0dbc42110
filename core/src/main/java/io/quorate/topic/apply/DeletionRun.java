// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.group.GroupChanges;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.WriteOutcome;
import io.quorate.internal.planning.RefusalCause;
import io.quorate.internal.records.TruncationSearch;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.result.OperationResult;
import io.quorate.topic.apply.RecordDeletionPlan.Cut;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private final GroupChanges groupChanges;
    private final RecordDeletionPlan plan;
    private final List<String> lines = new ArrayList<>();
    private final List<String> reasons = new ArrayList<>();
    /** Why the request must not be sent again, for each partition that is no longer the planned one. It may have been repeated before. */
    private final Map<TopicPartition, String> notRepeated = new HashMap<>();

    private boolean failed;

    DeletionRun(AdminCalls calls, GroupChanges groupChanges, RecordDeletionPlan plan) {
        this.groupChanges = groupChanges;
        this.calls = calls;
        this.plan = plan;
    }

    static OperationResult refused(List<String> problems) {
        return new WriteOutcome(
                false,
                Reasons.from(
                        "Did not delete records:\n  " + String.join("\n  ", Repeats.similar(problems)),
                        RefusalCause.decisiveReasons(problems)));
    }

    OperationResult run(RecordDeletionPlan approved) {
        DeletionMoveRun moves = new DeletionMoveRun(calls, groupChanges, approved, plan);
        List<String> obstacles = moves.prepare();
        if (!obstacles.isEmpty()) {
            return refused(obstacles);
        }
        for (OperationResult result : moves.moveTo(deleteRecords())) {
            String text = result.describe();
            if (!result.isSuccess()) {
                failed = true;
                reasons.add(text);
            }
            lines.add(text);
        }
        plan.groups().gaps().forEach(gap -> lines.add("More groups may be affected; could not read " + gap.describe()));
        return new WriteOutcome(
                !failed,
                lines.isEmpty() ? "No records to delete." : Reasons.from(String.join("\n", lines), reasons.stream()));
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
                    notRepeated.put(partition, "topic " + topic.name() + " was recreated during the call; plan again");
                }
            });
        }
        LeaderCalls leaders = calls.leaders(List.of());
        Map<TopicPartition, Integer> epochs = leaders.listOffsets(
                        OffsetQuery.END,
                        ofPlannedTopics,
                        end -> end.leaderEpoch().orElse(-1))
                .observed(TopicPartition::toString)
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
                some -> calls.leaders(List.of())
                        .deleteRecords(some.stream()
                                .collect(
                                        Collectors.toMap(one -> one, one -> Objects.requireNonNull(offsets.get(one))))),
                this::recheckBeforeRepeating);
        Observed<Map<TopicPartition, Long>> starts = readLogStarts(plan.cuts());
        failures.values().forEach(error -> reasons.add(AdminErrors.reason(error)));
        starts.gaps().forEach(gap -> reasons.add(gap.cause()));
        Map<TopicPartition, Long> reached = new HashMap<>();
        for (Cut cut : plan.cuts()) {
            // The start is -1 if it could not be read back.
            long start = starts.orElse(Map.of()).getOrDefault(cut.partition(), -1L);
            KafkaException error = failures.get(cut.partition());
            if (start >= cut.before() && error == null) {
                reached.put(cut.partition(), start);
                lines.add(cut.partition() + " starts at " + start + ": deleted " + Text.count(cut.deleted(), "offset"));
            } else if (error != null && notRepeated.containsKey(cut.partition())) {
                failed = true;
                lines.add(cut.partition() + ": records before " + cut.before() + " may or may not be deleted: "
                        + notRepeated.get(cut.partition()));
            } else if (start >= cut.before() && error != null && AdminErrors.isTransient(error)) {
                failed = true;
                lines.add(cut.partition() + " starts at " + start
                        + " on its leader, but not every replica confirmed it; apply the plan again: "
                        + AdminErrors.reason(error));
            } else {
                failed = true;
                boolean unknown = error == null || AdminErrors.isTransient(error);
                lines.add(cut.partition() + ": records before " + cut.before()
                        + (unknown ? " may or may not be deleted: " : " were not deleted: ")
                        + (error != null
                                ? AdminErrors.reason(error)
                                : start < 0 ? "its start could not be read back" : "its log still starts at " + start));
            }
        }
        return reached;
    }

    private Observed<Map<TopicPartition, Long>> readLogStarts(List<Cut> cuts) {
        return calls.leaders(List.of())
                .listOffsets(
                        OffsetQuery.START, cuts.stream().map(Cut::partition).toList())
                .observed(TopicPartition::toString);
    }
}
