// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.PlanOrigin;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.ShareOffsets;
import io.quorate.internal.records.PrecedingRecords;
import io.quorate.time.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;

/** Plans and applies resets. */
final class ResetRun {
    private final AdminCalls calls;
    private final ResetReader resets;
    private final Time time;
    private final PrecedingRecords preceding;

    ResetRun(AdminCalls calls, Time time, PrecedingRecords preceding) {
        this.preceding = preceding;
        this.calls = calls;
        this.resets = new ResetReader(calls, time);
        this.time = time;
    }

    ResetPlan plan(ResetRequest request) {
        ResetPlan plan = ResetDecision.of(request, resets.read(request, preceding), time.now());
        if (!plan.isExecutable() && !plan.needsOnlyAStop()) {
            return plan;
        }
        Observed<PlanOrigin> origin = ResetOrigin.read(calls, plan);
        return new ResetPlan(
                plan.request().withOrigin(origin.value()),
                plan.changes(),
                plan.isExecutable() ? ResetOrigin.unreadable(origin) : plan.problems(),
                plan.notes());
    }

    List<ResetPlan> planAll(ResetTarget target) {
        Observed<Map<String, ListedGroup>> listed =
                GroupReader.list(calls, id -> true, false, calls.leaders(List.of()));
        List<ResetPlan> plans = new ArrayList<>();
        for (String groupId : listed.orElse(Map.of()).keySet()) {
            ResetPlan plan = plan(ResetRequest.builder(groupId, target).build());
            if (!hasNoCommits(plan)) {
                plans.add(plan);
            }
        }
        if (!listed.isComplete()) {
            plans.add(new ResetPlan(
                    ResetRequest.builder("*", target).build(), List.of(), ResetOrigin.unreadable(listed)));
        }
        return List.copyOf(plans);
    }

    /** Also true for a group that has members, or that was deleted after it was listed. */
    static boolean hasNoCommits(ResetPlan plan) {
        List<ResetProblem.Kind> kinds =
                plan.problems().stream().map(ResetProblem::kind).toList();
        return kinds.contains(ResetProblem.Kind.NOTHING_MEANT)
                && !kinds.contains(ResetProblem.Kind.UNREADABLE)
                && !ResetNotes.mayMissCommits(plan);
    }

    ResetResult apply(ResetPlan plan) {
        List<ResetProblem> problems = new ArrayList<>(plan.problems());
        if (problems.isEmpty()) {
            plan.request()
                    .origin()
                    .ifPresent(
                            origin -> problems.addAll(ResetOrigin.differences(origin, ResetOrigin.read(calls, plan))));
        }
        if (!problems.isEmpty()) {
            return new ResetResult(plan, List.of(), problems);
        }
        SeenForReset now = resets.readAgain(plan);
        ResetPlan current =
                StoredReset.afterRetention(plan.request().awaitsStop() ? StoredReset.afterStop(plan, now) : plan, now);
        problems.addAll(ResetDecision.since(current, now));
        return problems.isEmpty() && !current.changes().isEmpty()
                ? write(current, now.isShare())
                : new ResetResult(current, List.of(), problems);
    }

    private ResetResult write(ResetPlan plan, boolean share) {
        String group = plan.request().groupId();
        Map<OffsetChange, KafkaException> failures = AdminCalls.writeAndRecheck(
                plan.changes(),
                changes -> AdminCalls.byKey(
                        changes,
                        OffsetChange::partition,
                        share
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
                                                                change -> new OffsetAndMetadata(change.to()))))),
                changes -> GroupChanges.recheck(resets.commits(group), (commits, change) -> {
                    long now = commits.getOrDefault(change.partition(), -1L);
                    boolean unchanged = now == plan.request().stored(change).orElse(-1);
                    // The start offset does not show whether a share group has forgotten its acknowledgements.
                    boolean unproven = unchanged && plan.request().done(change.partition()) > 0;
                    return Recheck.of(now == change.to() && !unproven, unchanged);
                }));
        List<ResetProblem> problems = new ArrayList<>();
        failures.forEach((change, error) -> problems.add(new ResetProblem(
                ResetProblem.Kind.NOT_WRITTEN, change.partition().toString(), AdminErrors.reason(error))));
        return new ResetResult(
                plan,
                plan.changes().stream()
                        .filter(change -> !failures.containsKey(change))
                        .toList(),
                problems);
    }
}
