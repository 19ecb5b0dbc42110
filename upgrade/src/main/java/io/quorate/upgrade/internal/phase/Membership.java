// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.ClusterIdCheck;
import io.quorate.upgrade.internal.run.NodeHistory;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Rollback;
import io.quorate.upgrade.plan.RollbackStep;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.plan.internal.UpgradePlanBuilder;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Compares the nodes of a plan with those that the cluster has now, because brokers can be added and decommissioned while a plan is saved
 * or a run is unfinished. Each call of an upgrade or a restart first fits its plan to the cluster. After the rolls of a start or a
 * rollback, this class checks that every node is up and that no new broker runs another release.
 *
 * <p>Without it, a roll would start a decommissioned broker again, and a finalization or a rollback would overlook a new one.
 */
record Membership(RunContext context) {
    /**
     * Returns a context whose plan lacks the decommissioned nodes, and warns of each. A finalization and a rollback also take in brokers
     * that have joined, because they concern the whole cluster. A start does not, because it restarts only what was reviewed.
     */
    RunContext fitPlanToCluster(Mode mode) {
        // The cluster may be unable to respond without a node that this run left down, so the read is then tried only
        // once. Without a complete list of topics, no broker is taken for decommissioned.
        Optional<ClusterState> observed = context.stoppedNodesOfRun().isEmpty()
                ? Optional.of(new RequiredReads(context).readState("the brokers", state -> List.of(state.topics())))
                : RequiredReads.tryOnce(() -> Observed.present(context.gateway().observe()))
                        .value()
                        .filter(state -> state.topics().isComplete());
        observed.ifPresent(state -> ClusterIdCheck.requireClusterOfPlan(context.plan(), state));
        Set<Integer> removed = observed.map(this::findRemovedNodes).orElse(Set.of());
        Set<Integer> unplanned = new TreeSet<>();
        observed.filter(state -> mode != Mode.ROLL).ifPresent(state -> unplanned.addAll(state.onlineBrokers()));
        unplanned.removeAll(context.plan().nodeIds());
        // A request for chosen nodes does not extend to other brokers.
        unplanned.removeIf(node -> !context.plan().request().restarts(node));
        List<NodeStep> added = unplanned.stream()
                .map(node -> stepForAddedBroker(observed, node))
                .toList();
        removed.forEach(
                node -> context.tracker()
                        .warn(
                                context.plan().roles().get(node) == NodeRole.CONTROLLER
                                        ? "Controller " + node
                                                + " is no longer in the cluster (not a voter and not running), so it was skipped."
                                        : "Broker " + node
                                                + " is no longer in the cluster (not listed, not running and without replicas), so it was skipped."));
        return removed.isEmpty() && added.isEmpty()
                ? context
                : context.with(rebuildPlan(removed, added), context.gateway(), context.nodeUpdate());
    }

    /**
     * Waits until no node of the plan is stopped, every broker is online, and every controller that the run has restarted is caught up. The
     * journal shows that a node was restarted, not that it still works: it may have died or hung later in the roll, or while no coordinator
     * ran. Warns of the other controllers that are behind, and returns the brokers and the quorum of the last poll.
     */
    ClusterState awaitAllUp() {
        List<ClusterState> polled = new ArrayList<>();
        context.awaitResolved(
                "every node to be up (start those that are down, restart those that hang, then repeat the call)",
                context.settings().nodeTimeout(),
                () -> {
                    polled.clear();
                    polled.add(context.gateway().observeQuorum());
                    return describeMissingNodes(polled.getFirst());
                });
        findControllersBehind(polled.getFirst())
                .forEach(node -> context.tracker()
                        .warn("Controller " + node
                                + ", which this run did not restart, has not caught up with the quorum."));
        return polled.getFirst();
    }

    private List<Problem> describeMissingNodes(ClusterState state) {
        Set<Integer> brokers = context.plan().brokerIds();
        Set<Integer> restartedControllers = context.journal().nodesWhere(NodeHistory::hasStartIntent);
        restartedControllers.retainAll(controllerIds());
        List<Integer> behind = findControllersBehind(state);
        List<Problem> missing = new ArrayList<>();
        for (int node : context.plan().nodeIds()) {
            if (context.status(node).isStopped()
                    || (brokers.contains(node) && !state.onlineBrokers().contains(node))) {
                missing.add(RunProblems.unmet("node " + node + " is down or fenced"));
            } else if (restartedControllers.contains(node) && behind.contains(node)) {
                missing.add(RunProblems.unmet("controller " + node + " has not caught up with the quorum"));
            }
        }
        if (!restartedControllers.isEmpty()) {
            RunStoppedException.throwIfDenied(state.quorum().gaps());
            state.quorum().gaps().forEach(gap -> missing.add(RunProblems.unread("could not read ", gap)));
        }
        return missing;
    }

    private List<Integer> controllerIds() {
        return context.plan().nodeIds().stream()
                .filter(node -> context.plan()
                        .roles()
                        .getOrDefault(node, NodeRole.BROKER)
                        .isController())
                .toList();
    }

    /** The plan's controllers that are not caught up; none if the quorum could not be read. */
    private List<Integer> findControllersBehind(ClusterState state) {
        return state.quorum().value().stream()
                .flatMap(quorum -> controllerIds().stream()
                        .filter(node -> quorum.leadership().leaderId() < 0
                                || quorum.replica(node)
                                        .filter(replica -> quorum.isCaughtUp(replica, QuorumImpact.TOLERANCE))
                                        .isEmpty()))
                .toList();
    }

    /**
     * Ends the run if a broker that joined after the plan was made is not known to run the release, because the roll is then incomplete.
     * Otherwise, and if there is no release to compare, only warns of each such broker.
     */
    void requireAddedBrokersRunRelease(ClusterState state, Optional<KafkaVersion> release, String remedy) {
        Set<Integer> added = addedBrokers(state);
        if (added.isEmpty()) {
            return;
        }
        Map<Integer, DetectedVersion> versions =
                release.isEmpty() ? Map.of() : context.gateway().versions(added);
        for (int node : added) {
            Optional<KafkaVersion> exactRelease = context.status(node).version();
            // The lifecycle reports the exact release. If it does not, the release line that Kafka reveals must match.
            boolean runsRelease = release.isEmpty()
                    || (exactRelease.isPresent()
                            ? exactRelease.equals(release)
                            : Optional.ofNullable(versions.get(node))
                                    .flatMap(DetectedVersion::line)
                                    .equals(release.map(KafkaVersion::line)));
            if (!runsRelease) {
                throw RunStoppedException.blockedAt(
                        node,
                        Problem.Kind.OUTDATED,
                        "Broker " + node + " joined after the plan was made and is not known to run "
                                + release.orElseThrow() + ". " + remedy);
            }
            context.tracker()
                    .warn("Broker " + node
                            + " joined after the plan was made, and was neither restarted nor configured.");
        }
    }

    /**
     * Judges the voters that a rollback has left out because they joined after the plan was made. Ends the run if the lifecycle reports
     * another release for one, so call it last. The others only get a warning, because they may be unknown to the lifecycle.
     */
    void requireAddedControllersRunRelease(Optional<KafkaVersion> release) {
        List<Integer> added = RequiredReads.tryOnce(
                        () -> context.gateway().observeReplicas().quorum())
                .value()
                .stream()
                .flatMap(quorum -> quorum.voters().stream())
                .map(voter -> voter.nodeId())
                .filter(node -> !context.plan().nodeIds().contains(node)
                        && context.plan().request().restarts(node))
                .toList();
        List<String> reasons = new ArrayList<>();
        for (int node : added) {
            Optional<KafkaVersion> found =
                    release.flatMap(_ -> context.status(node).version());
            if (found.isPresent() && !found.equals(release)) {
                reasons.add("The rollback is not complete: controller " + node
                        + " joined after the plan was made, and still has " + found.get() + ". Restart it with "
                        + release.orElseThrow()
                        + " yourself, then repeat the call. To leave it as it is, call abandon(reason).");
            } else {
                context.tracker()
                        .warn("Controller " + node
                                + " joined after the plan was made, and was not rolled back. Check its settings"
                                + release.filter(_ -> found.isEmpty())
                                        .map(version -> ", and that it runs " + version)
                                        .orElse("")
                                + ".");
            }
        }
        if (!reasons.isEmpty()) {
            throw RunStoppedException.blocked(Problem.Kind.OUTDATED, reasons);
        }
    }

    private Set<Integer> addedBrokers(ClusterState state) {
        Set<Integer> added = new TreeSet<>(state.onlineBrokers());
        added.removeAll(context.plan().nodeIds());
        return added;
    }

    /** Returns the plan's nodes that have left the cluster: Kafka does not list them, they are no voters, and they hold no replica. */
    private Set<Integer> findRemovedNodes(ClusterState state) {
        Set<Integer> removed = new TreeSet<>();
        context.plan().roles().forEach((node, role) -> {
            boolean mayBeVoter = role.isController()
                    && state.quorum()
                            .value()
                            .map(quorum -> quorum.isVoter(node))
                            .orElse(true);
            if (state.broker(node).isEmpty() && !mayBeVoter) {
                removed.add(node);
            }
        });
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount() && !removed.isEmpty(); index++) {
                topic.partition(index).replicas().forEach(removed::remove);
            }
        }
        removed.removeAll(context.plan().request().controllers());
        removed.removeIf(this::mayStillBelong);
        return removed;
    }

    /**
     * Whether a node that Kafka does not know may just be waiting for its start. One that is stopped may if the run has stopped it, or if it
     * is a controller that the planner has seen, and so an observer. One whose host is gone too does not.
     */
    private boolean mayStillBelong(int nodeId) {
        NodeStatus status = context.status(nodeId);
        NodeRole role = context.plan().roles().getOrDefault(nodeId, NodeRole.BROKER);
        boolean mayBeObserver = role == NodeRole.COMBINED
                || (role == NodeRole.CONTROLLER && !ControllersOfRun.wasQuorumUnread(context.plan()));
        return status.isRunning()
                || (status.isStopped()
                        && (mayBeObserver || context.journal().node(nodeId).isInterrupted()));
    }

    /** Describes the restart of a broker that has joined. Ends the run unless the lifecycle reports it as running. */
    private NodeStep stepForAddedBroker(Optional<ClusterState> state, int nodeId) {
        NodeStatus status = context.status(nodeId);
        if (!status.isRunning()) {
            throw RunStoppedException.blockedAt(
                    nodeId,
                    Problem.Kind.NOT_FOUND,
                    "Broker " + nodeId
                            + " joined after the plan was made, and the lifecycle does not report it as running ("
                            + status.describe() + "). Add it to the lifecycle, then repeat the call.");
        }
        return new NodeStep(
                nodeId,
                NodeRole.BROKER,
                state.flatMap(observed -> observed.broker(nodeId)).map(Broker::rack),
                DetectedVersion.unknown(nodeId, "it joined after the plan was made"));
    }

    private UpgradePlan rebuildPlan(Set<Integer> removed, List<NodeStep> added) {
        UpgradePlan plan = context.plan();
        Map<Integer, DetectedVersion> versions = new TreeMap<>(plan.versions());
        versions.keySet().removeAll(removed);
        added.forEach(step -> versions.put(step.nodeId(), step.from()));
        Map<Integer, NodeRole> roles = new TreeMap<>(plan.roles());
        roles.keySet().removeAll(removed);
        return rebuild(plan, versions, roles, roll -> fitRoll(roll, removed, added));
    }

    /** Returns the plan with other nodes. {@code rollFitter} changes each of its rolls, and those of its rollbacks. */
    static UpgradePlan rebuild(
            UpgradePlan plan,
            Map<Integer, DetectedVersion> versions,
            Map<Integer, NodeRole> roles,
            UnaryOperator<Roll> rollFitter) {
        return UpgradePlanBuilder.copyOf(plan)
                .versions(versions)
                .roles(roles)
                .rolls(plan.rolls().stream().map(rollFitter).toList())
                .rollback(
                        fitRollback(plan.rollbackBeforeFinalization(), rollFitter),
                        fitRollback(plan.rollbackAfterFinalization(), rollFitter))
                .build();
    }

    /** Drops the removed brokers from their waves, and appends a wave for each added broker. */
    static Roll fitRoll(Roll roll, Set<Integer> removed, List<NodeStep> added) {
        List<Wave> waves = new ArrayList<>();
        for (Wave wave : roll.waves()) {
            List<NodeStep> remainingSteps = wave.steps().stream()
                    .filter(step -> !removed.contains(step.nodeId()))
                    .toList();
            if (!remainingSteps.isEmpty()) {
                waves.add(new Wave(wave.role(), wave.kind(), remainingSteps));
            }
        }
        added.forEach(step -> waves.add(new Wave(step.role(), Wave.Kind.REGULAR, List.of(step))));
        return new Roll(roll.purpose(), roll.version(), roll.change(), waves);
    }

    private static Rollback fitRollback(Rollback rollback, UnaryOperator<Roll> rollFitter) {
        return rollback instanceof Rollback.Possible possible
                ? new Rollback.Possible(possible.steps().stream()
                        .map(step -> step instanceof RollbackStep.RollBack rollStep
                                ? new RollbackStep.RollBack(rollFitter.apply(rollStep.roll()))
                                : step)
                        .toList())
                : rollback;
    }
}
