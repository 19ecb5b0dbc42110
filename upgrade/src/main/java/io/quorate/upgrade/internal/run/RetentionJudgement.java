// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

/**
 * Remembers for {@code KeptRetention} whether this call of a rollback has read the cluster to decide which values to keep. It is not
 * journaled, because records age between calls.
 */
public final class RetentionJudgement {
    private volatile boolean hasReadCluster;

    public void recordThatClusterWasRead() {
        hasReadCluster = true;
    }

    public boolean hasReadCluster() {
        return hasReadCluster;
    }
}
