// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.waves;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.availability.AvailabilityPolicy;
import io.quorate.availability.RestartSafety;
import io.quorate.availability.UnsafeReason;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.RestartPolicy.QuorumRule;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.Sketch;
import io.quorate.upgrade.plan.internal.waves.GateReason.Category;
import io.quorate.upgrade.version.Era;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RestartGateTest {
    private static final Set<Integer> NONE = Set.of();

    private static Sketch healthy() {
        return Sketch.ofBrokers(4).voters(1, 2, 3).topic("t", 2).partition("t", 1, 2, 3);
    }

    private static RestartGate gate(int brokers, RestartPolicy policy) {
        Set<Integer> ids = new java.util.TreeSet<>();
        for (int id = 1; id <= brokers; id++) {
            ids.add(id);
        }
        return new RestartGate(Era.KRAFT, ids, policy);
    }

    private static RestartPolicy policy(SafetyLevel level) {
        return new RestartPolicy(level, 0, QuorumRule.MAJORITY_AND_ONE_MORE, Set.of());
    }

    private static List<Category> categories(
            ClusterState state, RestartPolicy policy, Set<Integer> stop, Set<Integer> down) {
        return gate(4, policy).check(state, stop, down).reasons().stream()
                .map(GateReason::category)
                .toList();
    }

    private static List<Category> categories(ClusterState state, SafetyLevel level, Integer... stop) {
        return categories(state, policy(level), Set.of(stop), NONE);
    }

    @Test
    void letsOneNodeOfAHealthyClusterGo() {
        GateVerdict verdict = gate(4, RestartPolicy.DEFAULT).check(healthy().state(), Set.of(2), NONE);

        assertThat(verdict.isSafe()).isTrue();
        assertThat(verdict.describe()).isEqualTo("Safe.");
    }

    @Test
    void withZooKeeperTheGateLeavesToThePlanWhatRestartSafetyRefuses() {
        Sketch sketch = healthy().brokerConfig(1, "zookeeper.connect", "localhost:2181");
        Gap noQuorum = new Gap("quorum", Gap.Category.UNSUPPORTED, "ZooKeeper");
        ClusterState sound = sketch.builder()
                .quorum(Observed.unavailable(noQuorum))
                .brokerConfigs(sketch.state().brokerConfigs().map(all -> Map.of(1, Objects.requireNonNull(all.get(1)))))
                .build();
        ClusterState crashed = sound.toBuilder()
                .brokerConfigs(Observed.of(
                        sound.brokerConfigs().orElseThrow(),
                        List.of(new Gap(
                                StoredSubjects.parse("configs of broker 4"), Gap.Category.UNREACHABLE, "timed out"))))
                .build();
        ClusterState lost = sound.toBuilder()
                .topics(sketch.partition("t", List.of(1, 2, 3, 5), List.of(1, 2, 3))
                        .state()
                        .topics())
                .build();
        ClusterState noController = sound.toBuilder()
                .reassignments(Observed.unavailable(new Gap("reassignments", Gap.Category.UNREACHABLE, "timed out")))
                .build();
        ClusterState denied = sound.toBuilder()
                .reassignments(Observed.unavailable(new Gap("reassignments", Gap.Category.DENIED, "denied")))
                .build();
        RestartGate gate = new RestartGate(Era.ZOOKEEPER, Set.of(1, 2, 3, 4), RestartPolicy.DEFAULT);

        for (ClusterState state : List.of(crashed, lost, noController)) {
            assertThat(RestartSafety.check(state, Set.of(2)).reasons()).hasSize(1);
            assertThat(gate.check(state, Set.of(2), NONE).reasons()).isEmpty();
        }
        for (ClusterState state : List.of(sound, denied, crashed, lost)) {
            assertThat(RestartSafety.check(state, Set.of(2), Set.of(4, 5), AvailabilityPolicy.DEFAULT)
                            .reasons())
                    .isEmpty();
        }
    }

    @Test
    void withKraftTheGateLeavesToThePlanWhatRestartSafetyRefuses() {
        ClusterState sound = healthy().state();
        ClusterState lost = healthy()
                .partition("t", List.of(1, 2, 3, 5), List.of(1, 2, 3))
                .builder()
                .brokers(Observed.of(
                        sound.brokers().orElseThrow(),
                        List.of(new Gap("fenced brokers", Gap.Category.UNSUPPORTED, "3.9"))))
                .build();
        ClusterState unanswered = sound.toBuilder()
                .quorum(sound.quorum()
                        .map(quorum -> new MetadataQuorum(quorum.leadership(), quorum.voters(), List.of(), Map.of())))
                .brokerConfigs(Observed.present(Map.of()))
                .logDirs(Observed.of(
                        Map.of(),
                        List.of(new Gap(
                                StoredSubjects.parse("log dirs of broker 4"), Gap.Category.UNREACHABLE, "timed out"))))
                .build();

        for (ClusterState state : List.of(lost, unanswered)) {
            assertThat(RestartSafety.check(state, Set.of(2)).reasons()).hasSize(1);
            assertThat(categories(state, RestartPolicy.DEFAULT, Set.of(2), NONE))
                    .isEmpty();
        }
    }

    @Test
    void givesEverybodyTheSameAnswerAndReasons() {
        ClusterState state = healthy()
                .fenced(4)
                .behind(3, Duration.ofSeconds(30))
                .topic("gone", 1)
                .partition("gone", 2)
                .state();
        for (int node = 1; node <= 4; node++) {
            assertThat(gate(4, RestartPolicy.DEFAULT)
                            .check(state, Set.of(node), NONE)
                            .reasons())
                    .extracting(reason -> reason.subject() + " " + reason.saw())
                    .containsExactlyElementsOf(RestartSafety.check(state, Set.of(node)).reasons().stream()
                            .map(UnsafeReason::describe)
                            .toList());
        }
    }

    @Test
    void knowsEveryPolicyInTheWordsOfTheOneRule() {
        for (SafetyLevel level : SafetyLevel.values()) {
            for (QuorumRule rule : QuorumRule.values()) {
                if (level != SafetyLevel.NONE) {
                    RestartPolicy policy = new RestartPolicy(level, 1, rule, Set.of("t"));
                    assertThat(new RestartGate(Era.KRAFT, Set.of(), policy).availabilityPolicy())
                            .isEqualTo(new AvailabilityPolicy(
                                    AvailabilityPolicy.Level.valueOf(level.name()),
                                    1,
                                    AvailabilityPolicy.QuorumRule.valueOf(rule.name()),
                                    Set.of("t")));
                }
            }
        }
        assertThat(new RestartGate(Era.KRAFT, Set.of(), RestartPolicy.DEFAULT).availabilityPolicy())
                .isEqualTo(AvailabilityPolicy.DEFAULT);
        assertThat(new RestartGate(Era.ZOOKEEPER, Set.of(), RestartPolicy.DEFAULT)
                        .availabilityPolicy()
                        .quorumRule())
                .isEqualTo(AvailabilityPolicy.QuorumRule.ABSENT);
    }

    @Test
    void refusesTwoReplicasOfAPartitionThatCanSpareOne() {
        // Node 4 holds nothing.
        assertThat(categories(healthy().state(), SafetyLevel.HEALTHY_PARTITIONS_STAY_HEALTHY, 3, 4))
                .isEmpty();
        ClusterState state = Sketch.ofBrokers(4)
                .voters(4)
                .topic("t", 2)
                .partition("t", 1, 2, 3)
                .state();
        assertThat(categories(state, SafetyLevel.HEALTHY_PARTITIONS_STAY_HEALTHY, 1, 2))
                .containsExactly(Category.UNDER_MIN_ISR);
    }

    @Test
    void countsANodeThatIsDownAlreadyAndStillInTheIsr() {
        ClusterState state = Sketch.ofBrokers(4)
                .voters(4)
                .topic("t", 2)
                .partition("t", 1, 2, 3)
                .state();

        assertThat(categories(state, RestartPolicy.DEFAULT, Set.of(2), Set.of(1)))
                .containsExactly(Category.UNDER_MIN_ISR);
    }

    @Test
    void refusesToTakeTheLastInSyncReplica() {
        ClusterState state = healthy().topic("one", 1).partition("one", 4).state();

        assertThat(gate(4, RestartPolicy.DEFAULT).check(state, Set.of(4), NONE).describe())
                .contains("one-0: has ISR [4], so it would go offline.");
    }

    @Test
    void mayInterruptTopicsThatThePolicyNames() {
        ClusterState state = healthy().topic("one", 1).partition("one", 4).state();
        RestartPolicy tolerant =
                new RestartPolicy(SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 0, QuorumRule.MAJORITY, Set.of("one"));

        assertThat(categories(state, tolerant, Set.of(4), NONE)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "NONE,",
        "READY_FOR_REQUESTS,",
        "HEALTHY_PARTITIONS_STAY_HEALTHY,",
        "ALL_PARTITIONS_STAY_HEALTHY, ALREADY_UNDER_MIN_ISR",
        "FULLY_REPLICATED, UNDER_REPLICATED ALREADY_UNDER_MIN_ISR"
    })
    void treatsAPartitionUnderMinIsrByTheLevel(SafetyLevel level, String expected) {
        ClusterState state = Sketch.ofBrokers(4)
                .voters(1, 2, 3)
                .topic("t", 2)
                .partition("t", List.of(1, 2, 3), List.of(1))
                .state();

        // Node 3 is not in the ISR: stopping it takes nothing away now.
        assertThat(categories(state, level, 3).stream().map(Enum::name))
                .containsExactly(expected == null ? new String[0] : expected.split(" "));
    }

    @Test
    void neverTakesTheLeaderOfAPartitionThatIsUnderMinIsr() {
        ClusterState state = Sketch.ofBrokers(4)
                .voters(4)
                .topic("t", 2)
                .partition("t", List.of(1, 2, 3), List.of(1))
                .state();

        assertThat(categories(state, SafetyLevel.HEALTHY_PARTITIONS_STAY_HEALTHY, 1))
                .containsExactly(Category.OFFLINE);
    }

    @Test
    void asksForAFullIsrEverywhereOnlyOnTheStrongestLevel() {
        ClusterState state = healthy()
                .topic("elsewhere", 1)
                .partition("elsewhere", List.of(1, 3), List.of(1))
                .state();

        assertThat(categories(state, SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 2))
                .isEmpty();
        assertThat(categories(state, SafetyLevel.FULLY_REPLICATED, 2)).containsExactly(Category.UNDER_REPLICATED);
        assertThat(categories(state, policy(SafetyLevel.FULLY_REPLICATED), Set.of(2), Set.of(3)))
                .contains(Category.UNDER_MIN_ISR)
                .doesNotContain(Category.UNDER_REPLICATED);
    }

    @Test
    void keepsTheMarginAboveMinIsr() {
        RestartPolicy margin =
                new RestartPolicy(SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 1, QuorumRule.MAJORITY, Set.of());

        assertThat(categories(healthy().state(), margin, Set.of(2), NONE)).containsExactly(Category.UNDER_REPLICATED);
    }

    @Test
    void countsNoMoreThanTheReplicasThereAre() {
        ClusterState state =
                healthy().topic("over", 5).partition("over", 1, 2, 4).state();

        assertThat(categories(state, SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 4))
                .containsExactly(Category.UNDER_MIN_ISR);
        assertThat(gate(4, RestartPolicy.DEFAULT).check(state, Set.of(4), NONE).describe())
                .contains("min.insync.replicas=3");
    }

    @Test
    void waitsForALeaderThatIsBeingElected() {
        ClusterState state = healthy()
                .topic("electing", 1)
                .partition("electing", List.of(3, 4), List.of())
                .state();

        assertThat(categories(state, SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 4))
                .containsExactly(Category.OFFLINE);
    }

    @Test
    void stopsNothingWhileAnotherNodeIsDown() {
        assertThat(categories(healthy().fenced(4).state(), SafetyLevel.READY_FOR_REQUESTS, 3))
                .containsExactly(Category.NODE_DOWN);
        assertThat(categories(
                        healthy().fenced(4).state(), policy(SafetyLevel.READY_FOR_REQUESTS), Set.of(3), Set.of(4)))
                .isEmpty();
        GateVerdict absent = gate(5, RestartPolicy.DEFAULT).check(healthy().state(), Set.of(3), NONE);
        assertThat(absent.describe()).contains("node 5: is fenced or not registered.");
    }

    @Test
    void takesANodeThatFollowsNoMoreForDead() {
        ClusterState state =
                healthy().behind(1, Duration.ofSeconds(6)).leader(2).state();

        assertThat(categories(state, SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 3))
                .contains(Category.NODE_DOWN, Category.QUORUM, Category.UNDER_MIN_ISR);
    }

    @Test
    void lettingADeadNodeBeReplacedNeedsNoWait() {
        ClusterState state = Sketch.ofBrokers(4)
                .voters(1, 2, 3)
                .fenced(4)
                .topic("t", 2)
                .partition("t", List.of(1, 2, 4), List.of(1, 2))
                .state();

        assertThat(categories(state, SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 4))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        // voters, rule, how many of them (not the leader) are stopped, safe
        "1, MAJORITY_AND_ONE_MORE, 1, false",
        "1, MAY_BE_LOST, 1, true",
        "2, MAJORITY, 1, false",
        "2, MAY_BE_LOST, 1, true",
        "3, MAJORITY_AND_ONE_MORE, 1, true",
        "3, MAJORITY, 2, false",
        "4, MAJORITY_AND_ONE_MORE, 1, true",
        "5, MAJORITY_AND_ONE_MORE, 1, true",
        "5, MAJORITY_AND_ONE_MORE, 2, false",
        "5, MAJORITY, 2, true",
        "5, MAJORITY, 3, false"
    })
    void keepsAMajorityOfControllers(int voters, QuorumRule rule, int stopped, boolean safe) {
        Sketch sketch = Sketch.ofBrokers(1);
        int[] ids = new int[voters];
        for (int i = 0; i < voters; i++) {
            ids[i] = 100 + i;
        }
        ClusterState state = sketch.voters(ids).state();
        Set<Integer> stop = new java.util.TreeSet<>();
        for (int i = 0; i < stopped; i++) {
            stop.add(ids[voters - 1 - i]);
        }
        RestartPolicy policy = new RestartPolicy(SafetyLevel.READY_FOR_REQUESTS, 0, rule, Set.of());

        assertThat(gate(1, policy).check(state, stop, NONE).isSafe()).isEqualTo(safe);
    }

    @Test
    void stopsTheActiveControllerOnlyAlone() {
        ClusterState state = Sketch.ofBrokers(1).voters(101, 102, 103, 104, 105).state();
        RestartPolicy policy = new RestartPolicy(SafetyLevel.READY_FOR_REQUESTS, 0, QuorumRule.MAJORITY, Set.of());

        assertThat(gate(1, policy).check(state, Set.of(101, 102), NONE).describe())
                .contains("node 101: is the active controller");
        assertThat(gate(1, policy).check(state, Set.of(101), NONE).isSafe()).isTrue();
    }

    @Test
    void stopsNoBrokerWithoutAQuorumThatDecides() {
        ClusterState leaderless =
                Sketch.ofBrokers(4).voters(101, 102, 103).leader(-1).state();
        ClusterState halfDead = Sketch.ofBrokers(4)
                .voters(101, 102, 103)
                .behind(102, Duration.ofMinutes(1))
                .behind(103, Duration.ofMinutes(1))
                .state();

        assertThat(categories(leaderless, SafetyLevel.READY_FOR_REQUESTS, 1)).containsExactly(Category.QUORUM);
        assertThat(categories(halfDead, SafetyLevel.READY_FOR_REQUESTS, 1)).containsExactly(Category.QUORUM);
    }

    @Test
    void refusesWhatItDoesNotKnow() {
        assertThat(categories(healthy().state(), SafetyLevel.READY_FOR_REQUESTS, 9))
                .containsExactly(Category.UNKNOWN_NODE);
    }

    @Test
    void neverTakesWhatCannotBeSeenForSafe() {
        Gap gap = new Gap(StoredSubjects.parse("topic orders"), Gap.Category.UNREACHABLE, "TimeoutException");
        ClusterState.Builder state = healthy().builder();

        assertThat(categories(
                        state.topics(Observed.unavailable(gap)).build(), SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY, 4))
                .containsExactly(Category.NOT_OBSERVED);
        state = healthy().builder();
        assertThat(categories(
                        state.topicConfigs(Observed.unavailable(gap)).build(),
                        SafetyLevel.ALL_PARTITIONS_STAY_HEALTHY,
                        3))
                .containsExactly(Category.NOT_OBSERVED, Category.NOT_OBSERVED);
        state = healthy().builder();
        assertThat(categories(state.quorum(Observed.unavailable(gap)).build(), SafetyLevel.READY_FOR_REQUESTS, 4))
                .containsExactly(Category.NOT_OBSERVED);
        state = healthy().builder();
        assertThat(categories(state.brokers(Observed.unavailable(gap)).build(), SafetyLevel.READY_FOR_REQUESTS, 4))
                .contains(Category.NOT_OBSERVED, Category.NODE_DOWN);
    }

    @Test
    void asksNoQuorumOfAZookeeperCluster() {
        Gap none = new Gap("quorum", Gap.Category.UNSUPPORTED, "no KRaft");
        Gap hidden = new Gap("fenced brokers", Gap.Category.UNSUPPORTED, "before 4.0");
        ClusterState state = healthy()
                .builder()
                .quorum(Observed.unavailable(none))
                .brokers(Observed.of(healthy().state().brokers().orElse(List.of()), List.of(hidden)))
                .build();

        assertThat(new RestartGate(Era.ZOOKEEPER, Set.of(1, 2, 3, 4), RestartPolicy.DEFAULT)
                        .check(state, Set.of(2), NONE)
                        .isSafe())
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource(SafetyLevel.class)
    void allowsOnAStrongerLevelNothingThatAWeakerOneForbids(SafetyLevel level) {
        ClusterState state = Sketch.ofBrokers(4)
                .voters(1, 2, 3)
                .fenced(4)
                .topic("t", 2)
                .partition("t", List.of(1, 2, 3), List.of(1, 2))
                .state();
        List<Category> here = categories(state, level, 2);

        for (SafetyLevel weaker : SafetyLevel.values()) {
            if (level.demands(weaker)) {
                assertThat(here).containsAll(categories(state, weaker, 2));
            }
        }
    }

    @Test
    void describesNoMoreThanAPersonReads() {
        Sketch sketch = Sketch.ofBrokers(4).voters(4).topic("t", 2);
        for (int i = 0; i < 25; i++) {
            sketch.partition("t", 1, 2);
        }
        GateVerdict verdict = gate(4, RestartPolicy.DEFAULT).check(sketch.state(), Set.of(1), NONE);

        assertThat(verdict.reasons()).hasSize(25);
        assertThat(verdict.describe().lines()).hasSize(2).last().asString().contains("[24 more like this: ");
    }

    @Test
    void wantsToKnowWhomToStop() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> gate(4, RestartPolicy.DEFAULT).check(healthy().state(), NONE, NONE));
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> gate(4, policy(SafetyLevel.NONE)).check(healthy().state(), NONE, NONE));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new RestartPolicy(SafetyLevel.NONE, -1, QuorumRule.MAJORITY, Set.of()));
    }
}
