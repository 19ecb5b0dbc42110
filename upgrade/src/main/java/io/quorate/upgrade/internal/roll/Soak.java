// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.RunContext;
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
 * Lets the first node of a role work before the others follow, for as long as the risk of the roll asks:
 *
 * <ul>
 *   <li>A restart or a patch release changes no protocol. The {@link FollowerCheck} is enough.
 *   <li>With another release line, clients and the other brokers have to get along with the node. That is proven when the high
 *       watermark of a partition that it leads advances: a producer has written to it, and every follower in the ISR has fetched from it.
 *       If nobody writes to its partitions, waiting would show nothing.
 *   <li>A new protocol between brokers, or a step between ZooKeeper and KRaft, is hard or impossible to undo, and gets the full minute.
 * </ul>
 */
public final class Soak {
    /** Twice {@code replica.lag.time.max.ms}: followers that cannot fetch have left the ISR by then, and the gate sees it. */
    private static final Duration LONGEST = Duration.ofMinutes(1);

    private final RunContext context;
    private final Set<Integer> nodes;
    private final Duration fixed;
    private final boolean isResumed;
    private final Optional<Map<TopicPartition, Long>> before;

    /**
     * Create it before the stop: what is written while the node is down shows which partitions are in use. Without a {@code length} it
     * lasts until records have passed through the node.
     */
    Soak(RunContext context, Set<Integer> nodes, Optional<Duration> length, Optional<ClusterState> state) {
        this.context = context;
        this.nodes = nodes;
        this.fixed = length.orElse(LONGEST);
        this.isResumed = length.isEmpty() && state.isEmpty();
        this.before = length.isPresent()
                ? Optional.empty()
                : state.flatMap(known -> highWatermarks(preferredBy(nodes, known)));
    }

    /** Empty if it lasts until records have passed through the node. */
    static Optional<Duration> byRisk(Roll roll, List<NodeStep> steps) {
        return switch (roll.purpose()) {
            case RESTART -> Optional.of(Duration.ZERO);
            case BINARIES, BACK ->
                roll.version().isEmpty() || isPatch(roll, steps) ? Optional.of(Duration.ZERO) : Optional.empty();
            default -> Optional.of(LONGEST);
        };
    }

    /** The steps of a rollback name the release before the upgrade, so they do not tell how far it goes. */
    private static boolean isPatch(Roll roll, List<NodeStep> steps) {
        return roll.purpose() == Roll.Purpose.BINARIES
                && steps.stream()
                        .allMatch(
                                step -> step.from().line().equals(roll.version().map(KafkaVersion::line)));
    }

    private static Set<TopicPartition> preferredBy(Set<Integer> nodes, ClusterState state) {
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

    /** Waits, given the partitions that the node leads again. What cannot be read proves nothing: then it takes the full time. */
    void await(Set<TopicPartition> led, ProcessWatch watch) {
        if (isResumed) {
            // Which partitions are in use is not known any more, so any of them has to advance.
            Map<TopicPartition, Long> first = highWatermarks(led).orElse(Map.of());
            awaitProof(
                    watch,
                    () -> led.isEmpty()
                            || !advanced(first, highWatermarks(led).orElse(Map.of()))
                                    .isEmpty());
            return;
        }
        Optional<Map<TopicPartition, Long>> back = before.flatMap(known -> highWatermarks(known.keySet()));
        if (back.isEmpty()) {
            awaitProof(watch, () -> false);
            return;
        }
        Set<TopicPartition> inUse = advanced(before.orElseThrow(), back.get());
        if (inUse.isEmpty()) {
            return;
        }
        inUse.retainAll(led);
        if (!awaitProof(watch, () -> highWatermarks(inUse)
                .filter(now -> !advanced(back.get(), now).isEmpty())
                .isPresent())) {
            context.tracker()
                    .warn(
                            "No records were written through " + Text.named("node", nodes) + " within "
                                    + Text.duration(fixed)
                                    + " after the restart, although the same partitions were written to during it. Check the producers.");
        }
    }

    private boolean awaitProof(ProcessWatch watch, BooleanSupplier isProven) {
        if (fixed.isZero()) {
            return false;
        }
        boolean proven = context.poller()
                .timeout(fixed)
                .until("the soak", () -> poll(watch, isProven), done -> done)
                .isMet();
        context.tracker().control(RunControl.RUNNING, "");
        return proven;
    }

    private boolean poll(ProcessWatch watch, BooleanSupplier isProven) {
        context.signals().safePoint(context.tracker());
        context.tracker()
                .control(
                        RunControl.RUNNING,
                        "the soak of " + Text.named("node", nodes) + ", at most " + Text.duration(fixed));
        watch.requireIfDue();
        return isProven.getAsBoolean();
    }

    static Set<TopicPartition> advanced(Map<TopicPartition, Long> earlier, Map<TopicPartition, Long> later) {
        Set<TopicPartition> partitions = new HashSet<>();
        later.forEach((partition, offset) -> {
            if (offset > earlier.getOrDefault(partition, Long.MAX_VALUE)) {
                partitions.add(partition);
            }
        });
        return partitions;
    }

    private Optional<Map<TopicPartition, Long>> highWatermarks(Set<TopicPartition> partitions) {
        try {
            return Optional.of(
                    partitions.isEmpty() ? Map.of() : context.gateway().highWatermarks(partitions));
        } catch (KafkaException e) {
            RunStoppedException.ifDenied(List.of(AdminErrors.gap("high watermarks", e)));
            return Optional.empty();
        }
    }
}
