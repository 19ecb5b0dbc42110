// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.throttle;

import io.quorate.internal.text.Lines;
import io.quorate.problem.Problem;
import io.quorate.reassignment.internal.text.ConfigTexts;
import io.quorate.result.OperationResult;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The result of removing leftover replication throttles.
 *
 * @param removed the throttles that were removed
 * @param kept the throttles that remain, each with the reason why it was not removed
 */
public record ThrottleSweep(List<LeftThrottle> removed, Map<LeftThrottle, Problem> kept) implements OperationResult {
    /** Copies the collections. */
    public ThrottleSweep {
        removed = List.copyOf(removed);
        kept = Map.copyOf(kept);
    }

    @Override
    public boolean isSuccess() {
        return kept.isEmpty();
    }

    @Override
    public List<Problem> problems() {
        return kept.values().stream()
                .sorted(Comparator.comparing(problem -> problem.subject().text()))
                .toList();
    }

    @Override
    public Changed changed() {
        return Changed.of(removed.size(), problems());
    }

    @Override
    public String describe() {
        return "Throttle configs removed: " + removed.size()
                + kept.entrySet().stream()
                        .map(entry ->
                                Lines.next("Not removed: " + entry.getKey().key() + " of "
                                        + ConfigTexts.name(entry.getKey().resource()) + ": "
                                        + entry.getValue().message()))
                        .sorted()
                        .collect(Collectors.joining());
    }
}
