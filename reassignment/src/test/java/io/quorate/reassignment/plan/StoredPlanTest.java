// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static io.quorate.reassignment.plan.States.cluster;
import static io.quorate.reassignment.plan.States.withTopic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.JsonEdits;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Topic;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.internal.journal.PlanId;
import io.quorate.result.PlanChangedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StoredPlanTest {
    private static final ClusterState CLUSTER = withTopic(
            withTopic(cluster(1, 2, 3, 4), "orders", List.of(1, 2), List.of(1, 3), List.of(1, 2), List.of(3, 2)),
            "audit",
            List.of(3),
            List.of(3));

    static List<ReassignmentGoal> goals() {
        return List.of(
                ReassignmentGoal.rebalance(),
                ReassignmentGoal.addBrokers(4),
                ReassignmentGoal.decommission(3),
                ReassignmentGoal.replaceBroker(3, 4),
                ReassignmentGoal.moveTopics(Set.of("audit"), 1, 2),
                new ReassignmentGoal.ChangeReplicationFactor(3, Map.of("orders", 1)),
                ReassignmentGoal.relieveBrokers(1.2),
                ReassignmentGoal.relieveDisks(0.8),
                ReassignmentGoal.evenLogDirs(1),
                ReassignmentGoal.emptyLogDir(1, "/a"),
                ReassignmentGoal.repairLogDirs(),
                ReassignmentGoal.repairRacks(),
                ReassignmentGoal.balanceLeaders(),
                ReassignmentGoal.evacuateLeadership(1),
                ReassignmentGoal.explicitTarget(
                        TargetReplicas.of("orders", 0, List.of(4, 2)), TargetReplicas.of("audit", 0, List.of(3))));
    }

    private static ReassignmentPlan plan(ReassignmentGoal goal) {
        return ReassignmentPlanner.plan(CLUSTER, ReassignmentRequest.of(goal));
    }

    private static Topic recreated(String name) {
        Topic.Builder topic = Topic.builder(name).id(new Uuid(7, 7));
        CLUSTER.topic(name).orElseThrow().partitions().forEach(topic::partition);
        return topic.build();
    }

    @Test
    void everyGoalIsTried() {
        assertThat(goals().stream().<Class<?>>map(Object::getClass))
                .containsExactlyInAnyOrder(ReassignmentGoal.class.getPermittedSubclasses());
    }

    @ParameterizedTest
    @MethodSource("goals")
    void keepsItsGoalAndItsMovesWhenSizesChange(ReassignmentGoal goal) {
        ClusterState cluster = States.withLogDirs(CLUSTER, 1, States.dir("/a", 1L << 40), States.dir("/b", 1L << 40));
        ReassignmentPlan plan = ReassignmentPlanner.plan(cluster, ReassignmentRequest.of(goal));
        assertThat(plan.problems()).isEmpty();

        ReassignmentPlan restored =
                Tickets.restore(plan.toJson(), States.withSize(cluster, new TopicPartition("audit", 0), 3, 1 << 30));

        assertThat(restored.request().goal()).isEqualTo(goal);
        assertThat(restored.moves()).isEqualTo(plan.moves());
        assertThat(restored.logDirMoves()).isEqualTo(plan.logDirMoves());
        assertThat(PlanId.of(restored)).isEqualTo(PlanId.of(plan));
        assertThat(restored.fingerprint()).isEqualTo(plan.fingerprint());
        assertThat(restored.describe()).isNotBlank();
    }

    @Test
    void keepsTheAnswersOfItsFilters() {
        ReassignmentRequest request = ReassignmentRequest.builder(ReassignmentGoal.decommission(3))
                .topics("orders"::equals)
                .pin((topic, partition) -> partition == 0)
                .exclude(Set.of(1))
                .build();

        ReassignmentRequest restored = Tickets.restore(
                        ReassignmentPlanner.plan(CLUSTER, request).toJson(), CLUSTER)
                .request();

        assertThat(Stream.of("orders", "audit").filter(restored::inScope)).containsExactly("orders");
        assertThat(IntStream.range(0, 4).filter(partition -> restored.isPinned("orders", partition)))
                .containsExactly(0);
        assertThat(restored.excluded()).containsExactly(1);
        assertThat(restored.inScope("later")).isFalse();
        assertThatThrownBy(() -> Tickets.restore(
                        ReassignmentPlanner.plan(CLUSTER, request).toJson(), withTopic(CLUSTER, "later", List.of(3))))
                .as("the filter might match it")
                .hasMessageContaining("goal for later-0");
    }

    @Test
    void isRefusedWithWhatHasChanged() {
        String drain = plan(ReassignmentGoal.replaceBroker(3, 4)).toJson();
        Map<String, ClusterState> changes = Map.of(
                "goal for late-0: not in the approved plan, now not met with replicas [1, 2, 3, 4]",
                withTopic(CLUSTER, "late", List.of(1, 2, 3, 4)),
                "replicas of audit-0: approved [3] -> [4], now [1, 2, 3] -> [4]",
                withTopic(CLUSTER, "audit", List.of(1, 2, 3), List.of(3)),
                "broker 4: approved AVAILABLE in rack none, now OFFLINE",
                States.fence(CLUSTER, 4),
                "broker 3: approved online, now offline",
                States.fence(CLUSTER, 3),
                "id of topic audit: approved",
                States.withTopic(CLUSTER, recreated("audit")),
                "now AVAILABLE in rack b",
                States.withRack(CLUSTER, 4, "b"));

        changes.forEach((text, cluster) -> assertThatThrownBy(() -> Tickets.restore(drain, cluster))
                .isInstanceOf(PlanChangedException.class)
                .hasMessageContaining(text));
        assertThat(Tickets.restore(drain, withTopic(CLUSTER, "unrelated", List.of(1)))
                        .isExecutable())
                .isTrue();
    }

    @Test
    void aPlanThatWasAppliedIsRefusedWithOnlyItsMoves() {
        String move = plan(ReassignmentGoal.explicitTarget(TargetReplicas.of("audit", 0, List.of(4))))
                .toJson();
        ClusterState applied = withTopic(CLUSTER, "audit", List.of(4), List.of(3));

        assertThatThrownBy(() -> Tickets.restore(move, applied))
                .isInstanceOfSatisfying(
                        PlanChangedException.class,
                        refusal -> assertThat(refusal.changes())
                                .containsExactly(
                                        "replicas of audit-0: approved [3] -> [4], now not in the plan (already applied, or no longer possible)"));
    }

    @Test
    void aLowerFactorIsRefusedAfterMinIsrWasRaised() {
        String lower = plan(new ReassignmentGoal.ChangeReplicationFactor(0, Map.of("orders", 1)))
                .toJson();

        assertThatThrownBy(() -> Tickets.restore(
                        lower, States.withMinIsr(CLUSTER, "orders", 2, ConfigValue.Source.DYNAMIC_TOPIC)))
                .hasMessageContaining("min.insync.replicas of topic orders: approved 1, now 2");
    }

    @Test
    void editedMovesAnotherKindAndANewerFormatAreRefused() {
        String json = plan(ReassignmentGoal.replaceBroker(3, 4)).toJson();
        String durability = DurabilityPlanner.targeting(
                        DurabilityPolicy.builder().build())
                .plan(CLUSTER)
                .toJson();

        assertThatThrownBy(() -> Tickets.restore(json.replaceFirst("(\"to\": \\[\\s*)4", "$11"), CLUSTER))
                .isInstanceOf(PlanChangedException.class);
        assertThatThrownBy(() -> Tickets.restore(durability, CLUSTER)).hasMessageContaining("found 'durability'");
        assertThatThrownBy(() -> Tickets.restore(json.replace("\"format\": 1", "\"format\": 2"), CLUSTER))
                .hasMessageContaining("newer release");
        assertThatThrownBy(() ->
                        Tickets.restore(plan(ReassignmentGoal.addBrokers(9)).toJson(), CLUSTER))
                .hasMessageContaining("had problems");
    }

    @Test
    void aPlanThatHadProblemsIsRefusedWithThemAndNotAsDamaged() {
        ReassignmentPlan moves = plan(ReassignmentGoal.addBrokers(9));
        DurabilityPlan durability = DurabilityPlanner.targeting(
                        DurabilityPolicy.builder().replicationFactor(9).build())
                .plan(CLUSTER);

        assertThatThrownBy(() -> Tickets.restore(moves.toJson(), CLUSTER))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(
                        "plan again", moves.problems().getFirst().describe())
                .hasMessageNotContaining("toJson()");
        assertThatThrownBy(() -> DurabilityPlanner.following(durability.toJson()))
                .hasMessageContaining(durability.problems().getFirst().describe());
    }

    @Test
    void aDrainKeepsItsFingerprintWhileTopicsComeAndGo() {
        ClusterState busier = withTopic(CLUSTER, "scratch-1", List.of(3), List.of(3), List.of(3));
        for (ReassignmentGoal goal : List.of(ReassignmentGoal.decommission(3), ReassignmentGoal.replaceBroker(3, 4))) {
            ReassignmentPlan plan = ReassignmentPlanner.plan(busier, ReassignmentRequest.of(goal));
            ClusterState later = withTopic(CLUSTER, "late", List.of(3));

            ReassignmentPlan restored = Tickets.restore(plan.toJson(), later);

            restored.requireSameAs(plan.toJson());
            assertThat(restored.moves()).hasSize(4).isSubsetOf(plan.moves());
            assertThat(Tickets.restore(restored.toJson(), later).fingerprint()).isEqualTo(plan.fingerprint());
            assertThat(Tickets.restore(plan.toJson(), cluster(1, 2, 3, 4)).moves())
                    .isEmpty();
        }
    }

    @Test
    void aTopicThatTheGoalNamesMustStayAndOneThatTheRunWouldMissMustNotCome() {
        for (ReassignmentGoal goal : List.of(
                ReassignmentGoal.moveTopics(Set.of("audit"), 1),
                ReassignmentGoal.explicitTarget(TargetReplicas.of("audit", 0, List.of(4))),
                new ReassignmentGoal.ChangeReplicationFactor(0, Map.of("audit", 2)))) {
            assertThatThrownBy(() -> Tickets.restore(plan(goal).toJson(), cluster(1, 2, 3, 4)))
                    .hasMessageContaining("replicas of audit-0");
        }
        assertThatThrownBy(() -> Tickets.restore(
                        plan(ReassignmentGoal.evacuateLeadership(1)).toJson(),
                        withTopic(CLUSTER, "late", List.of(1, 2))))
                .hasMessageContaining("goal for late-0");
    }

    @Test
    void aLogDirIsEmptiedWhileTopicsComeAndGo() {
        ClusterState disks = States.withLogDirs(cluster(1), 1, States.dir("/a", 1L << 40), States.dir("/b", 1L << 40));
        Function<String, ClusterState> holding =
                topic -> States.withSize(withTopic(disks, topic, List.of(1)), new TopicPartition(topic, 0), 1, 10);
        ReassignmentPlan plan = ReassignmentPlanner.plan(
                holding.apply("scratch"), ReassignmentRequest.of(ReassignmentGoal.emptyLogDir(1, "/a")));

        assertThat(plan.logDirMoves()).hasSize(1);
        assertThat(Tickets.restore(plan.toJson(), holding.apply("late")).describe())
                .isNotBlank();
    }

    @Test
    void aFactorThatNowEqualsMinIsrIsANewRisk() {
        String raise = plan(new ReassignmentGoal.ChangeReplicationFactor(0, Map.of("audit", 2)))
                .toJson();

        assertThatThrownBy(() -> Tickets.restore(
                        raise, States.withMinIsr(CLUSTER, "audit", 2, ConfigValue.Source.DYNAMIC_TOPIC)))
                .hasMessageContaining("risk MIN_ISR");
    }

    @Test
    void anEditOfAnyFieldThatARunReadsIsRefused() {
        ReassignmentRequest request = ReassignmentRequest.builder(ReassignmentGoal.decommission(3))
                .topics("orders"::equals)
                .pin((topic, partition) -> partition == 0)
                .exclude(Set.of(1))
                .maxReplicasPerBroker(50)
                .maxReplicasPerTopicAndBroker(9)
                .byteTolerance(0.2)
                .capacities(Map.of(1, 1.0, 2, 1.0, 3, 1.0, 4, 2.0))
                .build();

        assertThat(JsonEdits.unnoticed(
                        ReassignmentPlanner.plan(CLUSTER, request).toJson(),
                        json -> assertThat(Tickets.restore(json, CLUSTER)).isNotNull()))
                .containsOnly("text", "warnings", "typedProblems", "checksums");
    }

    @Test
    void aDurabilityPlanKeepsItsPlacementsWhenSizesChange() {
        DurabilityPlan plan = DurabilityPlanner.targeting(
                        DurabilityPolicy.builder().controllers(1).build())
                .plan(CLUSTER);
        assertThat(plan.problems()).isEmpty();

        for (int partition = 0; partition < 4; partition++) {
            ClusterState grown =
                    States.withSize(CLUSTER, new TopicPartition("orders", partition), partition == 3 ? 3 : 1, 1 << 30);
            assertThat(DurabilityPlanner.following(plan.toJson()).plan(grown).facts())
                    .isEqualTo(plan.facts());
        }
        assertThatThrownBy(() -> DurabilityPlanner.following(plan.toJson())
                        .plan(withTopic(CLUSTER, "late", List.of(1)))
                        .requireSameAs(plan.toJson()))
                .hasMessageContaining("replicas of late-0: not in the approved plan");
    }

    /** These files were written by the first release of the format, and must never be rewritten. */
    @Test
    void plansOfFormatOneAreRestoredWithTheirFingerprints() throws IOException {
        String moves = Files.readString(Path.of("src/test/resources/stored/reassignment-1.json"));
        String durability = Files.readString(Path.of("src/test/resources/stored/durability-1.json"));

        assertThat(moves).contains(Tickets.restore(moves, CLUSTER).fingerprint());
        assertThat(durability)
                .contains(DurabilityPlanner.following(durability).plan(CLUSTER).fingerprint());
    }
}
