// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.throttle.DataRate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many copies share a throttle. */
class BusyPartitionsTest {
    @ParameterizedTest
    @CsvSource({"10, 100, 3", "10, 1000, 1", "10, 10, 12", "0, 1000, 12", "500, 2000, 10"})
    void onlyLargeThrottledCopiesTakeTurns(int throttle, long megabytes, int atOnce) {
        assertThat(firstCopies(throttle, megabytes, AdmissionLimits.builder())).isEqualTo(atOnce);
    }

    @Test
    void aLimitOnReplicasPerBrokerReplacesTheDefaultOfItsDirection() {
        assertThat(firstCopies(
                        10,
                        1000,
                        AdmissionLimits.builder().replicasIntoBroker(8).replicasOutOfBroker(8)))
                .isEqualTo(8);
        assertThat(Stream.of(
                        AdmissionLimits.builder().replicasIntoBroker(8),
                        AdmissionLimits.builder().replicasOutOfBroker(8)))
                .as("the other direction still waits for the write rate of a long copy")
                .map(limits -> firstCopies(10, 1000, limits))
                .containsOnly(1);
        assertThat(firstCopies(10, 100, AdmissionLimits.builder().oneTopicAtATime()))
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"50, 3", "2, 2"})
    void otherLimitsNeverAddCopies(int limit, int atOnce) {
        assertThat(Stream.of(
                        AdmissionLimits.builder().partitionsInFlight(limit),
                        AdmissionLimits.builder().bytesIntoBroker(limit * 100L * ControllerModel.MB)))
                .map(limits -> firstCopies(10, 100, limits))
                .containsOnly(atOnce);
    }

    /** Broker 1 leads the hot partitions and 16 of the 24. Two at 15 MB/s are endless only together; at 60 MB/s, it can send nothing else. */
    @ParameterizedTest
    @Tag("sweep")
    @CsvSource({"30, 1, 23", "15, 2, 22", "60, 1, 8"})
    void hotPartitionsDoNotKeepTheOthersUnderReplicated(int megabytes, int hot, int repaired) {
        BusyJob job = BusyJob.repair(megabytes, List.of(0, 2).subList(0, hot), 1);

        var result = job.run(AdmissionLimits.defaults(), Duration.ofMinutes(60));

        assertThat(job.cluster.partitions.values())
                .as(result.describe())
                .filteredOn(partition -> partition.isr.contains(4))
                .hasSize(repaired);
        assertThat(job.rig.events.stream().anyMatch(event -> event.describe().contains("cannot be repaired")))
                .isEqualTo(repaired + hot < 24);
    }

    @ParameterizedTest
    @Tag("sweep")
    @CsvSource({"50, 3", "1, 1"})
    void endlessCopiesKeepTheirSlotsAndTheRunSaysWhichRepairsWait(int limit, int slots) {
        BusyJob job = BusyJob.repair(24, List.of(0, 1, 2), 1);
        job.peaks.put(job.cluster.partition("topic-1", 0), 25.5e6);
        job.peaks.put(job.cluster.partition("topic-1", 1), 30e6);
        AdmissionLimits limits =
                AdmissionLimits.builder().partitionsInFlight(limit).build();

        assertThat(job.run(limits, Duration.ofMinutes(3)).isSuccess()).isFalse();

        assertThat(job.cluster.submitted()).isEqualTo(slots);
        assertThat(job.rig.events)
                .anySatisfy(event -> assertThat(event.describe())
                        .contains(
                                "topic-1-3, ",
                                (19 - slots) + " more cannot be repaired while topic-1-0",
                                "raise the throttle"));

        job.rig.throttle = Optional.of(DataRate.ofMegabytesPerSecond(300));
        assertThat(job.run(limits, Duration.ofHours(1)).isSuccess()).isTrue();
    }

    @Test
    @Tag("sweep")
    void theEtaHoldsOnThirtyBrokersAndUnderAThrottleThatIsNeverReached() {
        for (BusyJob job : List.of(
                BusyJob.shrinkFromThirty(24, 60, 9, 1),
                BusyJob.replaceBroker(168, 9).limitedTo(10, 1000))) {
            assertThat(job.run(AdmissionLimits.defaults(), BusyJob.LIMIT).isSuccess())
                    .isTrue();
            assertThat(job.estimates().subMap(0.25, 0.75).values())
                    .filteredOn(ratio -> !ratio.isNaN())
                    .isNotEmpty()
                    .allMatch(ratio -> ratio > 0.75 && ratio < 1.3);
        }
    }

    @Test
    void copiesThatWaitForAnOfflineReplicaDoNotHoldBackTheRest() {
        ControllerModel cluster = new ControllerModel(Rules.UP_TO_4_2, 1, 2, 3, 4, 5)
                .topic("blocked", 1, Collections.nCopies(4, List.of(1, 2, 3)))
                .topic("free", 1, List.of(List.of(1, 2, 5)));
        ReassignmentPlan plan = Plans.observed(cluster, ReassignmentGoal.replaceBroker(2, 4));
        Rig rig = new Rig();
        rig.atFirstFlight(() -> cluster.kill(3));

        rig.run(cluster, plan);

        assertThat(cluster.partition("free", 0).replicas).containsExactlyInAnyOrder(1, 4, 5);
    }

    @Test
    @Tag("sweep")
    void copiesThatFallBehindNameTheLimitAndArriveWithTheDefault() {
        BusyJob job = BusyJob.replaceBroker(1, 10);
        Duration bound = job.bound();

        assertThat(job.run(BusyJob.atATime(20), Duration.ofMinutes(8))
                        .progress()
                        .count(MoveState.DONE))
                .isZero();
        assertThat(job.rig.events).anyMatch(event -> event.describe().contains("lower replicasIntoBroker"));

        job.cluster.partitions.values().forEach(partition -> partition.cancel(job.cluster.online));
        job.rig.events.clear();
        ReassignmentResult result =
                job.run(AdmissionLimits.defaults(), bound.multipliedBy(3).dividedBy(2));

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(job.estimates().subMap(0.25, 0.75).values())
                .filteredOn(ratio -> !ratio.isNaN())
                .isNotEmpty()
                .allMatch(ratio -> ratio > 0.5 && ratio < 2);
    }

    private static int firstCopies(int throttle, long megabytes, AdmissionLimits.Builder limits) {
        ControllerModel cluster =
                new ControllerModel(Rules.FROM_4_3, 1, 2, 3).topic("t", 1, Collections.nCopies(12, List.of(1, 2)));
        cluster.partitions.replaceAll(
                (name, small) -> new PartitionModel(List.of(1, 2), megabytes * ControllerModel.MB));
        Rig rig = new Rig().with(builder -> builder.limits(limits.build()));
        rig.throttle = Optional.of(throttle).filter(rate -> rate > 0).map(DataRate::ofMegabytesPerSecond);
        rig.atFirstFlight(rig::detach);
        rig.run(cluster, Plans.observed(cluster, ReassignmentGoal.replaceBroker(2, 3)));
        return cluster.submitted();
    }
}
