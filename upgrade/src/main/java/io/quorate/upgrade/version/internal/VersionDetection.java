// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version.internal;

import io.quorate.cluster.InterBrokerProtocol;
import io.quorate.cluster.NodeSoftware;
import io.quorate.cluster.VersionRange;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Detects a node's Kafka release from the versions that the node reports. If these versions conflict, or match no entry in the
 * {@linkplain ReleaseTable table of known releases}, the result is unknown; the nearest release is never assumed.
 */
public final class VersionDetection {
    /**
     * The API key of JoinGroup. 4.0.0 dropped its oldest versions and 4.0.1 restored them, so 4.0.0 is the one patch release that can be
     * detected.
     */
    private static final int JOIN_GROUP = 11;

    private final ReleaseTable table;

    private VersionDetection(ReleaseTable table) {
        this.table = table;
    }

    /**
     * Returns an instance that uses the given release table.
     *
     * @param table the table of known releases
     * @return the instance
     */
    public static VersionDetection using(ReleaseTable table) {
        return new VersionDetection(table);
    }

    /**
     * Detects the release of a node.
     *
     * @param node the feature, protocol and API versions that the node reports
     * @return the minor release, or an unknown version with the reason
     */
    public DetectedVersion detect(NodeSoftware node) {
        List<String> reasonsUnknown = new ArrayList<>();
        Optional<DetectedVersion> byFeature = byFeature(node, reasonsUnknown);
        Optional<DetectedVersion> byProtocol = byProtocol(node, reasonsUnknown);
        Optional<DetectedVersion> byApis =
                byFeature.isPresent() || byProtocol.isPresent() ? Optional.empty() : byApis(node, reasonsUnknown);
        if (byFeature.isPresent()
                && byProtocol.isPresent()
                && !byFeature.get().line().equals(byProtocol.get().line())) {
            return DetectedVersion.unknown(
                    node.nodeId(),
                    "conflicting evidence: " + byFeature.get().evidence() + ", but "
                            + byProtocol.get().evidence());
        }
        return byFeature
                .or(() -> byProtocol)
                .or(() -> byApis)
                .orElseGet(() -> DetectedVersion.unknown(node.nodeId(), String.join("; ", reasonsUnknown)));
    }

    /**
     * Detects from one node whether its cluster uses ZooKeeper or KRaft.
     *
     * @param node the feature, protocol and API versions that the node reports
     * @return the metadata mode, or empty if the node reported nothing
     */
    public static Optional<Era> era(NodeSoftware node) {
        if (node.supportedFeatures().orElse(Map.of()).containsKey(ReleaseTable.METADATA_VERSION)) {
            return Optional.of(Era.KRAFT);
        }
        boolean hasAnswered = node.protocol().value().isPresent()
                || node.apis().value().filter(apis -> !apis.isEmpty()).isPresent();
        return hasAnswered ? Optional.of(Era.ZOOKEEPER) : Optional.empty();
    }

    private Optional<DetectedVersion> byFeature(NodeSoftware node, List<String> reasonsUnknown) {
        VersionRange range = node.supportedFeatures().orElse(Map.of()).get(ReleaseTable.METADATA_VERSION);
        if (range == null) {
            node.supportedFeatures().gaps().forEach(gap -> reasonsUnknown.add(gap.describe()));
            return Optional.empty();
        }
        String evidence = "it supports metadata.version " + range;
        Optional<DetectedVersion> found = table.lineOfMaxMetadataVersion(range.max())
                // Unstable features raise a release's maximum level but not its minimum, so both must match.
                .filter(line -> table.release(line)
                        .flatMap(facts ->
                                facts.minMetadataVersion().stream().boxed().findFirst())
                        .filter(min -> min == range.min())
                        .isPresent())
                .map(line -> DetectedVersion.ofLine(node.nodeId(), line, evidence));
        if (found.isEmpty()) {
            reasonsUnknown.add(evidence + ", which matches no known release");
        }
        return found;
    }

    private Optional<DetectedVersion> byProtocol(NodeSoftware node, List<String> reasonsUnknown) {
        Optional<String> newest = node.protocol().value().flatMap(InterBrokerProtocol::softwareDefault);
        Optional<DetectedVersion> found = newest.flatMap(table::lineOfNewestProtocol)
                .map(line -> DetectedVersion.ofLine(
                        node.nodeId(), line, "its newest inter.broker.protocol.version is " + newest.get()));
        if (found.isEmpty()) {
            newest.ifPresentOrElse(
                    protocol -> reasonsUnknown.add("its newest inter.broker.protocol.version is " + protocol
                            + ", which matches no known release"),
                    () -> node.protocol().gaps().forEach(gap -> reasonsUnknown.add(gap.describe())));
        }
        return found;
    }

    private static Optional<DetectedVersion> byApis(NodeSoftware node, List<String> reasonsUnknown) {
        if (node.supportedFeatures().orElse(Map.of()).containsKey(ReleaseTable.METADATA_VERSION)) {
            // The node reports a metadata.version range that the table lacks. A guess from its API versions would only
            // name the nearest known release.
            return Optional.empty();
        }
        Map<Integer, VersionRange> apis = node.apis().orElse(Map.of());
        node.apis().gaps().forEach(gap -> reasonsUnknown.add(gap.describe()));
        Optional<ReleaseLine> line = ApiSignatures.line(apis);
        if (line.isEmpty() && !apis.isEmpty()) {
            reasonsUnknown.add("its API versions match no known release");
        }
        return line.map(found -> {
            String evidence = "its API versions match " + found;
            VersionRange joinGroup = apis.get(JOIN_GROUP);
            return found.equals(new ReleaseLine(4, 0)) && joinGroup != null && joinGroup.min() == 2
                    ? DetectedVersion.ofExact(node.nodeId(), new KafkaVersion(4, 0, 0), evidence)
                    : DetectedVersion.ofLine(node.nodeId(), found, evidence);
        });
    }
}
