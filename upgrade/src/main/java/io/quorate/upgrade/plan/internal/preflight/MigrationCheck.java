// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.UpgradePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The {@code MIGRATION} check: is the cluster in the middle of a migration from ZooKeeper to KRaft? No node may change its release until
 * the migration is finalized or rolled back. An upgrade to 4.x is the worst case: its controllers start in dual write but silently stop
 * writing to ZooKeeper, so the migration can no longer be rolled back.
 *
 * <p>{@link Preflight} runs the check for every plan. The planner also asks this class before it looks for an upgrade path, and
 * {@link OverrideCheck} asks it before it accepts an override of the check.
 */
public final class MigrationCheck {
    private static final String MIGRATION_ENABLE_KEY = "zookeeper.metadata.migration.enable";
    private static final ReleaseLine KAFKA_4 = new ReleaseLine(4, 0);

    /** The level of {@code metadata.version} 3.4-IV0. A cluster at a lower level cannot have come from a migration. */
    private static final int MIN_MIGRATION_METADATA_VERSION = 8;

    private final UpgradeSurvey survey;
    private final Optional<KafkaVersion> target;

    public MigrationCheck(UpgradeSurvey survey, Optional<KafkaVersion> target) {
        this.survey = survey;
        this.target = target;
    }

    /**
     * Returns a forbidden path if a KRaft cluster is to go to 4.0 or later during a migration. It takes precedence over the release table.
     */
    public Optional<UpgradePath> forbiddenPath() {
        return targetsKafka4OrLater()
                        && survey.era() == Era.KRAFT
                        && !describeMigratingNodes().isEmpty()
                ? Optional.of(new UpgradePath.Forbidden(
                        "a migration from ZooKeeper to KRaft is in progress. Finalize it and plan again."))
                : Optional.empty();
    }

    boolean isMigrationInProgress() {
        return !describeMigratingNodes().isEmpty();
    }

    private boolean targetsKafka4OrLater() {
        return target.map(to -> to.line().isAtLeast(KAFKA_4)).orElse(false);
    }

    void check(Findings findings) {
        boolean targetsKafka4OrLater = targetsKafka4OrLater();
        List<String> migratingNodes = describeMigratingNodes();
        if (target.isEmpty()) {
            // A restart changes no release, so a migration in progress is only a warning.
            findings.addWarningOrPassed(
                    PreflightCheck.MIGRATION,
                    Observations.plain(migratingNodes),
                    "Restart nodes only between migration steps.");
        } else if (!migratingNodes.isEmpty()) {
            // An upgrade during a migration fails the check. For a target of 4.0 or later, no override is possible.
            String remedy = "Finalize the migration or roll it back first: until"
                    + " then, all nodes must stay on the same release.";
            if (targetsKafka4OrLater) {
                findings.addImpossible(PreflightCheck.MIGRATION, Observations.plain(migratingNodes), remedy);
            } else {
                findings.addFailed(PreflightCheck.MIGRATION, Observations.plain(migratingNodes), remedy);
            }
        } else if (targetsKafka4OrLater && mayHaveUndetectedMigration()) {
            // Nothing shows a migration, but that is certain only if every controller has answered.
            checkControllersWereRead(findings);
        } else {
            findings.addPassed(PreflightCheck.MIGRATION);
        }
    }

    /** Describes the brokers and controllers that run with the migration enabled; empty if none is known to. */
    private List<String> describeMigratingNodes() {
        List<String> migratingNodes = new ArrayList<>();
        Map<Integer, ConfigSet> brokers =
                new TreeMap<>(survey.state().brokerConfigs().orElse(Map.of()));
        brokers.forEach((node, configs) -> {
            if (configs.value(MIGRATION_ENABLE_KEY).orElse("false").equals("true")) {
                migratingNodes.add("broker " + node + " has " + MIGRATION_ENABLE_KEY
                        + "=true: the migration to KRaft is in progress");
            }
        });
        Set<Integer> controllers = new TreeSet<>(survey.migratingControllers().orElse(Set.of()));
        if (!controllers.isEmpty()) {
            migratingNodes.add("controllers " + controllers + " run with " + MIGRATION_ENABLE_KEY
                    + "=true: the migration to KRaft is not finalized, and metadata is still written to ZooKeeper");
        }
        return migratingNodes;
    }

    /**
     * Whether a migration could be in progress although no broker shows it. Brokers in KRaft mode look the same before and after the
     * finalization of a migration; only the controllers know. The question arises only with KRaft. A migration is ruled out if every node
     * is known to run 4.0 or later, or if {@code metadata.version} is known to be below 3.4-IV0.
     */
    private boolean mayHaveUndetectedMigration() {
        boolean mayHaveNodeBelowKafka4 = survey.versions().values().stream()
                .map(DetectedVersion::line)
                .anyMatch(line -> line.isEmpty() || !line.get().isAtLeast(KAFKA_4));
        int metadataVersion = survey.state()
                .features()
                .value()
                .map(ClusterFeatures::finalized)
                .map(levels -> levels.getOrDefault(ReleaseTable.METADATA_VERSION, MIN_MIGRATION_METADATA_VERSION))
                .orElse(MIN_MIGRATION_METADATA_VERSION);
        return survey.era() == Era.KRAFT && mayHaveNodeBelowKafka4 && metadataVersion >= MIN_MIGRATION_METADATA_VERSION;
    }

    /**
     * Passes the check if the migration setting of every controller was read. Warns if the missing controllers were not asked, and fails if
     * one could not be read for another reason.
     */
    private void checkControllersWereRead(Findings findings) {
        List<Gap> gaps = survey.migratingControllers().gaps();
        List<Observation> unreadControllers = Findings.describeGaps(survey.migratingControllers());
        String remedy = "Set the controllers' endpoints (UpgradeObserver.Builder.controller, with"
                + " sockets(ClientSockets.of(clientConfig)) for TLS). If the cluster never"
                + " used ZooKeeper, or its migration was finalized, override this check.";
        if (gaps.stream().allMatch(gap -> gap.category() == Gap.Category.NOT_ASKED)) {
            findings.addWarningOrPassed(PreflightCheck.MIGRATION, unreadControllers, remedy);
        } else {
            findings.addFailed(PreflightCheck.MIGRATION, unreadControllers, remedy);
        }
    }
}
