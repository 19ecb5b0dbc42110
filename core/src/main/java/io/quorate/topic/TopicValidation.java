// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.ConfigType;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.config.ThrottleKeys;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.topic.InternalTopics;
import io.quorate.internal.topic.StreamsApplications;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * Compares {@link TopicPolicies} with one {@link ClusterState} and collects the drifts, for {@link TopicPolicies#validate}. An instance
 * builds one report.
 */
final class TopicValidation {
    static final Subject REASSIGNMENTS = new Subject.Other("ongoing reassignments");

    private final TopicPolicies policies;
    private final ClusterState state;
    private final Map<String, Topic> observedTopics;
    private final Map<Subject, Gap> topicGaps = new HashMap<>();
    private final Map<Subject, Gap> configGaps = new HashMap<>();
    private final List<TopicDrift> drifts = new ArrayList<>();
    private int compared;

    TopicValidation(TopicPolicies policies, ClusterState state) {
        this.policies = policies;
        this.state = state;
        this.observedTopics = state.topics().orElse(Map.of());
        state.topics().gaps().forEach(gap -> topicGaps.put(gap.subject(), gap));
        state.topicConfigs().gaps().forEach(gap -> configGaps.put(gap.subject(), gap));
    }

    TopicReport report() {
        policies.clusterId().filter(id -> !id.equals(state.clusterId())).ifPresent(id -> {
            throw new IllegalArgumentException("Did not validate topics: the policies are for cluster " + id
                    + ", but this is cluster " + state.clusterId() + ". Check bootstrap.servers.");
        });
        if (state.topics().value().isEmpty()) {
            drifts.add(new TopicDrift.NotReadable(
                    "(all topics)", state.topics().gaps().getFirst(), TopicDrift.NotReadable.Scope.ALL_TOPICS));
            return new TopicReport(state, drifts, 0, Map.of());
        }
        Map<String, TopicPolicy> byName = policies.byName();
        // Metrics replace '.' with '_', so Kafka refuses to create a.b if a_b exists. Group the names by that form.
        Map<String, List<String>> topicsByMetricName =
                observedTopics.keySet().stream().collect(Collectors.groupingBy(TopicNames::folded));
        byName.forEach((name, policy) -> addDriftsIfNotObserved(
                policy, name, topicsByMetricName.getOrDefault(TopicNames.folded(name), List.of())));
        Map<PolicyScope, RuleCheck> rules = new LinkedHashMap<>();
        policies.scopes().forEach(scope -> rules.put(scope, new RuleCheck(scope.rules(), state)));
        for (Topic topic : observedTopics.values()) {
            compared++;
            TopicPolicy namedPolicy = byName.get(topic.name());
            if (namedPolicy != null) {
                compare(namedPolicy, topic);
            } else if (!topic.isInternal() && !InternalTopics.contains(topic.name())) {
                compareWithPatterns(topic);
            }
            rules.forEach((scope, check) -> {
                if (policies.hasRulesFor(scope, topic.name())) {
                    // If patterns govern the topic, one of them may itself declare what these rules forbid;
                    // withConflicts adds that to the remedy. A policy by name was checked against the rules when the
                    // policies were built.
                    check.check(topic, configs(topic))
                            .forEach(drift -> drifts.add(
                                    namedPolicy == null && !topic.isInternal()
                                            ? check.withConflicts(drift, policies)
                                            : drift));
                    if (scope.rules().needConfigs() && configs(topic).isEmpty()) {
                        drifts.add(new TopicDrift.NotReadable(topic.name(), configGap(topic.name())));
                    }
                }
            });
        }
        addRemainingTopicGaps();
        List<TopicDrift> distinct = List.copyOf(new LinkedHashSet<>(drifts));
        // Judge the config drifts again, because the risk of one may depend on the topic's other drifts.
        DriftRisks risks = new DriftRisks(state, distinct, Map.of());
        return new TopicReport(
                state, distinct.stream().map(risks::withRiskInContext).toList(), compared, Map.of());
    }

    private void compareWithPatterns(Topic topic) {
        List<TopicPolicy> applying = policies.applyingTo(topic.name());
        applying.forEach(policy -> compare(policy, topic));
        drifts.addAll(Contradictions.find(topic.name(), applying));
        if (applying.isEmpty()
                && policies.owned().owns(topic.name())
                && !InternalTopics.isHiddenByConvention(topic.name())) {
            // A Kafka Streams application creates and deletes its internal topics itself, so they are only remarks.
            drifts.add(new TopicDrift.Undeclared(
                    topic.name(),
                    StreamsApplications.isStreamsInternalTopic(topic.name())
                            ? TopicDrift.Severity.REMARK
                            : policies.undeclared()));
        }
    }

    /** Adds the drifts of a declared topic that was not observed. It is missing only if it is not known to be denied or unreadable. */
    private void addDriftsIfNotObserved(TopicPolicy policy, String name, List<String> collidingTopics) {
        if (observedTopics.containsKey(name)) {
            return;
        }
        Gap gap = topicGaps.remove(Gap.topicSubject(name));
        if (gap == null && state.topicVisibility().hiddenTopics().contains(name)) {
            gap = new Gap(
                    Gap.Category.DENIED,
                    Reason.of(
                            TopicAuthorizationException.class,
                            Gap.topicSubject(name),
                            "it exists, but this principal may not describe it"));
        }
        if (gap != null) {
            drifts.add(new TopicDrift.NotReadable(name, gap));
            return;
        }
        TopicPolicy toCreate = NewTopicPolicy.complete(policy, policies, state);
        drifts.add(new TopicDrift.Missing(toCreate, NewTopicPolicy.minReplicationFactor(policies, toCreate.subject())));
        drifts.addAll(CoPartitioning.checkNew(toCreate, policies, state));
        collidingTopics.forEach(existing -> drifts.add(new TopicDrift.NameCollision(name, existing)));
    }

    /** Reports the gaps that remain after those of declared topics were taken out. A rule or a pattern may apply to their topics. */
    private void addRemainingTopicGaps() {
        topicGaps
                .values()
                .forEach(gap -> drifts.add(new TopicDrift.NotReadable(
                        gap.subject().text(), gap, TopicDrift.NotReadable.Scope.SUBJECT_OF_GAP)));
    }

    private void compare(TopicPolicy policy, Topic topic) {
        policy.id()
                .filter(id -> !id.equals(topic.id()))
                .ifPresent(id -> drifts.add(new TopicDrift.Recreated(topic.name(), id, topic.id())));
        policy.partitions().ifPresent(range -> comparePartitions(policy, range, topic));
        drifts.addAll(CoPartitioning.check(policy, topic, policies, state));
        policy.replicationFactor().ifPresent(declared -> compareReplicationFactor(declared, topic));
        Optional<ConfigSet> configs = configs(topic);
        if (configs.isPresent()) {
            policy.configs()
                    .forEach((key, declared) -> compareConfig(
                            policy, topic, key, configs.get().values().get(key)));
            addUndeclaredOverrides(policy, topic, configs.get());
        } else if (!policy.configs().isEmpty() || policy.isExact()) {
            drifts.add(new TopicDrift.NotReadable(topic.name(), configGap(topic.name())));
        }
    }

    private void comparePartitions(TopicPolicy policy, PartitionRange range, Topic topic) {
        int count = topic.partitionCount();
        if (count < range.minimum()) {
            drifts.add(new TopicDrift.TooFewPartitions(topic.name(), range, count, growthRisk(policy, topic)));
        } else if (count > range.maximum()) {
            drifts.add(new TopicDrift.TooManyPartitions(topic.name(), range, count));
        }
    }

    /**
     * The risk of adding partitions, which sends a key's new records to another partition. It counts as DATA_LOSS if the topic is declared
     * as keyed, is compacted on any broker, or is co-partitioned.
     */
    private Risk growthRisk(TopicPolicy policy, Topic topic) {
        if (StreamsApplications.isStreamsInternalTopic(topic.name())) {
            return Risk.IMPOSSIBLE;
        }
        boolean compacted = configs(topic)
                .filter(new InheritedConfigs(state)::isCompactedOnAnyBroker)
                .isPresent();
        boolean coPartitioned = !CoPartitioning.partners(topic.name(), policies).isEmpty();
        return policy.isKeyed() || compacted || coPartitioned ? Risk.DATA_LOSS : Risk.ORDERING;
    }

    private void compareReplicationFactor(int declared, Topic topic) {
        Optional<Gap> replicaListsGap = topic.replicaGap();
        if (replicaListsGap.isPresent()) {
            drifts.add(new TopicDrift.NotReadable(topic.name(), replicaListsGap.get()));
            return;
        }
        // During a reassignment, a partition lists its old and new replicas together. If the reassignments could not be
        // read, that looks like too high a factor. So if one would explain every difference, report the factor as
        // unreadable instead of wrong.
        Optional<Gap> reassignmentsGap = state.reassignments().gaps().stream()
                .filter(gap -> gap.category() == Gap.Category.DENIED || gap.category() == Gap.Category.UNREACHABLE)
                .findFirst();
        boolean reassignmentMayExplain = reassignmentsGap.isPresent();
        TreeMap<Integer, Integer> partitionCountByFactor = new TreeMap<>();
        for (int index = 0; index < topic.partitionCount(); index++) {
            int factor = topic.targetReplicationFactor(index);
            partitionCountByFactor.merge(factor, 1, Integer::sum);
            // A reassignment can explain only extra replicas, and only while the partition is not fully in sync.
            reassignmentMayExplain &= factor == declared || (factor > declared && topic.inSyncCount(index) < factor);
        }
        if (partitionCountByFactor.size() == 1 && partitionCountByFactor.containsKey(declared)) {
            return;
        }
        drifts.add(
                reassignmentMayExplain
                        ? new TopicDrift.NotReadable(
                                topic.name(),
                                reassignmentsGap
                                        .orElseThrow()
                                        .about(REASSIGNMENTS)
                                        .reworded(cause -> "expected replication factor " + declared + ", found "
                                                + partitionCountByFactor.lastKey()
                                                + " replicas, which a reassignment would explain; " + cause))
                        : new TopicDrift.ReplicationFactor(topic.name(), declared, partitionCountByFactor));
    }

    private void compareConfig(TopicPolicy policy, Topic topic, String key, @Nullable ConfigValue value) {
        String declared = policy.configs().get(key);
        if (declared == null) {
            return;
        }
        if (value == null) {
            drifts.add(new TopicDrift.NotReadable(
                    topic.name(),
                    new Gap(
                            GapSubjects.configKeySubject(key, topic.name()),
                            Gap.Category.UNSUPPORTED,
                            "the brokers do not recognize this config"
                                    + TopicKeys.nearest(key)
                                            .map(near -> "; did you mean " + near + "?")
                                            .orElse(""))));
            return;
        }
        boolean differs = !ConfigType.same(key, declared, value.value());
        boolean inherited = value.source() != ConfigValue.Source.DYNAMIC_TOPIC;
        // The fix writes the config if it differs, or if it is inherited and the policy wants it set on the topic
        // (pinsDefaults). Writing min.insync.replicas makes the controller clear the topic's eligible leader replicas
        // (ELR), even if the effective value stays the same. If that is a risk now, report a Config drift that carries
        // it.
        Optional<ConfigRisk> elrRisk = differs || (inherited && policy.pinsDefaults())
                ? ConfigEffects.eligibleLeadersRisk(state, topic.name(), key)
                : Optional.empty();
        if (differs || elrRisk.isPresent()) {
            ConfigRisk risk = elrRisk.orElseGet(() -> ConfigRisk.of(topic, key, value.value(), declared));
            drifts.add(new TopicDrift.Config(topic.name(), key, declared, value, risk.risk(), risk.reason()));
        } else if (inherited) {
            drifts.add(new TopicDrift.Inherited(topic.name(), key, value, severity(policy.pinsDefaults())));
        }
    }

    private void addUndeclaredOverrides(TopicPolicy policy, Topic topic, ConfigSet configs) {
        // What another pattern declares for the topic is declared, too.
        Set<String> declared = new HashSet<>(policy.configs().keySet());
        policies.applyingTo(topic.name())
                .forEach(other -> declared.addAll(other.configs().keySet()));
        configs.values().entrySet().stream()
                .filter(entry -> entry.getValue().source() == ConfigValue.Source.DYNAMIC_TOPIC)
                // Reassignments set and remove the throttles, so they are never reported as undeclared overrides.
                .filter(entry -> !declared.contains(entry.getKey()) && !ThrottleKeys.OF_TOPICS.contains(entry.getKey()))
                .filter(entry -> !isUsualMinIsrOfNewTopic(topic, entry.getKey(), entry.getValue()))
                .sorted(Map.Entry.comparingByKey())
                .forEach(entry -> drifts.add(new TopicDrift.UndeclaredOverride(
                        topic.name(), entry.getKey(), entry.getValue().value(), severity(policy.isExact()))));
    }

    /**
     * Whether this is {@code min.insync.replicas=2} on a topic with at least three replicas, which Quorate may set undeclared when it
     * creates a topic. Such an override is no drift, whoever set it: otherwise a later run would report or remove Quorate's own choice.
     */
    private static boolean isUsualMinIsrOfNewTopic(Topic topic, String key, ConfigValue value) {
        return key.equals(TopicPolicy.MIN_INSYNC_REPLICAS)
                && ConfigType.same(key, value.value(), String.valueOf(NewTopicPolicy.USUAL_MIN_ISR))
                && topic.targetReplicationFactor(0) >= NewTopicPolicy.USUAL_REPLICAS;
    }

    private static TopicDrift.Severity severity(boolean violation) {
        return violation ? TopicDrift.Severity.VIOLATION : TopicDrift.Severity.REMARK;
    }

    private Optional<ConfigSet> configs(Topic topic) {
        return state.topicConfigs().value().map(all -> all.get(topic.name()));
    }

    /**
     * Returns why a topic's configs are absent. If no gap explains it, one broker knows the topic and another does not, which is transient.
     */
    private Gap configGap(String topic) {
        Gap gap = configGaps.get(Gap.topicConfigsSubject(topic));
        if (gap != null) {
            return gap;
        }
        return state.topicConfigs().value().isEmpty()
                ? state.topicConfigs().gaps().getFirst()
                : new Gap(Gap.topicConfigsSubject(topic), Gap.Category.VANISHED, "being created or deleted");
    }
}
