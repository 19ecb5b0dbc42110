// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.link.internal;

import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A network fault on a link (the connections from one peer to one node of a test cluster). Several conditions can be combined. */
public final class LinkCondition {
    static final LinkCondition NONE = new LinkCondition(0, 0, Duration.ZERO);

    private final int cuts;
    private final long bytesPerSecond;
    private final Duration latency;

    private LinkCondition(int cuts, long bytesPerSecond, Duration latency) {
        this.cuts = cuts;
        this.bytesPerSecond = bytesPerSecond;
        this.latency = latency;
    }

    /**
     * Returns a condition that silently blocks all traffic, like a network that drops packets. Data sent in the meantime is delivered when
     * the link is restored, if the connection is still open.
     *
     * @return the condition
     */
    public static LinkCondition cut() {
        return new LinkCondition(1, 0, Duration.ZERO);
    }

    /**
     * Returns a condition that delays all traffic in both directions, so a round trip incurs the delay twice.
     *
     * @param oneWay the delay in each direction; must be positive
     * @return the condition
     * @throws IllegalArgumentException if the delay is zero or negative
     */
    public static LinkCondition latency(Duration oneWay) {
        if (oneWay.isNegative() || oneWay.isZero()) {
            throw new IllegalArgumentException("The latency of a slow link must be positive, found " + oneWay);
        }
        return new LinkCondition(0, 0, oneWay);
    }

    /**
     * Returns a bandwidth limit for each direction, shared by all connections of a link.
     *
     * @param bytesPerSecond the limit in bytes per second; must be at least 1
     * @return the condition
     * @throws IllegalArgumentException if the limit is less than 1
     */
    public static LinkCondition bandwidth(long bytesPerSecond) {
        if (bytesPerSecond < 1) {
            throw new IllegalArgumentException("The bandwidth of a link must be at least 1 byte/s, found "
                    + bytesPerSecond + ". To block it completely, cut it.");
        }
        return new LinkCondition(0, bytesPerSecond, Duration.ZERO);
    }

    static LinkCondition all(Collection<LinkCondition> conditions) {
        return conditions.stream().reduce(NONE, LinkCondition::and);
    }

    private LinkCondition and(LinkCondition other) {
        long narrower = bytesPerSecond == 0
                ? other.bytesPerSecond
                : other.bytesPerSecond == 0 ? bytesPerSecond : Math.min(bytesPerSecond, other.bytesPerSecond);
        return new LinkCondition(cuts + other.cuts, narrower, latency.plus(other.latency));
    }

    boolean isCut() {
        return cuts > 0;
    }

    Duration latency() {
        return latency;
    }

    OptionalLong bytesPerSecond() {
        return bytesPerSecond == 0 ? OptionalLong.empty() : OptionalLong.of(bytesPerSecond);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LinkCondition that
                && cuts == that.cuts
                && bytesPerSecond == that.bytesPerSecond
                && latency.equals(that.latency);
    }

    @Override
    public int hashCode() {
        return Objects.hash(cuts, bytesPerSecond, latency);
    }

    @Override
    public String toString() {
        return (isCut() ? "cut" : "not cut") + ", latency " + latency
                + (bytesPerSecond == 0 ? "" : ", " + bytesPerSecond + " B/s");
    }
}
