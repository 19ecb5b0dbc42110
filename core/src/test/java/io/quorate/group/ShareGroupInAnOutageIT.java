// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kafka leaves a partition without a leader out of a share group's start offsets, and reports no error. */
@Tag("full")
class ShareGroupInAnOutageIT {
    private static final String GROUP = "workers";
    private static final String UNAFFECTED_GROUP = "auditors";
    private static final String WHOLLY_HIDDEN_GROUP = "couriers";
    private static final TopicPartition ONLINE = new TopicPartition("jobs", 0);
    private static final TopicPartition OFFLINE = new TopicPartition("jobs", 1);

    @Test
    void aHiddenOffsetIsNotDeletedAndIsAGapInLagExportsAndBackups() throws Exception {
        try (TestCluster cluster = TestCluster.builder()
                        .node(NodeSpec.combined(1))
                        .node(NodeSpec.broker(2))
                        .property("offsets.topic.num.partitions", "1")
                        .property("share.coordinator.state.topic.num.partitions", "1")
                        .start();
                Quorate quorate = Quorate.connect(cluster.clientConfig())) {
            Admin admin = cluster.admin();
            admin.createTopics(List.of(
                            new NewTopic("__consumer_offsets", Map.of(0, List.of(1))),
                            new NewTopic("__share_group_state", Map.of(0, List.of(1))),
                            new NewTopic("audit", Map.of(0, List.of(1))),
                            new NewTopic("jobs", Map.of(0, List.of(1), 1, List.of(2)))))
                    .all()
                    .get();
            admin.alterShareGroupOffsets(GROUP, Map.of(ONLINE, 0L, OFFLINE, 0L))
                    .all()
                    .get();
            admin.alterShareGroupOffsets(UNAFFECTED_GROUP, Map.of(ONLINE, 0L))
                    .all()
                    .get();
            admin.alterShareGroupOffsets(WHOLLY_HIDDEN_GROUP, Map.of(OFFLINE, 0L))
                    .all()
                    .get();
            Await.until(() -> assertThat(startOffsets(admin)).containsOnlyKeys(ONLINE, OFFLINE));
            assertThat(quorate.backup().isComplete()).isTrue();

            cluster.stop(2);
            Await.until(() -> assertThat(startOffsets(admin)).containsOnlyKeys(ONLINE));

            assertThat(quorate.groupChanges()
                            .deleteCommits(GROUP, Set.of(ONLINE))
                            .describe())
                    .contains("could skip records in partition " + OFFLINE);
            assertThatLagAndExportsShowTheOutage(quorate);
            assertThat(quorate.recordDeletion().planPurge("audit").groups().gaps())
                    .isEmpty();
            assertThat(quorate.recordDeletion()
                            .plan(Map.of(ONLINE, 0L))
                            .groups()
                            .gaps())
                    .anySatisfy(gap -> assertThat(gap.describe()).contains("share group " + GROUP, OFFLINE.toString()));
            ClusterBackup partial = quorate.backup();
            assertThat(partial.groups().orElseThrow())
                    .hasEntrySatisfying(
                            UNAFFECTED_GROUP,
                            group -> assertThat(group.offsets().isComplete()).isTrue());
            assertThat(partial.gaps())
                    .anySatisfy(gap -> assertThat(gap.describe()).contains("share group " + GROUP, OFFLINE.toString()));

            cluster.start(2);
            Await.until(() -> assertThat(startOffsets(admin)).containsOnlyKeys(ONLINE, OFFLINE));
            admin.deleteShareGroups(List.of(GROUP)).all().get();
            var plan = quorate.restore()
                    .plan(
                            partial,
                            RestoreOptions.builder()
                                    .only(Set.of("jobs"), Set.of(GROUP))
                                    .build());

            assertThat(quorate.restore().apply(plan).describe())
                    .contains("not in the backup", "no leader for " + OFFLINE);
            assertThat(startOffsets(admin)).containsExactly(Map.entry(ONLINE, 0L));
        }
    }

    private static void assertThatLagAndExportsShowTheOutage(Quorate quorate) {
        var affected = quorate.groups().observe(GROUP);
        assertThat(affected.gaps()).anySatisfy(gap -> assertThat(gap.describe()).contains("no leader for " + OFFLINE));
        assertThat(affected.value().flatMap(ConsumerGroup::lag)).contains(new LagSum(0, 0, 0, 1, 0));
        assertThat(quorate.groups().observe(UNAFFECTED_GROUP).gaps()).isEmpty();
        assertThat(quorate.groups().observe(WHOLLY_HIDDEN_GROUP).gaps())
                .as("Kafka's answer names none of this group's topics")
                .anySatisfy(gap -> assertThat(gap.describe()).contains("no leader for " + OFFLINE));

        GroupChanges changes = quorate.groupChanges();
        ResetPlan export = changes.plan(
                ResetRequest.builder(GROUP, new ResetTarget.Current()).build());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> OffsetsCsv.of(export))
                .withMessageContainingAll("no leader for " + OFFLINE, "select the other partitions");
        assertThat(changes.plan(ResetRequest.builder(GROUP, new ResetTarget.Latest())
                                .build())
                        .isExecutable())
                .isFalse();
        assertThat(OffsetsCsv.of(changes.plan(ResetRequest.builder(GROUP, new ResetTarget.Current())
                        .partitions(Set.of(ONLINE))
                        .build())))
                .isEqualTo("jobs,0,0\n");
        assertThat(OffsetsCsv.of(changes.plan(ResetRequest.builder(UNAFFECTED_GROUP, new ResetTarget.Current())
                        .build())))
                .isEqualTo("jobs,0,0\n");
    }

    private static Map<TopicPartition, Long> startOffsets(Admin admin) throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        admin.listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(GROUP)
                .get()
                .forEach((partition, start) -> {
                    if (start != null) {
                        offsets.put(partition, start.startOffset());
                    }
                });
        return offsets;
    }
}
