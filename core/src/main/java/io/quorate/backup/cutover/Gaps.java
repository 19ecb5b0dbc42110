// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import java.util.List;

/** Describes the gaps of a section for the findings of the cutover rules. */
final class Gaps {
    private static final int SHOWN = 3;

    private Gaps() {}

    /** The first gaps; a cluster that is down has thousands. */
    static String describe(List<Gap> gaps) {
        return Text.clauses(gaps.stream().map(Gap::describe).toList(), SHOWN);
    }
}
