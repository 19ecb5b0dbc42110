// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.cluster.Gap;
import java.util.List;
import java.util.stream.Collectors;

/** What is said of the gaps of sections. */
final class Gaps {
    private static final int SHOWN = 3;

    private Gaps() {}

    /** The first gaps; a cluster that is down has thousands. */
    static String describe(List<Gap> gaps) {
        return gaps.stream().limit(SHOWN).map(Gap::describe).collect(Collectors.joining("; "))
                + (gaps.size() > SHOWN ? "; and " + (gaps.size() - SHOWN) + " more" : "");
    }
}
