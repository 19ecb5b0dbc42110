// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a migration does if a new controller would take the text of a reference for its value. */
class MigrationReferencesTest {
    private static final String USERS = "listener.name.controller.plain.sasl.jaas.config";
    private static final String REFERENCE = "${secrets:/etc/secrets:admin}";

    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedCluster cluster = operator.cluster;
    private final Set<String> missing = operator.migration.simulation.lifecycle().missingSecrets;

    @BeforeEach
    void loseTheSecret() {
        missing.add(REFERENCE);
    }

    @Test
    void noControllerStartsUntilItHasThePasswordsOfItsUsers() {
        UpgradeResult result = operator.run(planWithReferenceIn(USERS), Mode.ROLL, Outcome.BLOCKED);

        assertThat(result.problems()).extracting(Problem::kind).containsOnly(Problem.Kind.UNSAFE);
        assertThat(result.describe()).contains("Node 4 was not started", "In " + USERS + ": there is no file");
        assertThat(SimulatedMigration.CONTROLLERS).noneMatch(node -> cluster.node(node).running);

        missing.clear();
        operator.run(planWithReferenceIn(USERS), Mode.ROLL, Outcome.ROLLED);
    }

    @Test
    void aMigrationWhoseControllersWereHeldBackIsRolledBackWithoutThem() {
        operator.run(planWithReferenceIn(USERS), Mode.ROLL, Outcome.BLOCKED);

        operator.run(planWithReferenceIn(USERS), Mode.ROLL_BACK, Outcome.ROLLED_BACK);

        assertThat(operator.calls).noneMatch(call -> call.startsWith("start"));
        operator.assertBrokersRunIn(BrokerMode.ZOOKEEPER);
    }

    @Test
    void aReferenceThatLetsNobodyInOnlyCausesAWarning() {
        UpgradeResult result = operator.run(planWithReferenceIn("ssl.key.password"), Mode.ROLL, Outcome.ROLLED);

        assertThat(result.describe()).contains("Node 4 starts with a reference in ssl.key.password");
    }

    @Test
    void theCorrectionOfAFailedTakeoverIsCheckedToo() {
        operator.settings = builder -> builder.gateTimeout(Duration.ofMinutes(10));
        cluster.details = state ->
                !operator.migration.isQuorumInCharge() || cluster.node(4).loaded.containsKey(USERS)
                        ? state
                        : state.reassignments(
                                Observed.unavailable(new Gap("reassignments", Gap.Category.UNREACHABLE, "timed out")));
        operator.run(Mode.ROLL, Outcome.BLOCKED);
        MigrationPlan corrected = planWithReferenceIn(USERS);

        assertThat(operator.run(corrected, Mode.ROLL, Outcome.BLOCKED).describe())
                .contains("Node 4 was not started");
        assertThat(SimulatedMigration.CONTROLLERS).noneMatch(node -> cluster.node(node).running);

        missing.clear();
        operator.run(corrected, Mode.ROLL, Outcome.ROLLED);
        operator.assertBrokersRunIn(BrokerMode.KRAFT);
    }

    private MigrationPlan planWithReferenceIn(String key) {
        MigrationRequest.Builder request = operator.migration
                .request()
                .controllerSetting("config.providers", "secrets")
                .controllerSetting("config.providers.secrets.class", "a.Provider")
                .controllerSetting(key, REFERENCE);
        return operator.migration.plan(request);
    }
}
