// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.observe;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.unit.Durations;
import io.quorate.observe.ClusterObservationException;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.problem.Subject;
import io.quorate.reassignment.plan.TrafficRates;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.TopicPartition;

/**
 * Estimates the client traffic of each partition from offsets, log sizes and committed offsets. It uses only {@code Admin}, and needs no
 * metrics reporter or JMX.
 *
 * <pre>{@code
 * TrafficRates rates = TrafficSampler.of(quorate).sample(Duration.ofMinutes(5));
 * rates.limitations().forEach(System.out::println);
 * }</pre>
 *
 * <p>This class is thread-safe and needs Kafka 2.4 or later. The principal needs {@code DESCRIBE} on the cluster and on all topics and
 * groups, and {@code DESCRIBE_CONFIGS} on all topics.
 *
 * <p>Consumers that do not commit are not counted. The limitations name a group that has members and makes no progress, but a consumer
 * without a group cannot be detected. An offset reset is not counted if it goes backwards. A jump forwards is left out, and its group is
 * named, only if it far exceeds the rates of both the producers and the group.
 *
 * <p>Fetches from followers count for the leader. For a topic with its own {@code compression.type}, bytes in are the stored bytes, not
 * those that producers sent. If records were deleted whenever a log grew, its record size is only a rough estimate. A topic that is created
 * or recreated is measured from then on, and is named if that is less than half of the sample.
 */
public final class TrafficSampler {
    /** Enough for a median that ignores the intervals with deletions. */
    private static final int MIN_INTERVALS = 12;

    /** Limits the memory of a long sample, and its load on the brokers. */
    private static final int MAX_INTERVALS = 60;

    private static final Duration USUAL_INTERVAL = Duration.ofSeconds(5);

    private final Quorate quorate;
    private final AdminCalls calls;

    private record End(long offset, long nanos) {}

    private TrafficSampler(Quorate quorate) {
        this.quorate = Objects.requireNonNull(quorate, "quorate");
        this.calls = new AdminCalls(quorate.admin(), quorate.callTimeout());
    }

    /**
     * Returns a sampler for a cluster.
     *
     * @param quorate the cluster
     * @return the sampler
     */
    public static TrafficSampler of(Quorate quorate) {
        return new TrafficSampler(quorate);
    }

    /**
     * Polls the cluster up to 61 times over the given duration, and returns the mean rates. Changes nothing. Blocks for the duration, or
     * longer if brokers are slow to respond.
     *
     * <p>If an {@code Admin} call fails or is denied, sampling continues, and {@link TrafficRates#limitations()} names the call. If a
     * partition could not be measured, the result omits it. A produce rate ({@code bytesIn}) of 0 therefore always means that the partition
     * received nothing.
     *
     * @param duration how long to sample. It should span several commits of every consumer group; a minute suits Kafka's defaults
     * @return the rates of the partitions that exist at the end of the sample
     * @throws IllegalArgumentException if the duration is not positive
     * @throws ClusterObservationException if no broker answers at the start
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public TrafficRates sample(Duration duration) {
        Durations.requirePositive("duration", duration);
        ClusterState cluster = observer()
                .sections(Set.of(Section.TOPICS, Section.TOPIC_CONFIGS, Section.LOG_DIRS))
                .topicConfigKeys(TrafficEstimator.CONFIG_KEYS)
                .build()
                .observe();
        Duration interval = Collections.max(List.of(
                duration.dividedBy(MAX_INTERVALS),
                Collections.min(List.of(duration.dividedBy(MIN_INTERVALS), USUAL_INTERVAL))));
        TrafficEstimator estimator = new TrafficEstimator();
        // Outside of the timeout, so that there is a second poll however long the first one takes.
        estimator.add(poll());
        Poller.pause(quorate.time(), interval, "the traffic sample");
        Poller.every(interval, quorate.time())
                .timeout(duration.minus(interval))
                .until(
                        "the traffic sample",
                        () -> {
                            estimator.add(poll());
                            return estimator;
                        },
                        _ -> false);
        return estimator.rates(cluster, duration);
    }

    private ClusterObserver.Builder observer() {
        ClusterObserver.Builder observer = ClusterObserver.builder(quorate.admin())
                .callTimeout(quorate.callTimeout())
                .time(quorate.time());
        return quorate.assumesAllTopicsVisible() ? observer.assumeAllTopicsVisible() : observer;
    }

    private TrafficPoll poll() {
        ClusterState state;
        try {
            state = observer()
                    .sections(Set.of(Section.TOPICS))
                    .withoutVisibilityCheck()
                    .build()
                    .observe();
        } catch (ClusterObservationException e) {
            return TrafficPoll.failed(e.gap());
        }
        List<Gap> sizeGaps = new ArrayList<>();
        var logs = readLogs(state.topics().orElse(Map.of()).values(), sizeGaps);
        return new TrafficPoll(
                state.topics(), logs, sizeGaps, quorate.groups().everyType().observe(state));
    }

    private Observed<Map<TopicPartition, LogReading>> readLogs(Collection<Topic> topics, List<Gap> sizeGaps) {
        Map<TopicPartition, Integer> leaderOf = new HashMap<>();
        topics.forEach(topic -> topic.partitions()
                .forEach(partition -> leaderOf.put(topic.topicPartition(partition.index()), partition.leader())));
        Set<Integer> brokers = new TreeSet<>(leaderOf.values());
        brokers.remove(Partition.NO_LEADER);

        // All three are sent before any is awaited, so that sizes and offsets are of nearly the same moment. The time
        // is taken as each reply arrives: a broker that hangs must not distort the rates of the others.
        LeaderCalls leaders = calls.leaders(topics);
        var endReplies = leaders.listOffsets(
                OffsetQuery.END,
                leaderOf.keySet(),
                info -> new End(info.offset(), quorate.time().nanos()));
        var sizeReplies = calls.replicas().describeLogDirs(brokers, TrafficSampler::sizes);
        var startReplies = leaders.listOffsets(OffsetQuery.START, leaderOf.keySet());

        Map<TopicPartition, End> ends = new HashMap<>();
        Map<Integer, Map<TopicPartition, Long>> sizes = new HashMap<>();
        List<Gap> gaps = endReplies.forEachValueCollectingGaps(
                partition -> new Subject.Part("offsets", new Subject.Partition(partition)), ends::put);
        sizeGaps.addAll(sizeReplies.forEachValueCollectingGaps(
                broker -> new Subject.Part("log dirs", new Subject.Broker(broker)), sizes::put));
        Map<TopicPartition, LogReading> logs = new HashMap<>();
        gaps.addAll(startReplies.forEachValueCollectingGaps(
                partition -> new Subject.Part("offsets", new Subject.Partition(partition)), (partition, start) -> {
                    End end = ends.get(partition);
                    if (end != null) {
                        int leader = leaderOf.getOrDefault(partition, Partition.NO_LEADER);
                        long size = sizes.getOrDefault(leader, Map.of()).getOrDefault(partition, LogReading.UNKNOWN);
                        logs.put(partition, new LogReading(end.nanos(), start, end.offset(), leader, size));
                    }
                }));
        return Observed.of(logs, gaps);
    }

    private static Map<TopicPartition, Long> sizes(Map<String, LogDirDescription> logDirs) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        logDirs.values()
                .forEach(logDir -> logDir.replicaInfos().forEach((partition, replica) -> {
                    if (!replica.isFuture()) {
                        sizes.put(partition, replica.size());
                    }
                }));
        return sizes;
    }
}
