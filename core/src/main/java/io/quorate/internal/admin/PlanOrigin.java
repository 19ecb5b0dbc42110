// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Observed;
import io.quorate.internal.planning.PlanFacts;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The ids of the cluster and of the topics that a plan was made for. Plans that contain offsets (offset resets, record deletions, ends of
 * transactions) are bound to these ids, because an offset means nothing in another cluster, or in a topic that was deleted and created
 * again.
 *
 * @param topicIds the id of each topic, by name
 */
public record PlanOrigin(String clusterId, Map<String, Uuid> topicIds) {
    /** The origin of a plan whose ids were not read, such as one that was refused or built by hand. */
    public static final PlanOrigin UNKNOWN = new PlanOrigin("", Map.of());

    /** Reads the ids of the cluster and of the partitions' topics. Topics that do not exist are left out. */
    public static Observed<PlanOrigin> read(AdminCalls calls, Stream<TopicPartition> partitions) {
        Set<String> topics = partitions.map(TopicPartition::topic).collect(Collectors.toSet());
        return requestForSubsets(calls, calls.leaders(List.of()), topics).apply(topics);
    }

    /**
     * Requests the ids once for several plans, unless {@code leaders} has them, and returns a function that gives the origin for any
     * subset of these topics. A topic that does not exist is left out. Any other error of a topic makes only those origins unavailable whose
     * subset names it.
     */
    public static Function<Set<String>, Observed<PlanOrigin>> requestForSubsets(
            AdminCalls calls, LeaderCalls leaders, Set<String> allTopics) {
        Reply<ClusterCalls.Description> cluster = calls.cluster().describe();
        Map<String, Reply<Uuid>> ids = new TreeMap<>();
        leaders.describeWithNextTopics(allTopics);
        allTopics.forEach(topic -> ids.put(topic, leaders.topicId(topic)));
        return topicsOfPlan -> cluster.map(description -> {
                    Map<String, Uuid> topics = new TreeMap<>();
                    for (String topic : topicsOfPlan) {
                        Reply<Uuid> id = Objects.requireNonNull(ids.get(topic));
                        if (id.error()
                                .filter(error -> AdminErrors.classify(error) == AdminErrors.Kind.NOT_FOUND)
                                .isEmpty()) {
                            topics.put(topic, id.get());
                        }
                    }
                    return new PlanOrigin(description.clusterId(), topics);
                })
                .observed("ids of the cluster and its topics");
    }

    /** Starts the {@link PlanFacts} of a plan of this kind with the ids of the cluster and the topics. */
    public PlanFacts newPlanFacts(String kind) {
        PlanFacts facts = new PlanFacts(kind, clusterId);
        topicIds.forEach(facts::putTopicId);
        return facts;
    }
}
