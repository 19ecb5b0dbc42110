// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Observed;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a run does about the host of node 2, which it restarts first. */
class HostOutageTest {
    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();
    private final UpgradePlan plan =
            simulation.plan(request -> request.change(ConfigChange.setting("num.io.threads", "5")));
    private Runnable duringOutage = () -> {};
    private long outageEnd = -1;

    @ParameterizedTest
    @CsvSource({
        "stop, false, 60",
        "stop, true, 60",
        "install, false, 0",
        "install, true, 60",
        "applyConfig, false, 60",
        "applyConfig, true, 0",
        "start, false, 60",
        "start, true, 60"
    })
    void restartsTheNodeOnceDespiteAnOutage(String call, boolean arrives, int seconds) {
        long starts = cluster.node(2).starts;

        withOutage(call, arrives, Duration.ofSeconds(seconds)).requireSuccess();

        assertThat(outageEnd).isNotNegative();
        assertThat(cluster.node(2).starts - starts).isOne();
        assertThat(cluster.nodes.values()).allMatch(node -> node.running && node.runs.equals(Simulation.NEW));
        assertThat(cluster.violations).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"stop, true", "install, false", "applyConfig, false", "start, false"})
    void firstSaysWhichNodeItLeftStopped(String call, boolean arrives) {
        UpgradeResult result = withOutage(call, arrives, Duration.ofHours(1));

        assertThat(RunProblem.sentencesOf(result.problems()).getFirst())
                .startsWith("Node 2 ")
                .contains("left stopped");
        assertThat(result.duration()).isLessThan(Duration.ofMinutes(15));
        simulation.start(plan).requireSuccess();
    }

    @Test
    void doesNotRepeatAStopThatHasBecomeUnsafe() {
        duringOutage = () -> cluster.node(3).running = false;
        String process = cluster.node(2).startId();

        assertThat(withOutage("stop", false, Duration.ofMinutes(1)).describe()).contains("Node 2 did not stop");
        assertThat(simulation.lifecycle().status(2).startId()).contains(process);
    }

    @Test
    void doesNotTakeARebootForTheUpdate() {
        duringOutage = () -> cluster.node(2).start(cluster.nanos());

        assertThat(withOutage("applyConfig", false, Duration.ofMinutes(1)).describe())
                .contains("BLOCKED", "started outside this run");
        simulation.start(plan).requireSuccess();
    }

    @Test
    void warnsOfAUnitThatStaysDown() {
        assertThat(successful(answering("loggedErrors", "quorate-node: unit connect is down"))
                        .warnings())
                .contains("On the host of node 2, unit connect is down.");
    }

    @Test
    void quotesTheJournalWithoutSecrets() {
        simulation.lifecycle().broken.add(2);

        UpgradeResult result = answering(
                "serverLog",
                "journal: Picked up JAVA_TOOL_OPTIONS: -Da=b -Djavax.net.ssl.keyStorePassword='a hunter2'",
                "journal: + export VAULT_TOKEN=hunter2",
                "journal: cannot fetch https://ops:hunter2@vault.example",
                "journal: mkdir: Permission denied",
                "journal: kafka.service: Main process exited, code=exited, status=1/FAILURE");

        assertThat(result.describe())
                .contains("mkdir: Permission denied", "-Da=b", "status=1/FAILURE")
                .doesNotContain("hunter2");
    }

    private UpgradeResult answering(String call, String... lines) {
        return run((self, method, arguments) -> method.getName().equals(call)
                ? Observed.present(List.of(lines))
                : method.invoke(simulation.lifecycle(), arguments));
    }

    private UpgradeResult withOutage(String call, boolean arrives, Duration length) {
        return run((self, method, arguments) -> {
            boolean begins = outageEnd < 0 && method.getName().equals(call);
            if (begins) {
                if (arrives) {
                    method.invoke(simulation.lifecycle(), arguments);
                }
                outageEnd = cluster.nanos() + length.toNanos();
                duringOutage.run();
            }
            boolean isDown = begins || cluster.nanos() < outageEnd;
            if (isDown && method.getReturnType() == void.class) {
                throw new LifecycleException(2, "Connection reset.", new ConnectException());
            }
            return isDown && method.getName().equals("status") && arguments[0].equals(2)
                    ? NodeStatus.unknown(2, "connection refused")
                    : method.invoke(simulation.lifecycle(), arguments);
        });
    }

    private UpgradeResult run(InvocationHandler hosts) {
        BrokerLifecycle lifecycle = (BrokerLifecycle)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, hosts);
        return RollingUpgradeCoordinator.builder(cluster, lifecycle, simulation.journal())
                .time(cluster)
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build()
                .start(plan)
                .await(Duration.ofMinutes(1));
    }
}
