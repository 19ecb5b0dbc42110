// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static io.quorate.cluster.Clusters.gap;
import static io.quorate.cluster.Clusters.healthy;
import static io.quorate.cluster.Clusters.partition;
import static io.quorate.cluster.Clusters.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.ClusterBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Topic;
import io.quorate.topic.yaml.TopicPolicyFile;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ExistingTopicsTest {
    private static final Topic ORDERS = topic(
            "orders.placed",
            partition(0, List.of(1, 2, 3), List.of(1, 2, 3)),
            partition(1, List.of(2, 3, 1), List.of(2, 3, 1)));

    private static final ClusterState MOVING =
            state(topic("orders", partition(0, List.of(1, 3, 2), List.of(1, 2))), Map.of("min.insync.replicas", "1"));

    private static ClusterState state(Topic topic, Map<String, String> configs) {
        Map<String, ConfigValue> values = new java.util.TreeMap<>();
        configs.forEach((key, value) -> values.put(key, new ConfigValue(value, ConfigValue.Source.DYNAMIC_TOPIC)));
        values.put("unclean.leader.election.enable", new ConfigValue("false", ConfigValue.Source.DEFAULT));
        return healthy(3, 2, topic).toBuilder()
                .topicConfigs(Observed.present(Map.of(topic.name(), new ConfigSet(values))))
                .build();
    }

    @Test
    void aTopicOfAHostedServiceIsLeftOutAndNamed() {
        Topic canary = topic("__amazon_msk_canary", partition(0, List.of(1, 2, 3), List.of(1, 2, 3)));

        ExistingTopics existing = ExistingTopics.of(healthy(3, 2, ORDERS, canary));

        assertThat(TopicPolicyFile.format(existing.policies()))
                .contains("orders.placed")
                .doesNotContain("canary");
        assertThat(existing.leftOut()).singleElement().asString().startsWith("__amazon_msk_canary: topic skipped");
    }

    @Test
    void whatKafkaWouldRefuseDoesNotStopTheExport() {
        Topic path = topic("tenant/orders", partition(0, List.of(1, 2, 3), List.of(1, 2, 3)));
        Topic twin = topic("orders_placed", partition(0, List.of(1, 2, 3), List.of(1, 2, 3)));

        ExistingTopics names = ExistingTopics.of(healthy(3, 2, ORDERS, path, twin));
        ExistingTopics configs = ExistingTopics.of(state(ORDERS, Map.of("min.insync.replicas", "0")));

        assertThat(names.policies().topics()).containsExactly("orders.placed");
        assertThat(names.leftOut())
                .map(line -> line.split(":", -1)[0])
                .containsExactly("orders_placed", "tenant/orders");
        assertThat(configs.policies().topics()).containsExactly("orders.placed");
        assertThat(configs.leftOut()).singleElement().asString().contains("min.insync.replicas=0");
    }

    @Test
    void aFileHasWhatWasSetAndWhoOwnsIt() {
        ExistingTopics existing = ExistingTopics.of(
                state(ORDERS, Map.of("min.insync.replicas", "2", "retention.ms", "604800000", "segment.ms", "1000")),
                Map.of("orders", "shop", "orders.placed", "team-orders"));

        assertThat(TopicPolicyFile.format(existing.policies())).isEqualTo("""
                        rules:
                            minReplicationFactor: 3
                            minInSyncReplicas: 2
                            uncleanLeaderElection: false
                            racksSpanned: true
                        topics:
                          - name: orders.placed
                            partitions: 2
                            replicationFactor: 3
                            minInSyncReplicas: 2
                            retention: 7d
                            configs:
                                segment.ms: 1000
                            owner: team-orders
                        """);
        assertThat(existing.leftOut()).isEmpty();
    }

    @Test
    void whatNoPolicyCanSayIsTold() {
        Topic uneven = topic(
                "uneven", partition(0, List.of(1, 2), List.of(1, 2)), partition(1, List.of(1, 2, 3), List.of(1, 2, 3)));
        ClusterState state = state(uneven, Map.of("min.insync.replicas", "2")).toBuilder()
                .topics(Observed.of(Map.of("uneven", uneven), List.of(gap("topic hidden"))))
                .build();

        ExistingTopics existing = ExistingTopics.of(state);

        assertThat(existing.leftOut())
                .hasSize(3)
                .anyMatch(text -> text.contains("topic hidden"))
                .anyMatch(text -> text.contains("replication factor skipped, because it differs between partitions"))
                .anyMatch(text -> text.contains("min.insync.replicas=2 with 2 replicas"));
        assertThat(existing.policies().policies())
                .singleElement()
                .satisfies(policy -> assertThat(policy.replicationFactor()).isEmpty());
    }

    @Test
    void theFactorOfATopicThatMovesIsThatOfItsTarget() {
        ExistingTopics existing = ExistingTopics.of(Clusters.reassigning(MOVING, "orders", 0, List.of(1, 3)));

        assertThat(existing.policies().policies().getFirst().replicationFactor())
                .hasValue(2);
        assertThat(existing.leftOut()).isEmpty();
    }

    @Test
    void aFactorThatMayBeThatOfAMoveIsLeftOut() {
        ClusterState denied = listing(Observed.unavailable(new Gap("reassignments", Gap.Category.DENIED, "no ACL")));
        ClusterBackup backup = ClusterBackup.of(denied, Observed.present(Map.of()));

        assertNoFactor(ExistingTopics.of(denied), "could not be checked (no ACL)");
        assertNoFactor(ExistingTopics.of(backup, Map.of()), "the backup could not confirm it");
        assertNoFactor(ExistingTopics.of(listing(Observed.present(List.of()))), "at the end of a reassignment");
    }

    @Test
    void aStoppedBrokerLeavesTheFactorKnown() {
        ClusterState state = listing(Observed.present(List.of())).toBuilder()
                .brokers(Clusters.brokers(2))
                .build();

        assertThat(TopicPolicyFile.format(ExistingTopics.of(state).policies())).contains("replicationFactor: 3");
    }

    private static ClusterState listing(Observed<List<OngoingReassignment>> reassignments) {
        return MOVING.toBuilder().reassignments(reassignments).build();
    }

    private static void assertNoFactor(ExistingTopics existing, String reason) {
        assertThat(TopicPolicyFile.format(existing.policies())).doesNotContainIgnoringCase("replicationFactor");
        assertThat(existing.leftOut()).anyMatch(text -> text.contains(reason));
    }

    @Test
    void whatTopicsHaveInCommonIsSaidOnce() {
        Map<String, Topic> topics = new TreeMap<>();
        Map<String, ConfigSet> configs = new TreeMap<>();
        for (String name : List.of("a", "b", "c")) {
            topics.put(name, topic(name, partition(0, List.of(1, 2, 3), List.of(1, 2, 3))));
            configs.put(
                    name,
                    new ConfigSet(Map.of(
                            "segment.ms", new ConfigValue("1000", ConfigValue.Source.DYNAMIC_TOPIC),
                            "retention.ms",
                                    new ConfigValue(
                                            name.equals("c") ? "86400000" : "3600000",
                                            ConfigValue.Source.DYNAMIC_TOPIC))));
        }
        ClusterState state = healthy(3, 2).toBuilder()
                .topics(Observed.present(topics))
                .topicConfigs(Observed.present(configs))
                .build();
        ClusterBackup backup = ClusterBackup.of(state, Observed.unavailable(gap("groups")));

        assertThat(TopicPolicyFile.format(ExistingTopics.of(backup, Map.of()).policies()))
                .isEqualTo("""
                        defaults:
                            partitions: 1
                            replicationFactor: 3
                            retention: 1h
                            configs:
                                segment.ms: 1000
                        topics:
                          - name: a
                          - name: b
                          - name: c
                            retention: 1d
                        """);
    }
}
