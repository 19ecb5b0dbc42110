// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.VersionRange;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.plan.FinalizationStep;
import io.quorate.upgrade.plan.FinalizationStep.Reversibility;
import io.quorate.upgrade.version.FeatureLevel;
import io.quorate.upgrade.version.FeatureLevel.Handling;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.MetadataVersion;
import io.quorate.upgrade.version.ReleaseFacts;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Decides which feature levels the finalization of a KRaft upgrade raises, in which order, and whether each step can be undone.
 * {@code metadata.version} comes first, because other features require a minimum level of it. The features that the target release enables
 * by default follow, and the opt-in features that the request names come last.
 *
 * <p>The planner calls it for an upgrade of a KRaft cluster. The steps are carried out later, one by one, once every node runs the target
 * release. The first irreversible step is the plan's point of no return.
 */
public final class FinalizationRules {
    private static final ReleaseLine FIRST_LINE_THAT_RAISES_KRAFT_VERSION = new ReleaseLine(4, 1);

    private final ReleaseTable table;

    public FinalizationRules(ReleaseTable table) {
        this.table = table;
    }

    /**
     * Returns the steps of the finalization, in order. A step only ever raises a level.
     *
     * @param finalized the levels that are finalized at present, by feature
     * @param target the target release, which must be in the table
     * @param requestedFeatures the opt-in features that the request names
     */
    public List<FinalizationStep> planSteps(
            Map<String, Integer> finalized, KafkaVersion target, Set<String> requestedFeatures) {
        ReleaseFacts targetFacts = table.release(target.line()).orElseThrow();
        int metadataBefore = finalized.getOrDefault(ReleaseTable.METADATA_VERSION, 0);
        int metadataAfter =
                Math.max(metadataBefore, targetFacts.maxMetadataVersion().orElse(0));
        List<FinalizationStep> steps = new ArrayList<>();
        if (metadataAfter > metadataBefore) {
            steps.add(metadataVersionStep(metadataBefore, metadataAfter));
        }
        selectFeatureLevels(targetFacts, metadataAfter, requestedFeatures).forEach((feature, level) -> {
            int oldLevel = finalized.getOrDefault(feature, 0);
            if (level.level() > oldLevel) {
                boolean isIrreversible = level.handling() == Handling.ON_REQUEST_IRREVERSIBLE;
                steps.add(new FinalizationStep(
                        feature,
                        oldLevel,
                        level.level(),
                        isIrreversible ? Reversibility.IRREVERSIBLE : Reversibility.REVERSIBLE,
                        level.note()));
            }
        });
        return steps;
    }

    /**
     * Returns a warning for each requested feature that the steps do not fully enable: either the brokers support a higher level than the
     * release table knows, or the feature stays at level 0.
     */
    List<String> describeOmittedFeatures(
            Set<String> requestedFeatures, List<FinalizationStep> steps, ClusterFeatures clusterFeatures) {
        Map<String, Integer> levelsAfterSteps = new HashMap<>(clusterFeatures.finalized());
        steps.forEach(step -> levelsAfterSteps.put(step.feature(), step.toLevel()));
        List<String> omitted = new ArrayList<>();
        for (String feature : new TreeSet<>(requestedFeatures)) {
            int level = levelsAfterSteps.getOrDefault(feature, 0);
            int highestKnownLevel = NewerRelease.newestKnownRelease(table).maxLevel(feature);
            VersionRange supported = clusterFeatures.supported().get(feature);
            if (supported != null && supported.max() > Math.max(level, highestKnownLevel)) {
                omitted.add(feature + " will not be raised to " + supported.max()
                        + ": Quorate has no data for that level. Use kafka-features.sh");
            } else if (level == 0) {
                omitted.add(feature + " will not be finalized: "
                        + (highestKnownLevel == 0
                                ? "Quorate has no data for it, and the brokers do not report it. Check the name"
                                : "that needs an upgrade of a KRaft cluster to a release that can enable it"));
            }
        }
        return omitted;
    }

    /**
     * Names the levels of {@code metadata.version} above {@code oldLevel}, up to and including {@code newLevel}, that are known to change
     * the metadata format.
     */
    public List<String> metadataFormatChanges(int oldLevel, int newLevel) {
        return IntStream.rangeClosed(oldLevel + 1, newLevel)
                .mapToObj(table::metadataVersion)
                .flatMap(Optional::stream)
                .filter(MetadataVersion::changesMetadata)
                .map(MetadataVersion::toString)
                .toList();
    }

    private FinalizationStep metadataVersionStep(int oldLevel, int newLevel) {
        boolean reversible = table.canLowerMetadataVersion(newLevel, oldLevel);
        List<String> formatChanges = metadataFormatChanges(oldLevel, newLevel);
        String whyIrreversible = formatChanges.isEmpty()
                ? "; Quorate has no data on whether the metadata format changes, so it treats this as irreversible"
                : "; older releases cannot read the metadata format of " + Text.and(formatChanges);
        return new FinalizationStep(
                ReleaseTable.METADATA_VERSION,
                oldLevel,
                newLevel,
                reversible ? Reversibility.REVERSIBLE : Reversibility.IRREVERSIBLE,
                metadataVersionName(oldLevel) + " to " + metadataVersionName(newLevel)
                        + (reversible ? ", with no metadata format change" : whyIrreversible));
    }

    private String metadataVersionName(int level) {
        return table.metadataVersion(level).map(MetadataVersion::name).orElse("level " + level);
    }

    /**
     * Selects the highest level to enable of each feature other than {@code metadata.version}, in the order of the steps. The features that
     * the request does not name come first. Those that it names come last, even if they would also be enabled by default.
     *
     * <p>The table sorts the levels by the {@code metadata.version} from which they are the default, and then by number. This method
     * assumes that a feature's levels ascend in that order, so that the last one put into a map is the highest.
     *
     * @param metadataVersion the level of {@code metadata.version} after its own step
     */
    private Map<String, FeatureLevel> selectFeatureLevels(
            ReleaseFacts targetFacts, int metadataVersion, Set<String> requestedFeatures) {
        Map<String, FeatureLevel> selected = new LinkedHashMap<>();
        Map<String, FeatureLevel> requestedLevels = new LinkedHashMap<>();
        for (FeatureLevel level : table.features()) {
            // Skip a level that the target release does not support, or whose minimum metadata.version, needs(), is not
            // reached.
            if (targetFacts.maxLevel(level.feature()) < level.level() || metadataVersion < level.needs()) {
                continue;
            }
            if (requestedFeatures.contains(level.feature()) && canBeRaisedOnRunningCluster(level, targetFacts)) {
                // The request names the feature, so it does not matter whether this level is a default.
                requestedLevels.put(level.feature(), level);
            } else if (level.handling() == Handling.USUAL && metadataVersion >= level.defaultFrom()) {
                // USUAL means that the level needs no opt-in. It is enabled if a new cluster would have it too, which
                // is so from the metadata.version that defaultFrom() returns.
                selected.put(level.feature(), level);
            }
        }
        selected.putAll(requestedLevels);
        return selected;
    }

    /** False only for {@code kraft.version} with a target below 4.1, which accepts the update and does nothing (KAFKA-18979). */
    private static boolean canBeRaisedOnRunningCluster(FeatureLevel level, ReleaseFacts targetFacts) {
        return !level.feature().equals(ReleaseTable.KRAFT_VERSION)
                || targetFacts.line().isAtLeast(FIRST_LINE_THAT_RAISES_KRAFT_VERSION);
    }
}
