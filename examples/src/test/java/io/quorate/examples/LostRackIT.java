// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples;

import static io.quorate.examples.OnCallGuideIT.await;
import static io.quorate.examples.OnCallGuideIT.printed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.spring.QuorateAutoConfiguration;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.load.ProducerSpec;
import io.quorate.testkit.load.Workload;
import io.quorate.testkit.load.WorkloadReport;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicRules;
import io.quorate.topic.apply.StartUpResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.kafka.core.KafkaAdmin;

/** Follows "A rack is gone" in the on-call guide under transactional traffic, and starts a Spring application after each step. */
@Tag("full")
@Isolated("reads what the guide prints")
@Timeout(600)
class LostRackIT {
    private static final Duration ENOUGH = Duration.ofMinutes(3);
    private static final Map<String, Object> SWITCH = Map.of("QUORATE_STARTUP_ONDRIFT", "warn");
    private static final TopicPolicies POLICIES = TopicPolicies.builder()
            .rules(TopicRules.highlyAvailable())
            .topic(TopicPolicy.named("orders").minInSyncReplicas(2).build())
            .build()
            .forOwnTopics();

    /** Has two replicas in the rack that is lost, so it falls below min ISR. */
    private static final TopicPartition CROWDED = new TopicPartition("orders", 0);

    @Test
    void theGuideReplacesARackOnTheCurrentRelease() throws Exception {
        replaceRack(TestCluster.builder());
    }

    @Test
    void theGuideReplacesARackOnKafka39() throws Exception {
        replaceRack(TestCluster.builder().version("3.9.2"));
    }

    private static void replaceRack(TestClusterBuilder builder) throws Exception {
        try (TestCluster cluster = builder.quorum(Quorum.DYNAMIC)
                        .timeouts(Timeouts.KAFKA_DEFAULTS)
                        .startTimeout(ENOUGH)
                        .node(NodeSpec.combined(1).withRack("a"))
                        .node(NodeSpec.combined(2).withRack("b"))
                        .node(NodeSpec.combined(3).withRack("c"))
                        .node(NodeSpec.broker(4).withRack("c"))
                        .node(NodeSpec.broker(5).withRack("a"))
                        .property("default.replication.factor", "3")
                        .property("min.insync.replicas", "2")
                        .property("offsets.topic.num.partitions", "2")
                        .property("transaction.state.log.num.partitions", "2")
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig());
                Workload load = traffic(cluster)) {
            Admin admin = cluster.admin();
            awaitWrites(admin);
            cluster.kill(3, 4);
            await(() -> admin.describeCluster().nodes().get().size() == 3);
            awaitMetadataOnEveryBroker(admin);
            assertThat(printed(() -> OnCallGuide.checkHealth(quorate))).contains("partitions-under-min-isr");
            startApplication(cluster, Map.of());

            OnCallGuide.lowerMinIsr(quorate);
            awaitWrites(admin);
            assertThatThrownBy(() -> startApplication(cluster, Map.of()))
                    .hasStackTraceContaining("QUORATE_STARTUP_ONDRIFT=warn");
            assertThatThrownBy(() -> check(quorate).requireSuccess()).hasMessageContaining("failingOn");
            OnCallGuide.startDespiteMinIsr(quorate, POLICIES);
            TopicPolicies missing = TopicPolicies.builder()
                    .topic(TopicPolicy.named("absent").build())
                    .build();
            assertThatThrownBy(() -> OnCallGuide.startDespiteMinIsr(quorate, missing))
                    .hasMessageContaining("does not exist");
            startApplication(cluster, SWITCH);

            OnCallGuide.emptyTheRack(quorate);
            assertThat(check(quorate).warnings())
                    .as("the lost rack does not count")
                    .isEmpty();
            startApplication(cluster, SWITCH);

            cluster.addNode(NodeSpec.combined(6).withRack("d"));
            startApplication(cluster, SWITCH);

            OnCallGuide.restoreDurability(quorate);
            assertThat(check(quorate).describe()).contains("warning: the rules require replicas to span");
            startApplication(cluster, Map.of());

            assertThat(printed(() -> OnCallGuide.spreadOverRacks(quorate)))
                    .doesNotContain("loses the quorum", "only two racks", "no rack is known");
            startApplication(cluster, Map.of());

            awaitWrites(admin);
            WorkloadReport report = load.stop(ENOUGH);
            report.throwIfNotClean();
            assertThat(report.acknowledged()).isPositive();
            assertThat(check(quorate).warnings()).isEmpty();
            assertThat(partitions(admin))
                    .allSatisfy(partition ->
                            assertThat(partition.isr()).map(Node::rack).containsExactlyInAnyOrder("a", "b", "d"));
            assertThat(admin.describeMetadataQuorum().quorumInfo().get().voters())
                    .map(voter -> voter.replicaId())
                    .containsExactlyInAnyOrder(1, 2, 6);
        }
    }

    private static Workload traffic(TestCluster cluster) throws Exception {
        NewTopic orders = new NewTopic("orders", Map.of(0, List.of(3, 4, 1), 1, List.of(2, 3, 5), 2, List.of(4, 1, 2)));
        cluster.admin()
                .createTopics(List.of(orders.configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        await(() -> end(cluster.admin()) == 0);
        return Workload.builder(cluster.clientConfig())
                .topics("orders")
                .producer(ProducerSpec.transactional("shop")
                        .with("linger.ms", 500)
                        .transactionEvery(100, Duration.ofSeconds(2))
                        .abortEvery(5))
                .group("billing", 1)
                .recordsPerSecond(20)
                .startTimeout(ENOUGH)
                .start();
    }

    private static void startApplication(TestCluster cluster, Map<String, Object> variables) {
        Map<String, Object> properties = Map.of(
                "quorate.rules",
                "highly-available",
                "quorate.topics.orders.partitions",
                "3",
                "quorate.topics.orders.min-in-sync-replicas",
                "2");
        try (var context = new AnnotationConfigApplicationContext()) {
            var sources = context.getEnvironment().getPropertySources();
            sources.addFirst(new MapPropertySource("application", properties));
            sources.addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables));
            context.registerBean(KafkaAdmin.class, () -> new KafkaAdmin(cluster.clientConfig()));
            context.register(QuorateAutoConfiguration.class);
            context.refresh();
        }
    }

    private static StartUpResult check(Quorate quorate) {
        return quorate.topics().ensure(POLICIES, Mode.VALIDATE, Duration.ofSeconds(30));
    }

    /** Health may ask a broker that still looks for the new controller. One that reports a later write has applied all before it. */
    private static void awaitMetadataOnEveryBroker(Admin admin) throws Exception {
        var marker = new AlterConfigOp(new ConfigEntry("max.connections", "9999"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(marker)))
                .all()
                .get();
        for (String id : List.of("1", "2", "5")) {
            var broker = List.of(new ConfigResource(ConfigResource.Type.BROKER, id));
            await(() -> admin.describeConfigs(broker).all().get().values().stream()
                    .allMatch(config ->
                            "9999".equals(config.get("max.connections").value())));
        }
    }

    private static void awaitWrites(Admin admin) throws Exception {
        long before = end(admin);
        await(() -> end(admin) > before + 20);
    }

    private static long end(Admin admin) throws Exception {
        return admin.listOffsets(Map.of(CROWDED, OffsetSpec.latest()))
                .partitionResult(CROWDED)
                .get()
                .offset();
    }

    private static List<TopicPartitionInfo> partitions(Admin admin) throws Exception {
        var names = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        return admin.describeTopics(names).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }
}
