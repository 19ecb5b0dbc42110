// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.retention;

import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.Tiering;
import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the brokers that receive a tiered topic but lack tiered storage. It only warns, because a log that is all local can be copied.
 * {@link ReceiverRetention} calls it for a plan, and {@code ReceiverGuard} for the copies of a run.
 */
public final class ReceiverTiering {
    private ReceiverTiering() {}

    /** Reads the handovers only if some brokers have tiered storage and others do not. A broker whose configs were not read is not judged. */
    public static List<ReceiverRetention.Difference> findReceiversWithoutTiering(
            Map<Integer, BrokerSettings> brokers, Supplier<Stream<Handover>> handovers, Predicate<String> isTiered) {
        Map<Integer, BrokerSettings> withoutTiering = new TreeMap<>(brokers);
        if (!withoutTiering.values().removeIf(Tiering::isEnabled) || withoutTiering.isEmpty()) {
            return List.of();
        }
        Map<Integer, Set<String>> tieredTopicsByReceiver = new TreeMap<>();
        handovers
                .get()
                .filter(handover -> withoutTiering.containsKey(handover.receiver())
                        && isTiered.test(handover.partition().topic()))
                .forEach(handover -> tieredTopicsByReceiver
                        .computeIfAbsent(handover.receiver(), _ -> new TreeSet<>())
                        .add(handover.partition().topic()));
        return tieredTopicsByReceiver.entrySet().stream()
                .map(broker -> new ReceiverRetention.Difference(
                        broker.getKey(),
                        "it lacks tiered storage, so a copy of " + Text.named("topic", broker.getValue())
                                + " stalls if any record is only remote. Set " + Tiering.BROKER_ENABLE_KEY
                                + "=true and the settings of the plugins in its file, and restart it.",
                        false))
                .toList();
    }
}
