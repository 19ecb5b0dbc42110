// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Observed;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.PlanOrigin;
import io.quorate.internal.planning.ClusterMismatch;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Checks for {@link ResetRun} that a reset is applied to the cluster and the topics that it was planned for. */
final class ResetOrigin {
    private ResetOrigin() {}

    /** Reads the current cluster id and topic ids, and returns a lookup of them by plan. Sends nothing if there are no plans. */
    static Function<ResetPlan, Observed<PlanOrigin>> read(
            AdminCalls calls, LeaderCalls leaders, List<ResetPlan> plans) {
        if (plans.isEmpty()) {
            return plan -> Observed.present(PlanOrigin.UNKNOWN);
        }
        return PlanOrigin.requestForSubsets(calls, leaders, topics(plans)).compose(plan -> topics(List.of(plan)));
    }

    private static Set<String> topics(List<ResetPlan> plans) {
        return plans.stream()
                .flatMap(plan -> plan.changes().stream())
                .map(change -> change.partition().topic())
                .collect(Collectors.toSet());
    }

    static List<ResetProblem> differences(PlanOrigin planned, Observed<PlanOrigin> observed) {
        if (observed.value().isEmpty()) {
            return unreadable(observed);
        }
        PlanOrigin now = observed.value().get();
        Optional<Reason> mismatch = ClusterMismatch.find(planned.clusterId(), now.clusterId());
        if (mismatch.isPresent()) {
            return List.of(new ResetProblem(
                    ResetProblem.Category.MOVED_SINCE, mismatch.get().about(new Subject.Other("cluster"))));
        }
        return planned.topicIds().entrySet().stream()
                .filter(topic -> !topic.getValue().equals(now.topicIds().get(topic.getKey())))
                .map(topic -> ResetProblem.of(
                        ResetProblem.Category.MOVED_SINCE,
                        new Subject.Topic(topic.getKey()),
                        "it was deleted or recreated after the plan was made; plan again"))
                .toList();
    }

    static List<ResetProblem> unreadable(Observed<?> observed) {
        return observed.gaps().stream()
                .map(gap -> ResetProblem.unreadable(gap, gap.subject(), gap.cause()))
                .toList();
    }
}
