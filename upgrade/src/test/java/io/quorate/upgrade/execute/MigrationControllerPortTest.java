// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.error.RefusedException;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The brokers' only listener requires a login. A run that declares PLAINTEXT stands for a stored one that began with the default
 * listener, because both write the same files and the same journal.
 */
class MigrationControllerPortTest {
    private static final String PROTOCOLS = "listener.security.protocol.map";

    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedCluster cluster = operator.cluster;

    @BeforeEach
    void requireALogin() {
        for (int node : List.of(1, 2, 3)) {
            cluster.node(node)
                    .files
                    .putAll(Map.of(
                            "listeners",
                            "LOGIN://:9092",
                            PROTOCOLS,
                            "LOGIN:SASL_SSL",
                            "inter.broker.listener.name",
                            "LOGIN"));
            cluster.node(node).loaded.putAll(cluster.node(node).files);
        }
    }

    @Test
    void aStartNeedsTheDeclarationWhateverIsOverridden() {
        MigrationPlan refused = plan(undeclared());
        assertThat(refused.request().overrides()).containsKey(PreflightCheck.ANONYMOUS_ACCESS);
        assertThat(refused.problems()).extracting(Problem::kind).containsExactly(Problem.Kind.UNSAFE);
        assertThat(refused.describe()).containsOnlyOnce("anonymous-access");
        assertStartIsRefused(undeclared());

        MigrationPlan declared = plan(declared("PLAINTEXT"));
        assertThat(declared.describe()).contains("anonymous-access WARNING", "firewall");
        assertThat(declared.facts()).isEqualTo(refused.facts());
        operator.run(declared, Mode.ROLL, Outcome.ROLLED);
        assertThat(cluster.node(4).loaded.get(PROTOCOLS)).contains("CONTROLLER:PLAINTEXT");

        operator.run(plan(undeclared()), Mode.FINALIZE, Outcome.FINISHED);
    }

    @ParameterizedTest
    @CsvSource({"start 6, false", "start 6, true", "stop 2, false", "start 3, false"})
    void aRunThatHasOpenedThePortIsResumedWithANewPlan(String lastCall, boolean areControllersStopped) {
        crashAfter(lastCall, declared("PLAINTEXT"));
        if (areControllersStopped) {
            operator.stopControllers();
        }

        operator.resume(plan(undeclared())).requireSuccess();

        operator.assertBrokersRunIn(BrokerMode.KRAFT);
    }

    @ParameterizedTest
    @CsvSource({"start 6, false", "start 6, true", "stop 2, false", "start 3, false"})
    void aRunThatHasOpenedThePortIsRolledBackWithANewPlan(String lastCall, boolean areControllersStopped) {
        crashAfter(lastCall, declared("PLAINTEXT"));
        if (areControllersStopped) {
            operator.stopControllers();
        }

        operator.run(plan(undeclared()), Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
        assertStartIsRefused(undeclared());
    }

    @ParameterizedTest
    @CsvSource({"start 6, true", "stop 2, false"})
    void aCorrectionOfAnotherSettingNeedsNoDeclaration(String lastCall, boolean readsFiles) {
        crashAfter(lastCall, declared("PLAINTEXT"));
        operator.migration.simulation.lifecycle().readsFiles = readsFiles;

        operator.run(plan(undeclared().controllerSetting("num.io.threads", "4")), Mode.ROLL, Outcome.ROLLED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCorrectionCannotDropTheControllersLoginUnasked(boolean areControllersStopped) {
        crashAfter("start 6", declared("SASL_SSL"));
        if (areControllersStopped) {
            operator.stopControllers();
        }

        assertStartIsRefused(undeclared());

        operator.run(plan(declared("SASL_SSL")), Mode.ROLL, Outcome.ROLLED);
        assertThat(cluster.node(4).loaded.get(PROTOCOLS)).contains("CONTROLLER:SASL_SSL");
    }

    private void crashAfter(String lastCall, MigrationRequest.Builder request) {
        operator.afterCall = call -> {
            if (call.equals(lastCall)) {
                throw new KillingJournal.Killed();
            }
        };
        assertThatThrownBy(() -> operator.run(plan(request), Mode.ROLL))
                .hasCauseInstanceOf(KillingJournal.Killed.class);
        operator.afterCall = _ -> {};
    }

    private void assertStartIsRefused(MigrationRequest.Builder request) {
        operator.calls.clear();
        assertThatThrownBy(() -> operator.run(plan(request), Mode.ROLL))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("does not declare the controllers' listener")
                .hasMessageContaining("listener(\"CONTROLLER\", \"PLAINTEXT\")");
        assertThat(operator.calls).isEmpty();
    }

    private MigrationRequest.Builder undeclared() {
        return operator.migration.request();
    }

    private MigrationRequest.Builder declared(String protocol) {
        return undeclared().listener("CONTROLLER", protocol);
    }

    private MigrationPlan plan(MigrationRequest.Builder request) {
        return operator.migration.plan(request);
    }
}
