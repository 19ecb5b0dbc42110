// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.risk;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.text.Text;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Finds the topics with an offline partition that a config write may cost records. Config plans and restore plans list them, because one
 * consent covers such a write for the whole cluster, and must not extend to a topic that goes offline after the review.
 */
public final class OfflineTopics {
    /** The optional field of a ticket that lists the topics. A ticket without it stays valid. */
    public static final String FIELD = "offlineTopics";

    private OfflineTopics() {}

    /** Returns the sorted names of those topics that have a partition without a leader. */
    public static List<String> among(Stream<Topic> topics) {
        return topics.filter(topic -> topic.partitions().stream().anyMatch(Partition::isOffline))
                .map(Topic::name)
                .sorted()
                .toList();
    }

    /** Returns the offline topics whose eligible leader replicas a write of {@code min.insync.replicas} on the resource would clear. */
    public static List<String> losingEligibleLeaders(ClusterState state, ConfigResource resource) {
        return among(ElrImpact.of(state, resource, Set.of(ElrImpact.CONFIG)).partitions().stream()
                .map(TopicPartition::topic)
                .distinct()
                .flatMap(name -> state.topic(name).stream()));
    }

    /** Describes the topics that are offline now and that the plan did not list; empty if there are none. */
    public static Optional<String> describeAdded(String write, Collection<String> planned, List<String> now) {
        Set<String> listed = Set.copyOf(planned);
        List<String> added = now.stream().filter(name -> !listed.contains(name)).toList();
        return added.isEmpty()
                ? Optional.empty()
                : Optional.of(write + " may now also lose records of " + Text.named("topic", added)
                        + ", where a partition has gone offline since the plan was made");
    }
}
