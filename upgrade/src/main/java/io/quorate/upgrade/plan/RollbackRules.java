// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.upgrade.plan.internal.preflight.FinalizationRules;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseFacts;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides whether an upgrade can be rolled back to the previous release, and with which steps. The planner calls it for both rollbacks of a
 * plan: the one before the finalization and the one after it. Without these rules, a rollback could install a release that cannot read the
 * metadata or the log dirs, or cannot replicate with the other brokers.
 */
final class RollbackRules {
    private static final ReleaseLine FIRST_LINE_WITH_DIRECTORY_IDS = new ReleaseLine(3, 7);
    private static final ReleaseLine LAST_LINE_THAT_FAILS_ON_DIRECTORY_IDS = new ReleaseLine(3, 3);

    private final ReleaseTable table;

    RollbackRules(ReleaseTable table) {
        this.table = table;
    }

    /**
     * Plans the rollback of a KRaft cluster: lower the feature levels that the old release does not support, wait for metadata snapshots if
     * any was lowered, and reinstall the old release. Returns a refusal with its reasons if the old release is unknown, would not start on
     * the log dirs, or does not support a level that cannot be lowered.
     *
     * @param undoRoll the roll that reinstalls the old release
     * @param runningVersion the release that the nodes run when the rollback begins
     * @param maxLogDirs the largest number of log dirs of a broker
     * @param finalized the feature levels that are finalized when the rollback begins
     */
    Rollback planKraftRollback(
            Roll undoRoll, KafkaVersion runningVersion, int maxLogDirs, Map<String, Integer> finalized) {
        Optional<KafkaVersion> oldVersion = undoRoll.version();
        if (oldVersion.isEmpty()) {
            return refuseUnknownRelease();
        }
        ReleaseLine oldLine = oldVersion.get().line();
        Optional<ReleaseFacts> oldRelease = table.release(oldLine);
        if (oldRelease.isEmpty()) {
            return Rollback.Refused.asUnsafe(List.of("Quorate has no data for Kafka " + oldLine + "."));
        }
        List<String> refusalReasons = new ArrayList<>();
        if (runningVersion.line().isAtLeast(FIRST_LINE_WITH_DIRECTORY_IDS)
                && LAST_LINE_THAT_FAILS_ON_DIRECTORY_IDS.isAtLeast(oldLine)
                && maxLogDirs > 1) {
            refusalReasons.add("Since 3.7, brokers write directory ids, with which " + oldLine
                    + " does not start on multiple log directories (KAFKA-18442).");
        }
        List<RollbackStep> steps = planFeatureDowngrades(finalized, oldRelease.get(), refusalReasons);
        if (!refusalReasons.isEmpty()) {
            return Rollback.Refused.asUnsafe(refusalReasons);
        }
        if (!steps.isEmpty()) {
            steps.add(new RollbackStep.AwaitSnapshots());
        }
        steps.add(new RollbackStep.RollBack(undoRoll));
        return new Rollback.Possible(steps);
    }

    /**
     * Returns the steps that lower each feature to the highest level that the old release supports. For a feature that cannot be lowered
     * that far, adds a reason to {@code refusalReasons} instead.
     */
    private List<RollbackStep> planFeatureDowngrades(
            Map<String, Integer> finalized, ReleaseFacts oldRelease, List<String> refusalReasons) {
        List<RollbackStep> steps = new ArrayList<>();
        int metadataVersion = finalized.getOrDefault(ReleaseTable.METADATA_VERSION, 0);
        int maxOldMetadataVersion = oldRelease.maxMetadataVersion().orElse(0);
        // Other features depend on metadata.version, so they are lowered first, and metadata.version last.
        new TreeMap<>(finalized).forEach((feature, level) -> {
            int maxOldLevel = oldRelease.maxLevel(feature);
            if (feature.equals(ReleaseTable.METADATA_VERSION) || level <= maxOldLevel) {
                return;
            }
            if (feature.equals(ReleaseTable.KRAFT_VERSION)) {
                refusalReasons.add("kraft.version " + level + " cannot be lowered, and " + oldRelease.line()
                        + " supports up to " + maxOldLevel + ".");
            } else {
                steps.add(new RollbackStep.LowerFeature(feature, level, maxOldLevel));
            }
        });
        if (metadataVersion > maxOldMetadataVersion) {
            if (table.canLowerMetadataVersion(metadataVersion, maxOldMetadataVersion)) {
                steps.add(new RollbackStep.LowerFeature(
                        ReleaseTable.METADATA_VERSION, metadataVersion, maxOldMetadataVersion));
            } else if (new FinalizationRules(table)
                    .metadataFormatChanges(maxOldMetadataVersion, metadataVersion)
                    .isEmpty()) {
                // No level in between is known to change the format, so the downgrade was ruled out because one of
                // those levels is missing from the table.
                refusalReasons.add("Quorate has no data on whether metadata.version " + metadataVersion
                        + " can be lowered to " + maxOldMetadataVersion + ", which " + oldRelease.line() + " needs.");
            } else {
                refusalReasons.add(
                        "metadata.version " + metadataVersion + " uses a metadata format that " + oldRelease.line()
                                + " cannot read (it supports up to " + maxOldMetadataVersion
                                + "), and the controllers refuse to lower it that far.");
            }
        }
        return steps;
    }

    /**
     * The rollback of a ZooKeeper cluster whose brokers still use the old inter-broker protocol: reinstalling the old release is enough.
     */
    static Rollback planRollbackWithOldProtocol(Roll undoRoll) {
        return undoRoll.version().isEmpty()
                ? refuseUnknownRelease()
                : new Rollback.Possible(List.of(new RollbackStep.RollBack(undoRoll)));
    }

    /**
     * Refuses the rollback of a ZooKeeper cluster after {@code inter.broker.protocol.version}, which kept the old protocol, was removed.
     */
    static Rollback refuseAfterProtocolChange() {
        return Rollback.Refused.asUnsafe(List.of("Once a broker has started without"
                + " inter.broker.protocol.version, it uses the new protocol. Brokers on the"
                + " previous release do not support it: they start but never join an ISR."));
    }

    private static Rollback refuseUnknownRelease() {
        return Rollback.Refused.asUnsafe(
                List.of("The exact release that the nodes ran is unknown, so it cannot be reinstalled. Set"
                        + " it with UpgradeRequest.Builder.source, or have the lifecycle report it."));
    }
}
