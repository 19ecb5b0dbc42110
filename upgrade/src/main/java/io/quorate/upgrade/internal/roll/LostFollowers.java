// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Action;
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
 * Recognizes a restarted broker that its followers cannot reach, and lets it be restarted again. Its partitions have lost their other in-sync
 * replicas, so the gate would otherwise refuse the only stop that repairs them.
 */
record LostFollowers(RunContext context, int leader) {

    /** A value of the intent to stop a broker: the stop is needed only while its followers stay away. */
    static final String IF_STILL_LOST = "ifFollowersLost";

    static final String REPAIR_DISCARDS =
            "With eligible leader replicas, such a restart discards the records that it accepted with acks=1 without its followers.";

    static void warnOfRepair(RunContext context, Set<Integer> brokers) {
        context.tracker()
                .warn("The run restarts " + Text.named("broker", brokers)
                        + " although followers are out of sync with it. " + REPAIR_DISCARDS);
    }

    boolean haveReturned() {
        return RequiredReads.attempt(() -> Observed.present(context.gateway().observeReplicas()))
                .value()
                .filter(state -> state.topics().value().isPresent() && in(state).isEmpty())
                .isPresent();
    }

    /** Whether the run has had a reason to doubt that followers can fetch from this broker, and has not seen them do so. */
    boolean isInDoubt() {
        return context.journal().isIntended(Action.FOLLOWERS, key())
                && !context.journal().isDone(Action.FOLLOWERS, key());
    }

    void doubt() {
        if (!isInDoubt()) {
            context.journal().intend(Action.FOLLOWERS, key(), Map.of());
        }
    }

    void endDoubt() {
        if (isInDoubt()) {
            context.journal().done(Action.FOLLOWERS, key(), Map.of());
        }
    }

    private String key() {
        return String.valueOf(leader);
    }

    /** The responding brokers that have left the ISR of every partition of this leader since the run began. None unless it is in doubt. */
    Set<Integer> in(ClusterState state) {
        if (!isInDoubt()) {
            return Set.of();
        }
        Set<Integer> lost = behind(state, node -> node == leader);
        led(state).values().forEach(partition -> partition.isr().forEach(lost::remove));
        // A broker that is down or frozen leaves an ISR through no fault of the leader.
        lost.removeIf(node ->
                !state.onlineBrokers().contains(node) || !context.gateway().answers(node, SignsOfLife.PROBE));
        return lost;
    }

    /** A follower that shares no ISR with another broker may just be catching up, so it is no evidence against this leader. */
    boolean areInSyncElsewhere(ClusterState state, Set<Integer> followers) {
        IntPredicate others = node -> node != leader && node != Partition.NO_LEADER;
        Set<Integer> inSync = new TreeSet<>();
        ledBy(state, others).values().stream()
                .map(Partition::isr)
                .filter(isr -> isr.size() > 1)
                .forEach(inSync::addAll);
        return inSync.containsAll(followers) && Collections.disjoint(followers, behind(state, others));
    }

    Map<TopicPartition, Partition> led(ClusterState state) {
        return ledBy(state, node -> node == leader);
    }

    private Set<Integer> behind(ClusterState state, IntPredicate leaders) {
        Set<String> earlier = Verifier.outOfSyncBefore(context);
        Set<Integer> behind = new TreeSet<>();
        ledBy(state, leaders).forEach((name, partition) -> partition.replicas().stream()
                .filter(node -> !partition.isr().contains(node)
                        && !partition.isReassigning()
                        && !earlier.contains(ReadinessCriteria.replica(name, node)))
                .forEach(behind::add));
        return behind;
    }

    private static Map<TopicPartition, Partition> ledBy(ClusterState state, IntPredicate leaders) {
        Map<TopicPartition, Partition> found = new HashMap<>();
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                if (leaders.test(topic.leader(index))) {
                    found.put(topic.topicPartition(index), topic.partition(index));
                }
            }
        }
        return found;
    }

    /**
     * The state by which the gate judges the stop of this broker, with its lost followers back in the ISRs; empty if it has lost none. Those
     * partitions keep their committed records if the storage persists. A topic that allows unclean elections would not, so it stays as it is.
     */
    Optional<ClusterState> forRepair(ClusterState state) {
        Set<Integer> lost = in(state);
        if (lost.isEmpty() || !areInSyncElsewhere(state, lost)) {
            return Optional.empty();
        }
        Map<String, Topic> topics = new HashMap<>(state.topics().orElse(Map.of()));
        topics.replaceAll((name, topic) -> allowsUncleanElection(state, name) ? topic : withFollowers(topic, lost));
        return Optional.of(state.toBuilder()
                .topics(Observed.of(topics, state.topics().gaps()))
                .build());
    }

    private static boolean allowsUncleanElection(ClusterState state, String topic) {
        return Optional.ofNullable(state.topicConfigs().orElse(Map.of()).get(topic))
                .flatMap(configs -> configs.value("unclean.leader.election.enable"))
                .filter(Boolean::parseBoolean)
                .isPresent();
    }

    private Topic withFollowers(Topic topic, Set<Integer> lost) {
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
