// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.upgrade.json.UpgradePlanJson;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restarts and rollbacks on Kafka 3.8.0, with ten-day-old records and a pinned retention of 30 days. */
@Tag("sweep")
class DynamicDefaultsTest {
    private static final String HOURS = "log.retention.hours";
    private static final String PIN = "cluster/log.retention.ms";
    private static final String FETCHERS = "num.replica.fetchers";

    private final SimulatedCluster cluster =
            Simulation.combined(SimulatedCluster.Weather.CALM, KafkaVersion.of("3.8.0"));
    private final Simulation simulation = Simulation.of(cluster);

    @BeforeEach
    void pin() {
        cluster.nodes.values().forEach(node -> {
            node.files.put(HOURS, "720");
            node.loaded.put(HOURS, "720");
        });
        cluster.features.put("metadata.version", 20);
        cluster.dynamic.put(PIN, millis(720));
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(10)));
        cluster.surroundings = survey -> {
            Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
            cluster.brokerSettings().orElse(Map.of()).forEach((node, broker) -> settings.put(node, broker.values()));
            return survey.brokerSettings(settings).oldestRecords(cluster.observeOldestRecords());
        };
    }

    private static String millis(int hours) {
        return String.valueOf(hours * 3_600_000L);
    }

    private static UpgradeRequest.Builder hours(int hours) {
        return UpgradeRequest.restart().change(ConfigChange.setting(HOURS, String.valueOf(hours)));
    }

    private UpgradePlan plan(UpgradeRequest.Builder request) {
        EnumSet.complementOf(EnumSet.of(PreflightCheck.CONFIGS, PreflightCheck.DATA_LOSS))
                .forEach(check -> request.override(check, "simulated"));
        return UpgradePlanner.targeting(request.build()).plan(simulation.survey());
    }

    private void loseDefaultsInRestart() {
        cluster.ignoredDefaults =
                node -> Observed.present(cluster.node(node).starts > 1 ? List.of(FETCHERS) : List.of());
    }

    private void stopAfterOneNode(UpgradePlan plan) {
        loseDefaultsInRestart();
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        cluster.ignoredDefaults = node -> Observed.present(List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.hours, 1000, 3600000000",
        "log.retention.ms, 3600000000, 3600000000",
        "log.retention.hours, -1, -1"
    })
    void aSavedPlanRaisesThePinFirstAndARollbackKeepsIt(String key, String value, String expected) throws IOException {
        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        UpgradePlanJson.write(plan(UpgradeRequest.restart().change(ConfigChange.setting(key, value))), saved);
        UpgradePlan plan = UpgradePlanJson.read(new ByteArrayInputStream(saved.toByteArray()));
        cluster.beforeConfigWrite = () -> assertThat(cluster.rounds).isEmpty();

        assertThat(plan.describe())
                .contains("from 2592000000 (30d) to " + expected)
                .doesNotContain("a rollback returns");
        simulation.start(plan).requireSuccess();
        assertThat(simulation.rollBack(plan).describe()).contains("ROLLED_BACK", "To shorten it");
        assertThat(cluster.dynamic).isEqualTo(Map.of(PIN, expected));
    }

    @Test
    void aShorterPinNeedsConsentComesLastAndIsRestoredAlsoAfterARerun() {
        assertThat(plan(hours(300)).isExecutable()).isTrue();
        assertThat(plan(hours(24)).isExecutable()).isFalse();
        UpgradePlan plan = plan(hours(24).override(PreflightCheck.DATA_LOSS, "archived"));
        stopAfterOneNode(plan);
        assertThat(cluster.dynamic).containsEntry(PIN, millis(720));

        simulation.start(plan).requireSuccess();
        assertThat(cluster.dynamic).containsEntry(PIN, millis(24));
        simulation.start(plan).requireSuccess();
        simulation.rollBack(plan).requireSuccess();
        assertThat(cluster.dynamic).containsEntry(PIN, millis(720));
    }

    @Test
    void aRollbackDoesNotSucceedWhileAnOfflineBrokerKeepsItsShorterPin() {
        cluster.dynamic.clear();
        cluster.nodes.keySet().forEach(node -> cluster.dynamic.put(node + "/log.retention.ms", millis(720)));
        UpgradePlan plan = plan(hours(300));
        simulation.start(plan).requireSuccess();
        // Broker 2 is down when the rollback begins, and exits again when the first pin is raised after the restarts.
        SimulatedNode unstable = cluster.node(2);
        unstable.running = false;
        unstable.lostUntil =
                Optional.of(cluster.nanos() + Duration.ofSeconds(20).toNanos());
        cluster.beforeConfigWrite = () -> unstable.running = false;

        assertThat(simulation.rollBack(plan).describe())
                .contains("BLOCKED", "log.retention.ms of broker 2 from " + millis(300) + " to " + millis(720));

        cluster.beforeConfigWrite = () -> {};
        unstable.start(cluster.nanos());
        simulation.rollBack(plan).requireSuccess();
        assertThat(cluster.dynamic.values()).containsOnly(millis(720));
    }

    @Test
    void aRollbackDoesNotSucceedWhileOnlyAnOfflineBrokerUsesTheClustersShorterPin() {
        List.of(1, 3).forEach(node -> cluster.dynamic.put(node + "/log.retention.ms", millis(720)));
        UpgradePlan plan = plan(hours(300));
        simulation.start(plan).requireSuccess();
        SimulatedNode unstable = cluster.node(2);
        takeOfflineBriefly(unstable);
        cluster.beforeConfigWrite = () -> unstable.running = false;

        assertThat(simulation.rollBack(plan).describe())
                .contains("BLOCKED", "Could not confirm the change of the dynamic log.retention.ms of the cluster");

        cluster.beforeConfigWrite = () -> {};
        unstable.start(cluster.nanos());
        simulation.rollBack(plan).requireSuccess();
        assertThat(cluster.dynamic.values()).containsOnly(millis(720));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void aRestartDoesNotSucceedWhileThePinOfAnOfflineBrokerWasNotRaised(
            boolean wasRaisedByEarlierRun, boolean overridesConfigs) {
        cluster.dynamic.clear();
        cluster.nodes.keySet().forEach(node -> cluster.dynamic.put(node + "/log.retention.ms", millis(720)));
        if (wasRaisedByEarlierRun) {
            simulation.start(plan(hours(1000))).requireSuccess();
            simulation.start(plan(hours(720))).requireSuccess();
        }
        UpgradePlan plan =
                plan(overridesConfigs ? hours(1000).override(PreflightCheck.CONFIGS, "a plugin's key") : hours(1000));
        // Brokers 2 and 3 miss the raise before the restarts. Broker 3 also misses the one after them.
        SimulatedNode unstable = cluster.node(3);
        cluster.beforeConfigWrite = () -> {
            takeOfflineBriefly(cluster.node(2));
            takeOfflineBriefly(unstable);
            cluster.beforeConfigWrite = () -> unstable.running = false;
        };

        assertThat(simulation.start(plan).describe())
                .contains("BLOCKED", "Could not confirm the change of the dynamic log.retention.ms of broker 3");

        cluster.beforeConfigWrite = () -> {};
        unstable.start(cluster.nanos());
        simulation.start(plan).requireSuccess();
        assertThat(cluster.dynamic.values()).containsOnly(millis(1000));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void aRestartDoesNotSucceedAfterABrokerThatMissedItsRaiseHasReturned(
            boolean overridesConfigs, boolean returnsAfterTheCall) {
        cluster.dynamic.clear();
        cluster.nodes.keySet().forEach(node -> cluster.dynamic.put(node + "/log.retention.ms", millis(720)));
        UpgradeRequest.Builder request =
                overridesConfigs ? hours(1000).override(PreflightCheck.CONFIGS, "a plugin's key") : hours(1000);
        SimulatedNode unstable = cluster.node(3);
        cluster.beforeConfigWrite = () -> {
            takeOfflineBriefly(cluster.node(2));
            takeOfflineBriefly(unstable);
            cluster.beforeConfigWrite =
                    returnsAfterTheCall ? () -> unstable.running = false : () -> takeOfflineBriefly(unstable);
        };
        cluster.staticSettingsNeedOnlineBroker = !returnsAfterTheCall;
        UpgradePlan plan = plan(request);
        if (returnsAfterTheCall) {
            assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
            cluster.beforeConfigWrite = () -> {};
            unstable.start(cluster.nanos());
            cluster.sleep(Duration.ofMinutes(5));
            // The files already have the new time, so this plan no longer recognizes the pin.
            plan = plan(request);
        }

        assertThat(simulation.start(plan).describe())
                .contains("BLOCKED", "The run has not changed the dynamic log.retention.ms of broker 3");

        cluster.dynamic.put("3/log.retention.ms", millis(1000));
        simulation.start(plan).requireSuccess();
        assertThat(cluster.dynamic.values()).containsOnly(millis(1000));
    }

    @Test
    void aRollbackDoesNotSucceedWhileAnOfflineBrokerKeepsAPlannedShorteningThatWasMadeByHand() {
        cluster.dynamic.clear();
        cluster.nodes.keySet().forEach(node -> cluster.dynamic.put(node + "/log.retention.ms", millis(720)));
        UpgradePlan plan = plan(hours(300));
        stopAfterOneNode(plan);
        cluster.dynamic.replaceAll((pin, time) -> millis(300));
        simulation.start(plan).requireSuccess();
        SimulatedNode unstable = cluster.node(2);
        takeOfflineBriefly(unstable);
        cluster.beforeConfigWrite = () -> unstable.running = false;

        assertThat(simulation.rollBack(plan).describe())
                .contains("BLOCKED", "Could not confirm the change of the dynamic log.retention.ms of broker 2");

        cluster.beforeConfigWrite = () -> {};
        unstable.start(cluster.nanos());
        simulation.rollBack(plan).requireSuccess();
        assertThat(cluster.dynamic.values()).containsOnly(millis(720));
    }

    @ParameterizedTest
    @CsvSource({"2000", "900"})
    void aCorrectedTimeDoesNotPassAMissedRaise(int correctedHours) {
        cluster.dynamic.clear();
        cluster.nodes.keySet().forEach(node -> cluster.dynamic.put(node + "/log.retention.ms", millis(720)));
        cluster.staticSettingsNeedOnlineBroker = true;
        cluster.beforeConfigWrite = () -> {
            takeOfflineBriefly(cluster.node(2));
            takeOfflineBriefly(cluster.node(3));
            cluster.beforeConfigWrite = () -> takeOfflineBriefly(cluster.node(3));
        };
        assertThat(simulation.start(plan(hours(1000))).outcome()).isEqualTo(Outcome.BLOCKED);
        cluster.beforeConfigWrite = () -> {};

        UpgradePlan corrected = plan(hours(correctedHours).override(PreflightCheck.CONFIGS, "a plugin's key"));

        assertThat(simulation.start(corrected).describe())
                .contains("BLOCKED", "of broker 3 from " + millis(720) + " to " + millis(correctedHours));
    }

    @Test
    void anOverrideStillCoversARaiseThatTheOperatorHasUndoneAfterTheRun() {
        UpgradeRequest.Builder request = hours(1000).override(PreflightCheck.CONFIGS, "the shorter time is intended");
        simulation.start(plan(request)).requireSuccess();
        cluster.dynamic.put(PIN, millis(720));

        simulation.start(plan(request)).requireSuccess();

        assertThat(cluster.dynamic).containsEntry(PIN, millis(720));
    }

    @Test
    void aRollbackWithANewPlanWarnsOfAShorteningThatWasMadeByHand() {
        UpgradePlan plan = plan(hours(300));
        stopAfterOneNode(plan);
        cluster.dynamic.put(PIN, millis(300));
        simulation.start(plan).requireSuccess();
        UpgradePlan newPlan = plan(hours(300));

        assertThat(simulation.rollBack(newPlan).describe())
                .contains("ROLLED_BACK", shorterTimeWarning("the cluster", 300));
    }

    @ParameterizedTest
    @CsvSource({"280", "500", "720"})
    void theRollbackOfACorrectedPlanReturnsToTheOriginalTime(int correctedHours) {
        cluster.dynamic.clear();
        cluster.nodes.keySet().forEach(node -> cluster.dynamic.put(node + "/log.retention.ms", millis(720)));
        // The first plan shortens only the pin of broker 1.
        cluster.beforeConfigWrite = () -> cluster.beforeConfigWrite = () -> {
            throw new org.apache.kafka.common.errors.TimeoutException("lost");
        };
        assertThat(simulation.start(plan(hours(300))).outcome()).isEqualTo(Outcome.BLOCKED);
        cluster.beforeConfigWrite = () -> {};
        UpgradePlan corrected = plan(hours(correctedHours));
        simulation.start(corrected).requireSuccess();

        assertThat(successful(simulation.rollBack(corrected)).warnings()).isEmpty();
        assertThat(cluster.dynamic.values()).containsOnly(millis(720));
    }

    @Test
    void aTimeThatWasSetByHandBeforeACorrectedPlanCountsAsTheOriginalOne() {
        stopAfterOneNode(plan(hours(300)));
        cluster.dynamic.put(PIN, millis(300));
        UpgradePlan corrected = plan(hours(280));
        simulation.start(corrected).requireSuccess();

        assertThat(simulation.rollBack(corrected).describe())
                .contains("ROLLED_BACK", shorterTimeWarning("the cluster", 300));
        assertThat(cluster.dynamic).containsEntry(PIN, millis(300));
    }

    @Test
    void aRollbackReturnsToADynamicTimeThatWasShorterThanTheFilesBeforeTheRun() {
        cluster.dynamic.put(PIN, millis(300));
        stopAfterOneNode(plan(hours(300)));
        UpgradePlan corrected = plan(hours(280));
        simulation.start(corrected).requireSuccess();

        assertThat(simulation.rollBack(corrected).outcome()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(cluster.dynamic).containsEntry(PIN, millis(300));
    }

    private static String shorterTimeWarning(String scope, int hoursLeft) {
        return "The rollback has not changed the dynamic log.retention.ms of " + scope + " from " + millis(hoursLeft)
                + " to " + millis(720) + ", so this shorter time overrides the files.";
    }

    private void takeOfflineBriefly(SimulatedNode node) {
        node.running = false;
        node.lostUntil = Optional.of(cluster.nanos() + Duration.ofSeconds(20).toNanos());
    }

    @Test
    void theJournalKeepsAChangeThatANewPlanNoLongerSees() {
        cluster.beforeConfigWrite = () -> {
            throw new org.apache.kafka.common.errors.TimeoutException("lost");
        };
        assertThat(simulation.start(plan(hours(300))).outcome()).isEqualTo(Outcome.BLOCKED);
        cluster.beforeConfigWrite = () -> {};

        simulation.start(plan(hours(300))).requireSuccess();
        assertThat(cluster.dynamic).containsEntry(PIN, millis(300));
    }

    @Test
    void aCorrectedPlanWithdrawsAShorterPin() {
        stopAfterOneNode(plan(hours(300)));
        simulation.start(plan(hours(720))).requireSuccess();
        assertThat(cluster.dynamic).containsEntry(PIN, millis(720));
    }

    @Test
    void aCorrectedPlanDoesNotSucceedBehindTheRaisedPin() {
        ConfigChange reverted =
                ConfigChange.of(Map.of(HOURS, "1000", "replica.selector.class", SimulatedLifecycle.FATAL), Set.of());
        assertThat(simulation
                        .start(plan(UpgradeRequest.restart().change(reverted)))
                        .outcome())
                .isEqualTo(Outcome.BLOCKED);
        UpgradePlan corrected = plan(hours(2000));
        assertThat(simulation.start(corrected).describe()).contains("BLOCKED", millis(2000));
        cluster.dynamic.put(PIN, millis(2000));
        simulation.start(corrected).requireSuccess();
    }

    @Test
    void aRerunLeavesAValueThatTheOperatorHasSetBack() {
        UpgradePlan plan = plan(hours(300));
        simulation.start(plan).requireSuccess();
        cluster.dynamic.put(PIN, millis(720));
        simulation.start(plan).requireSuccess();
        assertThat(cluster.dynamic).containsEntry(PIN, millis(720));
    }

    @Test
    void aCanaryGetsNoValueOfItsOwnButRaisesTheClustersPin() {
        UpgradePlan canary = plan(hours(1000).onlyNodes(Set.of(2)));
        assertThat(canary.describe()).contains("It also applies to brokers 1");
        simulation.start(canary).requireSuccess();
        assertThat(cluster.dynamic).isEqualTo(Map.of(PIN, millis(1000)));

        simulation.start(plan(hours(1000).onlyNodes(Set.of(1, 3)))).requireSuccess();
        assertThat(cluster.dynamic).isEqualTo(Map.of(PIN, millis(1000)));
    }

    /** Release a4920b2 planned each of these changes. */
    @ParameterizedTest
    @CsvSource({"cluster, 168, false", "cluster, 168, true", "2, 300, false", "2, 300, true", "2, 1000, false"})
    void aStoredChangeThatBreaksTheRulesIsNotMade(String scope, int time, boolean isOnlyInJournal) throws IOException {
        UpgradePlan fresh = plan(
                scope.equals("cluster")
                        ? UpgradeRequest.restart().change(ConfigChange.unsetting(HOURS))
                        : hours(time).onlyNodes(Set.of(2)));
        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        UpgradePlanJson.write(fresh, saved);
        String pins = "{\"pinChanges\": {\"" + scope + "/log.retention.ms\": \"" + millis(720) + " -> " + millis(time)
                + "\"},";
        UpgradePlan stored = UpgradePlanJson.read(new ByteArrayInputStream((pins
                        + saved.toString(StandardCharsets.UTF_8)
                                .substring(1)
                                .replaceAll("\"pinChanges\" : \\{[^}]*},|\"pinChanges\" : \"\\w+\",", ""))
                .getBytes(StandardCharsets.UTF_8)));
        assertThat(stored.pinChanges()).hasSize(1);
        assertThatThrownBy(() -> fresh.requireSameAs(stored.toJson())).hasMessageContaining("pin " + scope);
        if (time > 720) {
            assertThat(simulation.start(stored).describe()).contains("BLOCKED", "no node was stopped", "plan again");
            assertThat(cluster.dynamic).isEqualTo(Map.of(PIN, millis(720)));
            simulation.start(fresh).requireSuccess();
            assertThat(cluster.dynamic).isEqualTo(Map.of(PIN, millis(time)));
            return;
        }
        if (isOnlyInJournal) {
            stopAfterOneNode(stored);
        }

        assertThat(simulation.start(isOnlyInJournal ? fresh : stored).describe())
                .contains("FINISHED", "has no effect", "quorate.configs()");
        assertThat(cluster.dynamic).isEqualTo(Map.of(PIN, millis(720)));
        simulation.rollBack(stored).requireSuccess();
        assertThat(cluster.dynamic).isEqualTo(Map.of(PIN, millis(720)));
    }

    @Test
    void aRunThatIsAbortedBeforeItsFirstStopNamesTheRaisedPin() {
        CompletableFuture<UpgradeExecution> run = new CompletableFuture<>();
        cluster.beforeConfigWrite = () -> run.join().abort();

        run.complete(simulation.coordinator().build().start(plan(hours(7200))));

        assertThat(run.join().await(Duration.ofMinutes(1)).describe())
                .contains("ABORTED", "to " + millis(7200) + " is in effect", "\"" + millis(720) + "\")");
        assertThat(cluster.rounds).isEmpty();
    }

    @Test
    void aRollTimeIsAPinTooButAValueThatDiffersFromTheFilesIsNot() {
        cluster.dynamic.putAll(Map.of(PIN, millis(500), "cluster/log.roll.ms", millis(168)));
        UpgradePlan plan = plan(UpgradeRequest.restart()
                .change(ConfigChange.of(Map.of(HOURS, "1000", "log.roll.hours", "24"), Set.of())));
        assertThat(plan.describe())
                .contains(".set(\"log.retention.ms\", \"3600000000\")")
                .doesNotContain("delete it");
        simulation.start(plan).requireSuccess();
        assertThat(cluster.dynamic).isEqualTo(Map.of(PIN, millis(500), "cluster/log.roll.ms", millis(24)));
    }

    @Test
    void withoutThePermissionOnlyARaiseIsRefused() {
        cluster.beforeConfigWrite = () -> {
            throw new ClusterAuthorizationException("denied");
        };
        UpgradePlan raise = plan(hours(1000));
        assertThat(simulation.start(raise).describe())
                .contains("BLOCKED", "Configs.cluster()).set(\"log.retention.ms\", \"3600000000\")");
        assertThat(cluster.rounds).isEmpty();
        cluster.dynamic.put(PIN, millis(1000));
        simulation.start(raise).requireSuccess();

        assertThat(simulation.start(plan(hours(300))).describe()).contains("FINISHED", "has no effect until");
    }

    @Test
    void aPlanOrTicketWithoutThePinDoesNotGainTheWrite() {
        cluster.dynamic.clear();
        UpgradePlan earlier = plan(hours(1000));
        cluster.dynamic.put(PIN, millis(720));

        assertThatThrownBy(() -> plan(hours(1000)).requireSameAs(earlier.toJson()))
                .hasMessageContaining(PIN);
        assertThat(simulation.start(earlier).describe()).contains("BLOCKED", "has no effect");
        assertThat(cluster.rounds).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1000, BLOCKED", "24, FINISHED"})
    void aJournalWithoutThePinDoesNotGainTheWrite(int time, Outcome outcome) {
        cluster.dynamic.put(PIN, millis(500));
        UpgradePlan earlier = plan(hours(time));
        stopAfterOneNode(earlier);
        cluster.dynamic.put(PIN, millis(720));

        // The new plan of the shorter time has the write, but no consent.
        assertThat(simulation.start(time > 720 ? earlier : plan(hours(time))).outcome())
                .isEqualTo(outcome);
        assertThat(cluster.dynamic).containsEntry(PIN, millis(720));
    }

    @ParameterizedTest
    @CsvSource({
        "message.max.bytes, 10, BLOCKED",
        "message.max.bytes, 6, ROLLED_BACK",
        "max.connections, 10, ROLLED_BACK",
        "log.retention.ms, 10, ROLLED_BACK"
    })
    void aRollbackStopsOnlyIfItWouldDeleteRecords(String key, int days, Outcome outcome) {
        UpgradePlan plan = plan(UpgradeRequest.to(Simulation.OLD));
        assertThat(plan.describe()).contains("you can remove the pin");
        simulation.start(plan).requireSuccess();
        cluster.dynamic.clear();
        cluster.dynamic.put("cluster/" + key, "2000000000");
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(days)));
        cluster.rounds.clear();

        assertThat(plan(UpgradeRequest.to(KafkaVersion.of("3.8.0"))).describe().contains("data-loss FAILED"))
                .isEqualTo(outcome == Outcome.BLOCKED);
        assertThat(simulation.rollBack(plan).outcome()).isEqualTo(outcome);
        assertThat(cluster.rounds.isEmpty()).isEqualTo(outcome == Outcome.BLOCKED);
    }

    @ParameterizedTest
    @CsvSource({
        "3.9.2, 4, 40, true, false",
        "3.9.2, 4, 10, true, true",
        "4.1.2, 4, 40, true, true",
        "3.9.2, 2, 40, false, true"
    })
    void aThreadCountNeedsConsentOnlyForACertainLoss(
            String release, String count, int days, boolean warns, boolean executable) {
        cluster.nodes.values().forEach(node -> node.runs = KafkaVersion.of(release));
        cluster.dynamic.putAll(Map.of(PIN, "-1", "cluster/" + FETCHERS, count));
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(days)));

        UpgradePlan plan = plan(UpgradeRequest.restart());
        assertThat(plan.describe().contains(FETCHERS)).isEqualTo(warns);
        assertThat(plan.isExecutable()).isEqualTo(executable);
    }

    @Test
    void theCountInTheFileIsARemedyThatARollbackDoesNotSilentlyUndo() {
        cluster.dynamic.putAll(Map.of(PIN, "-1", "cluster/" + FETCHERS, "4"));
        cluster.oldestRecords.put("t0", Instant.EPOCH);
        UpgradePlan plan = plan(UpgradeRequest.restart().change(ConfigChange.setting(FETCHERS, "4")));
        simulation.start(plan).requireSuccess();

        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "KAFKA-20890");
        cluster.dynamic.put("cluster/" + FETCHERS, "2");
        simulation.rollBack(plan).requireSuccess();
    }

    @Test
    void aRepeatedCallDoesNotPassABrokerThatLostTheDefaults() {
        loseDefaultsInRestart();
        for (int call = 0; call < 2; call++) {
            assertThat(simulation.start(plan(UpgradeRequest.restart())).describe())
                    .contains("BLOCKED", FETCHERS);
        }
        assertThat(cluster.rounds).hasSize(1);
    }

    @Test
    void defaultsThatWereMissingBeforeOrArriveLateStopNothing() {
        int[] reads = new int[4];
        cluster.ignoredDefaults =
                node -> Observed.present(node == 1 || ++reads[node] == 2 ? List.of(FETCHERS) : List.of());
        assertThat(simulation.start(plan(UpgradeRequest.restart())).describe())
                .contains("FINISHED", "broker 1 does not use")
                .doesNotContain("broker 2 does not use");
    }

    @Test
    void aNodeThatDoesNotRejoinIsReportedEveryMinute() {
        cluster.node(2).recovery = Duration.ofSeconds(200);
        simulation.lifecycle().log = node -> List.of(
                "ERROR Error loading metadata",
                "java.lang.RuntimeException: no topic",
                "\tat org.apache.kafka.image.TopicsDelta.maybeReplayClearElrRecord(TopicsDelta.java:1)");
        List<String> events = new ArrayList<>();
        simulation
                .coordinator()
                .listener(event -> events.add(event.describe()))
                .build()
                .start(plan(UpgradeRequest.restart()))
                .await(Duration.ofMinutes(1))
                .requireSuccess();

        assertThat(events)
                .filteredOn(text -> text.contains("Still waiting for node 2"))
                .hasSize(3)
                .allMatch(text -> text.contains("no topic") && text.contains(".checkpoint"));
    }
}
