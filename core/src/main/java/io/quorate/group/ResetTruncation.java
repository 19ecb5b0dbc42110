// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static java.util.Objects.requireNonNull;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.records.EpochBoundary;
import io.quorate.internal.records.TruncationSearch;
import io.quorate.internal.topic.ByPartition;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps {@link ResetRun} from moving a group past records that were written after its plan. Such records lie before the target if an
 * unclean election has truncated the log, and the log has grown again. An instance serves one batch of plans, which share its searches.
 */
final class ResetTruncation {
    private final AdminCalls calls;
    private final Map<PlannedLog, Search> searches = new HashMap<>();

    private record PlannedLog(TopicPartition partition, int leaderEpoch) {}

    /** The end of a log, and its leader epoch: -1 if the broker reports none. */
    private record LogEnd(long offset, int leaderEpoch) {
        /** An epoch that cannot be read may have risen. */
        static final LogEnd UNREADABLE = new LogEnd(-1, Integer.MAX_VALUE);
    }

    /** A finished search, and the end of the log just before it began. */
    private record Search(LogEnd end, EpochBoundary boundary) {
        /** Within a leader epoch a log only grows, so the records that it had when the search began are still the same. */
        boolean stillHoldsFor(long target, LogEnd now) {
            return !boundary.hasFailed() && end.leaderEpoch() == now.leaderEpoch() && target <= end.offset();
        }
    }

    ResetTruncation(AdminCalls calls) {
        this.calls = calls;
    }

    /** Records in the plan the leader epochs of the partitions in which it could skip records. */
    static ResetPlan withLeaderEpochs(ResetPlan plan, Map<TopicPartition, Integer> all) {
        Map<TopicPartition, Integer> epochs = new HashMap<>();
        for (OffsetChange change : plan.changes()) {
            if (maySkipNewRecords(plan.request().target(), change) && all.containsKey(change.partition())) {
                epochs.put(change.partition(), all.get(change.partition()));
            }
        }
        return new ResetPlan(
                plan.request(),
                plan.basis().withLeaderEpochs(epochs),
                plan.changes(),
                plan.problems(),
                plan.typedNotes());
    }

    /**
     * Even the log start can skip records, because a truncated log may start earlier. A commit that stays keeps its leader epoch, so the
     * consumer notices a truncation itself, but {@code Earliest} promises every record. Nothing is known about the records before a target
     * that was planned without a check, for which the log start is -1.
     */
    private static boolean maySkipNewRecords(ResetTarget target, OffsetChange change) {
        return change.logStart() >= 0
                && change.to() > 0
                && (target instanceof ResetTarget.Earliest || !change.from().equals(OptionalLong.of(change.to())));
    }

    /**
     * Searches the logs of these plans whose leader epoch has risen, unless an earlier search still holds.
     * Returns the problems of each plan.
     *
     * @param ends the ends of the logs, which were just read; a partition is missing if its leader did not answer
     * @param unreachableLogs the partitions that have just failed to report their log; asking them again would only add timeouts
     */
    Function<ResetPlan, List<ResetProblem>> check(
            List<ResetPlan> plans,
            Map<TopicPartition, ListOffsetsResultInfo> ends,
            Set<TopicPartition> unreachableLogs) {
        Map<PlannedLog, Long> highestTargets = new HashMap<>();
        plans.forEach(
                plan -> targetsToCheck(plan).forEach((log, target) -> highestTargets.merge(log, target, Math::max)));
        highestTargets.keySet().removeIf(log -> unreachableLogs.contains(log.partition()));
        Function<TopicPartition, LogEnd> endOf = partition -> Optional.ofNullable(ends.get(partition))
                .map(end -> new LogEnd(end.offset(), end.leaderEpoch().orElse(-1)))
                .orElse(LogEnd.UNREADABLE);

        highestTargets.keySet().removeIf(log -> endOf.apply(log.partition()).leaderEpoch() <= log.leaderEpoch());
        Set<PlannedLog> unsearched = new HashSet<>(highestTargets.keySet());
        searches.forEach((log, search) -> {
            if (search.stillHoldsFor(highestTargets.getOrDefault(log, 0L), endOf.apply(log.partition()))) {
                unsearched.remove(log);
            }
        });
        search(unsearched, endOf);
        return plan -> {
            List<ResetProblem> problems = new ArrayList<>(refuseUnreachableLogs(plan, unreachableLogs));
            targetsToCheck(plan).forEach((log, target) -> {
                if (highestTargets.containsKey(log)) {
                    requireNonNull(searches.get(log))
                            .boundary()
                            .objectionTo(target)
                            .ifPresent(reason ->
                                    problems.add(new ResetProblem(ResetProblem.Category.MOVED_SINCE, reason)));
                }
            });
            return problems;
        };
    }

    /** A request names a partition only once, so plans from different epochs of one partition take turns. */
    private void search(Set<PlannedLog> logs, Function<TopicPartition, LogEnd> endOf) {
        TruncationSearch search = TruncationSearch.using(calls.leaders(List.of()));
        Set<PlannedLog> remaining = new HashSet<>(logs);
        while (!remaining.isEmpty()) {
            Map<TopicPartition, Integer> epochs = new HashMap<>();
            remaining.forEach(log -> epochs.putIfAbsent(log.partition(), log.leaderEpoch()));
            search.findBoundaries(epochs).forEach((partition, boundary) -> {
                PlannedLog log = new PlannedLog(partition, requireNonNull(epochs.get(partition)));
                searches.put(log, new Search(endOf.apply(partition), boundary));
                remaining.remove(log);
            });
        }
    }

    /** The check of the log's range usually refuses such a plan first, but for a share group it reads the log again, and may succeed. */
    private static List<ResetProblem> refuseUnreachableLogs(ResetPlan plan, Set<TopicPartition> unreachableLogs) {
        return plan.request().allowsUnchecked()
                ? List.of()
                : targetsToCheck(plan).keySet().stream()
                        .map(PlannedLog::partition)
                        .filter(unreachableLogs::contains)
                        .sorted(ByPartition.ORDER)
                        .map(
                                partition -> new ResetProblem(
                                        ResetProblem.Category.UNREADABLE,
                                        Reason.of(
                                                Problem.Kind.UNREACHABLE,
                                                new Subject.Partition(partition),
                                                "its log could not be checked for newer records; try again when its leader responds")))
                        .toList();
    }

    /** Returns the targets for which the plan has recorded a leader epoch, in the plan's order. */
    private static Map<PlannedLog, Long> targetsToCheck(ResetPlan plan) {
        Map<PlannedLog, Long> targets = new LinkedHashMap<>();
        for (OffsetChange change : plan.changes()) {
            Integer epoch = plan.basis().leaderEpochs().get(change.partition());
            if (epoch != null) {
                targets.merge(new PlannedLog(change.partition(), epoch), change.to(), Math::max);
            }
        }
        return targets;
    }
}
