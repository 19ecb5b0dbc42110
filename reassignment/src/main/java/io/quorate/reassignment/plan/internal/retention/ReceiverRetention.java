// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.retention;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.OldestRecord;
import io.quorate.cluster.Topic;
import io.quorate.internal.bugs.IgnoredDefaults;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.config.Tiering;
import io.quorate.internal.risk.InheritedChange;
import io.quorate.internal.risk.LogFacts;
import io.quorate.internal.risk.RecordLoss;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.topic.Risk;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the brokers that would delete records which a partition's leader keeps, or reject records that it accepts. A topic without its own
 * value for a setting uses the default of each replica's broker, and these defaults can differ.
 *
 * <p>{@code ClusterReading} and {@code DurabilityPlanner} call {@link #findDifferences} for a finished plan. A run's {@code ReceiverGuard} calls
 * {@link #judge} with configs that it reads itself. A difference is only a warning, unless existing records would be deleted without the
 * user's consent, or that cannot be ruled out. A broker whose configs were not read is not judged.
 */
public final class ReceiverRetention {
    private static final String RETENTION_TIME_KEY = "retention.ms";
    private static final String BATCH_SIZE_KEY = "max.message.bytes";
    private static final List<String> COMPARED_KEYS =
            List.of(RETENTION_TIME_KEY, "retention.bytes", "cleanup.policy", BATCH_SIZE_KEY);

    /** A {@link ClusterState} has these keys only where they are set. The defaults are those of every release since 2.5. */
    private static final Map<String, Optional<ConfigValue>> KAFKA_DEFAULTS = Map.of(
            "log.retention.hours",
            defaultValue("168"),
            "log.retention.bytes",
            defaultValue("-1"),
            "log.cleanup.policy",
            defaultValue("delete"),
            "message.max.bytes",
            defaultValue("1048588"));

    private final Map<Integer, BrokerSettings> brokers = new HashMap<>();
    /** By node id, then by topic config key: the value that a topic inherits on that broker. */
    private final Map<Integer, Map<String, ConfigValue>> topicDefaultsByNode = new HashMap<>();
    /** Each broker's values of the {@link #COMPARED_KEYS}, in their order. */
    private final Map<Integer, List<String>> comparedValuesByNode = new HashMap<>();

    private final Set<Integer> dataLossAllowedOn;

    /**
     * The brokers that may apply a retention of seven days instead of the longer time that they report. On some releases, a dynamic log
     * config resets a retention that is set in hours or minutes ({@link RetentionReset}). This class calls that the <em>reset</em>.
     */
    private final Set<Integer> mayHaveResetRetention = new HashSet<>();

    /**
     * A setting of a receiver that puts records or a copy at risk.
     *
     * @param reason the text that follows the broker's name; it includes the remedy
     * @param refuses whether a plan or its first start must be refused, because existing records would or may be deleted without consent
     * @param inDoubt the partitions for which it refuses although the loss is not certain
     * @param kind the kind of the refusal
     */
    public record Difference(
            int broker, String reason, boolean refuses, Set<TopicPartition> inDoubt, Problem.Kind kind) {
        Difference(int broker, String reason, boolean refuses) {
            this(broker, reason, refuses, Set.of(), Problem.Kind.INVALID);
        }

        /** Whether existing records would certainly be deleted without consent. Only this stops a run that has begun. */
        public boolean isCertainLoss() {
            return refuses && inDoubt.isEmpty();
        }

        public String describe() {
            return "Broker " + broker + ": " + reason;
        }

        public PlanProblem toProblem() {
            return new PlanProblem.UnusableBroker(broker, reason, kind);
        }
    }

    /** A handover after which one inherited setting of the topic has a riskier value. */
    private record Suspect(Handover handover, InheritedChange change) {}

    /**
     * What the suspects that share one message have in common.
     *
     * @param key the topic config that differs
     * @param isReset whether it differs only because of the reset on the receiver
     */
    private record Cause(int receiver, String key, Optional<String> leaderValue, boolean isReset, RecordLoss loss) {}

    /** Compares these brokers. Those in {@code dataLossAllowedOn} may delete records, so their differences never refuse. */
    public ReceiverRetention(Map<Integer, BrokerSettings> settingsByNode, Set<Integer> dataLossAllowedOn) {
        this.dataLossAllowedOn = dataLossAllowedOn;
        settingsByNode.forEach((node, settings) -> {
            BrokerSettings broker = settings.withEdits(ConfigValue.Source.DEFAULT, KAFKA_DEFAULTS);
            Map<String, ConfigValue> defaults = broker.topicDefaults();
            Map<String, Long> lostTimes = RetentionReset.lostTimes(broker);
            // The reset would change the retention, the configured one is longer than seven days, and the broker's
            // release may have the bug.
            if (lostTimes.containsKey(RetentionReset.RETENTION_KEY)
                    && !RetentionReset.hasRetentionBelowSevenDays(lostTimes)
                    && RetentionReset.mayAffect(broker)) {
                mayHaveResetRetention.add(node);
            }
            brokers.put(node, broker);
            topicDefaultsByNode.put(node, defaults);
            comparedValuesByNode.put(
                    node,
                    COMPARED_KEYS.stream()
                            .map(key ->
                                    Objects.requireNonNull(defaults.get(key)).value())
                            .toList());
        });
    }

    private static Optional<ConfigValue> defaultValue(String value) {
        return Optional.of(new ConfigValue(value, ConfigValue.Source.DEFAULT));
    }

    /**
     * Returns the differences in tiered storage and in retention, by the configs of an observed state. The handovers are not read if all
     * brokers are alike, because a plan can have a million moves.
     */
    public static List<Difference> findDifferences(
            ClusterState state,
            Supplier<Stream<Handover>> handovers,
            Set<Integer> dataLossAllowedOn,
            Function<Set<TopicPartition>, Map<TopicPartition, OldestRecord>> oldestRecords) {
        var retention = new ReceiverRetention(BrokerSettings.byBroker(state), dataLossAllowedOn);
        List<Difference> found = new ArrayList<>(ReceiverTiering.findReceiversWithoutTiering(
                retention.brokers,
                handovers,
                topic -> EffectiveConfigs.of(state, topic).isTiered()));
        if (!retention.isUniform()) {
            found.addAll(retention.judge(
                    state, handovers.get(), topics -> state.topicConfigs().orElse(Map.of()), oldestRecords));
        }
        return found;
    }

    /**
     * Stands in for reading the oldest records in a plan from a snapshot. It reports no records, so each difference is a warning, and the
     * check before the start decides.
     */
    public static Map<TopicPartition, OldestRecord> leaveRecordsToStart(Set<TopicPartition> partitions) {
        return partitions.stream().collect(Collectors.toMap(name -> name, name -> new OldestRecord.Empty()));
    }

    /** Warns of receivers that do not use the cluster's dynamic defaults. The supplier is called only if there is such a broker. */
    public static List<Difference> findReceiversIgnoringDefaults(ClusterState state, Supplier<Set<Integer>> receivers) {
        Map<Integer, List<String>> ignoredKeysByNode = IgnoredDefaults.ignoredKeysByBroker(state);
        if (!ignoredKeysByNode.isEmpty()) {
            ignoredKeysByNode.keySet().retainAll(receivers.get());
        }
        return ignoredKeysByNode.entrySet().stream()
                .map(broker -> new Difference(
                        broker.getKey(),
                        "it does not use the cluster's dynamic " + Text.list(broker.getValue())
                                + ", so a run may stall, and its replicas have other settings. First "
                                + IgnoredDefaults.REMEDY + ".",
                        false))
                .toList();
    }

    /** Whether all brokers report the same values of the compared settings, and either all or none of them may have been reset. */
    public boolean isUniform() {
        return comparedValuesByNode.values().stream().distinct().count() <= 1
                && (mayHaveResetRetention.isEmpty() || mayHaveResetRetention.equals(comparedValuesByNode.keySet()));
    }

    /**
     * Returns the differences that matter for these handovers, one for each {@code Cause}. It calls {@code topicConfigs} and
     * {@code oldestRecords} at most once each, and only for handovers that pass step 1.
     *
     * <ol>
     *   <li>Keep the handovers whose two brokers have different defaults.
     *   <li>Find the suspects: settings that the topic does not override, and that are riskier on the receiver.
     *   <li>Read the time of the oldest record of these partitions, and decide whether records would be deleted now, or may be.
     * </ol>
     */
    public List<Difference> judge(
            ClusterState state,
            Stream<Handover> handovers,
            Function<Set<String>, Map<String, ConfigSet>> topicConfigs,
            Function<Set<TopicPartition>, Map<TopicPartition, OldestRecord>> oldestRecords) {
        List<Handover> differing = handovers.filter(this::hasDifferentSettings).toList();
        if (differing.isEmpty()) {
            return List.of();
        }
        Map<String, ConfigSet> configs = topicConfigs.apply(topicNames(differing.stream()));
        List<Suspect> suspects = differing.stream()
                .flatMap(one -> findSuspects(one, state, configs))
                .toList();
        Set<TopicPartition> partitionsAtRisk = suspects.stream()
                .filter(one -> one.change().risksDataLoss())
                .map(one -> one.handover().partition())
                .collect(Collectors.toSet());
        Map<TopicPartition, OldestRecord> oldest =
                partitionsAtRisk.isEmpty() ? Map.of() : oldestRecords.apply(partitionsAtRisk);

        Map<Cause, List<Handover>> causes = new LinkedHashMap<>();
        for (Suspect suspect : suspects) {
            Handover handover = suspect.handover();
            InheritedChange change = suspect.change();
            boolean isReset = change.key().equals(RETENTION_TIME_KEY) && onlyReceiverMayBeReset(handover);
            RecordLoss loss = judgeLoss(suspect, isReset, oldest, state.observedAt());
            Cause cause = new Cause(
                    handover.receiver(), change.key(), change.before().map(ConfigValue::value), isReset, loss);
            causes.computeIfAbsent(cause, _ -> new ArrayList<>()).add(handover);
        }
        return causes.entrySet().stream()
                .map(one -> describe(one.getKey(), one.getValue()))
                .toList();
    }

    private RecordLoss judgeLoss(
            Suspect suspect, boolean isReset, Map<TopicPartition, OldestRecord> oldest, Instant now) {
        Handover handover = suspect.handover();
        OldestRecord first = oldest.getOrDefault(handover.partition(), new OldestRecord.Unknown());
        var log = new LogFacts(
                // Records without a timestamp are as old as their segment file, which a new replica creates now.
                first instanceof OldestRecord.Untimed ? new OldestRecord.At(now) : first,
                handover.bytes() < 0 ? OptionalLong.empty() : OptionalLong.of(handover.bytes()),
                Tiering.isEnabled(Objects.requireNonNull(brokers.get(handover.leader()))));
        RecordLoss loss = RecordLoss.judge(suspect.change(), log, now);
        // Some patch releases of 3.7 and 3.8 have the fix for the reset.
        boolean mayBeFixed = isReset
                && BrokerRelease.mayRunLineBetween(
                        Objects.requireNonNull(brokers.get(handover.receiver())), "3.7", "3.8");
        return loss == RecordLoss.CERTAIN && mayBeFixed ? RecordLoss.RELEASE_UNKNOWN : loss;
    }

    private boolean hasDifferentSettings(Handover handover) {
        List<String> from = comparedValuesByNode.get(handover.leader());
        List<String> to = comparedValuesByNode.get(handover.receiver());
        return from != null && to != null && (!from.equals(to) || onlyReceiverMayBeReset(handover));
    }

    /** Whether the receiver reports at least the leader's retention time, but may have been reset to seven days while the leader was not. */
    private boolean onlyReceiverMayBeReset(Handover handover) {
        return mayHaveResetRetention.contains(handover.receiver())
                && !mayHaveResetRetention.contains(handover.leader())
                && retentionMillis(handover.receiver()) >= retentionMillis(handover.leader());
    }

    /** The retention time that the broker reports; {@code Long.MAX_VALUE} if it is unlimited. */
    private long retentionMillis(int node) {
        return EffectiveConfigs.asLimit(Long.parseLong(Objects.requireNonNull(comparedValuesByNode.get(node))
                .get(COMPARED_KEYS.indexOf(RETENTION_TIME_KEY))
                .strip()));
    }

    private Stream<Suspect> findSuspects(Handover handover, ClusterState state, Map<String, ConfigSet> configs) {
        Topic topic = state.topic(handover.partition().topic()).orElseThrow();
        var topicOverrides =
                Optional.ofNullable(configs.get(topic.name())).map(set -> InheritedChange.overrides(set.values()));
        Map<String, ConfigValue> receiverDefaults =
                new HashMap<>(Objects.requireNonNull(topicDefaultsByNode.get(handover.receiver())));
        if (onlyReceiverMayBeReset(handover)) {
            receiverDefaults.put(
                    RETENTION_TIME_KEY,
                    new ConfigValue(String.valueOf(RetentionReset.SEVEN_DAYS), ConfigValue.Source.DEFAULT));
        }
        var defaults = new InheritedChange.Defaults(
                Objects.requireNonNull(topicDefaultsByNode.get(handover.leader())), receiverDefaults);
        return COMPARED_KEYS.stream()
                .flatMap(key -> InheritedChange.findForKey(topic, topicOverrides, defaults, key).stream())
                .filter(change -> change.risks().stream().anyMatch(risk -> risk.risk() != Risk.SAFE))
                .map(change -> new Suspect(handover, change));
    }

    /** Writes the message for one cause. It compares the receiver with the leader of the first handover. */
    private Difference describe(Cause cause, List<Handover> handovers) {
        int leader = handovers.getFirst().leader();
        String brokerKey = InheritedConfigs.strongestBrokerKeyOf(cause.key()).orElseThrow();
        Setting receiverSetting = cause.isReset()
                ? new Setting(
                        brokerKey,
                        "a dynamic log setting, which resets its retention to seven days (" + RetentionReset.BUG + ")",
                        true)
                : effectiveSetting(cause.receiver(), brokerKey);
        boolean rejects = cause.key().equals(BATCH_SIZE_KEY);
        Setting leaderSetting = effectiveSetting(leader, brokerKey);
        String leaderValue = cause.leaderValue().orElseThrow();
        String topics = Text.named("topic", topicNames(handovers.stream()));
        boolean refuses = cause.loss().isPossible() && !dataLossAllowedOn.contains(cause.receiver());
        // If the leader has the setting as a dynamic cluster default and the receiver has no dynamic value of its own,
        // both should use that default, so one of them ignores it. Otherwise the receiver needs the leader's value.
        String remedy = !cause.isReset()
                        && isSetAt(ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT, leader, leaderSetting)
                        && !isSetAt(ConfigValue.Source.DYNAMIC_BROKER, cause.receiver(), receiverSetting)
                ? "One of them does not use the cluster's default: " + IgnoredDefaults.REMEDY
                : "Set "
                        + (receiverSetting.key().equals(leaderSetting.key())
                                ? leaderSetting.text()
                                : brokerKey + "=" + leaderValue)
                        + (receiverSetting.isDynamic()
                                ? " as its dynamic config, which overrides its file"
                                : " in its file and restart it");
        String reason =
                "with " + receiverSetting.text() + (cause.loss() == RecordLoss.CERTAIN ? ", it would" : ", it may")
                        + (rejects ? " reject" : " delete")
                        + " records of " + topics
                        + " that broker " + leader + (rejects ? " accepts" : " keeps") + " with " + leaderSetting.text()
                        + ". " + remedy
                        + ", or set " + cause.key() + "=" + leaderValue + " on each topic."
                        + (refuses
                                ? describeDoubt(cause.loss()) + " To accept the loss, add allowDataLossOn(Set.of("
                                        + cause.receiver() + ")) to the request or policy."
                                : "");
        Set<TopicPartition> inDoubt = refuses && cause.loss() != RecordLoss.CERTAIN
                ? handovers.stream().map(Handover::partition).collect(Collectors.toSet())
                : Set.of();
        return new Difference(cause.receiver(), reason, refuses, inDoubt, Problem.Kind.NEEDS_CONSENT);
    }

    private static String describeDoubt(RecordLoss loss) {
        return switch (loss) {
            case NONE, CERTAIN -> "";
            case AGE_UNKNOWN ->
                " The age of the records could not be read, so a loss cannot be ruled out; try again when their leaders answer.";
            case SIZE_UNKNOWN ->
                " The size of each partition could not be read, so a loss cannot be ruled out; try again when their leaders report their log dirs.";
            case CONFIGS_UNKNOWN ->
                " The configs of each topic could not be read, which needs DESCRIBE_CONFIGS on it, so a loss cannot be ruled out.";
            case RELEASE_UNKNOWN ->
                " Only some patch releases of its Kafka version have the fix, so a loss cannot be ruled out.";
        };
    }

    /** A broker config as messages show it; {@code text} is usually {@code key=value}. */
    private record Setting(String key, String text, boolean isDynamic) {}

    private boolean isSetAt(ConfigValue.Source source, int node, Setting setting) {
        return Objects.requireNonNull(brokers.get(node))
                .valueFrom(source, setting.key())
                .isPresent();
    }

    /** The synonym of the key that takes effect on the broker, such as {@code log.retention.hours}, with its value. */
    private Setting effectiveSetting(int node, String brokerKey) {
        BrokerSettings broker = Objects.requireNonNull(brokers.get(node));
        return InheritedConfigs.synonyms(brokerKey).stream()
                .flatMap(key -> broker.strongestValue(key).stream()
                        .map(value -> new Setting(key, key + "=" + value.value(), broker.isDynamic(key))))
                .findFirst()
                .orElseThrow();
    }

    private static Set<String> topicNames(Stream<Handover> handovers) {
        return handovers.map(one -> one.partition().topic()).collect(Collectors.toCollection(TreeSet::new));
    }
}
