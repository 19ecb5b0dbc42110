// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.retention;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.error.ConsentRequiredException;
import io.quorate.internal.BrokerRelease;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.IgnoredDefaults;
import io.quorate.internal.InheritedConfigs;
import io.quorate.internal.RetentionReset;
import io.quorate.internal.Tiering;
import io.quorate.internal.config.InheritedChange;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Text;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Finds the brokers that would delete records which a partition's leader keeps, or reject records that it accepts. A broker whose configs were not read is not judged. */
public final class ReceiverRetention {
    private static final String TIME = "retention.ms";
    private static final String BATCH_SIZE = "max.message.bytes";
    private static final List<String> KEYS = List.of(TIME, "retention.bytes", "cleanup.policy", BATCH_SIZE);

    /** A {@link ClusterState} has these keys only where they are set. The defaults are those of every release since 2.5. */
    private static final Map<String, Optional<ConfigValue>> DEFAULTS = Map.of(
            "log.retention.hours",
            byDefault("168"),
            "log.retention.bytes",
            byDefault("-1"),
            "log.cleanup.policy",
            byDefault("delete"),
            "message.max.bytes",
            byDefault("1048588"));

    private final Map<Integer, BrokerSettings> brokers = new HashMap<>();
    private final Map<Integer, Map<String, ConfigValue>> inherited = new HashMap<>();
    private final Map<Integer, List<String>> values = new HashMap<>();
    private final Set<Integer> allowed;

    /** The brokers that may apply seven days instead of the longer time that they report. */
    private final Set<Integer> reset = new HashSet<>();

    /**
     * A setting by which a broker keeps less.
     *
     * @param reason follows the broker's name, and ends with the remedy
     * @param refuses whether it would delete a record that was seen, without consent
     */
    public record Difference(int broker, String reason, boolean refuses) {
        public String describe() {
            return Reasons.concat("Broker " + broker + ": ", reason);
        }
    }

    private record Suspect(Handover handover, InheritedChange change) {}

    private record Cause(int receiver, String key, Optional<String> kept, boolean isReset, boolean loses) {}

    /** The {@code allowed} brokers may delete records. */
    public ReceiverRetention(Map<Integer, BrokerSettings> read, Set<Integer> allowed) {
        this.allowed = allowed;
        read.forEach((node, settings) -> {
            BrokerSettings broker = settings.with(ConfigValue.Source.DEFAULT, DEFAULTS);
            Map<String, ConfigValue> defaults = broker.inherited();
            Map<String, Long> lost = RetentionReset.lost(broker);
            if (lost.containsKey(RetentionReset.RETENTION)
                    && !RetentionReset.hasShorterRetention(lost)
                    && RetentionReset.mayAffect(broker)) {
                reset.add(node);
            }
            brokers.put(node, broker);
            inherited.put(node, defaults);
            values.put(
                    node,
                    KEYS.stream()
                            .map(key ->
                                    Objects.requireNonNull(defaults.get(key)).value())
                            .toList());
        });
    }

    private static Optional<ConfigValue> byDefault(String value) {
        return Optional.of(new ConfigValue(value, ConfigValue.Source.DEFAULT));
    }

    /** Judges by the configs of a state. A plan can have a million moves, so they are not read if its brokers are alike. */
    public static List<Difference> of(
            ClusterState state,
            Supplier<Stream<Handover>> handovers,
            Set<Integer> allowed,
            Function<Set<TopicPartition>, Map<TopicPartition, Instant>> oldestRecords) {
        var brokers = new ReceiverRetention(BrokerSettings.byBroker(state), allowed);
        List<Difference> found = new ArrayList<>(
                ReceiverTiering.of(brokers.brokers, handovers, topic -> Tiering.isTiered(state, topic)));
        if (!brokers.isUniform()) {
            found.addAll(brokers.judge(
                    state, handovers.get(), topics -> state.topicConfigs().orElse(Map.of()), oldestRecords));
        }
        return found;
    }

    /** Warns of the receivers that do not use the cluster's dynamic defaults. The supplier is called only if any broker does not. */
    public static List<Difference> ignoringDefaults(ClusterState state, Supplier<Set<Integer>> receivers) {
        Map<Integer, List<String>> lacking = IgnoredDefaults.byBroker(state);
        if (!lacking.isEmpty()) {
            lacking.keySet().retainAll(receivers.get());
        }
        return lacking.entrySet().stream()
                .map(broker -> new Difference(
                        broker.getKey(),
                        "it does not use the cluster's dynamic " + Text.list(broker.getValue())
                                + ", so a run may stall, and its replicas have other settings. First "
                                + IgnoredDefaults.REMEDY + ".",
                        false))
                .toList();
    }

    /** Whether all brokers keep the same records. */
    public boolean isUniform() {
        return values.values().stream().distinct().count() <= 1 && (reset.isEmpty() || reset.equals(values.keySet()));
    }

    /** Asks each function at most once, and only about the partitions whose brokers differ. */
    public List<Difference> judge(
            ClusterState state,
            Stream<Handover> handovers,
            Function<Set<String>, Map<String, ConfigSet>> topicConfigs,
            Function<Set<TopicPartition>, Map<TopicPartition, Instant>> oldestRecords) {
        List<Handover> differing = handovers.filter(this::differs).toList();
        if (differing.isEmpty()) {
            return List.of();
        }
        Map<String, ConfigSet> configs = topicConfigs.apply(topics(differing.stream()));
        List<Suspect> suspects =
                differing.stream().flatMap(one -> suspects(one, state, configs)).toList();
        // A topic whose configs were not read may have its own retention.
        Set<TopicPartition> exposed = suspects.stream()
                .filter(one -> one.change().isRead() && !one.change().key().equals(BATCH_SIZE))
                .map(one -> one.handover().partition())
                .collect(Collectors.toSet());
        Map<TopicPartition, Instant> oldest = exposed.isEmpty() ? Map.of() : oldestRecords.apply(exposed);

        Map<Cause, List<Handover>> causes = new LinkedHashMap<>();
        for (Suspect suspect : suspects) {
            Handover handover = suspect.handover();
            InheritedChange change = suspect.change();
            Instant first = oldest.get(handover.partition());
            boolean isReset = change.key().equals(TIME) && resets(handover);
            // Some patch releases of these lines have the fix.
            boolean mayBeFixed = isReset
                    && BrokerRelease.mayRun(Objects.requireNonNull(brokers.get(handover.receiver())), "3.7", "3.8");
            boolean loses = first != null
                    && !mayBeFixed
                    && !change.key().equals(BATCH_SIZE)
                    && change.isRead()
                    && change.losesRecords(first, state.observedAt(), limit -> handover.bytes() > limit);
            Cause cause = new Cause(
                    handover.receiver(), change.key(), change.before().map(ConfigValue::value), isReset, loses);
            causes.computeIfAbsent(cause, any -> new ArrayList<>()).add(handover);
        }
        return causes.entrySet().stream()
                .map(one -> describe(one.getKey(), one.getValue()))
                .toList();
    }

    private boolean differs(Handover handover) {
        List<String> from = values.get(handover.leader());
        List<String> to = values.get(handover.receiver());
        return from != null && to != null && (!from.equals(to) || resets(handover));
    }

    /** Whether the receiver reports enough retention time, but only it may have lost that. */
    private boolean resets(Handover handover) {
        return reset.contains(handover.receiver())
                && !reset.contains(handover.leader())
                && time(handover.receiver()) >= time(handover.leader());
    }

    private long time(int node) {
        long millis = Long.parseLong(
                Objects.requireNonNull(values.get(node)).get(KEYS.indexOf(TIME)).strip());
        return millis < 0 ? Long.MAX_VALUE : millis;
    }

    private Stream<Suspect> suspects(Handover handover, ClusterState state, Map<String, ConfigSet> configs) {
        Topic topic = state.topic(handover.partition().topic()).orElseThrow();
        var own = Optional.ofNullable(configs.get(topic.name())).map(set -> InheritedChange.overrides(set.values()));
        Map<String, ConfigValue> received = new HashMap<>(Objects.requireNonNull(inherited.get(handover.receiver())));
        if (resets(handover)) {
            received.put(TIME, new ConfigValue(String.valueOf(RetentionReset.SEVEN_DAYS), ConfigValue.Source.DEFAULT));
        }
        var defaults = new InheritedChange.Defaults(Objects.requireNonNull(inherited.get(handover.leader())), received);
        return KEYS.stream()
                .flatMap(key -> InheritedChange.of(topic, own, defaults, key).stream())
                .filter(change -> change.risks().stream().anyMatch(risk -> risk.risk() != Risk.SAFE))
                .map(change -> new Suspect(handover, change));
    }

    private Difference describe(Cause cause, List<Handover> handovers) {
        int leader = handovers.get(0).leader();
        String strongest = InheritedConfigs.brokerKey(cause.key()).orElseThrow();
        Setting has = cause.isReset()
                ? new Setting(
                        strongest,
                        "a dynamic log setting, which resets its retention to seven days (" + RetentionReset.BUG + ")",
                        true)
                : setting(cause.receiver(), strongest);
        boolean rejects = cause.key().equals(BATCH_SIZE);
        Setting wanted = setting(leader, strongest);
        String kept = cause.kept().orElseThrow();
        String topics = Text.named("topic", topics(handovers.stream()));
        boolean refuses = cause.loses() && !allowed.contains(cause.receiver());
        // The leader's cluster default should also apply to a receiver that has no value of its own.
        String remedy = !cause.isReset()
                        && isFrom(ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT, leader, wanted)
                        && !isFrom(ConfigValue.Source.DYNAMIC_BROKER, cause.receiver(), has)
                ? "One of them does not use the cluster's default: " + IgnoredDefaults.REMEDY
                : "Set " + (has.key().equals(wanted.key()) ? wanted.text() : strongest + "=" + kept)
                        + (has.isDynamic()
                                ? " as its dynamic config, which overrides its file"
                                : " in its file and restart it");
        String reason = "with " + has.text() + (cause.loses() ? ", it would" : ", it may")
                + (rejects ? " reject" : " delete")
                + " records of " + topics
                + " that broker " + leader + (rejects ? " accepts" : " keeps") + " with " + wanted.text()
                + ". " + remedy
                + ", or set " + cause.key() + "=" + kept + " on each topic."
                + (refuses
                        ? " To accept the loss, add allowDataLossOn(Set.of(" + cause.receiver()
                                + ")) to the request or policy."
                        : "");
        return new Difference(
                cause.receiver(), refuses ? Reasons.typed(reason, ConsentRequiredException::new) : reason, refuses);
    }

    private record Setting(String key, String text, boolean isDynamic) {}

    private boolean isFrom(ConfigValue.Source source, int node, Setting setting) {
        return Objects.requireNonNull(brokers.get(node))
                .at(source, setting.key())
                .isPresent();
    }

    /** The synonym that applies, as the broker has it. */
    private Setting setting(int node, String brokerKey) {
        BrokerSettings broker = Objects.requireNonNull(brokers.get(node));
        return InheritedConfigs.synonyms(brokerKey).stream()
                .flatMap(key -> broker.strongest(key).stream()
                        .map(value -> new Setting(key, key + "=" + value.value(), broker.isDynamic(key))))
                .findFirst()
                .orElseThrow();
    }

    private static Set<String> topics(Stream<Handover> handovers) {
        return handovers.map(one -> one.partition().topic()).collect(Collectors.toCollection(TreeSet::new));
    }
}
