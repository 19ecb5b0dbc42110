// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.reassignment.durability.DurabilityStep.AddVoter;
import io.quorate.reassignment.durability.DurabilityStep.AwaitBrokers;
import io.quorate.reassignment.durability.DurabilityStep.AwaitFullIsr;
import io.quorate.reassignment.durability.DurabilityStep.LowerMinIsr;
import io.quorate.reassignment.durability.DurabilityStep.MinIsrChange;
import io.quorate.reassignment.durability.DurabilityStep.RaiseDefaultMinIsr;
import io.quorate.reassignment.durability.DurabilityStep.RaiseMinIsr;
import io.quorate.reassignment.durability.DurabilityStep.ReplicaChange;
import io.quorate.reassignment.durability.DurabilityStep.SpreadLeaders;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.internal.stored.StoredMoves;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * The stored form of a durability plan: its policy, and the placements that the planner chose by the sizes of that moment. Planning again
 * with both gives the same steps, unless the cluster has changed.
 */
record StoredDurability(
        DurabilityPolicy policy,
        Map<TopicPartition, List<Integer>> targets,
        List<PartitionMove> reorders,
        Set<String> subjects) {
    static final String KIND = "durability";

    /** Whether the stored plan adds, replaces or removes this voter. {@code subjects} holds the keys of its {@link #facts}. */
    boolean changesVoter(int nodeId) {
        return subjects.contains("voter " + nodeId);
    }

    static JsonObject write(DurabilityPlan plan, Optional<List<String>> scope, JsonObject json) {
        DurabilityPolicy policy = plan.policy();
        List<PartitionMove> moves = new ArrayList<>();
        List<PartitionMove> reorders = new ArrayList<>();
        for (DurabilityStep step : plan.steps()) {
            switch (step) {
                case ReplicaChange change -> moves.addAll(change.moves());
                case SpreadLeaders leaders -> reorders.addAll(leaders.reorders());
                // The planner derives these from the policy and the cluster again.
                case AwaitBrokers _, AwaitFullIsr _, AddVoter _, ReplaceVoter _, ForgetNode _, MinIsrChange _ -> {}
            }
        }
        Map<Integer, Object> endpoints = new TreeMap<>();
        policy.controllerEndpoints()
                .forEach((node, all) -> endpoints.put(
                        node,
                        JsonObject.of("listener", all.getFirst().listener())
                                .put("host", all.getFirst().endpoint().host())
                                .put("port", all.getFirst().endpoint().port())));
        return json.put("format", StoredPlanJson.FORMAT)
                .put(
                        "policy",
                        JsonObject.of("replicationFactor", policy.replicationFactor())
                                .put("minInSyncReplicas", policy.minInSyncReplicas())
                                .put("exact", policy.isExact())
                                .put("controllers", policy.controllers())
                                .put("endpoints", endpoints)
                                .put("retired", new TreeSet<>(policy.retired()))
                                .put(
                                        "dataLossAllowedOn",
                                        Optional.of(policy.dataLossAllowedOn()).filter(all -> !all.isEmpty()))
                                .put("inScope", scope))
                .put("moves", JsonParts.array(moves, StoredMoves::write))
                .put("reorders", JsonParts.array(reorders, StoredMoves::write));
    }

    static StoredDurability read(StoredPlanJson stored) {
        JsonTree json = stored.get("policy");

        DurabilityPolicy.Builder policy = DurabilityPolicy.builder()
                .replicationFactor(json.get("replicationFactor").integer())
                .minInSyncReplicas(json.get("minInSyncReplicas").integer())
                .controllers(json.get("controllers").integer())
                .retire(Set.copyOf(json.get("retired").list(JsonTree::integer)));
        json.optional("inScope", all -> Set.copyOf(all.list(JsonTree::text)))
                .ifPresent(all -> policy.topics(all::contains));
        json.optional("dataLossAllowedOn", all -> Set.copyOf(all.list(JsonTree::integer)))
                .ifPresent(policy::allowDataLossOn);
        json.get("endpoints")
                .fields(Integer::valueOf, "a node id", one -> one)
                .forEach((node, one) -> policy.controllerEndpoint(
                        node,
                        new ControllerEndpoint(
                                one.get("listener").text(),
                                new Endpoint(
                                        one.get("host").text(), one.get("port").integer()))));
        Map<TopicPartition, List<Integer>> targets = new HashMap<>();
        StoredMoves.read(stored, "moves").forEach(move -> targets.put(move.partition(), move.to()));
        return new StoredDurability(
                (json.get("exact").valueAs(Boolean.class) ? policy.exactly() : policy).build(),
                targets,
                StoredMoves.read(stored, "reorders"),
                stored.facts().keySet());
    }

    /** Waits and elections follow from the state of the moment, so they are left out. */
    static SortedMap<String, String> facts(DurabilityPlan plan) {
        PlanFacts facts = new PlanFacts(KIND, plan.clusterId());
        for (DurabilityStep step : plan.steps()) {
            switch (step) {
                case ReplicaChange change -> {
                    facts.putTopicId(change.topic(), change.topicId());
                    change.moves()
                            .forEach(
                                    move -> facts.putChange("replicas of " + move.partition(), move.from(), move.to()));
                }
                case SpreadLeaders leaders ->
                    leaders.reorders()
                            .forEach(move -> facts.putChange("order of " + move.partition(), move.from(), move.to()));
                case RaiseMinIsr raise ->
                    facts.putTopicId(raise.topic(), raise.topicId())
                            .putChange("min.insync.replicas of topic " + raise.topic(), raise.from(), raise.to());
                case LowerMinIsr lower ->
                    facts.putTopicId(lower.topic(), lower.topicId())
                            .putChange("min.insync.replicas of topic " + lower.topic(), lower.from(), lower.to());
                case RaiseDefaultMinIsr raise ->
                    facts.putChange("default min.insync.replicas", raise.from(), raise.to());
                case AddVoter add -> facts.putChange("voter " + add.nodeId(), null, add.directoryId());
                case ReplaceVoter replace ->
                    facts.putChange(
                            "voter " + replace.successor().nodeId(),
                            replace.replaced(),
                            replace.successor().directoryId());
                case ForgetNode gone ->
                    facts.put("node " + gone.nodeId(), "unregister")
                            .putChange("voter " + gone.nodeId(), gone.voter(), null);
                case AwaitBrokers _, AwaitFullIsr _ -> {}
            }
        }
        return facts.toMap();
    }
}
