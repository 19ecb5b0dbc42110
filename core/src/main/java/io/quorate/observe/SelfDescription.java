// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

import io.quorate.cluster.VersionRange;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsResponseData;

/**
 * What a node says of itself in its {@code ApiVersions}. {@link KafkaVersionProbe} uses it.
 *
 * @param apis the requests that it answers, by API key
 * @param supported the feature levels that it could finalize
 * @param finalized the feature levels that it takes for finalized; empty while it does not know
 * @param migrates whether it is a controller that takes over the metadata of ZooKeeper, or still writes to it
 */
record SelfDescription(
        Map<Integer, VersionRange> apis,
        Map<String, VersionRange> supported,
        Optional<Map<String, Integer>> finalized,
        boolean migrates) {
    static SelfDescription of(ApiVersionsResponseData answer) {
        Map<Integer, VersionRange> apis = new HashMap<>();
        answer.apiKeys()
                .forEach(api -> apis.put((int) api.apiKey(), new VersionRange(api.minVersion(), api.maxVersion())));
        Map<String, VersionRange> supported = new HashMap<>();
        answer.supportedFeatures()
                .forEach(feature ->
                        supported.put(feature.name(), new VersionRange(feature.minVersion(), feature.maxVersion())));
        Map<String, Integer> finalized = new HashMap<>();
        answer.finalizedFeatures().forEach(feature -> finalized.put(feature.name(), (int) feature.maxVersionLevel()));
        return new SelfDescription(
                Map.copyOf(apis),
                Map.copyOf(supported),
                answer.finalizedFeaturesEpoch() < 0 ? Optional.empty() : Optional.of(Map.copyOf(finalized)),
                answer.zkMigrationReady());
    }
}
