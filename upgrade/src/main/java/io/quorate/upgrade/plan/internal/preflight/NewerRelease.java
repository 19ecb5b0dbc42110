// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.VersionRange;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseFacts;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.UpgradePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Lets the planner handle a minor release of Kafka that is newer than the release table, such as one that came out after this library. The
 * planner calls it before it looks for an upgrade path, and the preflight checks call it to warn of what is unknown.
 *
 * <p>Such a release is assumed to support and to require what the newest known release does. Once every node runs it, the feature levels
 * that its brokers report replace that assumption. A new major release removes things, so nothing is assumed of it. Without this class,
 * there would be no upgrade path to any release that the table lacks.
 */
public final class NewerRelease {
    private NewerRelease() {}

    /** Whether the version is missing from the table, and is a later minor release of the same major release as the newest known one. */
    static boolean isNewerMinorRelease(ReleaseTable table, KafkaVersion version) {
        ReleaseLine newest = newestKnownRelease(table).line();
        return table.release(version.line()).isEmpty()
                && version.line().major() == newest.major()
                && version.line().isAtLeast(newest);
    }

    static ReleaseFacts newestKnownRelease(ReleaseTable table) {
        List<ReleaseFacts> all = List.copyOf(table.releases());
        // The table lists its releases oldest first.
        return all.getLast();
    }

    /** The facts to plan the target with: its own, or those of the newest known release if it is a newer minor release. Otherwise empty. */
    static Optional<ReleaseFacts> factsForPlanning(ReleaseTable table, KafkaVersion target) {
        return isNewerMinorRelease(table, target)
                ? Optional.of(newestKnownRelease(table))
                : table.release(target.line());
    }

    /**
     * Returns a copy of the table with assumed facts for the newer minor releases among the target and the releases that the nodes run. The
     * running releases are needed to plan the rollback.
     */
    public static ReleaseTable withAssumedReleases(
            ReleaseTable table, UpgradeSurvey survey, Optional<KafkaVersion> target) {
        ReleaseTable.Builder extendedTable = table.toBuilder();
        Stream.concat(target.stream(), survey.versions().values().stream().flatMap(node -> node.exact().stream()))
                .distinct()
                .filter(version -> isNewerMinorRelease(table, version))
                .forEach(version -> assumedFacts(newestKnownRelease(table), survey, version.line())
                        .ifPresent(extendedTable::release));
        return extendedTable.build();
    }

    /**
     * Derives the facts of a newer release from those of the newest known one, and from the cluster's feature levels. A release that a node
     * runs supports every finalized level, and so does any later release.
     *
     * <p>Empty if a feature is finalized at a higher level than the newest known release supports, and {@code line} is not known to be at
     * least the oldest release that a node runs, as in a downgrade. It is then unknown whether {@code line} supports that level.
     */
    private static Optional<ReleaseFacts> assumedFacts(ReleaseFacts newest, UpgradeSurvey survey, ReleaseLine line) {
        Map<String, Integer> maxLevels = new HashMap<>(newest.maxFeatureLevels());
        Map<String, Integer> finalizedAboveKnown = new HashMap<>(survey.state()
                .features()
                .value()
                .map(ClusterFeatures::finalized)
                .orElse(Map.of()));
        finalizedAboveKnown.entrySet().removeIf(level -> level.getValue() <= newest.maxLevel(level.getKey()));
        if (!finalizedAboveKnown.isEmpty()
                && SurveyedNodes.oldestRelease(survey).filter(line::isAtLeast).isEmpty()) {
            return Optional.empty();
        }
        maxLevels.putAll(finalizedAboveKnown);
        levelsReportedByCluster(survey, line).forEach((feature, range) -> maxLevels.put(feature, range.max()));
        Integer maxMetadataVersion = maxLevels.remove(ReleaseTable.METADATA_VERSION);
        return Optional.of(new ReleaseFacts(
                line,
                newest.newestProtocol(),
                newest.minMetadataVersion(),
                maxMetadataVersion == null ? newest.maxMetadataVersion() : OptionalInt.of(maxMetadataVersion),
                newest.java(),
                maxLevels));
    }

    /** The feature levels that the cluster reports as supported, if every node runs the given minor release; otherwise none. */
    private static Map<String, VersionRange> levelsReportedByCluster(UpgradeSurvey survey, ReleaseLine line) {
        boolean allNodesRunLine = survey.versions().values().stream()
                .allMatch(version -> version.line().equals(Optional.of(line)));
        return allNodesRunLine
                ? survey.state()
                        .features()
                        .value()
                        .map(ClusterFeatures::supported)
                        .orElse(Map.of())
                : Map.of();
    }

    /** If the path leads directly to a newer minor release, adds a note that names the release whose facts were assumed. */
    public static UpgradePath withAssumptionNote(ReleaseTable table, UpgradePath path) {
        if (!(path instanceof UpgradePath.Direct direct) || !isNewerMinorRelease(table, direct.to())) {
            return path;
        }
        List<String> notes = new ArrayList<>(direct.notes());
        notes.add("Quorate has no data for Kafka " + direct.to().line() + "; it is planned like "
                + newestKnownRelease(table).line() + ".");
        return new UpgradePath.Direct(direct.from(), direct.to(), notes);
    }

    /** Warns that the known issues and the invalid settings of the target could not be checked. */
    static void addUnknownReleaseWarning(Findings findings, ReleaseTable table, KafkaVersion target) {
        findings.addWarning(
                PreflightCheck.KNOWN_ISSUES,
                List.of(Observations.plain("Quorate has no data for Kafka " + target.line()
                        + ", so its known issues and invalid settings were not checked; the plan uses the requirements of "
                        + newestKnownRelease(table).line())),
                "Read its upgrade notes. When every node runs it, plan again: the"
                        + " brokers then report which feature levels they support.");
    }
}
