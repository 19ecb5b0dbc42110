// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/** Finds all consents that a plan lacks, for the planners that take consents. */
public final class MissingConsents {
    private MissingConsents() {}

    /**
     * Plans again and again with the consents that the previous planning asked for, because a change that one consent admits can reveal the
     * need for another. Planning with the given consents and the returned ones therefore asks for none.
     *
     * @param findLacking plans with a set of consents, and returns those that it asked for in vain
     * @param <C> the type of a consent
     */
    public static <C> Set<C> findAll(Set<C> given, Function<Set<C>, Collection<C>> findLacking) {
        Set<C> all = new HashSet<>(given);
        boolean hasGrown = true;
        while (hasGrown) {
            hasGrown = all.addAll(findLacking.apply(Set.copyOf(all)));
        }
        all.removeAll(given);
        return all;
    }
}
