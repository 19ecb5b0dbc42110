// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static io.quorate.group.GroupChangesCases.commit;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.architecture.Await;
import io.quorate.backup.ClusterBackup;
import io.quorate.cluster.Gap;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.KafkaTopic;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsResult;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group is deleted after a reader has listed it. Its id is that of the test's topic. */
abstract class DeletedGroupCases {
    private static final Set<String> READS_OF_GROUPS = Set.of(
            "describeClassicGroups", "describeConsumerGroups", "describeShareGroups", "listConsumerGroupOffsets");

    @Test
    void aBackupBesideAShareGroupHasNoGapForIt(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        String share = topic + "-share";
        createShareGroup(cluster, share, topic);

        ClusterBackup backup = deletingAfterTheListing(cluster, topic).backup(Duration.ZERO);

        assertThat(backup.gaps()).map(Gap::describe).noneMatch(gap -> gap.contains(topic));
        assertThat(backup.groups().orElse(Map.of())).containsKey(share).doesNotContainKey(topic);
    }

    @Test
    void aDeletedShareGroupLeavesNoGapInABackup(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        Admin admin = cluster.admin();
        createShareGroup(cluster, topic, topic);

        ClusterBackup backup = before(
                        cluster,
                        READS_OF_GROUPS,
                        () -> admin.deleteShareGroups(List.of(topic)).all().get())
                .backup(Duration.ZERO);

        assertThat(backup.gaps()).map(Gap::describe).noneMatch(gap -> gap.contains(topic));
        assertThat(backup.groups().orElse(Map.of())).doesNotContainKey(topic);
    }

    @Test
    void lagMembersAndDeletionPlansLeaveItOut(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        var lag = deletingAfterTheListing(cluster, topic).groups().observe();
        var members = deletingAfterTheListing(cluster, topic).groups().observeMembers();
        var purge = deletingAfterTheListing(cluster, topic).recordDeletion().planPurge(topic);

        assertThat(lag.gaps()).map(Gap::describe).noneMatch(gap -> gap.contains(topic));
        assertThat(lag.orElse(Map.of())).doesNotContainKey(topic);
        assertThat(members.orElseThrow()).doesNotContainKey(topic);
        assertThat(purge.groups().gaps()).map(Gap::describe).noneMatch(gap -> gap.contains(topic));
    }

    @ParameterizedTest
    @ValueSource(strings = {"describeConsumerGroups", "listConsumerGroupOffsets", "listOffsets"})
    void anExportOfAllOffsetsIsNotRefused(String nextCall, TestCluster cluster, @KafkaTopic String topic)
            throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        GroupChangesCases.write(cluster, topic, 10);
        // A commit before the log start is read a second time, after the log.
        cluster.admin()
                .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(5)))
                .all()
                .get();
        commit(cluster, topic, partition, 0);
        commit(cluster, topic + "-kept", partition, 7);

        List<ResetPlan> plans = before(cluster, Set.of(nextCall), () -> delete(cluster, topic))
                .groupChanges()
                .planAll(new ResetTarget.Current())
                .stream()
                .filter(plan -> plan.request().groupId().startsWith(topic))
                .toList();

        assertThat(OffsetsCsv.of(plans)).contains(topic + "-kept," + topic + ",0,7");
    }

    @Test
    void aGroupThatHasOnlyChangedItsTypeStaysWithAGap(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        commit(cluster, topic, partition, 0);

        var groups = before(cluster, READS_OF_GROUPS, () -> {
                    delete(cluster, topic);
                    createShareGroup(cluster, topic, topic);
                    return topic;
                })
                .groups()
                .observe();

        assertThat(groups.gaps()).map(Gap::describe).anyMatch(gap -> gap.contains(topic));
        assertThat(requireNonNull(groups.orElse(Map.of()).get(topic)).members()).isEmpty();
    }

    @Test
    void aGroupOfAnUnknownTypeIsNotTakenForDeleted(TestCluster cluster, @KafkaTopic String topic) throws Exception {
        // The calls for the older types do not find a share group, just as they would not find one of a later type.
        createShareGroup(cluster, topic, topic);
        var listing = new GroupListing(topic, Optional.of(GroupType.UNKNOWN), "later", Optional.of(GroupState.STABLE));
        var constructor = ListGroupsResult.class.getDeclaredConstructor(KafkaFuture.class);
        constructor.setAccessible(true);
        ListGroupsResult listed = constructor.newInstance(KafkaFuture.completedFuture(List.of(listing)));
        Admin admin = (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (_, method, arguments) ->
                        method.getName().equals("listGroups") ? listed : method.invoke(cluster.admin(), arguments));

        var members = Quorate.using(admin).groups().observeMembers();

        assertThat(members.orElseThrow())
                .hasEntrySatisfying(topic, group -> assertThat(group.gaps()).isNotEmpty());
    }

    /** Waits until the coordinators know the topic, which they learn after the broker. */
    static void createShareGroup(TestCluster cluster, String groupId, String topic) throws Exception {
        Await.until(() -> cluster.admin()
                .alterShareGroupOffsets(groupId, Map.of(new TopicPartition(topic, 0), 0L))
                .all()
                .get());
    }

    private static Quorate deletingAfterTheListing(TestCluster cluster, String topic) throws Exception {
        commit(cluster, topic, new TopicPartition(topic, 0), 0);
        return before(cluster, READS_OF_GROUPS, () -> delete(cluster, topic));
    }

    private static Void delete(TestCluster cluster, String groupId) throws Exception {
        return cluster.admin().deleteConsumerGroups(List.of(groupId)).all().get();
    }

    /** Returns a {@code Quorate} whose client runs the action before the first of these calls. */
    private static Quorate before(TestCluster cluster, Set<String> calls, Callable<?> action) {
        AtomicBoolean isDue = new AtomicBoolean(true);
        return Quorate.using((Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (_, method, arguments) -> {
                    if (calls.contains(method.getName()) && isDue.getAndSet(false)) {
                        action.call();
                    }
                    return method.invoke(cluster.admin(), arguments);
                }));
    }
}
