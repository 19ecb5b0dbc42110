// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.backup.cutover.internal.ClusterEvidence;

/** Shows the tests of other packages all that an observer has read. */
public final class Evidence {
    private Evidence() {}

    public static ClusterEvidence of(SeenCluster seen) {
        return seen.evidence();
    }
}
