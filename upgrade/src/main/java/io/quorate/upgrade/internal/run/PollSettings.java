// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import java.time.Duration;

/**
 * How often a run polls the cluster while it waits, for example for the gate to open or for a node to rejoin.
 *
 * @param shortestPause the pause between two polls while all is well
 * @param longestPause the pause in a long wait, and once the cluster has shown trouble
 * @param agreeingPolls how many polls in a row must agree, because brokers learn of a change at different times
 */
public record PollSettings(Duration shortestPause, Duration longestPause, int agreeingPolls) {
    public static final PollSettings DEFAULT = new PollSettings(Duration.ofMillis(100), Duration.ofSeconds(2), 3);

    /**
     * The pause before the next poll: a twentieth of the time waited so far, but between the shortest and the longest pause. A long wait
     * thus takes few polls, and still ends at most 5 % late.
     */
    public Duration pauseAfter(Duration waited) {
        Duration share = waited.dividedBy(20);
        return share.compareTo(shortestPause) < 0
                ? shortestPause
                : share.compareTo(longestPause) > 0 ? longestPause : share;
    }
}
