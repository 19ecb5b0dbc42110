// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.RollingRestart;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows remedies on brokers that have records. {@code GrowthGuideIT} follows the guide that K08 names. */
@Tag("full")
class LintRemediesIT {
    private static final String MIN_ISR = "min.insync.replicas";
    private static final int RECORDS = 100;

    @Test
    void recordsSurviveANewLogDirAndTheSuggestedRetention() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .property("log.retention.days", "30")
                .property("log.initial.task.delay.ms", "0")
                .start()) {
            write(cluster, 1);
            String[] offer = EditedFile.properties("process.roles=broker", "node.id=1", "log.retention.days=30")
                    .fixedBy(LintRule.K29)
                    .getFirst()
                    .replace("Did you mean ", "")
                    .split("[=?]", -1);

            cluster.stop(1);
            Path old = Path.of(cluster.properties(1).get("log.dirs"));
            Path records = Files.createDirectory(old.resolve("records"));
            try (Stream<Path> files = Files.list(old)) {
                for (Path file : files.filter(each -> !each.equals(records)).toList()) {
                    Files.move(file, records.resolve(file.getFileName()));
                }
            }
            cluster.configure(
                    1, Map.of("log.dirs", records.toString(), offer[0], offer[1]), Set.of("log.retention.days"));
            cluster.start(1);

            assertRecords(cluster);
            assertThat(config(cluster, "orders", "retention.ms")).isEqualTo("2592000000");
        }
    }

    @Test
    void existingTopicsGetTheNewMinIsr() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .nodes(3)
                        .property(MIN_ISR, "1")
                        .property("default.replication.factor", "3")
                        .property("transaction.state.log.min.isr", "1")
                        .start();
                Quorate quorate = Quorate.connect(cluster.bootstrapServers())) {
            write(cluster, 3);
            cluster.admin().fenceProducers(List.of("shop")).all().get(); // creates __transaction_state

            RollingRestart.of(cluster)
                    .configuring(Map.of(MIN_ISR, "2", "transaction.state.log.min.isr", "2"), Set.of())
                    .run();
            assertThat(config(cluster, "orders", MIN_ISR)).isEqualTo("1");
            Configs configs = quorate.configs();
            configs.apply(configs.plan(ConfigUpdate.of(Configs.cluster()).set(MIN_ISR, "2")))
                    .requireSuccess();
            assertThat(config(cluster, "__transaction_state", MIN_ISR)).isEqualTo("1");
            configs.apply(configs.plan(ConfigUpdate.of(Configs.topic("__transaction_state"))
                            .set(MIN_ISR, "2")))
                    .requireSuccess();

            assertRecords(cluster);
            assertThat(config(cluster, "orders", MIN_ISR)).isEqualTo("2");
            assertThat(config(cluster, "__transaction_state", MIN_ISR)).isEqualTo("2");
        }
    }

    @Test
    void recordsSurviveThePinnedReleaseAndTheMigration() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                .nodes(1)
                .version("3.9.2")
                .layout(Layout.ZOOKEEPER)
                .property("zookeeper.session.timeout.ms", "10000")
                .start()) {
            write(cluster, 1);
            cluster.stop(1); // the newer image exits before it runs Kafka
            cluster.start(1);
            assertRecords(cluster);

            String flag = "zookeeper.metadata.migration.enable";
            String protocol = "inter.broker.protocol.version";
            cluster.addNode(NodeSpec.controller(101));
            Map<String, String> migrating = Map.of(
                    flag,
                    "true",
                    protocol,
                    "3.9",
                    Voters.KEY,
                    cluster.properties(101).get(Voters.KEY),
                    "controller.listener.names",
                    "CONTROLLER",
                    "listener.security.protocol.map",
                    "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
            RollingRestart.of(cluster).nodes(1).configuring(migrating, Set.of()).run();
            RollingRestart.of(cluster)
                    .nodes(1)
                    .configuring(Map.of("process.roles", "broker"), Set.of(flag, "zookeeper.connect", protocol))
                    .run();

            assertRecords(cluster);
        }
    }

    private static void write(TestCluster cluster, int replicas) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic("orders", 1, (short) replicas)))
                .all()
                .get();
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>("orders", "order " + i)).get();
            }
        }
    }

    private static void assertRecords(TestCluster cluster) {
        try (var consumer =
                new KafkaConsumer<>(cluster.clientConfig(), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            consumer.seekToBeginning(consumer.assignment());
            int read = 0;
            for (int i = 0; i < 60 && read < RECORDS; i++) {
                read += consumer.poll(Duration.ofSeconds(1)).count();
            }
            assertThat(read).isEqualTo(RECORDS);
        }
    }

    private static String config(TestCluster cluster, String topic, String key) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return cluster.admin()
                .describeConfigs(List.of(resource))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .get(key)
                .value();
    }
}
