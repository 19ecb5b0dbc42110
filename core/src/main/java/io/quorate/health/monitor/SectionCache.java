// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TopicVisibility;
import io.quorate.observe.Section;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Caches the sections of a {@link ClusterState} that are costly to read and seldom change: features, topic configs, broker configs and log
 * dirs. Without it, each poll would read them all.
 *
 * <p>At each poll, {@link MonitorCycle} reads the {@link #dueSections}, stores them with {@link #store}, and gets a full
 * state from {@link #pruneAndFillIn}. This class sends no request itself. It also tells which topics and brokers are new, so that their configs
 * can be read at once. A section that can no longer be read is served from the cache for three of its intervals, and is then reported as
 * missing, unless the timer is off (see {@link #setTimerEnabled}). Only the monitor's thread uses this class.
 */
final class SectionCache {
    /** A cached section expires after this many of its read intervals. */
    private static final int MAX_AGE_IN_INTERVALS = 3;

    private static final Set<Section> READ_AT_EVERY_POLL =
            EnumSet.of(Section.QUORUM, Section.TOPICS, Section.REASSIGNMENTS);

    private final Map<Section, Duration> intervals;
    private final CachedSection<ClusterFeatures> features = new CachedSection<>();
    private final CachedSection<Map<String, ConfigSet>> topicConfigs = new CachedSection<>();
    private final CachedSection<Map<Integer, ConfigSet>> brokerConfigs = new CachedSection<>();
    private final CachedSection<ConfigSet> clusterDefaults = new CachedSection<>();
    private final CachedSection<Map<Integer, List<LogDir>>> logDirs = new CachedSection<>();

    /** By broker id, the topic defaults from the broker's properties file. They are read with the broker configs. */
    private final Map<Integer, ConfigSet> staticLogDefaults = new HashMap<>();

    /** By broker id, the dynamic configs that the broker ignored at the last read of its configs. */
    private final Map<Integer, List<String>> ignoredBrokerConfigs = new HashMap<>();

    /**
     * By name, the id of each topic whose configs are cached, or were refused with one of {@link CachedSection#LASTING_GAP_KINDS}. The id reveals a topic that
     * was deleted and created again, whose configs must be read again.
     */
    private final Map<String, Uuid> topicIdsAtConfigRead = new HashMap<>();

    /**
     * For broker configs and log dirs, the brokers that were online when the section was requested, and at every poll since. A broker that
     * goes offline is removed, because it may return with other configs and disks.
     */
    private final Map<Section, Set<Integer>> brokersAsked =
            Map.of(Section.BROKER_CONFIGS, new HashSet<>(), Section.LOG_DIRS, new HashSet<>());

    /** The result of the last check for topics that ACLs hide. That check runs when topics and log dirs are read together. */
    private Optional<TopicVisibility> visibility = Optional.empty();

    private Instant visibilityCheckedAt = Instant.MIN;

    private boolean timerEnabled = true;

    SectionCache(Duration configInterval, Duration logDirInterval) {
        this.intervals = Map.of(
                Section.FEATURES, configInterval,
                Section.TOPIC_CONFIGS, configInterval,
                Section.BROKER_CONFIGS, configInterval,
                Section.LOG_DIRS, logDirInterval);
    }

    /**
     * Turns the timer on or off. It is off while the monitor spares ZooKeeper; see {@link ConfigsOnChange}. Topic configs are then due only
     * until some are cached, and no cached section expires.
     */
    void setTimerEnabled(boolean enabled) {
        timerEnabled = enabled;
    }

    /** Returns the sections that a poll at {@code now} should read, including those that are read at every poll. */
    Set<Section> dueSections(Instant now) {
        Set<Section> due = EnumSet.copyOf(READ_AT_EVERY_POLL);
        intervals.forEach((section, interval) -> {
            if (entriesOf(section).stream().anyMatch(entry -> entry.isDue(now, interval))) {
                due.add(section);
            }
        });
        if (isVisibilityDue(now)) {
            // Requesting the log dirs is what triggers the visibility check; see MonitorScope.
            due.add(Section.LOG_DIRS);
        }
        if (!timerEnabled && topicConfigs.value().isPresent()) {
            due.remove(Section.TOPIC_CONFIGS);
        }
        return due;
    }

    /** Whether the last visibility check is at least one log dir interval old, or got no response. */
    private boolean isVisibilityDue(Instant now) {
        return !visibilityCheckedAt
                        .plus(intervals.getOrDefault(Section.LOG_DIRS, Duration.ZERO))
                        .isAfter(now)
                || visibility
                        .flatMap(TopicVisibility::gap)
                        .filter(gap -> gap.category() == Gap.Category.UNREACHABLE)
                        .isPresent();
    }

    /** Returns the cache entries that a read of the section fills; none for a section that is read at every poll. */
    private List<CachedSection<?>> entriesOf(Section section) {
        return switch (section) {
            case FEATURES -> List.of(features);
            case TOPIC_CONFIGS -> List.of(topicConfigs);
            case BROKER_CONFIGS -> List.of(brokerConfigs, clusterDefaults);
            case LOG_DIRS -> List.of(logDirs);
            case QUORUM, TOPICS, REASSIGNMENTS -> List.of();
        };
    }

    /**
     * Stores the {@code requested} sections of {@code observed}, and ignores its other sections. Topic configs replace all cached ones; use
     * {@link #addTopicConfigs} after a read of only some topics.
     */
    void store(ClusterState observed, Set<Section> requested) {
        Instant at = observed.observedAt();
        brokersAsked.forEach((section, brokers) -> {
            if (requested.contains(section)) {
                brokers.addAll(observed.onlineBrokers());
            }
        });
        if (requested.contains(Section.FEATURES)) {
            features.recordRead(observed.features(), at);
        }
        if (requested.contains(Section.BROKER_CONFIGS)) {

            brokerConfigs.recordRead(observed.brokerConfigs(), at);
            staticLogDefaults.putAll(observed.staticLogDefaults());
            ignoredBrokerConfigs
                    .keySet()
                    .removeAll(observed.brokerConfigs().orElse(Map.of()).keySet());
            ignoredBrokerConfigs.putAll(observed.ignoredBrokerConfigs());
            clusterDefaults.recordRead(observed.clusterDefaults(), at);
        }
        if (requested.contains(Section.LOG_DIRS)) {
            logDirs.recordRead(observed.logDirs(), at);
            if (requested.contains(Section.TOPICS)) {
                visibility = Optional.of(observed.topicVisibility());
                visibilityCheckedAt = at;
            }
        }
        if (requested.contains(Section.TOPIC_CONFIGS)) {
            topicConfigs.recordRead(observed.topicConfigs(), at);
            if (observed.topicConfigs().value().isPresent()) {
                topicIdsAtConfigRead.clear();
            }
            rememberAnsweredTopics(observed, observed.topicConfigs());
        }
    }

    /**
     * Returns the topics of {@code state} whose configs have not been read for their present topic id. A topic whose configs were refused
     * with one of {@link CachedSection#LASTING_GAP_KINDS} counts as read. The result is empty while no topic configs are cached at all.
     */
    Set<String> topicsWithUnreadConfigs(ClusterState state) {
        Set<String> unread = new HashSet<>();
        if (topicConfigs.value().isEmpty()) {
            return unread;
        }
        state.topics().orElse(Map.of()).forEach((name, topic) -> {
            if (!topic.id().equals(topicIdsAtConfigRead.get(name))) {
                unread.add(name);
            }
        });
        return unread;
    }

    /** Returns those of broker configs and log dirs that have not been requested since a broker has joined or come back online. */
    Set<Section> sectionsLackingABroker(ClusterState state) {
        Set<Section> lacking = EnumSet.noneOf(Section.class);
        brokersAsked.forEach((section, brokers) -> {
            if (!brokers.containsAll(state.onlineBrokers())) {
                lacking.add(section);
            }
        });
        return lacking;
    }

    /**
     * Merges a read of some topics' configs into the cached section. The gaps of that read replace the earlier gaps of the requested
     * topics. The time of the next read of all topic configs does not change.
     *
     * @param state supplies the topic ids
     */
    void addTopicConfigs(
            ClusterState state, Set<String> requestedTopics, Observed<Map<String, ConfigSet>> freshConfigs) {
        Set<Subject> subjects =
                requestedTopics.stream().map(Gap::topicConfigsSubject).collect(Collectors.toSet());
        topicConfigs.amend(all -> {
            Map<String, ConfigSet> merged = new HashMap<>(all.orElse(Map.of()));
            merged.putAll(freshConfigs.orElse(Map.of()));
            List<Gap> gaps = new ArrayList<>(all.gaps());
            gaps.removeIf(gap -> subjects.contains(gap.subject()));
            freshConfigs.gaps().stream().filter(gap -> !gaps.contains(gap)).forEach(gaps::add);
            return Observed.of(merged, gaps);
        });
        rememberAnsweredTopics(state, freshConfigs);
    }

    /** Records the id of each topic for which {@code configs} has either a value or a gap that a retry would not cure. */
    private void rememberAnsweredTopics(ClusterState state, Observed<Map<String, ConfigSet>> configs) {
        Set<Subject> answered = new HashSet<>();
        configs.orElse(Map.of()).keySet().stream().map(Gap::topicConfigsSubject).forEach(answered::add);
        configs.gaps().stream()
                .filter(gap -> CachedSection.LASTING_GAP_KINDS.contains(gap.category()))
                .map(Gap::subject)
                .forEach(answered::add);
        state.topics().orElse(Map.of()).forEach((name, topic) -> {
            if (answered.contains(Gap.topicConfigsSubject(name))) {
                topicIdsAtConfigRead.put(name, topic.id());
            }
        });
    }

    /**
     * Returns {@code observed} with the cached sections filled in, leaving out the entries of brokers that are not online and of topics
     * that {@code observed} does not list. It also forgets that the configs of those brokers and topics were read, so that they count as
     * new if they return.
     */
    ClusterState pruneAndFillIn(ClusterState observed, Instant now) {
        ClusterState.Builder state = observed.toBuilder();
        visibility.ifPresent(state::topicVisibility);
        state.features(cachedOrObserved(Section.FEATURES, features, observed.features(), now));
        state.clusterDefaults(
                cachedOrObserved(Section.BROKER_CONFIGS, clusterDefaults, observed.clusterDefaults(), now));
        Set<Integer> online = observed.onlineBrokers();
        brokersAsked.values().forEach(brokers -> brokers.retainAll(online));
        staticLogDefaults.keySet().retainAll(online);
        state.staticLogDefaults(staticLogDefaults);
        ignoredBrokerConfigs.keySet().retainAll(online);
        state.ignoredBrokerConfigs(ignoredBrokerConfigs);
        state.brokerConfigs(restrictToKeys(
                online, cachedOrObserved(Section.BROKER_CONFIGS, brokerConfigs, observed.brokerConfigs(), now)));
        state.logDirs(restrictToKeys(online, cachedOrObserved(Section.LOG_DIRS, logDirs, observed.logDirs(), now)));
        Observed<Map<String, ConfigSet>> configs =
                cachedOrObserved(Section.TOPIC_CONFIGS, topicConfigs, observed.topicConfigs(), now);
        observed.topics()
                .value()
                .ifPresent(topics -> topicIdsAtConfigRead.keySet().retainAll(topics.keySet()));
        state.topicConfigs(observed.topics()
                .value()
                .map(topics -> restrictToKeys(topics.keySet(), configs))
                .orElse(configs));
        return state.build();
    }

    /**
     * Returns the read time of each cached section that was read before {@code pollTime}. A section with two entries gets the older time.
     */
    Map<Section, Instant> readTimesBefore(Instant pollTime) {
        Map<Section, Instant> times = new EnumMap<>(Section.class);
        intervals
                .keySet()
                .forEach(section -> entriesOf(section)
                        .forEach(entry -> entry.readTimeIfBefore(pollTime)
                                .ifPresent(at ->
                                        times.merge(section, at, (one, other) -> one.isBefore(other) ? one : other))));
        return times;
    }

    /** Returns the cached section, or this poll's own result if the cache is empty or has expired. */
    private <T> Observed<T> cachedOrObserved(
            Section section, CachedSection<T> entry, Observed<T> observed, Instant now) {
        Duration maxAge = intervals.getOrDefault(section, Duration.ZERO).multipliedBy(MAX_AGE_IN_INTERVALS);
        // Without the timer nothing expires: no entry is too old at Instant.MIN.
        return entry.unlessExpired(timerEnabled ? now : Instant.MIN, maxAge).orElse(observed);
    }

    private static <K, V> Observed<Map<K, V>> restrictToKeys(Set<K> keys, Observed<Map<K, V>> section) {
        return section.value()
                .filter(all -> !keys.containsAll(all.keySet()))
                .map(all -> {
                    Map<K, V> retained = new HashMap<>(all);
                    retained.keySet().retainAll(keys);
                    return Observed.of(retained, section.gaps());
                })
                .orElse(section);
    }
}
