// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.client.ClientFeature;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Decides whether the brokers are new enough to be asked for a type of config resource. {@link ConfigCalls} checks this before it describes
 * the configs of groups or metrics subscriptions, because an older broker logs an ERROR for each such request.
 *
 * @param release the Kafka release that added the type
 * @param metadataVersionLevel the level of the first {@code metadata.version} of that release
 */
record ConfigTypeSupport(String release, int metadataVersionLevel) {
    /** The types that need a check, by the name of their {@code ConfigResource.Type}, because old clients lack these constants. */
    static final Map<String, ConfigTypeSupport> BY_TYPE_NAME =
            Map.of("GROUP", new ConfigTypeSupport("4.0", 22), "CLIENT_METRICS", new ConfigTypeSupport("3.7", 15));

    private static final String METADATA_VERSION = "metadata.version";

    /**
     * Reads the brokers' features, and returns an error if the request must not be sent. Without evidence of an old broker the result is
     * empty, so that no config is missed.
     */
    Optional<KafkaException> errorIfUnsupported(AdminCalls calls) {
        FeatureMetadata featuresOfAnyBroker = calls.cluster()
                .describeFeatures()
                .observed(METADATA_VERSION)
                .value()
                .orElse(null);
        var finalized = featuresOfAnyBroker == null
                ? null
                : featuresOfAnyBroker.finalizedFeatures().get(METADATA_VERSION);
        // Send if the features could not be read, or if the finalized level proves that all brokers are new enough.
        if (featuresOfAnyBroker == null || (finalized != null && finalized.maxVersionLevel() >= metadataVersionLevel)) {
            return Optional.empty();
        }
        String requirement = "these configs need Kafka " + release + " or later with KRaft";
        if (!featuresOfAnyBroker.supportedFeatures().containsKey(METADATA_VERSION)) {
            // A broker without metadata.version uses ZooKeeper, or is another implementation of Kafka. Test it with
            // the listing of metrics subscriptions (Kafka 3.7): if the broker lacks that API, the client fails the
            // call without sending a request.
            return calls.configs()
                    .listMetricsSubscriptions()
                    .error()
                    .filter(UnsupportedVersionException.class::isInstance)
                    .map(error -> new UnsupportedVersionException(requirement));
        }
        // The finalized level is lower or unknown, but the brokers may already run a newer release. The client chooses
        // which broker it asks, so every broker must support the type. A broker whose features cannot be read is not
        // counted.
        return isSupportedBy(featuresOfAnyBroker)
                        && requestFeaturesOfEachBroker(calls).stream()
                                .flatMap(reply -> reply.observed(METADATA_VERSION).value().stream())
                                .allMatch(this::isSupportedBy)
                ? Optional.empty()
                : Optional.of(new UnsupportedVersionException(requirement + " on every broker"));
    }

    /** Requests the features of each unfenced broker. The list is empty if the client cannot ask a particular node, or list the brokers. */
    private static List<Reply<FeatureMetadata>> requestFeaturesOfEachBroker(AdminCalls calls) {
        return !ClientFeature.NODE_FEATURES.isAvailable()
                ? List.of()
                : calls.cluster().describe().observed("brokers").value().stream()
                        .flatMap(cluster -> cluster.nodes().stream())
                        .map(node -> calls.cluster().describeFeatures(node.id()))
                        .toList();
    }

    private boolean isSupportedBy(FeatureMetadata broker) {
        var supported = broker.supportedFeatures().get(METADATA_VERSION);
        return supported != null && supported.maxVersion() >= metadataVersionLevel;
    }
}
