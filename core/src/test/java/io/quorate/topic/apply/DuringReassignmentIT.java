// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static io.quorate.observe.Live.get;
import static io.quorate.observe.Live.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.TopicBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.health.probe.BrokerProbe;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.Live;
import io.quorate.observe.Section;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.topic.ExistingTopics;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicReport;
import io.quorate.topic.TopicRules;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.admin.ListPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.ListPartitionReassignmentsResult;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Each topic has one replica on broker 1, and a move to broker 2, which is stopped, that lasts until the test ends it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DuringReassignmentIT {
    private final TestCluster cluster = TestCluster.builder()
            .node(NodeSpec.combined(1))
            .node(NodeSpec.broker(2))
            .security(Security.saslScram().withAuthorizer())
            .start();
    private final Admin root = cluster.admin();

    /** May do everything with topics, and may not list reassignments. */
    private final Admin team = Admin.create(cluster.principal("team"));

    @BeforeAll
    void stopTheTarget() {
        get(root.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL),
                        new AccessControlEntry("User:team", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
                .all());
        cluster.stop(2);
        until(() -> get(root.describeCluster().nodes()), nodes -> nodes.size() == 1);
    }

    @AfterAll
    void stop() {
        team.close();
        cluster.close();
    }

    @Test
    void aConfigPlanListsReassignmentsOnlyForTheMinIsrOfAMovingTopic() {
        startMove("configured");
        get(root.createTopics(List.of(new NewTopic("settled", Map.of(0, List.of(1)))))
                .all());
        until(() -> replicaCounts("settled"), List.of(1)::equals);
        Set<String> calls = ConcurrentHashMap.newKeySet();
        Admin recording = (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                    calls.add(method.getName());
                    return method.invoke(root, arguments);
                });
        Configs configs = Quorate.using(recording).configs();

        assertThat(configs.apply(configs.plan(
                                ConfigUpdate.of(Configs.topic("configured")).set("retention.ms", "-1")))
                        .isSuccess())
                .isTrue();
        assertThat(configs.plan(ConfigUpdate.of(Configs.topic("settled")).set("min.insync.replicas", "2"))
                        .describe())
                .contains("has 1 replica");
        assertThat(calls).contains("describeTopics").doesNotContain("listTopics", "listPartitionReassignments");

        assertThat(configs.plan(ConfigUpdate.of(Configs.topic("configured")).set("min.insync.replicas", "2"))
                        .describe())
                .contains("has 1 target replica");
    }

    @Test
    void theSecondRuleSetOfAMergeJudgesTheTargetOfAMove() {
        startMove("merged");
        TopicPolicies names = TopicPolicies.builder()
                .topic(TopicPolicy.named("merged").partitions(1).build())
                .rules(TopicRules.builder().namePattern("[a-z]+").build())
                .build();
        TopicPolicies replicas = TopicPolicies.builder()
                .rules(TopicRules.builder().minReplicationFactor(2).build())
                .build();

        TopicReport report = Quorate.using(root)
                .topics()
                .observe(TopicPolicies.merge(List.of(names, replicas)).forOwnTopics());

        assertThat(report.violations())
                .as(report.describe())
                .singleElement()
                .satisfies(drift -> assertThat(drift.describe()).contains("replication factor"));
    }

    @Test
    void kafkaGivesNewPartitionsTheOldAndTheNewReplicas() {
        startMove("raw");

        assertThatThrownBy(() ->
                        get(root.createPartitions(Map.of("raw", NewPartitions.increaseTo(2, List.of(List.of(1)))))
                                .all()))
                .isInstanceOf(InvalidReplicaAssignmentException.class);
        get(root.createPartitions(Map.of("raw", NewPartitions.increaseTo(2))).all());
        cancelMove("raw", List.of(1, 2));
    }

    @Test
    void partitionsAreAddedOnlyAfterTheMove() {
        startMove("growing");

        assertThatThrownBy(() -> growToTwoPartitions(root, "growing"))
                .hasMessageContaining("replication factor 2 instead of 1");
        assertThatThrownBy(() -> growToTwoPartitions(team, "growing"))
                .hasMessageContaining("grant DESCRIBE on the cluster");
        cancelMove("growing", List.of(1));

        growToTwoPartitions(team, "growing");
        until(() -> replicaCounts("growing"), List.of(1, 1)::equals);
    }

    private static void growToTwoPartitions(Admin admin, String topic) {
        Quorate quorate = Quorate.using(admin);
        quorate.topics()
                .applyPlan(quorate.topicOperations().planPartitions(topic, 2, Risk.ORDERING))
                .requireSuccess();
    }

    @Test
    void theProbeTopicDoesNotGrow() {
        startMove("quorate-probe");

        try (BrokerProbe probe = BrokerProbe.builder(cluster.clientConfig()).build()) {
            assertThat(probe.prepareTopic()).contains("is being reassigned");
        }
    }

    @Test
    void exportsAndBackupsHaveTheTargetOrSayThatTheyDoNotKnow() {
        startMove("orders");
        startMove("other");
        ClusterState state = ClusterObserver.builder(root).build().observe();
        Topic orders = state.topic("orders").orElseThrow();
        ExistingTopics ofTeam =
                ExistingTopics.of(ClusterObserver.builder(team).build().observe());

        assertThat(orders.partition(0).isUnderReplicated()).isFalse();
        assertThat(Quorate.using(root).topicOperations().observe("orders")).contains(orders);
        assertThat(Quorate.using(root).topicOperations().list()).containsEntry("orders", orders);
        assertThat(factor(ExistingTopics.of(state))).hasValue(1);
        assertThat(factor(ofTeam)).isEmpty();
        assertThat(ofTeam.leftOut()).anyMatch(text -> text.matches("orders: .*DESCRIBE on the cluster.*"));
        assertThat(saved(Quorate.using(root).backup(), "orders")).containsExactly(List.of(2));
        assertThat(Quorate.using(team).backup().topics().gaps())
                .extracting(unread -> unread.subject().text())
                .contains("replication factor of topic orders");
        assertThat(new AdminCalls(root, Live.CALL)
                        .replicas()
                        .observeReassignments(List.of(orders))
                        .orElse(List.of()))
                .map(ongoing -> ongoing.partition().topic())
                .containsExactly("orders");
    }

    @Test
    void aBackupNoticesAMoveThatEndsJustBeforeReassignmentsAreListed() {
        startMove("racing");
        try (Admin racing = new ForwardingAdmin(cluster.clientConfig()) {
            @Override
            public ListPartitionReassignmentsResult listPartitionReassignments(
                    Optional<Set<TopicPartition>> partitions, ListPartitionReassignmentsOptions options) {
                cancelMove("racing", List.of(1));
                return super.listPartitionReassignments(partitions, options);
            }
        }) {
            assertThat(saved(Quorate.using(racing).backup(), "racing")).containsExactly(List.of(1));
        }
    }

    @Test
    void configsAreReadOnlyForTheTopicsThatAreWanted() {
        startMove("wanted");
        startMove("unwanted");

        ClusterState state = ClusterObserver.builder(team)
                .sections(Set.of(Section.TOPICS, Section.TOPIC_CONFIGS))
                .topicConfigs("wanted"::equals)
                .timeout(Live.LONG_ENOUGH)
                .build()
                .observe();

        assertThat(state.topic("unwanted")).isPresent();
        assertThat(state.topicConfigs().isComplete()).isTrue();
        assertThat(state.topicConfigs().orElse(Map.of())).containsOnlyKeys("wanted");
    }

    private void startMove(String topic) {
        get(root.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1)))))
                .all());
        reassign(topic, Optional.of(new NewPartitionReassignment(List.of(2))));
        until(() -> replicaCounts(topic), List.of(2)::equals);
    }

    private void cancelMove(String topic, List<Integer> expectedReplicaCounts) {
        reassign(topic, Optional.empty());
        until(() -> replicaCounts(topic), expectedReplicaCounts::equals);
    }

    private void reassign(String topic, Optional<NewPartitionReassignment> target) {
        get(root.alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), target))
                .all());
    }

    private List<Integer> replicaCounts(String topic) {
        try {
            return get(root.describeTopics(List.of(topic)).allTopicNames()).values().stream()
                    .flatMap(description -> description.partitions().stream())
                    .map(partition -> partition.replicas().size())
                    .toList();
        } catch (UnknownTopicOrPartitionException _) {
            return List.of();
        }
    }

    private static OptionalInt factor(ExistingTopics existing) {
        return existing.policies().policies().stream()
                .filter(policy -> policy.appliesTo("orders"))
                .map(TopicPolicy::replicationFactor)
                .findFirst()
                .orElseThrow();
    }

    private static List<List<Integer>> saved(ClusterBackup backup, String topic) {
        return Optional.ofNullable(backup.topics().orElse(Map.of()).get(topic))
                .map(TopicBackup::replicas)
                .orElseThrow();
    }
}
