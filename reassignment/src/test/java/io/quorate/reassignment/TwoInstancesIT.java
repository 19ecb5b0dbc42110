// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.architecture.Child;
import io.quorate.claim.ClaimException;
import io.quorate.claim.Claims;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.Claim;
import io.quorate.error.JournalInUseException;
import io.quorate.observe.ClusterConditions;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.AdmissionLimits;
import io.quorate.reassignment.execute.DurabilityExecution;
import io.quorate.reassignment.execute.DurabilityResult;
import io.quorate.reassignment.execute.ReassignmentExecution;
import io.quorate.reassignment.journal.TopicJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.ThrottleJanitor;
import io.quorate.reassignment.throttle.TimeWindow;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.junit.TestClusterExtension;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Two instances of a service on one cluster. The tests before the opt-in come first. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(240)
class TwoInstancesIT {
    private static final Duration LONG = Duration.ofMinutes(2);

    @RegisterExtension
    static final TestClusterExtension KAFKA =
            TestClusterExtension.of(Brokers.withOneController(KafkaDistribution.CURRENT, 4)
                    .property("offsets.topic.num.partitions", "1")
                    .property("transaction.state.log.num.partitions", "1"));

    private final TestCluster cluster = KAFKA.cluster();
    private final Admin admin = cluster.admin();
    private final Quorate one = Quorate.connect(cluster.clientConfig()).withClaims(claims -> claims.heldBy("one"));
    private final Quorate two = Quorate.connect(cluster.clientConfig()).withClaims(claims -> claims.heldBy("two"));

    /** The instance that is killed. */
    public static void main(String[] args) {
        Map<String, Object> settings = Map.of("bootstrap.servers", args[0]);
        try (Quorate quorate = Quorate.connect(settings)) {
            // The claim outlasts the lease of the journal.
            Reassignments moves = instance(
                            quorate.withClaims(claims -> claims.expiringAfter(Duration.ofSeconds(14))), settings)
                    .throttle(DataRate.ofMegabytesPerSecond(1));
            ReassignmentExecution run = moves.start(moves.plan(ReassignmentGoal.moveTopics(Set.of("killed"), 2)));
            System.out.println(run.runId());
            run.await(LONG).requireSuccess();
        }
    }

    private static Reassignments instance(Quorate quorate, Map<String, Object> settings) {
        return Reassignments.of(quorate)
                .journal(TopicJournal.builder(settings)
                        .lease(Duration.ofSeconds(8))
                        .build());
    }

    private Reassignments instance(Quorate quorate) {
        return instance(quorate, cluster.clientConfig());
    }

    private Reassignments slow(Quorate quorate) {
        return instance(quorate).throttle(DataRate.ofMegabytesPerSecond(1));
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    @Test
    @Order(1)
    void aStoredDecommissionAlsoMovesALaterTopic() throws Exception {
        create("early", 0, 4);
        String stored =
                Reassignments.of(one).plan(ReassignmentGoal.decommission(4)).toJson();
        create("late", 0, 4);
        Reassignments moves = Reassignments.of(two);

        moves.start(moves.restorePlan(stored)).await(LONG).requireSuccess();

        Await.until(
                () -> assertThat(List.of(replicas("early"), replicas("late"))).doesNotContain(List.of(4)));
        var uncordon = new AlterConfigOp(new ConfigEntry("cordoned.log.dirs", ""), AlterConfigOp.OpType.DELETE);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, "4"), List.of(uncordon)))
                .all()
                .get();
        admin.deleteTopics(List.of("early", "late")).all().get();
    }

    @Test
    @Order(2)
    void aLiveRunIsNeitherTakenOverNorCleanedUp() throws Exception {
        create("big", 60, 1);
        create("small", 0, 1);
        ReassignmentExecution first = slow(one).start(slow(one).plan(ReassignmentGoal.moveTopics(Set.of("big"), 2)));
        awaitCopy();
        Reassignments second = instance(two);

        assertThatThrownBy(() -> second.start(second.plan(ReassignmentGoal.moveTopics(Set.of("small"), 2))))
                .isInstanceOf(JournalInUseException.class);
        assertThatThrownBy(second::resume).isInstanceOf(JournalInUseException.class);
        assertThatThrownBy(() -> ThrottleJanitor.of(two)
                        .restore(TopicJournal.builder(cluster.clientConfig()).build()))
                .isInstanceOf(JournalInUseException.class);

        assertThat(isThrottled()).isTrue();
        first.throttle(DataRate.ofMegabytesPerSecond(100));
        first.await(LONG).requireSuccess();
        Await.until(() -> assertThat(replicas("big")).containsExactly(2));
        assertThat(replicas("small")).containsExactly(1);
    }

    @Test
    @Order(3)
    void aDurabilityRunIsResumedWithItsLaterSteps() throws Exception {
        create("durable", 40, 1);
        DurabilityPlan plan = slow(one)
                .plan(DurabilityPolicy.builder()
                        .controllers(1)
                        .topics("durable"::equals)
                        .build());
        DurabilityExecution first = slow(one).start(plan);
        awaitCopy();
        assertThat(first.progress().orElseThrow().toJson())
                .contains("\"steps\": " + plan.steps().size());
        first.close();
        Reassignments standby = instance(two).throttle(DataRate.ofMegabytesPerSecond(100));

        assertThatThrownBy(standby::resume).hasMessageContaining("resumeDurability()");
        DurabilityExecution run = standby.resumeDurability().orElseThrow();

        DurabilityResult result = run.await(LONG);
        assertThat(result.outcome()).as(result.describe()).isEqualTo(DurabilityResult.Outcome.COMPLETED);
        assertThat(result.checklist()).isPresent();
        assertThat(run.runId()).isEqualTo(first.runId());
        assertThat(replicas("durable")).hasSize(3);
        assertThat(config(ConfigResource.Type.TOPIC, "durable", "min.insync.replicas")
                        .value())
                .isEqualTo("2");
        assertThat(isThrottled()).isFalse();
    }

    @Test
    @Order(4)
    @Tag("full")
    void aStandbyResumesTheRunOfAKilledProcess(@TempDir Path directory) throws Exception {
        one.claims().enable();
        create("killed", 40, 1);
        try (Child leader = Child.start(directory, TwoInstancesIT.class, cluster.bootstrapServers())) {
            awaitCopy();
            leader.kill();

            ReassignmentExecution run = instance(two)
                    .throttle(DataRate.ofMegabytesPerSecond(100))
                    .resume()
                    .orElseThrow();

            run.await(LONG).requireSuccess();
            assertThat(leader.output()).contains(run.runId());
        }
        Await.until(() -> assertThat(replicas("killed")).containsExactly(2));
        assertThat(isThrottled()).isFalse();
        assertThat(instance(one).resume()).isEmpty();
    }

    @Test
    @Order(5)
    void runsRespectAClaimUnlessTheyWorkUnderIt() throws Exception {
        one.claims().enable();
        create("claimed", 0, 1);
        ReassignmentPlan plan = Reassignments.of(two).plan(ReassignmentGoal.moveTopics(Set.of("claimed"), 2));
        TopicPolicies four = TopicPolicies.builder()
                .topic(TopicPolicy.named("claimed").replicationFactor(4).build())
                .build();
        try (HeldClaim held = one.claims().takeNodes(Set.of(2), "a new disk")) {
            Reassignments other = Reassignments.of(two);
            assertThat(other.plan(plan.request()).describe()).contains("The run is refused while one holds node 2");
            assertThat(other.plan(DurabilityPolicy.builder().controllers(1).build())
                            .describe())
                    .contains("The run is refused while one holds node 2");
            assertThat(other.plan(ReassignmentGoal.moveTopics(Set.of("claimed"), 3))
                            .describe())
                    .doesNotContain("refused");
            assertThat(Reassignments.of(one.under(held)).plan(plan.request()).describe())
                    .doesNotContain("refused");
            assertThatThrownBy(() -> other.start(plan)).hasMessageContaining("one holds node 2 for \"a new disk\"");
            assertThatThrownBy(() -> other.start(
                            other.plan(DurabilityPolicy.builder().controllers(1).build())))
                    .isInstanceOf(ClaimException.class);
            assertThatThrownBy(() -> Reassignments.of(one).start(plan))
                    .as("another thread of the holder")
                    .isInstanceOf(ClaimException.class);
            assertThat(two.topics().apply(four, Mode.REASSIGN).describe())
                    .contains("one holds node 2")
                    .doesNotContain("class path");
            assertThat(replicas("claimed")).containsExactly(1);

            Reassignments.of(one.under(held)).start(plan).await(LONG).requireSuccess();
        }
        Await.until(() ->
                assertThat(two.topics().apply(four, Mode.REASSIGN).isSuccess()).isTrue());
        assertThat(replicas("claimed")).hasSize(4);
    }

    @Test
    @Order(6)
    @Tag("full")
    void aRunWhoseClaimIsBrokenStopsAndIsResumedByAnother() throws Exception {
        one.claims().enable();
        create("broken", 60, 1);
        ReassignmentExecution first = slow(one).start(slow(one).plan(ReassignmentGoal.moveTopics(Set.of("broken"), 2)));
        awaitCopy();
        Claim claim = two.claims().observe().orElse(List.of()).getFirst();
        assertThat(claim.nodes()).containsExactly(1, 2);
        assertThat(ThrottleJanitor.of(two).observe().describe()).contains("one holds nodes 1");

        two.claims().breakClaim(claim.id());

        assertThat(first.await(LONG).failure()).containsInstanceOf(ClaimException.class);
        assertThat(admin.listPartitionReassignments().reassignments().get())
                .as("it cancelled nothing")
                .isNotEmpty();
        assertThat(isThrottled()).as("and restored nothing").isTrue();
        try (HeldClaim live = one.claims().expiringAfter(Duration.ofSeconds(12)).takeNodes(Set.of(2), "a new disk")) {
            assertThatThrownBy(instance(two)::resume)
                    .isInstanceOf(ClaimException.class)
                    .hasMessageContaining(live.id());
        }
        instance(two)
                .throttle(DataRate.ofMegabytesPerSecond(100))
                .resume()
                .orElseThrow()
                .await(LONG)
                .requireSuccess();
        assertThat(isThrottled()).isFalse();
    }

    @Test
    @Order(7)
    void runsThatWaitForTheirWindowHoldNothingButStopWithTheirParent() throws Exception {
        one.claims().enable();
        create("nightly", 0, 1, 2);
        LocalTime now = LocalTime.now(ZoneOffset.UTC);
        HeldClaim lead = one.claims().takeRole("mover", "nightly moves");
        Reassignments nightly = Reassignments.of(one.under(lead))
                .window(TimeWindow.daily(now.plusHours(10), now.plusHours(14), ZoneOffset.UTC));

        ReassignmentExecution move =
                nightly.start(nightly.plan(ReassignmentGoal.changeReplicationFactor("nightly", 3)));
        awaitClaimed();
        DurabilityExecution growth = nightly.start(nightly.plan(DurabilityPolicy.builder()
                .controllers(1)
                .topics("nightly"::equals)
                .build()));
        Await.until(() -> assertThat(growth.moving()).isPresent());
        two.claims().takeCluster("a repair").close();
        lead.close();

        assertThat(move.await(LONG).failure()).containsInstanceOf(ClaimException.class);
        assertThat(growth.await(LONG).isSuccess()).isFalse();
        assertThat(replicas("nightly")).containsExactly(1, 2);
    }

    @Test
    @Order(8)
    @Tag("full")
    void aRunHoldsTheBrokersOfItsCopiesAndWaitsForThoseOfOthers() throws Exception {
        one.claims().enable();
        create("first", 30, 1);
        create("second", 2, 3);
        List<String> events = new CopyOnWriteArrayList<>();
        Reassignments moves = slow(one)
                .listener(event -> events.add(event.describe()))
                .limits(AdmissionLimits.builder()
                        .oneTopicAtATime()
                        .order(AdmissionLimits.Order.LARGE_FIRST)
                        .build());
        ReassignmentExecution run = moves.start(moves.plan(ReassignmentGoal.explicitTarget(
                TargetReplicas.of("first", 0, List.of(1, 2)), TargetReplicas.of("second", 0, List.of(3, 4)))));
        awaitClaimed(1, 2);

        try (HeldClaim disk = two.claims().takeNodes(Set.of(4), "a new disk")) {
            run.throttle(DataRate.ofMegabytesPerSecond(100));
            awaitClaimed(4);
            assertThat(isThrottled()).isFalse();
            assertThat(replicas("second")).containsExactly(3);
            assertThat(events).anyMatch(event -> event.contains("two holds node 4") && event.contains(disk.id()));
        }
        run.await(LONG).requireSuccess();
        awaitClaimed();
    }

    @Test
    @Order(9)
    @Tag("full")
    void anOutageThatTakesTheClaimsOfflineCanBeRepaired() throws Exception {
        one.claims().enable();
        create("repaired", 0, 1, 4);
        admin.alterPartitionReassignments(Map.of(
                        new TopicPartition(Claim.TOPIC, 0), Optional.of(new NewPartitionReassignment(List.of(4)))))
                .all()
                .get();
        Await.until(() -> assertThat(replicas(Claim.TOPIC)).containsExactly(4));
        cluster.stop(4);
        Await.until(() -> assertThat(two.observe().onlineBrokers()).doesNotContain(4));
        ReassignmentPlan plan = Reassignments.of(two)
                .plan(ReassignmentRequest.builder(ReassignmentGoal.decommission(4))
                        .topics("repaired"::equals)
                        .build());

        assertThat(plan.describe()).contains("claims are unreadable");
        assertThatThrownBy(() -> Reassignments.of(two).start(plan)).hasMessageContaining("Claims::ignoringUnreadable");
        Reassignments.of(two.withClaims(Claims::ignoringUnreadable))
                .start(plan)
                .await(LONG)
                .requireSuccess();

        Await.until(() -> assertThat(replicas("repaired")).hasSize(2).doesNotContain(4));
    }

    private void create(String topic, int megabytes, Integer... replicas) throws Exception {
        admin.createTopics(List.of(
                        new NewTopic(topic, Map.of(0, List.of(replicas))).configs(Map.of("min.insync.replicas", "1"))))
                .all()
                .get();
        Everywhere.await(admin, ClusterConditions.topicsExist(Set.of(topic)));
        try (var producer =
                new KafkaProducer<>(cluster.clientConfig(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < megabytes * 10; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, 0, null, new byte[100_000]));
            }
        }
    }

    private void awaitClaimed(Integer... nodes) throws Exception {
        Await.until(() -> assertThat(two.claims().observe().value().orElseThrow())
                .flatMap(Claim::nodes)
                .containsExactlyInAnyOrder(nodes));
    }

    private void awaitCopy() throws Exception {
        Await.until(() -> assertThat(
                        admin.listPartitionReassignments().reassignments().get())
                .isNotEmpty());
    }

    private List<Integer> replicas(String topic) throws Exception {
        return requireNonNull(admin.describeTopics(List.of(topic))
                        .allTopicNames()
                        .get()
                        .get(topic))
                .partitions()
                .getFirst()
                .replicas()
                .stream()
                .map(Node::id)
                .toList();
    }

    private boolean isThrottled() throws Exception {
        ConfigEntry rate = config(ConfigResource.Type.BROKER, "1", "leader.replication.throttled.rate");
        return rate != null && rate.source() == ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG;
    }

    private ConfigEntry config(ConfigResource.Type type, String name, String key) throws Exception {
        ConfigResource resource = new ConfigResource(type, name);
        return requireNonNull(
                        admin.describeConfigs(List.of(resource)).all().get().get(resource))
                .get(key);
    }
}
