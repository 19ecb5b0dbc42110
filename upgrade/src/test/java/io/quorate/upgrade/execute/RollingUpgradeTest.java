// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.error.RefusedException;
import io.quorate.upgrade.journal.JournalOwnershipException;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.Parallelism;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RollingUpgradeTest {
    private static final List<KafkaVersion> ALL_NEW = List.of(Simulation.NEW, Simulation.NEW, Simulation.NEW);
    private static final List<KafkaVersion> ALL_OLD = List.of(Simulation.OLD, Simulation.OLD, Simulation.OLD);

    @Test
    void rollsAndFinalizesOnRequestOnly() {
        Simulation simulation = Simulation.small();
        UpgradePlan plan = simulation.plan();

        UpgradeResult rolled = simulation.run(coordinator -> coordinator.start(plan));

        assertThat(rolled.outcome()).as(rolled.describe()).isEqualTo(Outcome.ROLLED);
        assertThat(runs(simulation)).isEqualTo(ALL_NEW);
        assertThat(simulation.cluster().features).containsEntry("metadata.version", 21);
        assertThat(rolled.timings()).hasSize(3);

        UpgradeResult finalized = simulation.run(coordinator -> coordinator.finalizeUpgrade(plan));

        assertThat(finalized.outcome()).as(finalized.describe()).isEqualTo(Outcome.FINISHED);
        assertThat(simulation.cluster().features)
                .containsEntry("metadata.version", 30)
                .doesNotContainKey("kraft.version");
        assertThat(simulation.cluster().violations).isEmpty();
        assertThat(simulation.cluster().rounds).hasSize(3);
    }

    @Test
    void goesBackBeforeThePointOfNoReturnAndIsRefusedAfterIt() {
        Simulation simulation = Simulation.small();
        UpgradePlan plan = simulation.plan();
        simulation.run(coordinator -> coordinator.start(plan));

        UpgradeResult back = simulation.run(coordinator -> coordinator.rollBack(plan));

        assertThat(back.outcome()).as(back.describe()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(runs(simulation)).isEqualTo(ALL_OLD);

        UpgradePlan again = simulation.plan();
        simulation.run(coordinator -> coordinator.start(again));
        simulation.run(coordinator -> coordinator.finalizeUpgrade(again));
        assertThatThrownBy(() -> simulation.coordinator().build().rollBack(again))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("metadata.version");
        assertThat(simulation.cluster().violations).isEmpty();
    }

    @Test
    void putsTheOldReleaseBackOnTheFirstNodeThatCannotRunTheNewOne() {
        Simulation simulation = Simulation.small();
        UpgradePlan plan = simulation.plan();
        simulation.lifecycle().broken.addAll(List.of(1, 2, 3));

        UpgradeResult blocked = simulation.run(coordinator -> coordinator.start(plan));

        assertThat(blocked.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(blocked.describe())
                .contains("exited unexpectedly")
                .contains("Its log says: Exiting Kafka due to fatal exception: ConfigException: too new.")
                .contains("runs 3.9.2 again");
        assertThat(runs(simulation)).isEqualTo(ALL_OLD);
        assertThat(simulation.cluster().rounds).hasSize(1);

        simulation.lifecycle().broken.clear();
        assertThat(simulation.run(coordinator -> coordinator.start(plan)).outcome())
                .isEqualTo(Outcome.ROLLED);
        assertThat(runs(simulation)).isEqualTo(ALL_NEW);
    }

    @Test
    void startsANodeAsItIsWhenNothingCanBeInstalledOnIt() {
        Simulation simulation = Simulation.small();
        UpgradePlan plan = simulation.plan();
        simulation.lifecycle().full.addAll(List.of(1, 2, 3));

        UpgradeResult blocked = simulation.run(coordinator -> coordinator.start(plan));

        assertThat(blocked.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(blocked.describe()).contains("the disk is full");
        assertThat(simulation.cluster().nodes.values()).allMatch(node -> node.running);
    }

    @Test
    void refusesASecondCoordinator() {
        Simulation simulation = Simulation.small();
        UpgradePlan plan = simulation.plan();
        try (UpgradeJournalSession other = simulation.journal().open(SimulatedCluster.ID)) {
            assertThat(other.token()).isPositive();
            assertThatThrownBy(() -> simulation.coordinator().build().start(plan))
                    .isInstanceOf(JournalOwnershipException.class);
        }
        assertThat(simulation.cluster().rounds).isEmpty();
    }

    @Test
    void finalizesNothingWhileOneControllerIsNotProven() {
        Simulation simulation = Simulation.small();
        UpgradePlan plan = simulation.plan();
        simulation.run(coordinator -> coordinator.start(plan));
        simulation.cluster().node(2).runs = Simulation.OLD;

        UpgradeResult blocked = simulation.run(coordinator -> coordinator.finalizeUpgrade(plan));

        assertThat(blocked.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(blocked.describe()).contains("Node 2").contains("3.9");
        assertThat(simulation.cluster().features).containsEntry("metadata.version", 21);
    }

    @Test
    void blocksInsteadOfForcingWhenAPartitionStaysOutOfSync() {
        Simulation simulation = Simulation.small();
        UpgradePlan plan = simulation.plan();
        simulation.cluster().partitions.getFirst().lagging.put(3, Long.MAX_VALUE);
        simulation.cluster().settle();

        UpgradeResult blocked = simulation.run(coordinator -> coordinator.start(plan));

        assertThat(blocked.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(blocked.describe()).contains("t0-0").contains("min.insync.replicas=2");
        assertThat(simulation.cluster().violations).isEmpty();
    }

    @Test
    void stopsNothingWhileTheQuorumElectsAgainAndAgain() {
        Simulation simulation = Simulation.of(Simulation.combined(cluster -> cluster.epoch++));
        UpgradePlan plan = simulation.plan();

        UpgradeResult blocked = simulation.run(coordinator -> coordinator.start(plan));

        assertThat(blocked.outcome()).as(blocked.describe()).isEqualTo(Outcome.BLOCKED);
        assertThat(blocked.describe()).contains("changed between polls");
        assertThat(simulation.cluster().rounds).isEmpty();
    }

    @Test
    void doesNotWaitForLeadersThatBrokersCannotBeAskedFor() {
        Simulation simulation = Simulation.small();
        UpgradePlan plan = simulation.plan();
        simulation.cluster().electionError = Optional.of(new UnsupportedVersionException("too old"));

        UpgradeResult rolled = simulation.run(coordinator -> coordinator.start(plan));

        assertThat(rolled.outcome()).as(rolled.describe()).isEqualTo(Outcome.ROLLED);
        assertThat(rolled.warnings()).singleElement().asString().contains("before 2.4");
        assertThat(rolled.timings())
                .allSatisfy(timing -> assertThat(timing.settle()).isLessThan(Duration.ofSeconds(30)));
    }

    @Test
    void reportsWhyTheElectionOfAPartitionFailed() {
        Simulation simulation = Simulation.small();
        simulation.cluster().electionError = Optional.of(new PreferredLeaderNotAvailableException("not alive"));

        UpgradeResult rolled = simulation.run(coordinator -> coordinator.start(simulation.plan()));

        assertThat(rolled.isSuccess()).isTrue();
        assertThat(rolled.warnings().getFirst()).contains("t1-0", "PreferredLeaderNotAvailableException: not alive");
    }

    @Test
    void doesNotTakeMissingReplicaListsForZeroReplicas() {
        Simulation simulation = Simulation.small();
        Topic topic = Topic.builder("t0")
                .partition(Partition.builder(0)
                        .leader(1)
                        .replicas(List.of())
                        .isr(List.of())
                        .build())
                .build();
        simulation.cluster().stale = Optional.of(simulation.cluster().observe().toBuilder()
                .topics(Observed.present(Map.of("t0", topic)))
                .build());

        UpgradePlan plan =
                UpgradePlanner.targeting(UpgradeRequest.restart().build()).plan(simulation.survey());

        assertThat(plan.isExecutable()).isFalse();
        assertThat(plan.describe()).contains("replicas of t0 are unknown").doesNotContain("0 replicas");
    }

    @Test
    @Tag("sweep")
    void takesThirtyBrokersInThreeRacksInThreeRounds() {
        SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Weather.CALM);
        for (int i = 0; i < 30; i++) {
            cluster.add(NodeRole.BROKER, Optional.of("rack" + i % 3), Simulation.OLD);
        }
        for (int i = 0; i < 3; i++) {
            cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);
        }
        for (int i = 0; i < 300; i++) {
            cluster.addPartition(List.of(1 + i % 30, 1 + (i + 1) % 30, 1 + (i + 2 + 3 * (i % 7)) % 30));
        }
        cluster.settle();
        Simulation simulation = Simulation.of(cluster);
        UpgradePlan plan = simulation.plan(request ->
                request.parallelism(Parallelism.withinOneRack(10)).canaryRule(UpgradeRequest.CanaryRule.NONE));

        UpgradeResult rolled = simulation.run(coordinator -> coordinator.start(plan));

        assertThat(rolled.outcome()).as(rolled.describe()).isEqualTo(Outcome.ROLLED);
        assertThat(cluster.violations).isEmpty();
        assertThat(plan.rounds().predicted()).isEqualTo(3);
        // Three controllers one by one, then three racks.
        assertThat(cluster.rounds.subList(3, cluster.rounds.size()))
                .extracting(java.util.Set::size)
                .containsExactly(10, 10, 10);
    }

    private static List<KafkaVersion> runs(Simulation simulation) {
        return simulation.cluster().nodes.values().stream()
                .map(node -> node.runs)
                .toList();
    }
}
