// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.function.Function;

/** A condition that keeps the types of its reasons, so that a wait that fails because of a denied read says so by its kind. */
record TypedCondition(Function<ClusterState, List<Problem>> problems) implements ClusterCondition {
    @Override
    public List<String> missing(ClusterState state) {
        return problems.apply(state).stream().map(Problem::message).toList();
    }

    /** Why a condition is not met. A caller's own condition has only sentences, whose kind is {@code FAILED}. */
    static List<Problem> problemsOf(ClusterCondition condition, ClusterState state) {
        return condition instanceof TypedCondition typed
                ? typed.problems.apply(state)
                : condition.missing(state).stream().map(TypedCondition::unmet).toList();
    }

    static Problem unmet(String sentence) {
        return Reason.of(Problem.Kind.FAILED, new Subject.Cluster(), sentence);
    }
}
