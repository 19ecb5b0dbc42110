// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Sweeps;
import io.quorate.claim.Claims;
import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The run's own credentials fail at every broker. {@link LockedOutTest} has the opposite case. */
class FailedLoginTest {
    private static final String HARMLESS = "queued.max.requests";
    private static final String SUSPECT = "ssl.client.auth";
    private static final Duration SHORT = Duration.ofMinutes(4);
    private static final Duration LONG = Duration.ofHours(1);

    private static final class Run {
        final Simulation simulation = Simulation.small();
        final SimulatedCluster cluster = simulation.cluster();
        final UpgradePlan plan;
        final CompletableFuture<UpgradeExecution> handle = new CompletableFuture<>();
        Consumer<UpgradeExecution> whileWaiting = _ -> {};
        boolean canTestNewLogins = true;
        int calls;
        int failures;
        long failedAt = -1;

        Run(String key) {
            plan = key.equals("release") ? simulation.plan() : simulation.restart(key, "600");
        }

        boolean hasRestarted() {
            return cluster.nodes.values().stream().anyMatch(node -> node.starts > 1);
        }

        Duration sinceFailure() {
            return Duration.ofNanos(cluster.nanos() - failedAt);
        }

        UpgradeResult with(BooleanSupplier begins, Duration outage) {
            handle.complete(coordinator(begins, outage).start(plan));
            return handle.join().await(Duration.ofMinutes(1));
        }

        RollingUpgradeCoordinator coordinator(BooleanSupplier begins, Duration outage) {
            FaultyCalls faults = new FaultyCalls(cluster);
            faults.failLogins();
            ClusterGateway gateway = (ClusterGateway) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ClusterGateway.class}, (self, method, arguments) -> {
                        calls++;
                        if (failedAt < 0 && begins.getAsBoolean()) {
                            failedAt = cluster.nanos();
                        }
                        boolean recovers = method.getName().equals("claim") && arguments[0] == Claims.Work.RECOVER;
                        if (recovers || failedAt < 0 || sinceFailure().compareTo(outage) >= 0) {
                            return method.invoke(cluster, arguments);
                        }
                        failures++;
                        return method.getName().equals("refusesNewLogin")
                                ? canTestNewLogins
                                : faults.failure(method.getName(), arguments);
                    });
            return RollingUpgradeCoordinator.builder(gateway, simulation.lifecycle(), simulation.journal())
                    .time(cluster)
                    .nodeTimeout(Duration.ofMinutes(1))
                    .gateTimeout(Duration.ofMinutes(1))
                    .listener(event -> {
                        if (event.describe().contains("is repeated for up to 5 min")) {
                            assertThat(cluster.nodes.values()).allMatch(node -> node.running);
                            whileWaiting.accept(handle.join());
                        }
                    })
                    .runner(tasks -> tasks.forEach(Runnable::run))
                    .build();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {HARMLESS, SUSPECT, "release"})
    @Tag("sweep")
    void aShortOutageFromAnyLaterCallChangesNoOutcome(String change) {
        Run whole = new Run(change);
        Outcome expected = whole.with(() -> false, SHORT).outcome();
        for (int call = 3 + Sweeps.OFFSET; call <= whole.calls; call += Sweeps.STRIDE) {
            Run run = new Run(change);
            int first = call;
            UpgradeResult result = run.with(() -> run.calls == first, SHORT);

            assertThat(result.outcome())
                    .as("call %s: %s", call, result.describe())
                    .isEqualTo(expected);
            assertThat(run.cluster.violations).as("call %s", call).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {HARMLESS, SUSPECT, "release"})
    @Tag("sweep")
    void aLongOutageFromAnyCallRevertsNothingAndLeavesNoNodeDown(String change) {
        Run whole = new Run(change);
        whole.with(() -> false, LONG).requireSuccess();
        for (int call = 3 + Sweeps.OFFSET; call <= whole.calls; call += Sweeps.STRIDE) {
            Run run = new Run(change);
            int first = call;
            String text = run.with(() -> run.calls == first, LONG).describe();

            assertThat(text).doesNotContain("ACL", "no active controller", "followers");
            assertThat(run.cluster.nodes.values()).as(text).allMatch(node -> node.running && node.starts <= 2);
            assertThat(run.failures).as(text).isLessThan(30);
        }
    }

    @Test
    void aStoppedNodeIsStartedBeforeTheWaitAndUpdatedAfterIt() {
        Run run = new Run(HARMLESS);

        run.with(() -> run.cluster.nodes.values().stream().anyMatch(node -> !node.running), SHORT)
                .requireSuccess();

        assertThat(run.cluster.nodes.values()).allMatch(node -> node.loaded.containsKey(HARMLESS));
    }

    @ParameterizedTest
    @CsvSource({HARMLESS + ", false", SUSPECT + ", true"})
    void afterFiveMinutesTheRunEndsAndTheSameCallContinuesIt(String key, boolean canTestNewLogins) {
        Run run = new Run(key);
        run.canTestNewLogins = canTestNewLogins;

        assertThat(run.with(run::hasRestarted, LONG).describe())
                .contains("BLOCKED", "The login failed for 5 min", "repeat the call");

        assertThat(run.sinceFailure().toMinutes()).isEqualTo(5);
        run.simulation.start(run.plan).requireSuccess();
        assertThat(run.cluster.nodes.values()).allMatch(node -> node.starts == 2 && node.loaded.containsKey(key));
    }

    @ParameterizedTest
    @ValueSource(strings = {SUSPECT, "plugin.directory.url", "release"})
    void aChangeThatMayBeTheCauseIsRevertedUnlessAnotherBrokerRefusesToo(String change) {
        Run run = new Run(change);
        run.canTestNewLogins = false;

        assertThat(run.with(run::hasRestarted, Duration.ofSeconds(45)).describe())
                .contains("BLOCKED", "again and is in sync");
    }

    @Test
    void aRollbackWithoutALoginStopsNoNodeBlindly() {
        Run run = new Run(HARMLESS);
        assertThat(run.with(run::hasRestarted, LONG).outcome()).isEqualTo(Outcome.BLOCKED);

        assertThat(run.coordinator(() -> true, LONG)
                        .rollBack(run.plan)
                        .await(Duration.ofMinutes(1))
                        .outcome())
                .isEqualTo(Outcome.BLOCKED);

        assertThat(run.cluster.nodes.values()).allMatch(node -> node.starts <= 2);
        assertThat(run.failures).isLessThan(30);
    }

    @Test
    void anAbortEndsTheWait() {
        Run run = new Run(HARMLESS);
        run.whileWaiting = UpgradeExecution::abort;

        assertThat(run.with(run::hasRestarted, LONG).outcome()).isEqualTo(Outcome.ABORTED);
        assertThat(run.sinceFailure()).isLessThan(Duration.ofSeconds(5));
    }

    @Test
    void aFirstLoginFailsAtOnce() {
        Run run = new Run(HARMLESS);

        assertThat(run.with(() -> run.calls == 2, LONG).describe()).contains("BLOCKED", "login failed");
        assertThat(run.sinceFailure()).isZero();
    }
}
