// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.Tiering;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.Replies;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/** Reads topics, internal ones too. */
final class TopicReader {

    private final AdminCalls calls;
    private final Set<Integer> online;

    /** {@code online} are the brokers that were listed as such just before. */
    TopicReader(AdminCalls calls, Set<Integer> online) {
        this.calls = calls;
        this.online = online;
    }

    /** Asks for topics that were listed, and for others by name: of these, one that does not exist leaves no gap. */
    Supplier<Observed<Map<String, Topic>>> askTopics(List<String> listed, Set<String> unlisted) {
        List<String> names = new ArrayList<>(listed);
        names.addAll(unlisted);
        Set<String> hidden = ConcurrentHashMap.newKeySet();
        Replies<String, Topic> replies = describe(names, hidden);
        return () -> {
            Map<String, Topic> topics = new LinkedHashMap<>();
            // A topic that was listed and is not described was deleted, or is so new that this broker has not heard of
            // it: a gap, too.
            List<Gap> gaps = replies.collect(Gap::topicSubject, topics::put);
            gaps.removeIf(gap -> gap.kind() == Gap.Kind.VANISHED && isAbout(unlisted, gap));
            if (!hidden.isEmpty()) {
                // The next answer has a newer list of nodes. What it does not answer stays as it was seen.
                describe(List.copyOf(hidden), ConcurrentHashMap.newKeySet()).collect(Gap::topicSubject, topics::put);
            }
            return Observed.of(topics, gaps);
        };
    }

    /** Adds topics to {@code hidden} where a leader may be hidden. */
    private Replies<String, Topic> describe(List<String> names, Set<String> hidden) {
        return calls.topics().describe(names, description -> {
            if (description.partitions().stream().anyMatch(info -> mayHideLeader(info, online))) {
                hidden.add(description.name());
            }
            return topic(description);
        });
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

    /** Called some hundred thousand times at each look at a large cluster: no streams. */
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
