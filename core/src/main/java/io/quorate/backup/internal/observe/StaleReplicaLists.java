// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.topic.ReplicationFactorEvidence;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Corrects replica lists for {@link ClusterExport}. If a reassignment ends after its topic was described and before reassignments are
 * listed, the topic seems to have both its old and its new replicas, and the backup would save a replication factor that is too high.
 */
final class StaleReplicaLists {
    /** How far a busy broker's metadata may be behind the controller's. No request tells how far it is. */
    private static final Duration METADATA_LAG = Duration.ofSeconds(5);

    private static final Duration METADATA_POLL = Duration.ofMillis(200);

    private StaleReplicaLists() {}

    /** Describes the possibly affected topics again, and keeps the shorter lists. Sends nothing while all replicas are in sync. */
    static ClusterState resolve(ClusterState state, AdminCalls calls, Time time) {
        return resolve(state, names -> describe(calls, names), time);
    }

    /**
     * Polls, because the broker that describes a topic may learn of the end later than the controller that lists reassignments. A topic is
     * described again until its replication factor is confirmed, or it cannot be described. A timeout is no error: the shortest lists that
     * were seen are returned.
     */
    static ClusterState resolve(ClusterState state, Function<Set<String>, Map<String, Topic>> describe, Time time) {
        Map<String, Topic> topics = new HashMap<>(state.topics().orElse(Map.of()));
        Set<String> suspects = topics.values().stream()
                .filter(topic -> !topic.isInternal()
                        && !ReplicationFactorEvidence.suspectPartitions(topic).isEmpty())
                .map(Topic::name)
                .collect(Collectors.toCollection(HashSet::new));
        if (suspects.isEmpty() || !state.reassignments().isComplete()) {
            return state;
        }
        Poller.every(METADATA_POLL, time)
                .timeout(METADATA_LAG)
                .until(
                        "the end of a reassignment",
                        () -> {
                            Map<String, Topic> seen = describe.apply(Set.copyOf(suspects));
                            seen.forEach((name, again) -> topics.computeIfPresent(
                                    name,
                                    (key, first) -> ReplicationFactorEvidence.withShorterReplicaLists(
                                            first, again, index -> true)));
                            suspects.retainAll(unconfirmed(state, seen));
                            return suspects;
                        },
                        Set::isEmpty);
        return state.toBuilder()
                .topics(Observed.of(topics, state.topics().gaps()))
                .build();
    }

    private static Set<String> unconfirmed(ClusterState state, Map<String, Topic> seen) {
        ClusterState now = state.toBuilder().topics(Observed.present(seen)).build();
        return now.topics().orElse(Map.of()).values().stream()
                .filter(topic -> !ReplicationFactorEvidence.unconfirmedPartitions(now, topic)
                        .isEmpty())
                .map(Topic::name)
                .collect(Collectors.toSet());
    }

    private static Map<String, Topic> describe(AdminCalls calls, Set<String> names) {
        return ClusterObserver.builder(calls.admin())
                .callTimeout(calls.callTimeout())
                .sections(Set.of(Section.TOPICS))
                .topicsByName(names)
                .withoutListing()
                .build()
                .observe()
                .topics()
                .orElse(Map.of());
    }
}
