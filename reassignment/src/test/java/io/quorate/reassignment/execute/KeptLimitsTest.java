// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.durability.DurabilityPlanner;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.internal.run.RunLimits;
import io.quorate.reassignment.internal.run.RunRates;
import io.quorate.reassignment.journal.MemoryJournal;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.States;
import io.quorate.time.internal.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A limit changes no other limit, and a resumed run keeps it. */
class KeptLimitsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final AdmissionLimits ONE_IN =
            AdmissionLimits.builder().replicasIntoBroker(1).build();

    private final MemoryJournal journal = new MemoryJournal();
    private final ControllerModel cluster = fourLeaders(100);
    private final ReassignmentPlan plan = Plans.observed(cluster, ReassignmentGoal.replaceBroker(5, 6));

    @Test
    void aLimitOnSendersLeavesTheReceiversTheirDefault() {
        detach(AdmissionLimits.builder().replicasOutOfBroker(3).build());

        assertThat(cluster.submitted()).isEqualTo(3);
    }

    @Test
    void aLimitOnReceiversLeavesTheSendersTheirDefault() {
        detach(AdmissionLimits.builder().replicasIntoBroker(24).build());

        assertThat(cluster.submitted()).isEqualTo(4 * 3);
    }

    @Test
    void smallReplicasStayWeightedInTheOtherDirection() {
        ControllerModel small = fourLeaders(2);
        Rig rig = new Rig()
                .with(builder -> builder.limits(
                        AdmissionLimits.builder().replicasOutOfBroker(6).build()));
        rig.atFirstFlight(rig::detach);
        rig.run(small, Plans.observed(small, ReassignmentGoal.replaceBroker(5, 6)));

        assertThat(small.submitted()).isEqualTo(24);
    }

    @Test
    void aResumedRunKeepsItsLimits() {
        detach(ONE_IN);

        assertThat(mostCopiesAfterResuming(builder -> builder)).isEqualTo(1);
    }

    @Test
    void theLimitsOfTheResumerReplaceAll() {
        detach(ONE_IN);

        assertThat(mostCopiesAfterResuming(builder -> builder.limits(AdmissionLimits.defaults())))
                .isEqualTo(3);
    }

    @Test
    void startingTheSamePlanDropsTheLimitsAndSaysSo() {
        detach(ONE_IN);

        assertThat(new Rig(journal).run(cluster, plan).describe()).contains("without its limits", "call resume()");
    }

    @Test
    void theJournalKeepsEverySetting() {
        AdmissionLimits all = AdmissionLimits.builder()
                .replicasIntoBroker(2)
                .replicasOutOfBroker(3)
                .partitionsInFlight(4)
                .bytesIntoBroker(5_000_000_000L)
                .startsPerSecond(6)
                .allReplicasAtOnce()
                .order(AdmissionLimits.Order.LARGE_FIRST)
                .oneTopicAtATime()
                .build();
        detach(all);

        RunLimits stored = UnfinishedRun.find(journal, plan.clusterId())
                .flatMap(run -> RunRates.of(run.history().state()))
                .orElseThrow()
                .limits()
                .limits();

        assertThat(stored).isEqualTo(all.forRun());
    }

    @Test
    void aDurabilityRunKeepsItsOtherLimitsWhenPartitionsInFlightIsSetAndWhenItIsResumed() {
        SimulatedCluster growing = new SimulatedCluster(States.withTopic(
                        States.cluster(1, 2, 3), "orders", List.of(1), List.of(1), List.of(1), List.of(1)))
                .frozen();
        CompletableFuture<DurabilityExecution> run = new CompletableFuture<>();
        run.complete(new DurabilityExecutor(
                        durability(growing)
                                .limits(ONE_IN)
                                .listener(event -> {
                                    if (copies(growing) > 0) {
                                        run.join().close();
                                    }
                                })
                                .partitionsInFlight(4),
                        event -> {})
                .start(DurabilityPlanner.targeting(DurabilityPolicy.builder().build())
                        .plan(growing.truth())));
        assertThat(run.join().await(PATIENCE).outcome()).isEqualTo(DurabilityResult.Outcome.DETACHED);
        assertThat(copies(growing)).isEqualTo(1);

        AtomicInteger most = new AtomicInteger();
        DurabilityResult resumed = new DurabilityExecutor(
                        durability(growing)
                                .stallTimeout(Duration.ofSeconds(30))
                                .listener(event -> most.accumulateAndGet(copies(growing), Math::max))
                                .partitionsInFlight(3),
                        event -> {})
                .resume()
                .orElseThrow()
                .await(PATIENCE);

        assertThat(resumed.outcome()).as("the frozen copy stalls").isEqualTo(DurabilityResult.Outcome.FAILED);
        assertThat(most).hasValue(1);
    }

    private ReassignmentExecutor.Builder durability(SimulatedCluster simulated) {
        return ReassignmentExecutor.builder(simulated, SimulatedCluster.NO_THROTTLES)
                .time(ManualTime.startingAt(States.NOW))
                .journal(journal);
    }

    private static int copies(SimulatedCluster simulated) {
        return simulated.truth().reassignments().orElse(List.of()).size();
    }

    private void detach(AdmissionLimits limits) {
        Rig rig = new Rig(journal).with(builder -> builder.limits(limits));
        rig.atFirstFlight(rig::detach);
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(ReassignmentResult.Outcome.DETACHED);
    }

    private int mostCopiesAfterResuming(UnaryOperator<ReassignmentExecutor.Builder> settings) {
        AtomicInteger most = new AtomicInteger();
        new Rig(journal)
                .with(settings)
                .on(event -> most.accumulateAndGet(cluster.ongoing().size(), Math::max))
                .resume(cluster)
                .orElseThrow()
                .requireSuccess();
        return most.get();
    }

    /** Brokers 1 to 4 lead six partitions each, and broker 5 follows all. */
    private static ControllerModel fourLeaders(long megabytes) {
        List<List<Integer>> replicas =
                IntStream.range(0, 24).mapToObj(i -> List.of(1 + i % 4, 5)).toList();
        ControllerModel model = new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4, 5, 6).topic("t", 1, replicas);
        model.partitions.replaceAll(
                (name, empty) -> new PartitionModel(replicas.get(name.partition()), megabytes * ControllerModel.MB));
        return model;
    }
}
