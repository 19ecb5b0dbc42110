// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.problem.Problem;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of an operation that has several steps, such as applying a plan, or of {@link OperationResult#allOf}.
 *
 * @param describe what was done, and why the rest was not
 * @param steps the result of each step, in order. A change that the plan has left out, and a refusal of the whole plan, are steps too
 */
public record CombinedResult(String describe, List<OperationResult> steps) implements OperationResult {
    /** Copies the steps. */
    public CombinedResult {
        steps = List.copyOf(steps);
    }

    @Override
    public boolean isSuccess() {
        return steps.stream().allMatch(OperationResult::isSuccess);
    }

    @Override
    public List<Problem> problems() {
        return steps.stream().<Problem>flatMap(step -> step.problems().stream()).toList();
    }

    @Override
    public Changed changed() {
        return Changed.ofAll(steps);
    }

    @Override
    public List<Problem> unverified() {
        return steps.stream()
                .<Problem>flatMap(step -> step.unverified().stream())
                .toList();
    }

    /** {@return the result as a JSON object, with the JSON of each step under {@code steps}} */
    @Override
    public String toJson() {
        return JsonWriter.lines(JsonParts.beginResult(isSuccess(), describe, changed(), problems(), unverified())
                .put("steps", JsonParts.array(steps, step -> JsonWriter.embedded(step.toJson()))));
    }

    /** The text for an exception's message. Merges similar lines, but never a line of a successful part with a line of a failed part. */
    String shortened() {
        Set<String> ofSuccesses = linesOfSuccesses(this).collect(Collectors.toSet());
        List<String> lines = Repeats.byKind(
                List.of(describe.split("\n", -1)),
                line -> List.of(ofSuccesses.contains(line), Repeats.shape(Repeats.nameIn(line), line)),
                Repeats::nameIn,
                line -> line);
        return Lines.joinBlocks(lines);
    }

    private static Stream<String> linesOfSuccesses(OperationResult result) {
        if (result.isSuccess()) {
            return result.describe().lines();
        }
        return result instanceof CombinedResult combined
                ? combined.steps.stream().flatMap(CombinedResult::linesOfSuccesses)
                : Stream.empty();
    }

    @Override
    public String toString() {
        return describe;
    }
}
