// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.upgrade.internal.run.ClusterIdCheck;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.Rollback;
import io.quorate.upgrade.plan.RollbackStep;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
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
     * that have joined, because they concern the whole cluster. A start does not, because it restarts only what was reviewed. Every call
     * takes in interrupted nodes.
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
        Set<Integer> removedBrokers = observed.map(this::decommissionedBrokers).orElse(Set.of());
        Set<Integer> removedControllers = observed.flatMap(
                        state -> state.quorum().value())
                .map(this::decommissionedControllersOfRun)
                .orElse(Set.of());
        // A broker that an earlier call left down may be missing from both Kafka and the plan, but not the journal.
        Set<Integer> unplanned = context.journal().interruptedNodes();
        observed.filter(state -> mode != Mode.ROLL).ifPresent(state -> unplanned.addAll(state.onlineBrokers()));
        unplanned.removeAll(context.plan().nodeIds());
        // A request for chosen nodes does not extend to other brokers.
        unplanned.removeIf(node -> !context.plan().request().restarts(node));
        List<NodeStep> added = unplanned.stream()
                .map(node -> stepForAddedBroker(observed, node))
                .toList();
        removedBrokers.forEach(
                node -> context.tracker()
                        .warn(
                                "Broker " + node
                                        + " is no longer in the cluster (not listed, not running and without replicas), so it was skipped."));
        removedControllers.forEach(node -> context.tracker()
                .warn("Controller " + node
                        + " is no longer in the cluster (not a voter and not running), so it was skipped."));
        Set<Integer> removed = new TreeSet<>(removedBrokers);
        removed.addAll(removedControllers);
        return removed.isEmpty() && added.isEmpty()
                ? context
                : context.with(rebuildPlan(removed, added), context.gateway(), context.nodeUpdate());
    }

    /**
     * Waits until no node of the plan is stopped and every broker is online. The journal shows that a node was restarted, not that it still
     * runs: it may have died later in the roll, or while no coordinator ran.
     */
    void awaitAllUp() {
        context.await(
                "every node to be up (start those that are down, then repeat the call)",
                context.settings().nodeTimeout(),
                () -> {
                    Set<Integer> online = context.gateway().observeBrokers().onlineBrokers();
                    Set<Integer> brokers = context.plan().brokerIds();
                    return context.plan().nodeIds().stream()
                            .filter(node -> context.status(node).isStopped()
                                    || (brokers.contains(node) && !online.contains(node)))
                            .map(node -> "node " + node + " is down or fenced")
                            .toList();
                });
    }

    /**
     * Ends the run if a broker that joined after the plan was made is not known to run the release, because the roll is then incomplete.
     * Otherwise, and if there is no release to compare, only warns of each such broker.
     */
    void requireAddedBrokersRunRelease(Optional<KafkaVersion> release, String remedy) {
        Set<Integer> added = addedBrokers(new RequiredReads(context)
                .read("the brokers", () -> Observed.present(context.gateway().observeBrokers())));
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
                throw new RunStoppedException(
                        Outcome.BLOCKED,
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
            throw new RunStoppedException(Outcome.BLOCKED, reasons);
        }
    }

    private Set<Integer> addedBrokers(ClusterState state) {
        Set<Integer> added = new TreeSet<>(state.onlineBrokers());
        added.removeAll(context.plan().nodeIds());
        return added;
    }

    /**
     * Returns the plan's brokers that were decommissioned: Kafka does not list them, they hold no replica, they are not running, and they
     * are not interrupted. A node that is also a controller never counts.
     */
    private Set<Integer> decommissionedBrokers(ClusterState state) {
        Set<Integer> removed = new TreeSet<>();
        context.plan().roles().forEach((node, role) -> {
            if (role == NodeRole.BROKER && state.broker(node).isEmpty()) {
                removed.add(node);
            }
        });
        removed.removeAll(context.journal().interruptedNodes());
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount() && !removed.isEmpty(); index++) {
                topic.partition(index).replicas().forEach(removed::remove);
            }
        }
        removed.removeIf(node -> context.status(node).isRunning());
        return removed;
    }

    /**
     * Returns the dedicated controllers that {@link ControllersOfRun} has added to the plan, and that the planner would have left out had it
     * seen this quorum: they are neither voters nor running. An interrupted node never counts.
     */
    private Set<Integer> decommissionedControllersOfRun(MetadataQuorum quorum) {
        UpgradePlan plan = context.plan();
        Set<Integer> removed = new TreeSet<>();
        if (ControllersOfRun.wasQuorumUnread(plan)) {
            plan.roles().forEach((node, role) -> {
                if (role == NodeRole.CONTROLLER && !quorum.isVoter(node)) {
                    removed.add(node);
                }
            });
        }
        removed.removeAll(plan.request().controllers());
        removed.removeAll(context.journal().interruptedNodes());
        removed.removeIf(node -> context.status(node).isRunning());
        return removed;
    }

    /**
     * Describes the restart of a broker that the plan lacks. Ends the run unless the lifecycle reports it as running, or it is interrupted.
     */
    private NodeStep stepForAddedBroker(Optional<ClusterState> state, int nodeId) {
        NodeStatus status = context.status(nodeId);
        if (!status.isRunning() && !context.journal().interruptedNodes().contains(nodeId)) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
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
        UnaryOperator<Roll> rollFitter = roll -> fitRoll(roll, removed, added);
        return builderOf(plan)
                .versions(versions)
                .roles(roles)
                .rolls(plan.rolls().stream().map(rollFitter).toList())
                .rollback(
                        fitRollback(plan.rollbackBeforeFinalization(), rollFitter),
                        fitRollback(plan.rollbackAfterFinalization(), rollFitter))
                .build()
                .startingFrom(plan.previousSettings());
    }

    /** A builder with every part of the plan except its previous settings, which {@link UpgradePlan#startingFrom} must add again. */
    static UpgradePlan.Builder builderOf(UpgradePlan plan) {
        return UpgradePlan.builder(plan.clusterId(), plan.era(), plan.request())
                .versions(plan.versions())
                .roles(plan.roles())
                .path(plan.path())
                .rolls(plan.rolls())
                .finalization(plan.finalization())
                .pointOfNoReturn(plan.pointOfNoReturn())
                .preflight(plan.preflight())
                .pinChanges(plan.pinChanges())
                .rounds(plan.rounds())
                .rollback(plan.rollbackBeforeFinalization(), plan.rollbackAfterFinalization());
    }

    /** Drops the removed brokers from their waves, and appends a wave for each added broker. */
    private static Roll fitRoll(Roll roll, Set<Integer> removed, List<NodeStep> added) {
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

    static Rollback fitRollback(Rollback rollback, UnaryOperator<Roll> rollFitter) {
        return rollback instanceof Rollback.Possible possible
                ? new Rollback.Possible(possible.steps().stream()
                        .map(step -> step instanceof RollbackStep.RollBack rollStep
                                ? new RollbackStep.RollBack(rollFitter.apply(rollStep.roll()))
                                : step)
                        .toList())
                : rollback;
    }
}
