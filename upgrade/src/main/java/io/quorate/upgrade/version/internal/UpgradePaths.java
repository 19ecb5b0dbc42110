// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version.internal;

import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseFacts;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import io.quorate.upgrade.version.UpgradePath;
import io.quorate.upgrade.version.UpgradePath.Bridge;
import io.quorate.upgrade.version.UpgradePath.Direct;
import io.quorate.upgrade.version.UpgradePath.Forbidden;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Determines whether a cluster can reach a release directly, through a bridge release, or not at all. It has no side effects. */
public final class UpgradePaths {
    private static final ReleaseLine OLDEST = new ReleaseLine(2, 1);
    private static final ReleaseLine LAST_WITH_ZOOKEEPER = new ReleaseLine(3, 9);
    private static final ReleaseLine KRAFT_READY = new ReleaseLine(3, 3);
    private static final ReleaseLine FIRST_WITH_DIRECTORY_IDS = new ReleaseLine(3, 7);
    private static final ReleaseLine LAST_THAT_FAILS_ON_DIRECTORY_IDS = new ReleaseLine(3, 3);

    private final ReleaseTable table;

    private UpgradePaths(ReleaseTable table) {
        this.table = table;
    }

    /**
     * Returns an instance that uses the given release table.
     *
     * @param table the table of known releases
     * @return the instance
     */
    public static UpgradePaths using(ReleaseTable table) {
        return new UpgradePaths(table);
    }

    /**
     * Finds the upgrade path from the cluster's current versions to a target release.
     *
     * @param from the cluster's current versions
     * @param to the target release
     * @return the path. The result is {@code Forbidden} if no path exists, or if there is too little information to confirm a path
     */
    public UpgradePath find(PathQuery from, KafkaVersion to) {
        List<ReleaseLine> lines = from.nodes().values().stream()
                .map(DetectedVersion::line)
                .flatMap(Optional::stream)
                .sorted()
                .toList();
        if (lines.isEmpty()) {
            return new Forbidden("the release of every node is unknown, so no upgrade path can be planned.");
        }
        Optional<ReleaseFacts> target = table.release(to.line());
        if (target.isEmpty()) {
            return new Forbidden("Quorate has no data for Kafka " + to.line()
                    + ". Add it with ReleaseTable.builtIn().toBuilder() and plan with"
                    + " UpgradePlanner.targeting(request, table), or choose a release that is in the table.");
        }
        ReleaseLine oldest = Collections.min(lines);
        ReleaseLine newest = Collections.max(lines);
        if (!oldest.isAtLeast(OLDEST)) {
            return new Forbidden(
                    oldest + " is older than " + OLDEST + ", the oldest release that current clients support.");
        }
        return from.era() == Era.ZOOKEEPER
                ? findZooKeeperPath(from, oldest, newest, to)
                : findKraftPath(from, oldest, newest, to, target.get());
    }

    private UpgradePath findZooKeeperPath(PathQuery from, ReleaseLine oldest, ReleaseLine newest, KafkaVersion to) {
        if (!LAST_WITH_ZOOKEEPER.isAtLeast(to.line())) {
            return new Bridge(
                    oldest,
                    to,
                    List.of(
                            "upgrade to " + LAST_WITH_ZOOKEEPER,
                            "migrate to KRaft and finalize the migration",
                            "upgrade to " + to),
                    "Kafka 4.0 and newer do not support ZooKeeper.");
        }
        if (!to.line().isAtLeast(newest)) {
            return findZooKeeperDowngrade(from, oldest, to);
        }
        return new Direct(oldest, to, isPatch(oldest, newest, to) ? List.of(patchNote(from, to)) : List.of());
    }

    private UpgradePath findZooKeeperDowngrade(PathQuery from, ReleaseLine oldest, KafkaVersion to) {
        List<String> tooNew = new ArrayList<>();
        new TreeMap<>(from.nodes()).forEach((node, version) -> {
            String protocol = from.protocols().get(node);
            if (protocol == null) {
                tooNew.add("node " + node + ": unknown");
            } else if (PathQuery.protocolLine(protocol)
                    .filter(line -> to.line().isAtLeast(line))
                    .isEmpty()) {
                tooNew.add("node " + node + ": " + protocol);
            }
        });
        return tooNew.isEmpty()
                ? new Direct(
                        oldest, to, List.of("This is a downgrade; the inter-broker protocol has not been raised yet."))
                : new Forbidden("inter.broker.protocol.version must be at most " + to.line()
                        + " on every broker before a downgrade to " + to + " (" + String.join(", ", tooNew)
                        + "). Once a broker has used the newer protocol, it cannot be downgraded.");
    }

    private UpgradePath findKraftPath(
            PathQuery from, ReleaseLine oldest, ReleaseLine newest, KafkaVersion to, ReleaseFacts target) {
        if (target.maxMetadataVersion().isEmpty() || target.minMetadataVersion().isEmpty()) {
            return new Forbidden(
                    to + " does not support KRaft in production; " + KRAFT_READY + " is the first release that does.");
        }
        if (from.finalized().isEmpty()) {
            return new Forbidden("the finalized feature levels could not be read, so it is unknown whether " + to
                    + " supports them.");
        }
        Map<String, Integer> finalized = from.finalized().get();
        Integer metadataVersion = finalized.get(ReleaseTable.METADATA_VERSION);
        if (metadataVersion == null || metadataVersion < 1) {
            return new Forbidden("no finalized metadata.version was reported. Brokers report"
                    + " none without a quorum: restore the quorum first.");
        }
        int lowest = target.minMetadataVersion().getAsInt();
        if (metadataVersion < lowest) {
            return new Bridge(
                    oldest,
                    to,
                    List.of(
                            "upgrade to " + LAST_WITH_ZOOKEEPER + " unless the cluster already runs it",
                            "finalize metadata.version " + lowest + " or higher",
                            "wait until every node has a metadata snapshot taken after that",
                            "upgrade to " + to),
                    "metadata.version " + metadataVersion + " is finalized, but " + to + " requires at least " + lowest
                            + "; a node that finds an older level in its metadata log fails to start.");
        }
        List<String> tooHigh = unsupportedFeatureLevels(finalized, target);
        if (!tooHigh.isEmpty()) {
            return new Forbidden(to + " cannot start with " + String.join(" and ", tooHigh)
                    + ". Downgrade these features if possible, wait for a"
                    + " metadata snapshot on every node, then plan again.");
        }
        if (!to.line().isAtLeast(newest)) {
            return findKraftDowngrade(from, oldest, newest, to);
        }
        if (!oldest.isAtLeast(KRAFT_READY)) {
            return new Direct(oldest, to, List.of("KRaft was a preview in " + oldest + "."));
        }
        return new Direct(oldest, to, isPatch(oldest, newest, to) ? List.of(patchNote(from, to)) : List.of());
    }

    private static UpgradePath findKraftDowngrade(
            PathQuery from, ReleaseLine oldest, ReleaseLine newest, KafkaVersion to) {
        boolean hasDirectoryIds = newest.isAtLeast(FIRST_WITH_DIRECTORY_IDS);
        boolean targetFailsOnDirectoryIds = LAST_THAT_FAILS_ON_DIRECTORY_IDS.isAtLeast(to.line());
        boolean mayHaveSeveralLogDirs =
                from.maxLogDirs().isEmpty() || from.maxLogDirs().getAsInt() > 1;
        if (hasDirectoryIds && targetFailsOnDirectoryIds && mayHaveSeveralLogDirs) {
            return new Forbidden(newest + " wrote directory ids into meta.properties, with which " + to
                    + " does not start on multiple log directories (KAFKA-18442). Downgrade to 3.4 or newer instead.");
        }
        return new Direct(
                oldest,
                to,
                List.of("This is a downgrade: if a feature level was lowered, every"
                        + " node needs a metadata snapshot taken after that."));
    }

    private static List<String> unsupportedFeatureLevels(Map<String, Integer> finalized, ReleaseFacts target) {
        List<String> tooHigh = new ArrayList<>();
        new TreeMap<>(finalized).forEach((feature, level) -> {
            int max = target.maxLevel(feature);
            if (level > max) {
                tooHigh.add(feature + "=" + level + " (it supports up to " + max + ")");
            }
        });
        return tooHigh;
    }

    private static boolean isPatch(ReleaseLine oldest, ReleaseLine newest, KafkaVersion to) {
        return oldest.equals(to.line()) && newest.equals(to.line());
    }

    private static String patchNote(PathQuery from, KafkaVersion to) {
        return from.nodes().values().stream().allMatch(node -> node.exact().equals(Optional.of(to)))
                ? "Every node already runs this release."
                : "A patch release: it supports the same protocols and feature levels as the running one.";
    }
}
