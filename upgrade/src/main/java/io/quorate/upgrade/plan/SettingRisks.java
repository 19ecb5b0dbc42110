// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.Claim;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Topic;
import io.quorate.internal.BrokerKeys;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.InheritedConfigs;
import io.quorate.internal.Tiering;
import io.quorate.internal.config.InheritedChange;
import io.quorate.internal.text.Text;
import io.quorate.topic.ConfigRisk;
import io.quorate.topic.Risk;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.version.ReleaseLine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Sorts the risks of a request's settings, as core judges them. Only a loss of records or replicas needs consent, because a rollback
 * undoes everything else. The others are warnings.
 */
final class SettingRisks {

    private static final String HIDDEN_TOPICS = "(hidden)";
    private static final ReleaseLine CAPS_MIN_ISR = new ReleaseLine(3, 7);
    private static final Set<String> COMPACTION_DELAYS = Set.of("delete.retention.ms", "min.compaction.lag.ms");

    private final UpgradeSurvey survey;
    private final ClusterState state;
    private final RestartedSettings settings;

    /** The topics of each sentence. */
    private final Map<String, Set<String>> losses = new LinkedHashMap<>();

    private final Map<String, Set<String>> others = new LinkedHashMap<>();
    private final Set<String> ofBrokers = new LinkedHashSet<>();

    SettingRisks(UpgradeSurvey survey, RestartedSettings settings) {
        this.survey = survey;
        this.state = survey.state();
        this.settings = settings;
        settings.inherited().forEach(change -> change.risks().forEach(risk -> sort(change, risk)));
        settings.retentionOfRollback().forEach(this::warnOfRollback);
        settings.brokers().forEach((node, broker) -> {
            Changes.keys(settings.change(node)).forEach(key -> own(node, broker, key));
            logDirs(node, broker);
            tiering(node, broker);
        });
    }

    /** The topics that a finding of {@code DATA_LOSS} names. */
    static Set<String> topics(PreflightFinding finding) {
        Set<String> topics = new TreeSet<>();
        finding.saw().forEach(line -> topics.addAll(PreflightFinding.topicsIn(line)));
        return topics;
    }

    /** The topics of each sentence that needs consent. */
    Map<String, Set<String>> losses() {
        return losses;
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>(ofBrokers);
        others.forEach((text, topics) -> warnings.add(text + " (" + Text.named("topic", topics) + ")"));
        return warnings;
    }

    private void sort(InheritedChange change, ConfigRisk risk) {
        if ((risk.risk() == Risk.SAFE && risk.warning().isEmpty()) || risk.isAssumed()) {
            return;
        }
        String text = "topics inherit " + change.key() + "=" + text(change.after()) + " instead of "
                + text(change.before()) + ": " + risk.warning().orElse(risk.reason())
                + (change.limitsRemoteSize()
                        ? ", including remote records, whose size is unknown (log.local.retention.bytes loses nothing)"
                        : "");
        if (risk.risk() == Risk.DATA_LOSS && losesRecords(change)) {
            add(onlyCompactsInternalState(change) ? others : losses, text, change);
        } else if (risk.risk() == Risk.DATA_LOSS
                && change.before().isPresent()
                && survey.oldestRecords().isComplete()) {
            add(others, text + "; no record is affected today", change);
        } else if (risk.risk() == Risk.AVAILABILITY && rejectsEveryWrite(change)) {
            add(others, text + ", or Kafka before 3.7 rejects every write with acks=all", change);
        } else {
            add(others, text, change);
        }
    }

    /** A rollback needs no consent to return to the previous values, because it must always be possible. */
    private void warnOfRollback(InheritedChange back) {
        if (back.before().isPresent()
                && back.after().isPresent()
                && hasRecords(back)
                && back.risks().stream().anyMatch(risk -> risk.risk() == Risk.DATA_LOSS)) {
            add(
                    others,
                    "a rollback returns to " + back.key() + "=" + text(back.after())
                            + ", and deletes the records that only the new value has kept",
                    back);
        }
    }

    private static void add(Map<String, Set<String>> sentences, String text, InheritedChange change) {
        sentences
                .computeIfAbsent(text, any -> new TreeSet<>())
                .add(change.isOfUnseenTopics() ? HIDDEN_TOPICS : change.topic().name());
    }

    /** Kafka's coordinators and Quorate's claims need only the latest record of each key in their topics. */
    private static boolean onlyCompactsInternalState(InheritedChange change) {
        return (change.topic().isInternal() || change.topic().name().equals(Claim.TOPIC))
                && COMPACTION_DELAYS.contains(change.key());
    }

    private static String text(Optional<ConfigValue> value) {
        return value.map(ConfigValue::value).orElse("an unknown value");
    }

    /** If the records were not read for the plan, the run reads them before its first stop. */
    private Optional<Instant> oldestRecord(InheritedChange change) {
        if (survey.oldestRecords().gaps().stream().anyMatch(gap -> gap.kind() == Gap.Kind.NOT_ASKED)) {
            return Optional.empty();
        }
        return change.isOfUnseenTopics() || survey.oldestRecords().value().isEmpty()
                ? Optional.of(Instant.EPOCH)
                : Optional.ofNullable(survey.oldestRecords()
                        .orElse(Map.of())
                        .get(change.topic().name()));
    }

    private boolean hasRecords(InheritedChange change) {
        return oldestRecord(change).isPresent();
    }

    private boolean losesRecords(InheritedChange change) {
        return oldestRecord(change)
                .filter(oldest -> change.losesRecords(
                        oldest,
                        state.observedAt(),
                        bytes -> change.isOfUnseenTopics()
                                || mayBeTiered(change.topic())
                                || mayExceed(change.topic(), bytes)))
                .isPresent();
    }

    private boolean mayBeTiered(Topic topic) {
        return state.topicConfigs().orElse(Map.of()).containsKey(topic.name())
                ? Tiering.isTiered(state, topic.name())
                : usesTiering();
    }

    private boolean usesTiering() {
        return settings.brokers().values().stream().anyMatch(broker -> Tiering.isEnabled(broker.before()));
    }

    private boolean mayExceed(Topic topic, long bytes) {
        List<LogDir> dirs = state.logDirs().orElse(Map.of()).values().stream()
                .flatMap(List::stream)
                .toList();
        return topic.partitions().stream()
                .anyMatch(partition -> dirs.stream()
                                .flatMapToLong(dir -> dir.size(topic.topicPartition(partition.index())).stream())
                                .max()
                                .orElse(Long.MAX_VALUE)
                        > bytes);
    }

    /** Before Kafka 3.7, {@code min.insync.replicas} is not capped at the number of replicas. */
    private boolean rejectsEveryWrite(InheritedChange change) {
        long wanted = change.numberAfter().orElse(0L);
        return survey.oldestRelease()
                        .filter(line -> !line.isAtLeast(CAPS_MIN_ISR))
                        .isPresent()
                && change.topic().partitions().stream()
                        .anyMatch(partition -> partition.targetReplicationFactor() < wanted);
    }

    /** {@link SettingChecks} reports the keys that Kafka does not know. */
    private void own(int node, RestartedSettings.Broker broker, String key) {
        if (!settings.isJudgeable(node, key)) {
            if (InheritedConfigs.topicKey(key).isPresent()
                    && BrokerKeys.hasVariable(settings.change(node).set().getOrDefault(key, ""))) {
                ofBrokers.add(key + " refers to a variable, so its effect on topics was not checked");
            }
            return;
        }
        Optional<String> from = broker.before().effective(key).map(ConfigValue::value);
        Optional<String> to = broker.after().effective(key).map(ConfigValue::value);
        boolean stays = BrokerSettings.same(from.orElse(""), to.orElse(""))
                && broker.after().effective(key).filter(ConfigValue::isHidden).isEmpty();
        if (!stays && BrokerKeys.isKnownToAnyRelease(key)) {
            ConfigRisk.ofBroker(key, from, to)
                    .forEach(risk -> ofBrokers.add(key + ": " + risk.warning().orElse(risk.reason())));
        }
    }

    /** Without tiered storage, a log starts at its first local record. When it is turned on again, all before that is deleted. */
    private void tiering(int node, RestartedSettings.Broker broker) {
        if (!Changes.keys(settings.change(node)).contains(Tiering.BROKER_KEY)) {
            return;
        }
        boolean wasEnabled = broker.isRead() ? Tiering.isEnabled(broker.before()) : usesTiering();
        if (Tiering.isEnabled(broker.after())) {
            if (!wasEnabled) {
                ofBrokers.add(
                        "a rollback turns tiered storage off, and loses the records that are only remote by then");
            }
        } else if (wasEnabled || !broker.isRead()) {
            String text = "without " + Tiering.BROKER_KEY + "=true, records that exist only in remote storage are lost";
            // A variable may stand for true.
            var sentences = settings.isJudgeable(node, Tiering.BROKER_KEY) ? losses : others;
            Stream.concat(
                            state.topics().orElse(Map.of()).values().stream()
                                    .filter(this::mayBeTiered)
                                    .filter(topic -> InheritedConfigs.hosts(topic, Set.of(node))
                                            .contains(node))
                                    .map(Topic::name),
                            InheritedConfigs.unseen(state).filter(gap -> wasEnabled).map(gap -> HIDDEN_TOPICS).stream())
                    .forEach(topic -> sentences
                            .computeIfAbsent(text, any -> new TreeSet<>())
                            .add(topic));
        }
    }

    /** A broker starts without a log dir that its file no longer names, and creates its replicas again, empty. */
    private void logDirs(int node, RestartedSettings.Broker broker) {
        Set<String> keys = Changes.keys(settings.change(node));
        if (!keys.contains("log.dirs") && !keys.contains("log.dir")) {
            return;
        }
        String dirs = broker.after()
                .strongest("log.dirs")
                .or(() -> broker.after().strongest("log.dir"))
                .map(ConfigValue::value)
                .orElse("/tmp/kafka-logs");
        List<LogDir> used = state.logDirs().orElse(Map.of()).get(node);
        if (used == null || BrokerKeys.hasVariable(dirs)) {
            ofBrokers.add("the log dirs of broker " + node + " could not be compared: it loses the replicas in any"
                    + " that " + dirs + " leaves out");
            return;
        }

        used.stream()
                .filter(dir -> !dir.topics().isEmpty())
                .filter(dir -> !PendingEdits.isAmong(dir.path(), List.of(dirs.split(",", -1))))
                .forEach(dir -> losses.put(
                        "broker " + node + " would no longer use " + dir.path() + ", and lose the replicas in it",
                        new TreeSet<>(dir.topics())));
    }
}
