// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import static io.quorate.reassignment.plan.States.cluster;
import static io.quorate.reassignment.plan.States.reassigning;
import static io.quorate.reassignment.plan.States.withLogDirs;
import static io.quorate.reassignment.plan.States.withSize;
import static io.quorate.reassignment.plan.States.withTopic;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.reassignment.durability.DurabilityProblem.NotEnoughDisk;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class DiskCheckTest {
    private static final DurabilityPolicy TWO =
            DurabilityPolicy.builder().replicationFactor(2).minInSyncReplicas(1).build();

    @Test
    void wantsRoomForWhatComesAndATenthMore() {
        assertThat(problems(withLogDirs(
                        orders(LongStream.generate(() -> 200).limit(20).toArray()), 2, dir("/data", 4400))))
                .isEmpty();
        assertThat(problems(withLogDirs(
                        orders(LongStream.generate(() -> 200).limit(20).toArray()), 2, dir("/data", 4399))))
                .containsExactly(new NotEnoughDisk(2, "/data", 4400, 4399));
    }

    @Test
    void refusesAReplicaThatTheRunWouldNeverStart() {
        assertThat(problems(withLogDirs(orders(1000, 3000), 2, dir("/data", 6000, 20_000))))
                .isEmpty();
        assertThat(problems(withLogDirs(orders(1000, 3000), 2, dir("/data", 5999, 20_000))))
                .containsExactly(new NotEnoughDisk(2, "/data", 6000, 5999));
    }

    @Test
    void refusesADiskThatDoesNotSayHowMuchIsFree() {
        LogDir silent = new LogDir("/data", Optional.empty(), Optional.empty(), Map.of());

        List<DurabilityProblem> problems = problems(withLogDirs(orders(1000), 2, silent));

        assertThat(problems).containsExactly(new NotEnoughDisk(2, "/data", 2000, -1));
        assertThat(problems.getFirst().describe()).contains("1.95 KiB in /data, where the free space is unknown");
        assertThat(problems.getFirst().remedy()).contains("retention.bytes");
    }

    @Test
    void doesNotAskABrokerThatReceivesNothing() {
        assertThat(problems(withLogDirs(orders(1000), 1, dir("/data", 0)))).isEmpty();
    }

    @Test
    void countsTheLargestReplicaOfEveryTurnForEachLogDirBecauseTheBrokerChoosesByCount() {
        ClusterState state = withLogDirs(orders(100, 800, 10, 700), 2, dir("/a", 1000), dir("/b", 999, 1000));

        assertThat(problems(state)).containsExactly(new NotEnoughDisk(2, "/b", 1000, 999));
    }

    @Test
    void usesAllDisksOfAReceiver() {
        LogDir[] dirs = {dir("/a", 111), dir("/b", 111), dir("/c", 111), dir("/d", 111)};

        assertThat(problems(withLogDirs(orders(50, 50, 50, 50, 50, 50, 50, 50), 2, dirs)))
                .isEmpty();
        assertThat(problems(withLogDirs(orders(50, 50, 50, 50, 50, 50, 50, 50, 50), 2, dirs)))
                .hasSize(4);
    }

    @Test
    void expectsAllReplicasInALogDirThatHasFarFewerThanTheOther() {
        LogDir full = new LogDir(
                "/full",
                Optional.empty(),
                Optional.of(new LogDir.Space(9000, 0)),
                Map.of(new TopicPartition("a", 0), 1L, new TopicPartition("b", 0), 1L, new TopicPartition("c", 0), 1L));

        assertThat(problems(withLogDirs(orders(150, 150), 2, full, dir("/new", 329))))
                .containsExactly(new NotEnoughDisk(2, "/new", 332, 329));
    }

    @Test
    void doesNotMindACordonedLogDirThatIsFull() {
        LogDir full = new LogDir("/full", Optional.empty(), Optional.of(new LogDir.Space(5000, 0)), true, Map.of());

        assertThat(problems(withLogDirs(orders(1000), 2, full, dir("/new", 4400))))
                .isEmpty();
    }

    @Test
    void leavesAFailedLogDirOutOfAccount() {
        LogDir failed = new LogDir("/failed", Optional.of("KafkaStorageException"), Optional.empty(), Map.of());

        assertThat(problems(withLogDirs(orders(150, 150), 2, failed, dir("/good", 333))))
                .isEmpty();
        assertThat(problems(withLogDirs(orders(150, 150), 2, failed, dir("/good", 332))))
                .hasSize(1);
    }

    @Test
    void wantsOnlyTheRestOfWhatWasLeftHalfWay() {
        TopicPartition first = new TopicPartition("orders", 0);
        ClusterState state = reassigning(orders(1000), first, List.of(2), List.of());

        assertThat(problems(withSize(withLogDirs(state, 2, dir("/data", 110)), first, 2, 900)))
                .isEmpty();
        assertThat(problems(withSize(withLogDirs(state, 2, dir("/data", 109)), first, 2, 900)))
                .containsExactly(new NotEnoughDisk(2, "/data", 110, 109));
    }

    @Test
    void spreadsLargeReplicasOverTheDisksOfAReceiver() {
        ClusterState state = orders(
                LongStream.range(0, 98).map(i -> i < 24 ? 40 : i < 48 ? 10 : 0).toArray());

        assertThat(problems(withLogDirs(state, 2, dir("/a", 400), dir("/b", 400), dir("/c", 400), dir("/d", 400))))
                .isEmpty();
        assertThat(problems(withLogDirs(state, 2, dir("/a", 300), dir("/b", 300), dir("/c", 300), dir("/d", 300))))
                .hasSize(4);
    }

    /** An empty disk. */
    private static LogDir dir(String path, long usable) {
        return dir(path, usable, usable);
    }

    private static LogDir dir(String path, long usable, long total) {
        return new LogDir(path, Optional.empty(), Optional.of(new LogDir.Space(total, usable)), Map.of());
    }

    private static List<DurabilityProblem> problems(ClusterState state) {
        return DiskCheck.check(state, ReplicaGrowth.plan(TWO, state, Map.of()).steps());
    }

    /** On broker 1 of two: a partition for each size. */
    private static ClusterState orders(long... sizes) {
        ClusterState state = withTopic(cluster(1, 2), "orders", Collections.nCopies(sizes.length, List.of(1)));
        for (int i = 0; i < sizes.length; i++) {
            state = withSize(state, new TopicPartition("orders", i), 1, sizes[i]);
        }
        return state;
    }

    @Test
    void aRefusalNamesLocalRetentionOnlyForATieredTopic() {
        ClusterState full = withLogDirs(orders(1000), 2, dir("/data", 10));
        ConfigSet tiered = new ConfigSet(
                Map.of("remote.storage.enable", new ConfigValue("true", ConfigValue.Source.DYNAMIC_TOPIC)));
        DurabilityPlanner planner = DurabilityPlanner.targeting(TWO);

        assertThat(planner.plan(full).describe()).doesNotContain("local.retention.ms");
        assertThat(planner.plan(full.toBuilder()
                                .topicConfigs(Observed.present(Map.of("orders", tiered)))
                                .build())
                        .describe())
                .contains("local.retention.ms");
    }
}
