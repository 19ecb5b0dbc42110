// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import io.quorate.internal.config.ConfigType;
import io.quorate.reassignment.internal.throttle.ThrottledReplicas.Replica;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;

/** Splits and merges the value of a throttled replica list, which both the lease and other clients may write. */
public final class ReplicaList {
    public static final String ALL = "*";

    /** Well below what a request carries: a longer list is not worth writing to the metadata log at each change. */
    static final int LONGEST = 24_000;

    private ReplicaList() {}

    /** Returns the entries of a list, in their order, as they are written. */
    public static Set<String> entries(Optional<String> value) {
        return new LinkedHashSet<>(ConfigType.listEntries(value.orElse("")));
    }

    /** Tells whether a list throttles all replicas of its topic. */
    static boolean isAll(Optional<String> value) {
        return entries(value).contains(ALL);
    }

    /**
     * Returns the base value of a list: the part that belongs to other clients.
     *
     * @param before the base value at the previous read
     * @param current the list as it is now
     * @param ours the entries that the lease has ever added; those that are also in {@code before} belong to the base value
     * @param widened whether a {@code *} in the list was written by the lease
     * @return the value without the lease's entries; exactly {@code before} if the other entries are unchanged
     */
    static Optional<String> baseValue(
            Optional<String> before, Optional<String> current, ListedEver ours, boolean widened) {
        if (isAll(current)) {
            return widened ? before : current;
        }
        Set<String> previousBaseEntries = entries(before);
        Set<String> otherEntries = entries(current);
        otherEntries.removeIf(entry -> ours.contains(entry) && !previousBaseEntries.contains(entry));
        if (current.isPresent() && otherEntries.equals(previousBaseEntries)) {
            return before;
        }
        // Without entries of other clients, the base value is an unset config.
        return otherEntries.isEmpty() ? Optional.empty() : Optional.of(String.join(",", otherEntries));
    }

    /**
     * Returns the base value with the lease's entries added.
     *
     * @param baseValue the base value
     * @param own the lease's entries
     * @return the unchanged base value if nothing is added; {@link #ALL} if the list would be too long
     */
    static Optional<String> merged(Optional<String> baseValue, SortedSet<Replica> own) {
        if (isAll(baseValue)) {
            return baseValue;
        }
        Set<String> entries = entries(baseValue);
        boolean added = false;
        for (Replica replica : own) {
            added |= entries.add(replica.toString());
        }
        if (!added) {
            return baseValue;
        }
        String list = String.join(",", entries);
        return Optional.of(list.length() > LONGEST ? ALL : list);
    }
}
