// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import java.util.Objects;
import java.util.Set;

/**
 * Whether an application's own topics can be used, as far as the cluster's metadata shows. Nothing is produced or consumed. The
 * {@code reason} describes only the checks that were actually made.
 *
 * <pre>{@code
 * TopicReadiness readiness = TopicReadiness.of(Set.of("orders"), quorate.observe());
 * }</pre>
 *
 * <p>{@code HealthMonitor.topicReadiness()} keeps this result up to date, and also checks the principal's permissions. Immutable.
 *
 * @param status the verdict
 * @param reason a human-readable summary of the checks or the problem
 */
public record TopicReadiness(Status status, String reason) {
    /** The verdict, from best to worst. */
    public enum Status {
        /** Every topic exists, every partition has a leader, and no partition is known or suspected to be below min ISR. */
        UP,
        /** Nothing is known to be wrong, but a required check could not be made. */
        UNKNOWN,
        /** A topic is missing, the principal may not use a topic, or a partition is offline or below min ISR. */
        DOWN
    }

    /** Checks that nothing is null. */
    public TopicReadiness {
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(reason, "reason");
    }

    /**
     * Checks the given topics in an observed cluster state, without sending requests. Other topics do not affect the result, even if they
     * could not be read.
     *
     * <p>If some information is missing, these rules apply:
     *
     * <ul>
     *   <li>If {@code min.insync.replicas} could not be read, the status is {@code UNKNOWN} while a replica is out of sync. While all
     *       replicas are in sync, the status is {@code UP}, and the reason says that the value was not checked.
     *   <li>If {@code min.insync.replicas} exceeds the number of replicas and the leader's Kafka release is unknown, the status is
     *       {@code UNKNOWN}, because a leader before Kafka 3.7 would reject {@code acks=all} writes. See
     *       {@link io.quorate.cluster.MinIsr#unknownCap}.
     *   <li>If the cluster does not report replicas, as on Azure Event Hubs, each partition must have a leader, but its ISR is not checked.
     * </ul>
     *
     * @param topics the topic names; if there are none, the result says only that the brokers respond
     * @param state the state of the whole cluster, or at least of these topics. The state must include the topics and the topic configs
     * @return the worst status of any topic
     */
    public static TopicReadiness of(Set<String> topics, ClusterState state) {
        return new ReadinessCheck(state).check(topics);
    }
}
