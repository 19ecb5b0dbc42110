// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.error.KafkaOperationException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.claim.CompactedTopic;
import io.quorate.problem.Problem;
import io.quorate.testkit.cluster.Layout;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.cluster.Timeouts;
import io.quorate.time.Time;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With ZooKeeper, the controller says that a topic exists until its deletion has ended, although brokers no longer know it. */
@Tag("full")
@Timeout(400)
class RecreatedTopicIT {
    private static final Duration SHORT = Duration.ofSeconds(4);
    private static final Duration LONG = Duration.ofSeconds(90);

    @ParameterizedTest
    @ValueSource(strings = {"2.8.2", "3.9.2"})
    void aTopicIsCreatedAgainJustAfterItsDeletion(String release) throws Exception {
        try (TestCluster cluster = start(release)) {
            Admin admin = cluster.admin();
            Quorate quorate = Quorate.using(admin);

            createAndBeginToDelete(admin, "applied");
            ReconcileResult applied = quorate.topics().apply(policy("applied"), Mode.CREATE_MISSING);
            assertThat(applied.results()).map(StepResult::outcome).containsExactly(StepResult.Outcome.DONE);
            assertPartitions(admin, "applied", 2);

            createAndBeginToDelete(admin, "created");
            assertThat(quorate.topicOperations().createIfMissing(topic("created")))
                    .isTrue();
            assertPartitions(admin, "created", 2);
            assertThat(quorate.topicOperations().createIfMissing(topic("created")))
                    .isFalse();

            createAndBeginToDelete(admin, "journal");
            assertThat(new CompactedTopic(new AdminCalls(admin, LONG), "journal", Time.system()).ensureExists())
                    .isEqualTo("compact");
            assertPartitions(admin, "journal", 1);

            TopicChanges planned = quorate.topics().plan(policy("rival"), Mode.CREATE_MISSING);
            admin.createTopics(List.of(topic("rival"))).all().get();
            assertThat(quorate.topics().applyPlan(planned).describe()).contains("DONE_BY_ANOTHER");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.8.2", "3.9.2"})
    void aDeletionThatWaitsForABrokerIsNamedAndOutlasted(String release) throws Exception {
        try (TestCluster cluster = start(release)) {
            Admin admin = cluster.admin();
            admin.createTopics(List.of(new NewTopic("stuck", Map.of(0, List.of(1, 2)))))
                    .all()
                    .get();
            assertPartitions(admin, "stuck", 1);
            cluster.stop(2);
            beginToDelete(admin, "stuck");

            Quorate impatient = Quorate.connector().callTimeout(SHORT).using(admin);
            assertThatThrownBy(() -> impatient.topicOperations().createIfMissing(topic("stuck")))
                    .isInstanceOfSatisfying(
                            KafkaOperationException.class,
                            e -> assertThat(e.decisiveProblem().map(Problem::kind))
                                    .contains(Problem.Kind.UNREACHABLE))
                    .hasMessageContainingAll("Did not create topic stuck", "marked for deletion", "is down");
            ReconcileResult applied = TopicReconciler.builder(admin)
                    .usableWithin(SHORT)
                    .build()
                    .apply(policy("stuck"), Mode.CREATE_MISSING);
            assertThat(applied.isSuccess()).isFalse();
            assertThat(applied.describe()).contains("marked for deletion", "is down");

            Quorate patient = Quorate.connector().callTimeout(LONG).using(admin);
            CompletableFuture<Boolean> created = CompletableFuture.supplyAsync(
                    () -> patient.topicOperations().createIfMissing(topic("stuck")));
            cluster.start(2);
            assertThat(created).succeedsWithin(LONG.multipliedBy(2)).isEqualTo(true);
            assertPartitions(admin, "stuck", 2);
        }
    }

    private static TestCluster start(String release) {
        return TestCluster.builder()
                .layout(Layout.ZOOKEEPER)
                .version(release)
                .nodes(2)
                .timeouts(Timeouts.KAFKA_DEFAULTS)
                .start();
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, 2, (short) 1);
    }

    private static TopicPolicies policy(String name) {
        return TopicPolicies.builder()
                .topic(TopicPolicy.named(name)
                        .partitions(2)
                        .replicationFactor(1)
                        .build())
                .build();
    }

    /** Many replicas make the deletion last longer. */
    private static void createAndBeginToDelete(Admin admin, String name) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 30, (short) 2))).all().get();
        assertPartitions(admin, name, 30);
        beginToDelete(admin, name);
    }

    /** Returns as soon as the brokers have forgotten the topic. */
    private static void beginToDelete(Admin admin, String name) throws Exception {
        admin.deleteTopics(List.of(name)).all().get();
        Await.until(() -> assertThat(admin.listTopics().names().get()).doesNotContain(name));
    }

    private static void assertPartitions(Admin admin, String name, int count) throws Exception {
        Await.until(() -> assertThat(admin.describeTopics(List.of(name))
                        .allTopicNames()
                        .get()
                        .values())
                .allMatch(topic -> topic.partitions().size() == count));
    }
}
