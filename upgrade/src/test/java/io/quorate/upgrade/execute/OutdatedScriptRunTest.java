// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.quorate.architecture.ReleasedFile;
import io.quorate.error.RefusedException;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.CommandLifecycle;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The calls that start or continue a run, on simulated clusters whose hosts have the released {@code script=4}. */
@Tag("sweep")
@EnabledOnOs(OS.LINUX)
class OutdatedScriptRunTest {
    private final Simulation simulation = Simulation.small();
    private final UpgradePlan plan = simulation.plan();

    @TempDir
    private Path host;

    @Test
    void anUpgradeIsNeitherStartedNorContinuedButCanBeAbandoned() throws IOException {
        RollingUpgradeCoordinator coordinator = coordinator(withOldScript(Set.of(2)));
        assertRefused(() -> coordinator.start(plan));
        assertThat(coordinator.status()).isEmpty();

        simulation.lifecycle().broken.add(2);
        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        List<UpgradeRecord> records = simulation.journal().read(plan.clusterId());

        assertRefused(() -> coordinator.start(plan));
        assertRefused(() -> coordinator.resume(Map.of()));
        assertRefused(() -> coordinator.rollBack(plan));
        assertRefused(() -> coordinator.finalizeUpgrade(plan));

        assertThat(simulation.journal().read(plan.clusterId())).isEqualTo(records);
        assertThat(coordinator.abandon("the hosts are replaced")).isPresent();
        assertThat(Files.readAllLines(host.resolve("calls"))).containsOnly("status");
    }

    @Test
    void aMigrationIsRefusedForTheHostOfAController() throws IOException {
        MigrationOperator operator = new MigrationOperator();
        MigrationPlan migration = operator.migration.plan();
        operator.crash(Mode.ROLL, "stop 2", 1);
        operator.lifecycle = withOldScript(migration.request().controllers().keySet());

        for (Mode mode : Mode.values()) {
            assertRefused(() -> operator.run(migration, mode));
        }
        assertRefused(() -> operator.resume(migration));

        assertThat(Files.readAllLines(host.resolve("calls"))).containsOnly("status");
    }

    @Test
    void aHostThatDoesNotAnswerRefusesNoRollback() {
        simulation.start(plan).requireSuccess();
        BrokerLifecycle unreachable = lifecycle(Set.of(1, 2, 3), "exit 255");
        BrokerLifecycle backAfterTheCheck = (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {BrokerLifecycle.class},
                (_, method, arguments) -> method.invoke(
                        method.getName().equals("hostLimits") ? unreachable : simulation.lifecycle(), arguments));

        assertThat(coordinator(backAfterTheCheck)
                        .rollBack(plan)
                        .await(Duration.ofMinutes(1))
                        .outcome())
                .isEqualTo(Outcome.ROLLED_BACK);
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(call)
                .withMessageContainingAll("found script=4", "install -m 755 quorate-node");
    }

    private RollingUpgradeCoordinator coordinator(BrokerLifecycle lifecycle) {
        return RollingUpgradeCoordinator.builder(simulation.cluster(), lifecycle, simulation.journal())
                .time(simulation.cluster())
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build();
    }

    private BrokerLifecycle withOldScript(Set<Integer> nodes) throws IOException {
        Files.copy(ReleasedFile.of("6597e731/quorate-node").path(), host.resolve("quorate-node"));
        return lifecycle(
                nodes,
                "cd \"$0\"; echo $1 >>calls; QUORATE_NODE_CONF=/dev/null UNIT= STATE=state CURRENT=current RELEASES=releases"
                        + " CONFIG=server.properties LOG=server.log exec bash quorate-node $1");
    }

    private BrokerLifecycle lifecycle(Set<Integer> nodes, String shellCommand) {
        String directory = host.toString();
        return CommandLifecycle.builder(nodes.stream().collect(Collectors.toMap(node -> node, _ -> "here")))
                .status("sh", "-c", shellCommand, directory, "status")
                .stop("sh", "-c", shellCommand, directory, "stop")
                .install("sh", "-c", shellCommand, directory, "install")
                .configure("sh", "-c", shellCommand, directory, "configure")
                .start("sh", "-c", shellCommand, directory, "start")
                .nextStart("sh", "-c", shellCommand, directory, "next-start")
                .metrics("sh", "-c", shellCommand, directory, "metrics")
                .build();
    }
}
