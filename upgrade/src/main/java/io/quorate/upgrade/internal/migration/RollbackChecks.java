// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.plan.Roll;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Checks that a rollback can be completed: the migration is not finalized, every broker can return to ZooKeeper, and the partition
 * states in ZooKeeper can be rewritten. {@link MigrationRollback} calls these checks while it chooses a step. Without them, an obstacle
 * would show only after brokers or the quorum had been stopped.
 */
final class RollbackChecks {
    static final String NO_ZOOKEEPER_CONNECT_REASON =
            "its previous settings were not saved, and zookeeper.connect is neither in"
                    + " the plan nor readable from a controller. Add it to the request with"
                    + " controllerSetting, plan again and call rollBack with the new plan.";

    /** The value of the active controller's {@code ZkMigrationState} metric after the finalization. */
    private static final int FINALIZED_STATE = 3;

    private final MigrationAccess access;
    private final RunContext context;
    private final MigrationJournal journal;

    RollbackChecks(MigrationAccess access, RunContext context) {
        this.access = access;
        this.context = context;
        this.journal = new MigrationJournal(context.journal());
    }

    /**
     * Refuses a migration that is finalized, or may be. While brokers are in KRaft mode, one controller without the migration flag is
     * enough, because it finalizes the migration as soon as it is elected.
     */
    static void requireNotFinalized(MigrationSigns signs) {
        if (signs.state().equals(OptionalInt.of(FINALIZED_STATE))
                || signs.phase().equals(Optional.of(MigrationPhase.FINALIZED))) {
            MigrationChecks.refuseIfAny(List.of("the migration is finalized and cannot be rolled back"));
        }
        if (!signs.in(BrokerMode.KRAFT).isEmpty()
                && !signs.controllersWithoutFlag().isEmpty()) {
            MigrationChecks.refuseIfAny(List.of("controllers " + signs.controllersWithoutFlag() + " run without "
                    + MigrationSettings.FLAG
                    + ", so the migration may be finalized. Call finalizeMigration; or, if none"
                    + " of them has been active, restart them with their migration settings and repeat the call"));
        }
    }

    /**
     * Returns the scope with the {@code zookeeper.connect} of a running controller, if the scope lacks it and one reports it. After the
     * brokers have left ZooKeeper, only the controllers know where it is.
     */
    MigrationScope withZooKeeperConnect(MigrationScope scope) {
        if (!scope.zooKeeperConnect().isEmpty()) {
            return scope;
        }
        for (int node : scope.controllers()) {
            if (context.lifecycle().status(node).isRunning()) {
                String zooKeeperConnect =
                        access.details().controllerConfig(node).orElse(Map.of()).getOrDefault("zookeeper.connect", "");
                if (!zooKeeperConnect.isEmpty()) {
                    return new MigrationScope(scope.plan(), scope.brokers(), zooKeeperConnect);
                }
            }
        }
        return scope;
    }

    /** Refuses the rollback if a broker in KRaft mode cannot be given the settings of migration mode, or would not start on its storage. */
    void requireReversibleBrokers(MigrationScope scope, MigrationSigns signs) {
        List<String> problems = new ArrayList<>();
        for (int node : signs.in(BrokerMode.KRAFT)) {
            // This run moved the broker to KRaft mode, and saved its previous file first.
            if (journal.restart(Roll.Purpose.KRAFT_MODE, node).update().isDone()) {
                continue;
            }
            if (!journal.initialBrokers(scope.plan()).contains(node)) {
                // KafkaServer requires version 0 of meta.properties unless it is in migration mode.
                problems.add(
                        "broker " + node + " was added in KRaft mode, and a ZooKeeper broker does not start on"
                                + " storage that was formatted for KRaft. Move its replicas to other brokers, stop it, unregister"
                                + " it (Reassignments.unregister) and repeat the call; add it again with empty storage afterwards");
            } else if (scope.zooKeeperConnect().isEmpty()) {
                // Without a saved file, the broker's settings must be derived, which needs zookeeper.connect.
                problems.add("broker " + node + " cannot be rolled back: " + NO_ZOOKEEPER_CONNECT_REASON);
            }
        }
        MigrationChecks.refuseIfAny(problems);
    }

    /**
     * Refuses the rollback if a broker has a log directory that was formatted for KRaft, such as a replaced disk. The broker starts on it in
     * migration mode, so it would fail only in its last restart, when the quorum is gone. If the lifecycle cannot tell, this warns, but only
     * of brokers in KRaft mode, because the others need no formatted disk.
     */
    void requireZooKeeperStorage(MigrationSigns signs) {
        List<String> problems = new ArrayList<>();
        Map<Integer, Gap> unchecked = new TreeMap<>();
        new TreeMap<>(signs.brokers()).forEach((node, mode) -> {
            if (mode == BrokerMode.ZOOKEEPER) {
                return;
            }
            Observed<Integer> version = context.lifecycle().storageVersion(node);
            if (version.orElse(0) > 0) {
                problems.add("broker " + node + " has a log directory that was formatted for KRaft, on which it cannot"
                        + " start in ZooKeeper mode. " + describeStorageRemedy(String.valueOf(node))
                        + " Then repeat the call; the broker can keep running meanwhile");
            } else if (mode == BrokerMode.KRAFT) {
                version.gaps().forEach(gap -> unchecked.putIfAbsent(node, gap));
            }
        });
        unchecked.values().stream()
                .findFirst()
                .ifPresent(gap -> context.tracker()
                        .warnOfUnverified(
                                gap,
                                "Could not check the storage of brokers " + unchecked.keySet() + " (" + gap.describe()
                                        + "). A broker does not start in ZooKeeper mode on a disk that was formatted during the"
                                        + " migration. " + describeStorageRemedy("ID")));
        MigrationChecks.refuseIfAny(problems);
    }

    private static String describeStorageRemedy(String nodeId) {
        return "In each meta.properties of its log.dirs that has version=1, set version=0, replace node.id=" + nodeId
                + " with broker.id=" + nodeId + ", and keep the other lines.";
    }

    /**
     * Requires the access to partition states that {@link PartitionEpochs} needs. A {@code ZooKeeperNodes} that was written before those
     * methods existed must keep working, so it only causes a warning. It is recognized by not returning the cluster id either.
     */
    void requirePartitionStateAccess(MigrationSteps steps) {
        if (steps.partitionEpochs().tryReadAndRewriteSample()) {
            return;
        }
        if (new RetryingZooKeeper(access.zooKeeper(), context).readClusterId().isPresent()) {
            MigrationChecks.refuseIfAny(
                    List.of(
                            "no partition state could be read from ZooKeeper, so the partition epochs"
                                    + " cannot be aligned. Let the ZooKeeper shell read its standard input (docker exec and kubectl exec"
                                    + " need -i), or implement readPartitionStates and writePartitionStates, then repeat the call"));
        }
        context.tracker()
                .warn(
                        "This ZooKeeperNodes does not implement readPartitionStates, so partitions may be unavailable during"
                                + " the rollback. To avoid that, abort and roll back with CommandZooKeeper.");
    }
}
