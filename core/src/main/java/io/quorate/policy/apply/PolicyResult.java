// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy.apply;

import io.quorate.access.apply.AccessResult;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.ModeProblems;
import io.quorate.internal.result.ResultJson;
import io.quorate.problem.Problem;
import io.quorate.result.OperationResult;
import io.quorate.topic.PlanReport;
import io.quorate.topic.apply.ReconcileResult;
import java.util.List;
import java.util.stream.Stream;

/**
 * The result of applying a policy, which declares a cluster's desired topics, ACLs, quotas and users. The result lists the differences
 * found between the cluster and the policy, the changes made and the remaining differences.
 *
 * @param topics the result for topics
 * @param access the result for ACLs, quotas and users
 */
public record PolicyResult(ReconcileResult topics, AccessResult access) implements OperationResult {
    /** {@return whether the cluster now matches the policy} */
    public boolean isAsDeclared() {
        return topics.isAsDeclared() && access.isAsDeclared();
    }

    /** {@return a report of the outcome for each difference, as text or JSON} */
    public PlanReport explain() {
        return topics.explain()
                .with("access", access.explain())
                .withRemarks(access.after().remarks());
    }

    /** {@return a human-readable summary of the changes made and the remaining differences} */
    @Override
    public String describe() {
        return topics.describe() + "\n" + access.describe();
    }

    @Override
    public List<Problem> problems() {
        return ModeProblems.listLast(topics, access);
    }

    @Override
    public Changed changed() {
        return Changed.ofAll(List.of(topics, access));
    }

    @Override
    public List<Problem> unverified() {
        return Stream.<Problem>concat(topics.unverified().stream(), access.unverified().stream())
                .toList();
    }

    /** {@return the result as a JSON object with {@code success}, {@code text} and {@code report}; see {@code docs/json.md}} */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put("report", JsonWriter.embedded(explain().toJson())));
    }

    @Override
    public boolean isSuccess() {
        return isAsDeclared();
    }
}
