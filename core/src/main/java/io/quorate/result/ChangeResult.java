// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import java.util.List;

/**
 * The result of one change, such as setting a password or deleting the records of one partition.
 *
 * @param subject what was to be changed
 * @param changed whether it was changed
 * @param describe what was done, or why not
 * @param problems why the change was not made or not confirmed; empty for a success
 * @param unverified what could not be checked
 */
public record ChangeResult(
        Subject subject, Changed changed, String describe, List<Problem> problems, List<Problem> unverified)
        implements OperationResult {
    /** Copies the lists. */
    public ChangeResult {
        problems = List.copyOf(problems);
        unverified = List.copyOf(unverified);
    }

    /**
     * {@return the result of a change that was made}
     *
     * @param subject what was changed
     * @param text what was done
     */
    public static ChangeResult made(Subject subject, String text) {
        return new ChangeResult(subject, Changed.ALL, Text.printable(text), List.of(), List.of());
    }

    /**
     * {@return the result of a change that was refused, or was not confirmed if the problem says so}
     *
     * @param text what was not done, and why
     * @param problem the reason, whose subject is that of the result
     */
    public static ChangeResult notMade(String text, Problem problem) {
        return new ChangeResult(
                problem.subject(), Changed.of(0, List.of(problem)), Text.printable(text), List.of(problem), List.of());
    }

    @Override
    public boolean isSuccess() {
        return problems.isEmpty();
    }

    /** {@return the result as a JSON object, with the {@code subject}} */
    @Override
    public String toJson() {
        return JsonWriter.lines(JsonParts.beginResult(isSuccess(), describe, changed, problems, unverified)
                .put("subject", subject.text()));
    }

    @Override
    public String toString() {
        return describe;
    }
}
