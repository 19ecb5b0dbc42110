// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.migration.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.bugs.ThreadCounts;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.plan.internal.preflight.Preflight;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.UpgradePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Finds the dynamic configs that brokers would lose at their first start with KRaft: listeners, TLS and SASL settings, and everything that
 * is rejected together with a thread count ({@link ThreadCounts}). Without it, a migration could cut off clients, or delete records because
 * a broker falls back to the retention in its file.
 *
 * <p>A migration calls it when it plans, and again before it restarts each running broker in KRaft mode, because dynamic configs may have
 * changed since the plan.
 */
public final class KraftStart {
    /** The release that the brokers are assumed to run. Kafka 3.9 is the last line that can migrate. */
    private static final KafkaVersion MIGRATION_RELEASE = new KafkaVersion(3, 9, 2);

    private static final String MANUAL_RESTART_ADVICE =
            " If the migration has begun, edit the files and restart these brokers by hand, one at a time.";

    private final Map<Integer, BrokerSettings> brokers;
    private final Map<PreflightCheck, String> overrides;

    /**
     * Takes settings that were read with synonyms, and have the static values that the brokers will start with. Skips brokers that use
     * KRaft already.
     */
    public KraftStart(Map<Integer, BrokerSettings> brokers, Map<PreflightCheck, String> overrides) {
        this.brokers = new TreeMap<>(brokers);
        this.brokers.values().removeIf(BrokerSettings::hasProcessRoles);
        this.overrides = overrides;
    }

    /**
     * Returns only warnings and failures. Lost listeners fail, and security settings and thread counts warn. If a rejected thread count
     * would delete records, there is also a {@code DATA_LOSS} finding.
     *
     * @param cluster supplies the cluster's state and its oldest records; called only if a thread count would be rejected
     */
    public List<PreflightFinding> findings(Supplier<UpgradeSurvey> cluster) {
        List<String> listenerProblems = new ArrayList<>();
        List<String> securityProblems = new ArrayList<>();
        List<String> threadCountProblems = new ArrayList<>();
        brokers.forEach((node, broker) -> {
            DynamicListeners dynamic = new DynamicListeners(broker);
            dynamic.listenerLinesForFile()
                    .forEach(line -> listenerProblems.add("broker " + node + " has the dynamic config " + line));
            List<String> keys = dynamic.securityKeysNotInFile();
            if (!keys.isEmpty()) {
                securityProblems.add("the file of broker " + node + " lacks the dynamic " + Text.and(keys));
            }
            ThreadCounts.rejectedAtStart(broker).stream()
                    .filter(jump -> jump.isCheckedBy(MIGRATION_RELEASE.major(), MIGRATION_RELEASE.minor()))
                    .forEach(jump -> threadCountProblems.add(
                            (jump.perBroker() ? "on broker " + node + ", " : "") + jump.describe()));
        });
        List<PreflightFinding> found = new ArrayList<>();
        found.add(configsFinding(
                Severity.FAILED,
                listenerProblems,
                "With KRaft, a broker takes its listeners from its file (KAFKA-18403). It would not serve their clients, and can"
                        + " reject its other dynamic configs too, such as retention. Put these values into its file with"
                        + " UpgradeRequest.restart().change(nodeId, ...), then delete the dynamic ones."
                        + MANUAL_RESTART_ADVICE));
        found.add(
                configsFinding(
                        Severity.WARNING,
                        securityProblems,
                        "With KRaft, a broker opens its listeners with the TLS and SASL settings of its file, and later reloads only key"
                                + " stores and trust stores. Put these values into the file, or the broker may fail to start or refuse clients."));
        found.add(configsFinding(
                Severity.WARNING,
                threadCountProblems,
                "Otherwise the run stops after that broker's first start with KRaft. Use MigrationRequest.Builder.brokerSetting,"
                        + " or UpgradeRequest.restart().change(nodeId, ...) for one broker." + MANUAL_RESTART_ADVICE));
        found.removeIf(finding -> finding.observations().isEmpty());
        if (!threadCountProblems.isEmpty()) {
            found.addAll(findDataLoss(cluster.get()));
        }
        return found;
    }

    private PreflightFinding configsFinding(Severity severity, List<String> lines, String remedy) {
        Optional<String> override = Optional.ofNullable(overrides.get(PreflightCheck.CONFIGS))
                .filter(reason -> severity == Severity.FAILED);
        return new PreflightFinding(
                PreflightCheck.CONFIGS,
                severity,
                lines.stream().distinct().map(Observations::plain).toList(),
                remedy,
                override);
    }

    /** Finds the records that would be deleted, by running the preflight for a restart of these brokers as if they used KRaft already. */
    private List<PreflightFinding> findDataLoss(UpgradeSurvey cluster) {
        Map<Integer, DetectedVersion> versions = new TreeMap<>();
        Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
        brokers.forEach((node, broker) -> {
            versions.put(node, DetectedVersion.ofExact(node, MIGRATION_RELEASE, "the release of the migration"));
            settings.put(node, broker.values());
        });
        UpgradeSurvey withKraft = new UpgradeSurveyBuilder(cluster.state(), Era.KRAFT)
                .versions(versions)
                .brokerSettings(settings)
                .oldestRecords(cluster.oldestRecords())
                .build();
        UpgradeRequest.Builder restart = UpgradeRequest.restart().onlyNodes(brokers.keySet());
        overrides.forEach(restart::override);
        return Preflight.check(
                        withKraft, restart.build(), new UpgradePath.Unchanged(), List.of(), ReleaseTable.builtIn())
                .findings()
                .stream()
                .filter(finding -> finding.check() == PreflightCheck.DATA_LOSS)
                .toList();
    }
}
