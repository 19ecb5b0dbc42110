// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import java.util.Set;

/** The configs with which a reassignment throttles replication. */
public final class ThrottleKeys {
    /** The lists of throttled replicas. */
    public static final Set<String> OF_TOPICS =
            Set.of("leader.replication.throttled.replicas", "follower.replication.throttled.replicas");

    /** The rates, in bytes per second. They are dynamic on every release, but older brokers describe them as read-only, or not at all. */
    public static final Set<String> OF_BROKERS = Set.of(
            "leader.replication.throttled.rate",
            "follower.replication.throttled.rate",
            "replica.alter.log.dirs.io.max.bytes.per.second");

    private ThrottleKeys() {}
}
