// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.history;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Detects regressions of a group's committed offset in one partition.
 *
 * <p>The <i>floor</i> is the highest offset that is known to be committed. A caller reads the floor before it fetches the committed offset.
 * A response below that floor means that a commit was lost that had been acknowledged before the request. The floor then drops to the
 * observed offset, so that later checks do not count the same loss again.
 *
 * <p>Not thread-safe; {@link PartitionHistory} guards it.
 */
public final class CommitLog {
    private final List<Long> regressedOffsets = new ArrayList<>();
    private long floor;
    private long regressions;

    /** Begins with an offset that has been committed. */
    public CommitLog(long floor) {
        this.floor = floor;
    }

    public void raiseFloor(long offset) {
        floor = Math.max(floor, offset);
    }

    public long floor() {
        return floor;
    }

    /** Records a fetched committed offset, or -1 if there was none. It is a regression if it is below the floor before the request. */
    public void recordFetchedOffset(long floorWhenAsked, long offset) {
        if (offset >= floorWhenAsked) {
            raiseFloor(offset);
            return;
        }
        if (floor < floorWhenAsked) {
            return; // A concurrent check has already counted this regression and lowered the floor.
        }
        regressions++;
        if (regressedOffsets.size() < PartitionHistory.MAX_LISTED_ANOMALIES) {
            regressedOffsets.add(offset);
        }
        // If the floor has risen since the request, a newer commit has succeeded, and the floor stays.
        if (floor == floorWhenAsked) {
            floor = offset;
        }
    }

    public long regressions() {
        return regressions;
    }

    /** Returns the offsets of the first regressions. */
    public List<Long> regressedOffsets() {
        return List.copyOf(regressedOffsets);
    }

    public void write(DataOutput out) throws IOException {
        out.writeLong(floor);
        out.writeLong(regressions);
        Wire.writeLongs(
                out, regressedOffsets.stream().mapToLong(Long::longValue).toArray(), regressedOffsets.size());
    }

    void readInto(DataInput in) throws IOException {
        floor = in.readLong();
        regressions = in.readLong();
        for (long offset : Wire.readLongs(in)) {
            regressedOffsets.add(offset);
        }
    }
}
