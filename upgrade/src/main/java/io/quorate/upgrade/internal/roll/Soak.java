// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunProblems;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.state.RunControl;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Lets the canary, the first node of a role, work for a while before the other nodes follow, so that a fault that shows only under traffic
 * affects one node. {@link CanaryPauses} creates it before the stop. {@link NodeRoller} calls {@link #await} once the node leads its
 * partitions again. If the node's process exits meanwhile, the {@link ProcessWatch} has it reverted. A soak that only runs out of time does
 * not end the run.
 *
 * <p>Unless the user has set a length, the risk of the roll decides:
 *
 * <ul>
 *   <li>A restart or a patch release changes no protocol, and gets no soak. The {@link FollowerCheck} is enough.
 *   <li>With another release line, clients and the other brokers must be compatible with the node. That is proven when the high watermark
 *       of a partition that it leads advances: a producer has written to it, and every follower in the ISR has fetched from it. The soak
 *       ends then, or after a minute. If the node leads no partition that is written to, it is skipped, because waiting would show nothing.
 *       A resumed run does not know which are written to, and waits the minute.
 *   <li>A new protocol between brokers, a new message format, or a step between ZooKeeper and KRaft is hard or impossible to undo, and
 *       gets the full minute.
 * </ul>
 */
public final class Soak {
    /** Twice the default {@code replica.lag.time.max.ms}: followers that cannot fetch have left the ISR by then, and the gate sees it. */
    private static final Duration DEFAULT_LENGTH = Duration.ofMinutes(1);

    private final RunContext context;
    private final Set<Integer> nodes;
    private final Duration maxLength;
    private final boolean isResumedWithoutWatermarks;

    /** Empty if the soak has a fixed length, if the restart is resumed, or if the high watermarks could not be read. */
    private final Optional<Map<TopicPartition, Long>> watermarksBeforeStop;

    /**
     * Create it before the stop, because what is written while the node is down shows which partitions are in use. Unless the
     * length is fixed, it reads the high watermarks.
     */
    Soak(RunContext context, Set<Integer> nodes, SoakLength length, Optional<ClusterState> stateBeforeStop) {
        this.context = context;
        this.nodes = nodes;
        this.maxLength = length instanceof SoakLength.Fixed(Duration duration) ? duration : DEFAULT_LENGTH;
        boolean awaitsRecords = length instanceof SoakLength.UntilRecordsPass;
        this.isResumedWithoutWatermarks = awaitsRecords && stateBeforeStop.isEmpty();
        this.watermarksBeforeStop = stateBeforeStop
                .filter(_ -> awaitsRecords)
                .flatMap(known -> readHighWatermarks(partitionsToWatch(nodes, known)));
    }

    /** The length of the soak if the user has set none. */
    static SoakLength lengthByRisk(Roll roll, List<NodeStep> steps) {
        return switch (roll.purpose()) {
            case RESTART -> SoakLength.NONE;
            case BINARIES, BACK ->
                roll.version().isEmpty() || isPatchUpgrade(roll, steps)
                        ? SoakLength.NONE
                        : new SoakLength.UntilRecordsPass();
            default -> new SoakLength.Fixed(DEFAULT_LENGTH);
        };
    }

    /**
     * A rollback never counts as a patch, because its steps name the release before the upgrade, and so do not tell how far back it goes.
     */
    private static boolean isPatchUpgrade(Roll roll, List<NodeStep> steps) {
        return roll.purpose() == Roll.Purpose.BINARIES
                && steps.stream()
                        .allMatch(
                                step -> step.from().line().equals(roll.version().map(KafkaVersion::line)));
    }

    /** The replicated, online partitions of the users' topics whose preferred leader is one of the nodes. */
    private static Set<TopicPartition> partitionsToWatch(Set<Integer> nodes, ClusterState state) {
        Set<TopicPartition> partitions = new HashSet<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                if (!topic.isInternal()
                        && topic.leader(index) != Partition.NO_LEADER
                        && topic.replicationFactor(index) > 1
                        && nodes.contains(topic.replica(index, 0))) {
                    partitions.add(topic.topicPartition(index));
                }
            }
        }
        return partitions;
    }

    /** Waits until the soak is over. {@code ledPartitions} are the partitions that the nodes lead again. */
    void await(Set<TopicPartition> ledPartitions, ProcessWatch processWatch) {
        if (isResumedWithoutWatermarks) {
            // It is not known which partitions are in use, so the soak ends when any that the nodes lead advances.
            Map<TopicPartition, Long> watermarksAtStart =
                    readHighWatermarks(ledPartitions).orElse(Map.of());
            soakUntil(
                    processWatch,
                    () -> ledPartitions.isEmpty()
                            || !advancedPartitions(
                                            watermarksAtStart,
                                            readHighWatermarks(ledPartitions).orElse(Map.of()))
                                    .isEmpty());
            return;
        }
        Optional<Map<TopicPartition, Long>> watermarksAfterRestart =
                watermarksBeforeStop.flatMap(known -> readHighWatermarks(known.keySet()));
        if (watermarksAfterRestart.isEmpty()) {
            // The length is fixed, or the high watermarks cannot be read and so prove nothing: wait the full time.
            soakUntil(processWatch, () -> false);
            return;
        }
        Set<TopicPartition> partitionsInUse =
                advancedPartitions(watermarksBeforeStop.orElseThrow(), watermarksAfterRestart.get());
        partitionsInUse.retainAll(ledPartitions);
        // If nothing was written during the restart, or the nodes lead none of those partitions, there is no traffic to
        // wait for.
        if (partitionsInUse.isEmpty()) {
            return;
        }
        if (!soakUntil(
                processWatch,
                () -> readHighWatermarks(partitionsInUse)
                        .filter(now -> !advancedPartitions(watermarksAfterRestart.get(), now)
                                .isEmpty())
                        .isPresent())) {
            context.tracker()
                    .warnOfUnverified(
                            Problem.Kind.FAILED,
                            new Subject.Part("writes", "through", RunProblems.nodes(nodes)),
                            "No records were written through " + Text.named("node", nodes) + " within "
                                    + Text.duration(maxLength)
                                    + " after the restart, although the same partitions were written to during it. Check the producers.");
        }
    }

    /** Polls until {@code isProven} holds, for at most the soak's length, and returns whether it held. */
    private boolean soakUntil(ProcessWatch processWatch, BooleanSupplier isProven) {
        if (maxLength.isZero()) {
            return false;
        }
        boolean proven = context.poller()
                .timeout(maxLength)
                .until("the soak", () -> poll(processWatch, isProven), done -> done)
                .isMet();
        context.tracker().setControl(RunControl.RUNNING, "");
        return proven;
    }

    private boolean poll(ProcessWatch processWatch, BooleanSupplier isProven) {
        context.signals().pauseOrEndIfRequested(context.tracker());
        context.tracker()
                .setControl(
                        RunControl.RUNNING,
                        "the soak of " + Text.named("node", nodes) + ", at most " + Text.duration(maxLength));
        processWatch.requireStillRunningIfDue();
        return isProven.getAsBoolean();
    }

    /** The partitions that are in both maps, and have a higher offset in the later one. */
    static Set<TopicPartition> advancedPartitions(Map<TopicPartition, Long> earlier, Map<TopicPartition, Long> later) {
        Set<TopicPartition> partitions = new HashSet<>();
        later.forEach((partition, offset) -> {
            if (offset > earlier.getOrDefault(partition, Long.MAX_VALUE)) {
                partitions.add(partition);
            }
        });
        return partitions;
    }

    /** Returns empty if the read fails, but ends the run if it is denied. */
    private Optional<Map<TopicPartition, Long>> readHighWatermarks(Set<TopicPartition> partitions) {
        try {
            return Optional.of(
                    partitions.isEmpty() ? Map.of() : context.gateway().highWatermarks(partitions));
        } catch (KafkaException e) {
            RunStoppedException.throwIfDenied(List.of(AdminErrors.gap("high watermarks", e)));
            return Optional.empty();
        }
    }
}
