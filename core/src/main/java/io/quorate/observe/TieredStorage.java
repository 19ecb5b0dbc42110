// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TieredPartition;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.LogDirReader;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.gap.Observations;
import io.quorate.internal.topic.ByPartition;
import io.quorate.internal.topic.RecordTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the upload progress of tiered topics, which are the topics with {@code remote.storage.enable=true}. It changes nothing in the
 * cluster. If the cluster has no tiered topics, no requests for upload progress are sent.
 *
 * <p>Topics with {@code remote.log.copy.disable=true} are omitted, because they have no pending uploads. A partition is reported as lagging
 * even if its uploads are delayed on purpose with {@code remote.copy.lag.ms} (Kafka 4.4).
 *
 * <p>Requires Kafka 3.9 or later (KIP-1005). The principal needs {@code DESCRIBE} and {@code DESCRIBE_CONFIGS} on the topics, and
 * {@code DESCRIBE} on the cluster.
 *
 * <p>Thread-safe. The caller owns {@code Admin} and closes it.
 */
public final class TieredStorage {
    private static final String UPLOADS = "uploads";
    private static final OffsetQuery END =
            new OffsetQuery(UPLOADS, "of", partition -> OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
    private static final OffsetQuery LOCAL_START =
            new OffsetQuery(UPLOADS, "of", partition -> OffsetSpec.earliestLocal(), IsolationLevel.READ_UNCOMMITTED);
    private static final OffsetQuery LATEST_TIERED =
            new OffsetQuery(UPLOADS, "of", partition -> OffsetSpec.latestTiered(), IsolationLevel.READ_UNCOMMITTED);

    private final AdminCalls calls;
    private final FeatureContext context;

    /**
     * For Quorate's own use. Call {@code quorate.tieredStorage()} instead.
     *
     * @param context the settings of the {@code Quorate}
     */
    public TieredStorage(FeatureContext context) {
        this.context = context;
        this.calls = context.calls();
    }

    /**
     * {@return the upload progress of all tiered partitions, sorted by partition, with a {@link Gap} for each failed read} This method
     * reads the cluster once, and blocks for a few call timeouts at most.
     *
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Observed<List<TieredPartition>> observe() {
        try {
            ClusterState state = new ClusterObserver.Builder(context)
                    .sections(Set.of(Section.TOPICS, Section.TOPIC_CONFIGS))
                    .build()
                    .observe();
            return Observations.withGap(observe(state), state.topicVisibility().gap(topic -> true));
        } catch (ClusterObservationException e) {
            return Observed.unavailable(e.gap());
        }
    }

    /**
     * Like {@link #observe()}, but uses a cluster state that you have just observed. Sends no request if the cluster has no tiered topic.
     *
     * @param cluster the cluster, with its topics and their configs
     * @return the partitions, sorted, with a {@link Gap} for each failed read
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public Observed<List<TieredPartition>> observe(ClusterState cluster) {
        List<Gap> gaps = new ArrayList<>(cluster.topics().gaps());
        gaps.addAll(cluster.topicConfigs().gaps());
        if (cluster.topics().value().isEmpty() || cluster.topicConfigs().value().isEmpty()) {
            return Observed.unavailable(gaps.getFirst());
        }
        List<Topic> topics = cluster.topicConfigs().orElse(Map.of()).entrySet().stream()
                .filter(topic -> EffectiveConfigs.of(topic.getValue()).isTiered()
                        && !EffectiveConfigs.of(topic.getValue()).is("remote.log.copy.disable", "true"))
                .flatMap(topic -> cluster.topic(topic.getKey()).stream())
                .toList();
        LeaderCalls leaders = calls.leaders(topics);
        Map<TopicPartition, TieredPartition.Offsets> offsets =
                readOffsets(leaders, LeaderCalls.allPartitionsOf(topics), gaps);
        if (offsets.isEmpty()) {
            return Observed.of(List.of(), gaps);
        }
        Map<TopicPartition, LocalLog> logs = readLocalLogs(cluster, offsets, gaps);
        Map<TopicPartition, Long> retained = readFirstRetainedOffsets(leaders, logs, cluster.observedAt(), gaps);
        List<TieredPartition> found = new ArrayList<>();
        offsets.forEach((partition, its) -> found.add(new TieredPartition(
                partition,
                its,
                Optional.ofNullable(logs.get(partition))
                        .map(log -> log.backlog(retained.getOrDefault(partition, 0L))))));
        return Observed.of(List.copyOf(found), gaps);
    }

    /** Reads the four offsets of each partition in an order in which concurrent writes, uploads and deletions never enlarge the backlog. */
    private Map<TopicPartition, TieredPartition.Offsets> readOffsets(
            LeaderCalls leaders, List<TopicPartition> partitions, List<Gap> gaps) {
        Map<TopicPartition, Long> ends = read(leaders, END, partitions, gaps);
        Map<TopicPartition, Long> local = read(leaders, LOCAL_START, ends.keySet(), gaps);
        Map<TopicPartition, Long> starts = read(leaders, OffsetQuery.START, local.keySet(), gaps);
        Map<TopicPartition, TieredPartition.Offsets> offsets = new TreeMap<>(ByPartition.ORDER);
        read(leaders, LATEST_TIERED, starts.keySet(), gaps)
                .forEach((partition, tiered) -> LocalLog.offsets(
                                Objects.requireNonNull(starts.get(partition)),
                                Objects.requireNonNull(local.get(partition)),
                                tiered,
                                Objects.requireNonNull(ends.get(partition)))
                        .ifPresentOrElse(
                                known -> offsets.put(partition, known),
                                () -> gaps.add(new Gap(
                                        END.subject(partition),
                                        Gap.Category.FAILED,
                                        "its leader has not loaded the remote log metadata yet"))));
        return offsets;
    }

    /** Sizes are read again, after the offsets: older ones would count segments that have been deleted since. */
    private Map<TopicPartition, LocalLog> readLocalLogs(
            ClusterState cluster, Map<TopicPartition, TieredPartition.Offsets> offsets, List<Gap> gaps) {
        List<String> topics =
                offsets.keySet().stream().map(TopicPartition::topic).distinct().toList();
        Function<TopicPartition, Integer> leader =
                partition -> cluster.topic(partition.topic()).orElseThrow().leader(partition.partition());
        var askedConfigs = new ConfigReader(calls, LocalLog.KEYS).askTopics(topics, Set.of());
        Observed<Map<Integer, List<LogDir>>> dirs = new LogDirReader(calls)
                .request(offsets.keySet().stream().map(leader).collect(Collectors.toSet()))
                .get();
        Observed<Map<String, ConfigSet>> configs = askedConfigs.get();
        gaps.addAll(dirs.gaps());
        gaps.addAll(configs.gaps());
        Map<TopicPartition, LocalLog> logs = new TreeMap<>(ByPartition.ORDER);
        offsets.forEach((partition, its) -> {
            ConfigSet set = configs.orElse(Map.of()).get(partition.topic());
            OptionalLong size = dirs.orElse(Map.of()).getOrDefault(leader.apply(partition), List.of()).stream()
                    .flatMapToLong(dir -> dir.size(partition).stream())
                    .max();
            if (set != null && set.values().keySet().containsAll(LocalLog.KEYS) && size.isPresent()) {
                logs.put(partition, new LocalLog(its, size.getAsLong(), set));
            } else if (dirs.isComplete() && configs.isComplete()) {
                gaps.add(new Gap(
                        END.subject(partition), Gap.Category.FAILED, "its size or its retention was not reported"));
            }
        });
        return logs;
    }

    /**
     * Returns the first offset within the local retention time: {@code Long.MAX_VALUE} if every record is older, and 0 if that is unknown.
     * A lookup by time may make the broker read from remote storage, so only partitions that are behind are asked.
     */
    private Map<TopicPartition, Long> readFirstRetainedOffsets(
            LeaderCalls leaders, Map<TopicPartition, LocalLog> logs, Instant now, List<Gap> gaps) {
        Map<TopicPartition, Long> limits = new TreeMap<>(ByPartition.ORDER);
        logs.forEach((partition, log) -> {
            if (new TieredPartition(partition, log.offsets(), Optional.of(log.backlog(0))).isBehind()) {
                log.retention()
                        .ifPresent(kept ->
                                limits.put(partition, RecordTime.clampedMillis(RecordTime.clampedMinus(now, kept))));
            }
        });
        Map<TopicPartition, Long> first = read(
                leaders,
                OffsetQuery.atTime(partition -> Objects.requireNonNull(limits.get(partition))),
                limits.keySet(),
                gaps);
        // Nothing was found: every record is older, or has no timestamp. The highest one is known without remote
        // storage.
        var unfound = first.keySet().stream()
                .filter(partition -> first.getOrDefault(partition, 0L) < 0)
                .toList();
        leaders.listOffsets(OffsetQuery.HIGHEST_TIMESTAMP, unfound, ListOffsetsResultInfo::timestamp)
                .forEach((partition, reply) -> {
                    Observed<Long> highest = reply.observed(END.subject(partition));
                    gaps.addAll(highest.gaps());
                    if (highest.orElse(0L) < 0) {
                        gaps.add(new Gap(
                                END.subject(partition), Gap.Category.UNSUPPORTED, "its records have no timestamp"));
                    }
                    first.put(partition, highest.orElse(-1L) < 0 ? 0 : Long.MAX_VALUE);
                });
        return first;
    }

    private Map<TopicPartition, Long> read(
            LeaderCalls leaders, OffsetQuery question, Collection<TopicPartition> partitions, List<Gap> gaps) {
        var asked = question.send(leaders, partitions);
        Map<TopicPartition, Long> answers = new TreeMap<>(ByPartition.ORDER);
        for (TopicPartition partition : partitions) {
            Observed<Long> answer = asked.get(partition).get();
            gaps.addAll(answer.gaps());
            answer.value().ifPresent(offset -> answers.put(partition, offset));
        }
        return answers;
    }
}
