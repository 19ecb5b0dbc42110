// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.version.KafkaVersion;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A revert or a rollback undoes only what its run did. */
@Tag("sweep")
class RestoredKeysTest {
    private static final String HOURS = "log.retention.hours";
    private static final String USERS = "super.users";

    /** Like a password, it is not reported, so only the saved copy has its old value. */
    private static final String PLUGIN = "plugin.mode";

    private Simulation simulation = Simulation.small();

    @Test
    void aBrokerThatIsDownGetsNoRemovedUserOrClosedListenerBack() {
        String jaas = "listener.name.client.plain.sasl.jaas.config";
        runWith(Map.of(PLUGIN, "old", jaas, "user_shop user_former", "listeners", "CLIENT://:9092,PLAINTEXT://:9094"));
        UpgradePlan plan = restart(Map.of(PLUGIN, "new"));
        simulation.start(plan).requireSuccess();
        runWith(Map.of(jaas, "user_shop", "listeners", "CLIENT://:9092"));
        crash(2);

        simulation.rollBack(plan).requireSuccess();

        assertAllRunWith(Map.of(PLUGIN, "old", jaas, "user_shop", "listeners", "CLIENT://:9092"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEditedAccessKeyKeepsOnlyItsOwnNodeDownUntilItIsOverridden(boolean restoresKeys) {
        simulation.lifecycle().restoresKeys = restoresKeys;
        runWith(Map.of(USERS, "User:a;User:former"));
        Map<String, String> change = Map.of(USERS, "User:a;User:b;User:former");
        simulation.start(restart(change)).requireSuccess();
        UpgradePlan plan = restart(change);
        UpgradePlan overridden = plan(UpgradeRequest.restart().override(PreflightCheck.NEXT_START, "agreed"), change);
        node(1).files.put(USERS, "User:a;User:b");
        crash(1);
        crash(2);

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(result.describe()).contains("BLOCKED", "Node 1 was not restored", "an edit of super.users");
        assertThat(node(1).running).isFalse();
        assertThat(node(1).files).containsEntry(USERS, "User:a;User:b");
        assertThat(node(2).running).isTrue();

        simulation.rollBack(overridden).requireSuccess();
        assertAllRunWith(Map.of(USERS, "User:a;User:former"));
    }

    @ParameterizedTest
    @CsvSource({"true, metric.reporters", "false, metric.reporters", "true, plugin.mode", "false, plugin.mode"})
    void aRollbackKeepsTheRepairOfAFileThatWasRestored(boolean restoresKeys, String mistypedKey) {
        simulation.lifecycle().restoresKeys = restoresKeys;
        runWith(Map.of(PLUGIN, "old"));
        simulation.cluster().nodes.values().forEach(node -> node.files.put(mistypedKey, SimulatedLifecycle.FATAL));
        UpgradePlan plan = restart(Map.of(PLUGIN, "new"));
        failNextRestart();
        assertThat(simulation.start(plan).describe()).contains("Restoring the node also failed");
        simulation.cluster().nodes.values().forEach(node -> node.files.put(mistypedKey, "repaired"));

        simulation.rollBack(plan).requireSuccess();

        assertThat(simulation.cluster().nodes.values()).allSatisfy(node -> {
            assertThat(node.running).isTrue();
            assertThat(node.files).containsEntry(mistypedKey, "repaired");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aKeyThatAlwaysHadTheValueOfTheRunDoesNotUndoTheRepairOfAFile(boolean restoresKeys) {
        simulation.lifecycle().restoresKeys = restoresKeys;
        runWith(Map.of(PLUGIN, "same"));
        simulation
                .cluster()
                .nodes
                .values()
                .forEach(node -> node.files.put("metric.reporters", SimulatedLifecycle.FATAL));
        UpgradePlan plan = restart(Map.of(PLUGIN, "same", "num.io.threads", "9"));
        failNextRestart();
        assertThat(simulation.start(plan).describe()).contains("Restoring the node also failed");
        simulation.cluster().nodes.values().forEach(node -> node.files.put("metric.reporters", "repaired"));

        simulation.rollBack(plan).requireSuccess();

        assertThat(simulation.cluster().nodes.values())
                .allSatisfy(node -> assertThat(node.files).containsEntry("metric.reporters", "repaired"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLostReplyToTheRestoreStartsNoBrokerWithAPendingEdit(boolean hasArrived) {
        runWith(Map.of(HOURS, "168", PLUGIN, "old"));
        simulation.cluster().nodes.values().forEach(node -> node.files.put(HOURS, "1"));
        UpgradePlan plan = restart(Map.of(HOURS, "720", PLUGIN, "new"));
        simulation.start(plan).requireSuccess();
        var hosts = (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("restoreKeys")) {
                        return method.invoke(simulation.lifecycle(), arguments);
                    }
                    if (hasArrived) {
                        method.invoke(simulation.lifecycle(), arguments);
                    }
                    throw new LifecycleException(1, "The command timed out.", null);
                });

        UpgradeResult result = RollingUpgradeCoordinator.builder(simulation.cluster(), hosts, simulation.journal())
                .time(simulation.cluster())
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build()
                .rollBack(plan)
                .await(Duration.ofMinutes(1));

        assertThat(result.describe()).contains("BLOCKED", "timed out");
        assertThat(simulation.cluster().nodes.values())
                .extracting(node -> node.loaded.get(HOURS))
                .containsExactlyInAnyOrder("720", "720", hasArrived ? "168" : "720");
        simulation.rollBack(plan).requireSuccess();
        assertAllRunWith(Map.of(HOURS, "168", PLUGIN, "old"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "168"})
    void aRollbackUncoversNoPendingSynonymInAFileThatCannotBeRead(String pending) {
        simulation.lifecycle().hasTemplates = true;
        runWith(Map.of(HOURS, "168", PLUGIN, "old"));
        UpgradePlan plan = restart(Map.of("log.retention.ms", "2592000000", PLUGIN, "new"));
        simulation.start(plan).requireSuccess();
        simulation.cluster().nodes.values().forEach(node -> node.files.put(HOURS, pending));

        simulation.rollBack(plan).requireSuccess();

        assertAllRunWith(Map.of(HOURS, "168", PLUGIN, "old"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRevertDoesNotApplyThePendingEditThatTheRunReplaced(boolean hasTemplates) {
        simulation.lifecycle().hasTemplates = hasTemplates;
        runWith(Map.of(HOURS, "168"));
        simulation.cluster().nodes.values().forEach(node -> node.files.put(HOURS, "1"));

        assertThat(simulation
                        .start(restart(Map.of(HOURS, "720", PLUGIN, SimulatedLifecycle.FATAL)))
                        .describe())
                .contains("again and is in sync");

        assertAllRunWith(Map.of(HOURS, "168"));
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true"})
    void aRepeatedRunIsRevertedToWhatItFoundAndRolledBackFurther(boolean restoresKeys, boolean isRepeatedAgain) {
        simulation.lifecycle().restoresKeys = restoresKeys;
        runWith(Map.of(PLUGIN, "old"));
        Map<String, String> change = Map.of(PLUGIN, "new");
        simulation.start(restart(change)).requireSuccess();
        failNextRestart();

        assertThat(simulation.start(restart(change)).describe()).contains("BLOCKED", "again and is in sync");
        assertAllRunWith(change);

        if (isRepeatedAgain) {
            assertThat(simulation.coordinator().build().abandon("later")).isPresent();
            simulation.start(restart(change)).requireSuccess();
        }
        simulation.rollBack(restart(change)).requireSuccess();
        assertAllRunWith(Map.of(PLUGIN, "old"));
    }

    @Test
    void aRepeatedUpgradeIsRevertedToTheReleaseAndTheRetentionThatItFound() {
        KafkaVersion older = KafkaVersion.of("4.3.0");
        simulation = Simulation.of(Simulation.combined(SimulatedCluster.Weather.CALM, older));
        runWith(Map.of(HOURS, "168"));
        UpgradePlan plan = plan(UpgradeRequest.to(Simulation.NEW), Map.of(HOURS, "720"));
        simulation.start(plan).requireSuccess();
        assertThat(simulation.coordinator().build().abandon("later")).isPresent();
        failNextRestart();

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", "runs 4.3.1 again and is in sync");
        assertAllRunWith(Map.of(HOURS, "720"));

        simulation.rollBack(plan).requireSuccess();
        assertAllRunWith(Map.of(HOURS, "168"));
        assertThat(simulation.cluster().nodes.values()).allMatch(node -> node.runs.equals(older));
    }

    @ParameterizedTest
    @CsvSource({"true, new, old", "false, new, old", "true, mine, mine", "false, mine, mine"})
    void aRepeatedRollbackRestoresOnlyTheValueOfTheRunAgain(boolean restoresKeys, String edit, String expected) {
        simulation.lifecycle().restoresKeys = restoresKeys;
        UpgradePlan plan = leaveRestoredNodeDown(PLUGIN, "old", "new");
        SimulatedNode down = nodeThatIsDown();
        down.files.put(PLUGIN, edit);

        simulation.rollBack(plan).requireSuccess();

        assertThat(down.loaded).containsEntry(PLUGIN, expected);
    }

    @Test
    void aRepeatedRollbackAcceptsAThirdValueWithAWarning() {
        UpgradePlan plan = leaveRestoredNodeDown("num.io.threads", "8", "9");
        nodeThatIsDown().files.put("num.io.threads", "10");

        UpgradeResult result = simulation.rollBack(plan);

        result.requireSuccess();
        assertThat(result.warnings()).anyMatch(warning -> warning.contains("runs with num.io.threads=10"));
        assertThat(simulation.cluster().nodes.values())
                .extracting(node -> node.loaded.get("num.io.threads"))
                .containsExactlyInAnyOrder("8", "8", "10");
    }

    @Test
    void aRepeatedRollbackSaysWhatItCouldNotCompare() {
        UpgradePlan plan = leaveRestoredNodeDown(PLUGIN, "old", "new");
        simulation.lifecycle().hasTemplates = true;

        assertThat(simulation.rollBack(plan).warnings())
                .anyMatch(warning -> warning.contains("got its previous plugin.mode back earlier"));
    }

    private UpgradePlan leaveRestoredNodeDown(String key, String previous, String ofRun) {
        runWith(Map.of(key, previous));
        UpgradePlan plan = restart(Map.of(key, ofRun));
        simulation.start(plan).requireSuccess();
        failNextRestart();
        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED");
        return plan;
    }

    private SimulatedNode nodeThatIsDown() {
        return simulation.cluster().nodes.values().stream()
                .filter(node -> !node.running)
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"inter.broker.listener.name, B, BLOCKED", "ssl.client.auth, required, ROLLED_BACK"})
    void aListenerIsNotTakenAwayFromALaterEditThatMayNeedIt(String key, String value, UpgradeResult.Outcome outcome) {
        runWith(Map.of(PLUGIN, "old", "listeners", "A://:9092"));
        Map<String, String> change = Map.of(PLUGIN, "new", "listeners", "A://:9092,B://:9093");
        UpgradePlan plan = restart(change);
        UpgradePlan overridden = plan(UpgradeRequest.restart().override(PreflightCheck.NEXT_START, "agreed"), change);
        simulation.start(plan).requireSuccess();
        runWith(Map.of(key, value));

        assertThat(simulation.rollBack(plan).outcome()).isEqualTo(outcome);

        if (outcome == UpgradeResult.Outcome.BLOCKED) {
            assertAllRunWith(change);
            simulation.rollBack(overridden).requireSuccess();
        }
        assertAllRunWith(Map.of("listeners", "A://:9092", key, value));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailedRevertOfARepeatedRunSaysThatOnlyARollbackGoesFurtherBack(boolean isRepeated) {
        runWith(Map.of(PLUGIN, "old"));
        UpgradePlan plan = restart(Map.of(PLUGIN, "new"));
        if (isRepeated) {
            simulation.start(plan).requireSuccess();
        }
        simulation.cluster().afterStart = nodeId ->
                node(nodeId).running &= "old".equals(node(nodeId).files.get(PLUGIN));

        String result = simulation.start(plan).describe();

        assertThat(result.contains("Only rollBack(plan) goes further back")).isEqualTo(isRepeated);
        simulation.rollBack(plan).requireSuccess();
        assertAllRunWith(Map.of(PLUGIN, "old"));
    }

    @Test
    void aRollbackStopsNoNodeWhoseFilesCannotGoBackAndWarnsIfThatIsUnknown() {
        KafkaVersion older = KafkaVersion.of("4.3.0");
        simulation = Simulation.of(Simulation.combined(SimulatedCluster.Weather.CALM, older));
        UpgradePlan plan = plan(UpgradeRequest.to(Simulation.NEW), Map.of(PLUGIN, "new"));
        simulation.start(plan).requireSuccess();
        String process = node(1).startId();
        crash(2);
        simulation.lifecycle().rollbackObstacle = Observed.present(Optional.of("both files were changed"));

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "was not stopped, because both files");
        assertThat(simulation.cluster().nodes.values()).allMatch(node -> node.running);
        assertThat(node(1).startId()).isEqualTo(process);

        simulation.lifecycle().rollbackObstacle =
                Observed.unavailable(new Gap("edited files", Gap.Category.UNSUPPORTED, "an old script"));
        UpgradeResult result = simulation.rollBack(plan);

        result.requireSuccess();
        assertThat(result.warnings()).anyMatch(warning -> warning.contains("an old script"));
    }

    /** The next node that is restarted exits at its first two starts, so that it is reverted. */
    private void failNextRestart() {
        AtomicInteger starts = new AtomicInteger();
        simulation.cluster().afterStart = (nodeId) -> node(nodeId).running &= starts.incrementAndGet() > 2;
    }

    private void crash(int nodeId) {
        node(nodeId).running = false;
        simulation.cluster().sleep(Duration.ofMinutes(1));
    }

    private SimulatedNode node(int nodeId) {
        return simulation.cluster().node(nodeId);
    }

    private UpgradePlan restart(Map<String, String> settings) {
        return plan(UpgradeRequest.restart(), settings);
    }

    private UpgradePlan plan(UpgradeRequest.Builder request, Map<String, String> settings) {
        return UpgradePlanner.targeting(Simulation.careless(request)
                        .change(ConfigChange.of(settings, Set.of()))
                        .build())
                .plan(simulation.survey());
    }

    private void runWith(Map<String, String> values) {
        simulation
                .cluster()
                .nodes
                .values()
                .forEach(node -> List.of(node.files, node.loaded).forEach(file -> file.putAll(values)));
    }

    private void assertAllRunWith(Map<String, String> values) {
        assertThat(simulation.cluster().nodes.values()).allSatisfy(node -> {
            assertThat(node.running).isTrue();
            assertThat(node.loaded).containsAllEntriesOf(values);
        });
    }
}
