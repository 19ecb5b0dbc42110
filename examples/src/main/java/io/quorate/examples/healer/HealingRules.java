// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.healer;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.reassignment.plan.BrokerLoad;
import io.quorate.reassignment.plan.PlacementBroker;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Decides for {@link Healer} which brokers are dead, and when to leave the cluster to a person. It sends no request. */
final class HealingRules {
    private final Map<Integer, Instant> downSince = new TreeMap<>();
    private final Duration grace;

    HealingRules(Duration grace) {
        this.grace = grace;
    }

    /**
     * Returns why no broker may be treated as dead now; empty if nothing speaks against it. Brokers that fail together usually return
     * together, and copying their data would overload the rest.
     */
    static Optional<String> reasonToWait(ClusterState now) {
        if (!now.brokers().isComplete()
                || !now.topics().isComplete()
                || !now.claims().isComplete()) {
            return Optional.of("the brokers, topics or claims cannot be read completely");
        }
        List<Broker> down = down(now);
        for (Broker broker : down) {
            if (now.brokers().orElse(List.of()).stream()
                    .filter(other -> Objects.equals(other.rack(), broker.rack()))
                    .allMatch(Broker::fenced)) {
                return Optional.of("rack " + broker.rack() + " is down");
            }
        }
        boolean tooMany =
                down.size() > 2 || 2 * down.size() > now.onlineBrokers().size();
        return tooMany ? Optional.of(down.size() + " brokers are down") : Optional.empty();
    }

    /** Returns the brokers that were down for the whole grace period. A claimed broker is down on purpose. */
    List<Integer> dead(ClusterState now) {
        List<Broker> down = reasonToWait(now).isPresent() ? List.of() : down(now);
        List<Integer> unclaimed = down.stream()
                .map(Broker::nodeId)
                .filter(id -> now.claims().orElse(List.of()).stream().noneMatch(claim -> claim.covers(id)))
                .toList();
        downSince.keySet().retainAll(unclaimed);
        Instant graceStart = now.observedAt().minus(grace);
        return unclaimed.stream()
                .filter(id ->
                        downSince.computeIfAbsent(id, _ -> now.observedAt()).isBefore(graceStart))
                .toList();
    }

    /** Starts the broker's grace period again, so that one which cannot be emptied does not hold up the others. */
    void postpone(int broker) {
        downSince.remove(broker);
    }

    /** Returns why a person must decide. */
    static Optional<String> objection(ReassignmentPlan plan, ClusterState now) {
        if (!keepsRacks(plan, now)) {
            return Optional.of("A partition would lose a rack.");
        }
        List<BrokerLoad> before = plan.before().loads();
        List<BrokerLoad> after = plan.after().loads();
        for (int index = 0; index < before.size(); index++) {
            PlacementBroker broker = plan.before().brokers().get(index);
            if (after.get(index).bytes() - before.get(index).bytes() > room(broker)) {
                return Optional.of("The disks of broker " + broker.id() + " would be more than 85 % full.");
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the bytes that a broker may receive. Each log dir adds what fits until it is 85 % full, or 1 % of its free space if that is
     * more. A log dir that is cordoned, or whose free space is unknown, adds nothing. If all log dirs are like that, there is no limit.
     */
    private static long room(PlacementBroker broker) {
        return broker.logDirs().stream()
                .filter(dir -> !dir.cordoned() && dir.usableBytes().isPresent())
                .mapToLong(dir -> {
                    long free = dir.usableBytes().getAsLong();
                    // If the size of the disk is unknown, its free space stands in for it.
                    return Math.max(free - dir.totalBytes().orElse(free) / 100 * 15, free / 100);
                })
                .reduce(Long::sum)
                .orElse(Long.MAX_VALUE);
    }

    private static boolean keepsRacks(ReassignmentPlan plan, ClusterState now) {
        return plan.moves().stream().allMatch(move -> racks(move.to(), now) >= racks(move.from(), now));
    }

    private static long racks(List<Integer> brokers, ClusterState now) {
        return brokers.stream()
                .map(id -> now.broker(id).map(Broker::rack))
                .distinct()
                .count();
    }

    /** Returns the fenced brokers that hold replicas. One without replicas only waits to be unregistered. */
    private static List<Broker> down(ClusterState now) {
        Set<Integer> inUse = now.topics().orElse(Map.of()).values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.replicas().stream())
                .collect(Collectors.toSet());
        return now.brokers().orElse(List.of()).stream()
                .filter(broker -> broker.fenced() && inUse.contains(broker.nodeId()))
                .toList();
    }
}
