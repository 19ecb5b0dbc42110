// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.ReassignmentPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a run reads while it waits for its copies, and what it must still notice. */
@Tag("sweep")
class WaitingMoveTest {
    private static final long MB = ControllerModel.MB;

    private final Rig rig = new Rig();
    private final ControllerModel cluster = new ControllerModel(PartitionModel.Rules.FROM_4_3, 1, 2, 3, 4, 5, 6)
            .topic("orders", 1, List.of(List.of(1, 2)));
    private final long began = rig.time.nanos();

    @ParameterizedTest
    @CsvSource({"10, 1000000, 10", "2000, 1000000, 2", "2000, 210000, 10"})
    void largeBrokersAreReadLessOftenUnlessSpaceIsShort(int partitions, long freeMegabytes, int expected) {
        cluster.topic("theirs", 1, Collections.nCopies(partitions, List.of(1, 3)))
                .usable(freeMegabytes);
        ReassignmentPlan plan = slowMoveTo(1, 3);
        List<Long> readings = new ArrayList<>();
        cluster.logDirs.copyWith(() -> readings.add(seconds()));
        from(25, rig::detach);

        rig.run(cluster, plan);

        assertThat(readings).filteredOn(second -> second >= 5 && second < 25).hasSize(expected);
    }

    @Test
    void aDiskThatFillsDuringTheWaitIsNoticedWithinTwoSeconds() {
        cluster.topic("theirs", 1, Collections.nCopies(2000, List.of(1, 2)));
        ReassignmentPlan plan = slowMoveTo(1, 3);
        cluster.logDirs.total = 5_000 * MB;
        cluster.usable(4_000);
        from(5, () -> {
            cluster.usable(100);
            if (seconds() >= 7) {
                rig.detach();
            }
        });

        rig.run(cluster, plan);

        assertThat(cluster.submitted()).as("a start and a cancellation").isEqualTo(2);
        assertThat(cluster.ongoing()).isEmpty();
    }

    /** The plan has seen three pages of partitions, and each name is on another one. */
    @ParameterizedTest
    @CsvSource({"a, 2, 1", "b, 2, 1", "c, 2, 1", "a, 1, 2"})
    void theNextStepWaitsForAPartitionThatFellUnderMinIsrDuringTheWait(String topic, int minIsr, int steps) {
        cluster.topic(topic, minIsr, List.of(List.of(5, 6))).topic("large", 1, Collections.nCopies(15_000, List.of(5)));
        ReassignmentPlan plan = slowMoveTo(3, 4);
        cluster.delete("large");
        from(5, () -> {
            fallBehind(topic);
            if (seconds() >= 10) {
                cluster.copying(1_000);
            }
            if (seconds() >= 20) {
                rig.detach();
            }
        });

        rig.run(cluster, plan);

        assertThat(cluster.submitted()).isEqualTo(steps);
    }

    @Test
    void anUnhealthyClusterStillExcusesAStall() {
        cluster.topic("theirs", 2, List.of(List.of(5, 6)));
        ReassignmentPlan plan = slowMoveTo(1, 3);
        from(5, () -> {
            fallBehind("theirs");
            cluster.copying(seconds() < 400 ? 0 : 1_000);
        });

        assertThat(rig.run(cluster, plan).isSuccess()).isTrue();
    }

    @Test
    void movesThatWaitForTheirTurnCauseFewListings() {
        ReassignmentPlan plan = fiveSlowMoves();
        List<Integer> listings = new ArrayList<>();
        from(5, () -> {
            if (seconds() < 65) {
                listings.add(cluster.listings);
            } else {
                cluster.copying(1_000);
            }
        });

        rig.run(cluster, plan).requireSuccess();

        assertThat(Collections.max(listings) - listings.getFirst()).isBetween(4, 7);
        assertThat(cluster.replicas().values()).containsOnly(List.of(1, 3));
    }

    @Test
    void aFillingDiskIsNoticedAsEarlyWhileMovesWaitForTheirTurn() {
        ReassignmentPlan plan = fiveSlowMoves();
        cluster.logDirs.total = 5_000 * MB;
        cluster.usable(4_000);
        from(20, () -> {
            cluster.usable(100);
            if (seconds() >= 22) {
                rig.detach();
            }
        });

        rig.run(cluster, plan);

        assertThat(cluster.submitted()).as("a start and a cancellation").isEqualTo(2);
        assertThat(cluster.ongoing()).isEmpty();
    }

    @Test
    void theNextMoveStartsAsSoonAsAPauseEnds() {
        ReassignmentPlan plan = fiveSlowMoves();
        rig.with(builder -> builder.limits(AdmissionLimits.builder()
                .replicasIntoBroker(2)
                .replicasOutOfBroker(2)
                .build()));
        from(5, () -> {
            rig.control().setPaused(seconds() < 40);
            if (seconds() == 6) {
                cluster.partitions.values().stream()
                        .filter(one -> !one.adding.isEmpty())
                        .skip(1)
                        .forEach(one -> one.copied.put(3, one.size));
            }
            if (seconds() >= 41) {
                rig.detach();
            }
        });

        rig.run(cluster, plan);

        assertThat(cluster.submitted()).isEqualTo(3);
    }

    private ReassignmentPlan fiveSlowMoves() {
        rig.with(builder ->
                builder.limits(AdmissionLimits.builder().replicasIntoBroker(1).build()));
        List.of("a", "b", "c", "d").forEach(name -> cluster.topic(name, 1, List.of(List.of(1, 2))));
        cluster.copying(1);
        cluster.partitions.replaceAll((name, old) -> new PartitionModel(List.of(1, 2), 1_000 * MB));
        return Plans.of(
                cluster,
                cluster.partitions.keySet().stream().collect(Collectors.toMap(name -> name, name -> List.of(1, 3))));
    }

    private void fallBehind(String topic) {
        PartitionModel partition = cluster.partition(topic, 0);
        partition.size = 1L << 50;
        partition.isr.retainAll(List.of(5));
    }

    private ReassignmentPlan slowMoveTo(int first, int second) {
        cluster.copying(1);
        cluster.partition("orders", 0).size = 1_000 * MB;
        cluster.partition("orders", 0).copied.replaceAll((broker, bytes) -> 1_000 * MB);
        return Plans.of(cluster, Map.of(new TopicPartition("orders", 0), List.of(first, second)));
    }

    private void from(int second, Runnable action) {
        cluster.under(() -> {
            if (seconds() >= second) {
                action.run();
            }
            return CallFault.none();
        });
    }

    private long seconds() {
        return Duration.ofNanos(rig.time.nanos() - began).toSeconds();
    }
}
