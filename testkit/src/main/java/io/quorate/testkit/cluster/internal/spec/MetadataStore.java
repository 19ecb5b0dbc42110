// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.spec;

import io.quorate.testkit.distribution.KafkaRelease;
import java.util.Optional;

/** Where a cluster keeps its metadata, and which releases can. */
public enum MetadataStore {
    /** In KRaft's metadata log. The testkit uses KRaft only from 3.3, the first release in which it is production-ready. */
    KRAFT,
    /** In ZooKeeper, which Kafka 4.0 removed. */
    ZOOKEEPER;

    /** Why a node of this release cannot be in such a cluster, if it cannot. */
    public Optional<String> problem(KafkaRelease release) {
        if (this == KRAFT && !release.isAtLeast(3, 3)) {
            return Optional.of("Kafka " + release
                    + " needs ZooKeeper: use Layout.ZOOKEEPER for the cluster, or 3.3.0 or later for the node");
        }
        if (this == ZOOKEEPER && release.isAtLeast(4, 0)) {
            return Optional.of("Kafka " + release + " does not support ZooKeeper: use Layout.COMBINED or SEPARATE"
                    + " for the cluster, or 3.9 or earlier for the node");
        }
        return Optional.empty();
    }
}
