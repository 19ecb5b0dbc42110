// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.problem.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Ready-made conditions to wait for, such as brokers being online, ISRs being full or topics having been created. */
public final class ClusterConditions {
    private ClusterConditions() {}

    /**
     * Returns a condition that holds when the given brokers are registered and not fenced. It works regardless of which {@linkplain Section
     * sections of the cluster state} you observe, because brokers are always read.
     *
     * @param nodeIds the broker ids
     * @return the condition
     */
    public static ClusterCondition brokersOnline(Set<Integer> nodeIds) {
        return new TypedCondition(state -> {
            Set<Integer> absent = new TreeSet<>(nodeIds);
            absent.removeAll(state.onlineBrokers());
            return absent.stream()
                    .map(id -> "broker " + id + " is "
                            + (state.broker(id).isPresent() ? "registered but fenced" : "not registered"))
                    .map(TypedCondition::unmet)
                    .toList();
        });
    }

    /**
     * Returns a condition that holds when the given topics exist. Needs {@link Section#TOPICS}.
     *
     * <p>A topic that was just created is not immediately known to every broker. {@link #everyIsrFull} ignores a topic that is not listed
     * yet, so wait for both conditions.
     *
     * @param names the topic names
     * @return the condition
     */
    public static ClusterCondition topicsExist(Set<String> names) {
        return new TypedCondition(state -> {
            List<Problem> missing = gaps(state.topics());
            new TreeSet<>(names)
                    .stream()
                            .filter(name -> state.topic(name).isEmpty())
                            .forEach(name -> missing.add(TypedCondition.unmet("topic " + name + " was not found")));
            return missing;
        });
    }

    /**
     * Returns a condition that holds when every partition of the selected topics has a leader and a full ISR. Needs {@link Section#TOPICS}.
     *
     * @param topics a predicate that selects topics by name
     * @return the condition
     */
    public static ClusterCondition everyIsrFull(Predicate<String> topics) {
        return new TypedCondition(state -> {
            List<Problem> missing = gaps(state.topics());
            state.topicVisibility().gap(topics).ifPresent(missing::add);
            for (Topic topic : state.topics().orElse(Map.of()).values()) {
                if (topics.test(topic.name())) {
                    topic.replicaGap().ifPresent(missing::add);
                    topic.partitions().stream()
                            .filter(partition -> partition.isOffline() || !partition.isFullyInSync())
                            .forEach(partition -> missing.add(TypedCondition.unmet(outOfSync(topic, partition))));
                }
            }
            return missing;
        });
    }

    /**
     * Returns a condition that holds when the given nodes are voters and the metadata quorum has a leader. Needs {@link Section#QUORUM}.
     *
     * @param nodeIds the node ids
     * @return the condition
     */
    public static ClusterCondition quorumVoters(Set<Integer> nodeIds) {
        return new TypedCondition(state -> {
            List<Problem> missing = gaps(state.quorum());
            state.quorum().value().ifPresent(quorum -> {
                if (quorum.leadership().leaderId() < 0) {
                    missing.add(TypedCondition.unmet("the quorum has no leader"));
                }
                new TreeSet<>(nodeIds)
                        .stream()
                                .filter(id -> !quorum.isVoter(id))
                                .forEach(id ->
                                        missing.add(TypedCondition.unmet("node " + id + " is " + role(quorum, id))));
            });
            return missing;
        });
    }

    /** {@return a condition that holds when no partition is being reassigned} Needs {@link Section#REASSIGNMENTS}. */
    public static ClusterCondition noReassignment() {
        return new TypedCondition(state -> {
            List<Problem> missing = gaps(state.reassignments());
            state.reassignments()
                    .orElse(List.of())
                    .forEach(ongoing -> missing.add(
                            TypedCondition.unmet(ongoing.partition() + " is being reassigned to " + ongoing.target())));
            return missing;
        });
    }

    private static List<Problem> gaps(Observed<?> section) {
        return new ArrayList<>(section.gaps());
    }

    private static String outOfSync(Topic topic, Partition partition) {
        Set<Integer> out = new TreeSet<>(partition.replicas());
        out.removeAll(partition.isr());
        return topic.topicPartition(partition.index()) + " has ISR " + partition.isr() + " of replicas "
                + partition.replicas() + (partition.isOffline() ? " and no leader" : "") + ", out of sync: " + out;
    }

    private static String role(MetadataQuorum quorum, int nodeId) {
        String old = quorum.replacedVoters().stream()
                .filter(voter -> voter.nodeId() == nodeId)
                .map(voter -> ": its voter entry is for metadata directory " + voter.votingDirectoryId()
                        + ", which it no longer has")
                .findFirst()
                .orElse("");
        return quorum.replica(nodeId).isPresent()
                ? "an observer of the quorum, not a voter" + old
                : "not in the quorum";
    }
}
