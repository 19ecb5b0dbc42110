// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the brokers and the ISRs again at the end of an {@link Observation} that had to wait for a broker. Kafka fences a crashed broker
 * and removes it from the ISRs within about the default call timeout. Nothing else may reveal the crash, because a broker that is starting
 * again already fetches the metadata log. Silence alone proves nothing: the client may have no route to a healthy broker.
 */
record StaleIsrRecheck(AdminCalls calls) {
    /** A starting broker may answer just before the timeout, and then leaves no gap. Healthy brokers answer much sooner than this. */
    private static final Duration LONG_WAIT = Duration.ofSeconds(2);

    /** Whether the ISRs are too old, given how long the observation went on after the topics had arrived. */
    static boolean isNeeded(ClusterState state, Duration waited) {
        return !state.topics().orElse(Map.of()).isEmpty()
                && (waited.compareTo(LONG_WAIT) > 0
                        || Stream.of(
                                        state.topicConfigs(),
                                        state.features(),
                                        state.brokerConfigs(),
                                        state.clusterDefaults(),
                                        state.logDirs(),
                                        state.quorum(),
                                        state.reassignments())
                                .flatMap(section -> section.gaps().stream())
                                .anyMatch(gap -> gap.category() == Gap.Category.UNREACHABLE));
    }

    ClusterState resolve(ClusterState first, Set<String> listed) {
        ClusterState state;
        try {
            state = withoutDepartedBrokers(
                    first,
                    new BrokerReader(Hedging.forSmallReads(calls, first))
                            .read()
                            .brokers()
                            .orElse(List.of()));
        } catch (ClusterObservationException e) {
            return withLaterTopics(first, Observed.unavailable(e.gap()));
        }
        Set<String> names = state.topics().orElse(Map.of()).keySet();
        state = withLaterTopics(
                state,
                new TopicReader(Hedging.forAllTopics(calls, state), state.onlineBrokers())
                        .askTopics(
                                names.stream().filter(listed::contains).toList(),
                                names.stream()
                                        .filter(name -> !listed.contains(name))
                                        .collect(Collectors.toSet()))
                        .get());
        return state.reassignments().isComplete() && mayHaveReassignments(state)
                ? state.toBuilder()
                        .reassignments(
                                calls.replicas().requestAllReassignments().get())
                        .build()
                : state;
    }

    /**
     * Whether the reassignments must be read again. Otherwise the replicas of a move that began during the wait would look permanent. A move
     * stays under way only while a replica is out of sync. That request cannot be hedged, because {@code Admin} sends it to one fixed broker.
     */
    static boolean mayHaveReassignments(ClusterState state) {
        return !state.reassignments().orElse(List.of()).isEmpty()
                || state.topics().orElse(Map.of()).values().stream().anyMatch(StaleIsrRecheck::hasReplicaOutOfSync);
    }

    private static boolean hasReplicaOutOfSync(Topic topic) {
        return IntStream.range(0, topic.partitionCount())
                .anyMatch(index -> topic.inSyncCount(index) < topic.replicationFactor(index));
    }

    /** Takes over which brokers were fenced or are no longer listed. One that has come online stays down, because it was asked nothing. */
    static ClusterState withoutDepartedBrokers(ClusterState state, List<Broker> later) {
        Map<Integer, Broker> laterById = new HashMap<>();
        later.forEach(broker -> laterById.put(broker.nodeId(), broker));
        return state.toBuilder()
                .brokers(state.brokers()
                        .map(brokers -> brokers.stream()
                                .flatMap(broker ->
                                        Stream.ofNullable(broker.fenced() ? broker : laterById.get(broker.nodeId())))
                                .toList()))
                .build();
    }

    /**
     * Replaces the topics. One that could not be read again keeps its first description, and a gap prevents a safe verdict on it. A state
     * for which the quorum was not requested, or did not answer, allows no such verdict, so its topics get no gap that would fail other uses.
     */
    static ClusterState withLaterTopics(ClusterState state, Observed<Map<String, Topic>> later) {
        boolean allowsVerdict = state.quorum().gaps().stream()
                .noneMatch(
                        gap -> gap.category() == Gap.Category.NOT_ASKED || gap.category() == Gap.Category.UNREACHABLE);
        List<Gap> gaps = new ArrayList<>(state.topics().gaps());
        later.gaps().stream()
                .filter(gap -> allowsVerdict || gap.category() == Gap.Category.VANISHED)
                .forEach(gaps::add);
        Set<Subject> failed = later.gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.VANISHED)
                .map(Gap::subject)
                .collect(Collectors.toSet());
        Map<String, Topic> topics = new HashMap<>(state.topics().orElse(Map.of()));
        if (later.value().isPresent()) {
            topics.keySet().removeIf(name -> !failed.contains(Gap.topicSubject(name)));
            topics.putAll(later.value().get());
        }
        return state.toBuilder().topics(Observed.of(topics, gaps)).build();
    }
}
