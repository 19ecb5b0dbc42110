// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.error.RefusedException;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Unfinished restarts and upgrades of a release are continued and rolled back as the optional entries of their journals demand. */
@Tag("sweep")
class ReleasedJournalEntriesTest {
    private static final String HOURS = "log.retention.hours";
    private static final String THREADS = "num.io.threads";
    private static final String CLIENT_AUTH = "ssl.client.auth";
    private static final String KEYSTORE = "ssl.keystore.location";
    private static final String PROTOCOL = "inter.broker.protocol.version";

    /** Brokers do not report its value, so only the copy on the host has the previous one. */
    private static final String PLUGIN = "plugin.mode";

    /** What the journal of {@code unreplicated} holds for each partition that broker 2 leads. */
    private static final long JOURNALED_LOG_SIZE = 203;

    private Simulation simulation = Simulation.small();

    @TempDir
    private Path directory;

    @AfterEach
    void noStopWasUnsafe() {
        assertThat(simulation.cluster().violations).isEmpty();
    }

    /** An upgrade from 3.9.1 set 11 threads, a restart set 12, and the upgrade was started again. Its rollback has restored one node. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRollbackAfterALaterRunRestoresTheReleaseAndNamesTheSettingThatRemains(boolean resumes) throws IOException {
        ReleasedRun run = load("later-runs");

        UpgradeResult result = resumes ? run.resume() : run.rollBack();

        assertThat(result.describe()).contains("ROLLED_BACK", "did not restore", THREADS + "=12");
        assertEveryNodeRuns("3.9.1");
        assertEveryNodeHas(Map.of(THREADS, "12"));
    }

    /** A restart raised the retention from 168 hours and the threads from 8. Its rollback has restored one node. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRollbackKeepsTheRetentionThatItHasDecidedToKeep(boolean resumes) throws IOException {
        ReleasedRun run = load("kept-retention");
        // Without the old records, only the journal gives a reason to keep it.
        simulation.cluster().oldestRecords.clear();

        UpgradeResult result = resumes ? run.resume() : run.rollBack();

        assertThat(result.describe()).contains("ROLLED_BACK", "The rollback keeps", HOURS + "=720");
        assertEveryNodeHas(Map.of(HOURS, "720", THREADS, "8"));
    }

    /** Each broker had a pin of 720 hours. A first plan shortened that of broker 1 to 300, and a corrected plan with 280 was killed. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void thePinsOfACorrectedPlanReturnToTheirOriginalTime(boolean resumesFirst) throws IOException {
        ReleasedRun run = load("corrected-pins");
        if (resumesFirst) {
            run.resume().requireSuccess();
            assertEveryNodeHas(Map.of(HOURS, "280"));
            assertThat(simulation.cluster().dynamic).containsEntry("1/log.retention.ms", millis(280));
        }

        run.rollBack().requireSuccess();

        assertEveryNodeHas(Map.of(HOURS, "720"));
        assertThat(simulation.cluster().dynamic.values()).hasSize(3).containsOnly(millis(720));
    }

    /** The files were edited from 720 hours to 230, and then to 200. A plan accepted each loss, and no node was restarted yet. */
    @ParameterizedTest
    @CsvSource({"first loss seen, BLOCKED", "second loss seen, BLOCKED", "a new reason, FINISHED"})
    void noReasonThatWasGivenForAShownLossCoversAnUnseenOne(String reason, UpgradeResult.Outcome expected)
            throws IOException {
        load("later-consent");
        ReleasedRun.showLossesInPlans(simulation);
        simulation.cluster().losses.areExpected = true;
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(UpgradeRequest.restart())
                        .override(PreflightCheck.DATA_LOSS, reason)
                        .build())
                .plan(simulation.survey());
        simulation.lifecycle().readsFiles = false;
        simulation.cluster().nodes.values().forEach(node -> node.files.put(HOURS, "1"));

        UpgradeResult result = simulation.start(plan);

        assertThat(result.outcome()).as(result.describe()).isEqualTo(expected);
        assertThat(simulation.cluster().nodes.values())
                .filteredOn(node -> "1".equals(node.loaded.get(HOURS)))
                .hasSize(result.isSuccess() ? 3 : 1);
    }

    @Test
    void aResumedRunHasTheConsentOfItsLatestPlan() throws IOException {
        ReleasedRun run = load("later-consent");
        simulation.cluster().losses.areExpected = true;

        run.resume().requireSuccess();

        assertEveryNodeHas(Map.of(HOURS, "200"));
    }

    /** The run changes the plugin's mode and requires client certificates. It has restarted nodes 2 and 3. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRunsOwnChangeOfAnAccessSettingIsUndone(boolean resumesFirst) throws IOException {
        ReleasedRun run = load("access");
        Map<String, String> before = Map.copyOf(simulation.cluster().node(1).files);
        assertThat(before).containsEntry(CLIENT_AUTH, "none").containsEntry(PLUGIN, "old");
        if (resumesFirst) {
            run.resume().requireSuccess();
            assertThat(simulation.cluster().nodes.values())
                    .allSatisfy(node -> assertThat(node.loaded).containsEntry(CLIENT_AUTH, "required"));
        }

        run.rollBack().requireSuccess();

        assertEveryNodeHas(before);
    }

    @Test
    void aLaterEditOfTheRunsAccessSettingBlocksTheRollback() throws IOException {
        ReleasedRun run = load("access");
        runWith(CLIENT_AUTH, "requested");

        assertThat(run.rollBack().describe()).contains("BLOCKED", CLIENT_AUTH);
        assertThat(simulation.cluster().rounds).isEmpty();
    }

    @Test
    void aRollbackReopensNoListenerThatWasClosedSinceTheRun() throws IOException {
        ReleasedRun run = load("access");
        runWith("listeners", "CLIENT://:9092");

        UpgradeResult result = run.rollBack();

        assertThat(simulation.cluster().nodes.values())
                .as(result.describe())
                .allSatisfy(node -> assertThat(node.files).containsEntry("listeners", "CLIENT://:9092"));
    }

    /** The finalization of an upgrade from 3.5.2 ended at its first write, which the host refused. */
    @Test
    void aFinalizationThatHasRemovedNothingIsRolledBack() throws IOException {
        simulation = Simulation.withZooKeeper(SimulatedCluster.Weather.CALM);

        load("protocol-kept").rollBack().requireSuccess();

        assertEveryNodeRuns("3.5.2");
    }

    /** Here the write succeeded, and its reply was lost. */
    @Test
    void aFinalizationThatMayHaveRemovedTheProtocolVersionIsNotRolledBack() throws IOException {
        simulation = Simulation.withZooKeeper(SimulatedCluster.Weather.CALM);
        ReleasedRun run = load("protocol-removed");

        assertThatThrownBy(run::rollBack).isInstanceOf(RefusedException.class);
        assertThat(simulation.cluster().rounds).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"protocol-kept", "protocol-removed"})
    void aFailedFinalizationIsCompleted(String name) throws IOException {
        simulation = Simulation.withZooKeeper(SimulatedCluster.Weather.CALM);
        UpgradePlan plan = load(name).plan();

        simulation.run(coordinator -> coordinator.finalizeUpgrade(plan)).requireSuccess();

        assertEveryNodeRuns("3.9.2");
        assertThat(simulation.cluster().nodes.values()).noneMatch(node -> node.loaded.containsKey(PROTOCOL));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCutOffLeaderWhoseLogsHaveGrownSinceTheJournaledSizeIsNotStopped(boolean rollsBack) throws IOException {
        ReleasedRun run = loadCutOffLeader(JOURNALED_LOG_SIZE + 1);

        UpgradeResult result = rollsBack ? run.rollBack() : simulation.start(run.plan());

        assertThat(result.describe()).contains("BLOCKED", "Broker 2 was not stopped", "acks=1");
        assertThat(simulation.cluster().rounds).isEmpty();
    }

    @Test
    void aCutOffLeaderWhoseLogsHaveTheJournaledSizeIsRestored() throws IOException {
        loadCutOffLeader(JOURNALED_LOG_SIZE).rollBack().requireSuccess();

        assertEveryNodeHas(Map.of());
        // The simulation objects to every stop of the last in-sync replica, and this repair needs one.
        simulation.cluster().violations.removeIf(violation -> violation.startsWith("node 2 was stopped"));
    }

    /** Broker 2 always kept 168 hours, and the others 720. All files are templates. The run was killed before it started broker 2. */
    @ParameterizedTest
    @CsvSource({"true, new", "false, old"})
    void aStoppedBrokerThatAlwaysHadAShorterRetentionComesBack(boolean resumes, String mode) throws IOException {
        ReleasedRun run = load("unreached");
        simulation.lifecycle().hasTemplates = true;

        (resumes ? run.resume() : run.rollBack()).requireSuccess();

        assertThat(simulation.cluster().nodes.values()).allSatisfy(node -> {
            assertThat(node.running).isTrue();
            assertThat(node.loaded).isEqualTo(Map.of(PLUGIN, mode, HOURS, node.nodeId == 2 ? "168" : "720"));
        });
    }

    /** The run gave broker 2 a keystore with which its followers cannot fetch from it. */
    private ReleasedRun loadCutOffLeader(long logSize) throws IOException {
        simulation = Simulation.of(Simulation.combined(ReleasedJournalEntriesTest::dropFollowersOfWrongKeystore));
        simulation.cluster().hasEligibleReplicas = true;
        simulation.cluster().logSize = () -> logSize;
        return load("unreplicated");
    }

    private static void dropFollowersOfWrongKeystore(SimulatedCluster cluster) {
        for (SimulatedPartition partition : cluster.partitions) {
            if (partition.leader >= 0 && cluster.node(partition.leader).loaded.containsKey(KEYSTORE)) {
                partition.replicas.stream()
                        .filter(node -> node != partition.leader)
                        .forEach(node -> partition.lagging.put(node, cluster.nanos() + 1));
            }
        }
    }

    @CanIgnoreReturnValue
    private ReleasedRun load(String name) throws IOException {
        ReleasedRun run = ReleasedRun.load("0682cb05/upgrade-journal-" + name, simulation, directory);
        simulation = run.simulation();
        return run;
    }

    private void runWith(String key, String value) {
        simulation.cluster().nodes.values().forEach(node -> {
            node.files.put(key, value);
            node.loaded.put(key, value);
        });
    }

    private void assertEveryNodeRuns(String release) {
        assertThat(simulation.cluster().nodes.values())
                .allMatch(node -> node.running && node.runs.equals(KafkaVersion.of(release)));
    }

    private void assertEveryNodeHas(Map<String, String> settings) {
        assertThat(simulation.cluster().nodes.values()).allSatisfy(node -> {
            assertThat(node.running).isTrue();
            assertThat(node.loaded).isEqualTo(settings);
            assertThat(node.files).isEqualTo(settings);
        });
    }

    private static String millis(int hours) {
        return String.valueOf(Duration.ofHours(hours).toMillis());
    }
}
