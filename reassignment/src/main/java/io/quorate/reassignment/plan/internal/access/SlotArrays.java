// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.access;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** The slots of all partitions, from which a {@code ReplicaMap} is made. The arrays become the map's own. */
public final class SlotArrays {
    /** The value in {@link #logDirs} of a replica in a failed log dir. */
    public static final byte FAILED_LOG_DIR = -1;

    /** The first slot of each partition, and then the number of slots. */
    public final int[] first;

    /** The index of each slot's broker. */
    public final int[] brokers;

    public final BitSet outOfSync;

    /** Each slot's index in its broker's log dirs plus 1, or 0 if unknown, or {@link #FAILED_LOG_DIR}. Null if no slot has a value. */
    public final byte @Nullable [] logDirs;

    public SlotArrays(int[] first, int[] brokers, BitSet outOfSync, byte @Nullable [] logDirs) {
        this.first = first;
        this.brokers = brokers;
        this.outOfSync = outOfSync;
        this.logDirs = logDirs;
    }
}
