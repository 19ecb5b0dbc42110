// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollbacks of a value that holds records. The simulation fails a test in which a broker starts with a retention that deletes some. */
@Tag("sweep")
class KeptRetentionTest {
    private static final String HOURS = "log.retention.hours";
    private static final String THREADS = "num.io.threads";
    private static final String TIERING = "remote.log.storage.system.enable";
    private static final String MANAGER = "remote.log.storage.manager.class.name";

    /** It is not reported, so its rollback restores the whole file. */
    private static final String PLUGIN = "plugin.mode";

    private Simulation simulation = Simulation.small();

    @ParameterizedTest
    @CsvSource({"log.retention.hours, 720", "log.retention.hours, -1", "log.retention.ms, 2592000000"})
    void aLongerRetentionStaysAndNoNodeIsRestartedForNothing(String key, String value) {
        simulation.cluster().add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);
        UpgradePlan plan = finishRestart(Map.of(key, value));
        ageRecords(10);
        List<String> processes = processes();

        for (int call = 0; call < 2; call++) {
            assertThat(simulation.rollBack(plan).describe())
                    .contains("ROLLED_BACK", "The rollback keeps", key + "=" + value, "start a restart");
        }

        assertThat(processes()).isEqualTo(processes);
        assertEveryNodeHas(Map.of(key, value));
    }

    @Test
    void theRestartThatIsNamedShortensTheRetention() {
        runWith(Map.of(HOURS, "168"));
        UpgradePlan plan = finishRestart(Map.of(HOURS, "720"));
        ageRecords(10);
        assertThat(simulation.rollBack(plan).describe()).contains("this change: set " + HOURS + "=168");

        simulation.cluster().losses.areExpected = true;
        simulation
                .start(plan(request(Map.of(HOURS, "168")).override(PreflightCheck.DATA_LOSS, "archived")))
                .requireSuccess();

        assertEveryNodeHas(Map.of(HOURS, "168"));
    }

    @Test
    void aRetentionThatHoldsNoRecordsIsRestored() {
        UpgradePlan plan = finishRestart(Map.of(HOURS, "720"));
        ageRecords(6);

        assertThat(successful(simulation.rollBack(plan)).warnings()).isEmpty();
        assertEveryNodeHas(Map.of());
    }

    @ParameterizedTest
    @CsvSource({"6, 168", "10, 720"})
    void theOnlyBrokerIsJudgedByWhatWasReadBeforeItsStop(int ageInDays, String expectedHours) {
        SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Weather.CALM);
        cluster.add(NodeRole.COMBINED, Optional.empty(), Simulation.OLD);
        cluster.addPartition(List.of(1));
        cluster.details = state -> cluster.node(1).running
                ? state
                : state.topics(Observed.unavailable(new Gap("topics", Gap.Category.UNREACHABLE, "no broker responds")));
        simulation = Simulation.of(cluster);
        runWith(Map.of(HOURS, "168", THREADS, "8"));
        UpgradePlan plan = plan(request(Map.of(HOURS, "720", THREADS, "9"))
                .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of())));
        simulation.start(plan).requireSuccess();
        ageRecords(ageInDays);

        simulation.rollBack(plan).requireSuccess();

        assertEveryNodeHas(Map.of(HOURS, expectedHours, THREADS, "8"));
    }

    @Test
    void aLargerSizeLimitStays() {
        runWith(Map.of("log.retention.bytes", "1000"));
        UpgradePlan plan = finishRestart(Map.of("log.retention.bytes", "9000", HOURS, "720"));
        ageRecords(1);

        simulation.rollBack(plan).requireSuccess();

        assertEveryNodeHas(Map.of("log.retention.bytes", "9000"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys", "file", "template", "pods", "down"})
    void theRestIsRestored(String way) {
        if (way.equals("pods")) {
            simulation = simulation.with(SwapOrder.INSTALL_STOP_START);
            simulation.lifecycle().sharesSettings = true;
        }
        simulation.lifecycle().hasTemplates = way.equals("template");
        String otherKey = way.equals("file") || way.equals("template") ? PLUGIN : THREADS;
        runWith(Map.of(HOURS, "168", otherKey, "8"));
        UpgradePlan plan = finishRestart(Map.of(HOURS, "720", otherKey, "9"));
        ageRecords(10);
        simulation.cluster().node(1).running = !way.equals("down");

        simulation.rollBack(plan).requireSuccess();

        assertEveryNodeHas(Map.of(HOURS, "720", otherKey, "8"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void podsThatTheRunDidNotReachLeaveTheRetentionInTheirTemplate(boolean changesMore) {
        simulation = simulation.with(SwapOrder.INSTALL_STOP_START);
        simulation.lifecycle().sharesSettings = true;
        SimulatedCluster cluster = simulation.cluster();
        cluster.ignoredDefaults = node -> Observed.present(
                cluster.nodes.values().stream().filter(pod -> pod.starts > 1).count() > 1 ? List.of("any") : List.of());
        UpgradePlan plan = plan(request(changesMore ? Map.of(HOURS, "720", THREADS, "9") : Map.of(HOURS, "720")));
        assertThat(simulation.start(plan).describe()).contains("BLOCKED");
        cluster.ignoredDefaults = node -> Observed.present(List.of());
        ageRecords(10);

        simulation.rollBack(plan).requireSuccess();

        assertThat(cluster.nodes.values()).extracting(pod -> pod.files).containsOnly(Map.of(HOURS, "720"));
        assertThat(cluster.nodes.values()).filteredOn(pod -> pod.starts == 1).hasSize(1);
    }

    @Test
    void theReleaseIsRestored() {
        UpgradePlan plan = simulation.plan(request -> request.change(ConfigChange.setting(HOURS, "720")));
        simulation.start(plan).requireSuccess();
        ageRecords(10);

        simulation.rollBack(plan).requireSuccess();

        assertEveryNodeHas(Map.of(HOURS, "720"));
        assertThat(simulation.lifecycle().status(1).version()).contains(Simulation.OLD);
    }

    @Test
    void aRevertRestoresTheRetention() {
        ageRecords(10);
        simulation.cluster().losses.areExpected = true;

        UpgradeResult result = simulation.start(
                plan(request(Map.of(HOURS, "720", "replica.selector.class", SimulatedLifecycle.FATAL))));

        assertThat(result.describe()).contains("with its previous settings");
        assertEveryNodeHas(Map.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void tieredStorageStaysWithItsPluginIfATopicUsesIt(boolean isUsed) {
        Map<String, String> tiering = Map.of(TIERING, "true", MANAGER, "a.Manager");
        UpgradePlan plan = finishRestart(Map.of(TIERING, "true", MANAGER, "a.Manager", THREADS, "9"));
        if (isUsed) {
            tierATopic();
        }

        simulation.rollBack(plan).requireSuccess();

        assertEveryNodeHas(isUsed ? tiering : Map.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tieredStorageThatCannotBeKeptNeedsConsent(boolean isBrokerDown) {
        Map<String, String> change = Map.of(TIERING, "true", "remote.log.storage.manager.impl.prefix", "store.");
        UpgradePlan plan = finishRestart(change);
        tierATopic();
        simulation.cluster().node(2).running = !isBrokerDown;
        simulation.cluster().sleep(Duration.ofMinutes(1));
        List<String> processes = processes();

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "only in remote storage", "DATA_LOSS");
        assertThat(processes()).isEqualTo(processes);

        simulation
                .rollBack(plan(request(change).override(PreflightCheck.DATA_LOSS, "archived")))
                .requireSuccess();
        assertEveryNodeHas(Map.of());
    }

    @ParameterizedTest
    @CsvSource({"true, 9000", "false, 5000"})
    void aLargerSizeLimitStaysIfASmallLogWithUnreadConfigsMayHaveRemoteRecords(
            String hasTiering, String expectedBytes) {
        runWith(Map.of(TIERING, hasTiering, "log.retention.bytes", "5000"));
        // Any other policy stops no node while a topic's min.insync.replicas is unknown.
        UpgradePlan plan = plan(request(Map.of("log.retention.bytes", "9000"))
                .policy(new RestartPolicy(SafetyLevel.NONE, 0, RestartPolicy.QuorumRule.MAY_BE_LOST, Set.of())));
        simulation.start(plan).requireSuccess();
        ageRecords(1);
        var dir = new LogDir("/a", Optional.empty(), Optional.empty(), Map.of(new TopicPartition("t0", 0), 1000L));
        Map<String, ConfigSet> configs =
                new HashMap<>(simulation.cluster().observe().topicConfigs().orElse(Map.of()));
        configs.remove("t0");
        simulation.cluster().details = state ->
                state.topicConfigs(Observed.present(configs)).logDirs(Observed.present(Map.of(1, List.of(dir))));

        simulation.rollBack(plan).requireSuccess();

        assertEveryNodeHas(Map.of(TIERING, hasTiering, "log.retention.bytes", expectedBytes));
    }

    @Test
    void theRollbackOfAMigrationDoesNotUndoItsLongerRetentionWithoutConsent() {
        SimulatedMigration migration = new SimulatedMigration();
        simulation = migration.simulation;
        MigrationPlan plan = migration.plan(migration.request().brokerSetting(HOURS, "720"));
        run(migration, plan, Mode.ROLL).requireSuccess();
        ageRecords(10);

        assertThat(run(migration, plan, Mode.ROLL_BACK).describe()).contains("BLOCKED", "would lose records");
    }

    private UpgradeResult run(SimulatedMigration migration, MigrationPlan plan, Mode mode) {
        return ZooKeeperMigration.begin(simulation.coordinator().build(), plan, mode, migration.access())
                .await(Duration.ofMinutes(1));
    }

    private void tierATopic() {
        Map<String, ConfigSet> configs =
                new HashMap<>(simulation.cluster().observe().topicConfigs().orElseThrow());
        Map<String, ConfigValue> values = new HashMap<>(
                configs.getOrDefault("t0", new ConfigSet(Map.of())).values());
        values.put("remote.storage.enable", new ConfigValue("true", ConfigValue.Source.DYNAMIC_TOPIC));
        configs.put("t0", new ConfigSet(values));
        simulation.cluster().details = state -> state.topicConfigs(Observed.present(configs));
    }

    private UpgradePlan finishRestart(Map<String, String> settings) {
        UpgradePlan plan = plan(request(settings));
        simulation.start(plan).requireSuccess();
        return plan;
    }

    private static UpgradeRequest.Builder request(Map<String, String> settings) {
        return Simulation.careless(UpgradeRequest.restart()).change(ConfigChange.of(settings, Set.of()));
    }

    private UpgradePlan plan(UpgradeRequest.Builder request) {
        return UpgradePlanner.targeting(request.build()).plan(simulation.survey());
    }

    private void ageRecords(int days) {
        simulation.cluster().oldestRecords.put("t0", simulation.cluster().now().minus(Duration.ofDays(days)));
    }

    private void runWith(Map<String, String> values) {
        simulation
                .cluster()
                .nodes
                .values()
                .forEach(node -> List.of(node.files, node.loaded).forEach(file -> file.putAll(values)));
    }

    private List<String> processes() {
        return simulation.cluster().nodes.values().stream()
                .map(SimulatedNode::startId)
                .toList();
    }

    private void assertEveryNodeHas(Map<String, String> settings) {
        assertThat(simulation.cluster().nodes.values()).allSatisfy(node -> {
            assertThat(node.running).isTrue();
            assertThat(node.loaded).isEqualTo(settings);
            assertThat(node.files).isEqualTo(settings);
        });
    }
}
