// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.RefusedException;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.ChangeObstacles;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A finalization closes the way back only if it may have changed a node's settings. */
class FailedFinalizationTest {
    private static final String PROTOCOL = "inter.broker.protocol.version";
    private static final String INTERVAL = "metadata.log.max.snapshot.interval.ms";

    /** How a write of settings fails. Only the first is proven to change nothing. */
    enum Fault {
        REFUSED,
        REFUSED_AND_UNREADABLE,
        REFUSED_AT_THE_SECOND_NODE,
        WRITTEN,
        REPLY_LOST,
        UNKNOWN_CAUSE,
        NO_CAUSE
    }

    private Simulation simulation = Simulation.withZooKeeper(SimulatedCluster.Weather.CALM);

    @ParameterizedTest
    @EnumSource(SwapOrder.class)
    void anUpgradeWhoseFirstWriteWasRefusedIsRolledBack(SwapOrder order) {
        simulation = simulation.with(order);
        UpgradePlan plan = upgrade();
        assertThat(finalizeWith(plan, failing(simulation, Fault.REFUSED)).outcome())
                .isEqualTo(Outcome.BLOCKED);
        assertThat(finalizeWith(plan, failing(simulation, Fault.REFUSED)).outcome())
                .isEqualTo(Outcome.BLOCKED);

        simulation.rollBack(plan).requireSuccess();

        assertThat(simulation.cluster().nodes.values())
                .allMatch(node -> node.running && node.runs.equals(KafkaVersion.of("3.5.2")));
        assertThat(simulation.cluster().violations).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = "REFUSED", mode = EnumSource.Mode.EXCLUDE)
    void anUpgradeThatMayHaveChangedCanOnlyBeFinalized(Fault fault) {
        UpgradePlan plan = upgrade();
        assertThat(finalizeWith(plan, failing(simulation, fault)).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(finalizeWith(plan, failing(simulation, Fault.REFUSED)).outcome())
                .isEqualTo(Outcome.BLOCKED);

        assertThatThrownBy(() -> simulation.rollBack(plan)).isInstanceOf(RefusedException.class);

        finalizeWith(plan, simulation.lifecycle()).requireSuccess();
        assertThat(simulation.cluster().nodes.values()).noneMatch(node -> node.loaded.containsKey(PROTOCOL));
    }

    @Test
    void aFailedWriteOfAnEarlierReleaseCountsAsAChange() {
        UpgradePlan plan = upgrade();
        Simulation current = simulation;
        simulation = current.with(new FaultyJournal(current.journal()) {
            @Override
            void append(UpgradeJournalSession session, UpgradeRecord record) {
                if (!record.value("action").equals("PROTOCOL_SETTING")) {
                    session.append(record);
                }
            }
        });
        assertThat(finalizeWith(plan, failing(simulation, Fault.REFUSED)).outcome())
                .isEqualTo(Outcome.BLOCKED);

        assertThatThrownBy(() -> current.rollBack(plan)).isInstanceOf(RefusedException.class);
    }

    @Test
    void aSettingThatCannotBeRemovedIsAnObstacleOfThePlanAndStopsNoBroker() {
        UpgradePlan plan = upgrade();
        BrokerLifecycle refusing = replacing(
                simulation,
                "changeObstacles",
                (arguments, original) -> ((Map<?, ?>) arguments[0]).containsValue(ConfigChange.unsetting(PROTOCOL))
                        ? List.of("A script may set it.")
                        : List.of());
        String obstacle = "The finalization must remove " + PROTOCOL + ". A script may set it.";
        simulation.cluster().rounds.clear();

        assertThat(new ChangeObstacles(refusing, plan, plan.nodeIds()).ofAllRolls())
                .containsExactly(obstacle);
        assertThat(RunProblem.sentencesOf(finalizeWith(plan, refusing).problems()))
                .contains(obstacle);

        assertThat(simulation.cluster().rounds).isEmpty();
        simulation.rollBack(plan).requireSuccess();
    }

    @ParameterizedTest
    @EnumSource
    void aMigrationIsRolledBackOnlyIfNoFileCanHaveChanged(Fault fault) {
        MigrationOperator operator = new MigrationOperator();
        MigrationPlan plan = operator.migration.plan();
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        for (Fault next : List.of(fault, Fault.REFUSED)) {
            operator.lifecycle = failing(operator.migration.simulation, next);
            operator.run(plan, Mode.FINALIZE, Outcome.BLOCKED);
            if (fault == Fault.WRITTEN) {
                break; // The controller has restarted without its flag, so the next write is that of another one.
            }
        }
        operator.lifecycle = operator.migration.simulation.lifecycle();

        if (fault == Fault.REFUSED) {
            operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK);
            operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
        } else {
            assertThatThrownBy(() -> operator.run(plan, Mode.ROLL_BACK)).hasMessageContaining("Call finalizeMigration");
            operator.run(plan, Mode.FINALIZE, Outcome.FINISHED);
        }
    }

    private UpgradePlan upgrade() {
        UpgradePlan plan = UpgradePlanner.targeting(
                        Simulation.careless(UpgradeRequest.to(Simulation.OLD)).build())
                .plan(simulation.survey());
        simulation.start(plan).requireSuccess();
        return plan;
    }

    private UpgradeResult finalizeWith(UpgradePlan plan, BrokerLifecycle lifecycle) {
        return RollingUpgradeCoordinator.builder(simulation.cluster(), lifecycle, simulation.journal())
                .time(simulation.cluster())
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build()
                .finalizeUpgrade(plan)
                .await(Duration.ofMinutes(1));
    }

    private static BrokerLifecycle failing(Simulation simulation, Fault fault) {
        simulation.lifecycle().hasTemplates = false;
        int[] writes = {0};
        return replacing(simulation, "applyConfig", (arguments, original) -> {
            simulation.lifecycle().hasTemplates = fault == Fault.REFUSED_AND_UNREADABLE;
            if (fault == Fault.REFUSED_AT_THE_SECOND_NODE && writes[0]++ == 0) {
                original.run();
                return "";
            }
            if (fault == Fault.WRITTEN) {
                original.run();
            }
            throw new LifecycleException(
                    (Integer) arguments[1],
                    "The write failed.",
                    switch (fault) {
                        case REPLY_LOST -> new TimeoutException();
                        case UNKNOWN_CAUSE -> new IllegalStateException("504 Gateway Timeout");
                        case NO_CAUSE -> null;
                        default -> new AccessDeniedException("server.properties");
                    });
        });
    }

    private interface Replacement {
        Object call(Object[] arguments, Runnable original);
    }

    private static BrokerLifecycle replacing(Simulation simulation, String name, Replacement replacement) {
        return (BrokerLifecycle) Proxy.newProxyInstance(
                BrokerLifecycle.class.getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (self, method, arguments) -> {
                    if (method.getName().equals(name)) {
                        return replacement.call(
                                arguments,
                                () -> simulation
                                        .lifecycle()
                                        .applyConfig((Fence) arguments[0], (Integer) arguments[1], (ConfigChange)
                                                arguments[2]));
                    }
                    try {
                        return method.invoke(simulation.lifecycle(), arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
    }

    @Test
    void theFinalizationOfAMigrationKeepsTheOperatorsSnapshotInterval() {
        MigrationOperator operator = new MigrationOperator();
        operator.cluster.node(1).files.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        operator.cluster.node(1).loaded.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
        operator.cluster.node(4).files.put(INTERVAL, "900000");
        MigrationPlan plan = operator.migration.plan();
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
        assertThat(operator.cluster.node(4).loaded).containsEntry(INTERVAL, "60000");
        operator.cluster.node(5).files.put(INTERVAL, "30000");

        operator.run(plan, Mode.FINALIZE, Outcome.FINISHED);

        assertThat(operator.cluster.node(4).loaded).containsEntry(INTERVAL, "900000");
        assertThat(operator.cluster.node(5).loaded).containsEntry(INTERVAL, "30000");
        assertThat(operator.cluster.node(6).loaded).doesNotContainKey(INTERVAL);
    }
}
