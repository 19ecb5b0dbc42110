// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster;

/** How the roles of a cluster are spread over its nodes. */
public enum Layout {
    /** Every node is a broker and a controller. Uses KRaft, and needs Kafka 3.3.0 or later. */
    COMBINED,
    /** Every node has one role. Broker ids start at 1, and controller ids at 101. Uses KRaft, and needs Kafka 3.3.0 or later. */
    SEPARATE,
    /** Every node is a broker. One ZooKeeper server, which does not count as a node, stores the metadata. Needs Kafka 2.1.0 to 3.9. */
    ZOOKEEPER
}
