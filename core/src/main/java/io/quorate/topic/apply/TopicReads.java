// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.group.ConsumerGroup;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.EditEvidenceReader;
import io.quorate.internal.config.ControllerElections;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.position.GroupStandings;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.risk.ReplicaDefaults;
import io.quorate.internal.text.NearestName;
import io.quorate.internal.topic.ReplicationFactorEvidence;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Section;
import io.quorate.topic.GrowthWarning;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicReport;
import io.quorate.topic.TopicStep;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads the cluster for one call of {@link TopicReconciler}, and keeps all reads within the deadline of that call, if it has one.
 * How much it reads depends on its {@link Scope}.
 */
final class TopicReads {
    private enum Scope {
        /** For {@code observe}, {@code plan} and {@code apply}, which also report undeclared configs and colliding names. */
        COMPLETE,
        /**
         * A start-up check runs in every instance of every application, with the ACLs of that application. It therefore asks only for what
         * was declared, and lists topics only for patterns, owned names and rules for the whole cluster.
         */
        START_UP;

        /** Whether to read what only the changes of {@code changing} depend on. A start-up check does if its mode may make them. */
        boolean readsForChangesOf(Mode changing, Mode mode) {
            return this == COMPLETE || mode.compareTo(changing) >= 0;
        }
    }

    private static final Duration MAX_RESERVE = Duration.ofSeconds(2);
    /** How far a busy broker's metadata may be behind the controller's. No request tells how far it is. */
    private static final Duration METADATA_LAG = Duration.ofSeconds(5);

    private static final Duration METADATA_POLL = Duration.ofMillis(200);

    private final AdminCalls calls;
    private final FeatureContext context;
    private final Scope scope;
    private final Optional<Duration> timeout;
    private final long start;

    private TopicReads(AdminCalls calls, FeatureContext context, Scope scope, Optional<Duration> timeout) {
        this.calls = calls;
        this.context = context;
        this.scope = scope;
        this.timeout = timeout;
        this.start = context.time().nanos();
    }

    static TopicReads complete(FeatureContext context) {
        return new TopicReads(context.calls(), context, Scope.COMPLETE, Optional.empty());
    }

    static TopicReads atStartUp(AdminCalls calls, FeatureContext context) {
        return new TopicReads(calls, context, Scope.START_UP, Optional.empty());
    }

    /** Returns a copy with a deadline that counts from now. Each call gets at most a third of the limit, so that several attempts fit. */
    TopicReads within(Duration limit) {
        Duration callTimeout =
                Collections.min(List.of(calls.callTimeout(), limit.dividedBy(3).plusMillis(1)));
        return new TopicReads(
                new AdminCalls(calls.admin(), callTimeout).withQuotaWait(limit), context, scope, Optional.of(limit));
    }

    /** Whether the defaults of every broker are normally read. A start-up check avoids that, so that a frozen broker cannot hold it up. */
    boolean asksAllBrokers() {
        return scope == Scope.COMPLETE;
    }

    AdminCalls calls() {
        return remaining().map(calls::within).orElse(calls);
    }

    /** Shortens a wait so that its last poll still has time for a response. */
    Duration waitAtMost(Duration wanted) {
        return timeout.flatMap(limit ->
                        remaining().map(left -> left.minus(Collections.min(List.of(limit.dividedBy(5), MAX_RESERVE)))))
                .map(left -> left.isNegative() ? Duration.ZERO : Collections.min(List.of(left, wanted)))
                .orElse(wanted);
    }

    private Optional<Duration> remaining() {
        return timeout.map(limit -> limit.minusNanos(context.time().nanos() - start))
                .map(left -> left.isNegative() ? Duration.ZERO : left);
    }

    /**
     * Reads the topics, and compares them with the policies. What only some drifts need is read afterwards, if there is such a drift:
     * further configs and the features (in a start-up check), the defaults of each broker, and the groups that read a topic.
     */
    TopicReport report(TopicPolicies policies, Mode mode) {
        TopicReport report = validate(policies, state(policies));
        Set<String> risky = report.violations().stream()
                .filter(drift -> needsMoreToJudgeTheRisk(drift) || pinsElectionsOfOfflineTopic(drift, report.state()))
                .map(TopicDrift::topic)
                .collect(Collectors.toSet());
        // A start-up check has read only what was declared, so it reads again if a risk depends on more.
        TopicReport full =
                scope == Scope.COMPLETE || risky.isEmpty() ? report : validate(policies, state(policies, risky));
        TopicReport judged = full.violations().stream().anyMatch(drift -> needsBrokerDefaults(drift, mode))
                ? policies.validate(withBrokerDefaults(full.state()))
                : full;
        if (!scope.readsForChangesOf(Mode.RECONCILE_SAFE, mode)) {
            return withReaders(judged, mode);
        }
        ClusterState asked = new EditEvidenceReader(calls())
                .readInto(
                        judged.state(),
                        ReplicaDefaults.ofTopicsAtRisk(judged.state(), valuesToSet(judged)),
                        scope.readsForChangesOf(Mode.RECONCILE, mode)
                                ? growingTopicsThatMayBeCompacted(judged)
                                : List.of());
        boolean hasNoNews = asked.describedTopicDefaults().isEmpty()
                && asked.partitionsAtRiskByKey().isEmpty();
        return withReaders(hasNoNews ? judged : policies.validate(asked), mode);
    }

    /** The topics that lack partitions, and that inherit no compaction from the broker that described them, but may from another. */
    private static List<Topic> growingTopicsThatMayBeCompacted(TopicReport report) {
        return report.violations().stream()
                .filter(drift -> drift instanceof TopicDrift.TooFewPartitions && drift.isFixableOnline())
                .map(TopicDrift::topic)
                .filter(topic -> InheritedConfigs.mayInheritCompactionElsewhere(report.state(), topic))
                .flatMap(topic -> report.state().topic(topic).stream())
                .toList();
    }

    /** The values that would fix the config drifts, by topic. A change that is known to lose records needs no further evidence. */
    private static Map<String, Map<String, String>> valuesToSet(TopicReport report) {
        Map<String, Map<String, String>> values = new HashMap<>();
        for (TopicDrift drift : report.drifts()) {
            if (drift.severity() == TopicDrift.Severity.REMARK
                    || !drift.isFixableOnline()
                    || drift.risk() == Risk.DATA_LOSS) {
                continue;
            }
            if (drift instanceof TopicDrift.Config config) {
                values.computeIfAbsent(drift.topic(), _ -> new HashMap<>()).put(config.key(), config.declared());
            } else if (drift instanceof TopicDrift.Inherited pin) {
                values.computeIfAbsent(drift.topic(), _ -> new HashMap<>())
                        .put(pin.key(), pin.seen().value());
            }
        }
        return values;
    }

    /** Asks the brokers of each topic whose new values could delete records for their defaults, unless the state has their configs. */
    ClusterState withDescribedDefaults(ClusterState state, List<TopicStep> steps) {
        Map<String, Map<String, String>> values = new HashMap<>();
        for (TopicStep step : steps) {
            if (step instanceof TopicStep.AlterConfigs alteration) {
                values.put(step.topic(), alteration.set());
            }
        }
        return new EditEvidenceReader(calls())
                .readInto(state, ReplicaDefaults.ofTopicsAtRisk(state, values), List.of());
    }

    /** Adds the broker configs that topics inherit. Without DESCRIBE_CONFIGS on the cluster they stay unknown. */
    ClusterState withBrokerDefaults(ClusterState state) {
        return calls().configs().readBrokerValuesInto(state, InheritedConfigs.brokerKeys()::contains);
    }

    /**
     * Adds to the report the groups that read each topic with too few partitions. They need not be readable. At start-up no
     * consent depends on them, and reading them involves every broker, so that check looks only for Kafka Streams, if it may add partitions.
     */
    private TopicReport withReaders(TopicReport report, Mode mode) {
        List<TopicDrift> growing = report.drifts().stream()
                .filter(drift -> drift instanceof TopicDrift.TooFewPartitions && drift.isFixableOnline())
                .toList();
        if (growing.isEmpty() || !scope.readsForChangesOf(Mode.RECONCILE, mode)) {
            return report;
        }
        List<String> names = growing.stream().map(TopicDrift::topic).toList();
        Map<String, GrowthWarning> warnings = new HashMap<>();
        if (scope == Scope.START_UP) {
            streamsReaders(names)
                    .ifPresent(readers -> names.forEach(topic -> warnings.put(topic, readers.describeGrowth(topic))));
        } else {
            GroupStandings observed = GroupStandings.observe(calls, names);
            Observed<Map<String, ConsumerGroup>> groups = observed.groups();
            TopicReaders readers = new TopicReaders(groups, TopicReaders.topics(calls));
            List<Gap> gaps = GroupStandings.gapsThatMayHideReaders(groups);
            observed.of(names, groups.orElse(Map.of()).values())
                    .forEach((topic, standings) -> warnings.put(
                            topic, GrowthGroups.addStandings(readers.describeGrowth(topic), topic, standings, gaps)));
        }
        return new TopicReport(report.state(), report.drifts(), report.comparedTopics(), warnings);
    }

    /**
     * Reads the groups if Kafka Streams is in use. The call timeout is cut to a quarter, and all calls get a third of the time left, so that a slow group coordinator leaves a start-up
     * check time for the change itself.
     */
    Optional<TopicReaders> streamsReaders(Collection<String> topics) {
        return TopicReaders.ifStreamsIsUsed(
                new AdminCalls(
                                calls.admin(),
                                waitAtMost(calls.callTimeout()).dividedBy(4).plusMillis(1))
                        .within(calls().timeLeft().dividedBy(3)),
                topics);
    }

    /** A start-up check reads the configs of brokers only to remove an override, because applications rarely have the ACL for that. */
    private boolean needsBrokerDefaults(TopicDrift drift, Mode mode) {
        if (scope == Scope.START_UP) {
            return drift instanceof TopicDrift.UndeclaredOverride && scope.readsForChangesOf(Mode.RECONCILE, mode);
        }
        return drift instanceof TopicDrift.UndeclaredOverride
                || drift instanceof TopicDrift.TooFewPartitions
                || drift instanceof TopicDrift.Inherited
                || drift instanceof TopicDrift.Config;
    }

    /** Adding partitions is worse for a compacted topic, and changing min ISR depends on the ELR feature. */
    private static boolean needsMoreToJudgeTheRisk(TopicDrift drift) {
        return drift instanceof TopicDrift.TooFewPartitions
                || (drift instanceof TopicDrift.Config config && config.key().equals(ReplicaChoice.MIN_ISR));
    }

    /** The features show whether the cluster uses ZooKeeper, where such a pin needs no consent. */
    private static boolean pinsElectionsOfOfflineTopic(TopicDrift drift, ClusterState state) {
        return drift instanceof TopicDrift.Inherited inherited
                && inherited.key().equals(ControllerElections.CONFIG)
                && state.topic(drift.topic()).stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(Partition::isOffline);
    }

    /**
     * Compares a state with the policies, allowing for ongoing reassignments. These are listed only if the policies may concern replicas
     * and a replica is out of sync, as one that is being added is. If a drift may come from a reassignment that has just ended, the topics
     * are read again for up to {@link #METADATA_LAG}.
     */
    TopicReport validate(TopicPolicies policies, ClusterState state) {
        List<Topic> outOfSync = topicsWithOutOfSyncReplicas(state);
        if (outOfSync.isEmpty() || !declaresReplicas(policies)) {
            return policies.validate(state);
        }
        Observed<List<OngoingReassignment>> before = calls().replicas().observeReassignments(outOfSync);
        TopicReport report =
                policies.validate(state.toBuilder().reassignments(before).build());
        if (before.value().isEmpty() || report.drifts().stream().noneMatch(TopicReads::isAboutReplicas)) {
            return report;
        }
        // A move may have ended between the two reads, and the broker that describes the topic may not know that yet.
        Set<String> withConfigs = state.topicConfigs().orElse(Map.of()).keySet();
        Map<TopicPartition, OngoingReassignment> moves = new LinkedHashMap<>();
        before.orElse(List.of()).forEach(move -> moves.put(move.partition(), move));
        return policies.validate(Poller.every(METADATA_POLL, context.time())
                .timeout(waitAtMost(METADATA_LAG))
                .until(
                        "the end of a reassignment",
                        () -> withAccumulatedMoves(state(policies, withConfigs), moves),
                        again -> !mayBeStale(policies, again))
                .last());
    }

    /**
     * Lists the reassignments, adds them to {@code moves}, and returns the state with all of {@code moves}. Those of earlier listings are
     * kept, because a broker may still describe their old replicas.
     */
    private ClusterState withAccumulatedMoves(ClusterState state, Map<TopicPartition, OngoingReassignment> moves) {
        calls().replicas()
                .observeReassignments(state.topics().orElse(Map.of()).values())
                .orElse(List.of())
                .forEach(move -> moves.put(move.partition(), move));
        return state.toBuilder()
                .reassignments(Observed.present(List.copyOf(moves.values())))
                .build();
    }

    /** Whether a partition may show too many replicas only because its reassignment has just ended, and the description is older. */
    private static boolean mayBeStale(TopicPolicies policies, ClusterState state) {
        for (TopicDrift drift : policies.validate(state).drifts()) {
            Topic topic = state.topic(drift.topic()).orElse(null);
            if (topic != null
                    && drift instanceof TopicDrift.ReplicationFactor factor
                    && ReplicationFactorEvidence.unconfirmedPartitions(state, topic).stream()
                            .anyMatch(index -> topic.targetReplicationFactor(index) > factor.declared())) {
                return true;
            }
        }
        return false;
    }

    private static List<Topic> topicsWithOutOfSyncReplicas(ClusterState state) {
        return state.topics().orElse(Map.of()).values().stream()
                .filter(topic -> IntStream.range(0, topic.partitionCount())
                        .anyMatch(index -> topic.inSyncCount(index) < topic.replicationFactor(index)))
                .toList();
    }

    private static boolean declaresReplicas(TopicPolicies policies) {
        return isOpenEnded(policies)
                || policies.ruleSets().stream()
                        .anyMatch(rules -> rules.minReplicationFactor().isPresent()
                                || rules.minInSyncReplicas().isPresent()
                                || rules.wantsRacksSpanned())
                || policies.policies().stream()
                        .anyMatch(policy -> policy.replicationFactor().isPresent() || policy.isExact());
    }

    private static boolean isAboutReplicas(TopicDrift drift) {
        return drift instanceof TopicDrift.ReplicationFactor || drift instanceof TopicDrift.RuleBroken;
    }

    ClusterState state(TopicPolicies policies) {
        return state(policies, Set.of());
    }

    /** Reads the topics that the policies concern. The configs of the topics in {@code detailed} are read even if none is declared. */
    private ClusterState state(TopicPolicies policies, Set<String> detailed) {
        Set<String> names = new HashSet<>(policies.topics());
        policies.policies().forEach(policy -> names.addAll(policy.coPartitionedWith()));
        Set<String> keys = new HashSet<>(policies.configKeys());
        keys.addAll(ConfigRisk.contextKeys());
        ClusterObserver.Builder observer = observer(names, scope == Scope.COMPLETE || !detailed.isEmpty())
                .topics(policies::concerns)
                .topicConfigs(configsOf(policies).or(detailed::contains))
                .topicConfigKeys(keys);
        if (scope == Scope.START_UP && !isOpenEnded(policies)) {
            observer.withoutListing();
        }
        // Check for hidden topics only if patterns or rules for the whole cluster may apply to them. Such rules
        // concern any name, even the empty one.
        return (policies.concerns("") || hasPatterns(policies) ? observer : observer.withoutVisibilityCheck())
                .build()
                .observe();
    }

    /** Reads the topics of these steps as they are now. */
    ClusterState state(Collection<TopicStep> steps) {
        Set<String> keys = new HashSet<>();
        Set<String> withConfigs = new HashSet<>();
        for (TopicStep step : steps) {
            // The configs that matter to the step. Adding partitions is worse for a compacted topic,
            // and a replication factor must fit the min ISR.
            Set<String> own = switch (step) {
                case TopicStep.Create creation -> creation.configs().keySet();
                case TopicStep.AlterConfigs alteration -> alteration.before().keySet();
                case TopicStep.GrowPartitions _ -> Set.of("cleanup.policy");
                case TopicStep.ChangeReplicationFactor _ -> Set.of(ReplicaChoice.MIN_ISR);
            };
            keys.addAll(own);
            if (!own.isEmpty() || scope == Scope.COMPLETE) {
                withConfigs.add(step.topic());
            }
        }
        return observer(
                        steps.stream().map(TopicStep::topic).collect(Collectors.toSet()),
                        keys.contains(ReplicaChoice.MIN_ISR))
                .topicConfigs(withConfigs::contains)
                .topicConfigKeys(keys)
                .withoutListing()
                .build()
                .observe();
    }

    /** Adds the reassignments of these topics if they may have any, because a partition that is being moved lists old and new replicas. */
    ClusterState withReassignments(ClusterState state, Set<String> topics) {
        List<Topic> unsettled = topicsWithOutOfSyncReplicas(state).stream()
                .filter(topic -> topics.contains(topic.name()))
                .toList();
        return unsettled.isEmpty()
                ? state
                : state.toBuilder()
                        .reassignments(calls().replicas().observeReassignments(unsettled))
                        .build();
    }

    ClusterState state(Set<String> names) {
        return withReassignments(observer(names, false).withoutListing().build().observe(), names);
    }

    Predicate<String> configsOf(TopicPolicies policies) {
        return topic -> scope == Scope.COMPLETE || policies.needsConfigs(topic);
    }

    /** For each missing topic, the existing one that was probably meant. This lists all topics. */
    Map<String, String> nearestNames(TopicReport report) {
        return nearestNames(report.drifts().stream()
                .filter(TopicDrift.Missing.class::isInstance)
                .map(TopicDrift::topic)
                .toList());
    }

    Map<String, String> nearestNames(List<String> missing) {
        if (missing.isEmpty()) {
            return Map.of();
        }
        Set<String> existing = calls().topics().listNames().observed("topics").orElse(Set.of());
        Map<String, String> nearest = new HashMap<>();
        missing.forEach(name -> NearestName.find(name, existing).ifPresent(found -> nearest.put(name, found)));
        return nearest;
    }

    /** Whether the policies concern topics that they do not name: by rules for the whole cluster, patterns or owned names. */
    private static boolean isOpenEnded(TopicPolicies policies) {
        return policies.concerns("")
                || hasPatterns(policies)
                || !policies.owned().names().isEmpty();
    }

    private static boolean hasPatterns(TopicPolicies policies) {
        return policies.policies().stream().anyMatch(policy -> policy.topic().isEmpty());
    }

    private ClusterObserver.Builder observer(Set<String> names, boolean features) {
        Set<Section> sections = EnumSet.of(Section.TOPICS, Section.TOPIC_CONFIGS);
        if (features) {
            sections.add(Section.FEATURES);
        }
        ClusterObserver.Builder observer = new ClusterObserver.Builder(context)
                .callTimeout(calls.callTimeout())
                .sections(sections)
                .topicsByName(names);
        return remaining().map(observer::timeout).orElse(observer);
    }
}
