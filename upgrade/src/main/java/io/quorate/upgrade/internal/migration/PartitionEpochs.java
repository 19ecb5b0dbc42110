// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.ControllerProbe;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.PartitionState;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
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
 * Makes brokers accept the partition epochs of a ZooKeeper controller after a rollback.
 *
 * <p>That controller uses the version of a partition's state znode as the partition epoch. KRaft raises the epoch with every record,
 * but writes the znode once for all records that it publishes together, so the version falls behind. A broker that has KRaft's epoch
 * then ignores LeaderAndIsr requests for the partition, and its AlterPartition requests are rejected.
 *
 * <p>No API shows a broker's partition epoch, so the gap is closed by trial: raise the version, raise the leader epoch, let a newly
 * elected controller send both, and ask the leader for its leader epoch. It has the new one only if the version was high enough.
 * Brokers then have exactly the znode's version, so a version that was raised too far does no harm.
 *
 * <p>Every write is conditional and keeps the leader and the ISR. So it is safe while a controller is active, and safe to repeat.
 */
final class PartitionEpochs {
    /** Covers the usual gap: one directory assignment for each replica of a new partition. */
    private static final int MARGIN = 4;

    /** With the writes doubling each time, this covers a gap of 500. */
    private static final int ATTEMPTS = 7;

    /** How long a new controller gets to reach the brokers, times the number of the attempt. Too short only costs an attempt. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private static final int SAMPLE = 10;

    private static final Pattern LEADER_EPOCH = Pattern.compile("(\"leader_epoch\"\\s*:\\s*)(\\d+)");
    private static final Pattern NO_LEADER = Pattern.compile("\"leader\"\\s*:\\s*-");

    private final RunContext context;
    private final ZooKeeperNodes zooKeeper;

    PartitionEpochs(RunContext context, ZooKeeperNodes zooKeeper) {
        this.context = context;
        this.zooKeeper = zooKeeper;
    }

    /** Does most of the writes while the quorum is still active: it ignores znode versions, so they disturb nothing. */
    void prepare() {
        raiseVersions(zooKeeper.readPartitionStates(partitions()), MARGIN);
    }

    /** Whether partition states can be read. Also rewrites some unchanged, which fails without write access. */
    boolean isAccessible() {
        Set<TopicPartition> sample = partitions().stream().limit(SAMPLE).collect(Collectors.toSet());
        Map<TopicPartition, PartitionState> states = zooKeeper.readPartitionStates(sample);
        raiseVersions(states, 1);
        // The sample may consist of partitions that Kafka failed to write.
        return sample.isEmpty()
                || !states.isEmpty()
                || !zooKeeper.readPartitionStates(partitions()).isEmpty()
                || areMissing(zooKeeper, sample);
    }

    /** Tells state znodes that do not exist from those that {@code readPartitionStates} cannot read. */
    static boolean areMissing(ZooKeeperNodes zooKeeper, Set<TopicPartition> partitions) {
        Set<String> paths = partitions.stream()
                .map(each -> "/brokers/topics/" + each.topic() + "/partitions/" + each.partition() + "/state")
                .collect(Collectors.toSet());
        return Collections.frequency(zooKeeper.readAll(paths).values(), Optional.empty()) == paths.size();
    }

    /**
     * Returns when every leader has accepted the ZooKeeper controller's state. {@code election} forces a controller failover. The
     * result is the brokers that still cannot change an ISR.
     */
    Set<Integer> align(Runnable election) {
        Set<TopicPartition> pending = partitions();
        Map<TopicPartition, PartitionState> states = zooKeeper.readPartitionStates(pending);
        if (states.isEmpty() && !pending.isEmpty()) {
            context.tracker()
                    .warn("Partition epochs were not aligned, because no partition state could be read from ZooKeeper."
                            + " Some partitions may be unavailable or under-replicated until all their brokers have"
                            + " restarted. Implement readPartitionStates and writePartitionStates of ZooKeeperNodes,"
                            + " or let the ZooKeeper shell read its standard input.");
            return Set.of();
        }
        for (int attempt = 1; !states.isEmpty(); attempt++) {
            // A controller reads the znodes only when it is elected, and brokers ignore a leader epoch that they have.
            states = rewrite(states, (partition, json) -> withNextLeaderEpoch(IsrProbe.shrink(partition, json)));
            election.run();
            Set<TopicPartition> behind = awaitLeaders(states, GRACE.multipliedBy(attempt));
            if (behind.isEmpty()) {
                context.tracker().note("Every partition leader has accepted the partition epoch from ZooKeeper");
                return IsrProbe.stuckLeaders(context);
            }
            if (attempt == ATTEMPTS) {
                throw new RunStoppedException(
                        Outcome.BLOCKED,
                        List.of(
                                "No broker was restarted: the leaders of " + describe(behind)
                                        + " do not accept the state from the ZooKeeper controller.",
                                "Check their state-change logs, then repeat the call to continue."));
            }
            context.tracker().note("Raising the partition epoch in ZooKeeper further for " + describe(behind));
            raiseVersions(zooKeeper.readPartitionStates(behind), MARGIN << attempt);
            // Each broker leads a partition of the probe topic, which shows that it follows the next controller.
            Set<TopicPartition> again = new HashSet<>(behind);
            states.keySet().stream()
                    .filter(partition -> partition.topic().equals(ControllerProbe.TOPIC))
                    .forEach(again::add);
            states = zooKeeper.readPartitionStates(again);
        }
        return Set.of();
    }

    private Set<TopicPartition> partitions() {
        return new HashSet<>(LeaderCalls.partitions(new RequiredReads(context)
                .read("the topics", () -> context.gateway().observeReplicas().topics())
                .values()));
    }

    /** One write for each znode at a time: in a longer chain, a later write would match the version of a controller's write, and undo it. */
    private void raiseVersions(Map<TopicPartition, PartitionState> read, int writes) {
        Map<TopicPartition, PartitionState> states = read;
        for (int write = 0; write < writes && !states.isEmpty(); write++) {
            states = rewrite(states, (partition, json) -> json);
        }
    }

    /** Returns the states afterwards. A znode that the controller has changed meanwhile is left as it is, and read again. */
    private Map<TopicPartition, PartitionState> rewrite(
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

    /** Returns the partitions whose leader still has an older leader epoch than the znode. */
    private Set<TopicPartition> awaitLeaders(Map<TopicPartition, PartitionState> states, Duration timeout) {
        Map<TopicPartition, Integer> awaited = new HashMap<>();
        states.forEach((partition, state) -> {
            if (!NO_LEADER.matcher(state.json()).find()) {
                awaited.put(partition, Integer.valueOf(leaderEpoch(state.json()).group(2)));
            }
        });
        return context.poller()
                .timeout(timeout)
                .until("every leader to accept its partition epoch", () -> dropAccepted(awaited), Set::isEmpty)
                .last();
    }

    private Set<TopicPartition> dropAccepted(Map<TopicPartition, Integer> awaited) {
        try {
            Map<TopicPartition, Integer> actual = context.gateway().leaderEpochs(Set.copyOf(awaited.keySet()));
            awaited.entrySet()
                    .removeIf(entry -> actual.getOrDefault(entry.getKey(), Integer.MAX_VALUE) >= entry.getValue());
        } catch (KafkaException e) {
            if (!AdminErrors.isTransient(e)) {
                throw new RunStoppedException(
                        Outcome.BLOCKED,
                        "Could not read the leader epochs: " + AdminErrors.reason(e)
                                + ". Fix that, then repeat the call to continue.");
            }
        }
        return Set.copyOf(awaited.keySet());
    }

    private static String withNextLeaderEpoch(String json) {
        Matcher epoch = leaderEpoch(json);
        return json.substring(0, epoch.start(2))
                + (Integer.parseInt(epoch.group(2)) + 1)
                + json.substring(epoch.end(2));
    }

    private static Matcher leaderEpoch(String json) {
        Matcher epoch = LEADER_EPOCH.matcher(json);
        if (!epoch.find()) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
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
