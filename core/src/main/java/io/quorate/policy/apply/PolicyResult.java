// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy.apply;

import io.quorate.access.apply.AccessResult;
import io.quorate.internal.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Reasons;
import io.quorate.result.OperationResult;
import io.quorate.topic.PlanReport;
import io.quorate.topic.apply.ReconcileResult;

/**
 * What was found, what was changed, and what is left.
 *
 * @param topics of the topics
 * @param access of who may use them
 */
public record PolicyResult(ReconcileResult topics, AccessResult access) implements OperationResult {
    /** {@return whether nothing is left to do} */
    public boolean isAsDeclared() {
        return topics.isAsDeclared() && access.isAsDeclared();
    }

    /** {@return what has become of each difference, for people and for pipelines} */
    public PlanReport explain() {
        return topics.explain().with("access", access.explain());
    }

    /** {@return what was done, and what is left, for people} */
    @Override
    public String describe() {
        return Reasons.concat(topics.describe(), "\n", access.describe());
    }

    /**
     * Returns the result as a JSON object with {@code success}, {@code text} and {@code report}. See {@code docs/json.md}.
     *
     * @return the JSON
     */
    @Override
    public String toJson() {
        return JsonWriter.lines(JsonParts.result(isSuccess(), describe())
                .put("report", JsonWriter.embedded(explain().toJson())));
    }

    @Override
    public boolean isSuccess() {
        return isAsDeclared();
    }
}
