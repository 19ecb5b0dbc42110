// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.ThreadCounts;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.plan.Preflight;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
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

/** Judges what brokers would lose at their first start with KRaft. A migration asks when it plans, and again before each such restart. */
public final class KraftStart {
    private static final KafkaVersion RELEASE = new KafkaVersion(3, 9, 2);
    private static final String BY_HAND =
            " If the migration has begun, edit the files and restart these brokers by hand, one at a time.";

    private final Map<Integer, BrokerSettings> brokers;
    private final Map<PreflightCheck, String> overrides;

    /** Takes settings with synonyms, and with the files that the brokers will start with. Skips brokers that use KRaft already. */
    public KraftStart(Map<Integer, BrokerSettings> brokers, Map<PreflightCheck, String> overrides) {
        this.brokers = new TreeMap<>(brokers);
        this.brokers.values().removeIf(broker -> broker.strongest("process.roles")
                .filter(roles -> !roles.value().isBlank())
                .isPresent());
        this.overrides = overrides;
    }

    /**
     * Returns only warnings and failures.
     *
     * @param cluster gives the state and the oldest records; called only if records may be at risk
     */
    public List<PreflightFinding> findings(Supplier<UpgradeSurvey> cluster) {
        List<String> listeners = new ArrayList<>();
        List<String> security = new ArrayList<>();
        List<String> counts = new ArrayList<>();
        brokers.forEach((node, broker) -> {
            DynamicListeners dynamic = new DynamicListeners(broker);
            dynamic.rejected().forEach(line -> listeners.add("broker " + node + " has the dynamic config " + line));
            List<String> keys = dynamic.securityKeys();
            if (!keys.isEmpty()) {
                security.add("the file of broker " + node + " lacks the dynamic " + Text.and(keys));
            }
            ThreadCounts.rejected(broker).stream()
                    .filter(jump -> jump.isCheckedBy(RELEASE.major(), RELEASE.minor()))
                    .forEach(
                            jump -> counts.add((jump.perBroker() ? "on broker " + node + ", " : "") + jump.describe()));
        });
        List<PreflightFinding> found = new ArrayList<>();
        found.add(configs(
                Severity.FAILED,
                listeners,
                "With KRaft, a broker takes its listeners from its file (KAFKA-18403). It would not serve their clients, and can"
                        + " reject its other dynamic configs too, such as retention. Put these values into its file with"
                        + " UpgradeRequest.restart().change(nodeId, ...), then delete the dynamic ones." + BY_HAND));
        found.add(
                configs(
                        Severity.WARNING,
                        security,
                        "With KRaft, a broker opens its listeners with the TLS and SASL settings of its file, and later reloads only key"
                                + " stores and trust stores. Put these values into the file, or the broker may fail to start or refuse clients."));
        found.add(configs(
                Severity.WARNING,
                counts,
                "Otherwise the run stops after that broker's first start with KRaft. Use MigrationRequest.Builder.brokerSetting,"
                        + " or UpgradeRequest.restart().change(nodeId, ...) for one broker." + BY_HAND));
        found.removeIf(finding -> finding.saw().isEmpty());
        if (!counts.isEmpty()) {
            found.addAll(lostRecords(cluster.get()));
        }
        return found;
    }

    private PreflightFinding configs(Severity severity, List<String> saw, String remedy) {
        Optional<String> override = Optional.ofNullable(overrides.get(PreflightCheck.CONFIGS))
                .filter(reason -> severity == Severity.FAILED);
        return new PreflightFinding(
                PreflightCheck.CONFIGS, severity, saw.stream().distinct().toList(), remedy, override);
    }

    /** What a restart of these brokers would delete if they used KRaft already. */
    private List<PreflightFinding> lostRecords(UpgradeSurvey cluster) {
        Map<Integer, DetectedVersion> versions = new TreeMap<>();
        Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
        brokers.forEach((node, broker) -> {
            versions.put(node, DetectedVersion.ofExact(node, RELEASE, "the release of the migration"));
            settings.put(node, broker.values());
        });
        UpgradeSurvey withKraft = UpgradeSurvey.builder(cluster.state(), Era.KRAFT)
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
