// SPDX-License-Identifier: Apache-2.0
package io.quorate.observe;

/**
 * A section of cluster state that can be read independently. The brokers are always read.
 */
public enum Section {
    /** The metadata quorum. Needs Kafka 3.3 or later in KRaft mode. */
    QUORUM,
    /** The finalized features. Needs Kafka 2.7 or later. */
    FEATURES,
    /** Topics and partitions. */
    TOPICS,
    /** The topic configs that affect safety, such as {@code min.insync.replicas}. */
    TOPIC_CONFIGS,
    /** The broker configs that affect safety, and the cluster-wide defaults. */
    BROKER_CONFIGS,
    /** The ongoing reassignments. Needs Kafka 2.4 or later. */
    REASSIGNMENTS,
    /** The log dirs and the sizes of their replicas. Free space is reported only by Kafka 3.3 or later (KIP-827). */
    LOG_DIRS
}
