// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.planning.DriftText;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds and describes all risks of each drift of a report, for validation, plans and their texts. {@link TopicDrift#risk()} holds only one
 * risk, and does not take the topic's other drifts into account.
 */
final class DriftRisks {
    private final ClusterState state;
    private final InheritedConfigs inherited;
    private final Map<String, GrowthWarning> growthWarnings;
    private final Map<TopicDrift, List<ConfigRisk>> configRisks = new HashMap<>();

    DriftRisks(TopicReport report) {
        this(report.state(), report.drifts(), report.growthWarnings());
    }

    DriftRisks(ClusterState state, List<TopicDrift> drifts, Map<String, GrowthWarning> growthWarnings) {
        this.state = state;
        this.inherited = new InheritedConfigs(state);
        this.growthWarnings = growthWarnings;
        // Judge without any consent, so that no edit counts as safe only because a risky one accompanies it.
        editsByTopic(drifts)
                .forEach((topic, edits) -> configRisks.putAll(effects(topic).judge(edits, risk -> false)));
    }

    /** Groups the config edits that would fix the drifts by topic. Skips topics that do not exist. */
    Map<String, List<ConfigEdit>> editsByTopic(List<TopicDrift> drifts) {
        return drifts.stream()
                .flatMap(drift -> ConfigEdit.of(drift).stream())
                .filter(edit -> state.topic(edit.drift().topic()).isPresent())
                .collect(Collectors.groupingBy(edit -> edit.drift().topic(), TreeMap::new, Collectors.toList()));
    }

    ConfigEffects effects(String topic) {
        return new ConfigEffects(state.topic(topic).orElseThrow(), state, inherited);
    }

    /** Gravest first. {@link Risk#SAFE} is never among others. */
    List<Risk> of(TopicDrift drift) {
        List<Risk> risks = new ArrayList<>();
        configRisks.getOrDefault(drift, List.of()).forEach(risk -> risks.add(risk.risk()));
        if (risks.isEmpty() || drift instanceof TopicDrift.Config) {
            risks.add(drift.risk());
        }
        if (drift instanceof TopicDrift.TooFewPartitions
                && drift.isFixableOnline()
                && (hasUnreadableConfigs(drift.topic()) || isCompacted(drift.topic()))) {
            risks.add(Risk.DATA_LOSS);
        }
        if (growthWarning(drift).mayMakeGroupsSkipRecords()) {
            risks.add(Risk.SKIPPED_RECORDS);
        }
        return gravestFirst(risks);
    }

    /**
     * Returns the risks that the edit for a config drift will have once each partition of its topic has this many replicas, all in sync. It
     * is not known which brokers will have them, so the present ones come first.
     */
    List<Risk> ofEditWithReplicas(TopicDrift drift, int replicas) {
        Topic topic = state.topic(drift.topic()).orElseThrow();
        Topic.Builder reassigned = Topic.builder(topic.name()).id(topic.id());
        for (Partition partition : topic.partitions()) {
            List<Integer> brokers = Stream.concat(partition.replicas().stream(), state.onlineBrokers().stream())
                    .distinct()
                    .limit(replicas)
                    .toList();
            reassigned.partition(Partition.builder(partition.index())
                    .leader(brokers.getFirst())
                    .replicas(brokers)
                    .isr(brokers)
                    .build());
        }
        return gravestFirst(new ConfigEffects(reassigned.build(), state, inherited)
                .judge(ConfigEdit.of(drift).stream().toList(), _ -> true).getOrDefault(drift, List.of()).stream()
                        .map(ConfigRisk::risk)
                        .toList());
    }

    /** What the fix does, as a phrase that follows "it". Not every fix that needs consent to DATA_LOSS deletes records. */
    String cost(TopicDrift drift, List<Risk> risks) {
        if (drift instanceof TopicDrift.TooFewPartitions && risks.contains(Risk.DATA_LOSS)) {
            return Risk.ORDERING.cost() + ", which separates the new records of a key from its old ones"
                    + (risks.contains(Risk.SKIPPED_RECORDS) ? ", and " + Risk.SKIPPED_RECORDS.cost() : "");
        }
        if (risks.contains(Risk.DATA_LOSS)
                && configRisks.getOrDefault(drift, List.of()).stream().anyMatch(ConfigRisk::isAssumed)) {
            return "changes a config whose effect Quorate does not know";
        }
        return risks.stream().map(Risk::cost).collect(Collectors.joining(" and "));
    }

    /** Returns the warnings about a config drift, each preceded by a semicolon; empty text if there are none. */
    String warnings(TopicDrift drift) {
        return configRisks.getOrDefault(drift, List.of()).stream()
                .filter(risk -> risk.warning().isPresent())
                .map(risk -> "; " + risk.reason())
                .collect(Collectors.joining());
    }

    private boolean isCompacted(String topic) {
        ConfigSet configs = state.topicConfigs().orElse(Map.of()).get(topic);
        return configs != null && inherited.isCompactedOnAnyBroker(configs);
    }

    private boolean hasUnreadableConfigs(String topic) {
        return !state.topicConfigs().orElse(Map.of()).containsKey(topic);
    }

    static List<Risk> gravestFirst(Collection<Risk> risks) {
        List<Risk> real = risks.stream()
                .filter(risk -> risk != Risk.SAFE)
                .distinct()
                .sorted(Comparator.comparing((Risk risk) -> risk != Risk.DATA_LOSS)
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        return real.isEmpty() ? List.of(Risk.SAFE) : real;
    }

    /** Returns a config drift with the gravest risk that it has in the context of the other drifts. Returns other drifts unchanged. */
    TopicDrift withRiskInContext(TopicDrift drift) {
        List<ConfigRisk> found = configRisks.get(drift);
        if (found == null || !(drift instanceof TopicDrift.Config config)) {
            return drift;
        }
        List<Risk> risks = gravestFirst(found.stream().map(ConfigRisk::risk).toList());
        String reason = found.stream().map(ConfigRisk::reason).collect(Collectors.joining("; "))
                + (risks.size() == 1 ? "" : "; it needs consent to " + names(risks));
        return new TopicDrift.Config(
                config.topic(), config.key(), config.declared(), config.seen(), risks.getFirst(), reason);
    }

    /** What the drift's own description lacks to explain its risks; empty text, or a clause that begins with a semicolon. */
    String detail(TopicDrift drift) {
        Optional<ConfigRisk> elr = drift instanceof TopicDrift.UndeclaredOverride override
                ? ConfigEffects.eligibleLeadersRisk(state, drift.topic(), override.key())
                : Optional.empty();
        return ownDetail(drift)
                + growthWarning(drift).text()
                + elr.map(risk -> "; " + risk.reason()).orElse("")
                + ConfigEdit.of(drift)
                        .filter(edit -> configRisks.containsKey(drift))
                        .map(edit -> effects(drift.topic()).describeDefaults(edit))
                        .orElse("");
    }

    GrowthWarning growthWarning(TopicDrift drift) {
        GrowthWarning groups = growthWarnings.getOrDefault(drift.topic(), GrowthWarning.NONE);
        return drift instanceof TopicDrift.TooFewPartitions && drift.isFixableOnline()
                ? new GrowthWarning(
                        "; " + DriftText.CONSUMERS_SKIP_RECORDS + groups.text(),
                        groups.streams(),
                        groups.stoppedGroups(),
                        groups.runningGroups(),
                        groups.unverified())
                : GrowthWarning.NONE;
    }

    private String ownDetail(TopicDrift drift) {
        if (drift instanceof TopicDrift.TooFewPartitions
                && drift.risk() == Risk.ORDERING
                && isCompacted(drift.topic())) {
            return "; the default cleanup.policy by broker is "
                    + inherited.brokersByDefaultValue(EffectiveConfigs.CLEANUP_POLICY);
        }
        if (drift instanceof TopicDrift.TooFewPartitions && hasUnreadableConfigs(drift.topic())) {
            return "; its cleanup.policy could not be read, so it may be compacted";
        }
        if (!(drift instanceof TopicDrift.UndeclaredOverride override) || !configRisks.containsKey(drift)) {
            return "";
        }
        return inherited
                .describeValueWithoutOverride(state.topic(drift.topic()).orElseThrow(), override.key())
                .map(value -> "; without it, the brokers' default " + value + " applies")
                .orElse(
                        of(drift).size() == 1
                                ? ""
                                : "; the default that would apply is unknown (reading it requires DESCRIBE_CONFIGS"
                                        + " on the cluster, and all brokers of the topic online)");
    }

    /** The drift's description with its {@link #detail}, and its risks if there are several. */
    String describe(TopicDrift drift) {
        List<Risk> risks = of(drift);
        return drift.describe() + detail(drift) + (risks.size() == 1 ? "" : "; the risks are " + names(risks));
    }

    static String names(List<Risk> risks) {
        return Text.and(risks);
    }
}
