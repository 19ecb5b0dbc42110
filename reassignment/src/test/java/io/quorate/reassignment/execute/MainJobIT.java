// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.fixture.OldRecords;
import io.quorate.observe.ClusterConditions;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.Quorum;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.TestClusterBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Takes one broker to three under traffic with the README's durability plan, and kills a broker. Only Kafka's own clients judge the
 * result. On 2.6.3, 3.5.2 and 3.8.0, a dynamic min ISR alone would delete the old records (KAFKA-17584).
 */
@Timeout(400)
@Tag("full")
class MainJobIT {
    private static final DurabilityPolicy POLICY = DurabilityPolicy.builder().build();
    private static final String ORDERS = "orders";
    private static final int PARTITIONS = 3;
    private static final List<String> TOPICS =
            List.of(ORDERS, OldRecords.TOPIC, "__consumer_offsets", "__transaction_state");
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    /** With the testkit's 2 s, a busy machine moves leaders. */
    private static final String SESSION_MS = "6000";

    /** Node 1 stays the only controller, so it must survive. */
    @Test
    void keepsEveryRecordWithAStaticQuorum() throws Exception {
        growAndKill(
                kraft("3.8.0", Quorum.STATIC),
                NodeSpec::broker,
                DurabilityPolicy.builder().controllers(1).build(),
                2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.9.2", "4.4.0"})
    void keepsEveryRecordWithADynamicQuorum(String release) throws Exception {
        growAndKill(kraft(release, Quorum.DYNAMIC), NodeSpec::combined, POLICY, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.6.3", "3.5.2"})
    void keepsEveryRecordWithZooKeeper(String release) throws Exception {
        TestClusterBuilder one = TestCluster.builder()
                .version(release)
                .layout(Layout.ZOOKEEPER)
                .nodes(1)
                .property("zookeeper.session.timeout.ms", SESSION_MS);

        growAndKill(one, NodeSpec::broker, POLICY, 1);
    }

    private static TestClusterBuilder kraft(String release, Quorum quorum) {
        return TestCluster.builder()
                .version(release)
                .nodes(1)
                .quorum(quorum)
                .property("broker.session.timeout.ms", SESSION_MS);
    }

    private static void growAndKill(
            TestClusterBuilder one, IntFunction<NodeSpec> added, DurabilityPolicy policy, int victim) throws Exception {
        OldRecords.BROKER_PROPERTIES.forEach(one::property);
        try (TestCluster cluster = one.start()) {
            Admin admin = cluster.admin();
            admin.createTopics(List.of(new NewTopic(ORDERS, PARTITIONS, (short) 1)))
                    .all()
                    .get();
            OldRecords old = OldRecords.on(cluster);
            Numbers.createInternalTopics(cluster.clientConfig(), ORDERS);
            // Clients need the addresses of the new brokers to start after the loss of the first.
            cluster.placeNode(added.apply(2));
            cluster.placeNode(added.apply(3));
            Map<String, Object> paced = new HashMap<>(cluster.clientConfig());
            paced.put("linger.ms", 20);

            try (Numbers numbers = Numbers.startWriting(paced, ORDERS)) {
                numbers.awaitMore(20);
                cluster.start(2, 3);
                Everywhere.await(admin, ClusterConditions.brokersOnline(Set.copyOf(BROKERS)));

                makeDurable(cluster, policy);

                assertInSync(admin, BROKERS);
                assertMinIsrIsTwo(admin);
                old.assertKept();
                assertThat(partitions(admin, List.of(ORDERS)))
                        .as("the victim leads a partition with traffic")
                        .anyMatch(partition -> partition.leader().id() == victim);

                cluster.kill(victim);

                numbers.awaitMore(50);
                assertInSync(admin, BROKERS.stream().filter(id -> id != victim).toList());
                old.assertKept();
                List<Integer> acknowledged = numbers.end();
                assertThat(numbers.readAll(PARTITIONS)).isEqualTo(acknowledged);
            }
        }
    }

    private static void makeDurable(TestCluster cluster, DurabilityPolicy policy) {
        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Reassignments moves = Reassignments.of(quorate)
                    .throttle(DataRate.ofMegabytesPerSecond(50))
                    .journal(FileJournal.in(cluster.directory().resolve("journal")));
            moves.start(moves.plan(policy)).await(Duration.ofMinutes(3)).requireSuccess();
        }
    }

    private static void assertInSync(Admin admin, List<Integer> brokers) throws Exception {
        Await.until(() -> assertThat(partitions(admin, TOPICS))
                .allSatisfy(
                        partition -> assertThat(partition.isr()).map(Node::id).hasSameElementsAs(brokers)));
    }

    private static void assertMinIsrIsTwo(Admin admin) throws Exception {
        List<ConfigResource> topics = TOPICS.stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList();
        Await.until(() -> assertThat(admin.describeConfigs(topics).all().get().values())
                .map(config -> config.get("min.insync.replicas").value())
                .containsOnly("2"));
    }

    private static List<TopicPartitionInfo> partitions(Admin admin, List<String> topics) throws Exception {
        return admin.describeTopics(topics).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }
}
