// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.MetadataQuorum;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.upgrade.internal.run.ControllerProbe;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.VisibilityGuard;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.state.ZooKeeperTexts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.KafkaException;

/**
 * Gives the decisions back from the quorum to a broker with ZooKeeper. Between the stop of the controllers and the election
 * nobody elects leaders, so no broker is stopped, and nothing here waits but for ZooKeeper.
 */
final class ControllerFailback {
    private static final String EPOCH = "controller epoch";
    private static final String LAG = "kafka.controller:type=KafkaController,name=ZkWriteBehindLag";

    /** A quorum that elects again and again while it is stopped raises its epoch by some; a thousand is none of these. */
    private static final int MORE = 1000;

    private final RunContext context;
    private final MigrationPlan plan;
    private final ZooKeeperNodes zooKeeper;
    private final PartitionEpochs partitionEpochs;

    ControllerFailback(
            RunContext context, MigrationPlan plan, ZooKeeperNodes zooKeeper, PartitionEpochs partitionEpochs) {
        this.context = context;
        this.plan = plan;
        this.zooKeeper = zooKeeper;
        this.partitionEpochs = partitionEpochs;
    }

    /** Whether a broker decides by ZooKeeper, and so no controller does. */
    boolean isDone() {
        return decider().stream().anyMatch(plan.brokerIds()::contains);
    }

    OptionalInt decider() {
        return ZooKeeperTexts.controller(zooKeeper.read(Place.CONTROLLER).orElse(""));
    }

    void perform() {
        // When the controllers are down already, an earlier coordinator has come as far as this.
        if (!context.journal().isIntended(Action.MIGRATION, EPOCH)) {
            new VisibilityGuard(context).require();
            partitionEpochs.prepare();
            awaitZooKeeperHasAll();
            context.journal()
                    .intend(
                            Action.MIGRATION,
                            EPOCH,
                            Map.of(
                                    "quorum",
                                    String.valueOf(quorum().leadership().epoch())));
        }
        new Controllers(context, plan).stop();
        raiseEpoch();
        if (!isDone()) {
            zooKeeper.delete(Place.CONTROLLER);
        }
        awaitElection();
        complete();
    }

    /** What remains to be done once a broker is the controller, before any broker may be stopped. Safe to repeat. */
    void complete() {
        try {
            awaitFollowers();
            partitionEpochs.align(() -> {
                zooKeeper.delete(Place.CONTROLLER);
                awaitElection();
            });
        } finally {
            deleteProbeTopic();
        }
        decider().ifPresent(broker -> context.tracker().note("Broker " + broker + " decides, with ZooKeeper"));
    }

    private void awaitElection() {
        context.await(
                "a broker to take over from ZooKeeper",
                context.settings().timeouts().node(),
                () -> isDone() ? List.of() : List.of("/controller in ZooKeeper names no broker"));
    }

    /** A broker that is stopped before it has heard of the new controller asks the old one for leave, in vain, for a minute. */
    private void awaitFollowers() {
        try {
            context.await(
                    "every broker to follow the new controller",
                    context.settings().timeouts().node(),
                    () -> {
                        try {
                            return context.gateway().brokersNotFollowing(plan.brokerIds());
                        } catch (KafkaException e) {
                            if (!AdminErrors.isTransient(e)) {
                                throw e;
                            }
                            return List.of(AdminErrors.reason(e));
                        }
                    });

        } catch (KafkaException e) {
            context.tracker()
                    .warn(
                            "It could not be seen whether every broker follows the new controller; the first stop may take a"
                                    + " minute: " + AdminErrors.reason(e));
        }
    }

    private void deleteProbeTopic() {
        try {
            context.gateway().deleteProbeTopic();
        } catch (KafkaException e) {
            context.tracker()
                    .warn("Topic " + ControllerProbe.TOPIC + " may be left behind; delete it. "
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

    /** Waits until ZooKeeper has every change that the quorum had made when this began. */
    void awaitZooKeeperHasAll() {
        long end = quorum().leadership().highWatermark();
        context.await(
                "ZooKeeper to have everything", context.settings().timeouts().gate(), () -> lacking(end));
    }

    private List<String> lacking(long end) {
        Optional<Double> lag = plan.request().controllers().keySet().stream()
                .flatMap(node -> context.lifecycle().metric(node, LAG, "Value").value().stream())
                .max(Double::compare);
        long written = ZooKeeperTexts.copiedUpTo(zooKeeper.read(Place.MIGRATION).orElse(""))
                .orElse(-1);
        boolean isBehind = lag.map(behind -> behind > 0).orElse(written < end - 1);
        return isBehind ? List.of("it has the changes up to offset " + written + " of " + end) : List.of();
    }
}
