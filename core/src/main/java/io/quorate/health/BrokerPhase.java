// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.MetadataQuorum;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The stage of a broker's outage or restart, derived from consecutive health checks. A broker that is online and has caught up has no
 * phase.
 *
 * <p>A fenced broker that fetches the metadata log is alive: it is starting, or has just shut down. A broker that crashes is fenced only
 * when its session has expired, so by then it has not fetched for a whole session timeout.
 */
enum BrokerPhase {
    /** The broker is offline, and nothing indicates that it is starting or was shut down. */
    GONE,
    /** The broker was just fenced and fetched the metadata log until then, which indicates a controlled shutdown. */
    SHUTTING_DOWN,
    /** The broker was shutting down, and has stopped fetching the metadata log. */
    SHUT_DOWN,
    /** The broker is fenced and fetches the metadata log, and was not observed to go from online to fenced just before. */
    STARTING,
    /** The broker was offline, is online again, and still has out-of-sync replicas. */
    BACK;

    private static final String SESSION_TIMEOUT = "broker.session.timeout.ms";
    private static final int DEFAULT_SESSION_MILLIS = 9_000;

    /**
     * Returns the current phase of each broker that has one.
     *
     * @param behind the brokers that have out-of-sync replicas
     * @param before the phases at the previous check; empty at the first check
     */
    static Map<Integer, BrokerPhase> next(
            ClusterState now, Roster roster, Collection<Integer> behind, Optional<Map<Integer, BrokerPhase>> before) {
        Duration alive = maxSilenceOfLiveBroker(now);
        Map<Integer, BrokerPhase> phases = new TreeMap<>();
        TreeSet<Integer> nodeIds = new TreeSet<>(behind);
        now.brokers().orElse(List.of()).stream()
                .filter(broker -> !broker.isOnline())
                .forEach(broker -> nodeIds.add(broker.nodeId()));
        for (int nodeId : nodeIds) {
            Optional<BrokerPhase> last = before.map(all -> all.get(nodeId));
            if (!roster.isOnline(nodeId)) {
                // At the previous check, an online broker had either no phase or BACK.
                boolean wasOnline = before.isPresent()
                        && last.filter(phase -> phase != BACK).isEmpty();
                phases.put(nodeId, phaseOfOfflineBroker(isAlive(now, nodeId, alive), wasOnline, last.orElse(GONE)));
            } else if (last.isPresent()) {
                phases.put(nodeId, BACK);
            }
        }
        return phases;
    }

    private static BrokerPhase phaseOfOfflineBroker(boolean isAlive, boolean wasOnline, BrokerPhase last) {
        if (isAlive) {
            return wasOnline || last == SHUTTING_DOWN ? SHUTTING_DOWN : STARTING;
        }
        return last == SHUTTING_DOWN || last == SHUT_DOWN ? SHUT_DOWN : GONE;
    }

    private static boolean isAlive(ClusterState now, int nodeId, Duration within) {
        Optional<MetadataQuorum> quorum = now.quorum().value();
        return quorum.flatMap(seen -> seen.replica(nodeId).flatMap(seen::behindLeader))
                .filter(behind -> behind.compareTo(within) < 0)
                .isPresent();
    }

    /** Returns half of the shortest session timeout. A crashed broker has been silent for longer than that when it is fenced. */
    private static Duration maxSilenceOfLiveBroker(ClusterState now) {
        int shortest = now.brokerConfigs().orElse(Map.<Integer, ConfigSet>of()).values().stream()
                .flatMapToInt(configs -> configs.intValue(SESSION_TIMEOUT).stream())
                .min()
                .orElse(DEFAULT_SESSION_MILLIS);
        return Duration.ofMillis(shortest / 2);
    }
}
