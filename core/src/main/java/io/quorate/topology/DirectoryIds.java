// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;
import org.apache.kafka.common.Uuid;

/**
 * Derives the id of a controller's metadata log dir from the cluster id and the node id, so that a topology always generates the same
 * files. {@link ClusterTopology#directoryId} uses it for a node that declares no id.
 */
final class DirectoryIds {
    private DirectoryIds() {}

    static Uuid of(String clusterId, int nodeId) {
        for (int attempt = 0; ; attempt++) {
            UUID hash = UUID.nameUUIDFromBytes((clusterId + "/" + nodeId + "/" + attempt).getBytes(UTF_8));
            Uuid id = new Uuid(hash.getMostSignificantBits(), hash.getLeastSignificantBits());
            // Like Kafka's own generator, skip ids with a leading dash, which a command line would take for an option.
            if (!id.toString().startsWith("-")) {
                return id;
            }
        }
    }
}
