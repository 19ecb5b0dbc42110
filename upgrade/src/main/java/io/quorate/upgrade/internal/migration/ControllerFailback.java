// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.MetadataQuorum;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.upgrade.internal.run.ControllerProbe;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.run.VisibilityGuard;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.state.ZooKeeperTexts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;

/**
 * Makes a broker the controller again. Between the stop of the quorum and the election the cluster has no controller, so no broker is
 * stopped, and an abort or a pause is deferred.
 */
final class ControllerFailback {
    private static final String EPOCH = MigrationJournal.EPOCH;
    private static final String STUCK = "restart first";
    private static final String LAG = "kafka.controller:type=KafkaController,name=ZkWriteBehindLag";
    private static final Pattern RECORDED_EPOCH = Pattern.compile("\"kraft_controller_epoch\"\\s*:\\s*(\\d+)");

    /** Elections during the shutdown of the quorum raise its epoch by far less than this. */
    private static final int MORE = 1000;

    private final RunContext context;
    private final MigrationScope scope;
    private final ZooKeeperNodes zooKeeper;
    private final PartitionEpochs partitionEpochs;

    ControllerFailback(
            RunContext context, MigrationScope scope, ZooKeeperNodes zooKeeper, PartitionEpochs partitionEpochs) {
        this.context = context;
        this.scope = scope;
        this.zooKeeper = zooKeeper;
        this.partitionEpochs = partitionEpochs;
    }

    /** Whether a broker is the controller. */
    boolean isDone() {
        return activeController().stream().anyMatch(node -> !scope.controllers().contains(node));
    }

    /** Whether the quorum has claimed {@code /controller}, which stays so while it is down. */
    boolean isQuorumInCharge() {
        return activeController().stream().anyMatch(scope.controllers()::contains);
    }

    OptionalInt activeController() {
        return ZooKeeperTexts.controller(zooKeeper.read(Place.CONTROLLER).orElse(""));
    }

    /** Can be repeated after a crash at any point. */
    void perform() {
        if (!isDone()) {
            if (new Controllers(context, scope).hasRunningMajority()) {
                prepare();
            } else if (!context.journal().isIntended(Action.MIGRATION, EPOCH)) {
                prepareWithoutQuorum();
            }
            elect();
        }
        complete();
    }

    private void prepare() {
        new VisibilityGuard(context).require();
        partitionEpochs.prepare();
        prepareWithQuorum();
    }

    /** For brokers that have no metadata to prepare with. {@link #perform} must follow, which aligns the partition epochs. */
    void electWithoutMetadata() {
        if (new Controllers(context, scope).hasRunningMajority()) {
            prepareWithQuorum();
        } else {
            prepareWithoutQuorum();
        }
        elect();
    }

    boolean isCopied() {
        return ZooKeeperTexts.copiedUpTo(zooKeeper.read(Place.MIGRATION).orElse(""))
                .isPresent();
    }

    private void prepareWithQuorum() {
        // If the copy has not ended, the quorum has changed nothing yet.
        if (isCopied()) {
            awaitZooKeeperHasAll();
        }
        recordEpoch(String.valueOf(quorum().leadership().epoch()));
    }

    /** The active controller writes its epoch to {@code /migration} with everything that it writes to ZooKeeper. */
    private void prepareWithoutQuorum() {
        context.tracker()
                .warn("The quorum is down, so changes that it had not yet written to ZooKeeper are lost."
                        + " Check the topics, configs and ACLs that were changed last.");
        Matcher epoch = RECORDED_EPOCH.matcher(zooKeeper.read(Place.MIGRATION).orElse(""));
        recordEpoch(epoch.find() ? epoch.group(1) : "0");
    }

    private void recordEpoch(String epoch) {
        context.journal().intend(Action.MIGRATION, EPOCH, Map.of("quorum", epoch));
    }

    /** Stops the quorum, and lets the brokers elect a controller. {@link #complete} must follow. */
    void elect() {
        context.signals().deferAbortAndPause();
        try {
            new Controllers(context, scope).stop();
            raiseEpoch();
            if (!isDone()) {
                zooKeeper.delete(Place.CONTROLLER);
            }
            awaitElection();
        } catch (RunStoppedException e) {
            List<String> reasons = new ArrayList<>(e.reasons());
            reasons.add("The cluster may have no controller. Do not stop any broker; call rollBack again immediately.");
            throw new RunStoppedException(e.outcome(), reasons);
        }
    }

    /** Leaders cannot change their ISRs until the epochs are aligned, so this is not interrupted either. */
    private void complete() {
        context.signals().deferAbortAndPause();
        Set<Integer> stuck;
        try {
            awaitFollowers();
            stuck = partitionEpochs.align(() -> {
                zooKeeper.delete(Place.CONTROLLER);
                awaitElection();
            });
        } finally {
            deleteProbeTopic();
        }
        if (!stuck.isEmpty()) {
            context.tracker()
                    .warn("Brokers " + stuck + " did not expand the ISR of a probe partition, so they restart first.");
            stuck.forEach(node -> context.journal().intend(Action.MIGRATION, STUCK + "/" + node, Map.of()));
        }
        activeController()
                .ifPresent(broker -> context.tracker().note("Broker " + broker + " is the ZooKeeper controller"));
        context.signals().allowAbortAndPause();
    }

    /** No restarted broker would get back into the ISRs of the partitions that these lead. Their own restart clears that. */
    Set<Integer> stuckLeaders() {
        return scope.brokers().stream()
                .filter(node -> context.journal().isIntended(Action.MIGRATION, STUCK + "/" + node))
                .collect(Collectors.toSet());
    }

    private void awaitElection() {
        context.await(
                "a broker to become the ZooKeeper controller",
                context.settings().nodeTimeout(),
                () -> isDone() ? List.of() : List.of("/controller in ZooKeeper does not name a broker"));
    }

    /** A broker that does not know the new controller yet sends its controlled shutdown request to the stopped quorum, and hangs. */
    private void awaitFollowers() {
        try {
            context.await(
                    "every broker to follow the new controller",
                    context.settings().nodeTimeout(),
                    () -> {
                        try {
                            return context.gateway().brokersNotFollowing(scope.brokers());
                        } catch (KafkaException e) {
                            if (!AdminErrors.isTransient(e)) {
                                throw e;
                            }
                            return List.of(AdminErrors.reason(e));
                        }
                    });

        } catch (KafkaException e) {
            context.tracker()
                    .warn("Could not check whether every broker follows the new controller; the first stop may take a"
                            + " minute: " + AdminErrors.reason(e));
        }
    }

    private void deleteProbeTopic() {
        try {
            context.gateway().deleteProbeTopic();
        } catch (KafkaException e) {
            context.tracker()
                    .warn("Topic " + ControllerProbe.TOPIC + " may have been left behind; delete it. "
                            + AdminErrors.reason(e));
        }
    }

    /** A broker that becomes the controller elects no leader where it finds an epoch above its own (KAFKA-20488). */
    private void raiseEpoch() {
        long quorum = context.journal()
                .intent(Action.MIGRATION, EPOCH)
                .map(values -> Long.parseLong(values.getOrDefault("quorum", "0")))
                .orElse(0L);
        long now = zooKeeper.read(Place.CONTROLLER_EPOCH).map(Long::parseLong).orElse(0L);
        if (now < quorum + MORE) {
            zooKeeper.writeControllerEpoch(quorum + MORE);
            context.tracker()
                    .note("Raised /controller_epoch in ZooKeeper from " + now + " to " + (quorum + MORE)
                            + ", above the quorum's " + quorum);
        }
    }

    private MetadataQuorum quorum() {
        return new RequiredReads(context).quorum();
    }

    /** Waits until the quorum has processed every change that it had made when this began. See {@link ZooKeeperSync} for those that it dropped. */
    void awaitZooKeeperHasAll() {
        long end = quorum().leadership().highWatermark();
        context.await(
                "the quorum to write its changes to ZooKeeper",
                context.settings().gateTimeout(),
                () -> lacking(end));
    }

    private List<String> lacking(long end) {
        Optional<Double> lag = scope.controllers().stream()
                .flatMap(node -> context.lifecycle().metric(node, LAG, "Value").value().stream())
                .max(Double::compare);
        long written = ZooKeeperTexts.copiedUpTo(zooKeeper.read(Place.MIGRATION).orElse(""))
                .orElse(-1);
        boolean isBehind = lag.map(behind -> behind > 0).orElse(written < end - 1);
        return isBehind ? List.of("ZooKeeper has the changes up to offset " + written + " of " + end) : List.of();
    }
}
