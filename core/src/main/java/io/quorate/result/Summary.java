// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Repeats;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The result that {@link OperationResult#allOf} and {@link OperationResult#ofFailures} return: a text, and any combined results. */
record Summary(boolean isSuccess, String describe, List<OperationResult> parts) implements OperationResult {
    /** The text for an exception's message. Merges similar lines, but never a line of a successful part with a line of a failed part. */
    String shortened() {
        Set<String> ofSuccesses = linesOfSuccesses(this).collect(Collectors.toSet());
        List<String> lines = Repeats.byKind(
                List.of(describe.split("\n", -1)),
                line -> List.of(ofSuccesses.contains(line), Repeats.shape(Repeats.nameIn(line), line)),
                Repeats::nameIn,
                line -> line);
        return Reasons.from(String.join("\n", lines), describe);
    }

    private static Stream<String> linesOfSuccesses(OperationResult result) {
        if (result.isSuccess()) {
            return result.describe().lines();
        }
        return result instanceof Summary summary
                ? summary.parts.stream().flatMap(Summary::linesOfSuccesses)
                : Stream.empty();
    }

    @Override
    public String toString() {
        return describe;
    }
}
