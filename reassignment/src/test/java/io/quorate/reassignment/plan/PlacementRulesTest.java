// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.PlacementBroker.Status;
import io.quorate.reassignment.plan.ReassignmentGoal.AddBrokers;
import io.quorate.reassignment.plan.ReassignmentGoal.ChangeReplicationFactor;
import io.quorate.reassignment.plan.ReassignmentGoal.Decommission;
import io.quorate.reassignment.plan.ReassignmentGoal.EvacuateLeadership;
import io.quorate.reassignment.plan.ReassignmentGoal.Rebalance;
import io.quorate.reassignment.plan.ReassignmentGoal.RepairRacks;
import io.quorate.reassignment.plan.ReassignmentGoal.ReplaceBroker;
import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** One rule of the placement at a time, on clusters small enough to see it. */
class PlacementRulesTest {
    private static final long GIGABYTE = 1L << 30;

    @Test
    void theReplacementTakesTheVeryPlacesOfTheOldBroker() {
        ReplicaMap map = Clusters.of("1,2,3 / 2,1,3 / 3,2,1", 1, 4);

        ReassignmentPlan plan = Clusters.plan(map, new ReplaceBroker(2, 4));

        assertThat(Clusters.replicas(plan)).containsExactly(List.of(1, 4, 3), List.of(4, 1, 3), List.of(3, 4, 1));
        assertThat(plan.bound())
                .extracting(MovementBound::moves, MovementBound::gap)
                .containsExactly(3L, 0L);
        assertThat(plan.reasons()).containsOnly(MoveReason.BROKER_LEAVES);
    }

    @Test
    void anotherBrokerTakesWhatTheReplacementHoldsAlready() {
        ReplicaMap map = Clusters.of("1,2 / 2,3", 1, 3);

        ReassignmentPlan plan = Clusters.plan(map, new ReplaceBroker(2, 3));

        assertThat(Clusters.replicas(plan)).containsExactly(List.of(1, 3), List.of(1, 3));
    }

    @Test
    void aReplacementInTheWrongRackDoesNotCrowdIt() {
        ReplicaMap map = Clusters.of("1,2", 1, 4, node -> node == 2 || node == 3 ? "b" : "a");

        ReassignmentPlan plan = Clusters.plan(map, new ReplaceBroker(2, 4));

        assertThat(Clusters.replicas(plan)).containsExactly(List.of(1, 3));
    }

    @Test
    void aHigherFactorAddsBehindWhatIsThere() {
        ReassignmentPlan plan = Clusters.plan(Clusters.of("1 / 2 / 3", 1, 3), new ChangeReplicationFactor(2, Map.of()));

        assertThat(Clusters.replicas(plan)).extracting(list -> list.getFirst()).containsExactly(1, 2, 3);
        assertThat(Clusters.loads(plan)).containsExactly(2, 2, 2);
        assertThat(plan.bound())
                .extracting(MovementBound::moves, MovementBound::gap)
                .containsExactly(3L, 0L);
        assertThat(plan.reasons()).containsOnly(MoveReason.REPLICATION_FACTOR_RAISED);
    }

    @Test
    void aLowerFactorDropsOfflineThenOutOfSyncThenCrowded() {
        List<PlacementBroker> brokers = List.of(
                PlacementBroker.available(1, "a"),
                PlacementBroker.available(2, "a"),
                PlacementBroker.available(3, "b"),
                PlacementBroker.offline(4, "c"));
        ReplicaMap map = new ReplicaMapBuilder(brokers)
                .topic("t", Uuid.ZERO_UUID, 0)
                .partition(1, 1, 2, 3, 4)
                .partition(1, 1, 2, 3)
                .outOfSync(2)
                .partition(1, 1, 2, 3)
                .partition(1, 4, 2, 3)
                .build();

        ReassignmentPlan plan = Clusters.plan(map, new ChangeReplicationFactor(2, Map.of()));

        assertThat(Clusters.replicas(plan)).containsExactly(List.of(1, 3), List.of(1, 2), List.of(1, 3), List.of(2, 3));
        assertThat(plan.bound().moves()).isZero();
        assertThat(plan.reasons()).contains(MoveReason.REPLICATION_FACTOR_LOWERED);
    }

    @Test
    void aFactorBelowMinIsrIsRefusedAndOneThatEqualsItIsWarnedOf() {
        ReplicaMap map = new ReplicaMapBuilder(brokers(3))
                .topic("t", Uuid.ZERO_UUID, 2)
                .partition(1, 0, 1, 2)
                .build();

        assertThat(Clusters.plan(map, new ChangeReplicationFactor(1, Map.of())).problems())
                .containsExactly(new PlanProblem.BelowMinIsr("t", 1, 2));
        assertThat(Clusters.plan(map, new ChangeReplicationFactor(2, Map.of())).warnings())
                .extracting(PlanWarning::kind)
                .contains(PlanWarning.Kind.MIN_ISR);
    }

    @Test
    void excludedAndCordonedBrokersKeepAndDoNotReceive() {
        List<PlacementBroker> brokers = List.of(
                PlacementBroker.available(0, null),
                PlacementBroker.available(1, null),
                new PlacementBroker(2, null, Status.NOT_RECEIVING, 1, List.of()),
                PlacementBroker.available(3, null));
        ReplicaMap map = Clusters.of("0,1 / 0,1 / 0,1 / 0,2", brokers);

        ReassignmentPlan plan = Clusters.plan(
                map,
                ReassignmentRequest.builder(new Rebalance()).exclude(Set.of(1)).build());

        List<Integer> loads =
                plan.after().loads().stream().map(BrokerLoad::replicas).toList();
        assertThat(loads.get(1)).isLessThanOrEqualTo(3);
        assertThat(loads.subList(2, 4)).containsExactly(1, 2);
        assertThat(plan.bound())
                .extracting(MovementBound::moves, MovementBound::gap)
                .containsExactly(2L, 0L);
    }

    @Test
    void whatIsOutOfScopeOrPinnedStaysAndIsLoad() {
        ReplicaMap map = new ReplicaMapBuilder(brokers(2))
                .topic("fixed", Uuid.ZERO_UUID, 0)
                .partition(1, 0)
                .partition(1, 0)
                .topic("free", Uuid.ZERO_UUID, 0)
                .partition(1, 0)
                .partition(1, 0)
                .build();

        ReassignmentPlan plan = Clusters.plan(
                map,
                Clusters.byTotals(new Rebalance())
                        .topics(topic -> topic.equals("free"))
                        .build());
        ReassignmentPlan pinned = Clusters.plan(
                map,
                Clusters.byTotals(new Rebalance())
                        .pin((topic, partition) -> true)
                        .build());

        assertThat(Clusters.replicas(plan)).containsExactly(List.of(0), List.of(0), List.of(1), List.of(1));
        assertThat(pinned.isEmpty()).isTrue();
        assertThat(pinned.whyEmpty()).isPresent();
    }

    @Test
    void capacityShapesTheShares() {
        ReplicaMap map = Clusters.of(String.join(" / ", Collections.nCopies(9, "0")), 0, 1);

        ReassignmentPlan plan = Clusters.plan(
                map,
                ReassignmentRequest.builder(new Rebalance())
                        .capacities(Map.of(0, 1.0, 1, 2.0))
                        .build());

        assertThat(plan.after().loads()).extracting(BrokerLoad::replicas).containsExactly(3, 6);
    }

    @Test
    void newBrokersAreFilledAndNobodyElse() {
        ReplicaMap map = Clusters.of(String.join(" / ", Collections.nCopies(6, "0,1")), 0, 2);

        ReassignmentPlan plan =
                Clusters.plan(map, Clusters.byTotals(new AddBrokers(Set.of(2))).build());

        assertThat(plan.after().loads()).extracting(BrokerLoad::replicas).containsExactly(4, 4, 4);
        assertThat(plan.bound())
                .extracting(MovementBound::moves, MovementBound::gap)
                .containsExactly(4L, 0L);
        assertThat(plan.reasons()).containsOnly(MoveReason.NEW_BROKER);
    }

    @Test
    void newBrokersTakeFromTheFullestWhereTheyCannotTakeAllThatIsTooMuch() {
        String hot = String.join(" / ", Collections.nCopies(9, "0")) + " / 1";

        ReassignmentPlan plan = Clusters.plan(
                Clusters.of(hot, 0, 2),
                Clusters.byTotals(new AddBrokers(Set.of(2))).build());

        assertThat(plan.after().loads()).extracting(BrokerLoad::replicas).containsExactly(6, 1, 3);
    }

    @Test
    void smallPartitionsMoveFirst() {
        ReplicaMap map = new ReplicaMapBuilder(brokers(2))
                .topic("t", Uuid.ZERO_UUID, 0)
                .partition(900, 0)
                .partition(5, 0)
                .partition(800, 0)
                .partition(7, 0)
                .build();

        ReassignmentPlan plan =
                Clusters.plan(map, Clusters.byTotals(new Rebalance()).build());

        assertThat(plan.bound())
                .extracting(MovementBound::bytes, MovementBound::bytesLowerBound)
                .containsExactly(12L, 12L);
    }

    @Test
    void theCapOfATopicHoldsAndIsRepaired() {
        ReplicaMap map = Clusters.of("0 / 0 / 0 / 0", 0, 2);
        ReassignmentRequest.Builder request = ReassignmentRequest.builder(new RepairRacks());

        ReassignmentPlan plan =
                Clusters.plan(map, request.maxReplicasPerTopicAndBroker(2).build());
        ReassignmentPlan none =
                Clusters.plan(map, request.maxReplicasPerTopicAndBroker(1).build());

        assertThat(plan.after().loads()).allMatch(load -> load.replicas() <= 2);
        assertThat(none.problems())
                .hasOnlyElementsOfType(PlanProblem.NoRoom.class)
                .isNotEmpty();
        assertThat(none.moves()).isEmpty();
    }

    @Test
    void theLimitOfABrokerHoldsOrIsAProblem() {
        ReplicaMap map = Clusters.of("0 / 0 / 0 / 1", 0, 2);
        Decommission goal = new Decommission(Set.of(0));

        ReassignmentPlan plan = Clusters.plan(
                map, ReassignmentRequest.builder(goal).maxReplicasPerBroker(2).build());
        ReassignmentPlan none = Clusters.plan(
                map, ReassignmentRequest.builder(goal).maxReplicasPerBroker(1).build());

        assertThat(Clusters.loads(plan)).containsExactly(2, 2);
        assertThat(none.problems())
                .hasOnlyElementsOfType(PlanProblem.NoRoom.class)
                .isNotEmpty();
        assertThat(none.after()).isSameAs(map);
    }

    @Test
    void noBrokerReceivesMoreThanItsFullestLogDirHolds() {
        List<PlacementBroker> brokers = List.of(
                PlacementBroker.available(0, null),
                withRoom(1, 4 * GIGABYTE),
                withRoom(2, GIGABYTE),
                PlacementBroker.available(3, null));
        ReplicaMap map = new ReplicaMapBuilder(brokers)
                .topic("t", Uuid.ZERO_UUID, 0)
                .partition(GIGABYTE, 0)
                .partition(GIGABYTE, 0)
                .partition(GIGABYTE, 0)
                .partition(GIGABYTE, 0)
                .build();
        Decommission goal = new Decommission(Set.of(0));

        ReassignmentPlan plan = Clusters.plan(map, goal);
        ReassignmentPlan none = Clusters.plan(
                map, ReassignmentRequest.builder(goal).exclude(Set.of(3)).build());

        assertThat(plan.after().loads()).extracting(BrokerLoad::replicas).containsExactly(0, 2, 0, 2);
        assertThat(none.problems())
                .hasOnlyElementsOfType(PlanProblem.NoRoom.class)
                .isNotEmpty();
        assertThat(none.problems().getFirst().describe()).contains("too little free space");
    }

    @Test
    void tooFewBrokersAreAProblemOncePerTopic() {
        ReassignmentPlan plan = Clusters.plan(Clusters.of("0,1 / 1,0", 0, 1), new Decommission(Set.of(1)));

        assertThat(plan.problems()).containsExactly(new PlanProblem.TooFewBrokers("t", 2, 1));
        assertThat(plan.problems().getFirst().describe()).contains("only 1 broker is");
    }

    @Test
    void whatBreaksTheCapsOfRacksIsAProblemOnlyWhereThatIsAskedFor() {
        ReplicaMap map = Clusters.of("0,1", 0, 2, node -> node == 2 ? "b" : "a");
        ReassignmentRequest.Builder pinned = ReassignmentRequest.builder(new ChangeReplicationFactor(3, Map.of()));

        assertThat(Clusters.plan(map, pinned.build()).warnings())
                .extracting(PlanWarning::kind)
                .contains(PlanWarning.Kind.RACKS);
        assertThat(Clusters.plan(map, pinned.racks(RackRule.STRICT).build()).problems())
                .hasOnlyElementsOfType(PlanProblem.RacksNotSpread.class)
                .isNotEmpty();
        assertThat(Clusters.plan(map, pinned.racks(RackRule.IGNORE).build()).warnings())
                .isEmpty();
    }

    @Test
    void namesTheRemedyThatHelpsWhereAPartitionKeepsTwoReplicasInARack() {
        ChangeReplicationFactor three = new ChangeReplicationFactor(3, Map.of());
        ReplicaMap enough =
                Clusters.of("1,2", 1, 4, node -> List.of("", "a", "a", "b", "c").get(node));
        ReplicaMap tooFew = Clusters.of("1,2", 1, 3, node -> node == 3 ? "b" : "a");

        assertThat(Clusters.plan(enough, three).warnings().toString()).contains("RepairRacks");
        assertThat(Clusters.plan(enough, new RepairRacks()).warnings()).isEmpty();
        assertThat(Clusters.plan(tooFew, three).warnings().toString()).contains("Add brokers in other racks");
    }

    @Test
    void theSearchEndsWithItsBudgetAndSaysSo() {
        // What drops and sheds decide one by one is not the optimum here: the search has to find it.
        boolean ended = IntStream.range(0, 300)
                .mapToObj(seed -> new RandomCluster(seed, 8, 12).map)
                .map(map -> Clusters.plan(
                        map, Clusters.byTotals(new Rebalance()).searchSteps(0).build()))
                .anyMatch(plan -> plan.warnings().stream()
                        .anyMatch(warning -> warning.kind() == PlanWarning.Kind.BUDGET
                                && plan.bound().gap() > 0));

        assertThat(ended).isTrue();
    }

    @Test
    void offlineBrokersAreEmptiedButNotByAFactor() {
        List<PlacementBroker> brokers = new ArrayList<>(brokers(3));
        brokers.set(2, PlacementBroker.offline(2, null));
        ReplicaMap map = Clusters.of("0,2 / 1,2", brokers);

        ReassignmentPlan rebalance = Clusters.plan(map, new Rebalance());
        ReassignmentPlan factor = Clusters.plan(map, new ChangeReplicationFactor(3, Map.of()));

        assertThat(Clusters.loads(rebalance)).containsExactly(2, 2);
        assertThat(rebalance.reasons()).containsOnly(MoveReason.BROKER_LEAVES);
        assertThat(Clusters.replicas(factor)).containsExactly(List.of(0, 2, 1), List.of(1, 2, 0));
        assertThat(factor.warnings()).extracting(PlanWarning::kind).contains(PlanWarning.Kind.OFFLINE);
    }

    @Test
    void aSingleReplicaThatMovesAndSizesThatAreNotKnownAreWarnedOf() {
        ReplicaMap map = new ReplicaMapBuilder(brokers(2))
                .topic("t", Uuid.ZERO_UUID, 0)
                .partition(ReplicaMap.UNKNOWN_SIZE, 0)
                .partition(ReplicaMap.UNKNOWN_SIZE, 0)
                .build();

        assertThat(Clusters.plan(map, new Rebalance()).warnings())
                .extracting(PlanWarning::kind)
                .containsExactlyInAnyOrder(PlanWarning.Kind.SINGLE_REPLICA, PlanWarning.Kind.SIZES);
    }

    @Test
    void leadershipLeavesABrokerThatKeepsItsReplicas() {
        ReplicaMap map = Clusters.of("0,1 / 0,2 / 1,0 / 0", 0, 2);

        ReassignmentPlan plan = Clusters.plan(map, new EvacuateLeadership(Set.of(0)));

        assertThat(Clusters.replicas(plan)).containsExactly(List.of(1, 0), List.of(2, 0), List.of(1, 0), List.of(0));
        assertThat(plan.reasons()).containsOnly(MoveReason.LEADERSHIP);
        assertThat(plan.warnings()).extracting(PlanWarning::kind).containsExactly(PlanWarning.Kind.SINGLE_REPLICA);
    }

    private static List<PlacementBroker> brokers(int count) {
        return IntStream.range(0, count)
                .mapToObj(node -> PlacementBroker.available(node, null))
                .toList();
    }

    private static PlacementBroker withRoom(int node, long bytes) {
        return new PlacementBroker(
                node,
                null,
                Status.AVAILABLE,
                1,
                List.of(new LogDirRoom("/d", OptionalLong.of(bytes), false, OptionalLong.empty())));
    }

    @Test
    void saysHowManySizesAreNotKnownWhereBytesAreMadeEven() {
        ReplicaMapBuilder builder = new ReplicaMapBuilder(
                        List.of(PlacementBroker.available(0, null), PlacementBroker.available(1, null)))
                .topic("t", Uuid.ZERO_UUID, 0);
        for (int partition = 0; partition < 10; partition++) {
            builder.partition(partition < 3 ? ReplicaMap.UNKNOWN_SIZE : 100, 0);
        }

        ReassignmentPlan plan = Clusters.plan(
                builder.build(),
                ReassignmentRequest.builder(new ReassignmentGoal.Rebalance())
                        .weight(BalanceWeight.BYTES)
                        .build());

        assertThat(plan.warnings())
                .filteredOn(warning -> warning.kind() == PlanWarning.Kind.SIZES)
                .anySatisfy(warning ->
                        assertThat(warning.text()).contains("size of 3 partitions is unknown and counts as 0"));
    }
}
