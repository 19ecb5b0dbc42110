// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.upgrade.internal.run.ControllerProbe;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.PartitionState;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Makes brokers accept the partition epochs of a ZooKeeper controller. {@link ControllerFailback} calls {@link #raiseVersionsInAdvance} before it stops
 * the quorum, and {@link #align} after a broker has become the controller.
 *
 * <p>That controller uses the version of a partition's state znode as the partition epoch. KRaft raises the epoch with every record, but
 * writes the znode once for all records that it publishes together, so the version falls behind. A broker that has KRaft's epoch then
 * ignores LeaderAndIsr requests for the partition, and its AlterPartition requests are rejected.
 *
 * <p>No API shows a broker's partition epoch, so the difference is made up by trial: raise the version, raise the leader epoch, let a newly
 * elected controller send both, and ask the leader for its leader epoch. The leader has the new one only if the version was high enough.
 * Brokers then have exactly the znode's version, so a version that was raised too far does no harm.
 *
 * <p>Every write is conditional, and keeps the leader and the ISR, except that of an {@link IsrProbe} partition. So it is safe while a
 * controller is active, and safe to repeat.
 */
final class PartitionEpochs {
    /**
     * How many versions {@link #raiseVersionsInAdvance} adds. Covers the usual difference: one directory assignment for each replica of a new partition.
     */
    private static final int VERSION_MARGIN = 4;

    /** The number of writes doubles after each failed attempt, so these attempts raise a znode's version by about 500. */
    private static final int MAX_ATTEMPTS = 7;

    /**
     * How long a new controller gets to reach the brokers, multiplied by the number of the attempt. A wait that is too short only costs an
     * attempt.
     */
    private static final Duration BASE_LEADER_WAIT = Duration.ofSeconds(10);

    private static final int SAMPLE_SIZE = 10;

    private static final Pattern LEADER_EPOCH = Pattern.compile("(\"leader_epoch\"\\s*:\\s*)(\\d+)");
    private static final Pattern NO_LEADER = Pattern.compile("\"leader\"\\s*:\\s*-");

    private final RunContext context;
    private final ZooKeeperNodes zooKeeper;

    PartitionEpochs(RunContext context, ZooKeeperNodes zooKeeper) {
        this.context = context;
        this.zooKeeper = zooKeeper;
    }

    /**
     * Raises the version of every state znode while the quorum is still active. The quorum ignores these versions, so most of the writes
     * can be made here without disturbing anything.
     */
    void raiseVersionsInAdvance() {
        raiseVersions(zooKeeper.readPartitionStates(readAllPartitions()), VERSION_MARGIN);
    }

    /** Returns whether partition states can be read. Also writes a sample back unchanged, which fails without write access. */
    boolean tryReadAndRewriteSample() {
        Set<TopicPartition> sample =
                readAllPartitions().stream().limit(SAMPLE_SIZE).collect(Collectors.toSet());
        Map<TopicPartition, PartitionState> states = zooKeeper.readPartitionStates(sample);
        raiseVersions(states, 1);
        // An empty result does not prove that reads fail: Kafka may have failed to write the sampled partitions. So
        // try all partitions, and then check whether the sample's znodes exist at all.
        return sample.isEmpty()
                || !states.isEmpty()
                || !zooKeeper.readPartitionStates(readAllPartitions()).isEmpty()
                || areAllStateZnodesAbsent(zooKeeper, sample);
    }

    /**
     * Whether ZooKeeper confirms that none of these partitions has a state znode. An empty result of {@code readPartitionStates} does not
     * show that, because it can also mean that the znodes cannot be read.
     */
    static boolean areAllStateZnodesAbsent(ZooKeeperNodes zooKeeper, Set<TopicPartition> partitions) {
        Set<String> paths = partitions.stream()
                .map(each -> "/brokers/topics/" + each.topic() + "/partitions/" + each.partition() + "/state")
                .collect(Collectors.toSet());
        return Collections.frequency(zooKeeper.readAll(paths).values(), Optional.empty()) == paths.size();
    }

    /**
     * Repeats the trial that the class comment describes until every leader has accepted the ZooKeeper controller's state. Ends the run if
     * some leaders still refuse it after the last attempt. Only warns if no partition state can be read.
     *
     * @param forceElection forces a controller failover, and waits for the new controller
     * @return the brokers that still cannot change an ISR, as found by the {@link IsrProbe}
     */
    Set<Integer> align(Runnable forceElection) {
        Set<TopicPartition> allPartitions = readAllPartitions();
        Map<TopicPartition, PartitionState> states = zooKeeper.readPartitionStates(allPartitions);
        if (states.isEmpty() && !allPartitions.isEmpty()) {
            context.tracker()
                    .warnOfUnverified(
                            Problem.Kind.UNSUPPORTED,
                            new Subject.Other("partition epochs"),
                            "Partition epochs were not aligned, because no partition state could be read from ZooKeeper."
                                    + " Some partitions may be unavailable or under-replicated until all their brokers have"
                                    + " restarted. Implement readPartitionStates and writePartitionStates of ZooKeeperNodes,"
                                    + " or let the ZooKeeper shell read its standard input.");
            return Set.of();
        }
        for (int attempt = 1; !states.isEmpty(); attempt++) {
            // Raise the leader epochs, because brokers ignore one that they already have. Then force an election,
            // because a controller reads the znodes only when it is elected.
            states = rewriteStates(
                    states,
                    (partition, json) -> withNextLeaderEpoch(IsrProbe.shrinkIsrIfProbePartition(partition, json)));
            forceElection.run();
            Set<TopicPartition> behind = awaitLeaderEpochs(states, BASE_LEADER_WAIT.multipliedBy(attempt));
            if (behind.isEmpty()) {
                context.tracker().note("Every partition leader has accepted the partition epoch from ZooKeeper");
                return IsrProbe.findStuckLeaders(context);
            }
            if (attempt == MAX_ATTEMPTS) {
                throw RunStoppedException.blocked(
                        Problem.Kind.FAILED,
                        List.of(
                                "No broker was restarted: the leaders of " + describe(behind)
                                        + " do not accept the state from the ZooKeeper controller.",
                                "Check their state-change logs, then repeat the call to continue."));
            }
            context.tracker().note("Raising the partition epoch in ZooKeeper further for " + describe(behind));
            raiseVersions(zooKeeper.readPartitionStates(behind), VERSION_MARGIN << attempt);
            // Retry the partitions that are behind, and those of the probe topic. Each broker leads one of the latter,
            // which shows that it follows the next controller.
            Set<TopicPartition> toRetry = new HashSet<>(behind);
            states.keySet().stream()
                    .filter(partition -> partition.topic().equals(ControllerProbe.TOPIC))
                    .forEach(toRetry::add);
            states = zooKeeper.readPartitionStates(toRetry);
        }
        return Set.of();
    }

    private Set<TopicPartition> readAllPartitions() {
        return new HashSet<>(LeaderCalls.allPartitionsOf(new RequiredReads(context)
                .read("the topics", () -> context.gateway().observeReplicas().topics())
                .values()));
    }

    /**
     * Raises each znode's version by writing it back unchanged, {@code writes} times. Only one write for each znode is in flight: in a
     * chain of writes, a later one would match the version that a controller's write has produced, and undo that write.
     */
    private void raiseVersions(Map<TopicPartition, PartitionState> initialStates, int writes) {
        Map<TopicPartition, PartitionState> states = initialStates;
        for (int write = 0; write < writes && !states.isEmpty(); write++) {
            states = rewriteStates(states, (partition, json) -> json);
        }
    }

    /**
     * Writes each changed state if its znode still has the version that was read, and returns the states afterwards. A znode that the
     * controller has changed meanwhile is left as it is, and read again.
     */
    private Map<TopicPartition, PartitionState> rewriteStates(
            Map<TopicPartition, PartitionState> states, BiFunction<TopicPartition, String, String> change) {
        Map<TopicPartition, PartitionState> wanted = new HashMap<>();
        states.forEach((partition, state) ->
                wanted.put(partition, new PartitionState(change.apply(partition, state.json()), state.version())));
        Set<TopicPartition> written = zooKeeper.writePartitionStates(wanted);
        Map<TopicPartition, PartitionState> after = new HashMap<>();
        Set<TopicPartition> conflicts = new HashSet<>();
        wanted.forEach((partition, state) -> {
            if (written.contains(partition)) {
                after.put(partition, new PartitionState(state.json(), state.version() + 1));
            } else {
                conflicts.add(partition);
            }
        });
        if (!conflicts.isEmpty()) {
            after.putAll(zooKeeper.readPartitionStates(conflicts));
        }
        return after;
    }

    /**
     * Waits until each leader uses the leader epoch of its znode, and returns the partitions for which it still has an older one at the
     * timeout. Partitions without a leader are not awaited.
     */
    private Set<TopicPartition> awaitLeaderEpochs(Map<TopicPartition, PartitionState> states, Duration timeout) {
        Map<TopicPartition, Integer> awaitedEpochs = new HashMap<>();
        states.forEach((partition, state) -> {
            if (!NO_LEADER.matcher(state.json()).find()) {
                awaitedEpochs.put(
                        partition,
                        Integer.valueOf(matchLeaderEpoch(state.json()).group(2)));
            }
        });
        return context.poller()
                .timeout(timeout)
                .until(
                        "every leader to accept its partition epoch",
                        () -> pollAndRemoveAccepted(awaitedEpochs),
                        Set::isEmpty)
                .last();
    }

    /**
     * Removes the partitions whose leader has reached the awaited epoch, or that no longer exist, from the map. Returns those that remain.
     */
    private Set<TopicPartition> pollAndRemoveAccepted(Map<TopicPartition, Integer> awaitedEpochs) {
        try {
            Map<TopicPartition, Integer> actual = context.gateway().leaderEpochs(Set.copyOf(awaitedEpochs.keySet()));
            awaitedEpochs
                    .entrySet()
                    .removeIf(entry -> actual.getOrDefault(entry.getKey(), Integer.MAX_VALUE) >= entry.getValue());
        } catch (KafkaException e) {
            if (!AdminErrors.isTransient(e)) {
                throw RunStoppedException.blockedBy(
                        AdminErrors.problem(new Subject.Other("leader epochs"), e),
                        "Could not read the leader epochs: " + AdminErrors.reason(e)
                                + ". Fix that, then repeat the call to continue.");
            }
        }
        return Set.copyOf(awaitedEpochs.keySet());
    }

    private static String withNextLeaderEpoch(String json) {
        Matcher epoch = matchLeaderEpoch(json);
        return json.substring(0, epoch.start(2))
                + (Integer.parseInt(epoch.group(2)) + 1)
                + json.substring(epoch.end(2));
    }

    private static Matcher matchLeaderEpoch(String json) {
        Matcher epoch = LEADER_EPOCH.matcher(json);
        if (!epoch.find()) {
            throw RunStoppedException.blocked(
                    Problem.Kind.INVALID,
                    "A partition state in ZooKeeper has no leader_epoch: " + json
                            + ". Repair it, then repeat the call to continue.");
        }
        return epoch;
    }

    private static String describe(Set<TopicPartition> partitions) {
        return Text.named(
                "partition",
                partitions.stream().map(TopicPartition::toString).sorted().toList());
    }
}
