// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import java.util.AbstractList;
import java.util.List;
import java.util.Set;

/**
 * The steps of a topic plan, and the topics that may grow only as long as they are not compacted. The records of a plan are released
 * and cannot get a component for that. Immutable.
 *
 * @param <S> the type of the steps
 */
public final class PlannedSteps<S> extends AbstractList<S> {
    private final List<S> steps;
    private final Set<String> uncompacted;

    private PlannedSteps(List<S> steps, Set<String> uncompacted) {
        this.steps = List.copyOf(steps);
        this.uncompacted = Set.copyOf(uncompacted);
    }

    /** An immutable copy of the steps, which were planned on the premise that these topics are not compacted. */
    public static <S> List<S> of(List<S> steps, Set<String> uncompacted) {
        return uncompacted.isEmpty() ? List.copyOf(steps) : new PlannedSteps<>(steps, uncompacted);
    }

    /** The topics that must not be compacted; none if the list was not made by {@link #of}. */
    public static Set<String> uncompacted(List<?> steps) {
        return steps instanceof PlannedSteps<?> planned ? planned.uncompacted : Set.of();
    }

    @Override
    public S get(int index) {
        return steps.get(index);
    }

    @Override
    public int size() {
        return steps.size();
    }
}
