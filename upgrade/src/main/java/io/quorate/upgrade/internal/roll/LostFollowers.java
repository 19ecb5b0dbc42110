// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.apache.kafka.common.TopicPartition;

/**
 * Recognizes a restarted broker that its followers cannot reach, and lets the gate allow the restart that repairs it.
 *
 * <p>{@link FollowerCheck} uses it to find the lost followers after a restart, and {@link PreStopCheck} to judge a stop of that broker, in
 * a revert, a rollback or a repeated call. Its partitions have lost their other in-sync replicas, so without this class the gate would
 * refuse the only stop that repairs them.
 *
 * <p>Only a broker that is <em>in doubt</em> can have lost followers. {@code FollowerCheck} records the doubt in the journal, so that it
 * outlasts the call, and resolves it when the broker is verified.
 *
 * @param context the run
 * @param leader the restarted broker
 */
record LostFollowers(RunContext context, int leader) {

    /**
     * A key in the journal's intent to stop a broker: the stop is needed only while its followers stay away. The text is stored in
     * journals.
     */
    static final String STOP_ONLY_IF_STILL_LOST = "ifFollowersLost";

    static final String REPAIR_DATA_LOSS_WARNING =
            "With eligible leader replicas, such a restart discards the records that it accepted with acks=1 without its followers.";

    static void warnOfRepair(RunContext context, Set<Integer> brokers) {
        context.tracker()
                .warn("The run restarts " + Text.named("broker", brokers)
                        + " although followers are out of sync with it. " + REPAIR_DATA_LOSS_WARNING);
    }

    /**
     * In a rollback, returns the state with the lost followers back in the ISRs of each broker that has yet to be restored. Returns empty
     * if there are none. Such followers cannot rejoin before the restart of that broker.
     */
    static Optional<ClusterState> stateAfterRollbackOfLeaders(
            RunContext context, ClusterState state, Set<Integer> followers) {
        Optional<ClusterState> repaired = Optional.empty();
        if (context.isRollingBack()) {
            for (int broker : context.plan().brokerIds()) {
                if (!followers.contains(broker) && context.journal().mayBeUpdated(broker)) {
                    Optional<ClusterState> next =
                            new LostFollowers(context, broker).stateForRepair(repaired.orElse(state));
                    repaired = next.isPresent() ? next : repaired;
                }
            }
        }
        return repaired;
    }

    /** Reads the cluster, and returns whether the broker has no lost followers. False if the topics cannot be read. */
    boolean haveReturned() {
        return RequiredReads.tryOnce(() -> Observed.present(context.gateway().observeReplicas()))
                .value()
                .filter(state -> state.topics().value().isPresent()
                        && findLostFollowers(state).isEmpty())
                .isPresent();
    }

    /** Whether the run has had a reason to doubt that followers can fetch from this broker, and has not verified since that they can. */
    boolean isInDoubt() {
        return context.journal().hasIntent(JournalKey.followers(leader))
                && !context.journal().hasResult(JournalKey.followers(leader));
    }

    void recordDoubt() {
        if (!isInDoubt()) {
            context.journal().recordIntent(JournalKey.followers(leader), Map.of());
        }
    }

    void recordDoubtResolved() {
        if (isInDoubt()) {
            context.journal().recordResult(JournalKey.followers(leader));
        }
    }

    /**
     * Returns the followers that have dropped out of this leader's ISRs since the run began, are in none of them now, and respond to a
     * probe. Returns none unless the leader is in doubt.
     */
    Set<Integer> findLostFollowers(ClusterState state) {
        if (!isInDoubt()) {
            return Set.of();
        }
        Set<Integer> lost = newlyOutOfSyncFollowers(state, node -> node == leader);
        ledPartitions(state).values().forEach(partition -> partition.isr().forEach(lost::remove));
        // A broker that is down or frozen leaves an ISR through no fault of the leader.
        lost.removeIf(node ->
                !state.onlineBrokers().contains(node) || !context.gateway().answers(node, SignsOfLife.PROBE_TIMEOUT));
        return lost;
    }

    /**
     * Whether the fault must be this leader's: under other leaders, each follower shares an ISR with another broker, and has dropped out of
     * none. A follower that shares no ISR may just be catching up, so it is no evidence against this leader.
     */
    boolean areInSyncElsewhere(ClusterState state, Set<Integer> followers) {
        IntPredicate isOtherLeader = node -> node != leader && node != Partition.NO_LEADER;
        Set<Integer> inSync = new TreeSet<>();
        partitionsLedBy(state, isOtherLeader).values().stream()
                .map(Partition::isr)
                .filter(isr -> isr.size() > 1)
                .forEach(inSync::addAll);
        return inSync.containsAll(followers)
                && Collections.disjoint(followers, newlyOutOfSyncFollowers(state, isOtherLeader));
    }

    Map<TopicPartition, Partition> ledPartitions(ClusterState state) {
        return partitionsLedBy(state, node -> node == leader);
    }

    /**
     * The brokers that are out of an ISR under the selected leaders. Ignores reassignments, and replicas that were out of sync when the run
     * began.
     */
    private Set<Integer> newlyOutOfSyncFollowers(ClusterState state, IntPredicate isSelectedLeader) {
        Set<String> outOfSyncBefore = BaselineVerifier.replicasOutOfSyncBeforeRun(context);
        Set<Integer> outOfSync = new TreeSet<>();
        partitionsLedBy(state, isSelectedLeader)
                .forEach((name, partition) -> partition.replicas().stream()
                        .filter(node -> !partition.isr().contains(node)
                                && !partition.isReassigning()
                                && !outOfSyncBefore.contains(ReadinessCriteria.replicaKey(name, node)))
                        .forEach(outOfSync::add));
        return outOfSync;
    }

    private static Map<TopicPartition, Partition> partitionsLedBy(ClusterState state, IntPredicate isSelectedLeader) {
        Map<TopicPartition, Partition> found = new HashMap<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                if (isSelectedLeader.test(topic.leader(index))) {
                    found.put(topic.topicPartition(index), topic.partition(index));
                }
            }
        }
        return found;
    }

    /**
     * Returns the state by which the gate judges a stop of this broker: a copy in which its lost followers are back in its ISRs. Returns
     * empty if it has lost none, or if the fault may be theirs.
     *
     * <p>The stop takes those partitions offline, but they keep their committed records if the storage persists. A topic that allows
     * unclean elections could lose them, so it keeps its real ISRs, and the gate judges those.
     */
    Optional<ClusterState> stateForRepair(ClusterState state) {
        Set<Integer> lost = findLostFollowers(state);
        if (lost.isEmpty() || !areInSyncElsewhere(state, lost)) {
            return Optional.empty();
        }
        Map<String, Topic> topics = new HashMap<>(state.topics().orElse(Map.of()));
        topics.replaceAll((name, topic) ->
                EffectiveConfigs.of(state, name).allowsUncleanElection() ? topic : withLostFollowersInIsr(topic, lost));
        return Optional.of(state.toBuilder()
                .topics(Observed.of(topics, state.topics().gaps()))
                .build());
    }

    private Topic withLostFollowersInIsr(Topic topic, Set<Integer> lost) {
        Topic.Builder repaired = Topic.builder(topic.name()).id(topic.id());
        for (Partition partition : topic.partitions()) {
            List<Integer> isr = partition.replicas().stream()
                    .filter(node -> partition.isr().contains(node) || lost.contains(node))
                    .toList();
            repaired.partition(
                    partition.leader() == leader
                            ? partition.toBuilder().isr(isr).elr(List.of()).build()
                            : partition);
        }
        return (topic.isInternal() ? repaired.internal() : repaired).build();
    }
}
