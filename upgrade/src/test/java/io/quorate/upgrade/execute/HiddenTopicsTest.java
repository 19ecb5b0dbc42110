// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Gap;
import io.quorate.cluster.TopicVisibility;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class HiddenTopicsTest {
    private static final TopicVisibility HIDDEN = TopicVisibility.partial(Set.of("payroll"));

    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();
    private final UpgradePlan plan = simulation.plan();

    @Test
    void refusesInThePlanDespiteEveryOverride() {
        assertThat(planWith(HIDDEN).preflight().blocking())
                .singleElement()
                .asString()
                .contains("payroll", "Grant DESCRIBE");
        assertThat(planWith(unknown(Gap.Category.UNSUPPORTED)).preflight().blocking())
                .singleElement()
                .asString()
                .contains("assumeAllTopicsVisible()");
        assertThat(planWith(unknown(Gap.Category.UNSUPPORTED).acknowledged()).isExecutable())
                .isTrue();
        assertThat(planWith(unknown(Gap.Category.UNREACHABLE)).isExecutable()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void checksBeforeEachStopAndContinuesOnceTheAclIsGranted(int stops) {
        cluster.visibility = () -> cluster.rounds.size() < stops ? TopicVisibility.complete() : HIDDEN;

        assertThat(roll().describe()).contains("BLOCKED", "payroll");
        assertThat(cluster.rounds).hasSize(stops);
        assertThat(cluster.nodes.values()).allMatch(node -> node.running);

        cluster.visibility = TopicVisibility::complete;
        assertThat(roll().isSuccess()).isTrue();
    }

    @Test
    void asksForTheAcknowledgementWithoutWaitingForTheGateTimeout() {
        cluster.visibility = () -> unknown(Gap.Category.UNSUPPORTED);

        UpgradeResult result = roll();

        assertThat(result.describe()).contains("BLOCKED", "assumeAllTopicsVisible()");
        assertThat(result.duration()).isLessThan(Duration.ofSeconds(5));
        assertThat(cluster.rounds).isEmpty();
    }

    @Test
    void waitsOutATransientFailureOfTheCheck() {
        long end = Duration.ofMinutes(2).toNanos();
        cluster.visibility =
                () -> cluster.nanos() < end ? unknown(Gap.Category.UNREACHABLE) : TopicVisibility.complete();

        assertThat(roll().isSuccess()).isTrue();
        assertThat(cluster.nodes.values()).allMatch(node -> node.startedAt >= end);
    }

    @ParameterizedTest
    @EnumSource(names = {"ROLL", "ROLL_BACK"})
    void startsANodeThatAKilledCoordinatorLeftDown(Mode mode) {
        simulation.lifecycle().misfortune = node -> {
            throw new IllegalStateException("killed");
        };
        assertThatThrownBy(this::roll).hasRootCauseMessage("killed");
        cluster.visibility = () -> HIDDEN;

        simulation.run(coordinator -> mode == Mode.ROLL ? coordinator.start(plan) : coordinator.rollBack(plan));

        assertThat(cluster.nodes.values()).allMatch(node -> node.running);
        assertThat(cluster.rounds).hasSize(1);
    }

    @Test
    void setsNeitherFeaturesNorTheClusterWideMinIsr() {
        cluster.minIsrDefaults.putAll(Map.of(1, 2, 2, 2, 3, 2));
        UpgradePlan withElr = simulation.plan(request -> request.alsoFinalize("eligible.leader.replicas.version"));
        simulation.run(coordinator -> coordinator.start(withElr)).requireSuccess();
        cluster.visibility = () -> HIDDEN;

        assertThat(simulation
                        .run(coordinator -> coordinator.finalizeUpgrade(withElr))
                        .describe())
                .contains("BLOCKED", "payroll");
        assertThat(cluster.features).isEqualTo(Map.of("metadata.version", 21));
        assertThat(cluster.minIsrDefaults).doesNotContainKey(-1);
    }

    @Test
    void refusesAMigrationInThePlanAndBeforeItsFirstController() {
        SimulatedMigration migration = new SimulatedMigration();
        SimulatedCluster old = migration.simulation.cluster();
        old.visibility = () -> HIDDEN;

        UpgradeResult result = migration.simulation.run(
                coordinator -> ZooKeeperMigration.begin(coordinator, migration.plan(), Mode.ROLL, migration.access()));

        assertThat(result.describe()).contains("BLOCKED", "payroll");
        assertThat(old.nodes.values()).allMatch(node -> node.starts == 1);
        old.stale =
                Optional.of(old.observe().toBuilder().topicVisibility(HIDDEN).build());
        assertThat(migration.plan().preflight().blocking())
                .singleElement()
                .asString()
                .contains("payroll");
    }

    private UpgradeResult roll() {
        return simulation.run(coordinator -> coordinator.start(plan));
    }

    private UpgradePlan planWith(TopicVisibility visibility) {
        cluster.stale = Optional.of(
                cluster.observe().toBuilder().topicVisibility(visibility).build());
        return simulation.plan();
    }

    private static TopicVisibility unknown(Gap.Category why) {
        return TopicVisibility.unknown(new Gap("log dirs", why, "simulated"));
    }
}
