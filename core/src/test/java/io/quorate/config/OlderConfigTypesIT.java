// SPDX-License-Identifier: Apache-2.0
package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Brokers log an ERROR for a type of config resource that they do not know, so their logs are the oracle. */
@Tag("full")
class OlderConfigTypesIT {
    @Test
    void brokersWithZooKeeperAreNotAsked() throws Exception {
        try (TestCluster cluster =
                        TestCluster.builder().version("2.6.3").nodes(1).start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            commit(cluster);

            assertThat(quorate.backup().isComplete()).isTrue();
            assertThatThrownBy(() -> quorate.configs().observe(Configs.group("billing")))
                    .hasMessageContaining("Kafka 4.0");
            assertThatThrownBy(() -> quorate.configs().observe(Configs.clientMetrics("all")))
                    .hasMessageContaining("Kafka 3.7");
            assertNotAsked(cluster);
        }
    }

    @Test
    void groupConfigsAreReadOnceEveryBrokerIsUpgraded() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .version("3.8.0")
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            commit(cluster);
            assertThat(quorate.backup().isComplete()).isTrue();
            assertThat(quorate.configs().observe(Configs.clientMetrics("all"))).isNotNull();
            assertNotAsked(cluster);

            upgrade(cluster, 2);
            ClusterBackup mixed = quorate.backup();
            assertThat(mixed.isComplete()).isTrue();
            assertThat(mixed.configs(ConfigScope.GROUP).gaps())
                    .anyMatch(gap -> gap.describe().contains("on every broker"));
            assertNotAsked(cluster);

            upgrade(cluster, 1);
            Configs configs = quorate.configs();
            configs.apply(configs.plan(
                            ConfigUpdate.of(Configs.group("billing")).set("consumer.session.timeout.ms", "50000")))
                    .requireSuccess();
            assertThat(quorate.backup().configs(ConfigScope.GROUP).orElse(Map.of()))
                    .containsKey("billing");
        }
    }

    private static void upgrade(TestCluster cluster, int node) {
        cluster.stop(node);
        cluster.install(node, KafkaDistribution.of(KafkaDistribution.CURRENT));
        cluster.start(node);
    }

    private static void commit(TestCluster cluster) throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                .all()
                .get();
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.put("group.id", "billing");
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)));
        }
    }

    private static void assertNotAsked(TestCluster cluster) {
        cluster.nodes()
                .forEach(node -> assertThat(node.logFile()).content().doesNotContain("Unexpected resource type"));
    }
}
