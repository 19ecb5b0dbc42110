// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.cluster.Endpoint;
import io.quorate.internal.text.Text;
import io.quorate.topology.TopologyChange.Action;
import io.quorate.topology.TopologyChange.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which steps a topology change needs, puts them in a safe order, and writes their instructions. {@link TopologyChange#between}
 * uses it once {@link ChangeRules} has accepted the change. It executes nothing. Steps that are not needed are left out of this order:
 *
 * <ol>
 *   <li>Make the quorum dynamic.
 *   <li>Start the added nodes.
 *   <li>Run a durability plan, with which the reassignment module adds voters and missing replicas.
 *   <li>Move replicas off the retired brokers, or else onto the added ones.
 *   <li>Stop the retired nodes that do not vote. If any retired node is down, the durability plan runs only after this step.
 *   <li>Stop and remove the retired voters, one at a time.
 *   <li>Restart the remaining nodes whose files change.
 * </ol>
 */
final class ChangeSteps {
    private final Predecessor before;
    private final ClusterTopology after;
    private final Map<Integer, RemainingNode> remaining;
    /** The ids of the controllers after the change. */
    private final Set<Integer> newVoters;

    private final List<Step> steps = new ArrayList<>();

    ChangeSteps(Predecessor before, ClusterTopology after, Map<Integer, RemainingNode> remaining) {
        this.before = before;
        this.after = after;
        this.remaining = remaining;
        this.newVoters = Predecessor.controllerIds(after);
    }

    /** Builds the steps, given the edits of each node that needs a restart. Call it only once, because it appends to the same list. */
    List<Step> buildSteps(Map<Integer, NodeEdits> edits) {
        SortedSet<Integer> added = select(after.nodes().keySet(), id -> !remaining.containsKey(id));
        SortedSet<Integer> retired = select(before.nodes().keySet(), id -> !remaining.containsKey(id));
        // ChangeRules allows no other change of the quorum's kind than from static to dynamic.
        if (before.quorum() != after.quorum()) {
            addStepIfAnyNodes(
                    Action.MAKE_QUORUM_DYNAMIC,
                    before.voters(),
                    "Make the quorum dynamic, which needs no restart and cannot be undone: plan"
                            + " UpgradeRequest.to(KafkaVersion.of(\"" + after.release()
                            + "\")).alsoFinalize(\"kraft.version\")"
                            + " for exactly the running release, start it and finalize it"
                            + " (docs/one-to-three.md#if-your-quorum-is-static). That also finalizes the release's other"
                            + " features. To raise only this one: kafka-features.sh --bootstrap-server "
                            + after.bootstrapServers(
                                    after.listeners().getFirst().network())
                            + " upgrade --feature kraft.version=1");
        }
        addStepIfAnyNodes(
                Action.START,
                added,
                "Format and start " + nameAll("node", added) + " from the new files, in any order.");
        // A broker that is down blocks a durability plan until its replicas have moved.
        boolean retiresOfflineNode = retired.stream().anyMatch(before.offline()::contains);
        if (!retiresOfflineNode) {
            addDurabilityStepIfNeeded();
        }
        addReplicaMoveStep(added, retired);
        select(retired, id -> !before.voters().contains(id)).forEach(this::addRetireNonVoterStep);
        if (retiresOfflineNode) {
            addDurabilityStepIfNeeded();
        }
        // One at a time, and those that are down first, so that the majority never depends on a retired voter.
        select(retired, before.voters()::contains).stream()
                .sorted(Comparator.comparing(id -> !before.offline().contains(id)))
                .forEach(this::addRetireVoterStep);
        addRestartStep(edits);
        return steps;
    }

    private void addDurabilityStepIfNeeded() {
        SortedSet<Integer> joining = select(newVoters, id -> !before.voters().contains(id));
        if (needsDurabilityPlan()) {
            steps.add(new Step(
                    Action.MAKE_DURABLE,
                    joining,
                    "Run a durability plan, which adds " + (joining.isEmpty() ? "" : "voters and ")
                            + "missing replicas: " + durabilityPolicySource()));
        }
    }

    /** Returns the min ISR to which the durability step raises the cluster's default; 0 without that step. */
    int raisedMinIsr() {
        return needsDurabilityPlan() ? minIsrOfPolicy() : 0;
    }

    /** Returns the declared min ISR, lowered if necessary to one less than the replicas that the brokers can hold, but at least 1. */
    private int minIsrOfPolicy() {
        int replicas =
                Math.min(after.durability().replicationFactor(), after.brokers().size());
        return Math.min(after.durability().minInSyncReplicas(), Math.max(1, replicas - 1));
    }

    private boolean needsDurabilityPlan() {
        return newVoters.size() > before.voters().size() || needsMoreReplicas();
    }

    /**
     * Returns whether there are enough brokers for the declared replication factor, and the cluster falls short of it today: either in its
     * default for new topics, or in its offsets topic. The offsets topic needs at most the declared internal replication factor.
     */
    private boolean needsMoreReplicas() {
        Durability wanted = after.durability();
        return wanted.replicationFactor() <= after.brokers().size()
                && (wanted.replicationFactor() > before.replicas().ofNewTopics()
                        || Math.min(wanted.replicationFactor(), wanted.internalReplicationFactor())
                                > before.replicas().ofOffsets());
    }

    /**
     * Adds the step that empties the retired brokers. Added brokers get a step that fills them only if no broker is emptied and no
     * durability plan adds replicas.
     */
    private void addReplicaMoveStep(Set<Integer> added, Set<Integer> retired) {
        SortedSet<Integer> emptied = select(retired, this::wasBroker);
        SortedSet<Integer> filled = select(added, id -> after.node(id).isBroker());
        addStepIfAnyNodes(
                Action.DECOMMISSION,
                emptied,
                "Move all replicas off " + nameAll("broker", emptied) + ": ReassignmentGoal.decommission("
                        + arguments(emptied) + ")");
        if (emptied.isEmpty() && !needsMoreReplicas()) {
            addStepIfAnyNodes(
                    Action.FILL,
                    filled,
                    "Move a share of the existing replicas to " + nameAll("broker", filled)
                            + ": ReassignmentGoal.addBrokers(" + arguments(filled) + ")");
        }
    }

    private void addRetireNonVoterStep(int id) {
        addStepIfAnyNodes(
                Action.RETIRE,
                Set.of(id),
                "Stop node " + id + " for good"
                        + (before.quorum() == QuorumKind.ZOOKEEPER
                                ? "."
                                : ", and unregister it: moves.unregister(" + id + ")"));
    }

    private void addRetireVoterStep(int id) {
        addStepIfAnyNodes(
                Action.RETIRE,
                Set.of(id),
                "While the other voters are up, stop node " + id + " for good, and remove it with a durability plan: "
                        + durabilityPolicySource() + ".retire(Set.of(" + id
                        + ")). Before metadata.version 4.4, Kafka keeps a former controller's registration, which blocks"
                        + " the finalization of the next upgrade until you renew it, as that upgrade's plan describes."
                        + (after.release().isAtLeast(4, 2)
                                ? " With " + NodeProperties.AUTO_JOIN
                                        + ", the node rejoins the quorum if it is started."
                                : ""));
    }

    private void addRestartStep(Map<Integer, NodeEdits> edits) {
        SortedSet<String> editedKeys = new TreeSet<>();
        edits.values().forEach(node -> {
            editedKeys.addAll(node.set().keySet());
            editedKeys.addAll(node.unset());
        });
        SortedSet<Integer> nodesWithUnknownFile = select(
                edits.keySet(),
                id -> !Objects.requireNonNull(before.nodes().get(id)).hasKnownProperties());
        addStepIfAnyNodes(
                Action.RESTART,
                edits.keySet(),
                "Restart " + nameAll("node", edits.keySet())
                        + " with the new settings: UpgradeRequest.restartFor(change)"
                        + (newVoters.size() == 1 || newVoters.size() == 2
                                ? ", with a RestartPolicy whose quorum rule is MAY_BE_LOST"
                                : "")
                        + ". That changes " + Text.list(editedKeys, editedKeys.size()) + "."
                        + (editedKeys.contains("controller.quorum.bootstrap.servers")
                                ? " If a node's start formats its storage, first give it the new format command."
                                : "")
                        + (nodesWithUnknownFile.isEmpty()
                                ? ""
                                : " The settings of " + nameAll("node", nodesWithUnknownFile)
                                        + " could not be read, so addresses and log dirs stay as they are there."));
    }

    /**
     * Returns the Java source of the durability policy for a step's instruction. A policy needs at least two replicas, a min ISR below that
     * number, and an odd number of controllers, so the declared values are adjusted to fit. If topics are to keep a single replica, the
     * policy selects no topic.
     */
    private String durabilityPolicySource() {
        int achievableReplicas =
                Math.min(after.durability().replicationFactor(), after.brokers().size());
        int replicas = Math.max(2, achievableReplicas);
        return "DurabilityPolicy.builder().replicationFactor(" + replicas + ").minInSyncReplicas("
                + minIsrOfPolicy() + ")"
                + (newVoters.isEmpty() ? "" : ".controllers(" + (newVoters.size() - (newVoters.size() + 1) % 2) + ")")
                + (achievableReplicas < 2 ? ".topics(name -> false)" : "")
                + controllerEndpointCalls();
    }

    /**
     * Returns the policy's calls that give the address of each dedicated controller that joins. The cluster does not report that address
     * before the controller votes.
     */
    private String controllerEndpointCalls() {
        return after.controllers().stream()
                .filter(node -> !node.isBroker() && !before.voters().contains(node.nodeId()))
                .map(node -> {
                    Listener listener = after.controllerListener().orElseThrow();
                    Endpoint endpoint = after.endpoint(node, listener);
                    return ".controllerEndpoint(" + node.nodeId() + ", new ControllerEndpoint(\"" + listener.name()
                            + "\", new Endpoint(\"" + endpoint.host() + "\", " + endpoint.port() + ")))";
                })
                .collect(Collectors.joining());
    }

    private boolean wasBroker(int id) {
        FormerNode former = before.nodes().get(id);
        return former != null && former.isBroker();
    }

    /** Adds a step, unless it would affect no node. */
    private void addStepIfAnyNodes(Action action, Set<Integer> nodeIds, String text) {
        if (!nodeIds.isEmpty()) {
            steps.add(new Step(action, nodeIds, text));
        }
    }

    private static SortedSet<Integer> select(Collection<Integer> ids, Predicate<Integer> wanted) {
        return ids.stream().filter(wanted).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Names all the nodes, as in "brokers 4 and 5". The list is never shortened, because the user has to act on each node. */
    private static String nameAll(String kind, Set<Integer> ids) {
        return Text.plural(ids.size(), kind, kind + "s") + " " + Text.and(ids);
    }

    private static String arguments(Set<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
