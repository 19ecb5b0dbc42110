// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.PreflightReport;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.plan.internal.preflight.Preflight;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.UpgradePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Runs the preflight checks of a {@link MigrationPlan}: those of a restart of every broker, and those of the migration itself. The checks
 * of what the metadata copy needs are skipped once the copy is known to be done.
 *
 * <p>A check that a stored run may lack can fail only before the controllers run, as with {@link #addFailedUnlessBegun}, so
 * that it never blocks a migration which began without it.
 */
public final class MigrationPreflight {
    public static final ReleaseLine BRIDGE = new ReleaseLine(3, 9);
    public static final KafkaVersion RECOMMENDED_RELEASE = new KafkaVersion(3, 9, 2);

    /**
     * The checks of a plain restart whose findings are dropped, because a restart has no target release, and with ZooKeeper no quorum to
     * ask. This class makes its own findings for the releases and the migration.
     */
    private static final Set<PreflightCheck> REPLACED_CHECKS =
            Set.of(PreflightCheck.VERSIONS, PreflightCheck.PATH, PreflightCheck.MIGRATION);

    private static final List<String> STORAGE_KEYS = List.of("metadata.log.dir", "log.dirs", "log.dir");
    private static final List<String> ID_KEYS = List.of("broker.id", "node.id");
    private static final String BROKER_CONFIG_REMEDY =
            "Otherwise the broker fails to start or to register in migration mode."
                    + " Restart it after an edit of its file, because the plan reads the settings that it runs with.";

    private final MigrationSurvey survey;
    private final MigrationRequest request;
    private final List<PreflightFinding> findings = new ArrayList<>();

    private MigrationPreflight(MigrationSurvey survey, MigrationRequest request) {
        this.survey = survey;
        this.request = request;
    }

    public static PreflightReport check(MigrationSurvey survey, MigrationRequest request) {
        MigrationPreflight checks = new MigrationPreflight(survey, request);
        checks.addRestartFindings();
        checks.addKraftStartFindings();
        checks.addReleaseFindings();
        checks.addMigrationStateFindings();
        ScramDeletionBug.warning(survey.settings()).ifPresent(checks.findings::add);
        checks.addListenerFindings();
        checks.addAnonymousAccessFindings();
        if (checks.isBeforeCopy()) {
            checks.addBrokerFindings();
            checks.addControllerFindings();
            checks.addHostFindings();
            checks.addAddressFindings();
            checks.addControllerStorageFindings();
            SecurityChecks security = new SecurityChecks(survey.settings(), request);
            security.check(checks::addFailed);
            security.warning().ifPresent(checks.findings::add);
            checks.addInheritedSettingFindings();
        }
        return new PreflightReport(checks.findings.stream()
                .sorted(java.util.Comparator.comparing(PreflightFinding::check))
                .toList());
    }

    private void addRestartFindings() {
        UpgradeRequest.Builder restart = UpgradeRequest.restart().policy(request.policy());
        request.overrides().forEach(restart::override);
        UpgradeSurvey cluster = new UpgradeSurveyBuilder(survey.cluster().state(), Era.ZOOKEEPER)
                .versions(survey.cluster().versions())
                .hosts(survey.cluster().hosts())
                .statuses(survey.cluster().statuses())
                .groups(survey.cluster().groups())
                .hangingTransactions(survey.cluster().hangingTransactions())
                .traffic(survey.cluster().traffic())
                .brokerSettings(survey.cluster().brokerSettings())
                .oldestRecords(survey.cluster().oldestRecords())
                .nextStarts(nextStarts())
                .build();
        checkRestart(cluster, restart.build())
                .filter(finding -> !REPLACED_CHECKS.contains(finding.check()))
                .forEach(findings::add);
        // The request's settings are judged only for losses. The other checks of a change do not know the controllers'
        // listener.
        if (!request.brokerSettings().isEmpty() && isBeforeCopy()) {
            ConfigChange change = ConfigChange.of(request.brokerSettings(), Set.of());
            survey.brokerIds().stream()
                    .filter(node -> !survey.signs().in(BrokerMode.KRAFT).contains(node))
                    .forEach(node -> restart.change(node, change));
            findings.removeIf(finding -> finding.check() == PreflightCheck.DATA_LOSS);
            checkRestart(cluster, restart.build())
                    .filter(finding -> finding.check() == PreflightCheck.DATA_LOSS)
                    .forEach(findings::add);
        }
    }

    private static Stream<PreflightFinding> checkRestart(UpgradeSurvey cluster, UpgradeRequest restart) {
        return Preflight.check(cluster, restart, new UpgradePath.Unchanged(), List.of(), ReleaseTable.builtIn())
                .findings()
                .stream();
    }

    /** Whether the copy of the metadata is not known to be done. */
    private boolean isBeforeCopy() {
        return survey.signs().phase().orElse(MigrationPhase.ZOOKEEPER).compareTo(MigrationPhase.COPIED) < 0;
    }

    /** The next starts of the brokers that still use ZooKeeper. The run checks the other nodes if it stops them. */
    private Map<Integer, Observed<NextStart>> nextStarts() {
        Map<Integer, Observed<NextStart>> next = new TreeMap<>(survey.cluster().nextStarts());
        next.keySet().retainAll(survey.cluster().brokerSettings().keySet());
        next.keySet().removeAll(survey.signs().in(BrokerMode.KRAFT));
        return next;
    }

    /**
     * Checks that the brokers' settings allow a start in KRaft mode. The request's settings are added only for brokers that have yet to
     * enter migration mode, because only those will get them.
     */
    private void addKraftStartFindings() {
        Map<String, String> added = new TreeMap<>(request.brokerSettings());
        added.put("controller.listener.names", request.listener());
        Map<String, Optional<ConfigValue>> edits = new TreeMap<>();
        added.forEach((key, value) -> edits.put(key, Optional.of(new ConfigValue(value, Source.STATIC_BROKER))));
        Set<Integer> entering = survey.signs().in(BrokerMode.ZOOKEEPER);
        Map<Integer, BrokerSettings> brokers = new TreeMap<>();
        survey.cluster()
                .brokerSettings()
                .forEach((node, values) -> brokers.put(
                        node,
                        new BrokerSettings(values)
                                .withEdits(Source.STATIC_BROKER, entering.contains(node) ? edits : Map.of())));
        findings.addAll(new KraftStart(brokers, request.overrides()).findings(survey::cluster));
    }

    private void addReleaseFindings() {
        List<String> other = new ArrayList<>();
        List<String> older = new ArrayList<>();
        new TreeMap<>(survey.cluster().versions()).forEach((node, version) -> {
            if (!version.line().equals(Optional.of(BRIDGE))) {
                other.add("node " + node + " runs " + version.describe());
            } else if (version.exact()
                    .filter(exact -> !exact.equals(RECOMMENDED_RELEASE))
                    .isPresent()) {
                older.add("node " + node + " runs " + version.describe());
            }
        });
        if (!other.isEmpty()) {
            add(
                    PreflightCheck.VERSIONS,
                    Severity.IMPOSSIBLE,
                    other,
                    "Upgrade every node to " + RECOMMENDED_RELEASE
                            + " first: 3.9 is the last release that supports both ZooKeeper and"
                            + " KRaft, and this patch has the fewest known migration bugs.");
        } else if (!older.isEmpty()) {
            add(
                    PreflightCheck.VERSIONS,
                    Severity.WARNING,
                    older,
                    RECOMMENDED_RELEASE + " is recommended: it copies the metadata even if /migration is empty.");
        } else {
            add(PreflightCheck.VERSIONS, Severity.PASSED, List.of("every node runs " + BRIDGE), "");
        }
    }

    private void addMigrationStateFindings() {
        List<Observation> impossible = new ArrayList<>();
        survey.obstacle().ifPresent(text -> impossible.add(Observations.plain(text)));
        survey.signs().doubts().forEach(text -> impossible.add(Observations.plain(text)));
        boolean isBeforeBrokerRestarts = survey.signs()
                .phase()
                .filter(phase -> phase == MigrationPhase.ZOOKEEPER || phase == MigrationPhase.CONTROLLERS_UP)
                .isPresent();
        String remedy = "Fix that and plan again.";
        // No copy can have happened yet, so an offset in the /migration znode (the note) is an earlier attempt's.
        if (isBeforeBrokerRestarts) {
            survey.note().gaps().forEach(gap -> impossible.add(Observations.unread(gap)));
            OptionalLong copied = ZooKeeperTexts.copiedUpTo(
                    survey.note().orElse(Optional.empty()).orElse(""));
            if (copied.isPresent()) {
                impossible.add(Observations.plain(
                        "/migration in ZooKeeper shows that an earlier attempt copied the metadata up to offset "
                                + copied.getAsLong()));
                remedy = "A new quorum would skip the copy and delete every topic from"
                        + " ZooKeeper. Call rollBack to remove that attempt. If it used other"
                        + " controllers, stop them and wipe their storage, then delete /migration.";
            }
        }
        if (impossible.isEmpty()) {
            add(
                    PreflightCheck.MIGRATION,
                    Severity.PASSED,
                    List.of(survey.signs().describe()),
                    "");
        } else {
            findings.add(new PreflightFinding(
                    PreflightCheck.MIGRATION, Severity.IMPOSSIBLE, impossible, remedy, Optional.empty()));
        }
    }

    private void addListenerFindings() {
        List<String> conflicts = new MigrationListenerChecks(survey.settings(), request).conflicts();
        if (!conflicts.isEmpty()) {
            add(
                    PreflightCheck.CONFIGS,
                    Severity.IMPOSSIBLE,
                    conflicts,
                    "Give the controllers' listener a name that no broker uses, with"
                            + " MigrationRequest.Builder.listener. If the migration has begun, roll it back first.");
        }
    }

    private void addAnonymousAccessFindings() {
        Optional<PreflightFinding> undeclared = isBeforeControllers()
                ? new DefaultListenerCheck(survey.settings(), request).finding()
                : Optional.empty();
        undeclared.ifPresent(findings::add);
        // Before the controllers run, the only warning is about the same port, and would repeat the refusal.
        new AnonymousAccessCheck(survey.settings(), request, survey.signs().phase())
                .finding()
                .filter(finding -> undeclared.isEmpty() || finding.severity() != Severity.WARNING)
                .ifPresent(findings::add);
    }

    private void addBrokerFindings() {
        Set<Integer> offline = new TreeSet<>(survey.brokerIds());
        offline.removeAll(survey.cluster().state().onlineBrokers());
        // IMPOSSIBLE keeps an override of this check from applying: the copy would wait for these brokers anyway.
        if (!offline.isEmpty()) {
            add(
                    PreflightCheck.NODES,
                    request.overrides().containsKey(PreflightCheck.NODES) ? Severity.IMPOSSIBLE : Severity.FAILED,
                    List.of("brokers " + offline + " have replicas but are offline"),
                    "The metadata copy waits for each of them. Start them, or move their replicas to other brokers.");
        }
        new TreeMap<>(survey.settings()).forEach(this::addBrokerConfigFindings);
    }

    private void addBrokerConfigFindings(int node, NodeSettings settings) {
        List<String> bad = new ArrayList<>();
        String generatedId = "broker " + node + " has a generated id: set broker.id=" + node
                + " and broker.id.generation.enable=false in its file";
        List<String> idKeys =
                ID_KEYS.stream().filter(settings.inFile()::contains).toList();
        if (idKeys.isEmpty()) {
            bad.add(generatedId);
        } else if (idKeys.stream().allMatch(key -> settings.value(key).equals(Optional.of("-1")))) {
            // A broker reports both keys if its file has either, and does not start if they differ.
            addFailedUnlessBegun(
                    PreflightCheck.CONFIGS, List.of(generatedId + ", and remove any node.id=-1"), BROKER_CONFIG_REMEDY);
        } else if (node > 1000
                && !settings.value("broker.id.generation.enable").orElse("true").equalsIgnoreCase("false")) {
            bad.add("broker " + node + " has an id above 1000: set broker.id.generation.enable=false");
        }
        settings.value("inter.broker.protocol.version")
                .filter(protocol -> !protocol.startsWith(BRIDGE.toString()))
                .ifPresent(protocol -> bad.add("broker " + node + " uses inter.broker.protocol.version=" + protocol
                        + ", but the controllers need " + BRIDGE
                        + ": finalize the upgrade first. Get its plan from upgrades.plan(KafkaVersion.of(\""
                        + RECOMMENDED_RELEASE
                        + "\")), and call upgrades.start(plan) and then upgrades.finalizeUpgrade(plan)"));
        if (!bad.isEmpty()) {
            addFailed(PreflightCheck.CONFIGS, bad, BROKER_CONFIG_REMEDY);
        }
    }

    private void addHostFindings() {
        MigrationHostChecks hosts = new MigrationHostChecks(survey, request);
        String remedy = "Change the set-up of these hosts as described. Then plan again.";
        if (!hosts.certainRefusals().isEmpty()) {
            addFailedUnlessBegun(PreflightCheck.HOSTS, hosts.certainRefusals(), remedy);
        }
        if (!hosts.possibleRefusals().isEmpty()) {
            add(PreflightCheck.HOSTS, Severity.WARNING, hosts.possibleRefusals(), remedy);
        }
        if (!hosts.certainRefusals().isEmpty() || !hosts.possibleRefusals().isEmpty()) {
            findings.removeIf(
                    finding -> finding.check() == PreflightCheck.HOSTS && finding.severity() == Severity.PASSED);
        }
    }

    /** A rehearsal on loopback gets no warning, because the testkit chooses the directories. */
    private void addControllerStorageFindings() {
        if (STORAGE_KEYS.stream().noneMatch(request.controllerSettings()::containsKey)
                && !new LoopbackAddresses(survey, request).areAllControllersOnLoopback()
                && isBeforeControllers()) {
            add(
                    PreflightCheck.DISK,
                    Severity.WARNING,
                    List.of(
                            "the request gives the controllers no log.dirs, so their own files decide where the metadata is stored"),
                    "Kafka's sample file has /tmp/kafka-logs, which a reboot may empty. Unless their files name a persistent directory,"
                            + " set log.dirs with MigrationRequest.Builder.controllerSetting.");
        }
    }

    private void addAddressFindings() {
        LoopbackAddresses addresses = new LoopbackAddresses(survey, request);
        List<String> problems = addresses.problems();
        if (problems.isEmpty() || addresses.areAllControllersOnLoopback()) {
            return;
        }
        Set<String> separateHosts = addresses.separateControllerHosts();
        if (separateHosts.isEmpty()) {
            add(
                    PreflightCheck.CONFIGS,
                    Severity.WARNING,
                    problems,
                    "The controllers share hosts with brokers. Check that each of them reaches these addresses.");
        } else {
            addFailedUnlessBegun(
                    PreflightCheck.CONFIGS,
                    problems,
                    "No broker is known by the controllers' host names " + separateHosts
                            + ". Override this check only if the controllers reach these addresses from there.");
        }
    }

    private void addInheritedSettingFindings() {
        List<String> problems = new InheritedSettings(survey.settings(), request).problems();
        if (!problems.isEmpty()) {
            addFailed(
                    PreflightCheck.CONFIGS,
                    problems,
                    "Set each of them for the controllers with MigrationRequest.Builder.controllerSetting.");
        }
    }

    private void addControllerFindings() {
        Set<Integer> both = new TreeSet<>(request.controllers().keySet());
        both.retainAll(survey.settings().keySet());
        if (!both.isEmpty()) {
            add(
                    PreflightCheck.QUORUM,
                    Severity.IMPOSSIBLE,
                    List.of("ids " + both + " are already used by brokers"),
                    "Controllers must be separate nodes. Give them ids that no broker uses.");
        }
        int count = request.controllers().size();
        if (count < 3) {
            addFailed(
                    PreflightCheck.QUORUM,
                    List.of("a quorum of " + Text.count(count, "controller") + " cannot tolerate a failure"),
                    "Use three controllers, or override this check if that is acceptable.");
        }
    }

    private void addFailed(PreflightCheck check, List<String> saw, String remedy) {
        add(check, Severity.FAILED, saw, remedy);
    }

    /** Fails only while no controller runs and every broker is in ZooKeeper mode, and warns in any other phase. */
    private void addFailedUnlessBegun(PreflightCheck check, List<String> saw, String remedy) {
        add(check, isBeforeControllers() ? Severity.FAILED : Severity.WARNING, saw, remedy);
    }

    private boolean isBeforeControllers() {
        return survey.signs().phase().equals(Optional.of(MigrationPhase.ZOOKEEPER));
    }

    private void add(PreflightCheck check, Severity severity, List<String> saw, String remedy) {
        Optional<String> override = severity == Severity.FAILED
                ? Optional.ofNullable(request.overrides().get(check))
                : Optional.empty();
        findings.add(new PreflightFinding(check, severity, Observations.plain(saw), remedy, override));
    }
}
