// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import io.quorate.problem.Problem;
import io.quorate.reassignment.progress.ThrottleEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The state of the throttle configs after one call of a {@link ThrottleLease}.
 *
 * @param missing the topics and brokers whose throttle configs lack their expected values, each with the reason
 * @param events what happened, in order
 * @param hasWritten whether Kafka has accepted a change of a config
 */
public record LeaseStatus(Map<ConfigResource, Problem> missing, List<ThrottleEvent> events, boolean hasWritten) {
    /** The status of a call that had nothing to set or restore. */
    public static final LeaseStatus NOTHING_TO_DO = new LeaseStatus(Map.of(), List.of(), false);

    public LeaseStatus {
        missing = Map.copyOf(missing);
        events = List.copyOf(events);
    }

    /** Returns whether all throttle configs have their expected values. */
    public boolean isComplete() {
        return missing.isEmpty();
    }

    /**
     * Returns whether a partition may be copied without exceeding the throttle rate. The topic's throttled replica lists must be set, and
     * the throttle rate must be set on every sending or receiving broker. An offline sender is ignored, because it sends nothing.
     *
     * @param move the senders and receivers
     * @param onlineBrokers the brokers that are alive
     * @return {@code false} if the copy could run unthrottled
     */
    public boolean covers(InFlightMove move, Set<Integer> onlineBrokers) {
        if (missing.containsKey(
                new ConfigResource(ConfigResource.Type.TOPIC, move.partition().topic()))) {
            return false;
        }
        return missing.keySet().stream()
                .filter(resource -> resource.type() == ConfigResource.Type.BROKER)
                .map(resource -> Integer.parseInt(resource.name()))
                .noneMatch(broker -> move.adding().contains(broker)
                        || (move.sources().contains(broker) && onlineBrokers.contains(broker)));
    }
}
