// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.records.TruncationSearch;
import io.quorate.internal.topic.ByPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps {@link ResetRun} from moving a group past records that were written after its plan. Such records lie before the target if an
 * unclean election has truncated the log, and the log has grown again.
 */
final class ResetTruncation {
    private ResetTruncation() {}

    /** Records in the plan the leader epochs of the partitions in which it could skip records. */
    static ResetPlan withLeaderEpochs(ResetPlan plan, Map<TopicPartition, Integer> all) {
        Map<TopicPartition, Integer> epochs = new HashMap<>(all);
        epochs.keySet().retainAll(targetsAtRisk(plan).keySet());
        return new ResetPlan(plan.request().withLeaderEpochs(epochs), plan.changes(), plan.problems(), plan.notes());
    }

    /**
     * Reads the leader epochs once for these plans. The returned function searches the logs of one of them where the epoch has risen.
     *
     * @param unreachableLogs the partitions that have just failed to report their log; asking them again would only add timeouts
     */
    static Function<ResetPlan, List<ResetProblem>> prepareSearch(
            AdminCalls calls, List<ResetPlan> plans, Set<TopicPartition> unreachableLogs) {
        Set<TopicPartition> partitions = plans.stream()
                .flatMap(ResetTruncation::partitionsToCheck)
                .filter(partition -> !unreachableLogs.contains(partition))
                .collect(Collectors.toSet());
        Map<TopicPartition, Integer> current = new HashMap<>(readEpochs(calls, partitions));
        // An epoch that cannot be read may have risen.
        partitions.forEach(partition -> current.putIfAbsent(partition, Integer.MAX_VALUE));
        LeaderCalls leaders = calls.leaders(List.of());
        return plan -> {
            List<ResetProblem> problems = new ArrayList<>(refuseUnreachableLogs(plan, unreachableLogs));
            TruncationSearch.using(leaders)
                    .objections(targetsAtRisk(plan), plan.request().leaderEpochs(), current)
                    .forEach((partition, reason) -> problems.add(
                            new ResetProblem(ResetProblem.Kind.MOVED_SINCE, partition.toString(), reason)));
            return problems;
        };
    }

    /** The check of the log's range usually refuses such a plan first, but for a share group it reads the log again, and may succeed. */
    private static List<ResetProblem> refuseUnreachableLogs(ResetPlan plan, Set<TopicPartition> unreachableLogs) {
        return plan.request().allowsUnchecked()
                ? List.of()
                : partitionsToCheck(plan)
                        .filter(unreachableLogs::contains)
                        .sorted(ByPartition.ORDER)
                        .map(partition -> new ResetProblem(
                                ResetProblem.Kind.UNREADABLE,
                                partition.toString(),
                                "its log could not be checked for newer records; try again when its leader responds"))
                        .toList();
    }

    private static Stream<TopicPartition> partitionsToCheck(ResetPlan plan) {
        return targetsAtRisk(plan).keySet().stream().filter(plan.request().leaderEpochs()::containsKey);
    }

    /**
     * Leaves out the targets that cannot skip a record: the log start, and the offset that the group has committed anyway. It also leaves
     * out those that were planned without a check, for which the log start is -1, because nothing is known about the records before them.
     */
    private static Map<TopicPartition, Long> targetsAtRisk(ResetPlan plan) {
        return plan.changes().stream()
                .filter(change -> change.logStart() >= 0 && change.to() > change.logStart())
                .filter(change -> !change.from().equals(OptionalLong.of(change.to())))
                .collect(Collectors.toMap(OffsetChange::partition, OffsetChange::to, Math::max));
    }

    /** An epoch is -1 if the broker reports none, and missing if the broker did not answer. */
    private static Map<TopicPartition, Integer> readEpochs(AdminCalls calls, Set<TopicPartition> partitions) {
        return partitions.isEmpty()
                ? Map.of()
                : calls.leaders(List.of())
                        .listOffsets(OffsetQuery.END, partitions, end -> end.leaderEpoch()
                                .orElse(-1))
                        .observed(TopicPartition::toString)
                        .orElse(Map.of());
    }
}
