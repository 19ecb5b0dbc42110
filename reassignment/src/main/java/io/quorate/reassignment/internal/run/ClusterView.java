// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.observe.Section;
import io.quorate.reassignment.internal.admission.HealthGate;
import io.quorate.reassignment.internal.admission.PolledCluster;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.plan.ReplicaMap;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Polls the cluster for {@link MoveLoop}, and reads no more than it needs. A full poll reads the topics that the run is working on, and one
 * page of the other topics, whose health decides the {@link HealthGate}. While the run only waits for copies, a cheaper poll reads just
 * their topics and brokers; the next full poll makes up for the pages that were skipped.
 *
 * <p>Not thread-safe.
 */
final class ClusterView {
    /** The approximate number of partitions on one page. */
    private static final int PAGE = 5_000;

    // Configs and sizes cost the brokers more than the rest, so not every poll reads them.
    private static final Duration CONFIGS_EVERY = Duration.ofSeconds(20);
    private static final Duration SIZES_EVERY = Duration.ofSeconds(2);

    /** {@code Admin} gets a size or free space only with all replicas of a broker, so a waiting run reads 400 of them a second. */
    private static final Duration SIZES_PER_REPLICA = Duration.ofSeconds(1).dividedBy(400);

    private final ClusterGateway gateway;
    private final int pages;
    private final Map<String, Integer> minIsr = new HashMap<>();
    /** The topics whose min ISR the last read of their configs has shown. For the others, {@code minIsr} may hold a guess. */
    private final Set<String> topicsWithKnownMinIsr = new HashSet<>();

    private final Set<TopicPartition> underMinIsr = new HashSet<>();
    private final Set<TopicPartition> atMinIsr = new HashSet<>();
    private final Map<Section, Long> readAt = new EnumMap<>(Section.class);
    private final Map<Section, Long> fullyReadAt = new EnumMap<>(Section.class);
    private Map<Integer, List<LogDir>> logDirs = Map.of();
    /** The brokers that answered the last request for log dirs. */
    private Set<Integer> reporting = Set.of();

    private int page;
    private long skippedPages;
    /** The reassignments, their topics and the online brokers when all log dirs were last read; empty if a full poll found them changed. */
    private Optional<Copying> baseline = Optional.empty();

    private record Copying(Set<OngoingReassignment> all, Set<String> topics, Set<Integer> online) {
        static Copying in(ClusterState state) {
            var all = Set.copyOf(state.reassignments().orElse(List.of()));
            var topics = all.stream()
                    .map(one -> one.partition().topic())
                    .filter(name -> state.topic(name).isPresent());
            return new Copying(all, topics.collect(Collectors.toSet()), state.onlineBrokers());
        }

        Set<Integer> brokers() {
            return all.stream().flatMap(one -> one.replicas().stream()).collect(Collectors.toSet());
        }
    }

    ClusterView(ClusterGateway gateway, ReplicaMap cluster) {
        this.gateway = gateway;
        this.pages = Math.max(1, cluster.partitionCount() / PAGE);
        cluster.topics().forEach(topic -> minIsr.put(topic.name(), topic.minInSyncReplicas()));
    }

    /** Polls the run's topics, and the pages that are due. */
    PolledCluster pollFully(Predicate<String> topics, long nanos) {
        page = (page + 1) % pages;
        Set<Section> sections = dueSections(fullyReadAt, SIZES_EVERY, nanos);
        ClusterState state = gateway.observe(sections, topics.or(this::isOnPage));
        sections.forEach(section -> fullyReadAt.put(section, nanos));
        // A poll with log dirs sets a new baseline. One without keeps the old baseline only if nothing has changed.
        baseline = state.logDirs()
                .value()
                .map(dirs -> Copying.in(state))
                .or(() -> baseline.filter(Copying.in(state)::equals));
        return recordPoll(state, sections, nanos);
    }

    /** Polls only the topics and brokers of the reassignments. Empty if those have changed, which calls for {@link #pollFully}. */
    Optional<PolledCluster> pollCopies(Duration maxSizeAge, long nanos) {
        return baseline.flatMap(before -> {
            long replicas = before.brokers().stream()
                    .flatMap(broker -> logDirs.getOrDefault(broker, List.of()).stream())
                    .mapToLong(dir -> dir.sizes().size())
                    .sum();
            Duration age =
                    Collections.min(List.of(SIZES_PER_REPLICA.multipliedBy(replicas), maxSizeAge, CONFIGS_EVERY));
            Set<Section> sections = dueSections(readAt, Collections.max(List.of(SIZES_EVERY, age)), nanos);
            ClusterState state = gateway.observeOnly(sections, before.topics(), before.brokers());
            page = (page + 1) % pages;
            skippedPages++;
            return before.equals(Copying.in(state))
                    ? Optional.of(recordPoll(state, sections, nanos))
                    : Optional.empty();
        });
    }

    /** Notes that reassignments have ended. {@link #pollCopies} would only find that out, and so sends nothing until the next full poll. */
    void noteEndedCopies() {
        baseline = Optional.empty();
    }

    private static Set<Section> dueSections(Map<Section, Long> readAt, Duration sizesEvery, long nanos) {
        Set<Section> sections = EnumSet.of(Section.TOPICS, Section.REASSIGNMENTS);
        Map.of(Section.TOPIC_CONFIGS, CONFIGS_EVERY, Section.LOG_DIRS, sizesEvery)
                .forEach((section, interval) -> {
                    if (!readAt.containsKey(section) || nanos - readAt.get(section) >= interval.toNanos()) {
                        sections.add(section);
                    }
                });
        return sections;
    }

    private PolledCluster recordPoll(ClusterState state, Set<Section> sections, long nanos) {
        sections.forEach(section -> readAt.put(section, nanos));
        if (sections.contains(Section.TOPIC_CONFIGS)) {
            topicsWithKnownMinIsr.removeAll(state.topics().orElse(Map.of()).keySet());
        }
        for (String topic : state.topicConfigs().orElse(Map.of()).keySet()) {
            state.minInSyncReplicas(topic).ifPresent(value -> {
                minIsr.put(topic, value);
                topicsWithKnownMinIsr.add(topic);
            });
        }
        logDirs = state.logDirs().orElse(logDirs);
        if (sections.contains(Section.LOG_DIRS)) {
            reporting = state.logDirs().orElse(Map.of()).keySet();
        }
        return new PolledCluster(state, Ongoing.in(state), logDirs, this::minIsr);
    }

    /** Names an online receiver whose copies may be growing unseen. */
    Optional<String> unmeasured(List<ObservedMove> inFlight, Set<Integer> online) {
        return unmeasured(inFlight.stream().flatMap(move -> move.reassignment().adding().stream()), online, reporting);
    }

    static Optional<String> unmeasured(Stream<Integer> receivers, Set<Integer> online, Set<Integer> reporting) {
        return receivers
                .filter(node -> online.contains(node) && !reporting.contains(node))
                .findFirst()
                .map(node -> "broker " + node + " has not reported the sizes of its copies");
    }

    /** Whether the hash of a topic puts it on the current page, or on one that the cheap polls have skipped. */
    private boolean isOnPage(String topic) {
        return Math.floorMod((long) page - topic.hashCode(), pages) <= skippedPages;
    }

    /** Updates the sets of unhealthy partitions from a full poll, and returns the new gate. {@code ignored} partitions do not count. */
    HealthGate updateGate(
            HealthGate gate, ClusterState state, BiPredicate<TopicPartition, Partition> ignored, long nanos) {
        Predicate<TopicPartition> seenAgain = name ->
                state.topic(name.topic()).isPresent() || (state.topics().isComplete() && isOnPage(name.topic()));
        underMinIsr.removeIf(seenAgain);
        atMinIsr.removeIf(seenAgain);
        skippedPages = 0;
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            int least = minIsr(topic.name());
            for (Partition partition : topic.partitions()) {
                // Before Kafka 3.7 a full ISR can be below min ISR, too. No wait changes that, so it must not hold
                // moves.
                boolean isUnder = partition.isOffline()
                        || (!partition.isFullyInSync() && partition.isr().size() < least);
                boolean isAt = !partition.isFullyInSync() && partition.isr().size() <= least;
                TopicPartition name = topic.topicPartition(partition.index());
                if ((isUnder || isAt) && !ignored.test(name, partition)) {
                    (isUnder ? underMinIsr : atMinIsr).add(name);
                }
            }
        }
        return gate.after(underMinIsr, atMinIsr, nanos);
    }

    /** Returns the min ISR of a topic; empty if this run has not read it yet, or its last read failed. */
    OptionalInt knownMinIsr(String topic) {
        return topicsWithKnownMinIsr.contains(topic) ? OptionalInt.of(minIsr(topic)) : OptionalInt.empty();
    }

    int minIsr(String topic) {
        return minIsr.getOrDefault(topic, 1);
    }
}
