// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.gap.StoredSubjects;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No start deletes records. Brokers 1 to 3 keep 30 days, and topic t0 has records of ten days. The simulation itself fails a test in which a
 * broker starts with less, unless the test expects that.
 */
class StartCheckTest {
    private static final String HOURS = "log.retention.hours";
    private static final String DYNAMIC_KEY = "log.retention.ms";
    private static final String THIRTY_DAYS = String.valueOf(Duration.ofDays(30).toMillis());

    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Weather.CALM);
    private Simulation simulation = Simulation.of(cluster);

    @BeforeEach
    void keepThirtyDaysOfTenDayOldRecords() {
        for (int broker = 1; broker <= 3; broker++) {
            runWith(simulation.addBroker(Simulation.OLD).nodeId, "720");
            cluster.addPartition(List.of(broker, broker % 3 + 1, (broker + 1) % 3 + 1));
        }
        for (int controller = 4; controller <= 6; controller++) {
            cluster.add(NodeRole.CONTROLLER, Optional.empty(), Simulation.OLD);
        }
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(10)));
        cluster.settle();
    }

    @Test
    void aStoppedBrokerWhoseFileDeletesRecordsStaysDownUntilThatIsCorrected() {
        UpgradePlan plan = plan(restartOf(3));
        editAndCrash(3, "24");

        for (int call = 0; call < 2; call++) {
            assertThat(simulation.start(plan).describe())
                    .contains("BLOCKED", "Broker 3 was not started", "brokers 1", HOURS + "=24", "Topics: t0");
            assertThat(cluster.node(3).starts).isOne();
        }

        cluster.node(3).files.put(HOURS, "720");
        simulation.start(plan).requireSuccess();
        assertThat(cluster.node(3).running).isTrue();
    }

    @Test
    void anOverrideStartsIt() {
        editAndCrash(3, "24");
        assertThat(simulation.start(plan(restartOf(3))).describe()).contains("BLOCKED", "PreflightCheck.DATA_LOSS");
        cluster.losses.areExpected = true;

        simulation
                .start(plan(restartOf(3).override(PreflightCheck.DATA_LOSS, "archived")))
                .requireSuccess();

        assertThat(cluster.node(3).loaded).containsEntry(HOURS, "24");
    }

    @ParameterizedTest
    @ValueSource(strings = {"300", "720", "-1"})
    void aStoppedBrokerThatKeepsTheRecordsIsStarted(String hours) {
        editAndCrash(3, hours);

        simulation.start(plan(restartOf(3))).requireSuccess();

        assertThat(cluster.node(3).loaded).containsEntry(HOURS, hours);
    }

    @ParameterizedTest
    @CsvSource({"correction, 300", "rollback, 720", "override, 24"})
    void theRequestsOwnChangeIsJudgedForABrokerThatIsDown(String wayForward, String finalHours) {
        editAndCrash(3, "720");
        UpgradePlan plan = plan(retentionOfBroker3("24"));

        assertThat(simulation.start(plan).describe())
                .contains("BLOCKED", "Broker 3 was not started", "Topics: t0", "the request's own change");
        assertThat(cluster.node(3).starts).isOne();

        cluster.losses.areExpected = wayForward.equals("override");
        UpgradeResult result = switch (wayForward) {
            case "correction" -> simulation.start(plan(retentionOfBroker3("300")));
            case "rollback" -> simulation.rollBack(plan);
            default -> simulation.start(plan(retentionOfBroker3("24").override(PreflightCheck.DATA_LOSS, "archived")));
        };
        result.requireSuccess();
        assertThat(cluster.node(3).running).isTrue();
        assertThat(cluster.node(3).loaded).containsEntry(HOURS, finalHours);
    }

    @ParameterizedTest
    @CsvSource({"24, false", "280, true"})
    void aCorrectedChangeIsJudgedForABrokerThatTheRunLeftDown(String correctedHours, boolean isStarted) {
        letPlansJudgeRetention();
        UpgradePlan plan = plan(retentionOfBroker3("300"));
        cluster.afterStart = node -> cluster.node(node).running = false;
        assertThat(simulation.start(plan).describe()).contains("Restoring the node also failed");
        cluster.afterStart = _ -> {};
        cluster.sleep(Duration.ofMinutes(1));

        UpgradeResult result = simulation.start(plan(retentionOfBroker3(correctedHours)));

        assertThat(cluster.node(3).running).as(result.describe()).isEqualTo(isStarted);
        simulation.start(plan).requireSuccess();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefusedChangeIsStillJudgedAfterTheOperatorHasStartedTheBroker(boolean isAccepted) {
        letPlansJudgeRetention();
        editAndCrash(3, "720");
        UpgradePlan plan = plan(retentionOfBroker3("24"));
        assertThat(simulation.start(plan).describe()).contains("Broker 3 was not started");
        cluster.node(3).files.put(HOURS, "720");
        cluster.node(3).start(cluster.nanos());
        cluster.sleep(Duration.ofMinutes(1));

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", "was not stopped", "Topics: t0");

        cluster.losses.areExpected = isAccepted;
        UpgradeRequest.Builder next = isAccepted
                ? retentionOfBroker3("24").override(PreflightCheck.DATA_LOSS, "archived")
                : retentionOfBroker3("300");
        simulation.start(plan(next)).requireSuccess();
        assertThat(cluster.node(3).loaded).containsEntry(HOURS, isAccepted ? "24" : "300");
    }

    @Test
    void aHarmlessChangeOfABrokerThatIsDownIsApplied() {
        editAndCrash(3, "720");

        simulation.start(plan(retentionOfBroker3("300"))).requireSuccess();

        assertThat(cluster.node(3).loaded).containsEntry(HOURS, "300");
    }

    @Test
    void aLossThatThePlanShowsAndAcceptsAlsoPassesIfTheBrokerHasCrashedSince() {
        letPlansJudgeRetention();
        UpgradePlan plan = plan(retentionOfBroker3("24").override(PreflightCheck.DATA_LOSS, "archived"));
        editAndCrash(3, "720");
        cluster.losses.areExpected = true;

        simulation.start(plan).requireSuccess();

        assertThat(cluster.node(3).loaded).containsEntry(HOURS, "24");
    }

    @Test
    void aDynamicDefaultMakesTheFileHarmless() {
        cluster.dynamic.put("cluster/" + DYNAMIC_KEY, THIRTY_DAYS);
        editAndCrash(3, "24");

        simulation.start(plan(restartOf(3))).requireSuccess();

        assertThat(cluster.node(3).running).isTrue();
    }

    @Test
    void brokersThatDisagreeStillShowThatRecordsAreAtRisk() {
        runWith(1, "900");
        editAndCrash(3, "24");

        assertThat(simulation.start(plan(restartOf(3))).describe()).contains("Broker 3 was not started");
    }

    @Test
    void aBrokerIsNotComparedWithOneThatSharesOnlyOtherTopics() {
        List.of(1, 2, 3).forEach(broker -> runWith(broker, "24"));
        runWith(simulation.addBroker(Simulation.OLD).nodeId, "720");
        cluster.addPartition(List.of(7, 3, 1));
        editAndCrash(3, "24");

        simulation.start(plan(restartOf(3))).requireSuccess();

        assertThat(cluster.node(3).running).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatItRanWithInAnEarlierRunCountsUnlessTheClusterWasReconfiguredSince(boolean isReconfigured) {
        runWith(3, "24");
        simulation.start(plan(UpgradeRequest.restart())).requireSuccess();
        if (isReconfigured) {
            List.of(1, 2, 3).forEach(broker -> runWith(broker, "900"));
        }
        editAndCrash(3, "24");

        UpgradeResult result = simulation.start(plan(restartOf(3)));

        assertThat(cluster.node(3).running).as(result.describe()).isEqualTo(!isReconfigured);
    }

    @ParameterizedTest
    @CsvSource({"24, 720, true", "720, 24, false"})
    void whatItRanWithAlsoCountsIfNoRunHasRecordedTheOthers(String ownHours, String otherHours, boolean isStarted) {
        List.of(1, 2).forEach(broker -> runWith(broker, otherHours));
        runWith(3, ownHours);
        simulation.start(plan(restartOf(3))).requireSuccess();
        editAndCrash(3, "24");

        UpgradeResult result = simulation.start(plan(restartOf(3)));

        assertThat(cluster.node(3).running).as(result.describe()).isEqualTo(isStarted);
    }

    @ParameterizedTest
    @CsvSource({"2, false", "3, false", "2, true"})
    void inARollbackABrokerThatIsHeldBackKeepsNoOtherDown(int heldBack, boolean hidesStoppedBrokers) {
        UpgradePlan plan = simulation.restart("num.io.threads", "9");
        simulation.start(plan).requireSuccess();
        cluster.brokerList.hidesStoppedBrokers = hidesStoppedBrokers;
        cluster.rounds.clear();
        int other = 5 - heldBack;
        editAndCrash(heldBack, "24");
        editAndCrash(other, "720");

        UpgradeResult result = simulation.rollBack(plan);

        assertThat(result.describe()).contains("BLOCKED", "Broker " + heldBack + " was not started");
        assertThat(cluster.node(other).running).as(result.describe()).isTrue();
        assertThat(cluster.rounds).isEmpty();

        cluster.node(heldBack).files.put(HOURS, "720");
        simulation.rollBack(plan).requireSuccess();
    }

    @Test
    void aResumedRunHoldsBackTheBrokerThatItLeftDownAndStartsAnother() {
        UpgradePlan plan = plan(restartOf(1, 2, 3));
        simulation.lifecycle().misfortune = node -> {
            throw new KillingJournal.Killed();
        };
        assertThatThrownBy(() -> simulation.start(plan)).hasCauseInstanceOf(KillingJournal.Killed.class);
        simulation.lifecycle().misfortune = node -> {};
        cluster.node(1).files.put(HOURS, "24");
        editAndCrash(3, "720");

        assertThat(simulation.start(plan).describe()).contains("Broker 1 was not started", "did not run with before");
        assertThat(cluster.node(3).running).isTrue();
        assertThat(cluster.rounds).containsExactly(Set.of(1));

        cluster.node(1).files.put(HOURS, "720");
        simulation.start(plan).requireSuccess();
    }

    @Test
    void aClaimedBrokerBesideOneThatIsHeldBackKeepsNoThirdDown() {
        runWith(simulation.addBroker(Simulation.OLD).nodeId, "720");
        UpgradePlan plan = plan(restartOf(1, 2, 3));
        simulation.lifecycle().misfortune = node -> {
            throw new KillingJournal.Killed();
        };
        assertThatThrownBy(() -> simulation.start(plan)).hasCauseInstanceOf(KillingJournal.Killed.class);
        simulation.lifecycle().misfortune = node -> {};
        cluster.node(1).files.put(HOURS, "24");
        editAndCrash(2, "720");
        editAndCrash(3, "720");
        cluster.claims.nodesOfOtherTool.add(2);

        UpgradeResult result = simulation.start(plan);

        assertThat(result.describe()).contains("Broker 1 was not started").doesNotContain("waiting for a claim");
        assertThat(cluster.node(2).running).isFalse();
        assertThat(cluster.node(3).running).as(result.describe()).isTrue();
    }

    @Test
    void aRefusedStartDoesNotExemptABrokerThatWasFoundDownFromClaims() {
        UpgradePlan plan = plan(restartOf(3));
        editAndCrash(3, "24");
        assertThat(simulation.start(plan).describe()).contains("Broker 3 was not started");
        cluster.claims.nodesOfOtherTool.add(3);
        cluster.node(3).files.put(HOURS, "720");

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", "the storage team holds [3]");
        assertThat(cluster.node(3).running).isFalse();

        cluster.claims.nodesOfOtherTool.clear();
        simulation.start(plan).requireSuccess();
    }

    @Test
    void aBrokerThatTheRunHasStoppedForItsSettingsStaysExemptFromClaims() {
        UpgradePlan plan = planWithUnreadableEditOfBroker3();
        editAndCrash(3, "24");
        assertThat(simulation.start(plan).describe()).contains("the run has stopped it");
        cluster.claims.nodesOfOtherTool.add(3);
        cluster.node(3).files.put(HOURS, "720");

        simulation.start(plan).requireSuccess();

        assertThat(cluster.node(3).running).isTrue();
    }

    @Test
    void aFailedUpdateDoesNotStartTheEditThatItWasToReplace() {
        cluster.nodes.values().forEach(node -> node.files.put(HOURS, "24"));
        UpgradePlan plan = simulation.plan(request -> request.change(ConfigChange.setting(HOURS, "720")));
        simulation.lifecycle().full.addAll(List.of(1, 2, 3));

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", "the disk is full", "was not started");

        simulation.lifecycle().full.clear();
        simulation.start(plan).requireSuccess();
    }

    @Test
    void aBrokerWithAnUnreadableFileIsStoppedOnceInEachCallUntilItIsCorrected() {
        UpgradePlan plan = planWithUnreadableEditOfBroker3();

        for (int call = 1; call <= 3; call++) {
            assertThat(simulation.start(plan).describe())
                    .contains("BLOCKED", "the run has stopped it", "Before its next start", "Topics: t0")
                    .doesNotContain("at once");
            assertThat(cluster.node(3).running).isFalse();
            assertThat(cluster.node(3).starts).isEqualTo(1 + call);
        }

        cluster.node(3).files.put(HOURS, "720");
        simulation.start(plan).requireSuccess();
        assertThat(cluster.violations).isEmpty();
    }

    /** The copy was saved with the edit, and a lifecycle that restores whole files brings that back. */
    @Test
    void aRollbackKeepsTheCorrectionOfAnUnreadableFile() {
        simulation.lifecycle().restoresKeys = false;
        simulation.lifecycle().readsFiles = false;
        cluster.losses.areExpected = true;
        cluster.node(3).files.put(HOURS, "24");
        UpgradePlan plan = plan(restartOf(3).change(ConfigChange.setting("plugin.mode", "new")));
        cluster.node(3).files.put("plugin.mode", "old");
        cluster.node(3).loaded.put("plugin.mode", "old");
        assertThat(simulation.start(plan).describe()).contains("the run has stopped it");
        cluster.node(3).files.put(HOURS, "720");
        cluster.losses.areExpected = false;

        simulation.rollBack(plan).requireSuccess();

        assertThat(cluster.node(3).loaded).containsEntry(HOURS, "720").containsEntry("plugin.mode", "old");
    }

    @Test
    void itIsStoppedLongBeforeItHasCaughtUp() {
        UpgradePlan plan = planWithUnreadableEditOfBroker3();
        cluster.afterStart = node -> cluster.partitions.get(1).lagging.put(3, Long.MAX_VALUE);

        UpgradeResult result = simulation.start(plan);

        assertThat(result.describe()).contains("the run has stopped it");
        assertThat(Duration.ofNanos(cluster.nanos() - cluster.node(3).startedAt))
                .isLessThan(Duration.ofSeconds(30));
    }

    @Test
    void itIsAlsoStoppedEarlyIfItWasSilentWhenItWasFirstAsked() {
        UpgradePlan plan = planWithUnreadableEditOfBroker3();
        cluster.staticSettingsNeedOnlineBroker = true;
        cluster.afterStart = node -> {
            cluster.partitions.get(1).lagging.put(3, Long.MAX_VALUE);
            cluster.beforeStaticSettingsRead = broker -> {
                cluster.node(broker).startedAt = cluster.nanos();
                cluster.beforeStaticSettingsRead = _ -> {};
            };
        };

        assertThat(simulation.start(plan).describe()).contains("the run has stopped it");

        assertThat(Duration.ofNanos(cluster.nanos() - cluster.node(3).startedAt))
                .isLessThan(Duration.ofSeconds(30));
    }

    @Test
    void itKeepsRunningIfAPartitionNeedsItForItsMinIsr() {
        UpgradePlan plan = planWithUnreadableEditOfBroker3();
        cluster.afterStart = node -> {
            cluster.sleep(Duration.ofSeconds(10));
            cluster.partitions.getFirst().lagging.put(2, Long.MAX_VALUE);
        };

        assertThat(simulation.start(plan).describe()).contains("could not stop it", "Stop this broker at once");

        assertThat(cluster.node(3).running).isTrue();
        assertThat(cluster.violations).isEmpty();
    }

    @Test
    void aPodIsNotDeletedBecauseItWouldReturnWithTheSameSettings() {
        simulation = simulation.with(SwapOrder.INSTALL_STOP_START);

        assertThat(simulation.start(planWithUnreadableEditOfBroker3()).describe())
                .contains("its platform would start it again");

        assertThat(cluster.node(3).starts).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"24, true", "300, false"})
    void aBrokerThatIgnoresItsDynamicRetentionIsStoppedOnlyIfItsFileDeletesRecords(String hours, boolean isStopped) {
        List.of(1, 2, 3).forEach(broker -> runWith(broker, hours));
        cluster.dynamic.put("cluster/" + DYNAMIC_KEY, THIRTY_DAYS);
        cluster.ignoredDefaults =
                node -> Observed.present(cluster.node(node).starts > 1 ? List.of(DYNAMIC_KEY) : List.of());
        UpgradePlan plan = plan(restartOf(3));

        String result = simulation.start(plan).describe();

        assertThat(result).contains("BLOCKED", "does not use the dynamic value of " + DYNAMIC_KEY);
        assertThat(cluster.node(3).running).as(result).isEqualTo(!isStopped);
        assertThat(result.contains("put " + DYNAMIC_KEY + "=" + THIRTY_DAYS + " into its file"))
                .isEqualTo(isStopped);

        cluster.node(3).files.put(DYNAMIC_KEY, THIRTY_DAYS);
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(cluster.node(3).running).isTrue();
        cluster.ignoredDefaults = node -> Observed.present(List.of());
        simulation.start(plan).requireSuccess();
    }

    @ParameterizedTest
    @CsvSource({"log.retention.ms, 2592000000", "log.retention.hours, 300", "num.io.threads, 16"})
    void aBrokerThatWasStoppedForIgnoringItsDynamicRetentionStaysDownUntilItsFileChanges(String key, String value) {
        List.of(1, 2, 3).forEach(broker -> runWith(broker, "24"));
        cluster.dynamic.put("cluster/" + DYNAMIC_KEY, THIRTY_DAYS);
        cluster.ignoredDefaults =
                node -> Observed.present(cluster.node(node).starts == 2 ? List.of(DYNAMIC_KEY) : List.of());
        UpgradePlan plan = plan(restartOf(3));
        assertThat(simulation.start(plan).describe()).contains("the run has stopped it");

        assertThat(simulation.start(plan).describe())
                .contains("Broker 3 was not started", "put " + DYNAMIC_KEY + "=" + THIRTY_DAYS + " into its file");
        assertThat(cluster.node(3).starts).isEqualTo(2);

        cluster.node(3).files.put(key, value);
        simulation.start(plan).requireSuccess();
        assertThat(cluster.node(3).running).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"UNREACHABLE, false", "DENIED, false", "DENIED, true"})
    void aRollbackThatCannotCheckTheRetentionStartsNodesButStopsNone(Gap.Category failure, boolean isAccepted) {
        UpgradePlan plan = simulation.plan();
        simulation.start(plan).requireSuccess();
        cluster.rounds.clear();
        editAndCrash(3, "720");
        cluster.brokerSettingsGap =
                Optional.of(new Gap(StoredSubjects.parse("configs of broker 1"), failure, "no answer"));

        assertThat(simulation.rollBack(plan).describe())
                .contains("BLOCKED", "whether the brokers keep their retention");
        assertThat(cluster.node(3).running).isTrue();
        assertThat(cluster.rounds).isEmpty();

        if (isAccepted) {
            plan = simulation.plan(request -> request.override(PreflightCheck.DATA_LOSS, "checked by hand"));
        } else {
            cluster.brokerSettingsGap = Optional.empty();
        }
        simulation.rollBack(plan).requireSuccess();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void aRollbackThatStopsNoBrokerNeedsNoConfigs(int changedNode) {
        UpgradePlan plan = plan(restartOf(changedNode).change(ConfigChange.setting("num.io.threads", "9")));
        simulation.start(plan).requireSuccess();
        if (cluster.node(changedNode).role.isBroker()) {
            editAndCrash(changedNode, "720");
        }
        cluster.brokerSettingsGap =
                Optional.of(new Gap(StoredSubjects.parse("configs of broker 1"), Gap.Category.DENIED, "no ACL"));

        UpgradeResult result = simulation.rollBack(plan);

        result.requireSuccess();
        assertThat(result.warnings()).anyMatch(warning -> warning.contains("whether the brokers keep their retention"));
        assertThat(cluster.node(changedNode).loaded).doesNotContainKey("num.io.threads");
    }

    private void letPlansJudgeRetention() {
        cluster.surroundings = survey -> {
            Map<Integer, Map<String, List<ConfigValue>>> settings = new TreeMap<>();
            cluster.brokerSettings().orElse(Map.of()).forEach((node, broker) -> settings.put(node, broker.values()));
            return survey.brokerSettings(settings).oldestRecords(cluster.observeOldestRecords());
        };
    }

    private UpgradePlan planWithUnreadableEditOfBroker3() {
        simulation.lifecycle().hasTemplates = true;
        cluster.losses.areExpected = true;
        cluster.node(3).files.put(HOURS, "24");
        return plan(restartOf(3));
    }

    private void runWith(int broker, String hours) {
        cluster.node(broker).files.put(HOURS, hours);
        cluster.node(broker).loaded.put(HOURS, hours);
    }

    private void editAndCrash(int broker, String hours) {
        cluster.node(broker).files.put(HOURS, hours);
        cluster.node(broker).running = false;
        cluster.sleep(Duration.ofMinutes(1));
    }

    private static UpgradeRequest.Builder retentionOfBroker3(String hours) {
        return restartOf(3).change(ConfigChange.setting(HOURS, hours));
    }

    private static UpgradeRequest.Builder restartOf(Integer... nodes) {
        return UpgradeRequest.restart().onlyNodes(Set.of(nodes));
    }

    private UpgradePlan plan(UpgradeRequest.Builder request) {
        return UpgradePlanner.targeting(Simulation.careless(request).build()).plan(simulation.survey());
    }
}
