// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import java.time.Duration;

/**
 * How often a run polls the cluster.
 *
 * @param shortest the pause between two polls while all is well
 * @param longest the pause in a long wait, and once the cluster has shown trouble
 * @param agreeing how many polls in a row must agree, because each broker learns of a change in its own time
 */
public record PollSettings(Duration shortest, Duration longest, int agreeing) {
    public static final PollSettings DEFAULT = new PollSettings(Duration.ofMillis(100), Duration.ofSeconds(2), 3);

    /** A twentieth of the time waited so far: a long wait takes few polls, and still ends at most 5 % late. */
    public Duration pauseAfter(Duration waited) {
        Duration share = waited.dividedBy(20);
        return share.compareTo(shortest) < 0 ? shortest : share.compareTo(longest) > 0 ? longest : share;
    }
}
