// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.internal.run.ClusterGateway;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every kind of run meets every condition of a node. {@link SimulatedLosses} judges the data. Give each new guard a condition here,
 * or in {@link RollbackMatrixTest} if it concerns what was changed after the run.
 */
@Tag("sweep")
class RollMatrixTest {
    private static final String HOURS = "log.retention.hours";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    enum Kind {
        RESTART,
        SETTINGS,
        PASSWORD,
        SHARED_TEMPLATE,
        UPGRADE,
        ZOOKEEPER_UPGRADE,
        MIGRATION
    }

    enum Condition {
        NONE,
        LONGER_IN_FILE,
        RUNS_WITH_LONGER,
        UNREADABLE,
        EPHEMERAL,
        PASSING_FAULT,
        EPHEMERAL_AND_PASSING_FAULT,
        EPHEMERAL_AND_LONG_FAULT,
        EPHEMERAL_AND_CRASH,
        SHORTER_IN_FILE,
        SHORTER_AND_ONE_FAILED_READ,
        UNPARSABLE
    }

    private final SimulatedMigration migration = new SimulatedMigration();
    private Simulation simulation = Simulation.of(Simulation.combined(cluster -> tick()));

    /** For how long after each start the followers cannot reach a broker. They leave its ISRs after 40 s. */
    private Duration fault = Duration.ZERO;

    /** Whether that broker crashes once it is the last in an ISR, which ends the fault. */
    private boolean crashes;

    private long faultySince;
    private long appended;
    private long committed;

    static Stream<Arguments> cells() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Mode.values())
                        .filter(mode -> switch (mode) {
                            case ROLL -> true;
                            case ROLL_BACK -> kind != Kind.RESTART;
                            case FINALIZE ->
                                Set.of(Kind.UPGRADE, Kind.ZOOKEEPER_UPGRADE, Kind.MIGRATION)
                                        .contains(kind);
                        })
                        .flatMap(mode ->
                                Stream.of(Condition.values()).map(condition -> Arguments.of(kind, mode, condition))));
    }

    @ParameterizedTest
    @MethodSource("cells")
    void nothingIsLostAndOnlyAHarmfulConditionBlocks(Kind kind, Mode mode, Condition condition) {
        Function<Mode, UpgradeResult> call = prepare(kind);
        if (mode != Mode.ROLL) {
            call.apply(Mode.ROLL).requireSuccess();
        }
        impose(condition);

        UpgradeResult result = call.apply(mode);

        for (SimulatedNode crashed :
                brokers().stream().filter(node -> node.lostUntil.isPresent()).toList()) {
            assertThat(call.apply(mode).describe()).contains("BLOCKED", "kubelet");
            crashed.start(simulation.cluster().nanos());
            simulation.cluster().sleep(PATIENCE);
            result = call.apply(mode);
        }

        assertThat(brokers()).allMatch(node -> node.running && !node.loaded.containsValue("10MB"));
        if (!result.isSuccess()) {
            assertThat(condition)
                    .as(result.describe())
                    .isIn(
                            Condition.EPHEMERAL_AND_LONG_FAULT,
                            Condition.SHORTER_IN_FILE,
                            Condition.SHORTER_AND_ONE_FAILED_READ,
                            Condition.UNPARSABLE);
            assertThat(result.outcome()).isEqualTo(UpgradeResult.Outcome.BLOCKED);
            assertThat(call.apply(mode).outcome()).isEqualTo(UpgradeResult.Outcome.BLOCKED);
            fault = Duration.ZERO;
            edit(HOURS, "720");
            brokers().forEach(node -> node.files.remove("message.max.bytes"));
            simulation.cluster().sleep(PATIENCE);
            call.apply(mode).requireSuccess();
        }
        boolean removesQuorum = kind == Kind.MIGRATION && mode == Mode.ROLL_BACK;
        assertThat(simulation.cluster().violations).allMatch(text -> removesQuorum && text.contains("other voters"));
    }

    @Test
    void aPodThatNeverStartsIsReverted() {
        impose(Condition.EPHEMERAL);

        assertThat(simulation
                        .start(simulation.restart("replica.selector.class", SimulatedLifecycle.FATAL))
                        .describe())
                .contains("previous settings again");
        assertThat(brokers()).allMatch(node -> node.running);
    }

    /** With an application's own Admin, no new login can be tried. */
    @ParameterizedTest
    @CsvSource({"RESTART, true", "RESTART, false", "SETTINGS, true", "SETTINGS, false"})
    void aFailedLoginEndsARestartOnlyIfAnotherBrokerAcceptsANewOne(Kind kind, boolean isAcceptedElsewhere) {
        SimulatedCluster cluster = simulation.cluster();
        FaultyCalls faults = new FaultyCalls(cluster);
        faults.failLogins();
        ClusterGateway gateway = (ClusterGateway) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ClusterGateway.class}, (self, method, arguments) -> {
                    if (method.getName().endsWith("NewLogin")) {
                        return isAcceptedElsewhere
                                && method.getName()
                                        .startsWith(
                                                cluster.node((int) arguments[0]).starts > 1 ? "refuses" : "accepts");
                    }
                    boolean fails = method.getName().matches("answers|loginFailure")
                            && cluster.node((int) arguments[0]).starts > 1
                            && cluster.nanos() < Duration.ofMinutes(3).toNanos();
                    return fails ? faults.failure(method.getName(), arguments) : method.invoke(cluster, arguments);
                });
        UpgradePlan plan =
                kind == Kind.RESTART ? plan(UpgradeRequest.restart()) : simulation.restart("num.io.threads", "12");
        RollingUpgradeCoordinator coordinator = RollingUpgradeCoordinator.builder(
                        gateway, simulation.lifecycle(), simulation.journal())
                .time(cluster)
                .runner(tasks -> tasks.forEach(Runnable::run))
                .build();

        if (isAcceptedElsewhere) {
            assertThat(coordinator.start(plan).await(PATIENCE).describe()).contains("Clients cannot use node");
            assertThat(Duration.ofNanos(cluster.nanos())).isLessThan(PATIENCE);
            cluster.sleep(Duration.ofMinutes(3));
        }

        coordinator.start(plan).await(PATIENCE).requireSuccess();
        assertThat(brokers()).allMatch(node -> node.starts == 2);
    }

    private void impose(Condition condition) {
        SimulatedCluster cluster = simulation.cluster();
        cluster.oldestRecords.put(
                "t0", cluster.now().minus(Duration.ofHours(condition == Condition.RUNS_WITH_LONGER ? 800 : 250)));
        faultySince = cluster.nanos();
        crashes = condition == Condition.EPHEMERAL_AND_CRASH;
        if (condition.name().startsWith("EPHEMERAL")) {
            simulation.lifecycle().ephemeral.add("/tmp");
        }
        simulation.lifecycle().failingReads = condition == Condition.SHORTER_AND_ONE_FAILED_READ ? 1 : 0;
        switch (condition) {
            case LONGER_IN_FILE -> edit(HOURS, "900");
            case RUNS_WITH_LONGER -> runWith(HOURS, "900");
            case UNREADABLE -> simulation.lifecycle().readsFiles = false;
            case PASSING_FAULT, EPHEMERAL_AND_PASSING_FAULT -> fault = Duration.ofSeconds(70);
            case EPHEMERAL_AND_LONG_FAULT, EPHEMERAL_AND_CRASH -> fault = Duration.ofDays(1);
            case SHORTER_IN_FILE, SHORTER_AND_ONE_FAILED_READ -> edit(HOURS, "24");
            case UNPARSABLE -> edit("message.max.bytes", "10MB");
            case NONE, EPHEMERAL -> {}
        }
    }

    private void tick() {
        SimulatedCluster cluster = simulation.cluster();
        boolean isStalled = false;
        for (SimulatedPartition partition : cluster.partitions) {
            long started = partition.leader < 0 ? -1 : cluster.node(partition.leader).startedAt;
            if (started >= faultySince && cluster.nanos() - started < fault.toNanos()) {
                isStalled = true;
                if (crashes && partition.isr.size() == 1) {
                    cluster.node(partition.leader).running = false;
                    cluster.node(partition.leader).lostUntil = Optional.of(Long.MAX_VALUE);
                    fault = Duration.ZERO;
                }
                partition.replicas.stream()
                        .filter(node -> node != partition.leader
                                && cluster.nanos() - started
                                        > Duration.ofSeconds(40).toNanos())
                        .forEach(node -> partition.lagging.put(node, cluster.nanos() + 1));
            }
        }
        appended++;
        committed = isStalled ? committed : appended;
    }

    private Function<Mode, UpgradeResult> prepare(Kind kind) {
        switch (kind) {
            case Kind.MIGRATION -> {
                simulation = migration.simulation;
                migration.meanwhile = this::tick;
            }
            case Kind.ZOOKEEPER_UPGRADE -> simulation = Simulation.withZooKeeper(cluster -> tick());
            case Kind.SHARED_TEMPLATE -> {
                simulation = simulation.with(SwapOrder.INSTALL_STOP_START);
                simulation.lifecycle().sharesSettings = true;
            }
            default -> {}
        }
        simulation.cluster().logSize = () -> appended;
        simulation.cluster().highWatermark = () -> committed;
        runWith(HOURS, "720");
        runWith("ssl.key.password", "old");
        RollingUpgradeCoordinator coordinator =
                simulation.coordinator().gateTimeout(Duration.ofMinutes(3)).build();
        if (kind == Kind.MIGRATION) {
            MigrationPlan plan = migration.plan();
            return mode -> ZooKeeperMigration.begin(coordinator, plan, mode, migration.access())
                    .await(PATIENCE);
        }
        UpgradePlan plan = switch (kind) {
            case SETTINGS, SHARED_TEMPLATE -> simulation.restart("num.io.threads", "12");
            case PASSWORD -> simulation.restart("ssl.key.password", "new");
            case UPGRADE -> simulation.plan();
            case ZOOKEEPER_UPGRADE -> plan(UpgradeRequest.to(Simulation.OLD));
            default -> plan(UpgradeRequest.restart());
        };
        return mode -> switch (mode) {
            case ROLL -> coordinator.start(plan).await(PATIENCE);
            case FINALIZE -> coordinator.finalizeUpgrade(plan).await(PATIENCE);
            case ROLL_BACK -> coordinator.rollBack(plan).await(PATIENCE);
        };
    }

    private UpgradePlan plan(UpgradeRequest.Builder request) {
        return UpgradePlanner.targeting(Simulation.careless(request).build()).plan(simulation.survey());
    }

    private void runWith(String key, String value) {
        edit(key, value);
        brokers().forEach(node -> node.loaded.put(key, value));
    }

    private void edit(String key, String value) {
        brokers().forEach(node -> node.files.put(key, value));
    }

    private List<SimulatedNode> brokers() {
        return simulation.cluster().nodes.values().stream()
                .filter(node -> node.role.isBroker())
                .toList();
    }
}
