// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.upgrade.internal.migration.MigrationAccess;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.lifecycle.BrokerLifecycle;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.WayToKafka4;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.migration.state.MigrationPhase;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Runs a {@link SimulatedMigration}, and lets a test intervene after each call of the lifecycle. */
@CanIgnoreReturnValue
final class MigrationOperator {
    final SimulatedMigration migration = new SimulatedMigration();
    final SimulatedCluster cluster = migration.simulation.cluster();

    /** The calls that changed a node, such as "stop 2". */
    final List<String> calls = new ArrayList<>();

    MigrationAccess access = migration.access();
    UpgradeJournal journal = migration.simulation.journal();
    BrokerLifecycle lifecycle = migration.simulation.lifecycle();
    Consumer<String> afterCall = call -> {};
    UnaryOperator<RollingUpgradeCoordinator.Builder> settings = builder -> builder;

    /** The current run, for an intervention that aborts or approves it. */
    CompletableFuture<UpgradeExecution> execution = new CompletableFuture<>();

    RollingUpgradeCoordinator coordinator() {
        BrokerLifecycle watched = (BrokerLifecycle) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BrokerLifecycle.class}, (self, method, arguments) -> {
                    try {
                        Object result = method.invoke(lifecycle, arguments);
                        if (arguments != null && arguments[0] instanceof Fence) {
                            calls.add(method.getName() + " " + arguments[1]);
                            afterCall.accept(method.getName() + " " + arguments[1]);
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                });
        return settings.apply(RollingUpgradeCoordinator.builder(cluster, watched, journal)
                        .time(cluster)
                        .polling(Duration.ofSeconds(4), 2)
                        .canarySoak(Duration.ZERO)
                        .nodeTimeout(Duration.ofMinutes(1))
                        .gateTimeout(Duration.ofMinutes(1))
                        .runner(tasks -> tasks.forEach(Runnable::run)))
                .build();
    }

    UpgradeResult run(MigrationPlan plan, Mode mode) {
        return begin(plan, mode).await(Duration.ofMinutes(1));
    }

    /** Resumes the unfinished start, as a process would whose request gives this plan. */
    UpgradeResult resume(MigrationPlan plan) {
        RollingUpgradeCoordinator coordinator = coordinator();
        String runId = coordinator.launcher().resumableRun().orElseThrow().runId();
        return ZooKeeperMigration.begin(coordinator, plan, Mode.ROLL, access, Optional.of(runId))
                .await(Duration.ofMinutes(1));
    }

    private UpgradeExecution begin(MigrationPlan plan, Mode mode) {
        execution = new CompletableFuture<>();
        UpgradeExecution started = ZooKeeperMigration.begin(coordinator(), plan, mode, access);
        execution.complete(started);
        return started;
    }

    /** Like the real planner, it takes a cluster whose phase is unknown to be in the migration. */
    List<UpgradeResult> upgradeToKafka4() {
        RollingUpgradeCoordinator coordinator = coordinator();
        Function<KafkaVersion, WayToKafka4> planner = target -> {
            MigrationPlan plan = migration.plan();
            return plan.survey().signs().phase().equals(Optional.of(MigrationPhase.FINALIZED))
                    ? new WayToKafka4(target, WayToKafka4.Part.UPGRADE, Optional.of(migration.simulation.plan()), plan)
                    : new WayToKafka4(target, WayToKafka4.Part.MIGRATION, Optional.empty(), plan);
        };
        return new UpgradeToKafka4(coordinator, planner, this::begin)
                .run(Simulation.NEW, way -> true, Duration.ofMinutes(1));
    }

    UpgradeResult run(Mode mode, Outcome expected) {
        return run(migration.plan(), mode, expected);
    }

    UpgradeResult run(MigrationPlan plan, Mode mode, Outcome expected) {
        calls.clear();
        UpgradeResult result = run(plan, mode);
        assertThat(result.outcome()).as(result.describe()).isEqualTo(expected);
        return result;
    }

    /** Runs until the coordinator dies after the given occurrence of a call. */
    void crash(Mode mode, String call, int occurrence) {
        calls.clear();
        afterCall = made -> {
            if (Collections.frequency(calls, call) == occurrence) {
                throw new KillingJournal.Killed();
            }
        };
        assertThatThrownBy(() -> run(migration.plan(), mode)).hasCauseInstanceOf(KillingJournal.Killed.class);
        afterCall = made -> {};
    }

    /** From now on, the node exits after its start if its settings match. */
    void breakStart(int nodeId, Predicate<Map<String, String>> isBad) {
        afterCall = call -> {
            if (call.equals("start " + nodeId) && isBad.test(cluster.node(nodeId).loaded)) {
                cluster.node(nodeId).running = false;
            }
        };
    }

    void stopControllers() {
        List.of(4, 5, 6).forEach(node -> cluster.node(node).running = false);
    }

    List<String> stops() {
        return calls.stream().filter(call -> call.startsWith("stop")).toList();
    }

    /** Stopping every controller is part of a rollback, so that is not counted as a violation. */
    void assertBrokersRunIn(BrokerMode mode) {
        assertThat(cluster.violations).allMatch(what -> what.contains("other voters caught up"));
        assertThat(migration.signs(Set.of(1, 2, 3)).in(mode)).containsExactly(1, 2, 3);
    }
}
