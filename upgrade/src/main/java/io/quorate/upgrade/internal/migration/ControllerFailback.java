// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.MetadataQuorum;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.ControllerProbe;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.internal.run.VisibilityGuard;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.internal.ZooKeeperTexts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;

/**
 * Takes the controller role from the KRaft quorum and gives it back to a ZooKeeper broker. This is the {@code HAND_OVER} step of a
 * rollback, which runs when no broker is in KRaft mode. The other classes of the package also ask this class what ZooKeeper says about the
 * active controller and the copy.
 *
 * <ol>
 *   <li>Wait until the quorum has written its changes to ZooKeeper, and record its epoch in the journal.
 *   <li>Stop the quorum, raise {@code /controller_epoch} above that epoch, and delete {@code /migration}, so that the quorum cannot
 *       take over again. Then delete {@code /controller}, so that the brokers hold an election.
 *   <li>Wait until every broker follows the new controller, and align the {@link PartitionEpochs}.
 * </ol>
 *
 * <p>A stop of the quorum alone would leave the cluster without a controller, because {@code /controller} keeps naming a KRaft controller.
 * Between that stop and the election there is no controller either, so no broker is stopped, and an abort or a pause is deferred.
 */
final class ControllerFailback {

    private static final String WRITE_BEHIND_LAG_METRIC = "kafka.controller:type=KafkaController,name=ZkWriteBehindLag";
    private static final Pattern RECORDED_EPOCH = Pattern.compile("\"kraft_controller_epoch\"\\s*:\\s*(\\d+)");

    /**
     * How far {@code /controller_epoch} is raised above the quorum's recorded epoch. Elections during the shutdown of the quorum raise its
     * epoch by far less than this.
     */
    private static final int EPOCH_MARGIN = 1000;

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

    /** Whether {@code /controller} names a broker. */
    boolean isBrokerInCharge() {
        return activeController().stream().anyMatch(node -> !scope.controllers().contains(node));
    }

    /** Whether the quorum has claimed {@code /controller}, which stays so while it is down. */
    boolean isQuorumInCharge() {
        return activeController().stream().anyMatch(scope.controllers()::contains);
    }

    /** The broker or KRaft controller that {@code /controller} names. Empty during an election. */
    OptionalInt activeController() {
        return ZooKeeperTexts.controller(zooKeeper.read(Place.CONTROLLER).orElse(""));
    }

    /** Performs the whole failback, or the part that an earlier call left undone. Can be repeated after a crash at any point. */
    void failBackToBroker() {
        if (!isBrokerInCharge()) {
            if (new Controllers(context, scope).hasRunningMajority()) {
                preparePartitionsAndQuorum();
            } else if (!context.journal().hasIntent(JournalKey.QUORUM_EPOCH)) {
                // The quorum is down, and not because an earlier call prepared the failback and stopped it.
                prepareWithoutQuorum();
            }
            stopQuorumAndElectBroker();
        }
        completeFailback();
    }

    /** Raises the partitions' znode versions in advance, which needs the list of all topics, and then prepares the stop of the quorum. */
    private void preparePartitionsAndQuorum() {
        new VisibilityGuard(context).requireAllTopicsVisible();
        partitionEpochs.raiseVersionsInAdvance();
        prepareWithQuorum();
    }

    /**
     * Elects a broker after a failed {@link Takeover}. The brokers have no current metadata then, so this skips the preparation that needs
     * their list of topics. {@link #failBackToBroker} must follow, which aligns the partition epochs.
     */
    void electWithoutMetadata() {
        if (new Controllers(context, scope).hasRunningMajority()) {
            prepareWithQuorum();
        } else {
            prepareWithoutQuorum();
        }
        stopQuorumAndElectBroker();
    }

    /** Whether {@code /migration} shows that a quorum has finished copying the metadata from ZooKeeper. */
    boolean isMetadataCopied() {
        return ZooKeeperTexts.copiedUpTo(zooKeeper.read(Place.MIGRATION).orElse(""))
                .isPresent();
    }

    /**
     * Deletes {@code /migration} if it records a copy although a broker is the controller, as after a failback by hand or by an earlier
     * release. With that znode, a quorum that starts again takes over, and deletes the topics that were created since. Without it, Kafka's
     * migration driver stays inactive.
     */
    void preventReturnOfQuorum() {
        // The quorum claims /controller before it copies, so in this order a copy that has just ended is left alone.
        if (isMetadataCopied() && isBrokerInCharge()) {
            zooKeeper.delete(Place.MIGRATION);
        }
    }

    private void prepareWithQuorum() {
        // Until the copy has ended, the quorum has changed nothing, so there is nothing to wait for.
        if (isMetadataCopied()) {
            awaitZooKeeperCaughtUp();
        }
        recordQuorumEpoch(String.valueOf(readQuorum().leadership().epoch()));
    }

    /**
     * Warns of lost changes, and takes the quorum's epoch from {@code /migration}. The active controller writes its epoch there with
     * everything that it writes to ZooKeeper.
     */
    private void prepareWithoutQuorum() {
        context.tracker()
                .warnOfUnverified(
                        Problem.Kind.UNREACHABLE,
                        ZooKeeperSync.ZOOKEEPER_COPY,
                        "The quorum is down, so changes that it had not yet written to ZooKeeper are lost."
                                + " Check the topics, configs and ACLs that were changed last.");
        Matcher epoch = RECORDED_EPOCH.matcher(zooKeeper.read(Place.MIGRATION).orElse(""));
        recordQuorumEpoch(epoch.find() ? epoch.group(1) : "0");
    }

    /**
     * The journal keeps the epoch for a call that resumes after the quorum was stopped. From this intent on, the run can only roll back.
     */
    private void recordQuorumEpoch(String epoch) {
        context.journal().recordIntent(JournalKey.QUORUM_EPOCH, Map.of("quorum", epoch));
    }

    /**
     * Stops the quorum, and lets the brokers elect a controller. An abort or a pause stays deferred until {@link #completeFailback}, which must
     * follow.
     */
    void stopQuorumAndElectBroker() {
        context.signals().deferAbortAndPause();
        try {
            new MigrationJournal(context.journal()).recordAlignmentPending();
            new Controllers(context, scope).stopAll();
            raiseControllerEpoch();
            // Before the election, so that no crash leaves a broker in charge while the quorum can still return.
            zooKeeper.delete(Place.MIGRATION);
            if (!isBrokerInCharge()) {
                zooKeeper.delete(Place.CONTROLLER);
            }
            awaitElection();
        } catch (RunStoppedException e) {
            throw e.followedBy(
                    "The cluster may have no controller. Do not stop any broker; call rollBack again immediately.");
        }
    }

    /**
     * Waits until the brokers follow the elected broker, aligns the partition epochs, and records the brokers that must restart first.
     * Leaders cannot change their ISRs until the epochs are aligned, so an abort or a pause is deferred here too.
     */
    private void completeFailback() {
        context.signals().deferAbortAndPause();
        Set<Integer> stuckLeaders;
        try {
            awaitBrokersFollowingController();
            stuckLeaders = partitionEpochs.align(() -> {
                zooKeeper.delete(Place.CONTROLLER);
                awaitElection();
            });
        } finally {
            deleteProbeTopic();
        }
        if (!stuckLeaders.isEmpty()) {
            context.tracker()
                    .warn("Brokers " + stuckLeaders
                            + " did not expand the ISR of a probe partition, so they restart first.");
        }
        recordStuckLeaders(stuckLeaders);
        new MigrationJournal(context.journal()).clearPendingAlignment();
        activeController()
                .ifPresent(broker -> context.tracker().note("Broker " + broker + " is the ZooKeeper controller"));
        context.signals().allowAbortAndPause();
    }

    /** Marks these brokers, and removes the marks that an earlier probe has given to others. */
    private void recordStuckLeaders(Set<Integer> stuckLeaders) {
        Set<Integer> affected = new TreeSet<>(recordedStuckLeaders());
        affected.addAll(stuckLeaders);
        for (int node : affected) {
            Map<String, String> values = Map.of("stuck", String.valueOf(stuckLeaders.contains(node)));
            context.journal().recordIntent(JournalKey.stuckLeader(node), values);
        }
    }

    /**
     * The brokers that failed the latest {@link IsrProbe}, which may be that of an abandoned run. No restarted follower would get back into
     * the ISRs of the partitions that they lead. Their own restart clears the fault, so they restart first.
     */
    Set<Integer> recordedStuckLeaders() {
        return scope.brokers().stream()
                .filter(node -> context.journal()
                        .intentOfAnyRun(JournalKey.stuckLeader(node))
                        // A stored mark may have no value.
                        .filter(values -> Boolean.parseBoolean(values.getOrDefault("stuck", "true")))
                        .isPresent())
                .collect(Collectors.toSet());
    }

    private void awaitElection() {
        context.await(
                "a broker to become the ZooKeeper controller",
                context.settings().nodeTimeout(),
                () -> isBrokerInCharge() ? List.of() : List.of("/controller in ZooKeeper does not name a broker"));
    }

    /**
     * Waits until every broker has received the probe topic from the new controller; the first poll creates that topic. A broker that does
     * not know the new controller yet would send its controlled shutdown request to the stopped quorum, and hang.
     */
    private void awaitBrokersFollowingController() {
        try {
            context.awaitResolved(
                    "every broker to follow the new controller",
                    context.settings().nodeTimeout(),
                    () -> {
                        try {
                            return RunProblems.unmet(context.gateway().brokersNotFollowing(scope.brokers()));
                        } catch (KafkaException e) {
                            if (!AdminErrors.isTransient(e)) {
                                throw e;
                            }
                            return List.of(AdminErrors.problem(new Subject.Cluster(), e));
                        }
                    });

        } catch (KafkaException e) {
            context.tracker()
                    .warnOfUnverified(
                            AdminErrors.problem(new Subject.Cluster(), e),
                            "Could not check whether every broker follows the new controller; the first stop may take a"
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

    /**
     * Raises {@code /controller_epoch} above the quorum's recorded epoch. A broker that becomes the controller elects no leader for a
     * partition whose state has a controller epoch above its own (KAFKA-20488).
     */
    private void raiseControllerEpoch() {
        long quorumEpoch = context.journal()
                .intent(JournalKey.QUORUM_EPOCH)
                .map(values -> Long.parseLong(values.getOrDefault("quorum", "0")))
                .orElse(0L);
        long zooKeeperEpoch =
                zooKeeper.read(Place.CONTROLLER_EPOCH).map(Long::parseLong).orElse(0L);
        if (zooKeeperEpoch < quorumEpoch + EPOCH_MARGIN) {
            zooKeeper.writeControllerEpoch(quorumEpoch + EPOCH_MARGIN);
            context.tracker()
                    .note("Raised /controller_epoch in ZooKeeper from " + zooKeeperEpoch + " to "
                            + (quorumEpoch + EPOCH_MARGIN) + ", above the quorum's " + quorumEpoch);
        }
    }

    private MetadataQuorum readQuorum() {
        return new RequiredReads(context).readQuorum();
    }

    /**
     * Waits until the quorum has processed, for ZooKeeper, every change that it had made when this call began. Kafka may have dropped some
     * of them on the way: see {@link ZooKeeperSync}.
     */
    void awaitZooKeeperCaughtUp() {
        long highWatermark = readQuorum().leadership().highWatermark();
        context.await(
                "the quorum to write its changes to ZooKeeper",
                context.settings().gateTimeout(),
                () -> describeZooKeeperLag(highWatermark));
    }

    /**
     * Empty if ZooKeeper has caught up. The controllers' lag metric decides if it can be read, and otherwise the offset in
     * {@code /migration}.
     */
    private List<String> describeZooKeeperLag(long highWatermark) {
        Optional<Double> lag = scope.controllers().stream()
                .flatMap(node -> context.lifecycle().metric(node, WRITE_BEHIND_LAG_METRIC, "Value").value().stream())
                .max(Double::compare);
        long writtenOffset = ZooKeeperTexts.copiedUpTo(
                        zooKeeper.read(Place.MIGRATION).orElse(""))
                .orElse(-1);
        // The last committed record has the offset highWatermark - 1.
        boolean isBehind = lag.map(behind -> behind > 0).orElse(writtenOffset < highWatermark - 1);
        return isBehind
                ? List.of("ZooKeeper has the changes up to offset " + writtenOffset + " of " + highWatermark)
                : List.of();
    }
}
