// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import static io.quorate.cluster.GoldenJson.assertGolden;
import static io.quorate.cluster.GoldenJson.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.access.AccessPlans;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.cluster.VersionRange;
import io.quorate.group.CommittedOffset;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupDescription;
import io.quorate.group.GroupMember;
import io.quorate.group.GroupPartition;
import io.quorate.group.GroupPhase;
import io.quorate.group.OffsetChange;
import io.quorate.group.PartitionLag;
import io.quorate.group.ResetPlan;
import io.quorate.group.ResetPlans;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetResult;
import io.quorate.group.ResetTarget;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.group.transaction.TransactionResult;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthCheck;
import io.quorate.health.HealthPolicy;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.policy.PolicyChanges;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicPlans;
import io.quorate.topic.TopicStep;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ToJsonTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Gap DENIED = new Gap(
            StoredSubjects.parse("offsets of group audit"),
            Gap.Category.DENIED,
            "Missing ACL: DESCRIBE on group audit");

    @Test
    void aStateSaysWhatCouldNotBeReadAndHasNoSecrets() throws IOException {
        ClusterState state =
                Clusters.healthy(1, 1, Clusters.topic("orders", Clusters.partition(0, List.of(1, 2), List.of(1))))
                        .toBuilder()
                        .topicVisibility(Clusters.hidden())
                        .features(Observed.present(new ClusterFeatures(
                                Map.of("kraft.version", 1), Map.of("kraft.version", new VersionRange(0, 1)))))
                        .brokerConfigs(Observed.present(Map.of(
                                1,
                                new ConfigSet(Map.of(
                                        "ssl.key.password", ConfigValue.hidden(ConfigValue.Source.STATIC_BROKER))))))
                        .logDirs(Observed.of(
                                Map.of(
                                        1,
                                        List.of(new LogDir(
                                                "/data",
                                                Optional.empty(),
                                                Optional.of(new LogDir.Space(100, 40)),
                                                Map.of(ORDERS, 60L)))),
                                List.of(Clusters.gap("log dirs of broker 2"))))
                        .build();

        assertGolden(
                "cluster-state",
                Clusters.reassigning(state, "orders", 0, List.of(2)).toJson());
    }

    @Test
    void aVerdictHasItsStatusAndFindings() throws IOException {
        assertGolden(
                "health",
                ClusterHealth.unreachable(Clusters.gap("brokers"), Clusters.NOW).toJson());

        ClusterState offline =
                Clusters.healthy(3, 1, Clusters.topic("orders", Clusters.partition(0, List.of(1), List.of())));
        ClusterHealth health = HealthCheck.with(HealthPolicy.defaults())
                .check(offline.toBuilder()
                        .topicVisibility(Clusters.hidden())
                        .quorum(Observed.unavailable(Clusters.gap("the quorum")))
                        .build());
        Map<?, ?> json = parse(health.toJson());
        assertThat(json.get("status")).isEqualTo(health.status().name());
        assertThat(String.valueOf(json.get("findings")))
                .contains(health.findingIds())
                .contains("partitions=[{topic=orders, partition=0}]", "subject=the quorum, kind=UNREACHABLE");
    }

    @Test
    void unknownLagIsNotZero() throws IOException {
        Optional<CommittedOffset> commit = Optional.of(new CommittedOffset(7, Optional.empty(), "private"));
        List<PartitionLag> lags = List.of(
                new PartitionLag.Lag(3),
                new PartitionLag.BelowLogStart(2, 5),
                new PartitionLag.BeyondLogEnd(1),
                new PartitionLag.EndUnknown(Clusters.gap("end of the log of orders-3")),
                new PartitionLag.NoCommit());
        Map<TopicPartition, GroupPartition> partitions = new HashMap<>();
        lags.forEach(lag -> partitions.put(
                new TopicPartition("orders", partitions.size()),
                new GroupPartition(lag instanceof PartitionLag.NoCommit ? Optional.empty() : commit, lag)));
        ConsumerGroup billing = new ConsumerGroup(
                "billing",
                GroupType.CLASSIC,
                GroupPhase.STABLE,
                OptionalInt.of(2),
                Observed.present(partitions),
                Optional.empty());
        ConsumerGroup audit = new ConsumerGroup(
                "audit",
                GroupType.CLASSIC,
                GroupPhase.UNKNOWN,
                OptionalInt.empty(),
                Observed.unavailable(DENIED),
                Optional.empty());

        assertGolden(
                "groups",
                ConsumerGroup.toJson(Observed.of(Map.of("billing", billing, "audit", audit), List.of(DENIED))));
        assertThat(parse(audit.toJson()).keySet().toString()).isEqualTo("[groupId, type, state, partitions]");
    }

    @Test
    void membersAreWrittenWithTheirAssignments() throws IOException {
        GroupDescription group = new GroupDescription(
                "billing",
                GroupType.CONSUMER,
                GroupPhase.STABLE,
                1,
                List.of(new GroupMember(
                        "m-1", Optional.empty(), "app", "/127.0.0.1", Optional.of("a"), List.of(ORDERS))));

        assertGolden(
                "members",
                GroupDescription.toJson(Observed.present(
                        Map.of("billing", Observed.present(group), "audit", Observed.unavailable(DENIED)))));
    }

    @Test
    void everyResultHasSuccessAndText() {
        OperationResult result = ChangeResult.notMade(
                "Not done: group \"ü\\: two\nlines", new Gap("group \"ü\\", Gap.Category.FAILED, "two\nlines"));

        assertThat(parse(result.toJson()))
                .isEqualTo(Map.of(
                        "success",
                        false,
                        "text",
                        result.describe(),
                        "changed",
                        "NOTHING",
                        "subject",
                        "group \"ü\\",
                        "unverified",
                        List.of(),
                        "typedProblems",
                        List.of(Map.of(
                                "kind",
                                "FAILED",
                                "subject",
                                "group \"ü\\",
                                "message",
                                result.problems().getFirst().message()))));
    }

    @Test
    void plansOfPoliciesAreNestedAsObjects() throws IOException {
        TopicChanges topics =
                TopicPlans.of("cluster", List.of(new TopicStep.Create("orders", 3, 2, Map.of(), 0)), List.of());

        assertGolden(
                "policy-changes",
                PolicyChanges.of(topics, AccessPlans.of("cluster", List.of(), List.of()))
                        .toJson());
    }

    @Test
    void resetsAndTransactionsNameTheirPartitions() {
        OffsetChange change = new OffsetChange(ORDERS, OptionalLong.empty(), 5, 0, 9);
        ResetPlan plan = ResetPlans.of(
                ResetRequest.builder("billing", new ResetTarget.Earliest()).build(),
                List.of(change),
                List.of(),
                List.of());
        Object changes = List.of(Map.of("topic", "orders", "partition", 0, "to", 5, "logStart", 0, "logEnd", 9));
        OpenTransaction open = new OpenTransaction(
                ORDERS,
                new OpenTransaction.Writer(8, 0, 0, Optional.empty()),
                OpenTransaction.Standing.HANGING,
                4,
                Clusters.NOW,
                Set.of());

        assertThat(parse(plan.toJson()).get("changes")).isEqualTo(changes);
        assertThat(parse(new ResetResult(plan, List.of(change), List.of()).toJson())
                        .get("applied"))
                .isEqualTo(changes);
        assertThat(parse(new TransactionResult(List.of(open), List.of(DENIED), OperationResult.Changed.PART).toJson())
                        .toString())
                .contains("success=false", "producerId=8", "standing=HANGING", "kind=DENIED");
    }
}
