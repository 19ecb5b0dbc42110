// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static io.quorate.config.Scene.entry;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.DEFAULT_CONFIG;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.topic.Risk;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker that is down voids the ticket of a broker config only if the change has a new risk or victim. */
class TicketsInAnOutageTest {
    private static final String UNCLEAN = "unclean.leader.election.enable";
    private static final String COMPRESSION = "compression.type";
    private static final ConfigUpdate CLUSTER = ConfigUpdate.of(Configs.cluster());
    private static final ConfigUpdate GZIP = CLUSTER.set(COMPRESSION, "gzip");

    private final Scene scene = new Scene().withTopic("orders", Map.of(), 2, 3).withTopic("metrics", Map.of(), 3);

    TicketsInAnOutageTest() {
        scene.usesKRaft = true;
        List.of(1, 2, 3).forEach(nodeId -> start(nodeId, "producer"));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void theTicketOfAHarmlessDefaultHoldsWhenABrokerStopsOrReturns(boolean isListed, boolean areTopicsHidden) {
        if (areTopicsHidden) {
            scene.visibility = TopicVisibility.partial(Set.of("secret"));
        }
        ConfigPlan healthy = scene.plan(GZIP);
        stop(3, isListed);
        ConfigPlan degraded = scene.plan(GZIP);

        degraded.requireSameAs(healthy.toJson());
        healthy.requireSameAs(degraded.toJson());
    }

    @Test
    void anOutageExcusesNoChangeOfAnotherBrokerOrOfTheValue() {
        String healthy = scene.plan(GZIP).toJson();
        stop(3, true);
        String degraded = scene.plan(GZIP).toJson();

        for (String ticket : List.of(healthy, degraded)) {
            start(2, "producer");
            assertThatThrownBy(() ->
                            scene.plan(CLUSTER.set(COMPRESSION, "producer")).requireSameAs(ticket))
                    .hasMessageContaining("config " + COMPRESSION);
            start(2, "lz4");
            assertThatThrownBy(() -> scene.plan(GZIP).requireSameAs(ticket)).hasMessageContaining("broker 2");
        }
    }

    @Test
    void aNewBrokerVoidsTheTicket() {
        String ticket = scene.plan(GZIP).toJson();
        start(4, "lz4");

        assertThatThrownBy(() -> scene.plan(GZIP).requireSameAs(ticket)).hasMessageContaining("broker 4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRiskThatComesWithTheOutageVoidsTheTicket(boolean isListed) {
        ConfigUpdate month = CLUSTER.set("log.retention.ms", "2592000000");
        String ticket = scene.plan(month).toJson();
        stop(3, isListed);

        assertThatThrownBy(() -> scene.plan(month).requireSameAs(ticket)).hasMessageContaining("risk DATA_LOSS");
    }

    @Test
    void aTicketForElectionsOnTheControllerCoversOnlyTheOfflineTopicsThatItShowed() {
        scene.brokers.keySet().retainAll(Set.of(1));
        ConfigUpdate update = ConfigUpdate.of(Configs.broker(1)).set(UNCLEAN, "true");
        takeOffline("metrics");
        ConfigPlan filed = scene.plan(update);
        assertThat(filed.risks()).containsExactly(Risk.DATA_LOSS);

        scene.withTopic("created", Map.of(), 2).plan(update).requireSameAs(filed.toJson());
        takeOffline("orders");

        assertThatThrownBy(() -> scene.plan(update).requireSameAs(filed.toJson()))
                .hasMessageContaining("topic orders");
        filed.requireSameAs(scene.plan(update).toJson());
    }

    @Test
    void aTicketForElectionsInTheClusterSurvivesAnOutageUntilAnotherTopicIsOffline() {
        ConfigUpdate update = CLUSTER.set(UNCLEAN, "true");
        takeOffline("metrics");
        String ticket = scene.plan(update).toJson();

        stop(3, true);
        scene.withTopic("created", Map.of(), 2).plan(update).requireSameAs(ticket);
        takeOffline("created");

        assertThatThrownBy(() -> scene.plan(update).requireSameAs(ticket)).hasMessageContaining("topic created");
    }

    private void start(int nodeId, String compression) {
        scene.withBroker(
                nodeId,
                entry(UNCLEAN, "false", DEFAULT_CONFIG),
                entry(COMPRESSION, compression, STATIC_BROKER_CONFIG),
                entry("process.roles", nodeId == 1 ? "broker,controller" : "broker", STATIC_BROKER_CONFIG));
    }

    /** Only kafka-clients 4.0 and later list a broker that is down. */
    private void stop(int nodeId, boolean isListed) {
        scene.brokers.remove(nodeId);
        if (isListed) {
            scene.brokers.put(nodeId, BrokerValues.unread(scene.described));
        }
    }

    private void takeOffline(String topic) {
        Partition offline = Partition.builder(0)
                .replicas(List.of(3))
                .isr(List.of())
                .leader(Partition.NO_LEADER)
                .build();
        scene.topics.put(topic, Topic.builder(topic).partition(offline).build());
    }
}
