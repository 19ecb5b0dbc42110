// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.connection.ClientContext;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.Diagnoser;
import io.quorate.internal.connection.KafkaClients;
import io.quorate.internal.poll.Poller;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.time.Time;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class ClusterPinIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void pinnedClientsWriteToNoOtherClusterAndReturnToTheirOwn(@TempDir Path directory) throws Exception {
        try (TestCluster own = startCluster();
                TestCluster standby = startCluster()) {
            String ownId = own.admin().describeCluster().clusterId().get();
            String standbyId = standby.admin().describeCluster().clusterId().get();
            Path file = Files.writeString(directory.resolve("addresses"), "servers=" + own.bootstrapServers());
            Map<String, Object> settings = new ClientContext(Diagnoser.NONE)
                    .addTo(Map.of(
                            "bootstrap.servers",
                            "${file:" + file + ":servers}",
                            "config.providers",
                            "file",
                            "config.providers.file.class",
                            FileConfigProvider.class.getName()));
            try (Admin admin = ClientSettings.of(settings).createAdmin("test", TIMEOUT)) {
                AdminCalls calls = new AdminCalls(admin, TIMEOUT);
                ClusterPin pin = ClusterPin.open(admin, ownId);
                try (pin) {
                    assertThat(create(calls, "before")).isEmpty();

                    Files.writeString(file, "servers=" + standby.bootstrapServers());
                    own.kill(1);
                    await(
                            "the refusal",
                            () -> create(calls, "during").toString().contains(standbyId));
                    assertThatThrownBy(() -> calls.cluster().describe().get())
                            .hasMessageContainingAll(ownId, standbyId);
                    assertThatThrownBy(() -> produce(settings)).hasMessageContaining(standbyId);
                    assertThat(standby.admin().listTopics().names().get()).containsExactly("orders");
                    assertThat(endOffset(standby)).isZero();

                    Files.writeString(file, "servers=" + own.bootstrapServers());
                    own.start(1);
                    await("a write", () -> create(calls, "after").isEmpty());
                    produce(settings);
                    assertThat(endOffset(own)).isOne();
                }

                Files.writeString(file, "servers=" + standby.bootstrapServers());
                own.kill(1);
                await("the failover", () -> create(calls, "unpinned").isEmpty());
                produce(settings);
                assertThat(endOffset(standby)).isOne();
            }
        }
    }

    private static void await(String what, BooleanSupplier condition) {
        assertThat(Poller.every(Duration.ofMillis(200), Time.system())
                        .timeout(PATIENCE)
                        .until(what, condition::getAsBoolean, met -> met)
                        .last())
                .as(what)
                .isTrue();
    }

    private static TestCluster startCluster() throws Exception {
        TestCluster cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .startTimeout(Duration.ofMinutes(2))
                .start();
        cluster.admin()
                .createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                .all()
                .get();
        return cluster;
    }

    private static Map<String, KafkaException> create(AdminCalls calls, String topic) {
        return calls.topics().create(List.of(new NewTopic(topic, 1, (short) 1)), WriteMode.APPLY);
    }

    private static void produce(Map<String, Object> settings) throws Exception {
        try (Producer<String, String> producer =
                KafkaClients.createProducer("test", settings, new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "value")).get();
        }
    }

    private static long endOffset(TestCluster cluster) throws Exception {
        TopicPartition orders = new TopicPartition("orders", 0);
        return cluster.admin()
                .listOffsets(Map.of(orders, OffsetSpec.latest()))
                .partitionResult(orders)
                .get()
                .offset();
    }
}
