// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.GroupCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.PlanOrigin;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.ShareOffsets;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.records.PrecedingRecords;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;

/**
 * Plans and applies offset resets for {@link GroupChanges}. {@link ResetReader} reads the cluster and {@link ResetDecision} decides; this
 * class calls them in order and writes the offsets.
 */
final class ResetRun {
    /** How many plans share one reading of topics and logs as they are applied, and for how long. */
    private static final int SHARING_PLANS = 50;

    private static final Duration SHARING_TIME = Duration.ofSeconds(10);

    private final AdminCalls calls;
    private final ResetReader resets;
    private final Time time;
    private final PrecedingRecords preceding;

    ResetRun(FeatureContext context, PrecedingRecords preceding) {
        this.preceding = preceding;
        this.calls = context.calls();
        this.resets = new ResetReader(calls, context);
        this.time = context.time();
    }

    /** Each request is for another group. */
    List<ResetPlan> plan(List<ResetRequest> requests) {
        if (requests.isEmpty()) {
            return List.of();
        }
        LeaderCalls leaders = calls.leaders(List.of());
        ResetReader.Reading reading = resets.read(requests, preceding, leaders);
        List<ResetPlan> plans = requests.stream()
                .map(request ->
                        ResetDecision.plan(request, reading.observations().apply(request), time.now()))
                .toList();
        List<ResetPlan> applicable =
                plans.stream().filter(ResetRun::needsOrigin).toList();
        var origins = ResetOrigin.read(calls, leaders, applicable);
        return plans.stream()
                .map(plan -> needsOrigin(plan)
                        ? withOrigin(
                                ResetTruncation.withLeaderEpochs(plan, reading.leaderEpochs()), origins.apply(plan))
                        : plan)
                .toList();
    }

    /** Whether the plan can be applied, now or once the group has stopped, and so must record its origin: the cluster id and topic ids. */
    private static boolean needsOrigin(ResetPlan plan) {
        return plan.isExecutable() || plan.needsOnlyAStop();
    }

    private static ResetPlan withOrigin(ResetPlan plan, Observed<PlanOrigin> origin) {
        return new ResetPlan(
                plan.request(),
                plan.basis().withOrigin(origin.value()),
                plan.changes(),
                plan.isExecutable() ? ResetOrigin.unreadable(origin) : plan.problems(),
                plan.typedNotes());
    }

    List<ResetPlan> planAll(ResetTarget target) {
        Observed<Map<String, ListedGroup>> listed =
                GroupReader.listConsumingGroups(calls, id -> true, false, calls.leaders(List.of()));
        List<ResetPlan> plans = new ArrayList<>(plan(listed.orElse(Map.of()).keySet().stream()
                .map(groupId -> ResetRequest.builder(groupId, target).build())
                .toList()));
        plans.removeIf(ResetRun::hasNoCommits);
        if (!listed.isComplete()) {
            plans.add(new ResetPlan(
                    ResetRequest.builder("*", target).build(),
                    ResetBasis.of(Map.of(), Map.of()),
                    List.of(),
                    ResetOrigin.unreadable(listed),
                    List.of()));
        }
        return List.copyOf(plans);
    }

    /**
     * Whether the plan shows that its group has no committed offsets, so that {@link #planAll} leaves it out. This can also be true if the
     * group has members, or was deleted after it was listed.
     */
    static boolean hasNoCommits(ResetPlan plan) {
        List<ResetProblem.Category> kinds =
                plan.problems().stream().map(ResetProblem::category).toList();
        return kinds.contains(ResetProblem.Category.NOTHING_MEANT)
                && !kinds.contains(ResetProblem.Category.UNREADABLE)
                && !ResetNotes.mayMissCommits(plan);
    }

    List<ResetResult> apply(List<ResetPlan> plans) {
        List<ResetResult> results = new ArrayList<>();
        ResetTruncation truncation = new ResetTruncation(calls);
        while (results.size() < plans.size()) {
            results.addAll(applyWithSharedRead(
                    plans.subList(results.size(), Math.min(plans.size(), results.size() + SHARING_PLANS)), truncation));
        }
        return results;
    }

    /** Reads the topics and logs once for these plans, and applies the plans in order until that read is too old; at least the first. */
    private List<ResetResult> applyWithSharedRead(List<ResetPlan> plans, ResetTruncation truncation) {
        Predicate<ResetPlan> hasOrigin =
                plan -> plan.problems().isEmpty() && plan.basis().origin().isPresent();
        LeaderCalls leaders = calls.leaders(List.of());
        leaders.describeWithNextTopics(Set.of(GroupCalls.OFFSETS_TOPIC));
        var origins = ResetOrigin.read(
                calls, leaders, plans.stream().filter(hasOrigin).toList());
        Function<ResetPlan, List<ResetProblem>> refusals = plan -> hasOrigin.test(plan)
                ? ResetOrigin.differences(plan.basis().origin().orElseThrow(), origins.apply(plan))
                : plan.problems();
        List<ResetPlan> applicable =
                plans.stream().filter(plan -> refusals.apply(plan).isEmpty()).toList();
        ResetReader.Rereading rereading = resets.readAgain(applicable, leaders);
        // The search comes first, so that each group's members and commits are read right before its write.
        var truncations = truncation.check(applicable, rereading.ends(), rereading.unreachableLogs());
        long since = time.nanos();
        List<ResetResult> results = new ArrayList<>();
        for (ResetPlan plan : plans) {
            List<ResetProblem> problems = refusals.apply(plan);
            if (problems.isEmpty()) {
                results.add(apply(plan, rereading.observations().apply(plan), truncations.apply(plan)));
            } else {
                results.add(new ResetResult(plan, List.of(), problems));
            }
            if (time.nanos() - since > SHARING_TIME.toNanos()) {
                break;
            }
        }
        return results;
    }

    private ResetResult apply(ResetPlan plan, ResetObservation now, List<ResetProblem> truncations) {
        // A plan awaits a stop if it was stored while its group had members, so the group's commits may have moved.
        ResetPlan current =
                StoredReset.afterRetention(plan.basis().awaitsStop() ? StoredReset.afterStop(plan, now) : plan, now);
        List<ResetProblem> problems = ResetDecision.problemsSincePlanning(current, now);
        if (problems.isEmpty()) {
            problems = truncations;
        }
        return problems.isEmpty() && !current.changes().isEmpty()
                ? write(ResetNotes.withNoteOnNewPartitions(current, now), now)
                : new ResetResult(current, List.of(), problems);
    }

    /** A commit whose offset stays keeps its metadata, and its leader epoch, without which a consumer cannot notice a truncation. */
    private static OffsetAndMetadata commitFor(OffsetChange change, ResetObservation observed) {
        CommittedOffset current = observed.wholeCommits().get(change.partition());
        return current != null && current.offset() == change.to()
                ? new OffsetAndMetadata(current.offset(), current.leaderEpoch(), current.metadata())
                : new OffsetAndMetadata(change.to());
    }

    private ResetResult write(ResetPlan plan, ResetObservation observed) {
        String group = plan.request().groupId();
        Map<OffsetChange, KafkaException> failures = AdminCalls.writeAndRecheck(
                plan.changes(),
                changes -> AdminCalls.failuresByStep(
                        changes,
                        OffsetChange::partition,
                        observed.isShare()
                                ? ShareOffsets.write(
                                        calls,
                                        group,
                                        changes.stream()
                                                .collect(Collectors.toMap(OffsetChange::partition, OffsetChange::to)))
                                : calls.groups()
                                        .commit(
                                                group,
                                                changes.stream()
                                                        .collect(Collectors.toMap(
                                                                OffsetChange::partition,
                                                                change -> commitFor(change, observed))))),
                // If the outcome of the write is unknown, read the commits to find it out. -1 means no commit.
                changes -> GroupChanges.recheck(resets.readCommits(group), (commits, change) -> {
                    long now = commits.getOrDefault(change.partition(), -1L);
                    boolean unchanged =
                            now == plan.basis().commitAtPlanning(change).orElse(-1);
                    // The start offset does not show whether a share group has forgotten its acknowledgements.
                    boolean unproven = unchanged && plan.basis().acknowledged(change.partition()) > 0;
                    return Recheck.fromAppliedOrUnchanged(now == change.to() && !unproven, unchanged);
                }));
        List<ResetProblem> problems = new ArrayList<>();
        failures.forEach((change, error) -> problems.add(ResetProblem.notWritten(change.partition(), error)));
        return new ResetResult(
                plan,
                plan.changes().stream()
                        .filter(change -> !failures.containsKey(change))
                        .toList(),
                problems);
    }
}
