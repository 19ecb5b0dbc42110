// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.QuorumReplica;
import io.quorate.reassignment.plan.States;
import java.util.ArrayList;
import java.util.List;

/** The cluster after a step was done and everything has settled. */
public final class AppliedPlan {
    private final ClusterState state;

    private AppliedPlan(ClusterState state) {
        this.state = state;
    }

    public static ClusterState to(ClusterState state, DurabilityPlan plan) {
        ClusterState after = state;
        for (DurabilityStep step : plan.steps()) {
            after = new AppliedPlan(after).after(step);
        }
        return after;
    }

    private ClusterState after(DurabilityStep step) {
        return switch (step) {
            case DurabilityStep.AwaitBrokers _, DurabilityStep.AwaitFullIsr _ -> state;
            case DurabilityStep.AddVoter add -> addVoter(add);
            case ReplaceVoter replace -> addVoter(replace.successor());
            case ForgetNode gone -> forgetNode(gone);
            case DurabilityStep.GrowReplicas grow -> change(grow);
            case DurabilityStep.ShrinkReplicas shrink -> shrinkReplicas(shrink);
            case DurabilityStep.RaiseMinIsr raise ->
                States.withMinIsr(state, raise.topic(), raise.to(), ConfigValue.Source.DYNAMIC_TOPIC);
            case DurabilityStep.LowerMinIsr lower ->
                States.withMinIsr(state, lower.topic(), lower.to(), ConfigValue.Source.DYNAMIC_TOPIC);
            case DurabilityStep.RaiseDefaultMinIsr raise -> States.withDefaultMinIsr(state, raise.to());
            case DurabilityStep.SpreadLeaders leaders -> spreadLeaders(leaders);
        };
    }

    private ClusterState addVoter(DurabilityStep.AddVoter step) {
        MetadataQuorum before = state.quorum().value().orElseThrow();
        List<QuorumReplica> voters = new ArrayList<>(before.voters());
        voters.removeIf(found -> found.nodeId() == step.nodeId());
        voters.add(before.observers().stream()
                .filter(found -> found.directoryId().equals(step.directoryId()))
                .findFirst()
                .orElseThrow());
        List<QuorumReplica> observers = new ArrayList<>(before.observers());
        observers.removeIf(found -> found.nodeId() == step.nodeId());
        return States.withQuorum(state, new MetadataQuorum(before.leadership(), voters, observers, before.endpoints()));
    }

    private ClusterState forgetNode(ForgetNode step) {
        MetadataQuorum before = state.quorum().value().orElseThrow();
        List<QuorumReplica> voters = new ArrayList<>(before.voters());
        voters.removeIf(found -> found.nodeId() == step.nodeId());
        List<Broker> brokers = new ArrayList<>(state.brokers().orElse(List.of()));
        brokers.removeIf(found -> found.nodeId() == step.nodeId());
        return States.withQuorum(
                        state, new MetadataQuorum(before.leadership(), voters, before.observers(), before.endpoints()))
                .toBuilder()
                .brokers(Observed.present(brokers))
                .build();
    }

    private ClusterState shrinkReplicas(DurabilityStep.ShrinkReplicas step) {
        step.moves()
                .forEach(move -> assertThat(move.to())
                        .as("min.insync.replicas is lowered first")
                        .hasSizeGreaterThanOrEqualTo(
                                state.minInSyncReplicas(step.topic()).orElse(0)));
        return change(step);
    }

    private ClusterState change(DurabilityStep.ReplicaChange step) {
        ClusterState after = state.toBuilder()
                .reassignments(Observed.present(state.reassignments().orElse(List.of()).stream()
                        .filter(found -> !found.partition().topic().equals(step.topic()))
                        .toList()))
                .build();
        for (var move : step.moves()) {
            after = States.edit(
                    after, move.partition(), found -> found.replicas(move.to()).isr(move.to()));
        }
        return after;
    }

    private ClusterState spreadLeaders(DurabilityStep.SpreadLeaders step) {
        ClusterState after = state;
        for (var move : step.reorders()) {
            after = States.edit(after, move.partition(), found -> found.replicas(move.to()));
        }
        for (var partition : step.elections()) {
            after = States.edit(
                    after, partition, found -> found.leader(found.build().preferredLeader()));
        }
        return after;
    }
}
