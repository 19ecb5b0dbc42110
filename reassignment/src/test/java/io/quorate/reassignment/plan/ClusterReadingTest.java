// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.reassignment.plan.PlacementBroker.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ClusterReadingTest {
    private static final TopicPartition ORDERS_1 = new TopicPartition("orders", 1);
    private static final Gap SLOW = new Gap(StoredSubjects.parse("topic late"), Gap.Category.UNREACHABLE, "timed out");

    private final ClusterState healthy = States.withTopic(
            States.withTopic(States.cluster(1, 2, 3), "orders", List.of(1, 2), List.of(2, 3)), "audit", List.of(3));

    @Test
    void holdsTopicsPartitionsReplicasSizesAndMinIsr() {
        ClusterState state = States.withSize(healthy, ORDERS_1, 3, 700);

        ReplicaMap map = ReplicaMap.of(States.withSize(state, ORDERS_1, 2, 900));

        assertThat(map.topics())
                .containsExactly(
                        new ReplicaMap.Topic("audit", States.idOf("audit"), 0, 1, 1),
                        new ReplicaMap.Topic("orders", States.idOf("orders"), 1, 2, 1));
        assertThat(map.replicas(0)).containsExactly(3);
        assertThat(map.replicas(2)).containsExactly(2, 3);
        assertThat(map.size(2)).isEqualTo(900);
        assertThat(map.size(1)).isEqualTo(ReplicaMap.UNKNOWN_SIZE);
    }

    @Test
    void aReplicaOutOfTheIsrIsOutOfSync() {
        ReplicaMap map = ReplicaMap.of(States.edit(healthy, ORDERS_1, partition -> partition.isr(List.of(3))));

        assertThat(map.isInSync(map.firstSlot(2))).isFalse();
        assertThat(map.isInSync(map.firstSlot(2) + 1)).isTrue();
    }

    @Test
    void aFencedBrokerIsOfflineAndAnUnknownOneToo() {
        ClusterState state = States.fence(States.withTopic(healthy, "lost", List.of(9)), 2);

        assertThat(status(state)).containsExactly(Status.AVAILABLE, Status.OFFLINE, Status.AVAILABLE, Status.OFFLINE);
    }

    @Test
    void aBrokerReceivesAsLongAsOneHealthyLogDirIsNotCordoned() {
        LogDir open = dir("/open", Optional.empty(), false);
        LogDir cordoned = dir("/cordoned", Optional.empty(), true);
        LogDir failed = dir("/failed", Optional.of("KafkaStorageException"), false);
        ClusterState state = States.withLogDirs(healthy, 1, open, cordoned, failed);
        state = States.withLogDirs(state, 2, cordoned, failed);

        assertThat(status(state)).containsExactly(Status.AVAILABLE, Status.NOT_RECEIVING, Status.AVAILABLE);
        assertThat(ReplicaMap.of(state).brokers().getFirst().logDirs())
                .containsExactly(
                        new LogDirRoom("/open", OptionalLong.of(40), false, OptionalLong.of(100)),
                        new LogDirRoom("/cordoned", OptionalLong.of(40), true, OptionalLong.of(100)));
    }

    @Test
    void aBrokerThatDidNotTellItsLogDirsReceivesNothing() {
        Map<Integer, List<LogDir>> two = Map.of(1, List.of(dir("/a", Optional.empty(), false)), 2, List.of());
        ClusterState state =
                healthy.toBuilder().logDirs(Observed.of(two, List.of(SLOW))).build();

        assertThat(status(state)).containsExactly(Status.AVAILABLE, Status.NOT_RECEIVING, Status.NOT_RECEIVING);
    }

    @Test
    void theLogDirOfAReplicaIsKnownWhereABrokerHasSeveral() {
        ClusterState state = States.withTopic(healthy, "dirs", List.of(1, 2));
        state = States.withLogDirs(state, 1, States.dir("/a", 40), States.dir("/b", 40));
        LogDir second = new LogDir("/b", Optional.empty(), Optional.empty(), Map.of(new TopicPartition("dirs", 0), 7L));
        ReplicaMap map = ReplicaMap.of(States.withLogDirs(state, 1, States.dir("/a", 40), second));
        int slot = map.firstSlot(map.topics().stream()
                .filter(topic -> topic.name().equals("dirs"))
                .findFirst()
                .orElseThrow()
                .firstPartition());

        assertThat(map.logDirAt(slot)).isEqualTo(1);
        assertThat(map.logDirAt(slot + 1)).isEqualTo(-1);
    }

    @Test
    void spaceThatIsNotToldIsUnknown() {
        LogDir silent = new LogDir("/data", Optional.empty(), Optional.empty(), Map.of());

        ReplicaMap map = ReplicaMap.of(States.withLogDirs(healthy, 1, silent));

        assertThat(map.brokers().getFirst().logDirs())
                .containsExactly(new LogDirRoom("/data", OptionalLong.empty(), false, OptionalLong.empty()));
    }

    @Test
    void aPartitionThatIsBeingReassignedCountsAsWhatItWillBe() {
        ClusterState moving =
                States.edit(healthy, ORDERS_1, partition -> partition.replicas(List.of(1, 2, 3))).toBuilder()
                        .reassignments(Observed.present(
                                List.of(new OngoingReassignment(ORDERS_1, List.of(1, 2, 3), List.of(1), List.of(2)))))
                        .build();

        ReplicaMap map = ReplicaMap.of(moving);

        assertThat(map.replicas(2)).containsExactly(1, 3);
        assertThat(map.isInSync(map.firstSlot(2))).isFalse();
    }

    @Test
    void everythingThatWasNotSeenAndIsNeededIsAProblem() {
        ClusterState blank = ClusterState.builder("cluster", States.NOW).build();

        ReassignmentPlan plan = ReassignmentPlanner.plan(blank, request(new ReassignmentGoal.Rebalance()));

        assertThat(plan.problems())
                .extracting(PlanProblem::describe)
                .satisfiesExactly(
                        brokers -> assertThat(brokers).startsWith("Could not read the brokers: "),
                        topics -> assertThat(topics).startsWith("Could not read all topics: "),
                        moving -> assertThat(moving).startsWith("Could not read the ongoing reassignments: "),
                        dirs -> assertThat(dirs).startsWith("Could not read the log dirs"));
        assertThat(plan.moves()).isEmpty();
        assertThat(plan.clusterId()).isEqualTo("cluster");
    }

    @Test
    void aTopicThatWasListedAndNotDescribedIsAProblem() {
        ClusterState state = healthy.toBuilder()
                .topics(Observed.of(healthy.topics().orElse(Map.of()), List.of(SLOW, SLOW, SLOW, SLOW, SLOW)))
                .build();

        ReassignmentPlan plan = ReassignmentPlanner.plan(state, request(new ReassignmentGoal.Rebalance()));

        assertThat(plan.problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.describe())
                        .contains("topic late")
                        .contains("timed out")
                        .contains("and 2 more")
                        .contains("Observe the cluster again"));
    }

    @Test
    void leadersCanBePlannedWithoutLogDirs() {
        ClusterState state = healthy.toBuilder()
                .logDirs(Observed.unavailable(new Gap("log dirs", Gap.Category.DENIED, "no")))
                .build();

        assertThat(problems(state, new ReassignmentGoal.BalanceLeaders())).isEmpty();
        assertThat(problems(state, new ReassignmentGoal.EvacuateLeadership(Set.of(1))))
                .isEmpty();
        assertThat(problems(state, new ReassignmentGoal.RepairRacks())).hasSize(1);
        assertThat(status(state)).containsOnly(Status.AVAILABLE);
    }

    @Test
    void aReplicationFactorIsNotChangedWithoutSeeingMinIsr() {
        ClusterState state =
                healthy.toBuilder().topicConfigs(Observed.present(Map.of())).build();
        ReassignmentGoal both = new ReassignmentGoal.ChangeReplicationFactor(1, Map.of());
        ReassignmentGoal none = new ReassignmentGoal.ChangeReplicationFactor(0, Map.of("elsewhere", 2));

        assertThat(ClusterReading.findMissingObservations(state, request(both)))
                .extracting(PlanProblem::describe)
                .singleElement()
                .asString()
                .contains("min.insync.replicas of audit, orders");
        assertThat(ClusterReading.findMissingObservations(state, request(none))).isEmpty();
        assertThat(ClusterReading.findMissingObservations(healthy, request(both)))
                .isEmpty();
        assertThat(ClusterReading.findMissingObservations(
                        state,
                        ReassignmentRequest.builder(both)
                                .topics(topic -> topic.equals("audit"))
                                .build()))
                .singleElement()
                .satisfies(problem -> assertThat(problem.describe()).doesNotContain("orders"));
    }

    @Test
    void withoutBrokersOrTopicsThereIsNoMap() {
        ClusterState blank = ClusterState.builder("cluster", States.NOW).build();
        ClusterState brokersOnly =
                blank.toBuilder().brokers(Observed.present(List.of())).build();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ReplicaMap.of(blank))
                .withMessageContaining("the brokers were not observed");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ReplicaMap.of(brokersOnly))
                .withMessageContaining("the topics were not observed");
    }

    private static List<PlanProblem> problems(ClusterState state, ReassignmentGoal goal) {
        return ClusterReading.findMissingObservations(state, request(goal));
    }

    private static ReassignmentRequest request(ReassignmentGoal goal) {
        return ReassignmentRequest.of(goal);
    }

    private static List<Status> status(ClusterState state) {
        return ReplicaMap.of(state).brokers().stream()
                .map(PlacementBroker::status)
                .toList();
    }

    private static LogDir dir(String path, Optional<String> problem, boolean cordoned) {
        return new LogDir(path, problem, Optional.of(new LogDir.Space(100, 40)), cordoned, Map.of());
    }
}
