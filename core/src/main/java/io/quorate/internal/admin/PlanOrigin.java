// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.cluster.Observed;
import io.quorate.internal.PlanFacts;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** The cluster and the topics that a plan was made for. Offsets mean nothing in any other. */
public record PlanOrigin(String clusterId, Map<String, Uuid> topicIds) {
    /** For a plan that was refused or put together by hand. */
    public static final PlanOrigin UNKNOWN = new PlanOrigin("", Map.of());

    /** Topics that do not exist are left out. */
    public static Observed<PlanOrigin> read(AdminCalls calls, Stream<TopicPartition> partitions) {
        Set<String> topics = partitions.map(TopicPartition::topic).collect(Collectors.toSet());
        return ask(calls, topics).apply(topics);
    }

    /** Reads once, and gives the origin for any of these topics. One that cannot be described affects only the plans that name it. */
    public static Function<Set<String>, Observed<PlanOrigin>> ask(AdminCalls calls, Set<String> all) {
        Reply<ClusterCalls.Description> cluster = calls.cluster().describe();
        Map<String, Reply<Uuid>> ids = new TreeMap<>();
        calls.topics().describe(all, TopicDescription::topicId).forEach(ids::put);
        return some -> cluster.map(found -> {
                    Map<String, Uuid> topics = new TreeMap<>();
                    for (String topic : some) {
                        Reply<Uuid> id = Objects.requireNonNull(ids.get(topic));
                        if (id.error()
                                .filter(error -> AdminErrors.classify(error) == AdminErrors.Kind.NOT_FOUND)
                                .isEmpty()) {
                            topics.put(topic, id.get());
                        }
                    }
                    return new PlanOrigin(found.clusterId(), topics);
                })
                .observed("ids of the cluster and its topics");
    }

    public PlanFacts facts(String kind) {
        PlanFacts facts = new PlanFacts(kind, clusterId);
        topicIds.forEach(facts::topic);
        return facts;
    }
}
