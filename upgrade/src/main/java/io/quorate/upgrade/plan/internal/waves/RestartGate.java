// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.waves;

import io.quorate.availability.AvailabilityPolicy;
import io.quorate.availability.RestartSafety;
import io.quorate.availability.UnsafeReason;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.version.Era;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides whether a set of nodes can be stopped now. Every stop in an upgrade must pass this check on fresh metadata. The check delegates
 * to {@link RestartSafety} and has no side effects. Clusters before Kafka 4.0 do not report fenced brokers. The check therefore needs the
 * list of expected brokers to detect that a broker is down. If a set of running nodes is safe to stop, so is every subset.
 *
 * @param era whether the cluster uses ZooKeeper or KRaft; the quorum is not checked in ZooKeeper mode
 * @param brokers the expected brokers. A broker that is missing from the cluster's metadata is treated as down
 * @param policy the safety policy for stopping nodes
 */
public record RestartGate(Era era, Set<Integer> brokers, RestartPolicy policy) {
    /** Copies the broker ids. */
    public RestartGate {
        brokers = Set.copyOf(brokers);
    }

    /** Returns the check that must pass before the plan stops any node. */
    public static RestartGate of(UpgradePlan plan) {
        return new RestartGate(plan.era(), plan.brokerIds(), plan.request().policy());
    }

    /**
     * Checks whether the given nodes can safely be down at the same time.
     *
     * @param state a fresh cluster state with brokers, topics, topic configs and, in KRaft mode, the quorum
     * @param toStop the nodes to stop; at least one
     * @param alreadyDown nodes of the same {@link Wave} (restart batch) that were stopped and are not back in every ISR yet; empty if none
     * @return the verdict, with every reason that blocks the stop
     * @throws IllegalArgumentException if {@code toStop} is empty
     */
    public GateVerdict check(ClusterState state, Set<Integer> toStop, Set<Integer> alreadyDown) {
        if (policy.level() == SafetyLevel.NONE && !toStop.isEmpty()) {
            return new GateVerdict(List.of());
        }
        List<Broker> expected = new ArrayList<>(state.brokers().orElse(List.of()));
        Set<Integer> missing = new TreeSet<>(brokers);
        expected.forEach(broker -> missing.remove(broker.nodeId()));
        missing.forEach(id -> expected.add(new Broker(id, new Endpoint("", 0), null, true)));
        ClusterState whole = state.toBuilder()
                .brokers(Observed.of(expected, state.brokers().gaps()))
                .claims(Observed.present(List.of())) // a run takes a claim of its own before each stop
                // The plan has judged these sections, and the user may have overridden what it found.
                .brokerConfigs(Observed.present(state.brokerConfigs().orElse(Map.of())))
                .logDirs(Observed.present(state.logDirs().orElse(Map.of())))
                .reassignments(Observed.present(state.reassignments().orElse(List.of())))
                .build();
        return new GateVerdict(RestartSafety.check(whole, toStop, alreadyDown, availabilityPolicy()).reasons().stream()
                // The plan has also judged a lost broker that still has replicas but is not among those
                // expected.
                .filter(reason -> !(reason instanceof UnsafeReason.NodeDown down)
                        || whole.broker(down.nodeId()).isPresent())
                .map(GateReason::of)
                .toList());
    }

    /** The policy as core's restart safety check takes it. The gate skips that check for a stop with {@link SafetyLevel#NONE}. */
    AvailabilityPolicy availabilityPolicy() {
        AvailabilityPolicy.QuorumRule quorum = era == Era.ZOOKEEPER
                ? AvailabilityPolicy.QuorumRule.ABSENT
                : AvailabilityPolicy.QuorumRule.valueOf(policy.quorumRule().name());
        return new AvailabilityPolicy(
                AvailabilityPolicy.Level.valueOf(policy.level().name()),
                policy.isrMargin(),
                quorum,
                policy.interruptibleTopics());
    }
}
