// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.observe.Section;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.run.LogDirCancellation;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentPhase;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goals that finished moves do not prove, on a cluster that changes after the plan. */
class MeasuredGoalsTest {
    private static final ReassignmentGoal EMPTY = ReassignmentGoal.emptyLogDir(1, "/data");

    private final Rig rig = new Rig();
    private final ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4)
            .allowingAtOnce(2)
            .topic("orders", 1, Collections.nCopies(4, List.of(1, 2)));

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leadersAreElectedAlthoughABrokerStillShowsTheOldReplicas(boolean evacuation) {
        var before =
                cluster.observe(Set.of(Section.TOPICS), name -> true).topics().orElseThrow();
        ReassignmentPlan plan = evacuation
                ? Plans.observed(cluster, ReassignmentGoal.evacuateLeadership(1))
                : Plans.of(cluster, Map.of(new TopicPartition("orders", 0), List.of(2, 1)));
        rig.on(event -> {
            if (event instanceof ReassignmentEvent.PhaseChanged changed
                    && changed.phase() == ReassignmentPhase.ELECTING_LEADERS) {
                cluster.outdated.addAll(Collections.nCopies(3, before));
            }
        });

        rig.run(cluster, plan).requireSuccess();

        assertThat(cluster.outdated).isEmpty();
        assertThat(cluster.partition("orders", 0).leader).isEqualTo(2);
    }

    @Test
    void aLogDirAlsoLosesTheTopicsThatWereCreatedMeanwhile() {
        ReassignmentPlan plan = emptying();
        cluster.topic("late", 1, List.of(List.of(1)));

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.describe()).contains("log dir /data of broker 1 hosts 0 replicas");
        assertThat(cluster.logDirs.moves()).contains(new LogDirMove("late", 0, 1, "/other"));
    }

    @Test
    void aLogDirIsCheckedAfterTheThrottleIsRemoved() {
        ReassignmentPlan plan = emptying();
        cluster.under(() -> {
            if (!cluster.logDirs.moves().isEmpty()
                    && cluster.throttles.set().isEmpty()
                    && !cluster.topicIds.containsKey("late")) {
                cluster.topic("late", 1, List.of(List.of(1)));
            }
            return CallFault.none();
        });

        assertThat(rig.run(cluster, plan).describe()).startsWith("COMPLETED").doesNotContain("keeps");
        assertThat(cluster.logDirs.moves()).contains(new LogDirMove("late", 0, 1, "/other"));
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void aLogDirThatCannotBeEmptiedIsNoSuccess() {
        ReassignmentPlan plan = emptying();
        cluster.topic("late", 1, List.of(List.of(1)));
        cluster.logDirs.whenAsked(() -> cluster.usable(50));

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe()).contains("including late-0. Do not remove its disk", "too full");
    }

    @Test
    void aStrayCopyIsNamedAndDoesNotHoldUpALogDir() {
        cluster.topic("moved", 1, List.of(List.of(2)));
        cluster.logDirs.strays.putAll(Map.of(new TopicPartition("moved", 0), 1L, new TopicPartition("deleted", 0), 1L));

        ReassignmentResult result = rig.run(cluster, emptying());

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(result.describe()).contains("stray copies", "moved-0", "deleted-0");
    }

    @Test
    void aReplicaThatTheMetadataShowsLateIsNoStray() {
        ReassignmentPlan plan = emptying();
        cluster.logDirs.strays.put(new TopicPartition("late", 0), 1L);
        AtomicInteger calls = new AtomicInteger();
        cluster.under(() -> {
            if (!cluster.logDirs.moves().isEmpty()
                    && cluster.throttles.set().isEmpty()
                    && calls.incrementAndGet() == 20) {
                cluster.topic("late", 1, List.of(List.of(1)));
            }
            return CallFault.none();
        });

        assertThat(rig.run(cluster, plan).describe()).startsWith("COMPLETED").doesNotContain("stray");
        assertThat(cluster.logDirs.moves()).contains(new LogDirMove("late", 0, 1, "/other"));
    }

    @Test
    void aDeletedTopicDoesNotHoldUpALogDir() {
        ReassignmentPlan plan = emptying();
        cluster.logDirs.copyWith(() -> cluster.delete("orders"));

        assertThat(rig.run(cluster, plan).isSuccess()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void copiesBetweenLogDirsAreCancelledByTheNextProcess(boolean byAnotherPlan) {
        ReassignmentPlan plan = emptying();
        cluster.logDirs.copyWith(() -> {});
        rig.atFirstFlight(() -> {
            if (!byAnotherPlan) {
                rig.cancel();
            }
            rig.detach();
        });
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.DETACHED);
        assertThat(cluster.logDirs.futures).hasSize(4);

        ReassignmentResult result = rig.run(cluster, byAnotherPlan ? Plans.of(cluster, Map.of()) : plan)
                .throwIfFailed();

        assertThat(result.describe()).contains("Restart broker 1", "orders-0, orders-1, orders-2 and orders-3");

        assertThat(cluster.logDirs.futures).isEmpty();
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "4, 0"})
    void anOfflineBrokerIsNamedOnlyIfItHostsTheReplica(int broker, int warnings) {
        cluster.kill(broker);
        cluster.observe(Set.of(), name -> false); // brokers answer one poll late
        RunControl control = new RunControl(rig.time, Duration.ofMinutes(1), Duration.ofSeconds(1));

        assertThat(new LogDirCancellation(cluster, control, warning -> {})
                        .run(Set.of(new LogDirMove("orders", 0, broker, "/other"))))
                .hasSize(warnings);
    }

    @ParameterizedTest
    @CsvSource({"2, INCOMPLETE", "3, COMPLETED"})
    void racksAreCheckedForANewTopic(int follower, Outcome expected) {
        ReassignmentPlan plan = Plans.observed(cluster.inRacks("a", "a", "b", "b"), ReassignmentGoal.repairRacks());
        cluster.topic("late", 1, List.of(List.of(1, follower)));
        assertEnds(expected, plan, "late-0 is not spread over racks");
    }

    @ParameterizedTest
    @CsvSource({"100, INCOMPLETE", "1, COMPLETED"})
    void theShareOfABrokerIsMeasured(long megabytes, Outcome expected) {
        ReassignmentPlan plan = Plans.observed(cluster, ReassignmentGoal.relieveBrokers(1.01));
        addToBroker1(megabytes);
        assertEnds(expected, plan, "broker 1 holds");
    }

    @ParameterizedTest
    @CsvSource({"100, INCOMPLETE", "26, COMPLETED"})
    void theUsageOfADiskIsMeasured(long megabytes, Outcome expected) {
        cluster.logDirs.total = 1000 * ControllerModel.MB;
        ReassignmentPlan plan = Plans.observed(cluster.usable(600), ReassignmentGoal.relieveDisks(0.5));
        addToBroker1(megabytes);
        cluster.usable(600 - 4 * megabytes);

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).as(result.describe()).isEqualTo(expected);
    }

    @Test
    void aPartitionThatHasFewerReplicasThanThePlanSawGetsNoneBack() {
        ReassignmentPlan plan = Plans.observed(cluster, ReassignmentGoal.decommission(2));
        cluster.meddle("orders", 0, List.of(1));
        cluster.observe(Set.of(), name -> false); // brokers answer one poll late

        assertEnds(Outcome.INCOMPLETE, plan, "orders-0 drifted");
        assertThat(cluster.partition("orders", 0).replicas).containsExactly(1);
    }

    @Test
    void aPartitionThatKafkaAddedWithTooManyReplicasHasARemedy() {
        ReassignmentGoal goal = ReassignmentGoal.moveTopics(Set.of("orders"), 3, 4);
        ReassignmentPlan plan = Plans.observed(cluster, goal);
        cluster.grow("orders", List.of(1, 2, 3));

        assertThat(rig.run(cluster, plan).describe())
                .startsWith("INCOMPLETE")
                .contains("no place for orders-4", "ChangeReplicationFactor");

        rig.run(cluster, Plans.observed(cluster, ReassignmentGoal.changeReplicationFactor("orders", 2)))
                .requireSuccess();
        rig.run(cluster, Plans.observed(cluster, goal)).requireSuccess();
    }

    private ReassignmentPlan emptying() {
        cluster.logDirs.spare.add("/other");
        return Plans.observed(cluster, EMPTY);
    }

    private void addToBroker1(long megabytes) {
        cluster.topic("late", 1, Collections.nCopies(4, List.of(1)));
        for (int index = 0; index < 4; index++) {
            cluster.partitions.put(
                    new TopicPartition("late", index), new PartitionModel(List.of(1), megabytes * ControllerModel.MB));
        }
    }

    private void assertEnds(Outcome expected, ReassignmentPlan plan, String reason) {
        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).as(result.describe()).isEqualTo(expected);
        if (expected == Outcome.INCOMPLETE) {
            assertThat(result.describe()).contains(reason);
            rig.run(cluster, Plans.observed(cluster, plan.request())).requireSuccess();
        }
    }
}
