// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.migration.MigrationAccess;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationSigns;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A rollback gives up the quorum only if every broker can do without it, and then the quorum cannot return. */
class MigrationFailbackTest {
    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedMigration migration = operator.migration;
    private final SimulatedLifecycle hosts = migration.simulation.lifecycle();

    @ParameterizedTest
    @EnumSource(names = {"MIGRATION", "CONTROLLER"})
    void controllersThatReturnAfterADeletionInZooKeeperDoNotTakeOver(Place deleted) {
        crashAfterDeleting(deleted);

        rebootControllerHosts(operator);

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    @Tag("sweep")
    void controllersMayReturnWhereverTheRollbackIsKilled() {
        for (int record = 1; record < 500; record++) {
            MigrationOperator killed = new MigrationOperator();
            killed.run(Mode.ROLL, Outcome.ROLLED);
            UpgradeJournal journal = killed.journal;
            KillingJournal killing = new KillingJournal(journal, record, KillingJournal.Moment.AFTER);
            killed.journal = killing;
            Throwable failure = catchThrowable(() -> killed.run(killed.migration.plan(), Mode.ROLL_BACK));
            if (killing.hasSurvived()) {
                assertThat(failure).isNull();
                return;
            }
            killed.journal = journal;

            rebootControllerHosts(killed);

            killed.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
            killed.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
        }
        throw new AssertionError("The rollback has more than 500 records");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theZnodeThatAnEarlierReleaseLeftIsDeletedBeforeAnyNodeIsTouched(boolean isAbandoned) {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.access = migration.access(deletingWith(place -> {
            if (place == Place.CONTROLLER) {
                migration.delete(place);
            }
        }));
        operator.crash(Mode.ROLL_BACK, "start 2", 2);
        operator.cluster.sleep(Duration.ofMinutes(1));
        assertThat(migration.isQuorumInCharge()).isFalse();
        assertThat(migration.read(Place.MIGRATION)).isPresent();
        if (isAbandoned) {
            assertThat(operator.coordinator().abandon("enough")).isPresent();
        }
        operator.access = migration.access();
        operator.afterCall = call -> assertThat(migration.read(Place.MIGRATION)).isEmpty();

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
    }

    @Test
    void aStartAfterAFailbackThatWasAbandonedBeforeItsElectionRestartsNoBroker() {
        crashAfterDeleting(Place.MIGRATION);

        abandonAndRequireRollbackBeforeStart();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theEpochsAreAlignedAfterAFailbackThatWasAbandonedAfterItsElection(boolean isStartTried) {
        migration.epochGap = 20;
        crashAfterDeleting(Place.CONTROLLER);
        operator.cluster.sleep(Duration.ofMinutes(1));
        assertThat(operator.coordinator().abandon("enough")).isPresent();
        if (isStartTried) {
            operator.run(Mode.ROLL, Outcome.BLOCKED);
        }

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAbandonedFailbackIsNotRepeatedOnceTheBrokersWereRestoredByHand(boolean isMigratedAgain) {
        Map<Integer, Map<String, String>> files = new HashMap<>();
        migration.brokers().forEach(node -> files.put(node, Map.copyOf(operator.cluster.node(node).files)));
        crashAfterDeleting(Place.CONTROLLER);
        assertThat(operator.coordinator().abandon("enough")).isPresent();
        files.forEach(this::restartByHand);
        Optional<String> epoch = migration.read(Place.CONTROLLER_EPOCH);

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        if (isMigratedAgain) {
            operator.crash(Mode.ROLL, "start 2", 1);
            operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        }

        assertThat(migration.read(Place.CONTROLLER_EPOCH)).as("no election").isEqualTo(epoch);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAbandonedFailbackIsNotRepeatedInALaterMigrationWhoseControllersWereStartedByHand(boolean isRolledBack) {
        Map<Integer, Map<String, String>> files = new HashMap<>();
        migration.brokers().forEach(node -> files.put(node, Map.copyOf(operator.cluster.node(node).files)));
        crashAfterDeleting(Place.CONTROLLER);
        assertThat(operator.coordinator().abandon("enough")).isPresent();
        Map<String, String> migrationFile = Map.copyOf(operator.cluster.node(2).files);
        SimulatedMigration.CONTROLLERS.forEach(node -> files.put(node, Map.copyOf(operator.cluster.node(node).files)));
        migration.brokers().forEach(node -> restartByHand(node, Objects.requireNonNull(files.get(node))));
        if (isRolledBack) {
            operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        }
        for (int node : SimulatedMigration.CONTROLLERS) {
            operator.cluster.node(node).hasCopy = false;
            restartByHand(node, Objects.requireNonNull(files.get(node)));
        }
        if (isRolledBack) {
            restartByHand(2, migrationFile);
        } else {
            operator.crash(Mode.ROLL, "start 2", 1);
            operator.cluster.sleep(Duration.ofMinutes(1));
        }
        Optional<String> epoch = migration.read(Place.CONTROLLER_EPOCH);

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        assertThat(migration.read(Place.CONTROLLER_EPOCH)).as("no election").isEqualTo(epoch);
    }

    @Test
    void aStartAfterAnAbandonedReturnToZooKeeperModeRestartsNoBroker() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.crash(Mode.ROLL_BACK, "start 2", 2);
        operator.access = new MigrationAccess(
                this::signsWithStateMetric, operator.access.quorum(), migration, operator.access.details());

        abandonAndRequireRollbackBeforeStart();
    }

    @ParameterizedTest
    @EnumSource(names = {"FINALIZE", "ROLL_BACK"})
    void aDiskThatWasFormattedForKraftIsRefusedWhileBothDirectionsAreOpen(Mode next) {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        hosts.storageVersion = node -> Optional.of(node == 2 ? 1 : 0);

        assertThat(RunProblem.sentencesOf(
                        operator.run(Mode.ROLL_BACK, Outcome.BLOCKED).problems()))
                .singleElement()
                .asString()
                .contains("broker 2 has a log directory that was formatted for KRaft", "broker.id=2");
        assertThat(operator.calls).isEmpty();

        if (next == Mode.ROLL_BACK) {
            hosts.storageVersion = node -> Optional.of(0);
        }
        operator.run(next, next == Mode.FINALIZE ? Outcome.FINISHED : Outcome.ROLLED_BACK);
    }

    @Test
    void aFailbackThatHasBegunIsCompletedBeforeADiskIsRefused() {
        crashAfterDeleting(Place.MIGRATION);
        hosts.storageVersion = node -> Optional.of(node == 2 ? 1 : 0);

        assertThat(operator.run(Mode.ROLL_BACK, Outcome.BLOCKED).describe()).contains("formatted for KRaft");

        assertThat(migration.hasController()).isTrue();
        assertThat(operator.stops()).isEmpty();
    }

    @Test
    void storageThatTheLifecycleDoesNotReportOnlyCausesAWarning() {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        hosts.storageVersion = node -> Optional.empty();

        UpgradeResult result = operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        assertThat(result.warnings())
                .filteredOn(warning -> warning.contains("Could not check the storage of brokers [1, 2, 3]"))
                .hasSize(1);
        assertThat(result.unverified())
                .filteredOn(problem -> problem.message().contains("Could not check the storage of brokers [1, 2, 3]"))
                .map(Problem::kind)
                .containsExactly(Problem.Kind.UNSUPPORTED);
    }

    private void restartByHand(int node, Map<String, String> file) {
        operator.cluster.node(node).files.clear();
        operator.cluster.node(node).files.putAll(file);
        operator.cluster.node(node).start(operator.cluster.nanos());
        operator.cluster.sleep(Duration.ofMinutes(1));
    }

    private void abandonAndRequireRollbackBeforeStart() {
        operator.cluster.sleep(Duration.ofMinutes(1));
        assertThat(operator.coordinator().abandon("enough")).isPresent();

        assertThat(operator.run(Mode.ROLL, Outcome.BLOCKED).describe()).contains("an earlier attempt", "rollBack");
        assertThat(operator.stops()).isEmpty();

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.assertBrokersRunIn(BrokerMode.KRAFT);
    }

    private MigrationSigns signsWithStateMetric(Set<Integer> brokers) {
        MigrationSigns signs = migration.signs(brokers);
        // Kafka's ZkMigrationState: 1 is MIGRATION, and 2 is PRE_MIGRATION.
        OptionalInt state = OptionalInt.of(signs.copied().orElseThrow() ? 1 : 2);
        return new MigrationSigns(signs.brokers(), signs.controllers(), state, Optional.empty(), signs.unseen());
    }

    private void crashAfterDeleting(Place last) {
        operator.run(Mode.ROLL, Outcome.ROLLED);
        operator.access = migration.access(deletingWith(place -> {
            migration.delete(place);
            if (place == last) {
                throw new KillingJournal.Killed();
            }
        }));
        assertThatThrownBy(() -> operator.run(migration.plan(), Mode.ROLL_BACK))
                .hasCauseInstanceOf(KillingJournal.Killed.class);
        operator.access = migration.access();
    }

    private ZooKeeperNodes deletingWith(Consumer<Place> deletion) {
        return (ZooKeeperNodes) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ZooKeeperNodes.class}, (self, method, arguments) -> {
                    if (!method.getName().equals("delete")) {
                        return method.invoke(migration, arguments);
                    }
                    deletion.accept((Place) arguments[0]);
                    return null;
                });
    }

    /** Lets the brokers hold a pending election first. A wiped controller does not start. */
    private static void rebootControllerHosts(MigrationOperator operator) {
        operator.cluster.sleep(Duration.ofSeconds(1));
        SimulatedMigration.CONTROLLERS.stream()
                .map(operator.cluster::node)
                .filter(node -> !node.running && node.hasCopy)
                .forEach(node -> node.start(operator.cluster.nanos()));
        operator.cluster.sleep(Duration.ofMinutes(1));
    }
}
