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

/** Orders the steps of a change that {@link ChangeRules} allows. */
final class ChangeSteps {
    private final Predecessor before;
    private final ClusterTopology after;
    private final Map<Integer, RemainingNode> remaining;
    private final Set<Integer> controllers;
    private final List<Step> steps = new ArrayList<>();

    ChangeSteps(Predecessor before, ClusterTopology after, Map<Integer, RemainingNode> remaining) {
        this.before = before;
        this.after = after;
        this.remaining = remaining;
        this.controllers = Predecessor.voters(after);
    }

    List<Step> inOrder(Map<Integer, NodeEdits> edits) {
        SortedSet<Integer> added = select(after.nodes().keySet(), id -> !remaining.containsKey(id));
        SortedSet<Integer> retired = select(before.nodes().keySet(), id -> !remaining.containsKey(id));
        if (before.quorum() != after.quorum()) {
            add(
                    Action.MAKE_QUORUM_DYNAMIC,
                    before.voters(),
                    "Make the quorum dynamic, which needs no restart and cannot be undone: plan"
                            + " UpgradeRequest.to(KafkaVersion.of(\"" + after.release()
                            + "\")).alsoFinalize(\"kraft.version\")"
                            + " for exactly the running release, start it and finalize it"
                            + " (docs/one-to-three.md#if-your-quorum-is-static). That also finalizes the release's other"
                            + " features. To raise only this one: kafka-features.sh --bootstrap-server "
                            + after.bootstrapServers(after.listeners().get(0).network())
                            + " upgrade --feature kraft.version=1");
        }
        add(Action.START, added, "Format and start " + named("node", added) + " from the new files, in any order.");
        // A broker that is down blocks a durability plan until its replicas have moved.
        boolean retiresLostBroker = retired.stream().anyMatch(before.offline()::contains);
        if (!retiresLostBroker) {
            durability();
        }
        move(added, retired);
        select(retired, id -> !before.voters().contains(id)).forEach(this::unregister);
        if (retiresLostBroker) {
            durability();
        }
        // One at a time, and those that are down first, so that the majority never depends on a retired voter.
        select(retired, before.voters()::contains).stream()
                .sorted(Comparator.comparing(id -> !before.offline().contains(id)))
                .forEach(this::removeVoter);
        restart(edits);
        return steps;
    }

    private void durability() {
        SortedSet<Integer> joining = select(controllers, id -> !before.voters().contains(id));
        if (needsDurabilityPlan()) {
            steps.add(new Step(
                    Action.MAKE_DURABLE,
                    joining,
                    "Run a durability plan, which adds " + (joining.isEmpty() ? "" : "voters and ")
                            + "missing replicas: " + policy()));
        }
    }

    /** Returns the min ISR to which the durability step raises the cluster's default; 0 without that step. */
    int raisedMinIsr() {
        return needsDurabilityPlan() ? minIsrOfPolicy() : 0;
    }

    private int minIsrOfPolicy() {
        int replicas =
                Math.min(after.durability().replicationFactor(), after.brokers().size());
        return Math.min(after.durability().minInSyncReplicas(), Math.max(1, replicas - 1));
    }

    private boolean needsDurabilityPlan() {
        return controllers.size() > before.voters().size() || needsMoreReplicas();
    }

    private boolean needsMoreReplicas() {
        Durability wanted = after.durability();
        return wanted.replicationFactor() <= after.brokers().size()
                && (wanted.replicationFactor() > before.replicas().ofNewTopics()
                        || Math.min(wanted.replicationFactor(), wanted.internalReplicationFactor())
                                > before.replicas().ofOffsets());
    }

    private void move(Set<Integer> added, Set<Integer> retired) {
        SortedSet<Integer> emptied = select(retired, this::wasBroker);
        SortedSet<Integer> filled = select(added, id -> after.node(id).isBroker());
        add(
                Action.DECOMMISSION,
                emptied,
                "Move all replicas off " + named("broker", emptied) + ": ReassignmentGoal.decommission("
                        + arguments(emptied) + ")");
        if (emptied.isEmpty() && !needsMoreReplicas()) {
            add(
                    Action.FILL,
                    filled,
                    "Move a share of the existing replicas to " + named("broker", filled)
                            + ": ReassignmentGoal.addBrokers(" + arguments(filled) + ")");
        }
    }

    private void unregister(int id) {
        add(
                Action.RETIRE,
                Set.of(id),
                "Stop node " + id + " for good"
                        + (before.quorum() == QuorumKind.ZOOKEEPER
                                ? "."
                                : ", and unregister it: moves.unregister(" + id + ")"));
    }

    private void removeVoter(int id) {
        add(
                Action.RETIRE,
                Set.of(id),
                "While the other voters are up, stop node " + id + " for good, and remove it with a durability plan: "
                        + policy() + ".retire(Set.of(" + id
                        + ")). Kafka keeps a former controller's registration, which blocks"
                        + " the finalization of the next upgrade until you renew it, as that upgrade's plan describes."
                        + (after.release().isAtLeast(4, 2)
                                ? " With " + NodeProperties.AUTO_JOIN
                                        + ", the node rejoins the quorum if it is started."
                                : ""));
    }

    private void restart(Map<Integer, NodeEdits> edits) {
        SortedSet<String> keys = new TreeSet<>();
        edits.values().forEach(node -> {
            keys.addAll(node.set().keySet());
            keys.addAll(node.unset());
        });
        SortedSet<Integer> unread = select(
                edits.keySet(),
                id -> !Objects.requireNonNull(before.nodes().get(id)).hasProperties());
        add(
                Action.RESTART,
                edits.keySet(),
                "Restart " + named("node", edits.keySet()) + " with the new settings: UpgradeRequest.restartFor(change)"
                        + (controllers.size() == 1 || controllers.size() == 2
                                ? ", with a RestartPolicy whose quorum rule is MAY_BE_LOST"
                                : "")
                        + ". That changes " + Text.list(keys, keys.size()) + "."
                        + (keys.contains("controller.quorum.bootstrap.servers")
                                ? " If a node's start formats its storage, first give it the new format command."
                                : "")
                        + (unread.isEmpty()
                                ? ""
                                : " The settings of " + named("node", unread)
                                        + " could not be read, so addresses and log dirs stay as they are there."));
    }

    /** A policy needs two replicas, a lower min ISR and an odd number of controllers. */
    private String policy() {
        int declared =
                Math.min(after.durability().replicationFactor(), after.brokers().size());
        int replicas = Math.max(2, declared);
        return "DurabilityPolicy.builder().replicationFactor(" + replicas + ").minInSyncReplicas("
                + minIsrOfPolicy() + ")"
                + (controllers.isEmpty()
                        ? ""
                        : ".controllers(" + (controllers.size() - (controllers.size() + 1) % 2) + ")")
                + (declared < 2 ? ".topics(name -> false)" : "")
                + endpoints();
    }

    /** The cluster does not report the endpoint of a dedicated controller before it votes. */
    private String endpoints() {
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

    private void add(Action action, Set<Integer> nodeIds, String text) {
        if (!nodeIds.isEmpty()) {
            steps.add(new Step(action, nodeIds, text));
        }
    }

    private static SortedSet<Integer> select(Collection<Integer> ids, Predicate<Integer> wanted) {
        return ids.stream().filter(wanted).collect(Collectors.toCollection(TreeSet::new));
    }

    /** None is left out, because somebody has to act on each. */
    private static String named(String kind, Set<Integer> ids) {
        return Text.plural(ids.size(), kind, kind + "s") + " " + Text.and(ids);
    }

    private static String arguments(Set<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
