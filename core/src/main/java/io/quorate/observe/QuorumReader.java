// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.VersionRange;
import io.quorate.internal.ClientFeature;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.Quorums;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.KafkaException;

/** Reads the metadata quorum and the finalized features. */
final class QuorumReader {
    private final AdminCalls calls;

    QuorumReader(AdminCalls calls) {
        this.calls = calls;
    }

    Supplier<Observed<MetadataQuorum>> askQuorum() {
        return calls.cluster().quorum().map(QuorumReader::quorum).later("quorum");
    }

    Supplier<Observed<ClusterFeatures>> askFeatures() {
        return calls.cluster().features().map(QuorumReader::features).later("features");
    }

    private static MetadataQuorum quorum(QuorumInfo info) {
        Map<Integer, List<ControllerEndpoint>> endpoints = new HashMap<>();
        info.nodes()
                .forEach((id, node) -> endpoints.put(
                        id,
                        node.endpoints().stream()
                                .map(found -> new ControllerEndpoint(
                                        listener(found), new Endpoint(found.host(), found.port())))
                                .toList()));
        return Quorums.of(info, endpoints);
    }

    @SuppressWarnings("removal") // the only name of it before 4.1
    private static String listener(RaftVoterEndpoint endpoint) {
        return ClientFeature.VOTER_LISTENERS.isAvailable() ? endpoint.listener() : endpoint.name();
    }

    private static ClusterFeatures features(FeatureMetadata metadata) {
        // A broker that has just started shows the lowest levels that it supports, and no epoch (KAFKA-19964).
        if (metadata.finalizedFeaturesEpoch().isEmpty()
                && !metadata.finalizedFeatures().isEmpty()) {
            throw new KafkaException("the broker does not know the finalized features yet");
        }
        Map<String, Integer> levels = new HashMap<>();
        metadata.finalizedFeatures().forEach((name, range) -> levels.put(name, (int) range.maxVersionLevel()));
        Map<String, VersionRange> supported = new HashMap<>();
        metadata.supportedFeatures()
                .forEach(
                        (name, range) -> supported.put(name, new VersionRange(range.minVersion(), range.maxVersion())));
        return new ClusterFeatures(levels, supported);
    }
}
