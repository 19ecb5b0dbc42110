// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.Claim;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.config.Tiering;
import io.quorate.internal.risk.ConfigRisk;
import io.quorate.internal.risk.InheritedChange;
import io.quorate.internal.risk.LogFacts;
import io.quorate.internal.risk.RecordLoss;
import io.quorate.internal.text.Text;
import io.quorate.topic.Risk;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Sorts the risks of changed settings, as core's {@link ConfigRisk} judges them, into losses and warnings. Only a loss of records or
 * replicas needs consent, because a rollback undoes everything else. Without this class, a restart with a shorter retention, for example,
 * would delete records without consent.
 *
 * <p>During the preflight, {@link NextStartChecks} reports the losses as {@code DATA_LOSS}, and {@link ConfigChecks} reports the warnings
 * as part of {@code CONFIGS}. The constructor does the sorting.
 */
public final class SettingRisks {

    /** Stands, in a list of topics, for those that this client cannot see. */
    private static final String HIDDEN_TOPICS = "(hidden)";

    private static final ReleaseLine MIN_ISR_CAPPED_SINCE = new ReleaseLine(3, 7);
    private static final Set<String> COMPACTION_DELAYS = Set.of("delete.retention.ms", "min.compaction.lag.ms");

    private final UpgradeSurvey survey;
    private final ClusterState state;
    private final RestartedSettings settings;

    /** Maps the text of each loss to the topics that it affects. The warnings about topics are kept in the same way. */
    private final Map<Observation, Set<String>> losses = new LinkedHashMap<>();

    private final Map<String, Set<String>> topicWarnings = new LinkedHashMap<>();
    private final Set<String> brokerWarnings = new LinkedHashSet<>();

    SettingRisks(UpgradeSurvey survey, RestartedSettings settings) {
        this.survey = survey;
        this.state = survey.state();
        this.settings = settings;
        settings.inheritedChanges()
                .forEach(change -> change.risks().forEach(risk -> classifyInheritedRisk(change, risk)));
        settings.rollbackRetentionChanges().forEach(this::warnOfRollback);
        settings.brokers().forEach((node, broker) -> {
            Changes.keys(settings.changeFor(node)).forEach(key -> checkBrokerSetting(node, broker, key));
            checkLogDirs(node, broker);
            checkTieredStorage(node, broker);
        });
    }

    /** Returns the topics that the lines of a finding list at their end, as those of {@code DATA_LOSS} do. */
    public static Set<String> topicsNamedIn(PreflightFinding finding) {
        Set<String> topics = new TreeSet<>();
        finding.observations().stream()
                .filter(observation -> observation.type() == Observation.Type.RISK)
                .forEach(risk -> topics.addAll(risk.topics()));
        return topics;
    }

    /** Returns the text of each loss that needs consent, with the topics that it affects. */
    Map<Observation, Set<String>> losses() {
        return losses;
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>(brokerWarnings);
        topicWarnings.forEach((text, topics) -> warnings.add(text + " (" + Text.named("topic", topics) + ")"));
        return warnings;
    }

    /** Records one risk of a config that a topic inherits as a loss or as a warning. */
    private void classifyInheritedRisk(InheritedChange change, ConfigRisk risk) {
        // Skip what is safe, and a risk that is only assumed because the config is unknown.
        if ((risk.risk() == Risk.SAFE && risk.warning().isEmpty()) || risk.isAssumed()) {
            return;
        }
        String cause = "topics inherit " + change.key() + "=" + describeValue(change.after()) + " instead of "
                + describeValue(change.before());
        String explanation = risk.warning().orElse(risk.reason())
                + (change.limitsRemoteSize()
                        ? ", including remote records, whose size is unknown (log.local.retention.bytes loses nothing)"
                        : "");
        String text = cause + ": " + explanation;
        if (risk.risk() == Risk.DATA_LOSS
                && RecordLoss.judge(change, logOf(change), state.observedAt()).isPossible()) {
            // Existing records would be deleted. That needs consent, unless it is only compaction of internal state.
            if (onlyCompactsInternalState(change)) {
                addAffectedTopic(topicWarnings, text, change);
            } else {
                addAffectedTopic(losses, Observations.loss(cause, explanation), change);
            }
        } else if (risk.risk() == Risk.DATA_LOSS
                && change.before().isPresent()
                && survey.oldestRecords().isComplete()) {
            // The change could delete records, but the topic is known to have none that it affects.
            addAffectedTopic(topicWarnings, text + "; no record is affected today", change);
        } else if (risk.risk() == Risk.AVAILABILITY && rejectsEveryWrite(change)) {
            addAffectedTopic(topicWarnings, text + ", or Kafka before 3.7 rejects every write with acks=all", change);
        } else {
            addAffectedTopic(topicWarnings, text, change);
        }
    }

    /** Warns if a rollback may be unable to restore a value, because that would delete records by then. */
    private void warnOfRollback(InheritedChange rollbackChange) {
        if (rollbackChange.before().isPresent()
                && rollbackChange.after().isPresent()
                && rollbackChange.risksDataLoss()
                && !(logOf(rollbackChange).oldest() instanceof OldestRecord.Empty)) {
            addAffectedTopic(
                    topicWarnings,
                    "a rollback returns to " + rollbackChange.key() + "=" + describeValue(rollbackChange.after())
                            + " only if that deletes no records, or with consent",
                    rollbackChange);
        }
    }

    private static <K> void addAffectedTopic(Map<K, Set<String>> topicsByRisk, K risk, InheritedChange change) {
        topicsByRisk
                .computeIfAbsent(risk, _ -> new TreeSet<>())
                .add(
                        change.isOfUnobservedTopics()
                                ? HIDDEN_TOPICS
                                : change.topic().name());
    }

    /**
     * Whether the change only affects how soon a topic of Kafka's coordinators, or of Quorate's claims, is compacted. They need only the
     * latest record of each key.
     */
    private static boolean onlyCompactsInternalState(InheritedChange change) {
        return (change.topic().isInternal() || change.topic().name().equals(Claim.TOPIC))
                && COMPACTION_DELAYS.contains(change.key());
    }

    private static String describeValue(Optional<ConfigValue> value) {
        return value.map(ConfigValue::value).orElse("an unknown value");
    }

    /** A log counts as empty if the survey did not ask for records, because the run then reads them before its first stop. */
    private LogFacts logOf(InheritedChange change) {
        return survey.oldestRecords().gaps().stream().anyMatch(gap -> gap.category() == Gap.Category.NOT_ASKED)
                ? new LogFacts(new OldestRecord.Empty(), OptionalLong.empty(), false)
                : LogFacts.ofTopic(change, state, survey.oldestRecords().orElse(Map.of()), anyBrokerUsesTiering());
    }

    /** Whether the topic uses tiered storage. If its configs were not read, it may do so if any broker does. */
    private boolean mayBeTiered(Topic topic) {
        return state.topicConfigs().orElse(Map.of()).containsKey(topic.name())
                ? EffectiveConfigs.of(state, topic.name()).isTiered()
                : anyBrokerUsesTiering();
    }

    private boolean anyBrokerUsesTiering() {
        return settings.brokers().values().stream().anyMatch(broker -> Tiering.isEnabled(broker.before()));
    }

    /**
     * Whether a partition would have fewer replicas than the new {@code min.insync.replicas} while a node runs a release before 3.7. Such a
     * release does not cap the value at the number of replicas.
     */
    private boolean rejectsEveryWrite(InheritedChange change) {
        long newMinIsr = change.numberAfter().orElse(0L);
        return SurveyedNodes.oldestRelease(survey)
                        .filter(line -> !line.isAtLeast(MIN_ISR_CAPPED_SINCE))
                        .isPresent()
                && change.topic().partitions().stream()
                        .anyMatch(partition -> partition.targetReplicationFactor() < newMinIsr);
    }

    /** Warns of the risks that a changed key has for the broker itself. {@link SettingChecks} reports the keys that Kafka does not know. */
    private void checkBrokerSetting(int node, RestartedSettings.Broker broker, String key) {
        if (!settings.isJudgeable(node, key)) {
            if (InheritedConfigs.topicKeyOf(key).isPresent()
                    && BrokerKeys.hasVariable(settings.changeFor(node).set().getOrDefault(key, ""))) {
                brokerWarnings.add(key + " refers to a variable, so its effect on topics was not checked");
            }
            return;
        }
        Optional<String> from = broker.before().effectiveValue(key).map(ConfigValue::value);
        Optional<String> to = broker.after().effectiveValue(key).map(ConfigValue::value);
        boolean isUnchanged = BrokerSettings.isSameValue(from.orElse(""), to.orElse(""))
                && broker.after()
                        .effectiveValue(key)
                        .filter(ConfigValue::isHidden)
                        .isEmpty();
        if (!isUnchanged && BrokerKeys.isKnownToAnyRelease(key)) {
            ConfigRisk.ofBroker(key, from, to)
                    .forEach(risk ->
                            brokerWarnings.add(key + ": " + risk.warning().orElse(risk.reason())));
        }
    }

    /**
     * Judges a change of the broker's switch for tiered storage. Without tiered storage, a log starts at its first local record. When
     * tiered storage is turned on again, everything before that record is deleted.
     */
    private void checkTieredStorage(int node, RestartedSettings.Broker broker) {
        if (!Changes.keys(settings.changeFor(node)).contains(Tiering.BROKER_ENABLE_KEY)) {
            return;
        }
        boolean wasEnabled = broker.isRead() ? Tiering.isEnabled(broker.before()) : anyBrokerUsesTiering();
        if (Tiering.isEnabled(broker.after())) {
            // Turning it on loses nothing, but a rollback would turn it off again.
            if (!wasEnabled) {
                brokerWarnings.add(
                        "a rollback turns tiered storage off only if no topic uses it by then, or with consent");
            }
        } else if (wasEnabled || !broker.isRead()) {
            // It is turned off, or may be. The tiered topics on this broker lose their remote records.
            String text = "without " + Tiering.BROKER_ENABLE_KEY
                    + "=true, records that exist only in remote storage are lost";
            // A value that cannot be judged only warns, because a variable may stand for true.
            boolean isCertain = settings.isJudgeable(node, Tiering.BROKER_ENABLE_KEY);
            Stream.concat(
                            state.topics().orElse(Map.of()).values().stream()
                                    .filter(this::mayBeTiered)
                                    .filter(topic -> InheritedConfigs.replicaBrokers(topic, Set.of(node))
                                            .contains(node))
                                    .map(Topic::name),
                            InheritedConfigs.gapThatMayHideTopics(state)
                                    .filter(gap -> wasEnabled)
                                    .map(gap -> HIDDEN_TOPICS)
                                    .stream())
                    .forEach(topic -> (isCertain
                                    ? losses.computeIfAbsent(Observations.loss(text, ""), _ -> new TreeSet<>())
                                    : topicWarnings.computeIfAbsent(text, _ -> new TreeSet<>()))
                            .add(topic));
        }
    }

    /**
     * Records a loss for each log dir with replicas that the change drops. A broker starts without a log dir that its file no longer names,
     * and creates those replicas again, empty.
     */
    private void checkLogDirs(int node, RestartedSettings.Broker broker) {
        Set<String> keys = Changes.keys(settings.changeFor(node));
        if (!keys.contains("log.dirs") && !keys.contains("log.dir")) {
            return;
        }
        String newDirs = broker.after()
                .strongestValue("log.dirs")
                .or(() -> broker.after().strongestValue("log.dir"))
                .map(ConfigValue::value)
                .orElse("/tmp/kafka-logs");
        List<LogDir> currentDirs = state.logDirs().orElse(Map.of()).get(node);
        if (currentDirs == null || BrokerKeys.hasVariable(newDirs)) {
            brokerWarnings.add("the log dirs of broker " + node + " could not be compared: it loses the replicas in any"
                    + " that " + newDirs + " leaves out");
            return;
        }

        currentDirs.stream()
                .filter(dir -> !dir.topics().isEmpty())
                .filter(dir -> !PendingEdits.isConfiguredLogDir(dir.path(), List.of(newDirs.split(",", -1))))
                .forEach(dir -> losses.put(
                        Observations.loss(
                                "broker " + node + " would no longer use " + dir.path()
                                        + ", and lose the replicas in it",
                                ""),
                        new TreeSet<>(dir.topics())));
    }
}
