// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import java.util.AbstractList;
import java.util.List;

/**
 * The immutable list of pending cleanup in a {@link ReassignmentResult}: the run's own items, then those of earlier runs. Only its own keep
 * a run from being a success. The list tells them apart.
 */
final class PendingCleanup extends AbstractList<String> {
    final List<String> own;
    private final List<String> earlier;

    PendingCleanup(List<String> own, List<String> earlier) {
        this.own = List.copyOf(own);
        this.earlier = earlier.stream().filter(item -> !own.contains(item)).toList();
    }

    @Override
    public String get(int index) {
        return index < own.size() ? own.get(index) : earlier.get(index - own.size());
    }

    @Override
    public int size() {
        return own.size() + earlier.size();
    }
}
