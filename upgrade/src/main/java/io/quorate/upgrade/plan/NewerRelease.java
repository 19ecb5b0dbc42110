// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.VersionRange;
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

/**
 * A minor release that came out after this library. It is taken to know and to demand what the newest known one does, until every node
 * runs it: from then on its brokers say which levels they know. A new major release drops things, so nothing is taken for granted there.
 */
final class NewerRelease {
    private NewerRelease() {}

    static boolean is(ReleaseTable table, KafkaVersion target) {
        ReleaseLine newest = newest(table).line();
        return table.release(target.line()).isEmpty()
                && target.line().major() == newest.major()
                && target.line().isAtLeast(newest);
    }

    private static ReleaseFacts newest(ReleaseTable table) {
        List<ReleaseFacts> all = List.copyOf(table.releases());
        return all.get(all.size() - 1);
    }

    /** The Java release that the target needs. */
    static Optional<Integer> java(ReleaseTable table, KafkaVersion target) {
        return (is(table, target) ? Optional.of(newest(table)) : table.release(target.line())).map(ReleaseFacts::java);
    }

    /** With what can be said of the target, if it is such a one. */
    static ReleaseTable added(ReleaseTable table, UpgradeSurvey survey, Optional<KafkaVersion> target) {
        if (target.filter(to -> is(table, to)).isEmpty()) {
            return table;
        }
        ReleaseLine line = target.get().line();
        ReleaseFacts newest = newest(table);
        Map<String, Integer> levels = new HashMap<>(newest.maxFeatureLevels());
        supported(survey, line).forEach((feature, range) -> levels.put(feature, range.max()));
        Integer told = levels.remove(ReleaseTable.METADATA_VERSION);
        return table.toBuilder()
                .release(new ReleaseFacts(
                        line,
                        newest.newestProtocol(),
                        newest.minMetadataVersion(),
                        told == null ? newest.maxMetadataVersion() : OptionalInt.of(told),
                        newest.java(),
                        levels))
                .build();
    }

    private static Map<String, VersionRange> supported(UpgradeSurvey survey, ReleaseLine line) {
        boolean everywhere = survey.versions().values().stream()
                .allMatch(version -> version.line().equals(Optional.of(line)));
        return everywhere
                ? survey.state()
                        .features()
                        .value()
                        .map(ClusterFeatures::supported)
                        .orElse(Map.of())
                : Map.of();
    }

    /** An open way to it says on what it rests. */
    static UpgradePath noted(ReleaseTable table, UpgradePath path) {
        if (!(path instanceof UpgradePath.Direct direct) || !is(table, direct.to())) {
            return path;
        }
        List<String> notes = new ArrayList<>(direct.notes());
        notes.add("Quorate has no data for Kafka " + direct.to().line() + "; it is planned like "
                + newest(table).line() + ".");
        return new UpgradePath.Direct(direct.from(), direct.to(), notes);
    }

    static void check(Findings findings, ReleaseTable table, KafkaVersion target) {
        findings.warning(
                PreflightCheck.KNOWN_ISSUES,
                List.of("Quorate has no data for Kafka " + target.line()
                        + ", so its known issues and invalid settings were not checked; the plan uses the requirements of "
                        + newest(table).line()),
                "Read its upgrade notes. When every node runs it, plan again: the"
                        + " brokers then report which feature levels they support.");
    }
}
