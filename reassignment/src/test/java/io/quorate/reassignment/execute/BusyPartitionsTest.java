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
    void aLimitOfTheUserReplacesTheDefault() {
        assertThat(Stream.of(
                        AdmissionLimits.builder().replicasIntoBroker(8),
                        AdmissionLimits.builder().replicasOutOfBroker(8),
                        AdmissionLimits.builder().partitionsInFlight(8),
                        AdmissionLimits.builder().bytesIntoBroker(8_000 * ControllerModel.MB)))
                .map(limits -> firstCopies(10, 1000, limits))
                .containsOnly(8);
        assertThat(firstCopies(10, 100, AdmissionLimits.builder().oneTopicAtATime()))
                .isEqualTo(3);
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
