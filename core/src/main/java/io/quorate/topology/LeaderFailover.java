// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import java.util.Map;
import java.util.TreeMap;

/**
 * How quickly the partitions of a failed broker get new leaders. The controller fences a broker after {@code broker.session.timeout.ms}
 * without a heartbeat. A shorter timeout speeds up failover, but a broker that is merely paused for a moment also loses its leaderships
 * sooner.
 */
public enum LeaderFailover {
    /**
     * Uses Kafka's default timeouts. Partitions get new leaders after about 9 s, or after about 11 s if the broker was the active
     * controller as well.
     */
    USUAL,
    /**
     * Partitions get new leaders after about 2 s, or after 3 to 4 s if the broker was the active controller as well. The controller also
     * fences a broker that has not failed but hangs for about 2 s or more, for example in a long garbage collection or a virtual machine
     * migration. That broker loses its leaderships and has to catch up afterwards.
     */
    FAST;

    /** {@return a new map with the properties to set on every node for this failover speed} */
    public Map<String, String> configs() {
        return switch (this) {
            case USUAL -> new TreeMap<>();
            case FAST ->
                new TreeMap<>(Map.of(
                        "broker.session.timeout.ms", "2000",
                        "broker.heartbeat.interval.ms", "500",
                        "controller.quorum.fetch.timeout.ms", "1000",
                        "controller.quorum.election.timeout.ms", "500"));
        };
    }
}
