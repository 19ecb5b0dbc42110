// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.admission;

/**
 * A token bucket that limits how many reassignments start per second. {@code MoveLoop} uses it. Not thread-safe.
 */
public final class StartRate {
    private final int perSecond;
    private double allowance;
    private long last;

    public StartRate(int perSecond, long nanos) {
        this.perSecond = perSecond;
        this.allowance = perSecond;
        this.last = nanos;
    }

    public int allowed(long nanos) {
        allowance = Math.min(perSecond, allowance + perSecond * (nanos - last) / 1e9);
        last = nanos;
        return (int) allowance;
    }

    public void recordStarts(int moves) {
        allowance -= moves;
    }
}
