// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.result.OperationResult;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollbacks of a new password, on hosts that can only restore whole files. The retention has been raised since, and there are records that need it. */
@Tag("sweep")
class RestoredFileTest {

    private static final String HOURS = "log.retention.hours";
    private static final String PASSWORD = "ssl.key.password";

    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();
    private UpgradePlan plan;

    @BeforeEach
    void changeThePasswordAndThenTheRetention() {
        simulation.lifecycle().restoresKeys = false;
        runWith(Map.of(HOURS, "168", PASSWORD, "old"));
        plan = plan(UpgradeRequest.restart());
        simulation.start(plan).requireSuccess();
        runWith(Map.of(HOURS, "720", "broker.rack", "a"));
        cluster.oldestRecords.put("t0", cluster.now().minus(Duration.ofDays(10)));
    }

    private UpgradePlan plan(UpgradeRequest.Builder request) {
        EnumSet.complementOf(EnumSet.of(PreflightCheck.DATA_LOSS, PreflightCheck.NEXT_START))
                .forEach(check -> request.override(check, "simulated"));
        request.change(ConfigChange.of(Map.of(PASSWORD, "new", "num.io.threads", "9"), Set.of()));
        return UpgradePlanner.targeting(request.build()).plan(simulation.survey());
    }

    private void runWith(Map<String, String> values) {
        cluster.nodes.values().forEach(node -> List.of(node.files, node.loaded).forEach(file -> file.putAll(values)));
    }

    private void assertRolledBack(String hours) {
        assertThat(cluster.nodes.values())
                .extracting(node -> node.loaded)
                .containsOnly(Map.of(HOURS, hours, PASSWORD, "old"));
    }

    private UpgradeResult rollBackWith(String name, InvocationHandler fault) {
        var hosts = (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (proxy, method, arguments) -> method.getName().equals(name)
                        ? fault.invoke(simulation.lifecycle(), method, arguments)
                        : method.invoke(simulation.lifecycle(), arguments));
        return RollingUpgradeCoordinator.builder(cluster, hosts, simulation.journal())
                .time(cluster)
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build()
                .rollBack(plan)
                .await(Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void judgedEditsAreKeptAndNamed(boolean readsFiles) {
        simulation.lifecycle().readsFiles = readsFiles;

        assertThat(successful(simulation.rollBack(plan)).describe())
                .contains(HOURS + "=720", "other later edits are lost");
        assertRolledBack("720");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCrashAfterTheRestoreLosesNeitherTheEditNorACorrection(boolean corrects) {
        assertThat(catchThrowable(() -> rollBackWith("applyConfig", (hosts, method, arguments) -> {
                            throw new KillingJournal.Killed();
                        })
                        .requireSuccess()))
                .isNotNull();
        assertThat(cluster.nodes.values()).anyMatch(node -> !node.running && node.files.containsValue("168"));
        if (corrects) {
            cluster.nodes.values().forEach(node -> node.files.put(HOURS, "900"));
        }

        simulation.rollBack(plan).requireSuccess();
        assertRolledBack(corrects ? "900" : "720");
    }

    @ParameterizedTest
    @ValueSource(strings = {"applyConfig", "restoreSettings"})
    void aFailedCommandStartsNoBrokerWithTheOldRetention(String command) {
        UpgradeResult result = rollBackWith(command, (hosts, method, arguments) -> {
            if (command.equals("restoreSettings")) {
                method.invoke(hosts, arguments);
            }
            throw new LifecycleException(1, "The command timed out.", null);
        });
        assertThat(result.describe()).contains("BLOCKED", "timed out");
        assertThat(cluster.nodes.values()).allMatch(node -> node.loaded.containsValue("720"));

        simulation.rollBack(plan).requireSuccess();
        assertRolledBack("720");
    }

    @Test
    void aStopThatFailsMayHaveChangedTheNode() {
        UpgradeResult result = rollBackWith("stop", (hosts, method, arguments) -> {
            throw new LifecycleException(1, "The command timed out.", null);
        });

        assertThat(result.describe()).contains("BLOCKED", "timed out");
        assertThat(result.changed()).isEqualTo(OperationResult.Changed.UNKNOWN);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 1000})
    void aFailedReadIsRepeatedAndThenWarnedOfOncePerNode(int failures) {
        AtomicInteger reads = new AtomicInteger();
        UpgradeResult result = rollBackWith(
                "nextStart",
                (hosts, method, arguments) -> reads.incrementAndGet() <= failures
                        ? Observed.unavailable(new Gap("next start", Gap.Category.FAILED, "error " + reads))
                        : method.invoke(hosts, arguments));

        assertThat(result.warnings())
                .filteredOn(text -> text.startsWith("Not verified what"))
                .hasSize(failures == 2 ? 0 : 3);
        assertThat(result.unverified())
                .filteredOn(problem -> problem.subject().text().startsWith("next start"))
                .hasSize(failures == 2 ? 0 : 3)
                .allMatch(problem -> problem.kind() == Problem.Kind.FAILED);
        assertRolledBack("720");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUnparsableValueHoldsUpARollbackUntilItIsCorrectedOrOverridden(boolean corrects) {
        cluster.node(1).files.put(HOURS, "30d");
        assertThat(simulation.rollBack(plan).describe()).contains("BLOCKED", "Node 1 was not stopped");
        if (corrects) {
            cluster.node(1).files.put(HOURS, "720");
        } else {
            plan = plan(UpgradeRequest.restart().override(PreflightCheck.NEXT_START, "the file is replaced"));
        }

        simulation.rollBack(plan).requireSuccess();
        assertRolledBack("720");
    }

    @Test
    void aBrokerThatIsDownKeepsItsEditsExceptAnUnparsableOne() {
        cluster.node(2).files.put("message.max.bytes", "10MB");
        cluster.node(2).running = false;

        simulation.rollBack(plan).requireSuccess();
        assertRolledBack("720");
    }
}
