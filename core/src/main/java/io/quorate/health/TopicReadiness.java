// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import java.util.Objects;
import java.util.Set;

/**
 * Whether an application's own topics can be used, as far as the cluster's metadata shows. Nothing is produced or consumed, and the
 * reason claims only what was checked.
 *
 * <pre>{@code
 * TopicReadiness readiness = TopicReadiness.of(Set.of("orders"), quorate.observe());
 * }</pre>
 *
 * <p>{@code HealthMonitor.topicReadiness()} keeps it up to date, and also checks the principal's permissions. Immutable.
 *
 * @param status the verdict
 * @param reason a human-readable summary of the checks or the problem
 */
public record TopicReadiness(Status status, String reason) {
    /** The verdict, from best to worst. */
    public enum Status {
        /** Every topic exists, and every partition has a leader and is not known or suspected to be below min ISR. */
        UP,
        /** Nothing is known to be wrong, but something that matters could not be checked. */
        UNKNOWN,
        /** A topic is missing or not permitted, or a partition is offline or below min ISR. */
        DOWN
    }

    /** Checks that nothing is null. */
    public TopicReadiness {
        Objects.requireNonNull(status, "status");
        Objects.requireNonNull(reason, "reason");
    }

    /**
     * Checks topics in a state. Pure; other topics and their gaps do not count.
     *
     * <p>{@code min.insync.replicas} is needed only for a topic with a replica that is out of sync; the status is {@code UNKNOWN} if it
     * could not be read then, or if there is an {@link io.quorate.cluster.MinIsr#unknownCap}. With all replicas in sync and
     * the value unknown, it is {@code UP}, and the reason says that the value was not checked.
     * On a service that reports no replica lists, only leaders are checked.
     *
     * @param topics the topic names; with none, the only claim is that the brokers respond
     * @param state the whole cluster, or at least these topics; sections needed: topics, topic configs
     * @return the worst status of any topic
     */
    public static TopicReadiness of(Set<String> topics, ClusterState state) {
        return new ReadinessCheck(state).check(topics);
    }
}
