// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.observe.Live;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.security.Security;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicsViolatedException;
import io.quorate.topic.yaml.TopicPolicyFile;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code require} and {@code ensure} on real brokers, judged by a plain {@code Admin}. */
class StartUpCheckIT {
    private static final String MIN_ISR = "min.insync.replicas";

    @Test
    @Tag("full")
    void controllersAreNotBrokers() {
        try (TestCluster cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.controller(2))
                .node(NodeSpec.controller(3))
                .start()) {
            ensure(cluster.admin(), "orders: {partitions: 1}").requireSuccess();

            assertDurability(cluster, "orders", 1, 1);
        }
    }

    @Test
    @Tag("full")
    void strongerDefaultsWinEvenIfThePrincipalMayNotReadThem() {
        try (TestCluster cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .node(NodeSpec.broker(3))
                .node(NodeSpec.broker(4))
                .property("default.replication.factor", "4")
                .property(MIN_ISR, "3")
                .security(Security.saslPlain().withAuthorizer())
                .start()) {
            ensure(cluster.admin(), "implicit: {partitions: 1}, explicit: {partitions: 1, replicationFactor: 4}")
                    .requireSuccess();
            assertDurability(cluster, "implicit", 4, 3);
            assertDurability(cluster, "explicit", 4, 3);

            try (Admin producer = Admin.create(producerOf("shop.", cluster))) {
                StartUpResult result = Live.until(
                        () -> ensure(producer, "shop.orders: {partitions: 1, retention: 7d}"),
                        StartUpResult::isSuccess);

                assertThat(result.warnings())
                        .singleElement()
                        .satisfies(
                                warning -> assertThat(warning.describe()).contains("not verified", "DESCRIBE_CONFIGS"));
                assertDurability(cluster, "shop.orders", 4, 3);
            }
        }
    }

    @Test
    void aChosenValueNeverPreventsATopicAndAMoveIsNoDrift() {
        try (TestCluster cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .node(NodeSpec.broker(3))
                .property("default.replication.factor", "1")
                .property(MIN_ISR, "1")
                .start()) {
            StartUpResult refused = ensure(rejectingMinIsr(cluster), "serverless: {partitions: 1}");
            refused.requireSuccess();
            assertThat(refused.describe()).contains("rejected", "not editable");
            assertDurability(cluster, "serverless", 3, 1);
            assertThat(ensure(rejectingMinIsr(cluster), "declared: {partitions: 1, minInSyncReplicas: 2}")
                            .isSuccess())
                    .isFalse();

            assertRemedyFitsTooManyReplicas(cluster);
            assertStaleMetadataIsNoDrift(cluster);
            assertOtherTeamsTopicsAreWarnings(cluster);
            assertRollbackNeedsTheLenientSetting(cluster);
            assertQuotaIsNamed(cluster);

            Live.get(cluster.admin()
                    .createTopics(List.of(new NewTopic("moving", Map.of(0, List.of(1, 2)))))
                    .all());
            cluster.stop(3);
            Live.get(cluster.admin()
                    .alterPartitionReassignments(Map.of(
                            new TopicPartition("moving", 0), Optional.of(new NewPartitionReassignment(List.of(1, 3)))))
                    .all());
            Live.until(() -> replicas(cluster, "moving"), count -> count == 3);
            TopicReconciler topics = Quorate.using(cluster.admin()).topics();
            TopicPolicies moving = declare("moving: {partitions: 1, replicationFactor: 2, exact: true}");

            assertThat(topics.require(moving, Live.LONG_ENOUGH).hasWarnings()).isFalse();
            topics.observe(moving).throwIfViolated();
            assertThat(topics.apply(
                                    declare("moving: {partitions: 2}"),
                                    Mode.RECONCILE,
                                    new TopicConsent("moving", Risk.ORDERING))
                            .describe())
                    .contains("REFUSED_STALE", "reassign");
            assertThatThrownBy(() -> topics.require(declare("movng: {partitions: 1}"), Live.LONG_ENOUGH))
                    .isInstanceOf(TopicsViolatedException.class)
                    .hasMessageContaining("did you mean moving?");
        }
    }

    private static void assertOtherTeamsTopicsAreWarnings(TestCluster cluster) {
        Live.get(cluster.admin()
                .createTopics(Stream.iterate(0, index -> index < 11, index -> index + 1)
                        .map(index -> new NewTopic("scratch-" + index, 1, (short) (1 + index % 2)))
                        .toList())
                .all());
        Live.until(() -> replicas(cluster, "scratch-10"), count -> count == 1);
        TopicReconciler topics = Quorate.using(cluster.admin()).topics();
        String file = "rules: highly-available\ntopics: {ours: {partitions: 1}}\n";
        TopicPolicies shared = TopicPolicyFile.parse(file, "test");
        TopicPolicies owned = TopicPolicyFile.parse(file + "owns: ours", "test");

        topics.applyPlan(topics.plan(owned, Mode.RECONCILE)).requireSuccess();
        StartUpResult result = topics.ensure(shared, Mode.VALIDATE, Live.LONG_ENOUGH);
        result.requireSuccess();

        assertThat(topics.require(shared, Live.LONG_ENOUGH).describe()).contains("as declared (1 checked)");
        assertThat(result.failingOn(drift -> true).isSuccess()).isFalse();
        assertDurability(cluster, "ours", 3, 2);
        assertThat(result.describe()).contains("scratch-", "warning: the rules require");
        assertThat(result.details().isSuccess()).isFalse();
    }

    private static void assertRollbackNeedsTheLenientSetting(TestCluster cluster) {
        ensure(cluster.admin(), "shortened: {partitions: 1, retention: 7d}").requireSuccess();
        TopicReconciler topics = Quorate.using(cluster.admin()).topics();
        TopicPolicies previous = declare("shortened: {partitions: 1, retention: 30d}");

        assertThatThrownBy(() -> topics.require(previous, Live.LONG_ENOUGH))
                .hasMessageContaining("policies.failingIfUnsafe()");
        assertThat(topics.require(previous.failingIfUnsafe(), Live.LONG_ENOUGH).describe())
                .contains("warning: expected retention.ms=2592000000, found 604800000");
    }

    /** The controller has completed a move from [1, 2] to [1, 3], and the broker that responds does not know it yet. */
    private static void assertStaleMetadataIsNoDrift(TestCluster cluster) {
        Live.get(cluster.admin()
                .createTopics(List.of(new NewTopic("moved", Map.of(0, List.of(1, 3)))))
                .all());
        Live.until(() -> replicas(cluster, "moved"), count -> count == 2);
        TopicPolicies moved = declare("moved: {partitions: 1, replicationFactor: 2, exact: true}");

        assertThat(Quorate.using(stale(cluster, 4))
                        .topics()
                        .require(moved, Live.LONG_ENOUGH)
                        .hasWarnings())
                .isFalse();
        assertThatThrownBy(() -> Quorate.using(stale(cluster, Integer.MAX_VALUE))
                        .topics()
                        .require(moved, Duration.ofSeconds(6)))
                .as("a third replica that stays")
                .isInstanceOf(TopicsViolatedException.class);
    }

    private static Admin stale(TestCluster cluster, int responses) {
        List<Node> nodes = Live.get(cluster.admin().describeCluster().nodes()).stream()
                .sorted(Comparator.comparingInt(Node::id))
                .toList();
        var partition = new TopicPartitionInfo(0, nodes.getFirst(), nodes, nodes.subList(0, 2));
        var topic = KafkaFuture.completedFuture(new TopicDescription("moved", false, List.of(partition)));
        AtomicInteger left = new AtomicInteger(responses);
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (proxy, method, arguments) -> method.getName().equals("describeTopics") && left.getAndDecrement() > 0
                        ? new DescribeTopicsResult(null, Map.of("moved", topic)) {}
                        : method.invoke(cluster.admin(), arguments));
    }

    private static void assertRemedyFitsTooManyReplicas(TestCluster cluster) {
        StartUpResult fewer = ensure(cluster.admin(), "serverless: {partitions: 1, replicationFactor: 2, exact: true}");
        assertThat(fewer.isSuccess()).isFalse();
        assertThat(fewer.describe())
                .contains("declare the topic's current replication factor", "consent to DURABILITY")
                .doesNotContain("add replicas");

        ensure(cluster.admin(), "serverless: {partitions: 1, replicationFactor: 3, exact: true}")
                .requireSuccess();
        assertDurability(cluster, "serverless", 3, 1);
    }

    /** The first topic overdraws the quota for minutes, and the broker mutes the connection. */
    private static void assertQuotaIsNamed(TestCluster cluster) {
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "limited"));
        var rate = new ClientQuotaAlteration.Op("controller_mutation_rate", 0.1);
        Live.get(cluster.admin()
                .alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(rate))))
                .all());
        Live.until(
                () -> Live.get(cluster.admin()
                        .describeClientQuotas(ClientQuotaFilter.all())
                        .entities()),
                all -> !all.isEmpty());
        Map<String, Object> config = new HashMap<>(cluster.clientConfig());
        config.putAll(Map.of("client.id", "limited", "request.timeout.ms", 1000));
        Admin limited = Admin.create(config);
        try {
            StartUpResult result = Quorate.using(limited)
                    .topics()
                    .ensure(
                            declare(
                                    "one: {partitions: 20, replicationFactor: 1}, two: {partitions: 20, replicationFactor: 1}"),
                            Mode.CREATE_MISSING,
                            Duration.ofSeconds(10));

            assertThat(result.isSuccess()).isFalse();
            assertThat(result.describe()).contains("controller_mutation_rate").doesNotContain("did you mean");
        } finally {
            limited.close(Duration.ofMillis(1));
        }
    }

    /** As MSK Serverless is reported to. */
    private static Admin rejectingMinIsr(TestCluster cluster) {
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("createTopics")) {
                        for (Object topic : (Collection<?>) arguments[0]) {
                            Map<String, String> configs = ((NewTopic) topic).configs();
                            if (configs != null && configs.containsKey(MIN_ISR)) {
                                throw new PolicyViolationException(MIN_ISR + " is not editable");
                            }
                        }
                    }
                    return method.invoke(cluster.admin(), arguments);
                });
    }

    private static Map<String, Object> producerOf(String prefix, TestCluster cluster) {
        Live.get(cluster.admin()
                .createAcls(Stream.of(AclOperation.WRITE, AclOperation.DESCRIBE, AclOperation.CREATE)
                        .map(operation -> new AclBinding(
                                new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED),
                                new AccessControlEntry("User:shop", "*", operation, AclPermissionType.ALLOW)))
                        .toList())
                .all());
        return cluster.principal("shop");
    }

    private static TopicPolicies declare(String topics) {
        return TopicPolicyFile.parse("topics: {" + topics + "}", "test");
    }

    private static StartUpResult ensure(Admin admin, String topics) {
        return Quorate.using(admin).topics().ensure(declare(topics), Mode.CREATE_MISSING, Live.LONG_ENOUGH);
    }

    /** 0 while the broker that responds does not know the topic. */
    private static int replicas(TestCluster cluster, String topic) {
        return Live.get(cluster.admin()
                .describeTopics(List.of(topic))
                .allTopicNames()
                .toCompletionStage()
                .toCompletableFuture()
                .handle((topics, error) -> error == null
                        ? requireNonNull(topics.get(topic))
                                .partitions()
                                .getFirst()
                                .replicas()
                                .size()
                        : 0));
    }

    private static void assertDurability(TestCluster cluster, String topic, int replicas, int minIsr) {
        assertThat(Live.until(() -> replicas(cluster, topic), count -> count > 0))
                .as("replicas of " + topic)
                .isEqualTo(replicas);
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        String found = Live.until(
                () -> Live.get(cluster.admin()
                        .describeConfigs(List.of(resource))
                        .all()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .handle((configs, error) -> error == null
                                ? requireNonNull(configs.get(resource))
                                        .get(MIN_ISR)
                                        .value()
                                : "")),
                value -> !value.isEmpty());
        assertThat(found).as("min ISR of " + topic).isEqualTo(String.valueOf(minIsr));
    }
}
