// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.junit.TestClusterExtension;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tool of docs/reassignment.md as a process, and follows that page to take an emptied broker back into use. */
@Timeout(300)
@Tag("full")
class AddBrokerToolIT {
    /** A child of a non-interactive shell may ignore SIGINT, so the default is SIGTERM, which runs the same hook. */
    private static final String SIGNAL = System.getProperty("quorate.test.signal", "TERM");

    @RegisterExtension
    static final TestClusterExtension KAFKA =
            TestClusterExtension.of(Brokers.withOneController(KafkaDistribution.CURRENT, 2));

    private final TestCluster cluster = KAFKA.cluster();
    private final Admin admin = cluster.admin();
    private final List<Process> tools = new ArrayList<>();
    private final Path directory;

    AddBrokerToolIT(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void endTools() {
        tools.forEach(tool -> tool.destroyForcibly().onExit().join());
    }

    @Test
    void anInterruptedToolResumesAndAnEmptiedBrokerIsFilledAgain() throws Exception {
        createOrdersOnFirstBroker();
        assertExit(startTool("no\n", "1MB/s", "2"), 2, "No run was started");
        assertSettledOn(1, 1);

        Process interrupted = startTool("yes\n", "1MB/s", "2");
        Await.until(() -> assertThat(
                        admin.listPartitionReassignments().reassignments().get())
                .as(output())
                .isNotEmpty());
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + SIGNAL + " " + interrupted.pid())
                        .start()
                        .waitFor())
                .isZero();
        assertExit(interrupted, SIGNAL.equals("INT") ? 130 : 143, "DETACHED after", "resume()");
        assertThat(admin.listPartitionReassignments().reassignments().get()).hasSize(1);
        assertThat(dynamicConfigs()).contains("leader.replication.throttled.rate=1000000");

        assertExit(startTool("", "100MB/s", "resume"), 0, "COMPLETED after");
        assertSettledOn(1, 2);
        assertExit(startTool("", "100MB/s", "resume"), 2, "No run was started or resumed");

        if (Brokers.areAtLeast("4.3")) {
            emptySecondBrokerAndTakeItBack();
        }
    }

    private void emptySecondBrokerAndTakeItBack() throws Exception {
        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Reassignments moves = Reassignments.of(quorate);
            moves.start(moves.plan(ReassignmentGoal.decommission(2)))
                    .await(Await.LIMIT)
                    .requireSuccess();
            Await.until(() -> assertThat(replicas()).containsExactly(1, 1));
            cluster.stop(2);
            Everywhere.await(
                    admin, state -> state.onlineBrokers().contains(2) ? List.of("broker 2 is online") : List.of());
            moves.unregister(2);
            cluster.start(2);
            Await.until(() -> assertThat(dynamicConfigs()).containsExactly("cordoned.log.dirs=*"));
            assertExit(startTool("yes\n", "100MB/s", "2"), 2, "Uncordon");

            // docs begin
            Configs configs = quorate.configs();
            ConfigUpdate uncordon = ConfigUpdate.of(Configs.broker(2)).remove("cordoned.log.dirs");
            configs.apply(configs.plan(uncordon)).requireSuccess();
            // docs end
        }
        assertExit(startTool("yes\n", "100MB/s", "2"), 0, "COMPLETED after");
        assertSettledOn(1, 2);
    }

    /** Each of the two partitions takes about 40 s to copy at 1 MB/s. */
    private void createOrdersOnFirstBroker() throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1), 1, List.of(1)))))
                .all()
                .get();
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int record = 0; record < 160; record++) {
                producer.send(new ProducerRecord<>("orders", record % 2, null, new byte[500_000]))
                        .get();
            }
        }
    }

    private Process startTool(String input, String throttle, String brokerOrResume) throws IOException {
        Process tool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                        "-cp",
                        System.getProperty("java.class.path"),
                        AddBrokerTool.class.getName(),
                        cluster.bootstrapServers(),
                        throttle,
                        brokerOrResume)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output.txt").toFile())
                .start();
        tools.add(tool);
        try (OutputStream answers = tool.getOutputStream()) {
            answers.write(input.getBytes(UTF_8));
        }
        return tool;
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output.txt"));
    }

    private void assertExit(Process tool, int exitCode, String... texts) throws Exception {
        assertThat(tool.waitFor(Await.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .as(output())
                .isTrue();
        assertThat(tool.exitValue()).as(output()).isEqualTo(exitCode);
        assertThat(output()).contains(texts).doesNotContain("Exception");
    }

    private void assertSettledOn(Integer... brokers) throws Exception {
        Await.until(() -> {
            assertThat(replicas()).containsExactlyInAnyOrder(brokers);
            assertThat(admin.listPartitionReassignments().reassignments().get()).isEmpty();
            assertThat(dynamicConfigs()).isEmpty();
        });
    }

    private List<Integer> replicas() throws Exception {
        var topics = admin.describeTopics(List.of("orders")).allTopicNames().get();
        return requireNonNull(topics.get("orders")).partitions().stream()
                .flatMap(partition -> partition.replicas().stream())
                .map(Node::id)
                .toList();
    }

    /** Returns what is set on the topic or on one of the brokers, which includes throttles and cordons. */
    private List<String> dynamicConfigs() throws Exception {
        List<ConfigResource> resources = List.of(
                new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                new ConfigResource(ConfigResource.Type.BROKER, "2"));
        return admin.describeConfigs(resources).all().get().values().stream()
                .flatMap(config -> config.entries().stream())
                .filter(AddBrokerToolIT::isDynamic)
                .map(entry -> entry.name() + "=" + entry.value())
                .toList();
    }

    private static boolean isDynamic(ConfigEntry entry) {
        return entry.source() == ConfigSource.DYNAMIC_BROKER_CONFIG
                || entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG;
    }
}
