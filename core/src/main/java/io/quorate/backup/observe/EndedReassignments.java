// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.ReplicaLists;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A reassignment that ends after its topic was described and before reassignments are listed leaves a replica list that is too long. */
final class EndedReassignments {
    private EndedReassignments() {}

    /** Describes the topics again to which that may have happened. Sends nothing while all replicas are in sync. */
    static ClusterState resolve(ClusterState state, AdminCalls calls) {
        Map<String, Topic> topics = new HashMap<>(state.topics().orElse(Map.of()));
        Set<String> suspects = topics.values().stream()
                .filter(topic ->
                        !topic.isInternal() && !ReplicaLists.suspects(topic).isEmpty())
                .map(Topic::name)
                .collect(Collectors.toSet());
        if (suspects.isEmpty() || !state.reassignments().isComplete()) {
            return state;
        }
        ClusterObserver.builder(calls.admin())
                .callTimeout(calls.callTimeout())
                .sections(Set.of(Section.TOPICS))
                .topicsByName(suspects)
                .withoutListing()
                .build()
                .observe()
                .topics()
                .orElse(Map.of())
                .forEach((name, again) -> topics.computeIfPresent(name, (key, first) -> shorter(first, again)));
        return state.toBuilder()
                .topics(Observed.of(topics, state.topics().gaps()))
                .build();
    }

    /** Chooses for each partition: a list that became longer belongs to a reassignment that started after the listing. */
    private static Topic shorter(Topic first, Topic again) {
        if (!again.id().equals(first.id()) || again.partitionCount() < first.partitionCount()) {
            return first;
        }
        Topic.Builder merged = Topic.builder(first.name()).id(first.id());
        for (int index = 0; index < first.partitionCount(); index++) {
            boolean ended = again.replicationFactor(index) < first.replicationFactor(index);
            merged.partition((ended ? again : first).partition(index));
        }
        return merged.build();
    }
}
