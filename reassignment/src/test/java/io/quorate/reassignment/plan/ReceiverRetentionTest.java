// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.OldestRecord;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 1 leads a partition of 1,000 bytes, whose first record is ten days old. */
class ReceiverRetentionTest {
    private static final TopicPartition AUDIT = new TopicPartition("audit", 0);
    private static final ReassignmentRequest REPLACE = ReassignmentRequest.of(ReassignmentGoal.replaceBroker(1, 2));

    private ClusterState state =
            States.withSize(States.withTopic(States.cluster(1, 2, 3), "audit", List.of(List.of(1, 3))), AUDIT, 1, 1000);
    private int reads;

    @ParameterizedTest
    @CsvSource({
        "log.retention.hours=720, log.retention.hours=168, segment.ms=1, 1, 0",
        "log.retention.hours=720, num.io.threads=1, segment.ms=1, 1, 0",
        "log.retention.ms=-1, log.retention.minutes=60, segment.ms=1, 1, 0",
        "log.retention.hours=720, log.retention.hours=480, segment.ms=1, 0, 1",
        "log.retention.hours=720, log.retention.ms=2592000000, segment.ms=1, 0, 0",
        "log.retention.hours=168, log.retention.hours=720, segment.ms=1, 0, 0",
        "log.retention.hours=720, log.retention.hours=168, retention.ms=-1, 0, 0",
        "log.retention.hours=720, log.retention.hours=168, cleanup.policy=compact, 0, 0",
        "num.io.threads=1, log.retention.bytes=999, segment.ms=1, 1, 0",
        "num.io.threads=1, log.retention.bytes=1000, segment.ms=1, 0, 1",
        "num.io.threads=1, log.cleanup.policy=compact, segment.ms=1, 1, 0",
        "log.cleanup.policy=compact, num.io.threads=1, segment.ms=1, 1, 0",
        "log.cleanup.policy=compact, num.io.threads=1, cleanup.policy=compact, 0, 0"
    })
    void refusesALossWarnsOfADifferenceAndOtherwiseReadsNoOffsets(
            String leader, String receiver, String topic, int problems, int warnings) {
        set(1, leader);
        set(3, leader);
        set(2, receiver);
        String[] own = topic.split("=", 2);
        var configs = new ConfigSet(Map.of(own[0], new ConfigValue(own[1], ConfigValue.Source.DYNAMIC_TOPIC)));
        state = state.toBuilder()
                .topicConfigs(Observed.present(Map.of("audit", configs)))
                .build();

        assertFinds(plan(REPLACE), problems, warnings);
        assertThat(reads).isEqualTo(problems + warnings);
    }

    @ParameterizedTest
    @CsvSource({
        "3.6, 720, 2, 1, 0",
        "3.8, 720, 2, 1, 0",
        "3.8, 200, 2, 1, 0",
        "3.9, 720, 2, 0, 0",
        "3.6, 720, 1, 0, 0",
        "3.6, 720, 12, 0, 0"
    })
    void aReceiverWhoseRetentionKafkaResetsKeepsSevenDays(
            String line, String hours, String dynamicOn, int problems, int warnings) {
        Map<Integer, ConfigSet> brokers = new HashMap<>();
        for (int node = 1; node <= 3; node++) {
            var source = dynamicOn.contains(String.valueOf(node))
                    ? ConfigValue.Source.DYNAMIC_BROKER
                    : ConfigValue.Source.STATIC_BROKER;
            brokers.put(
                    node,
                    new ConfigSet(Map.of(
                            "inter.broker.protocol.version", new ConfigValue(line, ConfigValue.Source.DEFAULT),
                            "log.retention.hours",
                                    new ConfigValue(node == 2 ? hours : "720", ConfigValue.Source.STATIC_BROKER),
                            "min.insync.replicas", new ConfigValue("1", source))));
        }
        state = state.toBuilder().brokerConfigs(Observed.present(brokers)).build();

        assertFinds(plan(REPLACE), problems, warnings);
    }

    /** The log may be below its limit only because it is compacted, so its size proves nothing. */
    @ParameterizedTest
    @CsvSource({"1000000, 1", "-1, 0"})
    void aReceiverThatDoesNotCompactNeedsConsentOnlyUnderASizeLimit(String limit, int problems) {
        List.of(1, 2, 3).forEach(broker -> set(broker, "log.retention.bytes=" + limit));
        List.of(1, 3).forEach(broker -> set(broker, "log.cleanup.policy=compact,delete"));

        assertFinds(plan(REPLACE), problems, 0);
        assertFinds(
                plan(ReassignmentRequest.builder(REPLACE.goal())
                        .allowDataLossOn(Set.of(2))
                        .build()),
                0,
                problems);
    }

    @Test
    void aPartitionOfUnknownSizeNeedsConsentUnlessItIsEmptyOrThePlanIsFromASnapshot() {
        var evacuate = ReassignmentRequest.of(new ReassignmentGoal.EvacuateLeadership(Set.of(1)));
        state = state.toBuilder().logDirs(Observed.present(Map.of())).build();
        assertFinds(plan(evacuate), 0, 0);

        set(3, "log.retention.bytes=999");

        assertFinds(plan(evacuate), 1, 0);
        assertThat(plan(evacuate).describe()).contains("size of each partition could not be read");
        assertFinds(ReassignmentPlanner.plan(state, evacuate, _ -> Map.of(AUDIT, new OldestRecord.Empty())), 0, 1);
        assertFinds(ReassignmentPlanner.plan(state, evacuate), 0, 1);
    }

    @Test
    void theLocalSizeOfATieredLogProvesNothing() {
        set(2, "log.retention.bytes=1000");
        tierTheTopic();
        assertFinds(plan(REPLACE), 1, 0);
    }

    @Test
    void warnsOfAReceiverWithoutTieringOnlyForATieredTopic() {
        set(1, "remote.log.storage.system.enable=true");
        assertFinds(plan(REPLACE), 0, 0);
        tierTheTopic();
        assertFinds(plan(REPLACE), 0, 1);
        set(2, "remote.log.storage.system.enable=true");
        assertFinds(plan(REPLACE), 0, 0);
    }

    @Test
    void theAdviceToReduceRetentionIsCorrectedForATieredTopic() {
        tierTheTopic();
        assertThat(plan(REPLACE).describe()).doesNotContain("retention");
        var dir = new LogDir("/data", Optional.empty(), Optional.empty(), Map.of(AUDIT, 30L << 30));
        var empty = new LogDir("/data", Optional.empty(), Optional.empty(), Map.of());
        state = state.toBuilder()
                .logDirs(Observed.present(Map.of(1, List.of(dir), 2, List.of(empty), 3, List.of(dir))))
                .build();
        assertThat(plan(REPLACE).describe()).contains("reduce retention", "lower local.retention.ms");
    }

    private void tierTheTopic() {
        var tiered = new ConfigSet(Map.of(
                "remote.storage.enable",
                new ConfigValue("true", ConfigValue.Source.DYNAMIC_TOPIC),
                "min.insync.replicas",
                new ConfigValue("1", ConfigValue.Source.DYNAMIC_TOPIC)));
        state = state.toBuilder()
                .topicConfigs(Observed.present(Map.of("audit", tiered)))
                .build();
    }

    @Test
    void warnsOfAReceiverThatAcceptsOnlySmallerRecords() {
        set(2, "message.max.bytes=2000000");
        assertFinds(plan(REPLACE), 0, 0);

        set(1, "message.max.bytes=15728640");
        set(3, "message.max.bytes=15728640");

        assertFinds(plan(REPLACE), 0, 1);
        assertThat(plan(REPLACE).describe())
                .contains("may reject records of topic audit", "Set message.max.bytes=15728640");
        assertThat(reads).isZero();
    }

    @Test
    void recordsOfUnknownAgeNeedConsentButAnEmptyPartitionDoesNot() {
        keepThirtyDaysExceptOn2();
        var allowed = ReassignmentRequest.builder(REPLACE.goal())
                .allowDataLossOn(Set.of(2))
                .build();

        assertFinds(ReassignmentPlanner.plan(state, REPLACE, _ -> Map.of()), 1, 0);
        assertFinds(ReassignmentPlanner.plan(state, allowed, _ -> Map.of()), 0, 1);
        assertFinds(ReassignmentPlanner.plan(state, REPLACE, _ -> Map.of(AUDIT, new OldestRecord.Empty())), 0, 1);
    }

    @Test
    void unreadTopicConfigsNeedConsentUnlessTheRecordsAreYoungOrThePlanIsFromASnapshot() {
        keepThirtyDaysExceptOn2();
        assertFinds(ReassignmentPlanner.plan(state, REPLACE), 0, 1);

        state = state.toBuilder().topicConfigs(Observed.present(Map.of())).build();
        assertFinds(plan(REPLACE), 1, 0);
        assertFinds(ReassignmentPlanner.plan(state, REPLACE), 0, 1);
        assertFinds(
                ReassignmentPlanner.plan(state, REPLACE, _ -> Map.of(AUDIT, new OldestRecord.At(States.NOW))), 0, 1);

        state = state.toBuilder().brokerConfigs(Observed.present(Map.of())).build();
        assertFinds(plan(REPLACE), 0, 0);
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 0"})
    void aSmallLogMayHaveRemoteRecordsIfItsConfigsAreUnreadAndItsLeaderHasTiering(boolean hasTiering, int problems) {
        List.of(1, 2, 3).forEach(broker -> set(broker, "remote.log.storage.system.enable=" + hasTiering));
        set(2, "log.retention.bytes=5000");
        assertFinds(plan(REPLACE), 0, 1);

        state = state.toBuilder().topicConfigs(Observed.present(Map.of())).build();

        assertFinds(plan(REPLACE), problems, 1 - problems);
        assertFinds(
                plan(ReassignmentRequest.builder(REPLACE.goal())
                        .allowDataLossOn(Set.of(2))
                        .build()),
                0,
                1);
    }

    @Test
    void recordsWithoutTimestampsAreYoungOnANewReplicaButItsSizeLimitApplies() {
        Map<TopicPartition, OldestRecord> untimed = Map.of(AUDIT, new OldestRecord.Untimed());
        keepThirtyDaysExceptOn2();
        assertFinds(ReassignmentPlanner.plan(state, REPLACE, _ -> untimed), 0, 1);

        set(2, "log.retention.bytes=999");

        assertFinds(ReassignmentPlanner.plan(state, REPLACE, _ -> untimed), 1, 0);
    }

    @Test
    void refusesToMakeAFollowerThatKeepsLessTheLeader() {
        set(1, "log.retention.hours=720");

        assertFinds(plan(ReassignmentRequest.of(new ReassignmentGoal.EvacuateLeadership(Set.of(1)))), 1, 0);
    }

    @Test
    void judgesAStoredPlanAgainAndKeepsItsConsent() {
        String unasked = plan(REPLACE).toJson();
        ReassignmentPlan allowed = plan(ReassignmentRequest.builder(REPLACE.goal())
                .allowDataLossOn(Set.of(2))
                .build());
        keepThirtyDaysExceptOn2();

        assertThat(StoredPlan.restore(unasked, state, this::oldest).problems())
                .map(PlanProblem::describe)
                .containsExactly(
                        "Broker 2: with log.retention.hours=168, it would delete records of topic audit that broker 1 keeps"
                                + " with log.retention.hours=720. Set log.retention.hours=720 in its file and restart it, or set"
                                + " retention.ms=2592000000 on each topic. To accept the loss, add allowDataLossOn(Set.of(2)) to the"
                                + " request or policy.");
        assertFinds(StoredPlan.restore(allowed.toJson(), state, this::oldest), 0, 1);
        assertThatThrownBy(() -> allowed.requireSameAs(unasked)).hasMessageContaining("data loss on broker 2");
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "3, 0"})
    void movesNameAReceiverThatIgnoresTheDefaultsAndDurabilityNamesAnyBroker(int broker, int warnings) {
        set(broker, "num.io.threads=8");
        var threads = new ConfigValue("32", ConfigValue.Source.DYNAMIC_CLUSTER_DEFAULT);
        state = state.toBuilder()
                .clusterDefaults(Observed.present(new ConfigSet(Map.of("num.io.threads", threads))))
                .build();

        assertFinds(plan(REPLACE), 0, warnings);
        assertThat(DurabilityPlanner.targeting(DurabilityPolicy.builder().build())
                        .plan(state)
                        .describe())
                .contains("Broker " + broker + ": it does not use");
    }

    private void keepThirtyDaysExceptOn2() {
        set(1, "log.retention.hours=720");
        set(3, "log.retention.hours=720");
    }

    private void set(int broker, String setting) {
        String[] parts = setting.split("=", 2);
        state = States.withBrokerConfig(state, broker, parts[0], parts[1]);
    }

    private ReassignmentPlan plan(ReassignmentRequest request) {
        return ReassignmentPlanner.plan(state, request, this::oldest);
    }

    private Map<TopicPartition, OldestRecord> oldest(Set<TopicPartition> partitions) {
        assertThat(partitions).containsExactly(AUDIT);
        reads++;
        return Map.of(AUDIT, new OldestRecord.At(States.NOW.minus(Duration.ofDays(10))));
    }

    private static void assertFinds(ReassignmentPlan plan, int problems, int warnings) {
        assertThat(plan.problems())
                .hasSize(problems)
                .allMatch(one -> one.describe().contains("would delete")
                        || one.describe().contains("a loss cannot be ruled out"));
        assertThat(plan.warnings())
                .filteredOn(one -> one.kind() == PlanWarning.Kind.RECEIVER_SETTINGS)
                .hasSize(warnings);
    }
}
