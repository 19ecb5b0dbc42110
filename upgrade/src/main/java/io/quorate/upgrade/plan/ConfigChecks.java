// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.ConfigSet;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.RetentionReset;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.internal.SettingTable;
import io.quorate.upgrade.version.internal.SettingTable.Of;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checks of configs: what the target will not start with, and what makes a restart worse than it need be. */
final class ConfigChecks {
    private static final int SLOW_BACKOFF_MILLIS = 500;
    private static final long DEFAULT_BACKOFF_MILLIS = 1000;
    private static final String MUST = "change before: ";
    private static final String SHOULD = "check before: ";
    private static final String AFTER = "after: ";

    /** An empty entry or a {@code *} beside a replica. Kafka ignores trailing commas. */
    private static final Pattern UNPARSABLE = Pattern.compile("(^|,),\\d|\\*,|,\\*");

    private final UpgradeSurvey survey;
    private final UpgradeRequest request;
    private final Map<Integer, NodeRole> roles;
    private final Map<Integer, ConfigChange> changes;
    private final RestartedSettings restarted;

    /** The same with the pending edits. What only they break is a warning. */
    private final RestartedSettings edited;

    ConfigChecks(UpgradeSurvey survey, UpgradeRequest request, RestartedSettings restarted, RestartedSettings edited) {
        this.edited = edited;
        this.survey = survey;
        this.request = request;
        this.restarted = restarted;
        this.roles = restarted.roles();
        this.changes = restarted.changes();
    }

    private ConfigChange change(int node) {
        return changes.getOrDefault(node, request.change());
    }

    void check(Findings findings, List<FinalizationStep> finalization) {
        elr(findings, finalization);
        configs(findings);
        shutdown(findings);
    }

    private Map<Integer, ConfigSet> brokers() {
        return survey.state().brokerConfigs().orElse(Map.of());
    }

    private void elr(Findings findings, List<FinalizationStep> finalization) {
        boolean planned = finalization.stream().anyMatch(step -> step.feature().equals(ReleaseTable.ELR_VERSION));
        if (!planned) {
            findings.passed(PreflightCheck.ELR, "eligible.leader.replicas.version is unchanged");
            return;
        }
        List<String> saw = new ArrayList<>(Findings.unseen(survey.state().clusterDefaults()));
        if (saw.isEmpty()
                && survey.state()
                        .clusterDefaults()
                        .value()
                        .flatMap(defaults -> defaults.value("min.insync.replicas"))
                        .isEmpty()) {
            saw.add("min.insync.replicas is not set cluster-wide, so the"
                    + " active controller would set it to its own value");
        }
        findings.failedIfAny(
                PreflightCheck.ELR,
                saw,
                "Set it first (quorate.configs() with"
                        + " ConfigUpdate.of(Configs.cluster()).set(\"min.insync.replicas\", ...)): a"
                        + " controller that lacks the brokers' static value lowers it for every topic.");
    }

    /** Lists what to change before the roll, then what to do or to expect after it. */
    private void configs(Findings findings) {
        List<String> breaking = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        List<String> defaults = new ArrayList<>();
        new TreeMap<>(survey.hosts()).forEach((node, host) -> host.configProblems().orElse(List.of()).stream()
                .filter(problem -> !Changes.keys(change(node)).contains(problem.key()))
                .forEach(problem -> breaking.add(MUST + "node " + node + ": " + problem.message())));
        new ListenerChecks(survey.state(), changes).found().forEach(text -> breaking.add(MUST + text));
        malformedThrottles().forEach(text -> breaking.add(MUST + text));
        List<String> refused = new EffectChecks(survey, request, restarted).breaking();
        refused.forEach(text -> breaking.add(MUST + text));
        EffectChecks effects = new EffectChecks(survey, request, edited);
        Stream.of(effects.breaking(), effects.warnings(), new SettingRisks(survey, edited).warnings())
                .flatMap(List::stream)
                .filter(text -> !refused.contains(text))
                .forEach(text -> warnings.add(SHOULD + text));
        request.target().map(KafkaVersion::line).or(survey::oldestRelease).ifPresent(to -> {
            ReleaseLine from = survey.oldestRelease().orElse(to);
            SettingChecks settings = new SettingChecks(survey, edited, from, to);
            List<String> requested = (edited.edits().isEmpty()
                            ? settings
                            : new SettingChecks(survey, restarted, from, to))
                    .found(SettingChecks.Kind.BREAKS);
            requested.forEach(text -> breaking.add(MUST + text));
            settings.found(SettingChecks.Kind.BREAKS).stream()
                    .filter(text -> !requested.contains(text))
                    .forEach(text -> warnings.add(SHOULD + text));
            settings.found(SettingChecks.Kind.DIFFERS).forEach(text -> warnings.add(SHOULD + text));
            if (!from.equals(to)) {
                uncheckedControllers().ifPresent(text -> warnings.add(SHOULD + text));
            }
            settings.found(SettingChecks.Kind.OBSOLETE).forEach(text -> warnings.add(AFTER + text));
            newDefaults("brokers", settings.defaultsInUse()).ifPresent(defaults::add);
            for (Of client : List.of(Of.PRODUCER, Of.CONSUMER, Of.ADMIN)) {
                newDefaults(
                                client.name().toLowerCase(Locale.ROOT) + " clients that you upgrade from " + from
                                        + " to " + to,
                                SettingTable.builtIn().changedDefaults(client, from, to))
                        .ifPresent(defaults::add);
            }
        });
        obsoletePins().ifPresent(defaults::add);
        Secrets.storedAsGiven(Changes.qualified(request).set()).ifPresent(text -> warnings.add(SHOULD + text));
        warnings.addAll(Findings.unseen(survey.state().brokerConfigs()));
        warnings.addAll(Findings.unseen(survey.state().topicConfigs()));
        List<String> all =
                Stream.of(breaking, warnings, defaults).flatMap(List::stream).toList();
        List<String> impossible = new ScopeChecks(request, roles).found();
        String remedy = Changes.qualified(request).set().isEmpty()
                ? "To change static node settings during the roll, use UpgradeRequest.Builder.change."
                : "Correct these settings, in the request's change(...) if they are static, and plan again.";
        if (!impossible.isEmpty()) {
            findings.impossible(
                    PreflightCheck.CONFIGS,
                    Stream.concat(impossible.stream(), all.stream()).toList(),
                    "Correct the request and plan again.");
        } else if (!breaking.isEmpty()) {
            findings.failed(PreflightCheck.CONFIGS, all, remedy);
        } else if (!warnings.isEmpty()) {
            findings.warning(PreflightCheck.CONFIGS, all, request.changesSettings() ? "" : remedy);
        } else {
            findings.passed(PreflightCheck.CONFIGS, all.toArray(String[]::new));
        }
    }

    /** Before 3.9, {@code configs()} cannot recognize a fixed release, and so keeps a pin. */
    private Optional<String> obsoletePins() {
        ReleaseLine fixed = new ReleaseLine(3, 9);
        boolean gainsFix = request.target()
                        .filter(to -> to.line().isAtLeast(fixed))
                        .isPresent()
                && survey.oldestRelease().filter(from -> !from.isAtLeast(fixed)).isPresent();
        List<String> keys = PinChange.KEYS.stream()
                .filter(key -> {
                    List<BrokerSettings> pinned = restarted.brokers().values().stream()
                            .map(RestartedSettings.Broker::after)
                            .filter(broker -> broker.isDynamic(key))
                            .toList();
                    return !pinned.isEmpty()
                            && pinned.stream().allMatch(broker -> PinChange.dynamic(broker, key)
                                    .equals(PinChange.inFile(broker, key)));
                })
                .toList();
        return gainsFix && !keys.isEmpty() && !survey.brokerSettings().isEmpty()
                ? Optional.of(AFTER + "once the upgrade is finalized, you can remove the pin of " + Text.and(keys)
                        + " with quorate.configs(), because the files have the same time. Until then, a rollback may need it ("
                        + RetentionReset.BUG + ")")
                : Optional.empty();
    }

    /** With ZooKeeper, Kafka stores lists such as {@code ,0:1} and {@code *,0:1}, but a starting broker fails to parse them. */
    private List<String> malformedThrottles() {
        List<String> found = new ArrayList<>();
        if (survey.era() == Era.ZOOKEEPER) {
            survey.state()
                    .topicConfigs()
                    .orElse(Map.of())
                    .forEach(
                            (topic, configs) -> Stream.of("leader", "follower")
                                    .map(side -> side + ".replication.throttled.replicas")
                                    .filter(key -> UNPARSABLE
                                            .matcher(configs.value(key).orElse(""))
                                            .find())
                                    .forEach(
                                            key -> found.add(
                                                    "topic " + topic + " has a malformed " + key
                                                            + ", with which brokers cannot start. Delete that config, for example with ThrottleJanitor")));
        }
        return found;
    }

    private static Optional<String> newDefaults(String who, Map<String, String> changes) {
        return changes.isEmpty()
                ? Optional.empty()
                : Optional.of(changes.entrySet().stream()
                        .map(change -> change.getKey() + " (" + change.getValue() + ")")
                        .collect(Collectors.joining(", ", AFTER + who + " get new defaults for ", "")));
    }

    /** A client of brokers cannot read the settings of dedicated controllers; only their lifecycle can. */
    private Optional<String> uncheckedControllers() {
        List<Integer> unchecked = survey.versions().keySet().stream()
                .filter(node -> survey.state().broker(node).isEmpty())
                .filter(node -> Optional.ofNullable(survey.hosts().get(node))
                        .flatMap(host -> host.configProblems().value())
                        .isEmpty())
                .sorted()
                .toList();
        return unchecked.isEmpty()
                ? Optional.empty()
                : Optional.of("the settings of controllers " + unchecked
                        + " cannot be read through the brokers. Check their files: the same"
                        + " limits apply, for example to metadata.log.segment.bytes");
    }

    /** A value that a broker reports is in force, unless the roll itself changes it. */
    private long number(int node, ConfigSet configs, String key, long otherwise) {
        String changed = change(node).set().get(key);
        String value = changed != null ? changed : configs.value(key).orElse(String.valueOf(otherwise));
        try {
            return Long.parseLong(value.trim());
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }

    private void shutdown(Findings findings) {
        TreeSet<Integer> uncontrolled = new TreeSet<>();
        TreeSet<Integer> slow = new TreeSet<>();
        TreeSet<Integer> raised = new TreeSet<>();
        brokers().forEach((node, configs) -> {
            if (configs.value("controlled.shutdown.enable").orElse("true").equals("false")) {
                uncontrolled.add(node);
            }
            long backoff = number(node, configs, "replica.fetch.backoff.ms", 0);
            if (backoff > DEFAULT_BACKOFF_MILLIS) {
                raised.add(node);
            } else if (backoff >= SLOW_BACKOFF_MILLIS) {
                slow.add(node);
            }
        });
        String advice = "Producers can stall for a second or two when leaders move. To shorten that, set it to"
                + " 50, and set retry.backoff.ms=20 and retry.backoff.max.ms=100 in producers.";
        if (!uncontrolled.isEmpty()) {
            findings.failed(
                    PreflightCheck.SHUTDOWN,
                    List.of("controlled.shutdown.enable=false on " + Text.named("broker", uncontrolled)),
                    "Leadership would move only after the broker has stopped. Remove the setting.");
        } else if (!raised.isEmpty()) {
            findings.warning(
                    PreflightCheck.SHUTDOWN,
                    List.of("replica.fetch.backoff.ms is above its default of 1000 on " + Text.named("broker", raised)),
                    advice);
        } else if (!slow.isEmpty()) {
            findings.note(
                    PreflightCheck.SHUTDOWN,
                    List.of("replica.fetch.backoff.ms is 500 or more (default 1000) on " + Text.named("broker", slow)),
                    advice);
        } else {
            findings.passed(PreflightCheck.SHUTDOWN);
        }
    }

    static OptionalInt maxLogDirs(UpgradeSurvey survey) {
        return survey.state().logDirs().orElse(Map.of()).values().stream()
                .mapToInt(List::size)
                .max();
    }
}
