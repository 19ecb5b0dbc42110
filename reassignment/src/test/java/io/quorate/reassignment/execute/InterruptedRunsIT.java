// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.Quorate;
import io.quorate.reassignment.Everywhere;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.journal.FileJournal;
import io.quorate.reassignment.journal.ReassignmentJournal;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentPhase;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.TimeWindow;
import io.quorate.testkit.cluster.NodeSpec;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.junit.TestClusterExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs that are cancelled, rerouted, replaced or resumed, on brokers 1 and 2 in one rack and 3 and 4 in another. A raw {@code Admin} judges them. */
@Tag("full")
@CanIgnoreReturnValue
class InterruptedRunsIT extends LiveReassignments {
    @RegisterExtension
    static final TestClusterExtension KAFKA = TestClusterExtension.of(TestCluster.builder()
            .node(NodeSpec.combined(1).withRack("a"))
            .node(NodeSpec.broker(2).withRack("a"))
            .node(NodeSpec.broker(3).withRack("b"))
            .node(NodeSpec.broker(4).withRack("b"))
            .property("replica.fetch.max.bytes", "200000")
            .logDirs(2)
            .startTimeout(Duration.ofMinutes(3)));

    private static final DataRate FAST = DataRate.ofMegabytesPerSecond(100);

    private final String topic = "orders" + Uuid.randomUuid().hashCode();
    private final ReassignmentJournal journal;

    InterruptedRunsIT(@TempDir Path directory) {
        this.journal = FileJournal.in(directory);
    }

    @Override
    TestCluster cluster() {
        return KAFKA.cluster();
    }

    @AfterEach
    void nothingIsLeft() {
        cluster().start(4);
        awaitBrokers(4);
        assertThat(tool().build().resume()).isEmpty();
        assertThrottles(topic, Map.of());
        join(admin().deleteTopics(join(admin().listTopics().names())).all());
        for (String broker : List.of("1", "2", "3")) {
            set(ConfigResource.Type.BROKER, broker, "cordoned.log.dirs", "");
        }
        Everywhere.await(
                admin(), state -> List.copyOf(state.topics().orElse(Map.of()).keySet()));
    }

    @Test
    void aDecommissionOfTwoBrokersRollsBackPastItsCordons() throws Exception {
        fill(2, 3);
        ReassignmentResult result =
                run(tool().throttle(FAST), plan(ReassignmentGoal.decommission(2, 3)), (run, event) -> {
                    if (event instanceof ReassignmentEvent.MoveSettled move && move.state() == MoveState.DONE) {
                        run.cancel();
                    }
                });

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.CANCELLED);
        awaitReplicas(2, 3);
        assertThat(config(ConfigResource.Type.BROKER, "2")).isEmpty();
    }

    @Test
    void aCopyWaitsForTheOnlyReceiverInItsRack() throws Exception {
        fill(1, 3);
        detachAndStopBroker4(plan(ReassignmentGoal.decommission(3)));

        try (ReassignmentExecution run = tool().throttle(FAST).build().resume().orElseThrow()) {
            await(() -> events.stream().anyMatch(event -> event.describe().contains("allow no other")));
            cluster().start(4);
            run.await(LONGEST).requireSuccess();
        }
        awaitReplicas(1, 4);
    }

    @Test
    void aResumedRunKeepsItsRerouteAndItsThrottle() throws Exception {
        fill(1, 3);
        create("other 2>2 2>2", Map.of());
        detachAndStopBroker4(ReassignmentPlanner.plan(
                state(),
                ReassignmentRequest.builder(ReassignmentGoal.decommission(3))
                        .racks(RackRule.IGNORE)
                        .build()));
        try (ReassignmentExecution run = tool().build().resume().orElseThrow()) {
            await(() -> hosts().contains(2) && run.progress().isPresent());
        }

        try (ReassignmentExecution run = tool().build().resume().orElseThrow()) {
            await(() -> run.progress().isPresent());
            assertThat(throttles(topic))
                    .containsEntry("2 " + ThrottleGateway.FOLLOWER_RATE, "100000")
                    .containsEntry(topic + " " + ThrottleGateway.FOLLOWER_REPLICAS, "0:2");
            run.throttle(FAST);
            assertThat(run.await(LONGEST).outcome()).isEqualTo(Outcome.COMPLETED);
        }
        awaitReplicas(1, 2);
    }

    @Test
    void theRemovalOfADeadBrokerNamesTheThrottleOfAnEarlierRun() throws Exception {
        fill(1, 4);
        detachAndStopBroker4(plan(ReassignmentGoal.moveTopics(Set.of(topic), 1, 3)));

        ReassignmentResult result = run(tool().throttle(FAST), plan(ReassignmentGoal.decommission(4)));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.pendingCleanup()).singleElement().asString().contains("the throttle of broker 4");
        assertThat(events)
                .map(ReassignmentEvent::describe)
                .anyMatch(text -> text.contains("pending: the throttle of broker 4"))
                .noneMatch(text -> text.contains("expected value"));
    }

    @Test
    void aReplacedPlanIsNotResumed() throws Exception {
        fill(1, 3);
        detachAndStopBroker4(plan(ReassignmentGoal.moveTopics(Set.of(topic), 1, 4)));

        ReassignmentResult result = run(tool(), plan(ReassignmentGoal.moveTopics(Set.of(topic), 1, 3)))
                .throwIfFailed();

        assertThat(result.pendingCleanup()).singleElement().asString().contains("the throttle of broker 4");
        assertThat(tool().build().resume()).isEmpty();
        awaitReplicas(1, 3);
    }

    @Test
    void aResumedDurabilityRunKeepsItsWindow() throws Exception {
        fill(1);
        DurabilityPlan plan = DurabilityPlanner.targeting(DurabilityPolicy.builder()
                        .controllers(1)
                        .minInSyncReplicas(1)
                        .build())
                .plan(state());
        try (DurabilityExecution run =
                durability(moves -> moves.lowestThrottle(CRAWL).throttle(CRAWL)).start(plan)) {
            await(() -> run.moving().isPresent());
        }

        LocalTime now = LocalTime.now(ZoneOffset.UTC);
        TimeWindow night = TimeWindow.daily(now.plusHours(10), now.plusHours(11), ZoneOffset.UTC);
        for (Reassignments resumer : List.of(durability(moves -> moves.window(night)), durability(moves -> {}))) {
            events.clear();
            try (DurabilityExecution run = resumer.resumeDurability().orElseThrow()) {
                await(() -> run.moving().isPresent());
                assertThat(events).anyMatch(event -> event.describe().contains("outside the time window " + night));
                assertThat(throttles(topic)).containsEntry("1 " + ThrottleGateway.LEADER_RATE, "100000");
            }
        }
        durability(moves -> moves.throttle(FAST)).start(plan).await(LONGEST).requireSuccess();
    }

    @Test
    void anEmptiedLogDirAlsoLosesALaterTopic() throws Exception {
        fill(1);
        String dir = usedLogDir();
        ReassignmentPlan plan = plan(ReassignmentGoal.emptyLogDir(1, dir));
        create("later 1>1 1>1 1>1", Map.of());

        run(tool().throttle(FAST), plan).requireSuccess();

        assertThat(logDirs())
                .allSatisfy((path, found) -> assertThat(found.replicaInfos()).hasSize(path.equals(dir) ? 0 : 4));
    }

    @Test
    void aCopyOutOfACordonedLogDirEndsBeforeItsCancelledRun() throws Exception {
        fill(1);
        String dir = usedLogDir();
        set(ConfigResource.Type.BROKER, "1", "cordoned.log.dirs", dir);
        await(() -> logDirs().values().stream().anyMatch(LogDirDescription::isCordoned));

        try (ReassignmentExecution run =
                tool().throttle(CRAWL).build().start(plan(ReassignmentGoal.emptyLogDir(1, dir)))) {
            await(() -> run.progress().isPresent());
            run.cancel();
            await(() -> events.contains(new ReassignmentEvent.PhaseChanged(ReassignmentPhase.GOING_BACK)));
            assertThat(config(ConfigResource.Type.BROKER, "1")).containsKey(ThrottleGateway.LOG_DIR_RATE);
            run.throttle(FAST);
            assertThat(run.await(LONGEST).describe()).startsWith("CANCELLED").contains("the source is cordoned");
        }
        assertThat(usedLogDir()).isNotEqualTo(dir);
    }

    private String usedLogDir() {
        return logDirs().entrySet().stream()
                .filter(each -> each.getValue().replicaInfos().containsKey(new TopicPartition(topic, 0)))
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    private ReassignmentExecutor.Builder tool() {
        return builder().journal(journal).brokerGrace(Duration.ofSeconds(1)).listener(events::add);
    }

    private Reassignments durability(Consumer<ReassignmentExecutor.Builder> settings) {
        return Reassignments.of(Quorate.using(admin()))
                .configure(settings.andThen(moves -> moves.journal(journal).listener(events::add)));
    }

    private ReassignmentPlan plan(ReassignmentGoal goal) {
        return ReassignmentPlanner.plan(
                state(), ReassignmentRequest.builder(goal).keepDisk().build());
    }

    private void fill(Integer... replicas) throws Exception {
        Everywhere.create(
                admin(), new NewTopic(topic, Map.of(0, List.of(replicas))).configs(Map.of("min.insync.replicas", "1")));
        Numbers.fill(cluster().clientConfig(), topic, 1, 20);
    }

    private void detachAndStopBroker4(ReassignmentPlan plan) {
        try (ReassignmentExecution run = tool().throttle(CRAWL).build().start(plan)) {
            await(() -> hosts().contains(4) && run.progress().isPresent());
        }
        cluster().stop(4);
        awaitBrokers(3);
    }

    private Map<String, LogDirDescription> logDirs() {
        return join(admin().describeLogDirs(List.of(1)).allDescriptions()).getOrDefault(1, Map.of());
    }

    private Set<Integer> hosts() {
        return join(admin().describeTopics(List.of(topic)).allTopicNames()).values().stream()
                .flatMap(found -> found.partitions().getFirst().replicas().stream())
                .map(Node::id)
                .collect(Collectors.toSet());
    }

    private void awaitReplicas(Integer... brokers) {
        await(() -> hosts().equals(Set.of(brokers)));
    }

    private void awaitBrokers(int count) {
        await(() -> join(admin().describeCluster().nodes()).size() == count);
    }

    private void await(BooleanSupplier condition) {
        Everywhere.await(admin(), state -> condition.getAsBoolean() ? List.of() : List.of("not met after " + events));
    }
}
