// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.ConfigType;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.config.TopicOverrides;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.InternalTopics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks three rules for {@link CutoverCheck}: topics have the same partition counts and the same configs in both clusters, and no
 * partition is offline or under min ISR.
 */
final class TopicCutoverRules {
    private static final String HEARTBEATS =
            "MirrorMaker prefixes a name that ends in heartbeats with the source's alias:"
                    + " point its clients at that name, and check it separately with TopicMapping.prefixedWith";

    /**
     * MirrorMaker's default {@code config.properties.exclude}. It overwrites or removes a copy's other configs, except those for which the
     * source reports a static broker value.
     */
    private static final Pattern NOT_SYNCED = Pattern.compile(
            ".*throttled.replicas|message.timestamp.(type|difference.max.ms)|unclean.leader.election.enable|min.insync.replicas");

    /** The topics that Quorate, hosted services and operators keep for the cluster that they are in, so that a new cluster gets its own. */
    private static final Pattern OF_VENDORS = Pattern.compile(
            "__(quorate_|amazon_msk_|confluent[._-]|redpanda[._]|strimzi[._-]|CruiseControl|KafkaCruiseControl).*");

    private final Cutover cutover;

    TopicCutoverRules(Cutover cutover) {
        this.cutover = cutover;
    }

    CutoverItem partitionsEqual() {
        CutoverRuleFindings findings = new CutoverRuleFindings(CutoverRule.PARTITIONS_EQUAL);
        ClusterState target = cutover.target().state();
        if (cutover.checkSourceTopics(findings)
                && findings.valueOrReportGaps("topics of the target", target.topics())
                        .isPresent()) {
            for (Topic topic : cutover.topics()) {
                String name = cutover.targetName(topic.name());
                Optional<Topic> copy = target.topic(name);
                if (copy.isEmpty()) {
                    findings.addViolation(
                            "topic " + topic.name(),
                            "topic " + name + " was not found at the target",
                            name.equals(topic.name()) && name.endsWith("heartbeats")
                                    ? HEARTBEATS
                                    : "Check MirrorMaker's topic filter, and that the principal may describe " + name);
                } else if (copy.get().partitionCount() != topic.partitionCount()) {
                    findings.addViolation(
                            "topic " + topic.name(),
                            Text.count(topic.partitionCount(), "partition") + " at the source, "
                                    + copy.get().partitionCount() + " at the target",
                            topic.partitionCount() > copy.get().partitionCount()
                                    ? "Let MirrorMaker add partitions (refresh.topics.interval.seconds)"
                                    : "Partitions cannot be removed: mirror " + topic.name()
                                            + " into a new topic, or keys will map to different partitions");
                }
            }
        }
        List<String> leftOut = heartbeatsLeftOut();
        leftOut.stream()
                .filter(name -> !belongsToMirror(name))
                .forEach(name -> findings.addUnverified(
                        "topic " + name,
                        "was not checked, because it is named like MirrorMaker's heartbeats, but it may be an application's",
                        "Select the other topics with topics(...), or use acceptUnknown. " + HEARTBEATS));
        List<String> underscored = underscoredTopicsLeftOut();
        underscored.stream()
                .filter(OF_VENDORS.asMatchPredicate().negate())
                .forEach(name -> findings.addUnverified(
                        "topic " + name,
                        "was not checked, and MirrorMaker does not copy it, because its name begins with __, but it may be an application's",
                        "Copy its records and move its groups yourself. Then, or if it is not needed, say which topics to check"
                                + " with topics(...), or use acceptUnknown"));
        return findings.toItem(
                Text.count(cutover.topics().size(), "topic") + " with "
                        + Text.count(cutover.partitions().size(), "partition")
                        + (leftOut.isEmpty() ? "" : "; left out as MirrorMaker's own: " + Text.list(leftOut))
                        + (underscored.isEmpty()
                                ? ""
                                : "; left out as a vendor's own: " + Text.list(underscored, underscored.size())),
                cutover.settings().accepted());
    }

    /** Returns the topics that the default selection leaves out for their leading underscores, although they are not Kafka's own. */
    private List<String> underscoredTopicsLeftOut() {
        return cutover.settings().topics().equals(CutoverCheck.DEFAULT_TOPICS)
                ? sourceTopics()
                        .filter(name -> InternalTopics.isHiddenByConvention(name) && !InternalTopics.contains(name))
                        .sorted()
                        .toList()
                : List.of();
    }

    private Stream<String> sourceTopics() {
        return cutover.source().state().topics().orElse(Map.of()).keySet().stream();
    }

    private List<String> heartbeatsLeftOut() {
        return cutover.settings().topics().equals(CutoverCheck.DEFAULT_TOPICS)
                ? sourceTopics()
                        .filter(name -> ("." + name).endsWith(".heartbeats"))
                        .sorted()
                        .toList()
                : List.of();
    }

    /** A mirror that wrote heartbeats has also left internal topics with the same alias. */
    private boolean belongsToMirror(String topic) {
        String alias = topic.contains(".") ? Pattern.quote(topic.substring(0, topic.indexOf('.'))) : ".*";
        return sourceTopics()
                .anyMatch(Pattern.compile("(mm2-.*\\." + alias + "|" + alias + "\\.checkpoints)\\.internal")
                        .asMatchPredicate());
    }

    CutoverItem configsEqual() {
        CutoverRuleFindings findings = new CutoverRuleFindings(CutoverRule.CONFIGS_EQUAL);
        if (cutover.checkSourceTopics(findings)) {
            var source = findings.valueOrReportGaps(
                    "topic configs of the source", cutover.source().state().topicConfigs());
            var target = findings.valueOrReportGaps(
                    "topic configs of the target", cutover.target().state().topicConfigs());
            if (source.isPresent() && target.isPresent()) {
                for (Topic topic : cutover.topics()) {
                    @Nullable ConfigSet sourceConfigs = source.get().get(topic.name());
                    @Nullable ConfigSet there = target.get().get(cutover.targetName(topic.name()));
                    if (sourceConfigs == null || there == null) {
                        findings.addUnverified(
                                "topic " + topic.name(),
                                "its configs could not be read at the "
                                        + (sourceConfigs == null ? "source" : "target"));
                    } else {
                        reportConfigDifferences(topic.name(), sourceConfigs, there, findings);
                    }
                }
            }
        }
        return findings.toItem(
                "all overrides of " + Text.count(cutover.topics().size(), "topic") + ", and the effective values of "
                        + CutoverCheck.COMPARED_CONFIGS.size() + " keys; not compared: "
                        + new TreeSet<>(cutover.settings().mayDiffer()),
                cutover.settings().accepted());
    }

    private void reportConfigDifferences(
            String topic, ConfigSet sourceConfigs, ConfigSet targetConfigs, CutoverRuleFindings findings) {
        Set<String> keys = new TreeSet<>(CutoverCheck.COMPARED_CONFIGS);
        keys.addAll(TopicOverrides.of(sourceConfigs).keySet());
        keys.addAll(TopicOverrides.of(targetConfigs).keySet());
        keys.removeAll(cutover.settings().mayDiffer());
        for (String key : keys) {
            Optional<String> sourceValue = sourceConfigs.value(key);
            Optional<String> targetValue = targetConfigs.value(key);
            if (sourceValue.isEmpty() && targetValue.isEmpty()) {
                // Neither cluster reports the key, so there is nothing to compare.
                continue;
            }
            if (sourceValue.isEmpty()
                    || targetValue.isEmpty()
                    || !ConfigType.same(key, sourceValue.get(), targetValue.get())) {
                findings.addViolation(
                        "topic " + topic,
                        key + " is " + sourceValue.orElse("not set") + " at the source and "
                                + targetValue.orElse("not set") + " at the target",
                        remedy(topic, key, sourceConfigs) + ", or list it in configsThatMayDiffer");
            }
        }
    }

    private String remedy(String topic, String key, ConfigSet sourceConfigs) {
        String copy = cutover.targetName(topic);
        if (sourceConfigs.value(key).isEmpty()) {
            return "Remove any override of " + key + " from " + copy + " at the target";
        }
        if (TopicOverrides.of(sourceConfigs).containsKey(key)
                || NOT_SYNCED.matcher(key).matches()) {
            return "Set " + key + " on " + copy + " at the target";
        }
        String value = "=" + sourceConfigs.value(key).orElseThrow();
        return "MirrorMaker may remove an override from the copy, so set "
                + InheritedConfigs.strongestBrokerKeyOf(key)
                        .map(name -> name + value + " on the target's brokers or ")
                        .orElse("")
                + key + value + " on " + topic + " at the source";
    }

    CutoverItem minIsrMet() {
        CutoverRuleFindings findings = new CutoverRuleFindings(CutoverRule.MIN_ISR_MET);
        int seen = reportUnderMinIsr("source", cutover.source().state(), findings)
                + reportUnderMinIsr("target", cutover.target().state(), findings);
        return findings.toItem(
                Text.count(seen, "topic") + " in both clusters, including internal topics",
                cutover.settings().accepted());
    }

    /** Adds a violation for each partition that is offline or under min ISR. Returns the number of topics that were examined. */
    private static int reportUnderMinIsr(String side, ClusterState state, CutoverRuleFindings findings) {
        Map<String, Topic> topics = findings.valueOrReportGaps("topics of the " + side, state.topics())
                .orElse(Map.of());
        state.topicVisibility()
                .gap()
                .or(state::replicaGap)
                .ifPresent(gap -> findings.addUnverified("topics of the " + side, gap.describe()));
        for (Topic topic : topics.values()) {
            OptionalInt minIsr = state.minInSyncReplicas(topic.name());
            if (minIsr.isEmpty()) {
                findings.addUnverified(
                        "topic " + topic.name(), "its min.insync.replicas could not be read at the " + side);
            } else {
                topic.partitions().stream()
                        .filter(one -> one.isOffline()
                                || (!one.replicas().isEmpty()
                                        && one.isr().size()
                                                < state.minIsr().required(topic, one.index(), minIsr.getAsInt())))
                        .forEach(one -> findings.addViolation(
                                topic.name() + "-" + one.index() + " at the " + side,
                                "leader " + one.leader() + ", ISR " + one.isr() + " of replicas " + one.replicas()
                                        + ", min.insync.replicas=" + minIsr.getAsInt(),
                                "Restart its offline brokers, or wait for its replicas to catch up"));
            }
        }
        return topics.size();
    }
}
