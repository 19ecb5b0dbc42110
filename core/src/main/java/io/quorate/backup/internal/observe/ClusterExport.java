// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.AccessBackup;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.GroupBackup;
import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TopicVisibility;
import io.quorate.group.ConsumerGroups;
import io.quorate.group.ListedGroup;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.poll.BackgroundRead;
import io.quorate.internal.unit.Durations;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.records.Records;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads a cluster's metadata into a {@link ClusterBackup}. It changes nothing in the cluster.
 *
 * <pre>{@code
 * quorate.backup().writeTo(Path.of("cluster.json"));
 * }</pre>
 *
 * <p>{@code Quorate.backup()} says how hidden topics and groups are noticed.
 *
 * <p>Each call has its own timeout. Topics, groups and configs are requested in batches of at most 200, and partitions in batches of at
 * most 1000, except that all offsets of a group are requested together.
 *
 * <p>Thread-safe.
 */
public final class ClusterExport {

    private final AdminCalls calls;
    private final Duration callTimeout;
    private final Duration recordTimes;
    private final Time time;
    private final boolean assumeVisible;
    private final @Nullable Records records;

    /**
     * @param context the settings of the {@code Quorate}
     * @param records its reader of records, if it has client settings
     * @param recordTimes the time limit for looking up the timestamps of committed offsets
     */
    public ClusterExport(FeatureContext context, Optional<Records> records, Duration recordTimes) {
        this.calls = context.calls();
        this.callTimeout = context.callTimeout();
        this.recordTimes = Durations.requireNotNegative("recordTimes", recordTimes);
        this.time = context.time();
        this.assumeVisible = context.assumesAllTopicsVisible();
        this.records = records.orElse(null);
    }

    /**
     * Reads the cluster once. Blocks for at most a few call timeouts, plus the time limit for timestamp lookups
     * (see {@code Quorate.backup(Duration)}). If a reassignment may have just ended, this method waits up to 5 s for the old replicas to disappear
     * from the topic's metadata.
     *
     * @return the backup. Data that could not be read is listed in {@link ClusterBackup#gaps()}, unless the data belongs to a topic that
     *     was deleted during the export
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public ClusterBackup observe() {
        // Admin has one request in flight to each broker. These use the connections that the observer leaves idle.
        Supplier<AccessBackup> access = SeenAccess.startReading(calls);
        DynamicConfigs configs = new DynamicConfigs(calls);

        try (var listing = new BackgroundRead<>("groups", this::listGroups)) {
            ClusterState state = StaleReplicaLists.resolve(observer().build().observe(), calls, time);
            ClusterBackup backup = backup(
                    state,
                    access,
                    configs,
                    () -> withMissedGroups(state, readGroups(state, listing.get())),
                    groups -> withRecordTimes(state, new OfflineShareOffsets(calls, state).recheck(groups)));
            return DeletedTopics.resolve(
                    backup, () -> calls.topics().listNames().observed("topics"));
        }
    }

    private Observed<Map<String, ListedGroup>> listGroups() {
        return ConsumerGroups.builder(calls.admin())
                .callTimeout(callTimeout)
                .build()
                .list();
    }

    private ClusterBackup readGroups(ClusterState state, Observed<Map<String, ListedGroup>> listing) {
        return ListedCommits.read(calls, state, listing)
                .map(groups -> ClusterBackup.of(state, Observed.present(Map.of())).toBuilder()
                        .groups(Observed.present(groups))
                        .build())
                .orElseGet(() -> observeGroupsIntoBackup(state, id -> true));
    }

    /**
     * Lists the groups once more, and adds those that the backup lacks. Kafka reports no error for a group whose coordinator moves during
     * a listing, and after a restore without that group, its consumers could skip records.
     */
    private ClusterBackup withMissedGroups(ClusterState state, ClusterBackup backup) {
        List<Gap> gaps = new ArrayList<>(backup.groups().gaps());
        // The groups are already known to be incomplete, and more requests would only wait for the same brokers.
        if (backup.groups().value().isEmpty()
                || gaps.stream().anyMatch(gap -> gap.category() == Gap.Category.UNREACHABLE)) {
            return backup;
        }
        Map<String, GroupBackup> groups = new TreeMap<>(backup.groups().orElse(Map.of()));
        Set<String> missedIds = listGroups().orElse(Map.of()).values().stream()
                .filter(ListedCommits::consumesPartitions)
                .map(ListedGroup::groupId)
                .filter(id -> !groups.containsKey(id))
                .collect(Collectors.toSet());
        if (missedIds.isEmpty()) {
            return backup;
        }
        Observed<Map<String, GroupBackup>> missed =
                observeGroupsIntoBackup(state, missedIds::contains).groups();
        groups.putAll(missed.orElse(Map.of()));
        gaps.addAll(missed.gaps());

        return backup.toBuilder()
                .groups(Observed.of(groups, gaps.stream().distinct().toList()))
                .build();
    }

    private Observed<Map<String, GroupBackup>> withRecordTimes(
            ClusterState state, Observed<Map<String, GroupBackup>> groups) {
        LeaderCalls leaders = calls.leaders(state.topics().orElse(Map.of()).values());
        boolean mayHaveMarkers = state.topics().orElse(Map.of()).containsKey("__transaction_state")
                || !state.topics().isComplete()
                || state.topicVisibility().gap().isPresent()
                || !state.topics().orElse(Map.of()).containsKey("__consumer_offsets"); // a service may hide both
        var windows = new RecordWindows(calls, mayHaveMarkers ? records : null, time);
        return recordTimes.isZero()
                ? groups
                : new CommitEnricher(
                                leaders,
                                windows,
                                recordTimes,
                                topic -> EffectiveConfigs.of(state, topic).isTiered(),
                                mayHaveMarkers)
                        .addRangesAndTimes(
                                groups,
                                ids -> new OfflineShareOffsets(calls, state)
                                        .recheck(observeGroupsIntoBackup(state, ids::contains)
                                                .groups())
                                        .orElse(Map.of()));
    }

    /**
     * One observation of a restore's target, in two forms.
     *
     * @param state the cluster, with the effective values of the requested topic configs
     * @param backup the same cluster as a backup, without record timestamps
     */
    record Seen(ClusterState state, ClusterBackup backup) {}

    /** Observes the target of a restore for {@link RestoreObserver}. */
    Seen observeRestoreTarget(Set<String> effectiveTopicConfigs, Set<String> wantedTopics) {
        ClusterObserver.Builder observer = observer().topicConfigKeys(effectiveTopicConfigs);
        ClusterState state = observer.build().observe();
        if (state.topicVisibility().gap().isEmpty()) {
            return new Seen(state, backup(state));
        }
        // The listing may hide topics. Describing by name shows whether each wanted topic exists, is absent or is
        // denied.
        ClusterState named = observer.topicsByName(wantedTopics).build().observe();
        return new Seen(
                named,
                backup(named.toBuilder()
                        .topicVisibility(TopicVisibility.complete())
                        .build()));
    }

    private ClusterObserver.Builder observer() {
        ClusterObserver.Builder observer = ClusterObserver.builder(calls.admin())
                .callTimeout(callTimeout)
                .time(time)
                .sections(EnumSet.of(Section.FEATURES, Section.TOPICS, Section.TOPIC_CONFIGS, Section.REASSIGNMENTS));
        return assumeVisible ? observer.assumeAllTopicsVisible() : observer;
    }

    private ClusterBackup observeGroupsIntoBackup(ClusterState state, Predicate<String> wanted) {
        return ClusterBackup.of(
                state,
                ConsumerGroups.builder(calls.admin())
                        .callTimeout(callTimeout)
                        .everyType()
                        .groups(wanted)
                        .build()
                        .observe(state));
    }

    private ClusterBackup backup(ClusterState state) {
        return backup(
                state,
                SeenAccess.startReading(calls),
                new DynamicConfigs(calls),
                () -> observeGroupsIntoBackup(state, id -> true),
                groups -> groups);
    }

    private ClusterBackup backup(
            ClusterState state,
            Supplier<AccessBackup> access,
            DynamicConfigs configs,
            Supplier<ClusterBackup> topicsAndGroups,
            UnaryOperator<Observed<Map<String, GroupBackup>>> completion) {
        var brokers = configs.brokers(state.onlineBrokers(), registered(state));
        var metrics = configs.clientMetrics();
        ClusterBackup first = topicsAndGroups.get();
        var ofGroups = configs.groups(first.groups().orElse(Map.of()).keySet());
        return first.toBuilder()
                .configs(ConfigScope.BROKER, brokers.get())
                .configs(ConfigScope.CLIENT_METRICS, metrics.get())
                .access(access.get())
                .groups(completion.apply(first.groups()))
                .configs(ConfigScope.GROUP, ofGroups.get())
                .build();
    }

    private static List<Integer> registered(ClusterState state) {
        return state.brokers().orElse(List.of()).stream().map(Broker::nodeId).toList();
    }
}
