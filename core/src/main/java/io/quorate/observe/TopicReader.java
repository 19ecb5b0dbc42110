// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.Replies;
import io.quorate.internal.config.Tiering;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/** Describes topics, including internal ones, for an {@link Observation}. */
final class TopicReader {

    private final AdminCalls calls;
    private final Set<Integer> online;

    /**
     * @param online the brokers that were listed as online just before
     */
    TopicReader(AdminCalls calls, Set<Integer> online) {
        this.calls = calls;
        this.online = online;
    }

    /**
     * Requests listed topics, and {@code unlisted} ones by name, and returns a supplier that waits for the responses. An unlisted topic
     * that does not exist leaves no gap.
     */
    Supplier<Observed<Map<String, Topic>>> askTopics(List<String> listed, Set<String> unlisted) {
        List<String> names = new ArrayList<>(listed);
        names.addAll(unlisted);
        Replies<String, Described> replies = describe(names);
        return () -> {
            Map<String, Topic> topics = new LinkedHashMap<>();
            List<String> leaderInDoubt = new ArrayList<>();
            // A topic that was listed and is not described was deleted, or is so new that this broker has not heard of
            // it: a gap, too.
            List<Gap> gaps = replies.forEachValueCollectingGaps(Gap::topicSubject, (name, described) -> {
                topics.put(name, described.topic());
                if (described.isLeaderInDoubt()) {
                    leaderInDoubt.add(name);
                }
            });
            gaps.removeIf(gap -> gap.category() == Gap.Category.VANISHED && isAbout(unlisted, gap));
            if (!leaderInDoubt.isEmpty()) {
                // The next response has a newer list of nodes. If it fails for a topic, the first description stays.
                describe(leaderInDoubt)
                        .forEachValueCollectingGaps(
                                Gap::topicSubject, (name, described) -> topics.put(name, described.topic()));
            }
            return Observed.of(topics, gaps);
        };
    }

    /** A topic, and whether {@link #mayHideLeader} holds for one of its partitions. */
    private record Described(Topic topic, boolean isLeaderInDoubt) {}

    /** Unlike a lambda, it equals another one with the same brokers, so that concurrent observations can share a read. */
    private record Converter(Set<Integer> online) implements Function<TopicDescription, Described> {
        @Override
        public Described apply(TopicDescription description) {
            return new Described(
                    topic(description),
                    description.partitions().stream().anyMatch(info -> mayHideLeader(info, online)));
        }
    }

    private Replies<String, Described> describe(List<String> names) {
        return calls.topics().describe(names, new Converter(online));
    }

    /**
     * Tells whether a partition may have a leader that is not named. {@code Admin} looks the leader up in the nodes that the same
     * answer lists, and a broker that has just come is not among them: "no leader" and "a leader that is not listed" look alike.
     */
    static boolean mayHideLeader(TopicPartitionInfo info, Set<Integer> online) {
        return info.leader() == null
                && info.isr().stream().anyMatch(replica -> replica.isEmpty() && online.contains(replica.id()));
    }

    private static boolean isAbout(Set<String> names, Gap gap) {
        return names.stream().map(Gap::topicSubject).anyMatch(gap.subject()::equals);
    }

    private static Topic topic(TopicDescription description) {
        Topic.Builder topic = Topic.builder(description.name()).id(description.topicId());
        if (description.isInternal() || description.name().equals(Tiering.METADATA_TOPIC)) {
            topic.internal();
        }
        description.partitions().forEach(info -> topic.partition(partition(info)));
        return topic.build();
    }

    private static Partition partition(TopicPartitionInfo info) {
        Node leader = info.leader();
        List<Integer> replicas = ids(info.replicas());
        return Partition.builder(info.partition())
                .leader(leader == null || leader.isEmpty() ? Partition.NO_LEADER : leader.id())
                .replicas(replicas)
                .isr(info.isr().equals(info.replicas()) ? replicas : ids(info.isr()))
                .elr(ids(info.elr()))
                .lastKnownElr(ids(info.lastKnownElr()))
                .build();
    }

    /** Avoids streams, because each poll of a large cluster calls this method some hundred thousand times. */
    private static List<Integer> ids(@Nullable List<Node> nodes) {
        if (nodes == null || nodes.isEmpty()) {
            return List.of();
        }
        if (nodes.size() == 3) {
            // The usual number; List.of copies an array that it is given.
            return List.of(nodes.get(0).id(), nodes.get(1).id(), nodes.get(2).id());
        }
        Integer[] ids = new Integer[nodes.size()];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = nodes.get(i).id();
        }
        return List.of(ids);
    }
}
