// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static io.quorate.reassignment.execute.ControllerModel.MB;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.VersionRange;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.LogDirNotFoundException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replicas of 100 MB are copied to a disk of 1,000 MB, which something else fills meanwhile. */
@Tag("sweep")
class FillingDiskTest {
    private static final String RECEIVER = "3/data";
    private static final String SECOND_DISK = "1/other";
    private static final String CANCELLED = "for lack of disk space";

    private final Rig rig = new Rig();
    private final ControllerModel cluster = new ControllerModel(Rules.FROM_4_3, 1, 2, 3, 4);

    FillingDiskTest() {
        cluster.copying(1);
    }

    @ParameterizedTest
    @CsvSource({"840, 3", "880, 4"})
    void aCopyIsReroutedOnlyIfItNoLongerFits(long other, int receiver) {
        ReassignmentPlan plan = decommission();
        rig.atFirstFlight(() -> fill(RECEIVER, other));

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.isSuccess()).as(result.describe()).isTrue();
        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(1, receiver);
        assertThat(List.of(result.describe(), heard())).allMatch(text -> text.contains(CANCELLED) == (receiver == 4));
    }

    @Test
    void aCopyThatNeverFitsWaitsForLateDeletionsBeforeItIsRerouted() {
        ReassignmentPlan plan = decommission();
        fill(RECEIVER, 900);

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(1, 4);
        assertThat(result.took()).isGreaterThan(Duration.ofMinutes(2));
        assertThat(cluster.submitted()).isOne();
    }

    @Test
    void onlyWhatDoesNotFitIsCancelledAlsoByTheNextProcess() {
        ReassignmentPlan plan = toBroker3(4);
        rig.atFirstFlight(rig::detach);
        rig.run(cluster, plan);
        fill(RECEIVER, 700);

        ReassignmentResult result = rig.resume(cluster).orElseThrow();

        assertThat(result.outcome()).isEqualTo(Outcome.INCOMPLETE);
        assertThat(result.describe()).contains("2 of 4 moves done", CANCELLED, "/data of broker 3", "free space");
        fill(RECEIVER, 0);
        assertThat(rig.run(cluster, plan).isSuccess()).isTrue();
    }

    @Test
    void aResumedRunCountsItsOwnCopiesOnceWhenItReroutes() {
        cluster.topic("orders", 1, List.of(List.of(1, 2), List.of(1, 2)));
        ReassignmentPlan plan = Plans.observed(cluster, ReassignmentGoal.decommission(2));
        fill("4/data", 650);
        rig.on(event -> {
            if (cluster.submitted() == 2) {
                rig.detach();
            }
        });
        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.DETACHED);
        rig.on(event -> {});
        cluster.kill(3);

        ReassignmentResult result = rig.resume(cluster).orElseThrow();

        assertThat(result.outcome()).as(result.describe()).isEqualTo(Outcome.COMPLETED);
        assertThat(cluster.partition("orders", 0).replicas).containsExactlyInAnyOrder(1, 4);
    }

    @Test
    void copiesThatEndBetweenTwoReadingsStillCount() {
        ReassignmentPlan plan = toBroker3(8);
        fill(RECEIVER, 650);
        cluster.copying(100);

        assertThat(rig.run(cluster, plan).describe()).contains("2 of 8 moves done");
    }

    @Test
    void manySmallCopiesLeaveRoomForProducers() {
        ReassignmentPlan plan = toBroker3(100);
        cluster.logDirs.total = 20_000 * MB;
        cluster.logDirs.otherFiles.put(RECEIVER, 19_000 * MB);

        assertThat(rig.run(cluster, plan).describe()).contains("5 of 100 moves done");
    }

    @Test
    void theCopiesOfOtherClientsCount() {
        ReassignmentPlan plan = toBroker3(1);
        cluster.topic("theirs", 1, List.of(List.of(4)));
        fill(RECEIVER, 790);
        rig.atFirstFlight(() -> cluster.meddle("theirs", 0, List.of(3)));

        assertThat(rig.run(cluster, plan).describe()).contains("Cancelled the copy of orders-0");
        assertThat(cluster.partition("theirs", 0).replicas).containsExactly(3);
    }

    @Test
    void aCopyOfAPartitionUnderMinIsrIsCancelledToo() {
        ReassignmentPlan plan = toBroker3(1);
        cluster.minIsr.put("orders", 2);
        rig.atFirstFlight(() -> {
            cluster.kill(2);
            fill(RECEIVER, 950);
        });

        assertThat(rig.run(cluster, plan).describe()).contains(CANCELLED);
        assertThat(cluster.partition("orders", 0).isr).containsExactly(1);
    }

    @Test
    void aCopyIsNotRepeatedForever() {
        ReassignmentPlan plan = toBroker3(1);
        rig.on(event -> fill(RECEIVER, cluster.ongoing().isEmpty() ? 0 : 900));

        assertThat(rig.run(cluster, plan).describe()).contains("INCOMPLETE", "ran out of space on broker 3");
    }

    @Test
    void movingAwayFromAFullDiskWorks() {
        ReassignmentPlan plan = toBroker3(4);
        fill("1/data", 600);
        fill("2/data", 600);

        assertThat(rig.run(cluster, plan).isSuccess()).isTrue();
        assertThat(heard()).isEmpty();
    }

    @Test
    void aLogDirCopyDoesNotStartOnADiskThatFilledAfterPlanning() {
        ReassignmentPlan plan = toSecondDisk(1);
        fill(SECOND_DISK, 880);

        assertThat(rig.run(cluster, plan).describe())
                .contains("INCOMPLETE", "orders-0 is waiting: log dir /other")
                .doesNotContain("Restart");
        assertThat(cluster.logDirs.moves()).isEmpty();
        fill(SECOND_DISK, 860);
        assertThat(rig.run(cluster, plan).isSuccess()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"27, 870, false, COMPLETED", "27, 890, true, INCOMPLETE", "29, 890, true, COMPLETED"})
    void aLogDirCopyIsCancelledOnlyToSaveItsBrokerAndRepeatedOnlyFromKafka42(
            int level, long other, boolean cancelled, Outcome outcome) {
        ReassignmentPlan plan = toSecondDisk(1);
        cluster.restrictions.features =
                Optional.of(new ClusterFeatures(Map.of(), Map.of("metadata.version", new VersionRange(7, level))));
        rig.on(event ->
                fill(SECOND_DISK, cluster.logDirs.futures.isEmpty() || heard().contains(CANCELLED) ? 0 : other));

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(result.outcome()).as(result.describe()).isEqualTo(outcome);
        assertThat(result.describe().contains(CANCELLED)).isEqualTo(cancelled);
        assertThat(result.describe().contains("Restart broker 1")).isEqualTo(outcome == Outcome.INCOMPLETE);
        assertThat(cluster.logDirs.futures).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"995, INCOMPLETE", "980, COMPLETED"})
    void aSmallCopyDoesNotTakeTheLastMegabytes(long other, Outcome outcome) {
        ReassignmentPlan plan = toSecondDisk(1);
        cluster.partitions.values().forEach(partition -> partition.copied.put(1, MB));
        cluster.logDirs.copyWith(() -> {
            cluster.logDirs.moves().addAll(cluster.logDirs.futures.keySet());
            cluster.logDirs.futures.clear();
        });
        fill(SECOND_DISK, other);

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(outcome);
        assertThat(cluster.logDirs.moves()).hasSize(outcome == Outcome.COMPLETED ? 1 : 0);
    }

    @Test
    void aCancellationThatKafkaRefusesIsReported() {
        ReassignmentPlan plan = toSecondDisk(1);
        rig.atFirstFlight(() -> {
            fill(SECOND_DISK, 890);
            cluster.logDirs.refuse(new LogDirNotFoundException("refused"));
        });

        assertThat(rig.run(cluster, plan).describe()).doesNotContain("Restart", CANCELLED);
        assertThat(heard()).contains("could not be cancelled", "free space now");
    }

    @ParameterizedTest
    @CsvSource({"100, 4", "1, 12"})
    void fewLogDirCopiesAreRequestedAtOnceUnlessTheyAreSmall(long megabytes, int requested) {
        ReassignmentPlan plan = toSecondDisk(12);
        cluster.partitions.values().forEach(partition -> partition.copied.put(1, megabytes * MB));
        rig.atFirstFlight(rig::detach);

        rig.run(cluster, plan);

        assertThat(cluster.logDirs.futures).hasSize(requested);
        assertThat(rig.run(cluster, plan).isSuccess()).isTrue();
    }

    @Test
    void aResumedRunThatIsDrainedRequestsNoMoreLogDirCopies() {
        ReassignmentPlan plan = toSecondDisk(12);
        rig.atFirstFlight(rig::detach);
        rig.run(cluster, plan);
        rig.atFirstFlight(rig::drain);

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.DRAINED);
        assertThat(cluster.logDirs.moves()).hasSize(4);
    }

    private ReassignmentPlan decommission() {
        cluster.topic("orders", 1, List.of(List.of(1, 2), List.of(4)));
        return Plans.observed(cluster, ReassignmentGoal.decommission(2));
    }

    private ReassignmentPlan toBroker3(int partitions) {
        cluster.topic("orders", 1, Collections.nCopies(partitions, List.of(1, 2)));
        return Plans.of(
                cluster,
                cluster.partitions.keySet().stream().collect(Collectors.toMap(name -> name, name -> List.of(1, 3))));
    }

    private ReassignmentPlan toSecondDisk(int partitions) {
        cluster.topic("orders", 1, Collections.nCopies(partitions, List.of(1, 2)));
        LogDirModel dirs = cluster.logDirs;
        dirs.spare.add("/other");
        dirs.copyWith(() -> dirs.futures.keySet().stream().findFirst().ifPresent(move -> {
            if (dirs.futures.merge(move, 10 * MB, Long::sum) >= 100 * MB) {
                dirs.futures.remove(move);
                dirs.moves().add(move);
            }
        }));
        return Plans.observed(cluster, ReassignmentGoal.emptyLogDir(1, "/data"));
    }

    private void fill(String disk, long megabytes) {
        cluster.logDirs.total = 1_000 * MB;
        cluster.logDirs.otherFiles.put(disk, megabytes * MB);
    }

    private String heard() {
        return rig.events.stream()
                .filter(ReassignmentEvent.Holding.class::isInstance)
                .map(ReassignmentEvent::describe)
                .collect(Collectors.joining("\n"));
    }
}
