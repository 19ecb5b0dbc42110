// SPDX-License-Identifier: Apache-2.0
package io.quorate.availability;

import static io.quorate.cluster.Clusters.NOW;
import static io.quorate.cluster.Clusters.broker;
import static io.quorate.cluster.Clusters.gap;
import static io.quorate.cluster.Clusters.healthy;
import static io.quorate.cluster.Clusters.minIsr;
import static io.quorate.cluster.Clusters.partition;
import static io.quorate.cluster.Clusters.quorum;
import static io.quorate.cluster.Clusters.silentVoter;
import static io.quorate.cluster.Clusters.topic;
import static io.quorate.cluster.Clusters.voter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RestartSafetyTest {
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    private static final Topic ORDERS = topic("orders", partition(0, List.of(1, 2, 3), List.of(1, 2, 3)));

    @Test
    void allowsOneOfThreeHealthyNodes() {
        assertThat(RestartSafety.check(healthy(3, 2, ORDERS), Set.of(1))).isEqualTo(new Verdict.Safe());
    }

    @Test
    void refusesTwoOfThreeWithEveryReason() {
        Verdict verdict = RestartSafety.check(healthy(3, 2, ORDERS), Set.of(1, 2));

        assertThat(verdict.isSafe()).isFalse();
        assertThat(verdict.reasons())
                .hasExactlyElementsOfTypes(UnsafeReason.QuorumNotKept.class, UnsafeReason.UnderMinIsr.class)
                .contains(new UnsafeReason.UnderMinIsr(ORDERS_0, List.of(1, 2, 3), 2));
    }

    @Test
    void doesNotCountOnABrokerThatLooksAliveAndNoLongerFollowsTheMetadataLog() {
        Topic onFourToo = topic("orders", partition(0, List.of(1, 4, 5), List.of(1, 4, 5)));
        MetadataQuorum quorum = new MetadataQuorum(
                quorum(3).leadership(),
                quorum(3).voters(),
                List.of(voter(4, Duration.ofSeconds(6)), voter(5, Duration.ofSeconds(5))),
                Map.of());
        ClusterState state = healthy(5, 2, onFourToo).toBuilder()
                .quorum(Observed.present(quorum))
                .build();

        assertThat(RestartSafety.check(state, Set.of(1)).reasons())
                .containsExactly(
                        new UnsafeReason.SilentNode(4, Duration.ofSeconds(6)),
                        new UnsafeReason.UnderMinIsr(ORDERS_0, List.of(1, 4, 5), 2));
        assertThat(RestartSafety.check(state, Set.of(4)).isSafe()).isTrue();
    }

    @Test
    void refusesEveryOtherNodeWhileAnUnrelatedBrokerIsFencedUnlessThatIsMeant() {
        ClusterState state = healthy(4, 2, ORDERS).toBuilder()
                .brokers(Observed.present(List.of(
                        broker(1), broker(2), broker(3), new Broker(4, broker(4).endpoint(), null, true))))
                .quorum(Observed.present(quorum(3)))
                .build();

        assertThat(RestartSafety.check(state, Set.of(1)).reasons()).containsExactly(new UnsafeReason.NodeDown(4));
        assertThat(RestartSafety.check(state, Set.of(1), Set.of(4), AvailabilityPolicy.DEFAULT)
                        .isSafe())
                .isTrue();
        assertThat(RestartSafety.check(state, Set.of(4)).isSafe()).isTrue();
    }

    /** Brokers 1 and 4 share a partition. The active controller has not heard from broker 4, which is no voter. */
    private static ClusterState.Builder justAfterAFailover() {
        return healthy(4, 1, topic("orders", partition(0, List.of(1, 4), List.of(1, 4)))).toBuilder()
                .quorum(Observed.present(quorum(3)));
    }

    @Test
    void aBrokerWithAnUnknownLagThatDoesNotRespondIsDown() {
        Gap configs = gap("configs of broker 4");
        Gap logDirs = gap("log dirs of broker 4");
        UnsafeReason offline = new UnsafeReason.PartitionOffline(ORDERS_0, List.of(1, 4));
        ClusterState withConfigs = justAfterAFailover()
                .brokerConfigs(Observed.of(Map.of(), List.of(configs)))
                .build();
        ClusterState withLogDirs = justAfterAFailover()
                .logDirs(Observed.of(Map.of(), List.of(logDirs)))
                .build();

        assertThat(RestartSafety.check(withConfigs, Set.of(1)).reasons())
                .containsExactly(new UnsafeReason.NotObserved(configs), offline);
        assertThat(RestartSafety.check(withLogDirs, Set.of(1)).reasons())
                .containsExactly(new UnsafeReason.NotObserved(logDirs), offline);
        assertThat(RestartSafety.check(withConfigs, Set.of(4)).reasons()).isEmpty();
        assertThat(RestartSafety.check(withConfigs, Set.of(2), Set.of(4), AvailabilityPolicy.DEFAULT)
                        .reasons())
                .isEmpty();
    }

    @Test
    void aBrokerThatRespondsOrFollowsTheMetadataLogIsRunning() {
        Gap denied = new Gap(StoredSubjects.parse("configs of broker 4"), Gap.Category.DENIED, "denied");
        ClusterState slowDisks = justAfterAFailover()
                .logDirs(Observed.of(Map.of(), List.of(gap("log dirs of broker 4"))))
                .build();

        assertThat(List.of(
                        justAfterAFailover(),
                        slowDisks.toBuilder().brokerConfigs(Observed.present(Map.of(4, minIsr(1)))),
                        slowDisks.toBuilder().brokerConfigs(Observed.of(Map.of(), List.of(denied))),
                        slowDisks.toBuilder().quorum(Observed.present(quorum(4)))))
                .allSatisfy(state -> assertThat(
                                RestartSafety.check(state.build(), Set.of(1)).reasons())
                        .isEmpty());
    }

    static Stream<Gap> anUnlistedBrokerWithReplicasIsDownWhereFencedBrokersAreNotListed() {
        return Stream.of(
                new Gap("fenced brokers", Gap.Category.UNSUPPORTED, "UnsupportedVersionException"),
                Gap.ofOldClient(new Subject.Other("fenced brokers"), "4.0", "3.9.1"));
    }

    @ParameterizedTest
    @MethodSource
    void anUnlistedBrokerWithReplicasIsDownWhereFencedBrokersAreNotListed(Gap fenced) {
        ClusterState unregistered = healthy(3, 1, topic("orders", partition(0, List.of(1, 2, 4), List.of(1, 2))));
        ClusterState state = unregistered.toBuilder()
                .brokers(Observed.of(unregistered.brokers().orElseThrow(), List.of(fenced)))
                .build();

        assertThat(RestartSafety.check(state, Set.of(2)).reasons()).containsExactly(new UnsafeReason.NodeDown(4));
        assertThat(RestartSafety.check(state, Set.of(4)).reasons()).isEmpty();
        assertThat(RestartSafety.check(state, Set.of(2), Set.of(4), AvailabilityPolicy.DEFAULT)
                        .reasons())
                .isEmpty();
        assertThat(RestartSafety.check(unregistered, Set.of(2)).reasons()).isEmpty();
    }

    @Test
    void keepsAVoterToSpareWhereThereAreFiveOfThem() {
        MetadataQuorum oneBehind = quorum(
                voter(11, Duration.ZERO),
                voter(12, Duration.ZERO),
                voter(13, Duration.ZERO),
                voter(14, Duration.ZERO),
                voter(15, Duration.ofSeconds(30)));
        ClusterState state = healthy(3, 2, ORDERS).toBuilder()
                .quorum(Observed.present(oneBehind))
                .build();
        AvailabilityPolicy majority = new AvailabilityPolicy(
                AvailabilityPolicy.Level.ALL_PARTITIONS_STAY_HEALTHY,
                0,
                AvailabilityPolicy.QuorumRule.MAJORITY,
                Set.of());

        assertThat(RestartSafety.check(state, Set.of(12)).describe())
                .contains(
                        "quorum would have 3 of 5 voters caught up [11, 13, 14], and a majority is 3: one more failure would");
        assertThat(RestartSafety.check(state, Set.of(12), Set.of(), majority).isSafe())
                .isTrue();
        assertThat(RestartSafety.check(state, Set.of(15)).isSafe()).isTrue();
        assertThat(RestartSafety.check(state, Set.of(1)).isSafe()).isTrue();
    }

    @Test
    void aTopicThatDisappearsDuringTheLookMattersWhereItMayHaveAReplica() {
        ClusterState state = healthy(4, 2, ORDERS);
        Gap undescribed =
                new Gap(StoredSubjects.parse("topic gone"), Gap.Category.VANISHED, "UnknownTopicOrPartitionException");
        Gap unconfigured = new Gap(
                StoredSubjects.parse("configs of topic gone"),
                Gap.Category.VANISHED,
                "UnknownTopicOrPartitionException");
        ClusterState withoutConfigs = state.toBuilder()
                .topicConfigs(Observed.of(Map.of("orders", minIsr(2)), List.of(unconfigured)))
                .build();
        ClusterState touched = withoutConfigs.toBuilder()
                .topicConfigs(Observed.of(Map.of(), List.of(unconfigured)))
                .build();

        assertThat(RestartSafety.check(withoutConfigs, Set.of(1)).isSafe()).isTrue();
        assertThat(RestartSafety.check(touched, Set.of(4)).isSafe()).isTrue();
        assertThat(RestartSafety.check(touched, Set.of(1)).isSafe()).isFalse();
        assertThat(RestartSafety.check(
                                state.toBuilder()
                                        .topics(Observed.of(Map.of("orders", ORDERS), List.of(undescribed)))
                                        .build(),
                                Set.of(4))
                        .reasons())
                .containsExactly(new UnsafeReason.NotObserved(undescribed));
    }

    @Test
    void refusesANodeThatHoldsTheOnlyInSyncReplica() {
        Topic single = topic("orders", partition(0, List.of(1), List.of(1)));

        assertThat(RestartSafety.check(healthy(3, 1, single), Set.of(1)).reasons())
                .containsExactly(new UnsafeReason.PartitionOffline(ORDERS_0, List.of(1)));
        assertThat(RestartSafety.check(healthy(3, 1, single), Set.of(2)).isSafe())
                .isTrue();
    }

    @Test
    void refusesANodeOfAnIsrThatIsAtItsMinimum() {
        Topic shrunk = topic("orders", partition(0, List.of(1, 2, 3), List.of(1, 2)));

        assertThat(RestartSafety.check(healthy(3, 2, shrunk), Set.of(2)).reasons())
                .containsExactly(new UnsafeReason.UnderMinIsr(ORDERS_0, List.of(1, 2), 2));
        assertThat(RestartSafety.check(healthy(3, 2, shrunk), Set.of(3)).isSafe())
                .as("3 is out of the ISR already")
                .isTrue();
    }

    @Test
    void refusesToTakeAwayAReplicaThatAnOfflinePartitionWaitsFor() {
        Topic offline = topic("orders", partition(0, List.of(1, 2), List.of()));

        assertThat(RestartSafety.check(healthy(3, 1, offline), Set.of(2)).isSafe())
                .isFalse();
        assertThat(RestartSafety.check(healthy(3, 1, offline), Set.of(3)).isSafe())
                .isTrue();
    }

    @Test
    void countsMinInsyncReplicasAboveTheReplicationFactorAsTheReplicationFactor() {
        assertThat(RestartSafety.check(healthy(3, 4, ORDERS), Set.of(1)).reasons())
                .containsExactly(new UnsafeReason.UnderMinIsr(ORDERS_0, List.of(1, 2, 3), 3));
    }

    @Test
    void refusesAControllerWithoutWhichTheOthersHaveNotCaughtUp() {
        ClusterState lagging = healthy(3, 2, ORDERS).toBuilder()
                .quorum(Observed.present(quorum(
                        voter(1, Duration.ZERO), voter(2, Duration.ofSeconds(2)), voter(3, Duration.ofSeconds(6)))))
                .build();

        assertThat(RestartSafety.check(lagging, Set.of(2)).reasons())
                .contains(
                        new UnsafeReason.QuorumNotKept(new QuorumImpact(QuorumImpact.Outcome.LOST, List.of(1), 3, 2)));
        assertThat(RestartSafety.check(lagging, Set.of(3)).isSafe()).isTrue();
    }

    @Test
    void doesNotCountAControllerThatNobodyHasHeardOf() {
        ClusterState silent = healthy(3, 2, ORDERS).toBuilder()
                .quorum(Observed.present(quorum(voter(1, Duration.ZERO), voter(2, Duration.ZERO), silentVoter(3))))
                .build();

        assertThat(RestartSafety.check(silent, Set.of(2)).isSafe()).isFalse();
    }

    @Test
    void refusesEveryNodeWhileTheQuorumHasNoLeader() {
        MetadataQuorum leaderless = new MetadataQuorum(
                new MetadataQuorum.Leadership(-1, 8, 100),
                List.of(voter(1, Duration.ZERO), voter(2, Duration.ZERO), voter(3, Duration.ZERO)),
                List.of(),
                Map.of());
        ClusterState state = healthy(3, 2, ORDERS).toBuilder()
                .quorum(Observed.present(leaderless))
                .build();

        assertThat(RestartSafety.check(state, Set.of(1)).reasons())
                .hasOnlyElementsOfType(UnsafeReason.QuorumNotKept.class)
                .hasSize(1);
    }

    @ParameterizedTest
    @MethodSource
    void neverTakesForSafeWhatItCannotSee(ClusterState blind, Gap hidden) {
        assertThat(RestartSafety.check(blind, Set.of(1)).reasons()).contains(new UnsafeReason.NotObserved(hidden));
    }

    static Stream<Arguments> neverTakesForSafeWhatItCannotSee() {
        ClusterState state = healthy(3, 2, ORDERS);
        Gap gap = gap("something");
        return Stream.of(
                row("no topics", state.toBuilder().topics(Observed.unavailable(gap)), gap),
                row("some topics", state.toBuilder().topics(Observed.of(Map.of("orders", ORDERS), List.of(gap))), gap),
                row("no configs", state.toBuilder().topicConfigs(Observed.unavailable(gap)), gap),
                row(
                        "some configs",
                        state.toBuilder().topicConfigs(Observed.of(Map.of("orders", minIsr(2)), List.of(gap))),
                        gap),
                row(
                        "configs without this topic",
                        state.toBuilder().topicConfigs(Observed.present(Map.of())),
                        new Gap(
                                StoredSubjects.parse("min.insync.replicas of topic orders"),
                                Gap.Category.VANISHED,
                                "not read")),
                row("no quorum", state.toBuilder().quorum(Observed.unavailable(gap)), gap));
    }

    private static Arguments row(String name, ClusterState.Builder state, Gap hidden) {
        return Arguments.of(Named.of(name, state.build()), hidden);
    }

    @Test
    void aStateInWhichNothingWasReadIsUnsafeForEveryNode() {
        assertThat(RestartSafety.check(ClusterState.builder("cluster", NOW).build(), Set.of(1))
                        .isSafe())
                .isFalse();
    }

    @Test
    void refusesANodeThatIsNotThereAndSaysSo() {
        Verdict verdict = RestartSafety.check(healthy(3, 2, ORDERS), Set.of(9));

        assertThat(verdict.reasons()).containsExactly(new UnsafeReason.UnknownNode(9));
        assertThat(verdict.describe())
                .isEqualTo("Unsafe:\n- node 9 is neither a registered broker nor a member of the controller quorum."
                        + " Check the node id.");
    }

    @Test
    void knowsAControllerThatIsNoBroker() {
        ClusterState isolated = healthy(3, 2, ORDERS).toBuilder()
                .quorum(Observed.present(
                        quorum(voter(11, Duration.ZERO), voter(12, Duration.ZERO), voter(13, Duration.ZERO))))
                .build();

        assertThat(RestartSafety.check(isolated, Set.of(12)).isSafe()).isTrue();
        assertThat(RestartSafety.check(isolated, Set.of(12, 13)).isSafe()).isFalse();
        assertThat(QuorumImpact.of(isolated, Set.of(1)).outcome()).isEqualTo(QuorumImpact.Outcome.UNTOUCHED);
    }

    @Test
    void wantsAtLeastOneNode() {
        assertThatIllegalArgumentException().isThrownBy(() -> RestartSafety.check(healthy(1, 1), Set.of()));
    }

    @Test
    void everyReasonSaysWhatWithValuesAndWhatToDo() {
        List<UnsafeReason> reasons = List.of(
                new UnsafeReason.PartitionOffline(ORDERS_0, List.of(1)),
                new UnsafeReason.UnderMinIsr(ORDERS_0, List.of(1, 2), 2),
                new UnsafeReason.QuorumNotKept(new QuorumImpact(QuorumImpact.Outcome.LOST, List.of(1), 3, 2)),
                new UnsafeReason.NotObserved(gap("topics")));

        assertThat(new Verdict.Unsafe(reasons).describe()).isEqualTo("""
                        Unsafe:
                        - orders-0 has ISR [1], so it would go offline. Raise its replication factor, or wait until \
                        another replica is in the ISR. If a broker is permanently lost, move its replicas \
                        (ReassignmentGoal.decommission) and unregister it (Reassignments.unregister).
                        - orders-0 has ISR [1, 2] and min.insync.replicas=2, so acks=all producers would stall. \
                        Wait until another replica has joined the ISR, raise the replication factor, or list the topic in \
                        interruptibleTopics to accept the stall. If a broker is permanently lost, move its replicas \
                        (ReassignmentGoal.decommission) and unregister it (Reassignments.unregister).
                        - quorum would have 1 of 3 voters caught up [1], and a majority is 2. Wait until every other controller is \
                        caught up (quorate.observe().quorum()), or add controllers. If a controller is permanently lost, start a \
                        new one and run a DurabilityPolicy that retires the old one (Reassignments.plan), or in a \
                        static quorum start a new node with the same id and address, once a \
                        majority has caught up. A controller with a new disk regains its vote through a durability plan.
                        - topics could not be read: UNREACHABLE (TimeoutException: no answer). Fix the cause and observe the cluster \
                        again; an unknown state is never treated as safe.""");
        assertThat(new Verdict.Safe().describe()).isEqualTo("Safe.");
        assertThat(new Verdict.Safe().reasons()).isEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> new Verdict.Unsafe(List.of()));
    }
}
