// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import static io.quorate.reassignment.plan.States.cluster;
import static io.quorate.reassignment.plan.States.idOf;
import static io.quorate.reassignment.plan.States.withBrokerConfig;
import static io.quorate.reassignment.plan.States.withDefaultMinIsr;
import static io.quorate.reassignment.plan.States.withMinIsr;
import static io.quorate.reassignment.plan.States.withTopic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.cluster.Observed;
import io.quorate.reassignment.durability.DurabilityAdvice.DefaultMinIsrKept;
import io.quorate.reassignment.durability.DurabilityStep.RaiseDefaultMinIsr;
import io.quorate.reassignment.durability.DurabilityStep.RaiseMinIsr;
import io.quorate.reassignment.plan.States;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MinIsrRaiseTest {
    private static final DurabilityPolicy POLICY = DurabilityPolicy.builder().build();
    private static final DurabilityPolicy ORDERS_ONLY =
            DurabilityPolicy.builder().topics("orders"::equals).build();

    @Test
    void raisesEveryTopicThatIsTooLowAndThenTheDefault() {
        ClusterState state = withTopic(withTopic(cluster(1, 2, 3), "a", List.of(1)), "b", List.of(1));
        state = withMinIsr(state, "b", 2, Source.DYNAMIC_TOPIC);

        assertThat(MinIsrRaise.plan(POLICY, state).steps())
                .containsExactly(new RaiseMinIsr("a", idOf("a"), 1, 2), new RaiseDefaultMinIsr(1, 2));
    }

    @ParameterizedTest
    @CsvSource({"336, true", "168, false", "-1, false"})
    void onlyADefaultThatPinsTheRetentionWaitsForABrokerThatIsDown(String hours, boolean waits) {
        ClusterState state = withTopic(States.fence(cluster(1, 2, 3, 4), 4), "orders", List.of(1));
        state = withTopic(state, "other", List.of(2));
        Map<Integer, ConfigSet> read = new HashMap<>(state.brokerConfigs().orElse(Map.of()));
        read.remove(4);
        state = state.toBuilder().brokerConfigs(Observed.present(read)).build();
        for (int node = 1; node <= 3; node++) {
            state = withBrokerConfig(state, node, "inter.broker.protocol.version", "3.8-IV0");
            state = withBrokerConfig(state, node, "log.retention.hours", hours);
        }

        DurabilityPlan plan = DurabilityPlanner.targeting(POLICY)
                .plan(States.reassigning(state, new TopicPartition("orders", 0), List.of(2, 4), List.of()));

        assertThat(plan.problems()).isEmpty();
        assertThat(plan.steps())
                .hasAtLeastOneElementOfType(DurabilityStep.GrowReplicas.class)
                .contains(new RaiseMinIsr("orders", idOf("orders"), 1, 2));
        assertThat(plan.steps().contains(new RaiseDefaultMinIsr(1, 2))).isEqualTo(!waits);
        assertThat(plan.advice().stream().anyMatch(advice -> advice.describe().contains("start broker 4")))
                .isEqualTo(waits);
        assertThat(DurabilityPlanner.targeting(POLICY).plan(state).steps()).contains(new RaiseDefaultMinIsr(1, 2));
    }

    @ParameterizedTest
    @CsvSource({
        "2.4-IV1, DYNAMIC_CLUSTER_DEFAULT, false",
        "2.4-IV1, STATIC_BROKER, true",
        "2.5-IV0, DYNAMIC_CLUSTER_DEFAULT, true"
    })
    void theDefaultIsNotRaisedIfABrokerCouldDropTheRetentionOfATopic(String release, Source earlier, boolean isRaised) {
        ClusterState state = withTopic(cluster(1, 2, 3), "a", List.of(1, 2, 3));
        Map<Integer, ConfigSet> brokers = new HashMap<>();
        state.brokerConfigs().orElse(Map.of()).forEach((nodeId, configs) -> {
            Map<String, ConfigValue> values = new HashMap<>(configs.values());
            values.put("inter.broker.protocol.version", new ConfigValue(release, Source.DEFAULT));
            values.put("log.retention.ms", new ConfigValue("86400000", earlier));
            brokers.put(nodeId, new ConfigSet(values));
        });
        ConfigSet unlimited = new ConfigSet(Map.of(
                "retention.ms", new ConfigValue("-1", Source.DYNAMIC_TOPIC),
                "min.insync.replicas", new ConfigValue("1", Source.DEFAULT)));

        MinIsrRaise raise = MinIsrRaise.plan(
                POLICY,
                state.toBuilder()
                        .brokerConfigs(Observed.present(brokers))
                        .topicConfigs(Observed.present(Map.of("a", unlimited)))
                        .build());

        assertThat(raise.steps()).contains(new RaiseMinIsr("a", idOf("a"), 1, 2));
        assertThat(raise.steps().contains(new RaiseDefaultMinIsr(1, 2))).isEqualTo(isRaised);
        assertThat(raise.advice().stream().noneMatch(advice -> advice.describe().contains("KAFKA-9254")))
                .isEqualTo(isRaised);
    }

    /** Three brokers before Kafka 3.7, of which the first has one more setting. */
    private static ClusterState oldCluster(String key, String value) {
        ClusterState state = withTopic(cluster(1, 2, 3), "a", List.of(1, 2, 3)).toBuilder()
                .features(Observed.present(new ClusterFeatures(Map.of())))
                .build();
        for (int node = 1; node <= 3; node++) {
            state = withBrokerConfig(state, node, "inter.broker.protocol.version", "3.6-IV2");
        }
        return withBrokerConfig(state, 1, key, value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"default.replication.factor", "offsets.topic.replication.factor"})
    void beforeKafka37TheDefaultWaitsUntilNewTopicsGetEnoughReplicas(String key) {
        DurabilityPolicy policy = DurabilityPolicy.builder().controllers(1).build();
        ClusterState state = oldCluster(key, "1");
        ClusterState done = withMinIsr(state, "a", 2, Source.DYNAMIC_TOPIC);
        ClusterState restarted = withBrokerConfig(done, 1, key, "2");
        String remedy = "Set " + key + "=3 on every node";

        assertThat(MinIsrRaise.plan(policy, state).steps()).containsExactly(new RaiseMinIsr("a", idOf("a"), 1, 2));
        assertThat(DurabilityPlanner.targeting(policy).plan(state).describe()).contains(remedy);
        assertThat(DurabilityChecklist.of(policy, state).isMet()).isFalse();
        assertThat(DurabilityChecklist.of(policy, done).describe())
                .contains(remedy)
                .doesNotContain("FAIL");
        assertThat(DurabilityChecklist.of(policy, restarted).isMet()).isFalse();
        assertThat(MinIsrRaise.plan(policy, restarted).steps()).containsExactly(new RaiseDefaultMinIsr(1, 2));
    }

    @Test
    void theDefaultWaitsForTheLastOldBroker() {
        ClusterState state = oldCluster("default.replication.factor", "1");
        for (int node = 1; node <= 3; node++) {
            assertThat(MinIsrRaise.plan(POLICY, state).steps()).doesNotContain(new RaiseDefaultMinIsr(1, 2));
            state = withBrokerConfig(state, node, "telemetry.max.bytes", "1048576");
        }
        assertThat(MinIsrRaise.plan(POLICY, state).steps()).contains(new RaiseDefaultMinIsr(1, 2));
    }

    @Test
    void theDefaultDoesNotWaitForInternalTopicsThatExistOrHaveTheirOwnMinIsr() {
        assertThat(List.of(
                        withTopic(
                                oldCluster("offsets.topic.replication.factor", "1"), "__consumer_offsets", List.of(1)),
                        oldCluster("transaction.state.log.replication.factor", "1")))
                .allSatisfy(state ->
                        assertThat(MinIsrRaise.plan(POLICY, state).steps()).contains(new RaiseDefaultMinIsr(1, 2)));
    }

    @Test
    void aStoredPlanWithTheHarmfulStepOpensWithoutItAndIsOutdated() {
        DurabilityPlan stored = DurabilityPlanner.targeting(POLICY).plan(oldCluster("default.replication.factor", "3"));

        DurabilityPlan rest =
                DurabilityPlanner.following(stored.toJson()).plan(oldCluster("default.replication.factor", "1"));

        assertThat(stored.facts()).as("a resumed run needs no new approval").containsAllEntriesOf(rest.facts());
        assertThatThrownBy(() -> rest.requireSameAs(stored.toJson()))
                .hasMessageContaining("default min.insync.replicas");
    }

    @Test
    void neverLowers() {
        ClusterState state = withDefaultMinIsr(withTopic(cluster(1, 2, 3), "a", List.of(1, 2, 3)), 3);

        assertThat(MinIsrRaise.plan(POLICY, withMinIsr(state, "a", 3, Source.DYNAMIC_TOPIC)))
                .isEqualTo(new MinIsrRaise(List.of(), List.of()));
    }

    @Test
    void raisesTheDefaultIfOneBrokerHasItTooLow() {
        ClusterState state = withDefaultMinIsr(cluster(1, 2, 3), 2);

        assertThat(MinIsrRaise.plan(POLICY, state).steps()).isEmpty();
        assertThat(MinIsrRaise.plan(POLICY, withBrokerConfig(state, 3, "min.insync.replicas", "1"))
                        .steps())
                .containsExactly(new RaiseDefaultMinIsr(1, 2));
    }

    @Test
    void leavesAValueThatABrokerHasOfItsOwnAndRaisesTheTopicsThatFollowIt() {
        ClusterState state = withMinIsr(
                withTopic(withDefaultMinIsr(cluster(1, 2, 3), 2), "a", List.of(1, 2, 3)), "a", 2, Source.DEFAULT);
        ClusterState own = state.toBuilder()
                .brokerConfigs(Observed.present(Map.of(
                        1, new ConfigSet(Map.of("min.insync.replicas", new ConfigValue("1", Source.DYNAMIC_BROKER))),
                        2, new ConfigSet(Map.of("min.insync.replicas", new ConfigValue("2", Source.DEFAULT))))))
                .build();

        MinIsrRaise raise = MinIsrRaise.plan(POLICY, own);

        assertThat(raise.steps()).containsExactly(new RaiseMinIsr("a", idOf("a"), 1, 2));
        assertThat(raise.advice()).containsExactly(new DurabilityAdvice.OwnMinIsr(1, 1, 2));
        assertThat(raise.advice().getFirst().describe()).contains("Configs.broker(1)).remove(");
    }

    @Test
    void keepsTheDefaultForTheSakeOfATopicThatIsLeftAsItIsAndWouldStop() {
        ClusterState state = withTopic(cluster(1, 2, 3), "other", List.of(1, 2));

        MinIsrRaise raise = MinIsrRaise.plan(ORDERS_ONLY, state);

        assertThat(raise.steps()).isEmpty();
        assertThat(raise.advice()).containsExactly(new DefaultMinIsrKept(1, 2, List.of("other")));
        assertThat(raise.advice().getFirst().describe())
                .contains("default min.insync.replicas=1 is kept", "at most 2 replicas: [other]");
    }

    @Test
    void raisesTheDefaultIfNoTopicThatIsLeftAsItIsWouldStop() {
        List<RaiseDefaultMinIsr> raised = List.of(new RaiseDefaultMinIsr(1, 2));
        ClusterState two = withTopic(cluster(1, 2, 3), "other", List.of(1, 2));

        assertThat(MinIsrRaise.plan(ORDERS_ONLY, withMinIsr(two, "other", 1, Source.DYNAMIC_TOPIC))
                        .steps())
                .as("it has a value of its own")
                .isEqualTo(raised);
        assertThat(MinIsrRaise.plan(ORDERS_ONLY, withTopic(cluster(1, 2, 3), "other", List.of(1, 2, 3)))
                        .steps())
                .as("it has a replica to spare")
                .isEqualTo(raised);
        assertThat(MinIsrRaise.plan(ORDERS_ONLY, withTopic(cluster(1, 2, 3), "other", List.of(1)))
                        .steps())
                .as("a single replica is enough for any min.insync.replicas since 3.7")
                .isEqualTo(raised);
        ClusterState beforeThat = withTopic(cluster(1, 2, 3), "other", List.of(1)).toBuilder()
                .features(Observed.present(new ClusterFeatures(Map.of("metadata.version", 18))))
                .build();
        assertThat(MinIsrRaise.plan(ORDERS_ONLY, beforeThat).advice())
                .containsExactly(new DefaultMinIsrKept(1, 2, List.of("other")));
    }

    @Test
    void plansNothingForATopicWhoseConfigsWereNotSeen() {
        ClusterState state = withTopic(cluster(1, 2, 3), "a", List.of(1));

        assertThat(MinIsrRaise.plan(
                                POLICY,
                                state.toBuilder()
                                        .topicConfigs(Observed.present(Map.of()))
                                        .brokerConfigs(Observed.present(Map.of()))
                                        .build())
                        .steps())
                .isEmpty();
    }
}
