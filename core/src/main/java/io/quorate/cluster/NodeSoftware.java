// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import java.util.Map;

/**
 * The version information that a node reports. The Kafka protocol does not expose the release, but the major and minor version can be
 * inferred from this information.
 *
 * @param nodeId the node
 * @param supportedFeatures the feature levels that the node supports, by name. A node that does not list {@code metadata.version} keeps its
 *     metadata in ZooKeeper
 * @param protocol the node's {@code inter.broker.protocol.version}. If the node has no such config, the value is unavailable with the
 *     reason {@link Gap.Category#UNSUPPORTED}
 * @param apis the supported API versions, by API key. If {@code supportedFeatures} or {@code protocol} already identifies a broker's
 *     release, Quorate does not request that broker's API versions
 */
public record NodeSoftware(
        int nodeId,
        Observed<Map<String, VersionRange>> supportedFeatures,
        Observed<InterBrokerProtocol> protocol,
        Observed<Map<Integer, VersionRange>> apis) {}
