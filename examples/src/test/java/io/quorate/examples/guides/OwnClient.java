// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A client of an {@link OwnBroker}, which uses only Kafka's own classes.
 *
 * @param port the name of the port at which it reaches each node
 */
record OwnClient(Hosts hosts, String port, Map<String, String> login) {
    OwnClient as(String user, String mechanism) {
        String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        String jaas = "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s-made-up\";"
                .formatted(module, user, user);
        return with(
                Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", mechanism, "sasl.jaas.config", jaas));
    }

    OwnClient with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(login);
        all.putAll(more);
        return new OwnClient(hosts, port, all);
    }

    Map<String, Object> settings(Integer... nodes) {
        Map<String, Object> settings = new HashMap<>(login);
        settings.put(
                "bootstrap.servers",
                List.of(nodes).stream()
                        .map(id -> "127.0.0.1:" + hosts.port(id, port))
                        .collect(Collectors.joining(",")));
        return settings;
    }

    void assertOnlyItsCredentialsLogInTo(int id) throws Exception {
        try (Admin admin = Admin.create(settings(id))) {
            assertThat(admin.describeCluster().nodes().get())
                    .anyMatch(node -> node.id() == id && node.port() == hosts.port(id, port));
            // Only that node can answer this.
            assertThat(admin.describeLogDirs(List.of(id))
                            .allDescriptions()
                            .get()
                            .get(id))
                    .containsOnlyKeys(hosts.data(id).toString());
        }
        Map<String, Object> wrong = settings(id);
        String jaas = login.get("sasl.jaas.config");
        if (jaas != null) {
            wrong.put("sasl.jaas.config", jaas.replace("made-up", "wrong"));
            assertRejected(wrong, SaslAuthenticationException.class);
        } else if (wrong.keySet().removeIf(key -> key.startsWith("ssl.keystore."))) {
            assertRejected(wrong, SslAuthenticationException.class);
        }
    }

    private static void assertRejected(Map<String, Object> settings, Class<? extends Exception> cause) {
        try (Admin admin = Admin.create(settings)) {
            assertThatThrownBy(() -> admin.describeCluster().nodes().get()).hasCauseInstanceOf(cause);
        }
    }

    /** Writes a value to each partition, and returns the records in the form of {@link #read}. */
    List<String> write(String topic, String value) throws Exception {
        List<String> written = new ArrayList<>();
        try (var producer = new KafkaProducer<>(settings(1), new StringSerializer(), new StringSerializer())) {
            for (var partition : producer.partitionsFor(topic)) {
                long offset = producer.send(new ProducerRecord<>(topic, partition.partition(), "key", value))
                        .get()
                        .offset();
                written.add(partition.partition() + "@" + offset + " " + value);
            }
        }
        return written;
    }

    /** Returns the partition, offset and value of every record. */
    List<String> read(String topic) throws Exception {
        List<String> found = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(settings(1, 2, 3), new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(each -> new TopicPartition(topic, each.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            Await.until(() -> {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(each -> found.add(each.partition() + "@" + each.offset() + " " + each.value()));
                ends.forEach((partition, end) ->
                        assertThat(consumer.position(partition)).isGreaterThanOrEqualTo(end));
            });
        }
        return found;
    }
}
