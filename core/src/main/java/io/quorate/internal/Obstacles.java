// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.error.ConsentRequiredException;
import io.quorate.internal.text.Reasons;
import java.util.List;
import java.util.stream.Stream;

/** Chooses the reasons that give a refusal its cause. */
public final class Obstacles {
    private Obstacles() {}

    /** The obstacles that decide the cause of a refusal. A missing consent counts only if there is no other obstacle. */
    public static Stream<String> decisive(List<String> obstacles) {
        List<String> others = obstacles.stream()
                .filter(one -> !(Reasons.cause(one) instanceof ConsentRequiredException))
                .toList();
        return (others.isEmpty() ? obstacles : others).stream();
    }

    /** Like {@link #decisive}, but ignores obstacles without a type, such as a step that waits for one which lacks consent. */
    public static Stream<String> decisiveOfTyped(Stream<String> obstacles) {
        return decisive(obstacles.filter(one -> Reasons.cause(one) != null).toList());
    }
}
