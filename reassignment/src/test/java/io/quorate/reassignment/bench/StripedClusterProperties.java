// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.reassignment.bench.StripedCluster.Shape;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.internal.verify.PlanVerifier;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Assume;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;

/** What plans do to clusters that Kafka laid out. {@link ShapeBenchmark} measures large ones, and CPU time. */
class StripedClusterProperties {
    @Property(tries = 60, shrinking = ShrinkingMode.OFF)
    void aPlanDoesNoHarm(@ForAll Shape shape, @ForAll long seed, @ForAll boolean rates, @ForAll boolean adds) {
        StripedCluster cluster = cluster(shape, seed, adds ? 3 : 0);
        StripedScore score = first(cluster, rates);

        assertThat(score.busiest()).isLessThanOrEqualTo(1.05);
        assertThat(score.fullest()).isLessThanOrEqualTo(1.05);
        assertThat(score.racksLost()).isZero();
    }

    @Property(tries = 40, shrinking = ShrinkingMode.OFF)
    void theFullestDiskGetsNoFuller(@ForAll("severalDisks") Shape shape, @ForAll long seed, @ForAll boolean adds) {
        StripedCluster cluster = cluster(shape, seed, adds ? 3 : 0);
        ReassignmentPlan plan = cluster.plan(cluster.replicas, goal(cluster), false);

        assertThat(StripedScore.of(cluster, cluster.replicas, plan).fullestDisk())
                .isLessThanOrEqualTo(1.05);
    }

    @Provide
    Arbitrary<Shape> severalDisks() {
        return Arbitraries.of(Shape.MANY_DISKS, Shape.UNEQUAL_DISKS_IN_A_BROKER, Shape.EVENED_DISKS);
    }

    @Example
    void newBrokersGetTheirShareBesideAGiantTopicOfSmallPartitions() {
        assertThat(first(new StripedCluster(Shape.GIANT_TOPIC, 99, 12, 6000, 4332), false)
                        .newBrokersOff())
                .isLessThanOrEqualTo(0.15);
    }

    @Property(tries = 30, shrinking = ShrinkingMode.OFF)
    void aDecommissionSaysWhenDisksGetNearlyFull(@ForAll Shape shape, @ForAll long seed, @ForAll boolean rates) {
        StripedCluster cluster = cluster(shape, seed, 0);
        Assume.that(cluster.brokers >= 9);
        ReassignmentPlan plan = cluster.plan(cluster.replicas, ReassignmentGoal.decommission(0), rates);
        StripedScore score = StripedScore.of(cluster, cluster.replicas, plan);

        assertThat(score.after()).noneMatch(replicas -> replicas.contains(0));
        assertThat(score.racksLost()).isZero();
        assertThat(plan.warnings().stream().anyMatch(warning -> warning.kind() == PlanWarning.Kind.SIZES))
                .isEqualTo(cluster.fullestDisk(score.after(), plan.logDirMoves()) > 0.85);
    }

    @Property(tries = 40, shrinking = ShrinkingMode.OFF)
    void newBrokersGetTheirShare(@ForAll Shape shape, @ForAll long seed, @ForAll boolean rates) {
        StripedCluster cluster = cluster(shape, seed, 3);
        double off = first(cluster, rates).newBrokersOff();

        if (shape == Shape.EVENED_DISKS && off > 0.15) {
            assertThat(cluster.plan(cluster.replicas, goal(cluster), rates).describe())
                    .contains("their share", "disk space");
        } else {
            assertThat(off).isLessThanOrEqualTo(0.15);
        }
    }

    @Property(tries = 40, shrinking = ShrinkingMode.OFF)
    void copyingBuysBalance(@ForAll Shape shape, @ForAll long seed, @ForAll boolean rates, @ForAll boolean adds) {
        StripedCluster cluster = cluster(shape, seed, adds ? 3 : 0);
        StripedScore first = first(cluster, rates);
        // There the first plan says that disk space keeps new brokers below their share, and the next one may find
        // more.
        Assume.that(shape != Shape.EVENED_DISKS || first.newBrokersOff() <= 0.15);
        ReassignmentPlan again = cluster.plan(first.after(), goal(cluster), rates);

        assertThat(first.wasEven() ? first.percentCopied() : 0).isLessThanOrEqualTo(2);
        assertThat(StripedScore.of(cluster, first.after(), again).percentCopied())
                .isLessThanOrEqualTo(0.5);
    }

    @Example
    void spreadingTopicsLeavesNoUnevenDisksForASecondPlan() {
        copyingBuysBalance(Shape.NO_RACKS, 6543453506093667665L, false, false);
    }

    /** With 40 or more partitions a broker, their sizes allow a share. */
    private static StripedCluster cluster(Shape shape, long seed, int added) {
        Random random = new Random(seed);
        int brokers = 3 + 3 * random.nextInt(8);
        return new StripedCluster(shape, brokers, added, (brokers + added) * (40 + random.nextInt(40)), seed);
    }

    private static ReassignmentGoal goal(StripedCluster cluster) {
        return cluster.added > 0 ? cluster.addBrokers() : ReassignmentGoal.rebalance();
    }

    private static StripedScore first(StripedCluster cluster, boolean rates) {
        ReassignmentPlan plan = cluster.plan(cluster.replicas, goal(cluster), rates);
        assertThat(plan.problems()).isEmpty();
        assertThat(PlanVerifier.verify(plan, plan.before()).findings()).isEmpty();
        return StripedScore.of(cluster, cluster.replicas, plan);
    }
}
