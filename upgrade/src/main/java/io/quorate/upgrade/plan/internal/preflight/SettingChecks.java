// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.internal.SettingTable;
import io.quorate.upgrade.version.internal.SettingTable.Of;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the settings of brokers and topics against the target release: values outside its limits, keys that it ignores or does not know,
 * and changed defaults. It judges the settings as they will be after the roll's own changes.
 *
 * <p>{@link ConfigChecks} uses it during the preflight. For a plain restart, the oldest running release serves as the target. The
 * constructor runs the checks. Without them, a node could fail only after its upgrade. For example, {@code segment.bytes=1000000} on a
 * topic is refused from 4.1 on: a broker that finds it exits while it loads its logs.
 */
final class SettingChecks {
    private static final SettingTable TABLE = SettingTable.builtIn();
    private static final String TOPIC_TIMESTAMP_LIMIT = "message.timestamp.after.max.ms";
    private static final String BROKER_TIMESTAMP_LIMIT = "log." + TOPIC_TIMESTAMP_LIMIT;
    private static final String REPORTERS = "metric.reporters";
    private static final String OLD_TOKEN_KEY = "delegation.token.master.key";
    private static final String TOKEN_KEY = "delegation.token.secret.key";

    /** What a finding means for the upgrade. */
    enum Kind {
        /** A node will not start, or clients will fail. */
        BREAKS,
        /** May do harm; decide before the roll. */
        DIFFERS,
        /** Clean up after the roll. */
        OBSOLETE
    }

    private record Remark(Kind kind, String text) {}

    private final UpgradeSurvey survey;
    private final RestartedSettings settings;
    private final ReleaseLine from;
    private final ReleaseLine to;

    /**
     * The release that messages name for a limit or an unknown key: the target, or the newest release in the tables if the target is newer.
     */
    private final ReleaseLine releaseInTables;

    /** Maps each broker key whose default differs between the two releases to a description of that change. */
    private final Map<String, String> changedDefaults;

    private final Map<String, String> defaultsInUse = new TreeMap<>();

    /** Brokers are mostly configured alike, so each remark is made once, with the brokers that it is about. */
    private final Map<Remark, Set<Integer>> remarks = new LinkedHashMap<>();

    private final Map<String, Gap> gapsByRemark = new HashMap<>();

    private SettingChecks(UpgradeSurvey survey, RestartedSettings settings, ReleaseLine from, ReleaseLine to) {
        this.survey = survey;
        this.settings = settings;
        this.from = from;
        this.to = to;
        ReleaseLine newest =
                NewerRelease.newestKnownRelease(ReleaseTable.builtIn()).line();
        this.releaseInTables = to.isAtLeast(newest) ? newest : to;
        this.changedDefaults = TABLE.changedDefaults(Of.BROKER, from, to);
    }

    /** Runs the checks. Their order is that of the remarks. */
    static SettingChecks run(UpgradeSurvey survey, RestartedSettings settings, ReleaseLine from, ReleaseLine to) {
        SettingChecks checks = new SettingChecks(survey, settings, from, to);
        new TreeMap<>(survey.state().brokerConfigs().orElse(Map.of())).forEach(checks::checkBroker);
        new TreeMap<>(survey.state().topicConfigs().orElse(Map.of())).forEach(checks::checkTopic);
        checks.checkNewKeys();
        checks.checkControllers();
        checks.checkReliedOnTimestampLimit();
        return checks;
    }

    private void checkNewKeys() {
        settings.changes().values().stream()
                .flatMap(change -> change.set().keySet().stream())
                .distinct()
                .collect(Collectors.groupingBy(
                        key -> BrokerKeys.judge(key, to.major(), to.minor()), TreeMap::new, Collectors.toList()))
                .forEach(this::reportUnknownKeys);
    }

    private void checkControllers() {
        settings.changes().keySet().stream()
                .filter(node -> survey.state().broker(node).isEmpty())
                .forEach(this::checkController);
    }

    private void checkReliedOnTimestampLimit() {
        // If a broker relies on the changed default of the limit on timestamps, take it off the list of new defaults.
        // It gets remarks of its own instead, unless this is a downgrade.
        if (defaultsInUse.remove(BROKER_TIMESTAMP_LIMIT) != null && to.isAtLeast(from)) {
            checkFutureTimestamps();
        }
    }

    List<String> describeRemarks(Kind kind) {
        return remarks.entrySet().stream()
                .filter(remark -> remark.getKey().kind() == kind)
                .map(remark ->
                        describeBrokers(remark.getValue()) + remark.getKey().text())
                .toList();
    }

    /** Returns the gap that one of the {@link #describeRemarks remarks} reports, if it reports one. */
    Optional<Gap> gapOf(String remark) {
        return Optional.ofNullable(gapsByRemark.get(remark));
    }

    /** Returns the changed defaults that at least one broker relies on, because it does not set the key. */
    Map<String, String> defaultsInUse() {
        return defaultsInUse;
    }

    private static String describeBrokers(Set<Integer> brokers) {
        return switch (brokers.size()) {
            case 0 -> "";
            case 1 -> "broker " + brokers.iterator().next();
            default -> "each of brokers " + brokers;
        };
    }

    /** Records a remark. With brokers, the text continues a sentence that starts with their ids; without, it is a whole sentence. */
    private void addRemark(Kind kind, String text, Integer... brokers) {
        remarks.computeIfAbsent(new Remark(kind, text), _ -> new TreeSet<>()).addAll(List.of(brokers));
    }

    private ConfigChange changeFor(int nodeId) {
        return settings.changeFor(nodeId);
    }

    /** Checks the new values of a dedicated controller against the target's limits. Its current settings cannot be read. */
    private void checkController(int nodeId) {
        changeFor(nodeId)
                .set()
                .forEach((key, value) -> TABLE.unmetLimit(Of.BROKER, key, value, to)
                        .ifPresent(limit -> addRemark(
                                Kind.BREAKS,
                                "controller " + nodeId + " would get " + key + "=" + value + ", but " + releaseInTables
                                        + " requires " + limit)));
    }

    private void checkBroker(int nodeId, ConfigSet configs) {
        Map<String, String> planned = plannedValues(nodeId, configs);
        planned.forEach((key, value) -> {
            TABLE.unmetLimit(Of.BROKER, key, value, to)
                    .ifPresent(limit -> addRemark(
                            Kind.BREAKS,
                            (value.equals(changeFor(nodeId).set().get(key)) ? " would get " : " has ") + key + "="
                                    + value + ", but " + releaseInTables + " requires " + limit,
                            nodeId));
            if (isNewlyRemoved(Of.BROKER, key)) {
                reportRemovedBrokerKey(nodeId, key, planned);
            }
        });
        changedDefaults.forEach((key, values) -> {
            if (!planned.containsKey(key)) {
                defaultsInUse.put(key, values);
            }
        });
        OauthSettings oauth = new OauthSettings("", planned);
        oauth.findMissingClaims(from, to).forEach(text -> addRemark(Kind.BREAKS, text, nodeId));
        oauth.findUrlsToAllow(from, to).forEach(text -> addRemark(Kind.DIFFERS, text, nodeId));
        String reporters = planned.get(REPORTERS);
        // The newer release has JmxReporter as the default of this list, so a list that is set must name it. That does
        // not apply to a downgrade.
        if (reporters != null
                && !reporters.contains("JmxReporter")
                && changedDefaults.containsKey(REPORTERS)
                && to.isAtLeast(from)) {
            addRemark(
                    Kind.DIFFERS,
                    " has metric.reporters without org.apache.kafka.common.metrics.JmxReporter, so " + to
                            + " drops many metrics from JMX. Add it to the list",
                    nodeId);
        }
    }

    /** Returns the values that will be set on a broker after the roll, without defaults. Covers the keys that it reports or is given. */
    private Map<String, String> plannedValues(int nodeId, ConfigSet configs) {
        BrokerSettings after =
                Objects.requireNonNull(settings.brokers().get(nodeId)).after();
        Map<String, String> planned = new TreeMap<>();
        Stream.concat(configs.values().keySet().stream(), changeFor(nodeId).set().keySet().stream())
                .forEach(key -> after.strongestValue(key)
                        .filter(value -> value.source() != ConfigValue.Source.DEFAULT)
                        .ifPresent(value -> planned.put(key, value.value())));
        return planned;
    }

    /**
     * Reports a key that the target release has removed. It needs attention before the roll if the table notes an effect, and is otherwise
     * only obsolete. The old key for delegation tokens fails the check unless the new one is set, because tokens would be disabled.
     */
    private void reportRemovedBrokerKey(int nodeId, String key, Map<String, String> planned) {
        String ignored = " has " + key + ", which " + to + " ignores";
        boolean isOldTokenKey = key.equals(OLD_TOKEN_KEY);
        TABLE.note(Of.BROKER, key)
                .filter(effect -> !isOldTokenKey || !planned.containsKey(TOKEN_KEY))
                .ifPresentOrElse(
                        effect ->
                                addRemark(isOldTokenKey ? Kind.BREAKS : Kind.DIFFERS, ignored + ": " + effect, nodeId),
                        () -> addRemark(
                                Kind.OBSOLETE, ignored + ". Remove it once you no longer need to roll back", nodeId));
    }

    /**
     * Reports newly set keys that the target release does not know. A plugin has many keys, so they share a remark. Only a key that
     * resembles one of Kafka's gets its own, with that hint.
     */
    private void reportUnknownKeys(BrokerKeys.Verdict verdict, List<String> keys) {
        if (verdict == BrokerKeys.Verdict.KNOWN) {
            return;
        }
        Map<String, List<String>> byHint = keys.stream()
                .collect(Collectors.groupingBy(SettingChecks::closestKeyHint, LinkedHashMap::new, Collectors.toList()));
        byHint.forEach((hint, keysWithHint) -> {
            int count = keysWithHint.size();
            String sets = "the plan sets " + Text.and(keysWithHint) + ", which ";
            String unknown = sets + releaseInTables + " does not recognize";
            switch (verdict) {
                // A key of another release, or a near miss of one of Kafka's keys.
                case MISTAKE ->
                    addRemark(
                            Kind.BREAKS,
                            unknown + Text.plural(count, ", so it", ", so they") + " would have no effect" + hint);
                // The target is newer than the table, and may have added the key.
                case NO_DATA ->
                    addRemark(
                            Kind.DIFFERS,
                            sets + Text.plural(count, "was", "were") + " not checked: Quorate has no data for Kafka "
                                    + to + hint);
                // The key resembles none of Kafka's, so only a plugin can read it.
                default ->
                    addRemark(
                            Kind.DIFFERS,
                            unknown + Text.plural(count, ". It has", ". They have")
                                    + " no effect unless a plugin reads " + Text.plural(count, "it", "them"));
            }
        });
    }

    private static String closestKeyHint(String key) {
        return BrokerKeys.suggestNearestKey(key)
                .filter(near -> !near.equals(key))
                .map(near -> ". The closest known setting is " + near)
                .orElse("");
    }

    /** Checks the configs that are set on the topic itself. Inherited values are checked on the brokers. */
    private void checkTopic(String name, ConfigSet configs) {
        new TreeMap<>(configs.values()).forEach((key, current) -> {
            if (current.source() != ConfigValue.Source.DYNAMIC_TOPIC) {
                return;
            }
            TABLE.unmetLimit(Of.TOPIC, key, current.value(), to)
                    .ifPresent(limit -> addRemark(
                            Kind.BREAKS,
                            "topic " + name + " has " + key + "=" + current.value() + ": a broker on " + to
                                    + " exits when it loads that value. Set it to " + limit));
            // Such a key should go before the roll, because some releases refuse every change to a topic that has one
            // (KAFKA-19851).
            if (isNewlyRemoved(Of.TOPIC, key)) {
                addRemark(
                        Kind.DIFFERS,
                        "topic " + name + " has " + key + ", which " + to + " ignores" + noteSuffix(Of.TOPIC, key)
                                + ". Delete it");
            }
        });
    }

    /**
     * Warns of the new limit on timestamps in the future, the one changed default that makes brokers refuse records. Fails for each topic
     * that already has such records and no limit of its own.
     */
    private void checkFutureTimestamps() {
        addRemark(
                Kind.DIFFERS,
                BROKER_TIMESTAMP_LIMIT + " is not set on every broker, and its default changes in " + to
                        + noteSuffix(Of.BROKER, BROKER_TIMESTAMP_LIMIT) + ". To keep accepting them, set it to "
                        + Long.MAX_VALUE);
        Map<String, ConfigSet> topics = survey.state().topicConfigs().orElse(Map.of());
        for (String name : new TreeSet<>(survey.topicsAheadOfTheClock().orElse(Set.of()))) {
            boolean hasOwnLimit = Optional.ofNullable(topics.get(name))
                    .map(configs -> configs.values().get(TOPIC_TIMESTAMP_LIMIT))
                    .filter(limit -> limit.source() == ConfigValue.Source.DYNAMIC_TOPIC)
                    .isPresent();
            if (!hasOwnLimit) {
                addRemark(
                        Kind.BREAKS,
                        "topic " + name + " has records with timestamps more than an hour in the future, and " + to
                                + " rejects such records. Set the topic's " + TOPIC_TIMESTAMP_LIMIT);
            }
        }
        survey.topicsAheadOfTheClock().gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.NOT_ASKED)
                .forEach(gap -> {
                    String text = Observations.unread(gap).line();
                    gapsByRemark.put(text, gap);
                    addRemark(Kind.DIFFERS, text);
                });
    }

    /** Whether the key is removed in the target release, but not yet in the source release. */
    private boolean isNewlyRemoved(Of owner, String key) {
        return TABLE.isRemoved(owner, key, to) && !TABLE.isRemoved(owner, key, from);
    }

    private static String noteSuffix(Of owner, String key) {
        return TABLE.note(owner, key).map(what -> ": " + what).orElse("");
    }
}
