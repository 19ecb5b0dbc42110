// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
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

/** Compares the nodes of a plan with those that the cluster has now. */
record Membership(RunContext context) {
    /**
     * Drops decommissioned brokers, which a roll would start again. A finalization and a rollback also take in added brokers, because
     * they concern the whole cluster. A forward roll restarts only what was reviewed.
     */
    RunContext adjust(Mode mode) {
        Optional<ClusterState> seen = context.stoppedNodes().isEmpty()
                ? Optional.of(new RequiredReads(context).state("the brokers", state -> List.of(state.topics())))
                : RequiredReads.attempt(() -> Observed.present(context.gateway().observe()))
                        .value()
                        .filter(state -> state.topics().isComplete());
        seen.ifPresent(state -> ClusterIdCheck.haltIfOther(context.plan(), state));
        Set<Integer> removed = seen.map(this::removed).orElse(Set.of());
        // A broker that an earlier call left down may be known to the journal alone.
        Set<Integer> unplanned = context.journal().interrupted();
        seen.filter(state -> mode != Mode.ROLL).ifPresent(state -> unplanned.addAll(state.onlineBrokers()));
        unplanned.removeAll(context.plan().nodeIds());
        unplanned.removeIf(node -> !context.plan().request().restarts(node));
        List<NodeStep> added = unplanned.stream().map(node -> step(seen, node)).toList();
        removed.forEach(
                node -> context.tracker()
                        .warn(
                                "Broker " + node
                                        + " is no longer in the cluster (not listed, not running and without replicas), so it was skipped."));
        return removed.isEmpty() && added.isEmpty()
                ? context
                : context.with(rebuild(removed, added), context.gateway(), context.update());
    }

    /** The journal says that a node was restarted, not that it still runs: it may have died since, or while no coordinator ran. */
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

    /** A roll has not succeeded while a broker that joined meanwhile runs another release. */
    void requireAddedBrokersRun(Optional<KafkaVersion> release, String remedy) {
        Set<Integer> added = added(new RequiredReads(context)
                .read("the brokers", () -> Observed.present(context.gateway().observeBrokers())));
        if (added.isEmpty()) {
            return;
        }
        Map<Integer, DetectedVersion> versions =
                release.isEmpty() ? Map.of() : context.gateway().versions(added);
        for (int node : added) {
            Optional<KafkaVersion> exact = context.status(node).version();
            boolean runsIt = release.isEmpty()
                    || (exact.isPresent()
                            ? exact.equals(release)
                            : Optional.ofNullable(versions.get(node))
                                    .flatMap(DetectedVersion::line)
                                    .equals(release.map(KafkaVersion::line)));
            if (!runsIt) {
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

    private Set<Integer> added(ClusterState state) {
        Set<Integer> added = new TreeSet<>(state.onlineBrokers());
        added.removeAll(context.plan().nodeIds());
        return added;
    }

    private Set<Integer> removed(ClusterState state) {
        Set<Integer> removed = new TreeSet<>();
        context.plan().roles().forEach((node, role) -> {
            if (role == NodeRole.BROKER && state.broker(node).isEmpty()) {
                removed.add(node);
            }
        });
        removed.removeAll(context.journal().interrupted());
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount() && !removed.isEmpty(); index++) {
                topic.partition(index).replicas().forEach(removed::remove);
            }
        }
        removed.removeIf(node -> context.status(node).isRunning());
        return removed;
    }

    private NodeStep step(Optional<ClusterState> state, int nodeId) {
        NodeStatus status = context.status(nodeId);
        if (!status.isRunning() && !context.journal().interrupted().contains(nodeId)) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    "Broker " + nodeId
                            + " joined after the plan was made, and the lifecycle does not report it as running ("
                            + status.describe() + "). Add it to the lifecycle, then repeat the call.");
        }
        return new NodeStep(
                nodeId,
                NodeRole.BROKER,
                state.flatMap(seen -> seen.broker(nodeId)).map(Broker::rack),
                DetectedVersion.unknown(nodeId, "it joined after the plan was made"));
    }

    private UpgradePlan rebuild(Set<Integer> removed, List<NodeStep> added) {
        UpgradePlan plan = context.plan();
        Map<Integer, DetectedVersion> versions = new TreeMap<>(plan.versions());
        versions.keySet().removeAll(removed);
        added.forEach(step -> versions.put(step.nodeId(), step.from()));
        Map<Integer, NodeRole> roles = new TreeMap<>(plan.roles());
        roles.keySet().removeAll(removed);
        UnaryOperator<Roll> fit = roll -> fit(roll, removed, added);
        return UpgradePlan.builder(plan.clusterId(), plan.era(), plan.request())
                .versions(versions)
                .roles(roles)
                .path(plan.path())
                .rolls(plan.rolls().stream().map(fit).toList())
                .finalization(plan.finalization())
                .pointOfNoReturn(plan.pointOfNoReturn())
                .preflight(plan.preflight())
                .pinChanges(plan.pinChanges())
                .rounds(plan.rounds())
                .rollback(fit(plan.rollbackBeforeFinalization(), fit), fit(plan.rollbackAfterFinalization(), fit))
                .build();
    }

    private static Roll fit(Roll roll, Set<Integer> removed, List<NodeStep> added) {
        List<Wave> waves = new ArrayList<>();
        for (Wave wave : roll.waves()) {
            List<NodeStep> left = wave.steps().stream()
                    .filter(step -> !removed.contains(step.nodeId()))
                    .toList();
            if (!left.isEmpty()) {
                waves.add(new Wave(wave.role(), wave.kind(), left));
            }
        }
        added.forEach(step -> waves.add(new Wave(step.role(), Wave.Kind.REGULAR, List.of(step))));
        return new Roll(roll.purpose(), roll.version(), roll.change(), waves);
    }

    private static Rollback fit(Rollback rollback, UnaryOperator<Roll> fit) {
        return rollback instanceof Rollback.Possible possible
                ? new Rollback.Possible(possible.steps().stream()
                        .map(step -> step instanceof RollbackStep.RollBack back
                                ? new RollbackStep.RollBack(fit.apply(back.roll()))
                                : step)
                        .toList())
                : rollback;
    }
}
