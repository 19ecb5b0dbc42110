// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cluster of one broker that results from following all advice works: for transactions, groups and {@code acks=all}. */
@Tag("full")
class AdviceIT {
    /** What depends on where the cluster runs. */
    private static final Set<String> OF_MACHINE = Set.of(
            "node.id",
            "process.roles",
            "listeners",
            "advertised.listeners",
            "controller.listener.names",
            "controller.quorum.voters",
            "log.dirs");

    @Test
    void oneBrokerWorksAsAdvised() throws Exception {
        EditedFile followed = Advice.followed(EditedFile.found("transactions-one-broker.yml")
                .with("confluentinc/cp-kafka:7.6.1", "confluentinc/cp-kafka:8.3.0"));
        TestClusterBuilder builder = TestCluster.builder().nodes(1);
        Map<String, String> properties = Advice.properties(followed);
        properties.keySet().removeAll(OF_MACHINE);
        properties.forEach(builder::property);

        try (TestCluster cluster = builder.start()) {
            String servers = cluster.bootstrapServers();
            Map<String, Object> writing = Map.of(
                    "bootstrap.servers", servers, "transactional.id", "advice", "transaction.timeout.ms", 30_000);
            cluster.admin()
                    .createTopics(List.of(new org.apache.kafka.clients.admin.NewTopic(
                            "orders", java.util.Optional.empty(), java.util.Optional.empty())))
                    .all()
                    .get();
            try (KafkaProducer<String, String> producer =
                    new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer())) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders", "one")).get();
                producer.commitTransaction();
            }
            Map<String, Object> reading = Map.of(
                    "bootstrap.servers",
                    servers,
                    "group.id",
                    "advice",
                    "auto.offset.reset",
                    "earliest",
                    "isolation.level",
                    "read_committed");
            try (KafkaConsumer<String, String> consumer =
                    new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of("orders"));
                int read = 0;
                for (int i = 0; i < 60 && read == 0; i++) {
                    read = consumer.poll(Duration.ofSeconds(1)).count();
                }
                consumer.commitSync();
                assertThat(read).isEqualTo(1);
            }
        }
    }
}
