// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import io.quorate.cluster.Clusters;
import io.quorate.cluster.Topic;
import io.quorate.result.ReleasedTicket;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** Released tickets of the configs of a topic, of a broker and of the cluster. */
class ReleasedConfigTicketsTest {
    private final Scene scene = new Scene().withBroker(1).withBroker(2);

    @Test
    void aTicketOfATopicCoversOnlyItsPlan() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("topic-configs");
        scene.withTopic("orders", Map.of("retention.ms", "1209600000", "retention.bytes", "1000000"), 1, 2);
        scene.topics.put(
                "orders",
                Topic.builder("orders")
                        .id(new Uuid(7, 1))
                        .partition(Clusters.partition(0, List.of(1, 2), List.of(1, 2)))
                        .build());
        scene.described = new Config(List.of(
                Scene.entry("retention.ms", "1209600000", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                Scene.entry("retention.bytes", "1000000", ConfigSource.DYNAMIC_TOPIC_CONFIG),
                Scene.entry("cleanup.policy", "delete", ConfigSource.DEFAULT_CONFIG)));
        ConfigUpdate update = ConfigUpdate.of(Configs.topic("orders")).remove("retention.bytes");

        ticket.assertIsOf(scene.plan(update.set("retention.ms", "86400000")), "risks");
        ticket.assertRefuses(scene.plan(update.set("retention.ms", "1000")), "config retention.ms");
    }

    @Test
    void aTicketOfABrokerCoversOnlyItsPlan() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("broker-configs");
        ConfigUpdate update = ConfigUpdate.of(Configs.broker(1)).set("max.connections", "200");
        scene.brokers.remove(2);

        ticket.assertIsOf(scene.plan(update));

        scene.withBroker(1, Scene.entry("max.connections", "150", ConfigSource.DYNAMIC_BROKER_CONFIG));
        ticket.assertRefuses(scene.plan(update), "max.connections");
    }

    @Test
    void aTicketCoversTheReturnOfItsUnreadBrokerButNoNewBroker() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("configs-unread-broker");
        ConfigUpdate update = ConfigUpdate.of(Configs.cluster()).set("max.connections", "200");
        scene.withTopic("orders", Map.of(), 1, 3);

        ticket.assertIsOf(scene.plan(update), "unreadBrokers");

        scene.withBroker(3).plan(update).requireSameAs(ticket.json());
        ticket.assertRefuses(scene.withBroker(4).plan(update), "broker 4");
    }

    @Test
    void aTicketForMinIsrCoversOnlyTheOfflineTopicsThatItShowed() throws IOException {
        ReleasedTicket ticket = ReleasedTicket.named("configs-offline-topics");
        ConfigUpdate update = ConfigUpdate.of(Configs.cluster()).set("min.insync.replicas", "2");
        Map<String, String> ownMinIsr = Map.of("min.insync.replicas", "1");
        scene.elr = 1;
        scene.withTopic("orders", ownMinIsr, 1).withTopic("scratch", ownMinIsr, 1);
        takeOffline("scratch");

        ticket.assertIsOf(scene.plan(update), "risks");

        takeOffline("orders");
        ticket.assertRefuses(scene.plan(update), "topic orders");
    }

    private void takeOffline(String topic) {
        scene.topics.put(topic, Clusters.topic(topic, Clusters.partition(0, List.of(1), List.of())));
    }
}
