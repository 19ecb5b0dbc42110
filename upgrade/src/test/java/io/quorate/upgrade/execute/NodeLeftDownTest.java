// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("sweep")
class NodeLeftDownTest {
    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();
    private final UpgradePlan plan = simulation.plan();

    @Test
    void waitsForASlowShutdown() {
        simulation.lifecycle().shutdown = Duration.ofMinutes(8);

        assertThat(successful(simulation.start(plan)).warnings())
                .hasSize(3)
                .allMatch(warning -> warning.contains("not confirmed in time"));
        assertThat(cluster.violations).isEmpty();
    }

    @Test
    void saysThatANodeWhichHasNotStoppedYetWillBeDown() {
        simulation.lifecycle().shutdown = Duration.ofMinutes(20);

        assertThat(simulation.start(plan).describe()).contains("BLOCKED", "Node 2 did not stop", "will stay down");

        cluster.sleep(Duration.ofMinutes(10));
        simulation.lifecycle().shutdown = Duration.ZERO;
        assertThat(simulation.coordinator().build().status().orElseThrow().describe())
                .contains("node 2: STOPPED");
        simulation.start(plan).requireSuccess();
    }

    @Test
    void everyNodeRunsWhereverTheJournalsDiskFills() {
        int failures = 0;
        for (int records = 2; records < 40; records++) {
            Simulation fresh = Simulation.small();
            UpgradePlan upgrade = fresh.plan();
            AtomicInteger left =
                    new AtomicInteger(records + upgrade.request().overrides().size());

            UpgradeResult result = fresh.with(new FullDisk(fresh.journal(), () -> left.getAndDecrement() == 0))
                    .start(upgrade);

            failures += result.isSuccess() ? 0 : 1;
            assertThat(fresh.cluster().nodes.values()).as(result.describe()).allMatch(node -> node.running);
            fresh.start(upgrade).requireSuccess();
            assertThat(fresh.cluster().nodes.values()).allMatch(node -> node.runs.equals(Simulation.NEW));
            assertThat(fresh.cluster().violations).isEmpty();
        }
        assertThat(failures).isGreaterThan(20);
    }

    @Test
    void aResumedRunDoesNotSucceedWhileARestartedNodeIsDead() {
        simulation.start(plan).requireSuccess();
        cluster.node(3).running = false;

        assertThat(simulation.start(plan).describe())
                .contains("BLOCKED", "node 3 is down", "start those that are down");

        cluster.node(3).start(cluster.nanos());
        simulation.start(plan).requireSuccess();
    }

    @Test
    void aSupervisorThatRestartsTheNodeIsNotMistakenForAnUpdate() {
        simulation.lifecycle().misfortune = node -> cluster.node(node).start(cluster.nanos());

        assertThat(simulation.start(simulation.restart("num.io.threads", "5")).describe())
                .contains("BLOCKED", "automatic restarts");
    }

    @Test
    void catchUpThatMakesProgressDoesNotTimeOut() {
        long end = Duration.ofMinutes(40).toNanos();
        simulation.lifecycle().misfortune =
                node -> cluster.partitions.getFirst().lagging.put(node, end);
        cluster.bytesBehind = () -> end - cluster.nanos();

        assertThat(successful(simulation.start(plan)).duration()).isGreaterThan(Duration.ofMinutes(40));
    }

    @Test
    void logRecoveryThatTheBrokerStateShowsDoesNotTimeOut() {
        bootsFor(Duration.ofMinutes(40));
        simulation.lifecycle().brokerState = node -> Optional.of(2.0);

        assertThat(successful(simulation.start(plan)).duration()).isGreaterThan(Duration.ofMinutes(40));
    }

    @Test
    void logRecoveryThatLoadsMoreLogsDoesNotTimeOut() {
        bootsFor(Duration.ofMinutes(40));
        simulation.lifecycle().log = node -> loaded(cluster.logEnd);

        assertThat(successful(simulation.start(plan)).duration()).isGreaterThan(Duration.ofMinutes(40));
    }

    @Test
    void aStartThatLoadsNoFurtherLogTimesOut() {
        bootsFor(Duration.ofMinutes(40));
        simulation.lifecycle().brokerState = node -> Optional.of(1.0);
        simulation.lifecycle().log = node -> loaded(7);

        assertThat(simulation.start(plan).describe())
                .contains("BLOCKED", "to rejoin the cluster: no progress for 10 min");
    }

    @Test
    void aCrashLoopThatLoadsItsLogsAgainAndAgainTimesOut() {
        bootsFor(Duration.ofMinutes(40));
        simulation.lifecycle().log = node -> loaded(cluster.node(node).starts++);

        assertThat(simulation.start(plan).describe())
                .contains("BLOCKED", "to rejoin the cluster: no progress for 10 min");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 25})
    void aCrashLoopInTheBrokerStateOfRecoveryTimesOut(int minutesPerProcess) {
        bootsFor(Duration.ofHours(3));
        recoversInANewProcessEvery(Duration.ofMinutes(minutesPerProcess), Integer.MAX_VALUE);

        assertThat(simulation.start(plan).describe())
                .contains("BLOCKED", "to rejoin the cluster: no progress for 10 min");
    }

    @ParameterizedTest
    @CsvSource({"25, 1", "3, 4"})
    void aLongRecoveryAfterEarlierCrashesDoesNotTimeOut(int minutesPerProcess, int crashes) {
        cluster.node(2).recovery = Duration.ofMinutes(90);
        recoversInANewProcessEvery(Duration.ofMinutes(minutesPerProcess), crashes);

        assertThat(successful(simulation.start(plan)).duration()).isGreaterThan(Duration.ofMinutes(90));
    }

    private void recoversInANewProcessEvery(Duration lifetime, int crashes) {
        simulation.lifecycle().brokerState = node -> {
            cluster.node(node).starts = 2 + (int) Math.min(crashes, cluster.nanos() / lifetime.toNanos());
            return Optional.of(2.0);
        };
    }

    private void bootsFor(Duration duration) {
        cluster.nodes.values().forEach(node -> node.recovery = duration);
    }

    private static List<String> loaded(long partition) {
        return List.of("INFO Completed load of Log(dir=/data/orders-" + partition + ") with 1 segments");
    }

    @Test
    void aReplicaThatDoesNotGainOnItsLeaderTimesOut() {
        simulation.lifecycle().misfortune =
                node -> cluster.partitions.getFirst().lagging.put(node, Long.MAX_VALUE);
        cluster.bytesBehind = () -> cluster.logEnd % 7;

        assertThat(simulation.start(plan).describe())
                .contains("BLOCKED", "to rejoin the cluster: no progress for 10 min");
    }
}
