// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

/** Where cluster metadata is stored, and how the voters are configured. */
public enum QuorumKind {
    /** Every node lists all controllers in {@code controller.quorum.voters}; the voter set cannot be changed safely. */
    STATIC,
    /** The voter set is stored in the metadata log and can change at run time (KIP-853). This needs Kafka 3.9 or later. */
    DYNAMIC,
    /** Metadata is stored in ZooKeeper. This is possible only before Kafka 4.0. */
    ZOOKEEPER
}
