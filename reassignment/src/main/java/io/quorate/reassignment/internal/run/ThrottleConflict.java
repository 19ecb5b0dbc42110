// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.plan.PartitionMove;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Finds another throttled reassignment on the brokers that a run needs. A broker has one rate, so two runs would overwrite each other's,
 * and the last to end would restore that of the first. Used by {@code StartCheck} and {@link ThrottleKeeper}.
 */
public final class ThrottleConflict {
    private ThrottleConflict() {}

    /** Describes one of the {@code others} that is throttled on a broker which these moves need. */
    public static Optional<String> find(
            ThrottleGateway throttles,
            List<PartitionMove> moves,
            List<OngoingReassignment> others,
            Set<Integer> online) {
        if (others.isEmpty()) {
            return Optional.empty();
        }
        Set<ConfigResource> resources = new HashSet<>();
        moves.stream()
                .filter(move -> !move.adding().isEmpty())
                .flatMap(move -> Stream.concat(move.from().stream(), move.to().stream()))
                .filter(online::contains)
                .forEach(broker -> resources.add(ConfigCalls.brokerResource(broker)));
        others.forEach(found ->
                resources.add(ConfigCalls.topicResource(found.partition().topic())));
        var configs = throttles.read(resources).found();
        for (OngoingReassignment found : others) {
            // A topic whose configs cannot be read may be throttled.
            Map<String, String> topic =
                    configs.get(ConfigCalls.topicResource(found.partition().topic()));
            if (topic != null
                    && topic.getOrDefault(ThrottleGateway.FOLLOWER_REPLICAS, "").isEmpty()) {
                continue;
            }
            // Only the brokers that these moves need were read, so a rate found here is on a broker that both use.
            for (int broker : found.replicas()) {
                if (configs.getOrDefault(ConfigCalls.brokerResource(broker), Map.of())
                        .containsKey(ThrottleGateway.LEADER_RATE)) {
                    return Optional.of("Another reassignment (" + found.partition() + " to " + found.target()
                            + ") uses the throttle of broker " + broker + ", and a broker has only one rate.");
                }
            }
        }
        return Optional.empty();
    }
}
