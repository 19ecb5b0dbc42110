// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.version;

import java.util.Optional;

/**
 * The detected Kafka version of one node. Quorate never guesses a version. If a node's version is unknown, an upgrade can still be planned,
 * but no feature level is finalized.
 *
 * @param nodeId the node
 * @param line the minor release, or empty if unknown
 * @param exact the release with its patch number, if known. The {@link io.quorate.upgrade.lifecycle.BrokerLifecycle}, which stops and
 *     starts the nodes, may report the patch number, but the Kafka protocol does not
 * @param evidence how the version was determined, or why it is unknown
 */
public record DetectedVersion(int nodeId, Optional<ReleaseLine> line, Optional<KafkaVersion> exact, String evidence) {
    /**
     * Checks that the exact version is consistent with the minor release.
     *
     * @throws IllegalArgumentException if {@code exact} does not belong to the minor release {@code line}
     */
    public DetectedVersion {
        if (exact.isPresent() && !exact.map(KafkaVersion::line).equals(line)) {
            throw new IllegalArgumentException(
                    "Node " + nodeId + " has release line " + line + ", which does not match version " + exact.get());
        }
    }

    /**
     * Returns a version whose minor release was detected through the Kafka protocol.
     *
     * @param nodeId the node
     * @param line the minor release
     * @param evidence how the version was determined
     * @return the version without its patch number
     */
    public static DetectedVersion ofLine(int nodeId, ReleaseLine line, String evidence) {
        return new DetectedVersion(nodeId, Optional.of(line), Optional.empty(), evidence);
    }

    /**
     * Returns an exact version, which includes the patch number.
     *
     * @param nodeId the node
     * @param version the release
     * @param evidence how the version was determined
     * @return the version
     */
    public static DetectedVersion ofExact(int nodeId, KafkaVersion version, String evidence) {
        return new DetectedVersion(nodeId, Optional.of(version.line()), Optional.of(version), evidence);
    }

    /**
     * Returns a version that could not be determined.
     *
     * @param nodeId the node
     * @param why the detection attempts and their results
     * @return an unknown version
     */
    public static DetectedVersion unknown(int nodeId, String why) {
        return new DetectedVersion(nodeId, Optional.empty(), Optional.empty(), why);
    }

    /** {@return the version as human-readable text, for example {@code 4.3.1}, {@code 4.3.x} or {@code unknown}} */
    public String describe() {
        return exact.map(KafkaVersion::toString)
                .or(() -> line.map(found -> found + ".x"))
                .orElse("unknown");
    }
}
