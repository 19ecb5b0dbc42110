// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.ConfigSet;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.FinalizationStep;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.Observations;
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

/**
 * Makes the preflight findings {@code ELR}, {@code CONFIGS} and {@code SHUTDOWN}. {@link Preflight} calls it for every plan. Without it, a
 * bad setting would show only in the middle of the roll, when a node does not start or clients fail.
 *
 * <p>The {@code CONFIGS} finding is one list of things to do, most of which these classes find:
 *
 * <ul>
 *   <li>{@link ScopeChecks}: the request's changes do not fit the cluster's nodes and roles.
 *   <li>{@link ListenerChecks}: changed listeners share an address, or drop a listener that is in use.
 *   <li>{@link EffectChecks}: a changed setting is malformed, or would not have the intended effect.
 *   <li>{@link SettingRisks}: a changed setting has a risk. Only its warnings are listed here; {@link NextStartChecks} reports its losses.
 *   <li>{@link SettingChecks}: the target release rejects or ignores a setting, or changes its default.
 * </ul>
 */
public final class ConfigChecks {
    private static final int SLOW_BACKOFF_MILLIS = 500;
    private static final long DEFAULT_BACKOFF_MILLIS = 1000;

    /** Matches a list of throttled replicas with an empty entry, or with a {@code *} beside a replica. Kafka ignores trailing commas. */
    private static final Pattern MALFORMED_THROTTLE = Pattern.compile("(^|,),\\d|\\*,|,\\*");

    private final UpgradeSurvey survey;
    private final UpgradeRequest request;
    private final Map<Integer, NodeRole> roles;
    private final Map<Integer, ConfigChange> changes;

    /** The settings after the request's changes alone. */
    private final RestartedSettings requestedSettings;

    /**
     * The settings after the request's changes and the pending edits, which somebody has made to a broker's file since it started. In
     * {@code CONFIGS}, a problem that only a pending edit causes is just a warning.
     */
    private final RestartedSettings settingsWithEdits;

    ConfigChecks(
            UpgradeSurvey survey,
            UpgradeRequest request,
            RestartedSettings requestedSettings,
            RestartedSettings settingsWithEdits) {
        this.settingsWithEdits = settingsWithEdits;
        this.survey = survey;
        this.request = request;
        this.requestedSettings = requestedSettings;
        this.roles = requestedSettings.roles();
        this.changes = requestedSettings.changes();
    }

    private ConfigChange changeFor(int node) {
        return changes.getOrDefault(node, request.change());
    }

    void check(Findings findings, List<FinalizationStep> finalization) {
        checkElr(findings, finalization);
        checkConfigs(findings);
        checkShutdown(findings);
    }

    private Map<Integer, ConfigSet> brokerConfigs() {
        return survey.state().brokerConfigs().orElse(Map.of());
    }

    /** If the plan changes the feature level of eligible leader replicas (ELR), requires a cluster-wide {@code min.insync.replicas}. */
    private void checkElr(Findings findings, List<FinalizationStep> finalization) {
        boolean changesElrLevel =
                finalization.stream().anyMatch(step -> step.feature().equals(ReleaseTable.ELR_VERSION));
        if (!changesElrLevel) {
            findings.addPassed(PreflightCheck.ELR, "eligible.leader.replicas.version is unchanged");
            return;
        }
        List<Observation> problems =
                new ArrayList<>(Findings.describeGaps(survey.state().clusterDefaults()));
        if (problems.isEmpty()
                && survey.state()
                        .clusterDefaults()
                        .value()
                        .flatMap(defaults -> defaults.value("min.insync.replicas"))
                        .isEmpty()) {
            problems.add(Observations.plain("min.insync.replicas is not set cluster-wide, so the"
                    + " active controller would set it to its own value"));
        }
        findings.addFailedOrPassed(
                PreflightCheck.ELR,
                problems,
                "Set it first (quorate.configs() with"
                        + " ConfigUpdate.of(Configs.cluster()).set(\"min.insync.replicas\", ...)): a"
                        + " controller that lacks the brokers' static value lowers it for every topic.");
    }

    /**
     * Adds the {@code CONFIGS} finding. It lists what must change before the roll, then what to check, then what to do or to expect
     * afterwards. The worst entry decides its severity.
     */
    private void checkConfigs(Findings findings) {
        CheckEntries entries = new CheckEntries();
        addInvalidSettings(entries);
        addIneffectiveSettings(entries);
        // Compare the oldest running release with the target. A plain restart is checked against the running release.
        request.target()
                .map(KafkaVersion::line)
                .or(() -> SurveyedNodes.oldestRelease(survey))
                .ifPresent(to -> addProblemsWithRelease(entries, to));
        describeObsoletePins()
                .ifPresent(text -> entries.notes().add(Observations.of(Observation.Type.AFTER_RUN, text)));
        Secrets.pluginValuesWarning(Changes.allWithScopePrefixes(request).set())
                .ifPresent(text -> entries.warnings().add(Observations.of(Observation.Type.SHOULD_CHECK, text)));
        entries.warnings().addAll(Findings.describeGaps(survey.state().brokerConfigs()));
        entries.warnings().addAll(Findings.describeGaps(survey.state().topicConfigs()));
        addConfigsFinding(findings, entries);
    }

    private void addInvalidSettings(CheckEntries entries) {
        // A problem that the lifecycle found on a host does not count if the request changes that key.
        new TreeMap<>(survey.hosts())
                .forEach((node, host) -> host.configProblems().orElse(List.of()).stream()
                        .filter(problem -> !Changes.keys(changeFor(node)).contains(problem.key()))
                        .forEach(problem -> entries.failures()
                                .add(Observations.of(
                                        Observation.Type.MUST_CHANGE, "node " + node + ": " + problem.message()))));
        new ListenerChecks(survey.state(), changes)
                .problems()
                .forEach(text -> entries.failures().add(Observations.of(Observation.Type.MUST_CHANGE, text)));
        findMalformedThrottles()
                .forEach(text -> entries.failures().add(Observations.of(Observation.Type.MUST_CHANGE, text)));
    }

    /**
     * What a check finds without and with the pending edits.
     *
     * @param failuresOfRequest the failures with {@link #requestedSettings}, which fail {@code CONFIGS}
     * @param problemsWithEdits the problems with {@link #settingsWithEdits}; those that are not also failures of the request are warnings
     */
    private record SettingProblems(List<String> failuresOfRequest, List<String> problemsWithEdits) {
        void addTo(CheckEntries entries) {
            failuresOfRequest.forEach(
                    text -> entries.failures().add(Observations.of(Observation.Type.MUST_CHANGE, text)));
            problemsWithEdits.stream()
                    .filter(text -> !failuresOfRequest.contains(text))
                    .forEach(text -> entries.warnings().add(Observations.of(Observation.Type.SHOULD_CHECK, text)));
        }
    }

    private void addIneffectiveSettings(CheckEntries entries) {
        List<String> failuresOfRequest =
                EffectChecks.run(survey, request, requestedSettings).failures();
        EffectChecks effects = EffectChecks.run(survey, request, settingsWithEdits);
        List<String> problemsWithEdits = Stream.of(
                        effects.failures(), effects.warnings(), new SettingRisks(survey, settingsWithEdits).warnings())
                .flatMap(List::stream)
                .toList();
        new SettingProblems(failuresOfRequest, problemsWithEdits).addTo(entries);
    }

    private void addProblemsWithRelease(CheckEntries entries, ReleaseLine to) {
        ReleaseLine from = SurveyedNodes.oldestRelease(survey).orElse(to);
        SettingChecks releaseChecks = SettingChecks.run(survey, settingsWithEdits, from, to);
        SettingChecks checksOfRequest = settingsWithEdits.pendingEdits().isEmpty()
                ? releaseChecks
                : SettingChecks.run(survey, requestedSettings, from, to);
        new SettingProblems(
                        checksOfRequest.describeRemarks(SettingChecks.Kind.BREAKS),
                        releaseChecks.describeRemarks(SettingChecks.Kind.BREAKS))
                .addTo(entries);
        releaseChecks.describeRemarks(SettingChecks.Kind.DIFFERS).forEach(text -> {
            Observation remark = Observations.of(Observation.Type.SHOULD_CHECK, text);
            entries.warnings()
                    .add(releaseChecks.gapOf(text).map(remark::causedBy).orElse(remark));
        });
        if (!from.equals(to)) {
            describeUncheckedControllers()
                    .ifPresent(text -> entries.warnings().add(Observations.of(Observation.Type.SHOULD_CHECK, text)));
        }
        releaseChecks
                .describeRemarks(SettingChecks.Kind.OBSOLETE)
                .forEach(text -> entries.warnings().add(Observations.of(Observation.Type.AFTER_RUN, text)));
        describeNewDefaults("brokers", releaseChecks.defaultsInUse())
                .ifPresent(text -> entries.notes().add(Observations.of(Observation.Type.AFTER_RUN, text)));
        for (Of client : List.of(Of.PRODUCER, Of.CONSUMER, Of.ADMIN)) {
            describeNewDefaults(
                            client.name().toLowerCase(Locale.ROOT) + " clients that you upgrade from " + from + " to "
                                    + to,
                            SettingTable.builtIn().changedDefaults(client, from, to))
                    .ifPresent(text -> entries.notes().add(Observations.of(Observation.Type.AFTER_RUN, text)));
        }
    }

    private void addConfigsFinding(Findings findings, CheckEntries entries) {
        List<Observation> allEntries = entries.mostSevereFirst();
        List<String> scopeProblems = new ScopeChecks(request, roles).problems();
        String remedy = Changes.allWithScopePrefixes(request).set().isEmpty()
                ? "To change static node settings during the roll, use UpgradeRequest.Builder.change."
                : "Correct these settings, in the request's change(...) if they are static, and plan again.";
        if (!scopeProblems.isEmpty()) {
            // A request that does not fit the cluster's nodes cannot be overridden.
            findings.addImpossible(
                    PreflightCheck.CONFIGS,
                    Stream.concat(scopeProblems.stream().map(Observations::plain), allEntries.stream())
                            .toList(),
                    "Correct the request and plan again.");
        } else if (!entries.failures().isEmpty()) {
            findings.addFailed(PreflightCheck.CONFIGS, allEntries, remedy);
        } else if (!entries.warnings().isEmpty()) {
            findings.addWarning(PreflightCheck.CONFIGS, allEntries, request.changesSettings() ? "" : remedy);
        } else {
            findings.addNote(PreflightCheck.CONFIGS, allEntries, "");
        }
    }

    /**
     * Advises removing the pins, the dynamic retention and roll times that repeat those in the files (see {@link PinChange}), if the
     * upgrade reaches Kafka 3.9 or later from an older release. Before 3.9, {@code quorate.configs()} cannot tell whether a broker has the
     * fix for the bug that resets these times to seven days ({@link RetentionReset}), so it keeps a pin.
     */
    private Optional<String> describeObsoletePins() {
        ReleaseLine firstFixedLine = new ReleaseLine(3, 9);
        boolean gainsFix = request.target()
                        .filter(to -> to.line().isAtLeast(firstFixedLine))
                        .isPresent()
                && SurveyedNodes.oldestRelease(survey)
                        .filter(from -> !from.isAtLeast(firstFixedLine))
                        .isPresent();
        // A key is pinned if some broker has a dynamic value, and each such value equals the time in that broker's
        // file.
        List<String> pinnedKeys = PinChange.KEYS.stream()
                .filter(key -> {
                    List<BrokerSettings> pinned = requestedSettings.brokers().values().stream()
                            .map(RestartedSettings.Broker::after)
                            .filter(broker -> broker.isDynamic(key))
                            .toList();
                    return !pinned.isEmpty()
                            && pinned.stream()
                                    .allMatch(broker -> PinChange.dynamicMillis(broker, key)
                                            .equals(PinChange.millisInFile(broker, key)));
                })
                .toList();
        // The files' times are known only if the survey has read the brokers' settings with their synonyms.
        return gainsFix && !pinnedKeys.isEmpty() && !survey.brokerSettings().isEmpty()
                ? Optional.of("once the upgrade is finalized, you can remove the pin of " + Text.and(pinnedKeys)
                        + " with quorate.configs(), because the files have the same time. Until then, a rollback may need it ("
                        + RetentionReset.BUG + ")")
                : Optional.empty();
    }

    /**
     * Finds topics with a malformed list of throttled replicas. With ZooKeeper, Kafka stores lists such as {@code ,0:1} and {@code *,0:1},
     * but a starting broker fails to parse them.
     */
    private List<String> findMalformedThrottles() {
        List<String> found = new ArrayList<>();
        if (survey.era() == Era.ZOOKEEPER) {
            survey.state()
                    .topicConfigs()
                    .orElse(Map.of())
                    .forEach(
                            (topic, configs) -> Stream.of("leader", "follower")
                                    .map(side -> side + ".replication.throttled.replicas")
                                    .filter(key -> MALFORMED_THROTTLE
                                            .matcher(configs.value(key).orElse(""))
                                            .find())
                                    .forEach(
                                            key -> found.add(
                                                    "topic " + topic + " has a malformed " + key
                                                            + ", with which brokers cannot start. Delete that config, for example with ThrottleJanitor")));
        }
        return found;
    }

    private static Optional<String> describeNewDefaults(String subject, Map<String, String> changes) {
        return changes.isEmpty()
                ? Optional.empty()
                : Optional.of(changes.entrySet().stream()
                        .map(change -> change.getKey() + " (" + change.getValue() + ")")
                        .collect(Collectors.joining(", ", subject + " get new defaults for ", "")));
    }

    /** Names the dedicated controllers whose settings were not checked. A client of the brokers cannot read them; only the lifecycle can. */
    private Optional<String> describeUncheckedControllers() {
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

    /**
     * Returns the value that the request sets on this node, or else the one that the broker reports; the fallback if that is not a number.
     */
    private long plannedNumber(int node, ConfigSet configs, String key, long fallback) {
        String changed = changeFor(node).set().get(key);
        String value = changed != null ? changed : configs.value(key).orElse(String.valueOf(fallback));
        try {
            return Long.parseLong(value.trim());
        } catch (NumberFormatException _) {
            return fallback;
        }
    }

    /**
     * Checks how smoothly leadership moves when a broker stops. Fails without controlled shutdown, and points out a long fetch backoff,
     * which can stall producers.
     */
    private void checkShutdown(Findings findings) {
        TreeSet<Integer> withoutControlledShutdown = new TreeSet<>();
        TreeSet<Integer> slowBackoff = new TreeSet<>();
        TreeSet<Integer> backoffAboveDefault = new TreeSet<>();
        brokerConfigs().forEach((node, configs) -> {
            if (configs.value("controlled.shutdown.enable").orElse("true").equals("false")) {
                withoutControlledShutdown.add(node);
            }
            long backoff = plannedNumber(node, configs, "replica.fetch.backoff.ms", 0);
            if (backoff > DEFAULT_BACKOFF_MILLIS) {
                backoffAboveDefault.add(node);
            } else if (backoff >= SLOW_BACKOFF_MILLIS) {
                slowBackoff.add(node);
            }
        });
        String advice = "Producers can stall for a second or two when leaders move. To shorten that, set it to"
                + " 50, and set retry.backoff.ms=20 and retry.backoff.max.ms=100 in producers.";
        if (!withoutControlledShutdown.isEmpty()) {
            findings.addFailed(
                    PreflightCheck.SHUTDOWN,
                    List.of(Observations.plain(
                            "controlled.shutdown.enable=false on " + Text.named("broker", withoutControlledShutdown))),
                    "Leadership would move only after the broker has stopped. Remove the setting.");
        } else if (!backoffAboveDefault.isEmpty()) {
            findings.addWarning(
                    PreflightCheck.SHUTDOWN,
                    List.of(Observations.plain("replica.fetch.backoff.ms is above its default of 1000 on "
                            + Text.named("broker", backoffAboveDefault))),
                    advice);
        } else if (!slowBackoff.isEmpty()) {
            findings.addNote(
                    PreflightCheck.SHUTDOWN,
                    List.of(Observations.plain("replica.fetch.backoff.ms is 500 or more (default 1000) on "
                            + Text.named("broker", slowBackoff))),
                    advice);
        } else {
            findings.addPassed(PreflightCheck.SHUTDOWN);
        }
    }

    /** Returns the largest number of log dirs on any broker; empty if no broker's log dirs were read. */
    public static OptionalInt maxLogDirs(UpgradeSurvey survey) {
        return survey.state().logDirs().orElse(Map.of()).values().stream()
                .mapToInt(List::size)
                .max();
    }
}
