// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.plan.SimulatedCluster.SimulatedTopic;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.group.CommittedOffset;
import io.quorate.group.GroupPhase;
import io.quorate.internal.risk.ElrImpact;
import io.quorate.topic.Risk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StaleRestoreTest {
    private final SimulatedCluster cluster = new SimulatedCluster("one", 1);

    @Test
    void aGroupThatReadsOnOrStopsMakesNothingStale() {
        cluster.billed(6);
        ClusterBackup backup = cluster.backup();
        cluster.standing(GroupPhase.STABLE, 6);
        RestorePlan plan = plan(backup);

        cluster.standing(GroupPhase.STABLE, 8);
        assertThat(plan.outdatedBy(plan(backup))).isEmpty();

        CommittedOffset otherMetadata = new CommittedOffset(6, Optional.of(5), "other");
        cluster.groups.put(
                "billing",
                new SimulatedCluster.Group(GroupPhase.EMPTY, Map.of(new TopicPartition("orders", 0), otherMetadata)));
        assertThat(plan.outdatedBy(plan(backup))).isEmpty();
    }

    @Test
    void aPlanIsStaleOnceATopicOrAGroupThatMatchedIsGone() {
        cluster.billed(6);
        cluster.topics.put("audit", SimulatedTopic.of(List.of(List.of(1))));
        ClusterBackup backup = cluster.backup();
        RestorePlan plan = plan(backup);

        cluster.topics.remove("audit");
        cluster.groups.remove("billing");

        assertThat(String.join("; ", plan.outdatedBy(plan(backup))))
                .contains("topic audit matched the backup", "group billing matched the backup");
    }

    @ParameterizedTest
    @CsvSource({"TOPICS", "CONFIGS", "OFFSETS"})
    void aPlanIsStaleOnceOneOfItsTopicsWasRecreated(RestoreSection section) {
        cluster.billed(6);
        var ofTopics = Objects.requireNonNull(cluster.configs.get(ConfigScope.TOPIC));
        ofTopics.put("orders", new HashMap<>(Map.of("compression.type", "lz4")));
        ClusterBackup backup = cluster.backup();
        ofTopics.remove("orders");
        RestoreOptions options =
                RestoreOptions.builder().sections(Set.of(section)).build();
        RestorePlan plan = cluster.plan(backup, options);

        cluster.billed(6);

        assertThat(plan.outdatedBy(cluster.plan(backup, options)))
                .containsExactly("topic orders was deleted and created again since the plan was made");
    }

    @Test
    void aTopicThatThePlanCreatesOrLeavesOutMakesNothingStale() {
        cluster.billed(6);
        cluster.topics.put("audit", SimulatedTopic.of(List.of(List.of(1))));
        ClusterBackup backup = cluster.backup();
        cluster.topics.remove("audit");
        RestoreOptions options =
                RestoreOptions.builder().only(Set.of("audit"), Set.of()).build();
        RestorePlan plan = cluster.plan(backup, options);

        cluster.apply(plan);
        cluster.billed(6);

        assertThat(plan.outdatedBy(cluster.plan(backup, options))).isEmpty();
    }

    @Test
    void warnsOfAnAddedPartitionOnlyIfTheGroupHasNoCommitThere() {
        cluster.billed(6);
        ClusterBackup backup = cluster.backup();
        SimulatedTopic orders = Objects.requireNonNull(cluster.topics.get("orders"));
        SimulatedCluster.Log log = orders.logs().getFirst();
        cluster.topics.put(
                "orders", new SimulatedTopic(orders.id(), List.of(List.of(1), List.of(1)), List.of(log, log)));

        CommittedOffset commit = new CommittedOffset(6, Optional.empty(), "");
        cluster.groups.put(
                "billing",
                new SimulatedCluster.Group(GroupPhase.EMPTY, Map.of(new TopicPartition("orders", 1), commit)));
        assertThat(plan(backup).describe()).doesNotContain("orders-1");

        cluster.groups.remove("billing");
        assertThat(plan(backup).describe())
                .contains("resumes at the log start of orders-1")
                .doesNotContain("warning");

        cluster.standing(GroupPhase.STABLE, 6);
        assertThat(plan(backup).describe()).contains("warning: group billing: it has no committed offset in orders-1");
    }

    @Test
    void aRestoreOfOffsetsIsStaleOnceTheTopicHasMorePartitionsWhoseStartTheGroupDoesNotGet() {
        cluster.billed(6);
        cluster.groups.put(
                "billing",
                new SimulatedCluster.Group(
                        GroupType.SHARE,
                        GroupPhase.EMPTY,
                        Map.of(new TopicPartition("orders", 0), new CommittedOffset(6, Optional.empty(), ""))));
        ClusterBackup backup = cluster.backup();
        cluster.groups.remove("billing");
        RestorePlan before = plan(backup);
        SimulatedTopic orders = Objects.requireNonNull(cluster.topics.get("orders"));
        SimulatedCluster.Log log = orders.logs().getFirst();
        cluster.topics.put(
                "orders", new SimulatedTopic(orders.id(), List.of(List.of(1), List.of(1)), List.of(log, log)));
        RestorePlan after = plan(backup);

        assertThat(before.outdatedBy(after)).singleElement().asString().contains("no committed offset in orders-1");
        assertThat(after.outdatedBy(plan(backup))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"unclean.leader.election.enable, true", "min.insync.replicas, 1"})
    void aConsentToADefaultCoversOnlyTheTopicsThatWereOffline(String key, String value) {
        cluster.topics.put("orders", SimulatedTopic.of(List.of(List.of(1))));
        cluster.topics.put("scratch", SimulatedTopic.of(List.of(List.of(1))));
        var ofBrokers = Objects.requireNonNull(cluster.configs.get(ConfigScope.BROKER));
        ofBrokers.put(ConfigScope.EVERY_BROKER, new HashMap<>(Map.of(key, value)));
        ClusterBackup backup = cluster.backup();
        ofBrokers.put(ConfigScope.EVERY_BROKER, new HashMap<>());
        String subject = new RestoreItem.OfConfigs(ConfigScope.BROKER, ConfigScope.EVERY_BROKER, Optional.of(key))
                .subject()
                .text();
        RestoreOptions options = RestoreOptions.builder()
                .consent(subject, Risk.DATA_LOSS, Risk.DURABILITY, Risk.AVAILABILITY)
                .build();
        RestorePlan one = RestorePlanner.plan(backup, withOffline("scratch"), options);
        RestorePlan both = RestorePlanner.plan(backup, withOffline("scratch", "orders"), options);

        assertThat(both.outdatedBy(one)).isEmpty();
        assertThatCode(() -> one.requireSameAs(both.toJson())).doesNotThrowAnyException();

        assertThat(both.facts()).isEqualTo(one.facts());
        assertThat(one.outdatedBy(both)).singleElement().asString().contains("topic orders");
        assertThatThrownBy(() -> both.requireSameAs(one.toJson())).hasMessageContaining("topic orders");
    }

    private RestoreTarget withOffline(String... names) {
        Map<String, Topic> topics = new HashMap<>(cluster.state().topics().orElse(Map.of()));
        Partition offline = Partition.builder(0)
                .replicas(List.of(1))
                .isr(List.of())
                .leader(Partition.NO_LEADER)
                .build();
        for (String name : names) {
            topics.put(name, Topic.builder(name).partition(offline).build());
        }
        ClusterState state = cluster.state().toBuilder()
                .topics(Observed.present(topics))
                .features(Observed.present(new ClusterFeatures(Map.of(ElrImpact.FEATURE, 1))))
                .build();
        return new RestoreTarget(state, cluster.backup(), Map.of(), Map.of());
    }

    private RestorePlan plan(ClusterBackup backup) {
        return cluster.plan(backup, RestoreOptions.defaults());
    }
}
