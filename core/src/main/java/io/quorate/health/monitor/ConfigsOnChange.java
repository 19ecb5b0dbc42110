// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.observe.Section;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/**
 * Decides when to read the configs of own topics again, if {@link HealthMonitorBuilder#spareZooKeeper()} applies. {@link MonitorCycle} then
 * calls it at each poll, on the monitor's thread, instead of reading these configs at the config interval.
 *
 * <p>While ZooKeeper is down, each read of topic configs holds one of a broker's request handlers, and there may be more monitors than
 * handlers. So a topic's configs are read again when its partitions have changed, which shows that ZooKeeper has just worked. A topic below
 * its min ISR is the exception: its configs are read at every poll.
 *
 * <p>A raised min ISR changes no partition, so the configs are also read at long intervals: hourly while a replica is out of sync, when one
 * more required replica stops writes, and otherwise daily. That is about as often as instances start, which reads them too. The intervals are
 * spread at random, so that only a small share of the monitors reads during any one outage.
 */
final class ConfigsOnChange {
    private static final Duration INTERVAL_WHILE_OUT_OF_SYNC = Duration.ofHours(1);
    private static final Duration INTERVAL_WHILE_IN_SYNC = Duration.ofDays(1);

    /** The share of those intervals that this monitor waits. */
    private final int percentOfInterval = ThreadLocalRandom.current().nextInt(50, 101);

    private final ClusterSource source;
    private final SectionCache cache;

    /** Each topic as it was when its configs were last read. A topic without an entry is due. */
    private final Map<String, Topic> topicsAtLastConfigRead = new HashMap<>();

    /** When the configs of each topic were last read, or last requested because of their age. */
    private final Map<String, Instant> askedAt = new HashMap<>();

    ConfigsOnChange(ClusterSource source, SectionCache cache) {
        this.source = source;
        this.cache = cache;
    }

    /**
     * Reads the configs of the topics that are due, and stores them in the cache.
     *
     * @param observed what this poll has read
     * @param withCachedSections the same state, completed with the cached sections
     */
    void refreshDueConfigs(ClusterState observed, ClusterState withCachedSections) {
        Map<String, Topic> topics = observed.topics().orElse(Map.of());
        // Forget deleted topics. In an incomplete result, a missing topic may only have failed to be described.
        if (observed.topics().isComplete()) {
            topicsAtLastConfigRead.keySet().retainAll(topics.keySet());
        }
        if (observed.topicConfigs().value().isPresent()) {
            // This poll has already read the configs, as polls do until the cache has some.
            rememberTopicsWithConfigs(observed);
            return;
        }
        Set<String> dueTopics = topics.values().stream()
                .filter(topic -> !Objects.equals(topic, topicsAtLastConfigRead.get(topic.name()))
                        || isBelowMinIsr(topic, withCachedSections))
                .map(Topic::name)
                .collect(Collectors.toSet());
        if (dueTopics.isEmpty()) {
            refreshOldConfigs(observed, dueTopics);
            return;
        }
        // Remove the entries first, so that a topic whose read fails is due again at the next poll.
        topicsAtLastConfigRead.keySet().removeAll(dueTopics);
        // Request TOPICS too: only then does the observer add the features and broker configs that reveal the brokers'
        // release, if the effective min ISR depends on it.
        ClusterState reread = source.observe(EnumSet.of(Section.TOPICS, Section.TOPIC_CONFIGS), dueTopics::contains);
        cache.addTopicConfigs(observed, dueTopics, reread.topicConfigs());
        cache.store(reread, EnumSet.of(Section.FEATURES, Section.BROKER_CONFIGS));
        rememberTopicsWithConfigs(reread);
        // A topic whose configs are denied is due at every poll, which must not keep the others from being read. Any
        // other failure may be an outage of ZooKeeper, in which a second read would hold one more handler.
        if (reread.topicConfigs().gaps().stream()
                .allMatch(gap -> CachedSection.LASTING_GAP_KINDS.contains(gap.category()))) {
            refreshOldConfigs(observed, dueTopics);
        }
    }

    /**
     * Reads the configs that have outlasted their interval. A failure keeps the cached values, adds no gap and is not retried before the next
     * interval, because the application works without ZooKeeper and must stay ready.
     */
    private void refreshOldConfigs(ClusterState observed, Set<String> justRequested) {
        Instant now = observed.observedAt();
        Set<String> oldTopics = observed.topics().orElse(Map.of()).values().stream()
                .filter(topic -> !justRequested.contains(topic.name()))
                .filter(topic -> !askedAt.getOrDefault(topic.name(), now)
                        .plus(intervalOf(topic))
                        .isAfter(now))
                .map(Topic::name)
                .collect(Collectors.toSet());
        if (oldTopics.isEmpty()) {
            return;
        }
        oldTopics.forEach(name -> askedAt.put(name, now));
        ClusterState reread = source.observe(EnumSet.of(Section.TOPICS, Section.TOPIC_CONFIGS), oldTopics::contains);
        Map<String, ConfigSet> configs = reread.topicConfigs().orElse(Map.of());
        if (!configs.isEmpty()) {
            cache.addTopicConfigs(observed, configs.keySet(), Observed.present(configs));
            cache.store(reread, EnumSet.of(Section.FEATURES, Section.BROKER_CONFIGS));
        }
    }

    private Duration intervalOf(Topic topic) {
        boolean inSync = topic.partitions().stream().allMatch(Partition::isFullyInSync);
        return (inSync ? INTERVAL_WHILE_IN_SYNC : INTERVAL_WHILE_OUT_OF_SYNC)
                .multipliedBy(percentOfInterval)
                .dividedBy(100);
    }

    private void rememberTopicsWithConfigs(ClusterState observed) {
        for (String name : observed.topicConfigs().orElse(Map.of()).keySet()) {
            observed.topic(name).ifPresent(topic -> topicsAtLastConfigRead.put(name, topic));
            askedAt.put(name, observed.observedAt());
        }
    }

    /**
     * Whether a partition that has a leader has fewer in-sync replicas than a write with {@code acks=all} needs. The configs of such a
     * topic must be read again, because lowering {@code min.insync.replicas} ends that outage without any change to the partitions.
     */
    private static boolean isBelowMinIsr(Topic topic, ClusterState state) {
        return topic.partitions().stream()
                .filter(partition ->
                        !partition.isOffline() && !partition.replicas().isEmpty())
                .anyMatch(partition -> {
                    int minIsr =
                            state.minIsr().of(topic.name(), partition.leader()).orElse(0);
                    return partition.isr().size() < state.minIsr().required(topic, partition.index(), minIsr);
                });
    }
}
