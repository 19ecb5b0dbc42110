// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.poll.Poller;
import io.quorate.observe.ClusterObserver;
import io.quorate.observe.ClusterWatch;
import io.quorate.observe.Section;
import io.quorate.policy.apply.PolicyResult;
import io.quorate.problem.Subject;
import io.quorate.result.Consent;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Peers;
import io.quorate.testkit.fault.Target;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.time.Time;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicsViolatedException;
import io.quorate.topic.apply.ReconcileResult;
import io.quorate.topic.yaml.ClusterPolicyFile;
import io.quorate.topic.yaml.TopicPolicyFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Behaviour of Kafka that the call layer handles for every feature. The conditions matrix covers the rest. */
@Tag("full")
class KafkaTrapsIT {
    @RegisterExtension
    static final TestClusterExtension KAFKA =
            TestClusterExtension.of(TestCluster.builder().nodes(1));

    private final TestCluster cluster = KAFKA.cluster();
    private final Quorate quorate = Quorate.using(cluster.admin());

    @Test
    void aTopicLargerThanTheMutationQuotaIsCreatedWithOneRequest() throws Exception {
        try (Admin admin = limited("large", 1)) {
            long before = requests(cluster, "CreateTopics");
            Quorate.using(admin)
                    .topics()
                    .apply(declared("large", 1, 30), Mode.CREATE_MISSING)
                    .requireSuccess();

            // A combined node counts a request as a broker, and again as the controller.
            assertThat(requests(cluster, "CreateTopics") - before).isBetween(1L, 2L);
            assertThat(topics()).contains("large0");
        }
    }

    @Test
    void aPlanLeavesTheMutationQuotaToItsApplication() throws Exception {
        // The burst is 11 partitions: after validating all 60, creation would have to wait for 49 s.
        try (Admin admin = limited("frugal", 1)) {
            var topics = Quorate.using(admin).topics();
            long before = requests(cluster, "CreateTopics");

            assertThat(topics.check(topics.observe(declared("frugal", 20, 3)), Mode.CREATE_MISSING)
                            .describe())
                    .contains("20 to change", "to avoid using up a possible mutation quota");

            assertThat(requests(cluster, "CreateTopics") - before).isLessThanOrEqualTo(2);
            CreateTopicsOptions once =
                    new CreateTopicsOptions().validateOnly(true).retryOnQuotaViolation(false);
            admin.createTopics(List.of(new NewTopic("frugal", 1, (short) 1)), once)
                    .all()
                    .get();
        }
    }

    @Test
    void creationWaitsForTheMutationQuota() throws Exception {
        try (Admin admin = limited("many", 5)) {
            Quorate.using(admin)
                    .topics()
                    .apply(declared("many", 20, 6), Mode.CREATE_MISSING)
                    .requireSuccess();
        }

        assertThat(topics()).filteredOn(name -> name.startsWith("many")).hasSize(20);
    }

    @Test
    void requestsStayBelowTheControllersRecordLimit() {
        List<NewTopic> topics = IntStream.range(0, 200)
                .mapToObj(index -> new NewTopic("wide" + index, 48, (short) 1)
                        .configs(Map.of("retention.ms", "1000", "min.insync.replicas", "1")))
                .toList();

        assertThatThrownBy(() -> cluster.admin()
                        .createTopics(topics, new CreateTopicsOptions().validateOnly(true))
                        .all()
                        .get())
                .hasCauseInstanceOf(PolicyViolationException.class);
        assertThat(calls().topics().create(topics, WriteMode.VALIDATE_ONLY)).isEmpty();
    }

    @Test
    void aRejectedCreationHasTheBrokersReason() {
        ReconcileResult result = quorate.topics()
                .apply(
                        TopicPolicyFile.parse(
                                "topics: [{name: tiered, partitions: 1, replicationFactor: 1, configs: {remote.storage.enable: true}}]",
                                "test"),
                        Mode.CREATE_MISSING);

        assertThatThrownBy(result::requireSuccess).hasMessageContaining("Tiered Storage");
        assertThatThrownBy(result::throwIfViolated)
                .isInstanceOf(TopicsViolatedException.class)
                .hasMessageContaining("Tiered Storage")
                .hasMessageNotContaining("does not exist");
    }

    @Test
    void aPlanFailsIfAnotherClientCreatedADifferentTopicOrAViolationIsLeftOut() throws Exception {
        TopicChanges plan = quorate.topics().plan(declared("raced", 1, 3), Mode.CREATE_MISSING);
        cluster.admin()
                .createTopics(List.of(new NewTopic("raced0", 1, (short) 1)))
                .all()
                .get();

        assertThatThrownBy(quorate.topics().applyPlan(plan)::requireSuccess)
                .hasMessageContainingAll("expected partitions=3", "found partitions=1");
        assertThatThrownBy(quorate.topics()
                        .applyPlan(quorate.topics().plan(declared("raced", 1, 3), Mode.CREATE_MISSING))::requireSuccess)
                .hasMessageContaining("Not done: raced0");
    }

    @Test
    void aChangeOfQuotasAloneIsNotDescribedAsNoChange() {
        PolicyResult result = quorate.policy()
                .apply(
                        ClusterPolicyFile.parse("quotas: [{user: shop, producerByteRate: 10 MB}]", "test"),
                        Mode.RECONCILE,
                        Set.of(Consent.parse("quota of user shop=AVAILABILITY")));

        assertThat(result.describe()).contains("DONE").doesNotContain("Nothing was changed");
    }

    @Test
    void anElectionReportsEachPartitionThatFailed() {
        quorate.topics().apply(declared("led", 1, 1), Mode.CREATE_MISSING).requireSuccess();
        TopicPartition missing = new TopicPartition("led0", 7);

        assertThat(calls().replicas().electPreferredLeaders(List.of(new TopicPartition("led0", 0), missing)))
                .containsOnlyKeys(missing);
    }

    @Test
    void offsetsOfMissingPartitionsAreNotRequested() {
        quorate.topics().apply(declared("short", 1, 1), Mode.CREATE_MISSING).requireSuccess();
        long before = requests(cluster, "Metadata");

        var offsets = calls().leaders(List.of())
                .listOffsets(OffsetQuery.END, List.of(new TopicPartition("short0", 7), new TopicPartition("typo", 0)))
                .observed(Subject.Partition::new);

        assertThat(offsets.gaps())
                .extracting(Gap::category)
                .containsExactly(Gap.Category.VANISHED, Gap.Category.VANISHED);
        assertThat(requests(cluster, "Metadata") - before).isLessThan(10);
    }

    @Test
    void aBootstrapBrokerThatHangsLongerThanTheCallTimeoutIsOutlasted() throws Exception {
        String clusterId = cluster.admin().describeCluster().clusterId().get();
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            frozen.setSoTimeout(1);
            Map<String, Object> config = Map.of(
                    "bootstrap.servers",
                    "127.0.0.1:" + frozen.getLocalPort() + "," + cluster.bootstrapServers(),
                    "request.timeout.ms",
                    6_000,
                    "metadata.recovery.rebootstrap.trigger.ms",
                    11_400);
            // A client picks its first broker at random: make clients until one has picked the frozen one.
            boolean picked = false;
            for (int clients = 0; clients < 40 && !picked; clients++) {
                try (Admin admin = Admin.create(config)) {
                    assertThat(Quorate.connector()
                                    .callTimeout(Duration.ofSeconds(5))
                                    .using(admin)
                                    .observe()
                                    .clusterId())
                            .isEqualTo(clusterId);
                }
                picked = wasConnected(frozen);
            }
            assertThat(picked).isTrue();
        }
    }

    @Test
    void aLeaderThatHasJustDiedCausesNoFloodOfLookups() throws Exception {
        try (TestCluster two = TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", two.bootstrapServers()))) {
            two.admin()
                    .createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1), 1, List.of(2)))))
                    .all()
                    .get();
            List<Topic> observed = List.of(
                    ClusterWatch.using(ClusterObserver.builder(two.admin()).build())
                            .await(
                                    state -> state.topic("orders").isPresent() ? List.of() : List.of("orders"),
                                    Duration.ofMinutes(1))
                            .topic("orders")
                            .orElseThrow());
            two.admin()
                    .createTopics(List.of(new NewTopic("__consumer_offsets", Map.of(0, List.of(2)))))
                    .all()
                    .get();
            two.kill(2);
            long before = requests(two, "Metadata");

            var offsets = new AdminCalls(admin, Duration.ofSeconds(6))
                    .leaders(observed)
                    .listOffsets(OffsetQuery.END, LeaderCalls.allPartitionsOf(observed))
                    .observed(Subject.Partition::new);

            assertThat(offsets.orElse(Map.of())).containsOnlyKeys(new TopicPartition("orders", 0));
            assertThat(offsets.gaps())
                    .singleElement()
                    .extracting(Gap::cause)
                    .asString()
                    .contains("Broker 2");
            // While it waits for the broker, the client refreshes its metadata every retry.backoff.ms (100 ms).
            assertThat(requests(two, "Metadata") - before).isLessThan(150);

            ClusterWatch.using(ClusterObserver.builder(admin)
                            .sections(Set.of(Section.TOPICS))
                            .build())
                    .await(
                            state -> state.topic("__consumer_offsets")
                                            .filter(topic -> topic.partition(0).isOffline())
                                            .isPresent()
                                    ? List.of()
                                    : List.of("fencing"),
                            Duration.ofMinutes(1));
            assertThat(Quorate.using(admin).groups().observe().gaps().toString())
                    .contains("coordinator is offline");
            assertThat(Quorate.using(admin)
                            .groupChanges()
                            .delete(List.of("billing"))
                            .describe())
                    .contains("coordinator of billing is offline");
            assertThat(requests(two, "FindCoordinator")).isZero();
        }
    }

    @Test
    void aTopicThatIsDeletedWhileItIsReadLeavesNoGap() {
        quorate.topics().apply(declared("doomed", 1, 1), Mode.CREATE_MISSING).requireSuccess();
        ClusterState before = quorate.observe();

        // The filter runs between the listing and the descriptions.
        ClusterState during = ClusterObserver.builder(cluster.admin())
                .topics(name -> {
                    if (name.equals("doomed0")) {
                        calls().topics().delete(name, Uuid.ZERO_UUID);
                        Poller.every(Duration.ofMillis(20), Time.system())
                                .timeout(Duration.ofMinutes(1))
                                .until(
                                        "the deletion",
                                        () -> calls().topics().listNames().get(),
                                        names -> !names.contains(name));
                    }
                    return true;
                })
                .build()
                .observe();

        assertThat(during.topic("doomed0")).isEmpty();
        assertThat(during.topics().gaps()).isEmpty();
        assertThat(during.topicConfigs().gaps()).isEmpty();
        assertThat(quorate.transactions().observe(before).gaps()).isEmpty();
    }

    private static boolean wasConnected(ServerSocket socket) throws IOException {
        try {
            socket.accept().close();
            return true;
        } catch (SocketTimeoutException _) {
            return false;
        }
    }

    @Test
    void allGroupsAreReadOverASlowLinkBeforeKafka3() throws Exception {
        TopicPartition partition = new TopicPartition("orders0", 0);
        try (TestCluster old =
                        TestCluster.builder().version("2.8.2").nodes(1).links().start();
                Faults faults = Faults.on(old);
                Admin admin = Admin.create(old.clientConfig())) {
            Quorate.using(admin)
                    .topics()
                    .apply(declared("orders", 1, 1), Mode.CREATE_MISSING)
                    .requireSuccess();
            for (int group = 0; group < 100; group++) {
                admin.alterConsumerGroupOffsets("g" + group, Map.of(partition, new OffsetAndMetadata(0)))
                        .all()
                        .get();
            }
            faults.links(Target.node(1)).with(Peers.CLIENTS).slow(Duration.ofMillis(10));
            long before = requests(old, "FindCoordinator");

            var groups = Quorate.using(admin).groups().observe();

            assertThat(groups.gaps()).isEmpty();
            assertThat(groups.orElse(Map.of()).values())
                    .hasSize(100)
                    .allSatisfy(group ->
                            assertThat(group.partitions().orElse(Map.of())).containsOnlyKeys(partition));
            assertThat(requests(old, "FindCoordinator") - before).isLessThan(300);
        }
    }

    private AdminCalls calls() {
        return new AdminCalls(cluster.admin(), Duration.ofSeconds(30));
    }

    private Set<String> topics() throws Exception {
        return cluster.admin().listTopics().names().get();
    }

    private static long requests(TestCluster cluster, String api) {
        return (long) cluster.node(1)
                .metric("kafka.network:type=RequestMetrics,name=TotalTimeMs,request=" + api, "Count")
                .orElseThrow();
    }

    private static TopicPolicies declared(String prefix, int topics, int partitions) {
        TopicPolicies.Builder policies = TopicPolicies.builder();
        IntStream.range(0, topics)
                .forEach(index -> policies.topic(TopicPolicy.named(prefix + index)
                        .partitions(partitions)
                        .replicationFactor(1)
                        .build()));
        return policies.build();
    }

    private Admin limited(String clientId, double partitionsPerSecond) throws Exception {
        ClientQuotaEntity entity = new ClientQuotaEntity(Map.of("client-id", clientId));
        cluster.admin()
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        entity,
                        List.of(new ClientQuotaAlteration.Op("controller_mutation_rate", partitionsPerSecond)))))
                .all()
                .get();
        assertThat(Poller.every(Duration.ofMillis(50), Time.system())
                        .timeout(Duration.ofMinutes(1))
                        .until(
                                "the quota",
                                () -> calls().access().describeQuotas().get(),
                                quotas -> quotas.containsKey(entity))
                        .isMet())
                .isTrue();
        return Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers(), "client.id", clientId));
    }
}
