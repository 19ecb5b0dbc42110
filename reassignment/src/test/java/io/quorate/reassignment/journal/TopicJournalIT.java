// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.error.JournalInUseException;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.AdmissionLimits;
import io.quorate.reassignment.execute.ReassignmentExecutor;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** The cluster has grown from one broker, and still has that broker's defaults. The first test needs it without any transaction. */
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("full")
class TopicJournalIT {
    private static final String RATE = "leader.replication.throttled.rate";
    private static TestCluster cluster;

    @BeforeAll
    static void startCluster() {
        cluster = TestCluster.builder()
                .node(NodeSpec.combined(1))
                .node(NodeSpec.broker(2))
                .node(NodeSpec.broker(3))
                .property("transaction.state.log.replication.factor", "1")
                .property("transaction.state.log.min.isr", "1")
                .property("transaction.state.log.num.partitions", "3")
                .start();
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @Test
    @Order(1)
    void aDurabilityRunCreatesTheTopicsOfItsJournalAsItsPolicyAsks() throws Exception {
        var policy = DurabilityPolicy.builder()
                .replicationFactor(3)
                .minInSyncReplicas(2)
                .controllers(1);
        TopicJournal journal = TopicJournal.builder(cluster.clientConfig()).build();
        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            createOnFirstBroker(quorate, "orders");
            Reassignments moves = Reassignments.of(quorate).journal(journal);
            var plan = moves.plan(policy.build());
            journal.createTopicsFor("another-cluster", plan.policy());
            journal.createTopicsFor(
                    plan.clusterId(), policy.topics("orders"::equals).build());
            assertThat(quorate.observe().topics().orElse(Map.of())).containsOnlyKeys("orders");

            var result = moves.start(plan).await(Duration.ofMinutes(1));

            assertThat(result.isSuccess()).as(result.describe()).isTrue();
        }
        String name = "__transaction_state";
        assertThat(cluster.admin()
                        .describeTopics(List.of(name))
                        .allTopicNames()
                        .get()
                        .values()
                        .iterator()
                        .next()
                        .partitions())
                .hasSize(3)
                .allSatisfy(partition -> assertThat(partition.replicas()).hasSize(3));
        Config config = config(ConfigResource.Type.TOPIC, name);
        assertThat(config.get("min.insync.replicas").value()).isEqualTo("2");
        assertThat(config.get("cleanup.policy").value()).isEqualTo("compact");
    }

    @Test
    void closingOnAnInterruptedThreadReleasesTheLeaseAndKeepsTheInterrupt() {
        TopicJournal journal = TopicJournal.builder(cluster.clientConfig()).build();
        JournalSession session = journal.open("interrupted", "first");
        boolean keptInterrupt;
        Thread.currentThread().interrupt();
        try {
            session.close();
        } finally {
            keptInterrupt = Thread.interrupted();
        }

        assertThat(keptInterrupt).isTrue();
        try (JournalSession next = journal.open("interrupted", "second")) {
            assertThat(next.planId()).isEqualTo("second");
        }
    }

    @Test
    void aRunThatAnEarlierReleaseFencesFromAnotherTopicReportsItsThrottlesAndCanBeResumed() throws Exception {
        TopicJournal own = TopicJournal.builder(cluster.clientConfig()).build();

        try (Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            createOnFirstBroker(quorate, "payments");
            Reassignments moves = Reassignments.of(quorate).journal(own);
            var plan = moves.plan(ReassignmentGoal.moveTopics(Set.of("payments"), 2));
            AtomicBoolean fenced = new AtomicBoolean();

            var result = ReassignmentExecutor.builder(quorate)
                    .journal(own)
                    // Each further move needs a write, so the run notices the fencing before its cleanup.
                    .limits(AdmissionLimits.builder().partitionsInFlight(1).build())
                    .throttle(DataRate.ofMegabytesPerSecond(5))
                    .listener(event -> {
                        if (isThrottled() && !fenced.getAndSet(true)) {
                            fenceSharedId(plan.clusterId());
                        }
                    })
                    .build()
                    .start(plan)
                    .await(Duration.ofMinutes(1));

            assertThat(result.failure()).as(result.describe()).containsInstanceOf(JournalInUseException.class);
            assertThat(result.describe()).contains("the throttle of broker 1");
            Await.until(() -> assertThat(isThrottled()).isTrue());

            moves.resume()
                    .ifPresent(
                            run -> assertThat(run.await(Duration.ofMinutes(1)).isSuccess())
                                    .isTrue());
            Await.until(() -> assertThat(isThrottled()).isFalse());
        }
    }

    /** Opens a journal in any topic as a tool does that knows only the shared id. */
    private static void fenceSharedId(String clusterId) {
        cluster.admin()
                .fenceProducers(List.of("quorate-reassignment-" + clusterId))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    private static boolean isThrottled() {
        var rate = config(ConfigResource.Type.BROKER, "1").get(RATE);
        return rate != null && rate.source() == ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG;
    }

    private static Config config(ConfigResource.Type type, String name) {
        ConfigResource resource = new ConfigResource(type, name);
        return cluster.admin()
                .describeConfigs(List.of(resource))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .values()
                .iterator()
                .next();
    }

    private static void createOnFirstBroker(Quorate quorate, String name) throws Exception {
        NewTopic topic = new NewTopic(name, Map.of(0, List.of(1), 1, List.of(1), 2, List.of(1), 3, List.of(1)))
                .configs(Map.of("min.insync.replicas", "1"));
        cluster.admin().createTopics(List.of(topic)).all().get();
        Await.until(() -> assertThat(quorate.observe().topic(name)).isPresent());
    }
}
