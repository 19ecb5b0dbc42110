// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.StopMode;
import io.quorate.upgrade.lifecycle.StopRequest;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Starts the controllers beside ZooKeeper, and takes them away again. */
public final class Controllers {
    private final RunContext context;
    private final MigrationPlan plan;

    Controllers(RunContext context, MigrationPlan plan) {
        this.context = context;
        this.plan = plan;
    }

    private Set<Integer> ids() {
        return plan.request().controllers().keySet();
    }

    /** Starts those that do not run. All have their settings before the first one starts: they have to know each other. */
    void start() {
        BrokerLifecycle lifecycle = context.lifecycle();
        Fence fence = context.journal().fence();
        List<Integer> down = new ArrayList<>();
        for (int node : ids()) {
            NodeStatus status = lifecycle.status(node);
            if (status.isStopped()) {
                down.add(node);
            } else if (!status.isRunning()) {
                throw new RunStoppedException(
                        Outcome.BLOCKED, "Controller " + node + " is not started, as " + status.describe() + ".");
            }
        }
        for (int node : down) {
            lifecycle.applyConfig(fence, node, plan.settings().controller(node));
            lifecycle.formatStorage(fence, node, plan.clusterId());
        }
        for (int node : down) {
            context.tracker().note("Starting controller " + node);
            lifecycle.start(fence, node);
        }
        awaitHealthy();
    }

    /** Every voter has caught up with a leader. */
    void awaitHealthy() {
        context.await(
                "every controller to follow the quorum",
                context.settings().timeouts().node(),
                () -> {
                    ClusterState state = context.gateway().observe();
                    List<String> missing = new ArrayList<>();
                    RunStoppedException.ifDenied(state.quorum().gaps());
                    state.quorum().gaps().forEach(gap -> missing.add(gap.describe()));
                    MetadataQuorum quorum = state.quorum().value().orElse(null);
                    if (quorum != null) {
                        if (quorum.leadership().leaderId() < 0) {
                            missing.add("the quorum has no leader");
                        }
                        ids().stream()
                                .filter(node -> quorum.replica(node)
                                        .filter(voter -> quorum.isCaughtUp(voter, QuorumImpact.TOLERANCE))
                                        .isEmpty())
                                .forEach(node -> missing.add("controller " + node + " has not caught up"));
                    }
                    return missing;
                });
    }

    /** Stops all: none of them decides anything afterwards. */
    void stop() {
        for (int node : ids()) {
            NodeStatus status = context.lifecycle().status(node);
            if (!status.isStopped()) {
                context.tracker().note("Stopping controller " + node);
                context.lifecycle()
                        .stop(
                                context.journal().fence(),
                                node,
                                new StopRequest(
                                        status.startId().orElse(""),
                                        StopMode.CONTROLLED,
                                        context.settings().timeouts().stop()));
            }
        }
    }

    /** A quorum that is started again begins with nothing. */
    void wipe() {
        for (int node : ids()) {
            context.lifecycle().wipeStorage(context.journal().fence(), node);
        }
    }
}
