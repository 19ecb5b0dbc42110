// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Advises on the static broker configs that would give future topics fewer replicas or a lower min ISR than the policy requires. */
final class ConfigAdvice {
    /** A broker config, and the internal topic whose creation it governs; "" for a config that governs user topics. */
    private record Key(String name, String topic) {}

    private static final Key DEFAULT_FACTOR = new Key("default.replication.factor", "");
    private static final Key OFFSETS_FACTOR = new Key("offsets.topic.replication.factor", "__consumer_offsets");
    private static final List<Key> FACTORS = List.of(
            DEFAULT_FACTOR,
            OFFSETS_FACTOR,
            new Key("transaction.state.log.replication.factor", "__transaction_state"),
            new Key("share.coordinator.state.topic.replication.factor", "__share_group_state"));
    private static final List<Key> MIN_ISRS = List.of(
            new Key("transaction.state.log.min.isr", "__transaction_state"),
            new Key("share.coordinator.state.topic.min.isr", "__share_group_state"));

    private ConfigAdvice() {}

    static List<DurabilityAdvice> of(DurabilityPolicy policy, ClusterState state) {
        List<DurabilityAdvice> advice =
                new ArrayList<>(adviceForValuesBelow(policy.replicationFactor(), FACTORS, state));
        advice.addAll(adviceForValuesBelow(policy.minInSyncReplicas(), MIN_ISRS, state));
        return advice;
    }

    /** Why the default min ISR must stay below the policy for now, and what to do; empty if raising it harms no future topic. */
    static Optional<String> whyDefaultMinIsrMustWait(DurabilityPolicy policy, ClusterState state) {
        int wanted = policy.minInSyncReplicas();
        // The other internal topics are created with a min ISR of their own.
        List<String> needed = adviceForValuesBelow(wanted, List.of(DEFAULT_FACTOR, OFFSETS_FACTOR), state).stream()
                .map(low -> low.key() + "=" + policy.replicationFactor())
                .toList();
        if (needed.isEmpty()
                || state.minIsr().isCapped()
                || state.minIsr().lowestDefault().orElse(wanted) >= wanted) {
            return Optional.empty();
        }
        return Optional.of(
                "The default min.insync.replicas is not raised yet, because before Kafka 3.7 a new topic with fewer than "
                        + wanted + " replicas would reject every write with acks=all. Set "
                        + String.join(" and ", needed)
                        + " on every node, restart those that changed, and run a new durability plan.");
    }

    private static List<DurabilityAdvice.StaticBrokerConfig> adviceForValuesBelow(
            int wanted, List<Key> keys, ClusterState state) {
        List<DurabilityAdvice.StaticBrokerConfig> advice = new ArrayList<>();
        for (Key key : keys) {
            OptionalInt lowest = state.brokerConfigs().orElse(Map.of()).values().stream()
                    .flatMapToInt(configs -> configs.intValue(key.name()).stream())
                    .min();
            // The config has no effect on an internal topic that already exists.
            if (lowest.isPresent()
                    && lowest.getAsInt() < wanted
                    && (key.topic().isEmpty() || state.topic(key.topic()).isEmpty())) {
                advice.add(new DurabilityAdvice.StaticBrokerConfig(key.name(), lowest.getAsInt(), wanted));
            }
        }
        return advice;
    }
}
