// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.util.Collection;
import java.util.stream.Collectors;

/** Plurals and lists in the format of {@code io.quorate.internal.Text}, whose package depends on this one. */
final class Words {
    static final int SHOWN = 5;

    private Words() {}

    static String count(long count, String singular) {
        return count + " " + singular + (count == 1 ? "" : "s");
    }

    static String list(Collection<?> all) {
        return all.stream().limit(SHOWN).map(String::valueOf).collect(Collectors.joining(", "))
                + (all.size() > SHOWN ? " and " + (all.size() - SHOWN) + " more" : "");
    }
}
