// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The safety conditions that must hold before nodes are stopped.
 *
 * @param level how healthy the partitions must be before nodes are stopped
 * @param isrMargin how many in-sync replicas each partition must keep in addition to {@code min.insync.replicas}; must be 0 or more. With a
 *     margin of 1, producers can continue even if a broker fails while another is restarting
 * @param quorumRule the requirement for the controller quorum
 * @param interruptibleTopics topics whose partitions may be offline, or refuse {@code acks=all}, while a node is down. This is intended for
 *     topics whose replication factor is 1 or equals {@code min.insync.replicas}
 */
public record RestartPolicy(SafetyLevel level, int isrMargin, QuorumRule quorumRule, Set<String> interruptibleTopics) {
    /**
     * The default policy. It uses {@link SafetyLevel#ALL_PARTITIONS_STAY_HEALTHY} and {@link QuorumRule#MAJORITY_AND_ONE_MORE}, with no ISR
     * margin and no interruptible topics.
     */
    public static final RestartPolicy DEFAULT =
            new RestartPolicy(SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 0, QuorumRule.MAJORITY_AND_ONE_MORE, Set.of());

    /** How many caught-up voters must remain while controllers are stopped. */
    public enum QuorumRule {
        /**
         * A majority plus one voter must remain, so that another controller can fail during the restart. A quorum of three has no spare
         * voter, so it requires only the majority. This is the default.
         */
        MAJORITY_AND_ONE_MORE,
        /** A majority of the voters must remain. */
        MAJORITY,
        /**
         * The quorum may be lost while a controller is down. Without a quorum, leaders and ISRs cannot change. Intended for clusters with
         * one or two voters, which cannot be restarted otherwise.
         */
        MAY_BE_LOST
    }

    /**
     * Copies the topics and checks the margin.
     *
     * @throws IllegalArgumentException if the margin is negative
     */
    public RestartPolicy {
        Objects.requireNonNull(level, "level");
        Objects.requireNonNull(quorumRule, "quorumRule");
        interruptibleTopics = Set.copyOf(interruptibleTopics);
        if (isrMargin < 0) {
            throw new IllegalArgumentException("isrMargin must not be negative, found " + isrMargin);
        }
    }

    /** {@return the policy as human-readable text} */
    public String describe() {
        return level + ", ISR margin " + isrMargin + ", quorum " + quorumRule
                + (interruptibleTopics.isEmpty() ? "" : ", may interrupt topics " + new TreeSet<>(interruptibleTopics));
    }
}
