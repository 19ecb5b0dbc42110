// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.throttle;

import io.quorate.internal.text.Reasons;
import io.quorate.result.OperationResult;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The result of removing leftover replication throttles.
 *
 * @param removed the throttles that were removed
 * @param kept the throttles that remain, each with the reason why it was not removed
 */
public record ThrottleSweep(List<LeftThrottle> removed, Map<LeftThrottle, String> kept) implements OperationResult {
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
    public String describe() {
        String text = "Throttle configs removed: " + removed.size()
                + kept.entrySet().stream()
                        .map(entry -> "\nNot removed: " + entry.getKey().key() + " of "
                                + Texts.name(entry.getKey().resource()) + ": " + entry.getValue())
                        .sorted()
                        .collect(Collectors.joining());
        return Reasons.from(text, kept.values().stream());
    }
}
