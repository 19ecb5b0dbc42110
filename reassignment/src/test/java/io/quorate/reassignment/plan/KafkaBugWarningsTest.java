// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.VersionRange;
import io.quorate.problem.Problem;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaBugWarningsTest {
    private static final ReassignmentGoal COPY_ONLY_REPLICA =
            ReassignmentGoal.explicitTarget(new TargetReplicas("orders", 0, List.of(1), List.of("/second")));
    private static final String PROTOCOL = "inter.broker.protocol.version";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final ConfigSet OLD = new ConfigSet(Map.of(PROTOCOL, new ConfigValue("2.8-IV1", Source.DEFAULT)));
    private static final ConfigSet CURRENT = new ConfigSet(Map.of());

    @ParameterizedTest
    @CsvSource({
        "2.5-IV0, DEFAULT, other, false, true",
        "2.6-IV0, DEFAULT, other, true, true",
        "3.4-IV0, DEFAULT, other, true, true",
        "3.4-IV0, DEFAULT, process.roles, false, true",
        "3.5-IV2, DEFAULT, other, false, true",
        "3.7-IV4, DEFAULT, telemetry.max.bytes, false, true",
        "3.8-IV0, DEFAULT, telemetry.max.bytes, false, false",
        "0.11.0, STATIC_BROKER, ssl.engine.factory.class, true, true",
        "0.11.0, STATIC_BROKER, other, false, true",
        "2.8, STATIC_BROKER, telemetry.max.bytes, false, true",
        "2.8, STATIC_BROKER, group.share.session.timeout.ms, false, false",
        "3.8, STATIC_BROKER, other, false, false"
    })
    void onlyReleasesThatMayHaveABugAreWarned(
            String protocol, Source source, String key, boolean keepsCopies, boolean stopsRetention) {
        ConfigSet configs = new ConfigSet(
                Map.of(PROTOCOL, new ConfigValue(protocol, source), key, new ConfigValue("1", Source.DEFAULT)));
        ClusterState state = cluster(configs, configs);

        assertThat(bugs(plan(state, 2, "/second")))
                .hasSize(keepsCopies ? 1 : 0)
                .allMatch(text -> text.contains("broker 2 (KAFKA-13972"));
        assertThat(bugs(plan(state, 1, "/second")))
                .anyMatch(text -> text.contains("KAFKA-19571"))
                .filteredOn(text -> !text.contains("KAFKA-19571"))
                .hasSize(stopsRetention ? 1 : 0)
                .allMatch(text -> text.contains("broker 1 may") && text.contains("KAFKA-16709"));
    }

    @ParameterizedTest
    @CsvSource({"25, 1000, 1", "27, 1000, 1", "27, 0, 0", "29, 1000, 0"})
    void kafka4IsJudgedByTheMetadataVersionThatItSupports(int supported, long bytes, int warnings) {
        var features = new ClusterFeatures(
                Map.of("metadata.version", 21), Map.of("metadata.version", new VersionRange(7, supported)));
        ClusterState state = States.withSize(cluster(CURRENT, CURRENT), ORDERS, 1, bytes).toBuilder()
                .features(Observed.present(features))
                .build();

        assertThat(bugs(plan(state, 1, "/second"))).hasSize(warnings).allMatch(text -> text.contains("KAFKA-19571"));
        assertThat(bugs(plan(state, 2, "/second"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "3.7-IV4, broker, 1, 1000, /second, true",
        "3.8-IV0, broker, 1, 1000, /second, true",
        "3.6-IV2, broker, 1, 1000, /second, false",
        "3.9-IV0, broker, 1, 1000, /second, false",
        "3.8-IV0, '', 1, 1000, /second, false",
        "3.8-IV0, broker, 2, 1000, /second, false",
        "3.8-IV0, broker, 1, 0, /second, false",
        "3.8-IV0, broker, 1, 1000, /first, false"
    })
    void copyingTheOnlyInSyncReplicaNeedsConsentWhereARestartCanPromoteAnIncompleteCopy(
            String protocol, String roles, int replicas, long bytes, String logDir, boolean refused) {
        ConfigSet configs = new ConfigSet(Map.of(
                PROTOCOL,
                new ConfigValue(protocol, Source.DEFAULT),
                "process.roles",
                new ConfigValue(roles, Source.STATIC_BROKER)));
        List<Integer> brokers = List.of(1, 2).subList(0, replicas);
        ClusterState state =
                States.withSize(States.withTopic(cluster(configs, configs), "orders", brokers), ORDERS, 1, bytes);
        ReassignmentGoal goal = ReassignmentGoal.explicitTarget(
                new TargetReplicas("orders", 0, brokers, List.of(logDir, "any").subList(0, replicas)));

        assertThat(ReassignmentPlanner.plan(state, ReassignmentRequest.of(goal)).problems())
                .hasSize(refused ? 1 : 0)
                .allMatch(problem -> problem.kind() == Problem.Kind.NEEDS_CONSENT
                        && problem.message().contains("allowUnsafeLogDirMovesOn(Set.of(1))"));
        assertThat(ReassignmentPlanner.plan(
                                state,
                                ReassignmentRequest.builder(goal)
                                        .allowUnsafeLogDirMovesOn(Set.of(1))
                                        .build())
                        .problems())
                .isEmpty();
    }

    @Test
    void aDurabilityPlanIsWarnedToo() {
        DurabilityPlanner planner = DurabilityPlanner.targeting(DurabilityPolicy.builder()
                .replicationFactor(2)
                .minInSyncReplicas(1)
                .build());

        assertThat(planner.plan(cluster(OLD, OLD)).describe()).contains("broker 2 (KAFKA-13972");
        assertThat(planner.plan(cluster(OLD, CURRENT)).describe()).doesNotContain("KAFKA-");
    }

    @Test
    void onlyTheBrokerThatWritesTheCopyCounts() {
        assertThat(bugs(plan(cluster(OLD, CURRENT), 2, "any"))).isEmpty();
        assertThat(bugs(plan(cluster(CURRENT, OLD), 1, "/second"))).isEmpty();
    }

    @Test
    void aPlanThatCopiesNoRecordsIsNotWarned() {
        ClusterState state = cluster(OLD, OLD);

        assertThat(bugs(plan(state, 1, "/first"))).isEmpty();
        assertThat(bugs(plan(States.withSize(state, ORDERS, 1, 0), 2, "any"))).isEmpty();
    }

    @Test
    void aStoredPlanStaysValidAndIsWarnedAboutTheBrokersAsTheyAreNow() {
        ClusterState old = cluster(OLD, OLD);
        ClusterState upgraded = cluster(CURRENT, CURRENT);
        for (int broker : List.of(1, 2)) {
            ReassignmentPlan warned = plan(old, broker, "/second");
            ReassignmentPlan plain = plan(upgraded, broker, "/second");

            assertThat(warned.facts()).isEqualTo(plain.facts());
            assertThat(bugs(Tickets.restore(plain.toJson(), old))).isNotEmpty().isEqualTo(bugs(warned));
            assertThat(bugs(Tickets.restore(warned.toJson(), upgraded))).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "other, broker, 1",
        "other, disk, 1",
        "other, nothing, 0",
        "process.roles, broker, 0",
        "process.roles, disk, 0"
    })
    void onlyOfflineReplicasStayOnDiskAndOnlyWithZooKeeper(String key, String failed, int warnings) {
        ConfigSet configs = new ConfigSet(Map.of(
                PROTOCOL,
                new ConfigValue("3.5-IV2", Source.DEFAULT),
                key,
                new ConfigValue("broker", Source.STATIC_BROKER)));
        ClusterState state = States.withTopic(States.cluster(1, 2, 3), "orders", List.of(1, 2)).toBuilder()
                .brokerConfigs(Observed.present(Map.of(1, configs, 2, configs, 3, configs)))
                .build();
        if (failed.equals("broker")) {
            state = States.fence(state, 2);
        } else if (failed.equals("disk")) {
            state = States.withLogDirs(
                    state,
                    2,
                    new LogDir("/first", Optional.of("I/O error"), Optional.empty(), Map.of()),
                    States.dir("/second", 1L << 30));
        }

        assertThat(bugs(ReassignmentPlanner.plan(state, ReassignmentRequest.of(ReassignmentGoal.decommission(2)))))
                .hasSize(warnings)
                .allMatch(text -> text.contains("that leave broker 2 stay on disk"));
    }

    /** The only replica is in the first log dir of broker 1. */
    private static ClusterState cluster(ConfigSet first, ConfigSet second) {
        ClusterState state = States.withTopic(States.cluster(1, 2), "orders", List.of(1));
        for (int broker : List.of(1, 2)) {
            state = States.withLogDirs(state, broker, States.dir("/first", 1L << 30), States.dir("/second", 1L << 30));
        }
        return States.withSize(state, ORDERS, 1, 1000).toBuilder()
                .brokerConfigs(Observed.present(Map.of(1, first, 2, second)))
                .build();
    }

    private static ReassignmentPlan plan(ClusterState state, int broker, String logDir) {
        TargetReplicas target = new TargetReplicas("orders", 0, List.of(broker), List.of(logDir));
        return ReassignmentPlanner.plan(state, ReassignmentRequest.of(ReassignmentGoal.explicitTarget(target)));
    }

    private static List<String> bugs(ReassignmentPlan plan) {
        assertThat(plan.problems()).isEmpty();
        return plan.warnings().stream()
                .filter(warning -> warning.kind() == PlanWarning.Kind.KAFKA_BUG)
                .map(PlanWarning::text)
                .toList();
    }

    @Test
    void consentToALossByRetentionDoesNotCoverACopyBetweenLogDirs() {
        ReassignmentRequest request = ReassignmentRequest.builder(COPY_ONLY_REPLICA)
                .allowDataLossOn(Set.of(1))
                .build();

        assertThat(ReassignmentPlanner.plan(onlyReplicaOn38(), request).problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.message()).contains("allowUnsafeLogDirMovesOn(Set.of(1))"));
    }

    @Test
    void consentToACopyBetweenLogDirsIsStoredAndLeavesTheRetentionGuarded() {
        ReassignmentPlan plan = ReassignmentPlanner.plan(
                onlyReplicaOn38(),
                ReassignmentRequest.builder(COPY_ONLY_REPLICA)
                        .allowUnsafeLogDirMovesOn(Set.of(1))
                        .build());
        ReassignmentPlan allowingMore = ReassignmentPlanner.plan(
                onlyReplicaOn38(),
                ReassignmentRequest.builder(COPY_ONLY_REPLICA)
                        .allowUnsafeLogDirMovesOn(Set.of(1, 2))
                        .build());

        ReassignmentRequest stored = StoredPlan.restore(plan.toJson(), onlyReplicaOn38(), _ -> Map.of())
                .request();

        assertThat(stored.unsafeLogDirMovesAllowedOn()).containsExactly(1);
        assertThat(stored.dataLossAllowedOn()).isEmpty();
        assertThatThrownBy(() -> allowingMore.requireSameAs(plan.toJson()))
                .hasMessageContaining("unsafe log dir moves on broker 2");
    }

    private static ClusterState onlyReplicaOn38() {
        ConfigSet configs = new ConfigSet(Map.of(
                PROTOCOL,
                new ConfigValue("3.8-IV0", Source.DEFAULT),
                "process.roles",
                new ConfigValue("broker", Source.STATIC_BROKER)));
        return States.withSize(States.withTopic(cluster(configs, configs), "orders", List.of(1)), ORDERS, 1, 1000);
    }
}
