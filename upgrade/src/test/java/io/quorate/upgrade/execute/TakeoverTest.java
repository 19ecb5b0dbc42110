// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The quorum has claimed ZooKeeper, and the brokers have not heard from it. */
class TakeoverTest {
    private static final String FAILURE =
            "ERROR [Controller id=4, targetBrokerId=1] Connection to node 1 failed authentication";

    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedCluster cluster = operator.cluster;
    private BooleanSupplier isHeard = () -> cluster.node(4).loaded.containsKey("login");
    private long claimedAt;

    @BeforeEach
    void silenceTheQuorum() {
        operator.settings = builder -> builder.gateTimeout(Duration.ofMinutes(10));
        cluster.details = state -> {
            if (!operator.migration.isQuorumInCharge()) {
                claimedAt = cluster.nanos();
                return state;
            }
            return isHeard.getAsBoolean()
                    ? state
                    : state.reassignments(
                            Observed.unavailable(new Gap("reassignments", Gap.Category.UNREACHABLE, "timed out")));
        };
    }

    @Test
    void aSlowCopyOutlastsTheNodeTimeoutAndUnrelatedErrors() {
        log(FAILURE, "INFO Log4jControllerRegistration", "ERROR Something else");
        isHeard = () -> sinceTheClaim().toMinutes() >= 5;

        operator.run(Mode.ROLL, Outcome.ROLLED);

        operator.assertBrokersRunIn(BrokerMode.KRAFT);
        assertThat(operator.stops()).hasSize(6);
    }

    @Test
    void aLoggedFailureIsNamedWithinAMinuteAndCanBeRolledBack() {
        log(FAILURE);

        assertThat(operator.run(Mode.ROLL, Outcome.BLOCKED).describe())
                .contains("controller 4 says", "failed authentication");
        assertThat(sinceTheClaim()).isLessThan(Duration.ofMinutes(1));

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    void aCorrectionNeedsNoLogAndSurvivesACrash() {
        assertThat(operator.run(Mode.ROLL, Outcome.BLOCKED).describe()).contains("have not heard from them");
        operator.crash(Mode.ROLL, "stop 5", 1);
        MigrationRequest corrected =
                operator.migration.request().controllerSetting("login", "x").build();

        operator.run(MigrationPlan.of(operator.migration.plan().survey(), corrected), Mode.ROLL, Outcome.ROLLED);

        operator.assertBrokersRunIn(BrokerMode.KRAFT);
        assertThat(operator.calls).noneMatch(call -> call.startsWith("format"));
    }

    @Test
    void controllersThatWouldReturnEmptyAreNotRestartedTogether() {
        log(FAILURE);
        operator.run(Mode.ROLL, Outcome.BLOCKED);
        SimulatedMigration.CONTROLLERS.forEach(
                node -> cluster.node(node).files.put("metadata.log.dir", "/scratch/log"));
        operator.migration.simulation.lifecycle().ephemeral.add("/scratch");

        assertThat(operator.run(Mode.ROLL, Outcome.BLOCKED).describe()).contains("not persistent", "Call rollBack");
        assertThat(operator.stops()).isEmpty();

        operator.run(Mode.ROLL_BACK, Outcome.ROLLED_BACK);
        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    void controllersThatWereRepairedOtherwiseKeepRunning() {
        log(FAILURE);
        operator.run(Mode.ROLL, Outcome.BLOCKED);
        isHeard = () -> true;

        operator.run(Mode.ROLL, Outcome.ROLLED);

        assertThat(operator.stops()).containsExactlyInAnyOrder("stop 1", "stop 2", "stop 3");
    }

    @Test
    void aLoginThatRunningControllersLackStopsTheRunBeforeTheCopy() {
        isHeard = () -> true;
        operator.crash(Mode.ROLL, "start 6", 1);
        MigrationPlan first = operator.migration.plan();
        MigrationRequest corrected = MigrationRequest.to(first.request().controllers())
                .controllerSetting("listener.name.internal.plain.sasl.jaas.config", "a login")
                .build();
        MigrationPlan plan = MigrationPlan.of(first.survey(), corrected);

        assertThat(operator.run(plan, Mode.ROLL, Outcome.BLOCKED).describe())
                .contains("plain.sasl.jaas.config", "stop the controllers");
        assertThat(operator.stops()).isEmpty();

        operator.stopControllers();
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
    }

    private void log(String... lines) {
        operator.migration.simulation.lifecycle().log = node -> node == 4 ? List.of(lines) : List.of();
    }

    /** In simulated time. */
    private Duration sinceTheClaim() {
        return Duration.ofNanos(cluster.nanos() - claimedAt);
    }
}
