// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.MigrationSurvey;
import io.quorate.upgrade.migration.plan.NodeSettings;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start of brokers in KRaft mode, if their settings are not those that the plan of the migration saw. */
class MigrationKraftStartTest {
    private final MigrationOperator operator = new MigrationOperator();
    private final SimulatedCluster cluster = operator.cluster;

    private MigrationPlan planWithoutConsent() {
        cluster.node(3).files.putAll(Map.of("num.io.threads", "8", "log.retention.hours", "168"));
        MigrationPlan plan = operator.migration.plan();
        MigrationRequest.Builder request = MigrationRequest.to(plan.request().controllers());
        plan.request().overrides().keySet().stream()
                .filter(check -> check != PreflightCheck.DATA_LOSS)
                .forEach(check -> request.override(check, "simulated"));
        return MigrationPlan.of(plan.survey(), request.build());
    }

    private void endangerRecords() {
        cluster.dynamic.putAll(Map.of("3/num.io.threads", "32", "3/log.retention.ms", "2592000000"));
        cluster.observe()
                .topics()
                .orElse(Map.of())
                .keySet()
                .forEach(topic -> cluster.oldestRecords.put(topic, cluster.now().minus(Duration.ofDays(10))));
    }

    @Test
    void noBrokerStartsWithKraftUntilTheRecordsAreSafe() {
        MigrationPlan plan = planWithoutConsent();
        endangerRecords();

        assertThat(operator.run(plan, Mode.ROLL, Outcome.BLOCKED).describe())
                .contains("put num.io.threads=32", "DATA_LOSS");
        operator.assertBrokersRunIn(BrokerMode.MIGRATION);

        cluster.dynamic.put("3/num.io.threads", "16");
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
    }

    @Test
    void neitherAStoppedBrokerNorARollbackIsHeldUp() {
        MigrationPlan plan = planWithoutConsent();
        operator.crash(Mode.ROLL, "stop 2", 2);
        endangerRecords();

        operator.run(plan, Mode.ROLL, Outcome.BLOCKED);
        assertThat(operator.calls).contains("start 2").doesNotContain("stop 3");

        cluster.ignoredDefaults = node -> Observed.present(
                operator.migration.mode(node) == BrokerMode.ZOOKEEPER ? List.of("num.io.threads") : List.of());
        assertThat(operator.run(plan, Mode.ROLL_BACK, Outcome.ROLLED_BACK).describe())
                .contains("does not use the dynamic");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aBrokerThatIsDownWhileThePlanIsMadeGetsTheAuthorizerOfKraft(int down) {
        String key = "authorizer.class.name";
        for (int node : List.of(1, 2, 3)) {
            cluster.node(node).files.put(key, "kafka.security.authorizer.AclAuthorizer");
            cluster.node(node).loaded.putAll(cluster.node(node).files);
        }
        operator.crash(Mode.ROLL, "stop " + down, 2);
        MigrationSurvey all = operator.migration.plan().survey();
        Map<Integer, NodeSettings> reported = new TreeMap<>(all.settings());
        reported.remove(down);
        MigrationSurvey survey = new MigrationSurvey(all.cluster(), all.signs(), reported, all.obstacle(), all.note());

        operator.run(MigrationPlan.of(survey, operator.migration.request().build()), Mode.ROLL, Outcome.ROLLED);

        assertThat(List.of(1, 2, 3))
                .extracting(node -> cluster.node(node).loaded.get(key))
                .containsOnly("org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    }

    @Test
    void aPendingEditThatDeletesRecordsStopsTheMigrationBeforeItsBroker() {
        MigrationPlan plan = planWithoutConsent();
        cluster.node(3).loaded.put("log.retention.hours", "720");
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(10)));

        assertThat(operator.run(plan, Mode.ROLL, Outcome.BLOCKED).describe())
                .contains("Node 3 was not stopped", "Topics: t0");

        cluster.node(3).files.put("log.retention.hours", "720");
        operator.run(plan, Mode.ROLL, Outcome.ROLLED);
    }
}
