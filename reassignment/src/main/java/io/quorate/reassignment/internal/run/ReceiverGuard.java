// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.Tiering;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.internal.retention.Handover;
import io.quorate.reassignment.plan.internal.retention.ReceiverRetention;
import io.quorate.reassignment.plan.internal.retention.ReceiverTiering;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps a run from handing records to a broker that would delete them. It reads the configs of the brokers that it is asked about, and
 * anything else only where they differ. {@code StartCheck} asks it before a new run, and {@code MoveLoop} and {@code GoalCheck} before
 * copies and elections. Not thread-safe.
 */
public final class ReceiverGuard {
    /** Settings change and records age during a long run. */
    private static final Duration READ_EVERY = Duration.ofMinutes(1);

    private final ClusterGateway gateway;
    private final Time time;
    private final Set<Integer> allowed;
    private final Map<Integer, Optional<BrokerSettings>> brokers = new HashMap<>();
    private final Map<String, Optional<ConfigSet>> topics = new HashMap<>();
    private final Map<TopicPartition, Optional<Instant>> oldest = new HashMap<>();
    private long readAt;

    /** The {@code allowed} brokers may delete records. */
    public ReceiverGuard(ClusterGateway gateway, Time time, Set<Integer> allowed) {
        this.gateway = gateway;
        this.time = time;
        this.allowed = allowed;
        this.readAt = time.nanos();
    }

    /** Why a plan must not start. It may have been made long ago, or without reading the records. */
    public List<String> refusalsBeforeStart(
            Set<Integer> online, List<PartitionMove> moves, Set<TopicPartition> elections) {
        Set<TopicPartition> unmoved = new HashSet<>(elections);
        Set<Integer> involved = new HashSet<>();
        for (PartitionMove move : moves) {
            unmoved.remove(move.partition());
            involved.addAll(move.from());
            involved.addAll(move.to());
        }
        involved.retainAll(online);
        // An election without a move does not name its brokers.
        if (retention(unmoved.isEmpty() ? involved : online).isUniform()) {
            return List.of();
        }
        Set<String> names = Stream.concat(moves.stream().map(PartitionMove::partition), elections.stream())
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
        ClusterState state = gateway.observe(Set.of(Section.TOPICS, Section.LOG_DIRS), names::contains);
        return refusals(
                state, Handover.forMovesAndElections(state, moves, elections).toList());
    }

    /** Whether a broker may be chosen as a receiver. */
    public boolean accepts(ClusterState state, Handover handover) {
        return refusals(state, List.of(handover)).isEmpty();
    }

    /** Halts the run if a preferred leader would delete records. */
    public void checkElections(ClusterState state, List<TopicPartition> partitions) {
        check(state, Handover.forMovesAndElections(state, List.of(), partitions).toList());
    }

    /** Halts the run if a receiver would delete records. */
    void check(ClusterState state, List<Handover> handovers) {
        if (refusals(state, handovers).isEmpty()) {
            return;
        }
        // Brokers that were read before and after a change of the cluster's default only seem to differ.
        clearCaches();
        List<String> refusals = refusals(state, handovers);
        if (!refusals.isEmpty()) {
            throw new HaltException("checking the retention of brokers", refusals);
        }
    }

    /** Names the receivers that lack tiered storage, among the brokers that were read before copies started. */
    List<String> lackingTiering(List<ObservedMove> inFlight) {
        Map<Integer, BrokerSettings> known = new HashMap<>();
        brokers.forEach((node, settings) -> settings.ifPresent(found -> known.put(node, found)));
        Stream<Handover> copies = inFlight.stream().flatMap(move -> move.reassignment().adding().stream()
                .map(node -> new Handover(move.name(), move.partition().leader(), node, -1)));
        Predicate<String> isTiered = topic -> readCached(topics, Set.of(topic), gateway::topicConfigs).values().stream()
                .anyMatch(configs -> Tiering.isTiered(configs.values()));
        return ReceiverTiering.findReceiversWithoutTiering(known, () -> copies, isTiered).stream()
                .map(ReceiverRetention.Difference::describe)
                .toList();
    }

    private List<String> refusals(ClusterState state, List<Handover> handovers) {
        if (time.nanos() - readAt >= READ_EVERY.toNanos()) {
            clearCaches();
        }
        Set<Integer> online = state.onlineBrokers();
        // A broker may come back with another file.
        brokers.keySet().retainAll(online);
        Set<Integer> involved = handovers.stream()
                .flatMap(one -> Stream.of(one.leader(), one.receiver()))
                .filter(online::contains)
                .collect(Collectors.toSet());
        return retention(involved)
                .judge(
                        state,
                        handovers.stream().filter(one -> !allowed.contains(one.receiver())),
                        names -> readCached(topics, names, gateway::topicConfigs),
                        partitions -> readCached(oldest, partitions, gateway::oldestRecords))
                .stream()
                .filter(ReceiverRetention.Difference::refuses)
                .map(ReceiverRetention.Difference::describe)
                .toList();
    }

    private ReceiverRetention retention(Set<Integer> nodes) {
        return new ReceiverRetention(readCached(brokers, nodes, gateway::brokerSettings), allowed);
    }

    private void clearCaches() {
        Stream.of(brokers, topics, oldest).forEach(Map::clear);
        readAt = time.nanos();
    }

    /** Also remembers what had no answer, so that a denied call is not repeated at every poll. */
    private static <K, V> Map<K, V> readCached(
            Map<K, Optional<V>> known, Set<K> keys, Function<Set<K>, Map<K, V>> call) {
        Set<K> missing = new HashSet<>(keys);
        missing.removeIf(known::containsKey);
        Map<K, V> answers = missing.isEmpty() ? Map.of() : call.apply(missing);
        Map<K, V> found = new HashMap<>();
        keys.forEach(key -> known.computeIfAbsent(key, any -> Optional.ofNullable(answers.get(key)))
                .ifPresent(value -> found.put(key, value)));
        return found;
    }
}
