// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.ClusterIdCheck;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The plan and the nodes that a step works on. A cluster may stay in dual write for weeks, and gain or lose brokers meanwhile, so the run
 * reads the brokers again before each step, and does not rely on those of the plan.
 *
 * @param plan the plan that was passed to the call, or a newer one for the same request
 * @param brokers the ids of the brokers
 * @param zooKeeperConnect the brokers' {@code zookeeper.connect}; empty if it is not known
 */
record MigrationScope(MigrationPlan plan, Set<Integer> brokers, String zooKeeperConnect) {
    /**
     * The scope at the start of a call: the interrupted brokers, and those of the plan that the lifecycle knows and does not report as
     * stopped. Reads nothing from Kafka, so it also works while a node is down.
     */
    static MigrationScope fromPlan(MigrationPlan plan, RunContext context) {
        Set<Integer> brokers = new TreeSet<>(new MigrationJournal(context.journal()).interruptedNodes());
        brokers.removeAll(plan.request().controllers().keySet());
        // A stopped broker of the plan may have been removed since. If it still has replicas, withCurrentBrokers()
        // finds it.
        plan.brokerIds().stream()
                .filter(node -> statusIfKnown(context, node)
                        .filter(status -> !status.isStopped())
                        .isPresent())
                .forEach(brokers::add);
        return new MigrationScope(plan, brokers, MigrationSettings.of(plan).zooKeeper());
    }

    /** Reads the cluster, and returns the scope of the brokers that are registered, have a replica, or are in this scope and still run. */
    MigrationScope withCurrentBrokers(RunContext context) {
        ClusterState state = new RequiredReads(context).read("the brokers", () -> {
            ClusterState observed = context.gateway().observeReplicas();
            ClusterIdCheck.requireClusterOfPlan(context.plan(), observed);
            // Kafka 3.9 does not list fenced brokers. That gap is accepted, because those that matter have replicas.
            return Observed.of(
                    observed,
                    Stream.concat(
                                    observed.brokers().gaps().stream()
                                            .filter(gap -> gap.category() != Gap.Category.UNSUPPORTED),
                                    observed.topics().gaps().stream()
                                            .filter(gap -> gap.category() != Gap.Category.VANISHED))
                            .toList());
        });
        Set<Integer> currentBrokers = MigrationSurvey.brokerIds(state);
        brokers.stream()
                .filter(node -> !currentBrokers.contains(node))
                .filter(node -> statusIfKnown(context, node)
                        .filter(NodeStatus::isRunning)
                        .isPresent())
                .forEach(currentBrokers::add);
        return new MigrationScope(plan, currentBrokers, zooKeeperConnect);
    }

    MigrationScope withBrokers(Set<Integer> added) {
        Set<Integer> all = new TreeSet<>(brokers);
        all.addAll(added);
        return new MigrationScope(plan, all, zooKeeperConnect);
    }

    MigrationScope withoutBrokers(Set<Integer> removed) {
        Set<Integer> remaining = new TreeSet<>(brokers);
        remaining.removeAll(removed);
        return new MigrationScope(plan, remaining, zooKeeperConnect);
    }

    /** Empty if the lifecycle does not know the node. */
    static Optional<NodeStatus> statusIfKnown(RunContext context, int nodeId) {
        return RunContext.readIfLifecycleHasNode(() -> context.lifecycle().status(nodeId));
    }

    void requireLifecycleKnowsAllNodes(RunContext context) {
        List<Integer> unknown = nodes().stream()
                .filter(node -> statusIfKnown(context, node).isEmpty())
                .toList();
        if (!unknown.isEmpty()) {
            throw RunStoppedException.blocked(
                    Problem.Kind.NOT_FOUND,
                    "The lifecycle does not know nodes " + unknown + ". Add them to it, then repeat the call.");
        }
    }

    Set<Integer> controllers() {
        return plan.request().controllers().keySet();
    }

    Set<Integer> nodes() {
        Set<Integer> nodes = new TreeSet<>(brokers);
        nodes.addAll(controllers());
        return nodes;
    }
}
