// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.text.Text;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;

/**
 * The target replicas of a partition, as in the JSON of {@code kafka-reassign-partitions}.
 *
 * @param topic the topic's name
 * @param partition the partition's number
 * @param replicas node ids, the preferred leader first
 * @param logDirs the target log dir of each replica, or {@link #ANY_LOG_DIR}; an empty list lets the brokers choose all log dirs
 * @param origin how the target was obtained
 */
public record TargetReplicas(String topic, int partition, List<Integer> replicas, List<String> logDirs, Origin origin) {
    /** How a target was obtained. */
    public enum Origin {
        /** The caller stated it, or chose the assignment that has it. */
        CHOSEN,
        /**
         * It is part of the current assignment in the output of {@code kafka-reassign-partitions.sh --generate}, whose proposal was passed
         * over. A plan reports that the caller may have meant the proposal.
         */
        CURRENT_BEFORE_PROPOSAL
    }

    /** The log dir value that lets the broker choose. */
    public static final String ANY_LOG_DIR = "any";

    /**
     * Copies the lists and checks them as {@code kafka-reassign-partitions} does.
     *
     * @throws IllegalArgumentException if there is no replica, a node is named twice, or the log dir and replica counts differ
     */
    public TargetReplicas {
        replicas = List.copyOf(replicas);
        logDirs = List.copyOf(logDirs);
        Objects.requireNonNull(origin, "origin");
        if (topic.isEmpty() || partition < 0 || replicas.isEmpty()) {
            throw new IllegalArgumentException("Invalid target: " + topic + "-" + partition + " " + replicas
                    + ". It needs a topic, a partition of 0 or more, and at least one replica.");
        }
        if (new HashSet<>(replicas).size() < replicas.size()) {
            throw new IllegalArgumentException(
                    topic + "-" + partition + " lists a broker twice: " + replicas + ". List each broker once.");
        }
        if (!logDirs.isEmpty() && logDirs.size() != replicas.size()) {
            throw new IllegalArgumentException(
                    topic + "-" + partition + " has " + Text.count(replicas.size(), "replica") + " and "
                            + logDirs.size() + " log_dirs. Give one for each replica, \"" + ANY_LOG_DIR
                            + "\" for no preference, or none at all.");
        }
    }

    /**
     * Creates a target that the caller has chosen.
     *
     * @param topic the topic name
     * @param partition the partition number
     * @param replicas the node ids, with the preferred leader first
     * @param logDirs the log dir of each replica, or {@link #ANY_LOG_DIR}; empty if the brokers choose all of them
     */
    public TargetReplicas(String topic, int partition, List<Integer> replicas, List<String> logDirs) {
        this(topic, partition, replicas, logDirs, Origin.CHOSEN);
    }

    /**
     * Returns a target that lets the brokers choose the log dirs.
     *
     * @param topic the topic's name
     * @param partition the partition's number
     * @param replicas node ids, the preferred leader first
     * @return the target
     */
    public static TargetReplicas of(String topic, int partition, List<Integer> replicas) {
        return new TargetReplicas(topic, partition, replicas, List.of());
    }
}
