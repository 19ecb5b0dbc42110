// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.upgrade.internal.migration.MigrationJournal;
import io.quorate.upgrade.internal.run.ControllerProbe;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.MemoryUpgradeJournal;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A rollback in the situations in which it is needed most. */
class MigrationRollbackTest {
    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedCluster cluster = operator.cluster;

    @Test
    void restartsOnlyTheBrokerThatWasBeingRestarted() {
        operator.crash(Mode.ROLL, "stop 1", 1);

        UpgradeResult back = operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        assertThat(operator.stops()).containsOnly("stop 4", "stop 5", "stop 6");
        assertThat(back.warnings()).isEmpty();
        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    void takesNoFurtherBrokerIntoKraftMode() {
        operator.crash(Mode.ROLL, "applyConfig 1", 2);
        operator.afterCall = call ->
                assertThat(Stream.of(1, 2, 3).map(operator.migration::mode)).doesNotContain(BrokerMode.KRAFT);

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    void restartsABrokerThatHangsInItsNewMode() {
        operator.afterCall = call -> {
            if (call.equals("start 2") && operator.migration.mode(2) == BrokerMode.KRAFT) {
                cluster.node(2).startedAt = Long.MAX_VALUE / 2;
            }
        };
        operator.run(Mode.ROLL, Outcome.BLOCKED);

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    void stoppedControllersAreNotFinalizedAndAreStartedForTheRollback() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.stopControllers();

        operator.run(Mode.FINALIZE, Outcome.BLOCKED);
        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    void noKraftBrokerIsStoppedWithoutAQuorum() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.stopControllers();
        operator.afterCall = call -> operator.stopControllers();

        assertThat(operator.run(Mode.ROLL_BACK, Outcome.BLOCKED).describe()).contains("the phase is unknown");
        assertThat(operator.stops()).isEmpty();
    }

    @Test
    void controllersWithEmptyStorageAreNotStarted() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.stopControllers();
        SimulatedMigration.CONTROLLERS.forEach(operator.migration.simulation.lifecycle()::loseStorage);

        assertThat(operator.run(Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("If the controllers are lost", "Controller 4 was not started");
        assertThat(operator.calls).isEmpty();
    }

    @Test
    void lostControllersAreNamedAlsoIfAKraftBrokerCannotStartWithoutThem() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.stopControllers();
        SimulatedMigration.CONTROLLERS.forEach(operator.migration.simulation.lifecycle()::loseStorage);
        cluster.node(2).start(cluster.nanos());

        assertThat(operator.run(Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("broker 2 does not report its mode", "If the controllers are lost");
    }

    @Test
    void controllersOnUnreachableHostsAreNotTakenForStopped() {
        operator.crash(Mode.ROLL, "start 1", 1);
        operator.migration.simulation.lifecycle().unreachable.addAll(SimulatedMigration.CONTROLLERS);

        assertThat(operator.run(Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("could form a quorum", "If the controllers are lost");
    }

    @Test
    void waitsForControllersThatStopSlowly() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.migration.simulation.lifecycle().shutdown = Duration.ofSeconds(330);

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void saysThatAControllerWhichDoesNotStopMayLeaveTheClusterWithoutOne() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.afterCall = call -> {
            if (isHandover(call)) {
                operator.migration.simulation.lifecycle().shutdown = Duration.ofHours(1);
            }
        };

        assertThat(operator.run(Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("Controller 5 did not stop", "may have no controller");
    }

    @Test
    void brokersInMigrationModeFailBackWithoutAQuorum() {
        operator.crash(Mode.ROLL, "start 3", 1);
        cluster.sleep(Duration.ofMinutes(1));
        operator.stopControllers();
        operator.afterCall = call -> operator.stopControllers();

        UpgradeResult back = operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        assertThat(back.describe()).contains("The quorum is down");
        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutAQuorumATopicThatZooKeeperLacksNeedsConsentOrTheControllers(boolean isAccepted) {
        operator.crash(Mode.ROLL, "start 3", 1);
        cluster.sleep(Duration.ofMinutes(1));
        operator.migration.outdated.put("/brokers/topics/t1", Optional.empty());
        operator.migration.outdated.put("/config/topics/t1", Optional.empty());
        operator.stopControllers();
        operator.afterCall = call -> operator.stopControllers();

        assertThat(operator.run(Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("Topic t1 is missing in ZooKeeper", "PreflightCheck.DATA_LOSS");
        assertThat(operator.migration.isQuorumInCharge()).isTrue();

        MigrationRequest.Builder request = operator.migration.request();
        if (isAccepted) {
            request.override(PreflightCheck.DATA_LOSS, "t1 can be produced again");
        } else {
            SimulatedMigration.CONTROLLERS.forEach(node -> cluster.node(node).start(cluster.nanos()));
            operator.afterCall = call -> operator.migration.outdated.clear();
        }
        operator.run(operator.migration.plan(request), Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    void anAbortWaitsUntilABrokerIsTheController() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.afterCall = call -> {
            if (isHandover(call)) {
                operator.execution.join().abort();
            }
        };

        operator.run(Mode.ROLL_BACK, Outcome.ABORTED);

        assertThat(operator.migration.read(Place.CONTROLLER)).contains("{\"brokerid\":1}");
        assertThat(cluster.partitions).allMatch(partition -> partition.epochs.isAligned());
        assertThatThrownBy(() -> operator.run(Mode.ROLL, Outcome.ROLLED)).hasMessageContaining("Call rollBack");
        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void aBrokerThatCannotExpandAnIsrRestartsFirst() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        failIsrProbeOfBroker3();

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        assertThat(operator.stops()).endsWith("stop 3", "stop 2", "stop 1");
    }

    @Test
    void thatBrokerAlsoRestartsFirstAfterTheRunWasAbandonedButNotInALaterMigration() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        failIsrProbeOfBroker3();
        operator.migration.simulation.lifecycle().storageVersion =
                node -> Optional.of(operator.migration.isQuorumInCharge() ? 0 : 1);
        operator.run(Mode.ROLL_BACK, Outcome.BLOCKED);
        assertThat(operator.coordinator().abandon("enough")).isPresent();
        operator.migration.simulation.lifecycle().storageVersion = node -> Optional.of(0);
        operator.settings = builder -> builder;

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        assertThat(operator.stops()).startsWith("stop 3", "stop 2", "stop 1");

        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        assertThat(operator.stops()).endsWith("stop 2", "stop 3", "stop 1");
    }

    private void failIsrProbeOfBroker3() {
        ClusterState healthy = cluster.observe();
        Topic probe = Topic.builder(ControllerProbe.TOPIC)
                .partition(Partition.builder(0)
                        .leader(3)
                        .replicas(List.of(3, 1))
                        .isr(List.of(3))
                        .build())
                .build();
        operator.settings = builder -> builder.listener(event -> {
            if (event.describe().contains("has accepted the partition epoch")) {
                cluster.stale = Optional.of(healthy.toBuilder()
                        .topics(Observed.present(Map.of(probe.name(), probe)))
                        .build());
            } else if (event.describe().contains("restart first")) {
                cluster.stale = Optional.empty();
            }
        });
    }

    @Test
    void aBrokerAddedInKraftModeIsRefusedUntilItIsRemoved() {
        MigrationPlan plan = operator.migration.plan();
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        cluster.add(NodeRole.BROKER, Optional.empty(), Simulation.OLD).loaded.put("process.roles", "broker");

        assertThat(operator.run(plan, Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("broker 7 was added in KRaft mode");
        assertThat(operator.calls).isEmpty();

        cluster.nodes.remove(7);
        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void aBrokerAddedAfterThePlanIsMigratedAndRolledBack() {
        MigrationPlan plan = operator.migration.plan();
        cluster.add(NodeRole.BROKER, Optional.empty(), Simulation.OLD);

        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        assertThat(operator.migration.mode(7)).isEqualTo(BrokerMode.KRAFT);
        operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        assertThat(operator.migration.mode(7)).isEqualTo(BrokerMode.ZOOKEEPER);
    }

    @Test
    void withoutSavedFilesZooKeeperConnectComesFromAControllerOrNothingIsStopped() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.journal = new MemoryUpgradeJournal();

        assertThat(operator.run(Mode.ROLL_BACK, Outcome.BLOCKED).describe()).contains("zookeeper.connect");
        assertThat(operator.calls).isEmpty();

        operator.access = operator.migration.accessWithDetails();
        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        assertThat(cluster.node(1).loaded).containsEntry("zookeeper.connect", "zk");
    }

    @Test
    void unreadablePartitionStatesAreRefusedBeforeTheFirstStopAndTheMigrationCanStillBeFinalized() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.migration.showsPartitionStates = false;

        assertThat(operator.run(Mode.ROLL_BACK, Outcome.BLOCKED).describe()).contains("need -i");
        assertThat(operator.calls).isEmpty();
        operator.run(Mode.FINALIZE, Outcome.FINISHED);
    }

    @Test
    void aBrokerThatCannotStartInMigrationModeReturnsToKraftMode() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.breakStart(2, settings -> settings.containsKey("zookeeper.connect"));

        operator.run(Mode.ROLL_BACK, Outcome.BLOCKED);

        assertThat(cluster.node(2).running).isTrue();
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.assertBrokersRunIn(BrokerMode.KRAFT);
    }

    @Test
    void anOldPlanDoesNotRollBackAFinalizedMigration() {
        MigrationPlan plan = operator.migration.plan();
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        operator.run(plan, Mode.FINALIZE, Outcome.FINISHED);

        assertThat(operator.run(plan, Mode.ROLL_BACK, Outcome.BLOCKED).describe())
                .contains("is finalized");
        assertThat(operator.calls).isEmpty();
    }

    /** The earlier stops of a controller are those of the sync. */
    private boolean isHandover(String call) {
        return call.equals("stop 4")
                && new MigrationJournal(new RunJournal(operator.journal.read(SimulatedCluster.ID), cluster))
                        .isInFailback();
    }
}
