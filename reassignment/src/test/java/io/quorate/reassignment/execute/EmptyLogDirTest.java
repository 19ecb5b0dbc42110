// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.observe.Section;
import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.Tickets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 1 empties {@code /data} into {@code /other}, while its log dirs change. */
class EmptyLogDirTest {
    private static final LogDirMove MOVE = new LogDirMove("orders", 0, 1, "/other");

    private final Rig rig = new Rig();
    private final ControllerModel cluster =
            new ControllerModel(Rules.FROM_4_3, 1, 2).topic("orders", 1, List.of(List.of(1, 2)));
    private final LogDirModel disks = cluster.logDirs;

    @Test
    void aRunThatCannotTellWhereTheMetadataLogIsDoesNotSucceed() {
        cluster.brokerFile.clear();
        ReassignmentPlan plan = plan();

        assertThat(plan.warnings()).extracting(PlanWarning::kind).contains(PlanWarning.Kind.METADATA_LOG);
        assertThat(rig.run(cluster, plan).describe())
                .startsWith("INCOMPLETE")
                .contains("may hold the node's metadata log", "Do not remove its disk");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "broker,controller | /data,/other | false | INCOMPLETE",
                "broker,controller | /data,/other | true | COMPLETED",
                "broker,controller | /other,/data | false | COMPLETED",
                "broker,controller | other,data | false | INCOMPLETE",
                "broker,controller | other,data | true | COMPLETED",
                "broker | other,data | false | COMPLETED",
                "broker | /data,/other | false | COMPLETED"
            })
    void theMetadataLogOfAControllerIsNotLeftOnADiskThatGoes(
            String roles, String logDirs, boolean keepsDisk, String outcome) {
        cluster.brokerFile.put("process.roles", roles);
        cluster.brokerFile.put("log.dirs", logDirs);
        var request = ReassignmentRequest.builder(plan().request().goal());
        ReassignmentPlan plan = Plans.observed(cluster, (keepsDisk ? request.keepDisk() : request).build());

        assertThat(Tickets.restore(plan.toJson(), cluster.observe(Set.of(Section.values()), _ -> true))
                        .request()
                        .keepsDisk())
                .isEqualTo(keepsDisk);
        assertThat(rig.run(cluster, plan).describe()).startsWith(outcome);
        assertThat(disks.moves()).containsExactly(MOVE);
    }

    @Test
    void aLogDirIsNotEmptyWhileACopyIntoItIsUnderWay() {
        disks.moves().add(MOVE);
        disks.futures.put(new LogDirMove("orders", 0, 1, "/data"), 1L);

        assertThat(rig.run(cluster, plan()).describe())
                .startsWith("INCOMPLETE")
                .contains("an unfinished copy of orders-0. Do not remove its disk");
    }

    @Test
    void copiesIntoOtherLogDirsAndOfDeletedTopicsDoNotHoldItUp() {
        disks.moves().add(MOVE);
        disks.futures.put(new LogDirMove("orders", 0, 1, "/third"), 1L);
        disks.futures.put(new LogDirMove("orders", 0, 2, "/data"), 1L);
        disks.futures.put(new LogDirMove("deleted", 0, 1, "/data"), 1L);

        assertThat(rig.run(cluster, plan()).outcome()).isEqualTo(Outcome.COMPLETED);
    }

    @Test
    void aFailedSourceEndsTheRunAndIsNamed() {
        ReassignmentPlan plan = plan();
        disks.copyWith(() -> {});
        rig.atFirstFlight(() -> disks.failed.add("/data"));

        assertThat(rig.run(cluster, plan).describe())
                .startsWith("INCOMPLETE")
                .contains("log dir /data, which has failed", "RepairLogDirs")
                .doesNotContain("No progress", "did not report");
        assertThat(cluster.throttles.set()).isEmpty();
    }

    @Test
    void theFailureOfAnotherLogDirDoesNotEndTheRun() {
        ReassignmentPlan plan = plan();
        disks.spare.add("/third");
        disks.failed.add("/third");

        assertThat(rig.run(cluster, plan).outcome()).isEqualTo(Outcome.COMPLETED);
    }

    @Test
    void aCopyWhoseTargetIsCordonedFinishesUnderTheThrottle() {
        ReassignmentPlan plan = plan();
        AtomicInteger readings = new AtomicInteger();
        disks.copyWith(() -> {
            if (!disks.futures.isEmpty()) {
                assertThat(cluster.throttles.set()).isNotEmpty();
                disks.refuse(new InvalidReplicaAssignmentException("Log directory /other is cordoned"));
                if (readings.incrementAndGet() == 10) {
                    disks.finishCopies();
                }
            }
        });

        assertThat(rig.run(cluster, plan).describe())
                .startsWith("COMPLETED")
                .contains("accepts no further moves to /other");
        assertThat(disks.moves()).containsExactly(MOVE);
    }

    @Test
    void aCopyThatEndsJustBeforeItsRequestIsRefusedCountsAsDone() {
        ReassignmentPlan plan = plan();
        disks.copyWith(() -> {
            // The poll still sees the replica in its source, but no longer sees the copy.
            if (disks.futures.remove(MOVE) != null) {
                disks.refuse(new InvalidReplicaAssignmentException("Log directory /other is cordoned"));
                disks.whenAsked(() -> disks.moves().add(MOVE));
            }
        });

        assertThat(rig.run(cluster, plan).describe()).startsWith("COMPLETED").doesNotContain("refused");
    }

    @Test
    void aCopyThatEndsJustAsItIsCancelledLeavesNoCopyBack() {
        ReassignmentPlan plan = plan();
        disks.copyWith(() -> {});
        rig.atFirstFlight(() -> {
            rig.cancel();
            disks.whenAsked(() -> {
                if (disks.futures.containsKey(MOVE)) {
                    disks.finishCopies();
                }
            });
        });

        ReassignmentResult result = rig.run(cluster, plan);

        assertThat(disks.moves()).as(result.describe()).containsExactly(MOVE);
        assertThat(disks.futures).isEmpty();
        assertThat(cluster.throttles.set()).isEmpty();
    }

    private ReassignmentPlan plan() {
        disks.spare.add("/other");
        return Plans.observed(cluster, ReassignmentGoal.emptyLogDir(1, "/data"));
    }
}
