// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.quorate.architecture.Await;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.TargetReplicas;
import io.quorate.testkit.fault.Faults;
import io.quorate.testkit.fault.Target;
import io.quorate.walk.Operation.Run;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.DescribeReplicaLogDirsResult.ReplicaLogDirInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ten minutes of the {@link Walk}, half of them with claims, and the remedies that few seeds need. */
@Tag("full")
class WalkIT {
    private static final TopicPartitionReplica STALLED = new TopicPartitionReplica("stalled", 0, 5);

    @ParameterizedTest
    @CsvSource({"11, 3.5.2", "12, 3.8.0"})
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void noRuleBreaks(long seed, String release) throws Exception {
        assertThat(Walk.run(
                        seed, ClusterChoice.of(seed).withRelease(release), Integer.MAX_VALUE, Duration.ofMinutes(5)))
                .isPositive();
    }

    @Test
    void aBrokerThatMissedADeletionListsTheTopicUntilItRestarts() throws Exception {
        try (World world = new World(ClusterChoice.of(6895).withRelease("3.5.2"))) {
            int controller = Target.activeController().nodeId(world.cluster);
            int frozen = controller == 5 ? 4 : 5;
            world.admin
                    .createTopics(List.of(new NewTopic("deleted", Map.of(0, List.of(controller)))))
                    .all()
                    .get();
            world.settle();
            Step step = new Step(world, new Random(1), new ArrayList<>());

            try (Faults faults = Faults.on(world.cluster)) {
                step.tell(faults.pause(Target.node(frozen)).describe());
                Await.until(() -> assertThat(BrokerMetadata.of(world.cluster.node(controller)))
                        .doesNotContain("broker " + frozen));
                world.delete("deleted");
            }
            assertThat(world.brokersWithDeletedTopics()).containsExactly(frozen);
            step.restartBrokersWithDeletedTopics();

            world.settle();
            assertThat(BrokerMetadata.of(world.cluster.node(frozen))).noneMatch(line -> line.startsWith("deleted-"));
            assertThat(world.brokersWithDeletedTopics()).isEmpty();
        }
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void aStalledLogDirMoveEndsAfterTheRestartThatTheRunAdvises() throws Exception {
        try (World world = new World(ClusterChoice.of(2).withRelease("3.8.0"));
                Tool tool = new Tool(world.cluster, false)) {
            Rules rules = new Rules(world, world.inUse);
            String target = stallLogDirMoves(world);
            List<String> story = new CopyOnWriteArrayList<>();
            Step step = new Step(world, new Random(1), story);
            var request = ReassignmentRequest.builder(ReassignmentGoal.explicitTarget(
                            new TargetReplicas(STALLED.topic(), 0, List.of(STALLED.brokerId()), List.of(target))))
                    .allowUnsafeLogDirMovesOn(Set.of(STALLED.brokerId()))
                    .build();
            var move = new Operation<>(
                    "move",
                    () -> tool.moves(step).plan(request),
                    plan -> Run.of(tool.moves(step).start(plan)));
            var attempt = new Attempt<>(step, tool, move);

            attempt.plan();
            attempt.start();
            attempt.await();

            assertThat(story).anyMatch(line -> line.contains("restarting broker " + STALLED.brokerId()));
            assertThat(attempt.succeeded()).as(attempt.told).isTrue();
            assertThat(logDirsOfTheReplica(world).getCurrentReplicaLogDir()).isEqualTo(target);
            rules.nothingIsLost();
        }
    }

    /** Cancels a copy while its promotion waits for the controller, which breaks the broker's later copies. Returns its target. */
    private static String stallLogDirMoves(World world) throws Exception {
        world.admin
                .createTopics(List.of(new NewTopic(STALLED.topic(), Map.of(0, List.of(STALLED.brokerId())))
                        .configs(Map.of(World.MIN_ISR, "1"))))
                .all()
                .get();
        world.settle();
        world.acknowledged.put(new TopicPartition(STALLED.topic(), 0), new ConcurrentHashMap<>());
        try (var producer = world.producer()) {
            for (Future<?> record : world.write(producer)) {
                record.get();
            }
        }
        var broker = world.cluster.node(STALLED.brokerId());
        String source = logDirsOfTheReplica(world).getCurrentReplicaLogDir();
        String target = broker.logDirs().stream()
                .map(Path::toString)
                .filter(dir -> !dir.equals(source))
                .findFirst()
                .orElseThrow();

        List<Integer> controllers = List.of(1, 2, 3);
        controllers.forEach(world.cluster::pause);
        world.admin.alterReplicaLogDirs(Map.of(STALLED, target)).all().get();
        Await.until(() -> assertThat(logDirsOfTheReplica(world).getFutureReplicaOffsetLag())
                .isZero());
        world.admin.alterReplicaLogDirs(Map.of(STALLED, source)).all().get();
        controllers.forEach(world.cluster::resume);

        Await.until(() -> assertThat(contentOf(broker.logFile().toFile()))
                .contains("AssignmentsManager$AssignmentEvent.onComplete"));
        world.settle();
        return target;
    }

    private static ReplicaLogDirInfo logDirsOfTheReplica(World world) throws Exception {
        return Objects.requireNonNull(
                world.admin.describeReplicaLogDirs(List.of(STALLED)).all().get().get(STALLED));
    }
}
