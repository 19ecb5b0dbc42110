// SPDX-License-Identifier: Apache-2.0
package io.quorate.election;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.group.ConsumerGroups;
import io.quorate.group.ListedGroup;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.admin.ShareOffsets;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.topic.Partitions;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;

/** Reads partitions, producer state, end offsets and committed offsets, for planning and running elections. */
record ElectionReader(AdminCalls calls, Time time, boolean assumesVisible) {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    ClusterState readAllTopics(Set<Section> sections) {
        ClusterObserver.Builder observer = observer(sections);
        return (assumesVisible ? observer.assumeAllTopicsVisible() : observer)
                .build()
                .observe();
    }

    ClusterState topics(Collection<TopicPartition> partitions) {
        return readTopicsOf(partitions, Set.of(Section.TOPICS));
    }

    ClusterState forUnclean(Collection<TopicPartition> partitions) {
        return readTopicsOf(
                partitions, Set.of(Section.TOPICS, Section.TOPIC_CONFIGS, Section.REASSIGNMENTS, Section.LOG_DIRS));
    }

    /**
     * Reads the producer state of the offline partitions that have more than one online replica, and asks about the cordons that
     * would keep a replica from being put first. Returns a planner with both.
     */
    UncleanPlanning planning(
            ClusterState state, Collection<TopicPartition> partitions, Map<TopicPartition, Integer> wanted) {
        Set<Integer> online = state.onlineBrokers();
        Map<Integer, List<TopicPartition>> hosted = new TreeMap<>();
        for (TopicPartition name : partitions) {
            List<Integer> brokers = Partitions.find(state, name).filter(Partition::isOffline).stream()
                    .flatMap(found -> found.replicas().stream().filter(online::contains))
                    .toList();
            if (brokers.size() > 1) {
                brokers.forEach(broker ->
                        hosted.computeIfAbsent(broker, _ -> new ArrayList<>()).add(name));
            }
        }
        Map<TopicPartition, Map<Integer, List<ProducerState>>> states = new HashMap<>();
        Map<TopicPartition, List<Gap>> gaps = new HashMap<>();
        hosted.forEach((broker, names) -> calls.replicas()
                .describeProducers(broker, names)
                .forEach((name, reply) -> {
                    var byBroker = states.computeIfAbsent(name, _ -> new HashMap<>());
                    var read = reply.observed(new Subject.Part("producer state", new Subject.Broker(broker)));
                    read.value().ifPresent(found -> byBroker.put(broker, found.activeProducers()));
                    gaps.computeIfAbsent(name, _ -> new ArrayList<>()).addAll(read.gaps());
                }));
        Map<TopicPartition, Observed<Map<Integer, List<ProducerState>>>> producers = new HashMap<>();
        states.forEach((name, found) -> producers.put(name, Observed.of(found, gaps.getOrDefault(name, List.of()))));
        Set<Integer> reordered = new UncleanPlanning(state, wanted, producers).brokersInNewOrders(partitions);
        return new UncleanPlanning(state, wanted, producers, CordonedReplicas.askController(this, state, reordered));
    }

    /** For reads after a change, when an exception would hide what was done. Empty if no broker answers. */
    Optional<ClusterState> tryToRead(Collection<TopicPartition> partitions, Set<Section> sections) {
        try {
            return Optional.of(readTopicsOf(partitions, sections));
        } catch (ClusterObservationException _) {
            return Optional.empty();
        }
    }

    /** Brokers learn of a change a moment after the controller has made it. */
    Poller poller() {
        return Poller.every(INTERVAL, time).timeout(calls.callTimeout());
    }

    /** Polls for the end offsets, and keeps the first that each new leader reports. A broker may not know the leader yet. */
    Observed<Map<TopicPartition, Long>> awaitEndOffsets(Set<TopicPartition> partitions) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        List<Gap> gaps = poller().until(
                        "the new ends of the logs",
                        () -> calls.leaders(List.of())
                                .listOffsets(
                                        OffsetQuery.END,
                                        partitions.stream()
                                                .filter(name -> !ends.containsKey(name))
                                                .toList())
                                .forEachValueCollectingGaps(OffsetQuery.END::subject, ends::put),
                        missing -> missing.stream().noneMatch(gap -> gap.category() == Gap.Category.UNREACHABLE))
                .last();
        return Observed.of(ends, gaps);
    }

    /** The size in bytes of each partition's log on its leader. A size that cannot be read is omitted. */
    Map<TopicPartition, Long> logSizes(Map<TopicPartition, Integer> leaders) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        var _ = calls.replicas()
                .describeLogDirs(Set.copyOf(leaders.values()), Map::values)
                .forEachValueCollectingGaps(
                        Subject.Broker::new,
                        (broker, dirs) -> dirs.forEach(dir -> dir.replicaInfos().forEach((name, log) -> {
                            if (broker.equals(leaders.get(name))) {
                                sizes.merge(name, log.size(), Math::max);
                            }
                        })));
        return sizes;
    }

    /** The commits in these partitions, by group. They can be read while a partition is offline, except those of share groups. */
    Observed<Map<String, Map<TopicPartition, Long>>> commits(Set<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return Observed.present(Map.of());
        }
        Observed<Map<String, ListedGroup>> listed = ConsumerGroups.builder(calls.admin())
                .callTimeout(calls.callTimeout())
                .build()
                .list();
        Collection<ListedGroup> groups = listed.orElse(Map.of()).values();
        // By name: old clients do not have the type.
        Predicate<ListedGroup> isShare = group -> group.type().name().equals("SHARE");
        Map<String, Map<TopicPartition, Long>> commits = new TreeMap<>();
        List<Gap> gaps = new ArrayList<>(listed.gaps());
        gaps.addAll(calls.groups()
                .batchedIfSupported(groups.stream().map(ListedGroup::type).toList())
                .fetchOffsets(groups.stream()
                        .filter(isShare.negate())
                        .map(ListedGroup::groupId)
                        .toList())
                .forEachValueCollectingGaps(
                        ElectionReader::offsetsOf,
                        (id, offsets) -> offsets.forEach((partition, commit) -> {
                            if (commit != null && partitions.contains(partition)) {
                                commits.computeIfAbsent(id, _ -> new HashMap<>())
                                        .put(partition, commit.offset());
                            }
                        })));
        List<String> share =
                groups.stream().filter(isShare).map(ListedGroup::groupId).toList();
        if (!ClientFeature.SHARE_OFFSETS.isAvailable()) {
            share.forEach(id -> gaps.add(
                    ClientFeature.SHARE_OFFSETS.gap(offsetsOf(id).text()).about(offsetsOf(id))));
        } else {
            gaps.addAll(ShareOffsets.read(calls, share)
                    .forEachValueCollectingGaps(
                            ElectionReader::offsetsOf,
                            (id, starts) -> starts.forEach((partition, start) -> {
                                if (start.isPresent() && partitions.contains(partition)) {
                                    commits.computeIfAbsent(id, _ -> new HashMap<>())
                                            .put(partition, start.get().offset());
                                }
                            })));
        }
        return Observed.of(commits, gaps);
    }

    /** Why a listing of all topics may be incomplete. */
    static List<Gap> listingGaps(ClusterState state) {
        return Stream.concat(state.topics().gaps().stream(), state.topicVisibility().gap().stream())
                .filter(gap -> gap.category() != Gap.Category.VANISHED)
                .distinct()
                .toList();
    }

    static Gap failure(TopicPartition name, Problem.Kind kind, String cause) {
        return new Gap(Gap.Category.FAILED, Reason.of(kind, new Subject.Partition(name), cause));
    }

    /** The failure of an election that was sent, and may still take effect. */
    static Gap outcomeUnknown(Reason problem) {
        return new Gap(
                Gap.Category.UNREACHABLE,
                problem.withMessage("the outcome is unknown: " + problem.message())
                        .withKind(Problem.Kind.OUTCOME_UNKNOWN));
    }

    private static Subject offsetsOf(String groupId) {
        return new Subject.Part("offsets", new Subject.Group(groupId));
    }

    ClusterState readTopicsOf(Collection<TopicPartition> partitions, Set<Section> sections) {
        return observer(sections)
                .topicsByName(partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet()))
                .withoutListing()
                .withoutVisibilityCheck()
                .build()
                .observe();
    }

    private ClusterObserver.Builder observer(Set<Section> sections) {
        return ClusterObserver.builder(calls.admin())
                .callTimeout(calls.callTimeout())
                .time(time)
                .topicConfigKeys(Recency.CONFIGS)
                .sections(sections);
    }
}
