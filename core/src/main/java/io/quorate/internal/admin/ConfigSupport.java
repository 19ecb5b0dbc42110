// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.ClientFeature;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** The release, and its first {@code metadata.version}, that added a type of config resource. An older broker logs an ERROR if asked for it. */
record ConfigSupport(String release, int level) {
    /** By name, because old clients lack the constants. */
    static final Map<String, ConfigSupport> BY_TYPE =
            Map.of("GROUP", new ConfigSupport("4.0", 22), "CLIENT_METRICS", new ConfigSupport("3.7", 15));

    private static final String FEATURE = "metadata.version";

    /** Returns why the request must not be sent. Without evidence it is sent, so that no config is missed. */
    Optional<KafkaException> obstacle(AdminCalls calls) {
        FeatureMetadata any =
                calls.cluster().features().observed(FEATURE).value().orElse(null);
        var finalized = any == null ? null : any.finalizedFeatures().get(FEATURE);
        if (any == null || (finalized != null && finalized.maxVersionLevel() >= level)) {
            return Optional.empty();
        }
        String need = "these configs need Kafka " + release + " or later with KRaft";
        if (!any.supportedFeatures().containsKey(FEATURE)) {
            // ZooKeeper, or another implementation of Kafka. The client rejects this API of 3.7 without a request.
            return calls.configs()
                    .metricsSubscriptions()
                    .error()
                    .filter(UnsupportedVersionException.class::isInstance)
                    .map(error -> new UnsupportedVersionException(need));
        }
        // The client chooses the broker, so the cluster has these configs only when every broker has them.
        return isIn(any)
                        && ofEachBroker(calls).stream()
                                .flatMap(reply -> reply.observed(FEATURE).value().stream())
                                .allMatch(this::isIn)
                ? Optional.empty()
                : Optional.of(new UnsupportedVersionException(need + " on every broker"));
    }

    private static List<Reply<FeatureMetadata>> ofEachBroker(AdminCalls calls) {
        return !ClientFeature.NODE_FEATURES.isAvailable()
                ? List.of()
                : calls.cluster().describe().observed("brokers").value().stream()
                        .flatMap(cluster -> cluster.nodes().stream())
                        .map(node -> calls.cluster().features(node.id()))
                        .toList();
    }

    private boolean isIn(FeatureMetadata broker) {
        var supported = broker.supportedFeatures().get(FEATURE);
        return supported != null && supported.maxVersion() >= level;
    }
}
