// SPDX-License-Identifier: Apache-2.0
package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTest;
import io.quorate.testkit.junit.KafkaTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.RoundRobinAssignor;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual's steps for adopting a preset in an application that already runs. */
@KafkaTest(nodes = 1)
@Tag("full")
class ExistingApplicationsIT {
    @Test
    void aRoundRobinGroupAdoptsThePresetInTwoRestarts(TestCluster cluster, @KafkaTopic(partitions = 2) String topic) {
        String servers = cluster.bootstrapServers();
        Map<String, Object> old = Map.of(
                "bootstrap.servers",
                servers,
                "group.id",
                topic,
                "partition.assignment.strategy",
                List.of(RoundRobinAssignor.class));
        ClientConfig.Builder builder = ConsumerPreset.zeroLoss(servers, "member", topic, OffsetReset.earliest());
        Map<String, Object> preset = builder.build().asMap();
        ClientConfig both = builder.with("group.protocol", "classic")
                .with(
                        "partition.assignment.strategy",
                        List.of(RoundRobinAssignor.class, CooperativeStickyAssignor.class))
                .build();
        both.audit().throwIfErrors();

        assertThatThrownBy(() -> share(topic, old, preset)).isInstanceOf(InconsistentGroupProtocolException.class);
        share(topic, old, both.asMap());
        share(topic, both.asMap(), preset);
    }

    private static void share(String topic, Map<String, Object> running, Map<String, Object> joining) {
        try (var first = new KafkaConsumer<>(running, new StringDeserializer(), new StringDeserializer());
                var second = new KafkaConsumer<>(joining, new StringDeserializer(), new StringDeserializer())) {
            first.subscribe(List.of(topic));
            second.subscribe(List.of(topic));
            pollUntilAssigned(List.of(first));
            pollUntilAssigned(List.of(first, second));
        }
    }

    private static void pollUntilAssigned(List<KafkaConsumer<String, String>> members) {
        for (int polls = 0;
                polls < 600 && members.stream().anyMatch(one -> one.assignment().isEmpty());
                polls++) {
            members.forEach(one -> one.poll(Duration.ofMillis(100)));
        }
        assertThat(members).noneMatch(one -> one.assignment().isEmpty());
    }

    @Test
    void anUnnamedStoreKeepsItsState(TestCluster cluster, @KafkaTopic String topic, @TempDir Path state)
            throws Exception {
        String servers = cluster.bootstrapServers();
        Map<String, Object> old =
                Map.of("bootstrap.servers", servers, "application.id", topic, "state.dir", state.toString());
        ClientConfig adopted = StreamsPreset.highlyAvailable(servers, topic, "one", state)
                .with("ensure.explicit.internal.resource.naming", false)
                .build();

        assertThat(countOneMore(cluster, topic, old)).isEqualTo(1);
        assertThat(countOneMore(cluster, topic, adopted.asMap())).isEqualTo(2);
    }

    private static long countOneMore(TestCluster cluster, String topic, Map<String, Object> settings) throws Exception {
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, "key", "value")).get(60, TimeUnit.SECONDS);
        }
        // Emits each count at once, and rejoins without waiting for the previous session to expire.
        Map<String, Object> quick = new HashMap<>(settings);
        quick.putAll(Map.of("statestore.cache.max.bytes", 0, "group.instance.id", "one"));
        quick.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        StreamsConfig config = new StreamsConfig(quick);
        CompletableFuture<Long> counted = new CompletableFuture<>();
        StreamsBuilder topology = new StreamsBuilder(new TopologyConfig(config));
        topology.stream(topic, Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .count()
                .toStream()
                .foreach((key, count) -> counted.complete(count));
        try (KafkaStreams streams = new KafkaStreams(topology.build(), config)) {
            streams.start();
            return counted.get(60, TimeUnit.SECONDS);
        }
    }
}
