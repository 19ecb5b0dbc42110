// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.testkit.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Brokers that are down although Kafka does not say so, and the harmless situations that look similar. */
@Tag("full")
@Timeout(400)
class RestartSafetyIT {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    private static final int BROKER = 4;

    @Test
    void aBrokerThatDiedWithTheActiveControllerIsDownButAFailoverOrADeniedReadIsHarmless() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .security(Security.saslPlain().withAuthorizer())
                        .timeouts(Timeouts.KAFKA_DEFAULTS)
                        .startTimeout(Duration.ofMinutes(3))
                        // The dead node stays unfenced until the test ends.
                        .property("broker.session.timeout.ms", "300000")
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.combined(2))
                        .node(NodeSpec.combined(3))
                        .node(NodeSpec.broker(BROKER))
                        .start();
                Quorate root = Quorate.connect(cluster.clientConfig());
                Quorate limited = Quorate.connect(cluster.principal("ops"))) {
            Admin admin = cluster.admin();
            admin.createAcls(List.of(
                            allow(ResourceType.CLUSTER, "kafka-cluster", AclOperation.DESCRIBE),
                            allow(ResourceType.TOPIC, "*", AclOperation.DESCRIBE),
                            allow(ResourceType.TOPIC, "*", AclOperation.DESCRIBE_CONFIGS),
                            allow(ResourceType.GROUP, "*", AclOperation.DESCRIBE)))
                    .all()
                    .get();
            int active = activeController(admin);
            createOrders(admin, List.of(BROKER, active));

            for (Quorate quorate : List.of(root, limited)) {
                ClusterState state = awaitState(quorate, seen -> assertSettled(seen, 3));
                assertThat(reasons(state, active)).isEmpty();
                // Live brokers fetch from a new leader within moments, too soon to observe them with an unknown lag.
                assertThat(reasons(withoutObservers(state), active)).isEmpty();
            }
            assertThat(limited.observe().brokerConfigs().gaps())
                    .extracting(Gap::category)
                    .containsOnly(Gap.Category.DENIED);

            cluster.kill(active);
            Await.until(() -> assertThat(activeController(admin)).isNotIn(active, -1));

            for (Quorate quorate : List.of(root, limited)) {
                ClusterState state = awaitState(quorate, seen -> assertSettled(seen, 2));
                assertThat(state.onlineBrokers()).contains(active);
                assertThat(reasons(state, BROKER))
                        .satisfiesExactly(
                                reason -> assertThat(reason.describe()).contains("of broker " + active),
                                reason -> assertThat(reason).isInstanceOf(UnsafeReason.PartitionOffline.class));
                assertThat(reasons(withoutObservers(state), active))
                        .as("the failover makes none of the surviving brokers count as down")
                        .isEmpty();
            }
        }
    }

    @Test
    void onKafka3ABrokerIsDownUntilItsReplicasAreMoved() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .version("3.9.2")
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .node(NodeSpec.broker(3))
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Admin admin = cluster.admin();
            createOrders(admin, List.of(1, 2, 3));
            cluster.stop(3);

            ClusterState down = awaitState(quorate, seen -> assertOnlyTwoBrokers(seen, List.of(1, 2, 3)));
            assertThat(reasons(down, 2)).containsExactly(new UnsafeReason.NodeDown(3));
            assertThat(reasons(down, 3)).isEmpty();

            admin.alterPartitionReassignments(
                            Map.of(ORDERS_0, Optional.of(new NewPartitionReassignment(List.of(1, 2)))))
                    .all()
                    .get();
            admin.unregisterBroker(3).all().get();

            ClusterState removed = awaitState(quorate, seen -> assertOnlyTwoBrokers(seen, List.of(1, 2)));
            assertThat(reasons(removed, 2)).isEmpty();
            assertThat(admin.describeMetadataQuorum().quorumInfo().get().observers())
                    .as("the quorum still remembers the removed broker")
                    .anyMatch(observer -> observer.replicaId() == 3);
        }
    }

    /** Waits until Kafka shows the situation, so that the verdict is asserted once, on that state. */
    private static ClusterState awaitState(Quorate quorate, Consumer<ClusterState> situation) throws Exception {
        List<ClusterState> matching = new ArrayList<>();
        Await.until(() -> {
            ClusterState state = quorate.observe();
            situation.accept(state);
            matching.add(state);
        });
        return matching.getFirst();
    }

    private static void assertSettled(ClusterState state, int caughtUpVoters) {
        assertThat(state.topic("orders")).isPresent();
        assertThat(List.of(state.topics(), state.topicConfigs(), state.quorum()))
                .allMatch(Observed::isComplete);
        MetadataQuorum quorum = state.quorum().orElseThrow();
        assertThat(quorum.voters())
                .filteredOn(voter -> quorum.isCaughtUp(voter, QuorumImpact.TOLERANCE))
                .hasSize(caughtUpVoters);
    }

    private static void assertOnlyTwoBrokers(ClusterState state, List<Integer> replicas) {
        assertSettled(state, 1);
        assertThat(state.onlineBrokers()).containsExactly(1, 2);
        assertThat(state.topic("orders").orElseThrow().partition(0).replicas()).isEqualTo(replicas);
    }

    private static List<UnsafeReason> reasons(ClusterState state, int nodeToStop) {
        return RestartSafety.check(state, Set.of(nodeToStop)).reasons();
    }

    private static ClusterState withoutObservers(ClusterState state) {
        MetadataQuorum quorum = state.quorum().orElseThrow();
        return state.toBuilder()
                .quorum(Observed.present(
                        new MetadataQuorum(quorum.leadership(), quorum.voters(), List.of(), quorum.endpoints())))
                .build();
    }

    private static int activeController(Admin admin) throws Exception {
        return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
    }

    private static void createOrders(Admin admin, List<Integer> replicas) throws Exception {
        admin.createTopics(List.of(
                        new NewTopic("orders", Map.of(0, replicas)).configs(Map.of("min.insync.replicas", "1"))))
                .all()
                .get();
        Await.until(() -> assertThat(admin.describeTopics(List.of("orders"))
                        .allTopicNames()
                        .get()
                        .values())
                .flatMap(topic -> topic.partitions().getFirst().isr().stream()
                        .map(Node::id)
                        .toList())
                .containsExactlyInAnyOrderElementsOf(replicas));
    }

    private static AclBinding allow(ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:ops", "*", operation, AclPermissionType.ALLOW));
    }
}
