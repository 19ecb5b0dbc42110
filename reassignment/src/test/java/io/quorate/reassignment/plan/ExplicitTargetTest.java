// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.plan.internal.access.ReplicaMapBuilder;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** What the planner refuses and warns of in an explicit target, and what {@code verify} makes of such a plan. */
class ExplicitTargetTest {
    private static final long GIB = 1L << 30;

    /** Even brokers are in one rack and odd ones in another, so partition 1 has two replicas in one rack. */
    private static final ReplicaMap TWO_RACKS = Plans.map(4, 2, new int[][] {{0, 1}, {1, 3}});

    @Test
    void crowdingARackGetsAWarningUnlessTheRuleIsStrictOrIgnoresRacks() {
        var crowding = request(TargetReplicas.of("t", 0, List.of(0, 2)));

        assertThat(warnings(plan(TWO_RACKS, crowding), PlanWarning.Kind.RACKS)).contains("t-0");
        assertThat(warnings(plan(TWO_RACKS, crowding.racks(RackRule.IGNORE)), PlanWarning.Kind.RACKS))
                .isEmpty();
        assertThat(plan(TWO_RACKS, crowding.racks(RackRule.STRICT)).problems())
                .singleElement()
                .isInstanceOf(PlanProblem.RacksNotSpread.class);
    }

    @Test
    void reorderingACrowdedPartitionIsNeverRefused() {
        var reordering = request(TargetReplicas.of("t", 1, List.of(3, 1)));
        assertThat(warnings(plan(TWO_RACKS, reordering), PlanWarning.Kind.RACKS))
                .isEmpty();

        ReassignmentPlan strict = plan(TWO_RACKS, reordering.racks(RackRule.STRICT));
        assertThat(strict.moves()).hasSize(1);
        assertThat(warnings(strict, PlanWarning.Kind.RACKS)).contains("t-1");
    }

    @Test
    void strictRacksAcceptAClusterWithNoRackOrOnlyOne() {
        for (int racks = 0; racks <= 1; racks++) {
            var request = request(TargetReplicas.of("t", 0, List.of(0, 2))).racks(RackRule.STRICT);

            assertThat(plan(Plans.map(3, racks, new int[][] {{0, 1}}), request).moves())
                    .hasSize(1);
        }
    }

    @Test
    void exceedingTheLimitPerTopicGetsAWarning() {
        var request = request(TargetReplicas.of("t", 0, List.of(2, 3))).maxReplicasPerTopicAndBroker(1);

        ReassignmentPlan plan = plan(TWO_RACKS, request);

        assertThat(plan.moves()).hasSize(1);
        assertThat(warnings(plan, PlanWarning.Kind.REPLICAS_PER_BROKER)).contains(": 2 of t on broker 3.");
    }

    @Test
    void aLogDirThatCannotHoldItsReplicasIsRefused() {
        assertThat(plan(withSecondDisk(99, false), request(intoLogDir(0, "/b"))).problems())
                .singleElement()
                .isInstanceOf(PlanProblem.NoRoom.class);
    }

    @Test
    void aSwapThatFreesTheSpaceItNeedsOnlyGetsAWarning() {
        ReassignmentPlan plan = plan(withSecondDisk(99, false), request(intoLogDir(0, "/b"), intoLogDir(1, "/a")));

        assertThat(plan.logDirMoves()).hasSize(2);
        assertThat(warnings(plan, PlanWarning.Kind.SIZES)).contains("beyond 85 %: /b of broker 0.");
    }

    @Test
    void aCordonedLogDirTakesNeitherAMovedNorANewReplica() {
        for (int partition : List.of(0, 2)) {
            assertThat(plan(withSecondDisk(800, true), request(intoLogDir(partition, "/b")))
                            .problems())
                    .singleElement()
                    .isInstanceOf(PlanProblem.UnusableBroker.class);
        }
    }

    @Test
    void aTargetThatIsMetHasNothingToDoWhateverTheLimits() {
        var request = request(intoLogDir(0, "/a"), intoLogDir(1, "/b")).maxReplicasPerBroker(1);

        assertThat(plan(withSecondDisk(0, true), request).whyEmpty()).isPresent();
    }

    @Test
    void aReplicaIsInTheOnlyLogDirOfItsBroker() {
        List<LogDirRoom> dirs = List.of(new LogDirRoom("/a", OptionalLong.of(GIB), false, OptionalLong.empty()));
        ReplicaMap cluster = new ReplicaMapBuilder(
                        List.of(new PlacementBroker(0, null, PlacementBroker.Status.AVAILABLE, 1, dirs)))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(GIB, 0)
                .build();

        assertThat(plan(cluster, request(intoLogDir(0, "/a"))).whyEmpty()).isPresent();
    }

    @Test
    void aLogDirMoveIsKeptIfTheCurrentLogDirIsUnknown() {
        assertThat(plan(Plans.map(1, 0, new int[][] {{0}}), request(intoLogDir(0, "/b")))
                        .logDirMoves())
                .hasSize(1);
    }

    @Test
    void verifyFindsOtherReplicasThanThoseOfTheTarget() {
        var goal = ReassignmentGoal.explicitTarget(TargetReplicas.of("t", 0, List.of(0, 3)));
        ReplicaMap other = Plans.map(4, 2, new int[][] {{2, 1}, {3, 1}});

        assertThat(PlanVerifier.verify(Plans.of(goal, TWO_RACKS, other, 0), TWO_RACKS)
                        .findings())
                .contains(
                        "t-0 does not follow the target: expected replicas [0, 3], found [2, 1]",
                        "t-1 does not follow the target: expected replicas [1, 3], found [3, 1]");
    }

    @Test
    void verifyFindsMissingUnrequestedAndCordonedLogDirMoves() {
        ReplicaMap cluster = withSecondDisk(800, true);
        ReassignmentPlan forged = new ReassignmentPlan(
                "",
                request(intoLogDir(0, "/b"), intoLogDir(1, "/a")).build(),
                cluster,
                cluster,
                new ReassignmentPlan.Explanation(
                        new MovementBound(0, 0, 0, 0, MovementBound.Proof.FORCED, List.of()),
                        List.of(),
                        List.of(new LogDirMove("t", 0, 0, "/b"), new LogDirMove("t", 2, 1, "/a")),
                        List.of(),
                        List.of(),
                        Optional.empty()));

        assertThat(PlanVerifier.verify(forged, cluster).findings())
                .satisfiesExactly(
                        finding -> assertThat(finding).endsWith("is cordoned."),
                        finding -> assertThat(finding).endsWith("has no such move."),
                        finding -> assertThat(finding).endsWith("does not name this log dir."));
    }

    /** Broker 0 has partition 0 in /a and partition 1 in /b, and broker 1 has partition 2. Each is a tenth of a disk. */
    private static ReplicaMap withSecondDisk(long freeGib, boolean cordoned) {
        OptionalLong total = OptionalLong.of(1000 * GIB);
        List<LogDirRoom> dirs = List.of(
                new LogDirRoom("/a", OptionalLong.of(800 * GIB), false, total),
                new LogDirRoom("/b", OptionalLong.of(freeGib * GIB), cordoned, total));
        return new ReplicaMapBuilder(List.of(
                        new PlacementBroker(0, null, PlacementBroker.Status.AVAILABLE, 1, dirs),
                        PlacementBroker.available(1, null)))
                .topic("t", Uuid.ZERO_UUID, 1)
                .partition(100 * GIB, 0)
                .logDir(0, 0)
                .partition(100 * GIB, 0)
                .logDir(0, 1)
                .partition(100 * GIB, 1)
                .build();
    }

    private static TargetReplicas intoLogDir(int partition, String logDir) {
        return new TargetReplicas("t", partition, List.of(0), List.of(logDir));
    }

    private static ReassignmentRequest.Builder request(TargetReplicas... placements) {
        return ReassignmentRequest.builder(ReassignmentGoal.explicitTarget(placements));
    }

    /** Plans, and requires that {@code verify} accepts the plan, even if it is refused. */
    private static ReassignmentPlan plan(ReplicaMap cluster, ReassignmentRequest.Builder request) {
        ReassignmentPlan plan = ReassignmentPlanner.plan("", cluster, request.build());
        assertThat(PlanVerifier.verify(plan, cluster).findings()).isEmpty();
        return plan;
    }

    private static String warnings(ReassignmentPlan plan, PlanWarning.Kind kind) {
        return String.join(
                " ",
                plan.warnings().stream()
                        .filter(warning -> warning.kind() == kind)
                        .map(PlanWarning::text)
                        .toList());
    }
}
