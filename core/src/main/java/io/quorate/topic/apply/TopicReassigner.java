// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.claim.Claims;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.Admin;

/**
 * Changes replication factors when topics are reconciled with {@link io.quorate.topic.Mode#REASSIGN}.
 * {@code io.quorate:quorate-reassignment} provides the implementation, which {@link TopicReconciler} finds with
 * {@link java.util.ServiceLoader}; there is no need to write another. Implementations must be thread-safe.
 */
public interface TopicReassigner {
    /**
     * A request to change replication factors.
     *
     * @param admin a client of the cluster. The caller keeps the client open until the reassignment has ended
     * @param callTimeout the timeout of each call
     * @param time the clock
     * @param assumesAllTopicsVisible whether the user has said that the principal may describe every topic
     * @param replicationFactors the target replication factor, by topic
     * @param bytesPerSecond the replication throttle of each broker, in each direction; empty for no throttle
     */
    record Request(
            Admin admin,
            Duration callTimeout,
            Time time,
            boolean assumesAllTopicsVisible,
            Map<String, Integer> replicationFactors,
            OptionalLong bytesPerSecond) {
        /** Copies the map. */
        public Request {
            replicationFactors = Map.copyOf(replicationFactors);
        }
    }

    /**
     * Starts the reassignment on a separate thread. This method changes the cluster.
     *
     * @param request the requested changes
     * @param claims the API through which the reassignment acquires its claims, which are expiring locks on cluster operations
     * @return the running reassignment, which covers all topics except those in {@link TopicReassignment#refused()}
     * @throws io.quorate.error.KafkaOperationException if the reassignment cannot begin; nothing was changed
     * @throws IllegalArgumentException if the throttle is too low; nothing was changed
     */
    TopicReassignment start(Request request, Claims claims);
}
