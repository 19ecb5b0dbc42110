// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What one health check passes on to the next inside {@link ClusterHealth}, so that a check knows how long a condition has lasted.
 *
 * @param fencedSince when each fenced broker was first observed as fenced
 * @param behindSince when each broker with out-of-sync replicas was first observed to have some
 * @param phases the phase of each broker that has one; empty until a check has read both brokers and topics
 */
record HealthMemory(
        Map<Integer, Instant> fencedSince,
        Map<Integer, Instant> behindSince,
        Optional<Map<Integer, BrokerPhase>> phases) {
    static final HealthMemory NONE = new HealthMemory(Map.of(), Map.of(), Optional.empty());

    HealthMemory {
        fencedSince = Map.copyOf(fencedSince);
        behindSince = Map.copyOf(behindSince);
        phases = phases.map(Map::copyOf);
    }

    /** Returns the stage of a broker's outage or restart; empty if none was observed. */
    Optional<BrokerPhase> phase(int nodeId) {
        return phases.map(all -> all.get(nodeId));
    }

    /** Returns a start time for each of {@code nodeIds}: its time in {@code before}, or else {@code now}. Other nodes are dropped. */
    static Map<Integer, Instant> carryOverStartTimes(
            Map<Integer, Instant> before, Collection<Integer> nodeIds, Instant now) {
        Map<Integer, Instant> carried = new HashMap<>();
        nodeIds.forEach(nodeId -> carried.put(nodeId, before.getOrDefault(nodeId, now)));
        return carried;
    }

    /** Returns the time since the node's entry in {@code since}; zero if it has no entry or the clock went back. */
    static Duration durationSince(Map<Integer, Instant> since, int nodeId, Instant now) {
        Instant from = since.getOrDefault(nodeId, now);
        return from.isAfter(now) ? Duration.ZERO : Duration.between(from, now);
    }
}
