// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The part of {@link HealthCheck} that finds missing brokers and racks, silent brokers and stale registrations. */
final class BrokerHealthRules {
    private final ClusterState state;
    private final HealthPolicy policy;
    private final Roster roster;
    private final Set<Integer> holders;

    /** {@code holders} are the brokers that hold a replica, registered or not. */
    BrokerHealthRules(ClusterState state, HealthPolicy policy, Roster roster, Set<Integer> holders) {
        this.state = state;
        this.policy = policy;
        this.roster = roster;
        this.holders = holders;
    }

    List<HealthFinding> check(HealthMemory memory) {
        List<HealthFinding> findings = new ArrayList<>();
        List<Integer> stale = staleRegistrations(memory.fencedSince());
        List<BrokerFinding.Missing> missing = new ArrayList<>();
        for (int nodeId : brokersExpectedOnline()) {
            if (!roster.isOnline(nodeId) && !stale.contains(nodeId)) {
                missing.add(new BrokerFinding.Missing(nodeId, absence(nodeId, memory)));
            }
        }
        if (!missing.isEmpty()) {
            findings.add(new BrokerFinding.BrokersMissing(missing, policy.toleratedBrokers()));
            missingRacks(missing).ifPresent(findings::add);
        }
        if (!stale.isEmpty()) {
            findings.add(new BrokerFinding.StaleRegistrations(stale, policy.staleRegistrationAfter()));
        }
        Map<Integer, Duration> silent = roster.silent();
        if (!silent.isEmpty()) {
            findings.add(
                    new BrokerFinding.BrokersSilent(List.copyOf(silent.keySet()), Collections.max(silent.values())));
        }
        return findings;
    }

    private Optional<RacksMissing> missingRacks(List<BrokerFinding.Missing> missing) {
        List<Integer> ids = missing.stream().map(BrokerFinding.Missing::nodeId).toList();
        List<Broker> brokers = state.brokers().orElse(List.of());
        Set<String> racks = new TreeSet<>();
        for (Broker broker : brokers) {
            String rack = broker.rack();
            if (rack != null
                    && ids.contains(broker.nodeId())
                    && brokers.stream().allMatch(other -> other.fenced() || !rack.equals(other.rack()))) {
                racks.add(rack);
            }
        }
        return racks.isEmpty() ? Optional.empty() : Optional.of(new RacksMissing(List.copyOf(racks), ids));
    }

    private BrokerFinding.Absence absence(int nodeId, HealthMemory memory) {
        BrokerPhase phase = memory.phase(nodeId).orElse(BrokerPhase.GONE);
        if (phase == BrokerPhase.SHUTTING_DOWN || phase == BrokerPhase.SHUT_DOWN) {
            return BrokerFinding.Absence.SHUT_DOWN;
        }
        if (phase == BrokerPhase.STARTING) {
            return BrokerFinding.Absence.STARTING;
        }
        return roster.indexOf(nodeId) >= 0 ? BrokerFinding.Absence.FENCED : BrokerFinding.Absence.NOT_REGISTERED;
    }

    /**
     * Returns the brokers that should be online: those that host a replica, and those that the policy expects or, if it names none, all
     * registered brokers. Returns none if the brokers could not be read.
     */
    private Set<Integer> brokersExpectedOnline() {
        Set<Integer> wanted = new TreeSet<>(holders);
        if (state.brokers().value().isEmpty()) {
            return Set.of();
        }
        policy.expectedBrokers()
                .ifPresentOrElse(
                        wanted::addAll,
                        () -> state.brokers().orElse(List.of()).forEach(broker -> wanted.add(broker.nodeId())));
        return wanted;
    }

    /** Returns the brokers that have been fenced for long, are not expected by the policy, and are known to host no replica. */
    private List<Integer> staleRegistrations(Map<Integer, Instant> fencedSince) {
        return state.brokers().orElse(List.of()).stream()
                .filter(Broker::fenced)
                .map(Broker::nodeId)
                .filter(nodeId -> state.topics().isComplete() && !holders.contains(nodeId))
                .filter(nodeId -> !isDeclared(nodeId) && areAllReplicasKnown())
                .filter(nodeId -> HealthMemory.durationSince(fencedSince, nodeId, state.observedAt())
                                .compareTo(policy.staleRegistrationAfter())
                        >= 0)
                .toList();
    }

    private boolean isDeclared(int nodeId) {
        return policy.expectedBrokers().filter(all -> all.contains(nodeId)).isPresent();
    }

    /** The remedy for a stale registration is to unregister the broker, which must not host a replica that we cannot see. */
    private boolean areAllReplicasKnown() {
        return state.topicVisibility().gap().isEmpty() && state.replicaGap().isEmpty();
    }
}
