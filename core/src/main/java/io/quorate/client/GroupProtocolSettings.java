// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import java.util.Optional;

/**
 * Adds the group protocol and its settings to a consumer preset. The settings of the classic protocol are omitted with
 * {@code group.protocol=consumer}, because the consumer would refuse to start.
 */
final class GroupProtocolSettings {
    private GroupProtocolSettings() {}

    static void add(ClientConfig.Builder builder, Optional<String> protocol) {
        if (protocol.isPresent() && protocol.get().equalsIgnoreCase("consumer")) {
            builder.set(
                    ConsumerRules.PROTOCOL,
                    "consumer",
                    "a rebalance pauses only the partitions that move; the brokers control the timeouts",
                    "KIP-848; group.version is finalized");
            return;
        }
        builder.set(ConsumerRules.PROTOCOL, "classic", "supported by all broker versions", "KIP-848")
                .set(
                        "session.timeout.ms",
                        45_000,
                        "a member or coordinator restart does not trigger a rebalance",
                        "KIP-735")
                .set("heartbeat.interval.ms", 3_000, "tolerates many missed heartbeats", "Kafka's default")
                .set(
                        "partition.assignment.strategy",
                        "org.apache.kafka.clients.consumer.CooperativeStickyAssignor",
                        "a rebalance pauses only the partitions that move; migrating from RangeAssignor takes"
                                + " two rolling restarts",
                        "KIP-429");
    }
}
