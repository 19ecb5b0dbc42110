// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.architecture.Sweeps;
import io.quorate.upgrade.execute.FaultyCalls.Part;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every call of every kind of run fails in turn. */
@Tag("sweep")
class FailedCallTest {
    /** These need no ACL, or serve an optional check that ends in a warning. */
    private static final Set<String> NEVER_FATAL = Set.of(
            "answers",
            "denial",
            "versions",
            "groups",
            "ignoredDefaults",
            "brokerSettings",
            "brokersNotFollowing",
            "deleteProbeTopic");

    /** These reads are optional, so a run must not need their ACLs. */
    private static final Set<String> OPTIONAL = Set.of(
            "metricsSubscriptions", "staticSettings", "logSizes", "highWatermarksWithin", "scramMechanismsByUser");

    private static final Map<Mode, Outcome> ENDS =
            Map.of(Mode.ROLL, Outcome.ROLLED, Mode.FINALIZE, Outcome.FINISHED, Mode.ROLL_BACK, Outcome.ROLLED_BACK);

    /** Each names a call that it must make, so that no scenario passes by doing nothing. */
    enum Scenario {
        ROLL(Mode.ROLL, "highWatermarks"),
        FINALIZATION(Mode.FINALIZE, "setClusterMinIsr"),
        ROLLBACK(Mode.ROLL_BACK, "electPreferredLeaders"),
        DOWNGRADE(Mode.ROLL_BACK, "changeFeature"),
        MIGRATION(Mode.ROLL, "signs"),
        MIGRATION_FINALIZATION(Mode.FINALIZE, "quorum"),
        MIGRATION_ROLLBACK(Mode.ROLL_BACK, "brokersNotFollowing");

        final Mode mode;
        final String call;

        Scenario(Mode mode, String call) {
            this.mode = mode;
            this.call = call;
        }

        boolean isMigration() {
            return name().startsWith("MIGRATION");
        }
    }

    @ParameterizedTest
    @EnumSource
    void oneTimeoutChangesNoOutcome(Scenario scenario) {
        Trial clean = clean(scenario);
        List<String> calls = clean.faults.calls;
        for (int index = Sweeps.OFFSET; index < calls.size(); index += Sweeps.STRIDE) {
            for (Part part : Part.of(calls.get(index))) {
                Trial trial = new Trial(scenario, clean.start);
                trial.faults.timeOut(index, part);

                UpgradeResult result = trial.run(scenario.mode);

                String when = "call " + index + ", " + calls.get(index) + ", " + part + ": "
                        + RunProblem.sentencesOf(result.problems());
                assertThat(trial.faults.failedAt).as(when).isNotNegative();
                assertThat(result.outcome()).as(when).isEqualTo(ENDS.get(scenario.mode));
                assertThat(trial.state()).as(when).isEqualTo(clean.state());
                assertThat(trial.starts()).as(when).isEqualTo(clean.starts());
                if (FaultyCalls.WRITES.contains(calls.get(index))) {
                    assertThat(trial.faults.calls.get(index + 1))
                            .as(when)
                            .isIn("observe", "observeReplicas", "minIsrDefaults");
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDenialEndsTheRunAtOnceWithEveryNodeUp(Scenario scenario) {
        Trial clean = clean(scenario);
        List<String> calls = clean.faults.calls;
        for (int index = Sweeps.OFFSET; index < calls.size(); index += Sweeps.STRIDE) {
            for (Part part : Part.of(calls.get(index))) {
                // Features come with ApiVersions, which needs no ACL.
                if (part != Part.RESPONSE && part != Part.FEATURES && !NEVER_FATAL.contains(calls.get(index))) {
                    deny(scenario, clean, index, part);
                }
            }
        }
    }

    private static void deny(Scenario scenario, Trial clean, int index, Part part) {
        String call = clean.faults.calls.get(index);
        if (scenario.isMigration() && part == Part.QUORUM) {
            return; // a migration reads the quorum from the controllers, in a call of its own
        }
        Trial trial = new Trial(scenario, clean.start);
        trial.faults.denyFrom(index, part);

        Throwable failure = catchThrowable(() -> trial.run(scenario.mode).requireSuccess());

        String when = "call " + index + ", " + call + ", " + part + ": " + failure;
        if (OPTIONAL.contains(call)) {
            assertThat(failure).as(when).isNull();
        } else if (failure == null) {
            // The run had no further use for that read.
            assertThat(call).as(when).isIn("observe", "observeReplicas", "quorum");
        } else {
            assertThat(failure).as(when).hasMessageContaining(FaultyCalls.ACL);
            assertThat(Duration.ofNanos(trial.cluster.nanos() - trial.faults.failedAt))
                    .as(when)
                    .isLessThan(Duration.ofSeconds(20));
            // Controllers are meant to be down before a migration and after its rollback.
            assertThat(trial.cluster.nodes.values())
                    .as(when)
                    .filteredOn(node ->
                            node.role.isBroker() || (scenario != Scenario.MIGRATION_ROLLBACK && node.starts > 1))
                    .allMatch(node -> node.running);
            if (scenario != Scenario.MIGRATION_ROLLBACK) {
                assertThat(trial.cluster.rounds).as(when).hasSize(trial.faults.roundsBefore);
            }
            trial.faults.reset();
            assertThat(trial.run(scenario.mode).outcome()).as(when).isEqualTo(ENDS.get(scenario.mode));
        }
        assertThat(trial.state()).as(when).isEqualTo(clean.state());
    }

    private static Trial clean(Scenario scenario) {
        Trial clean = new Trial(scenario, planned(scenario));
        assertThat(clean.run(scenario.mode).outcome()).isEqualTo(ENDS.get(scenario.mode));
        assertThat(clean.faults.calls).contains(scenario.call);
        assertThat(clean.violations()).isEmpty();
        return clean;
    }

    /** Plans once for all trials. */
    private static BiFunction<Trial, Mode, UpgradeExecution> planned(Scenario scenario) {
        if (scenario.isMigration()) {
            MigrationPlan plan = new SimulatedMigration().plan();
            return (trial, mode) ->
                    ZooKeeperMigration.begin(trial.coordinator, plan, mode, trial.faults.access(trial.migration));
        }
        UpgradeRequest.Builder request = scenario == Scenario.DOWNGRADE
                ? UpgradeRequest.to(KafkaVersion.of("4.2.1"))
                : UpgradeRequest.to(Simulation.NEW).alsoFinalize("eligible.leader.replicas.version");
        UpgradePlan plan = UpgradePlanner.targeting(Simulation.careless(request).build())
                .plan(combined(scenario).survey());
        return (trial, mode) -> switch (mode) {
            case ROLL -> trial.coordinator.start(plan);
            case FINALIZE -> trial.coordinator.finalizeUpgrade(plan);
            case ROLL_BACK -> trial.coordinator.rollBack(plan);
        };
    }

    private static Simulation combined(Scenario scenario) {
        boolean downgrade = scenario == Scenario.DOWNGRADE;
        SimulatedCluster cluster = Simulation.combined(
                now -> now.nodes.values().forEach(node -> node.snapshot = now.logEnd),
                downgrade ? KafkaVersion.of("4.1.2") : Simulation.OLD);
        cluster.partitions.subList(3, 6).clear();
        cluster.features.put("metadata.version", downgrade ? 27 : 21);
        cluster.minIsrDefaults.putAll(Map.of(1, 2, 2, 2, 3, 2));
        cluster.highWatermark = cluster::nanos;
        return Simulation.of(cluster);
    }

    /** A cluster on which the run of a scenario comes next. */
    private static final class Trial {
        final SimulatedMigration migration = new SimulatedMigration();
        final Scenario scenario;
        final BiFunction<Trial, Mode, UpgradeExecution> start;
        final SimulatedCluster cluster;
        final FaultyCalls faults;
        final RollingUpgradeCoordinator coordinator;

        Trial(Scenario scenario, BiFunction<Trial, Mode, UpgradeExecution> start) {
            this.scenario = scenario;
            this.start = start;
            Simulation simulation = scenario.isMigration() ? migration.simulation : combined(scenario);
            cluster = simulation.cluster();
            faults = new FaultyCalls(cluster);
            // Slow polls leave out calls that only repeat the previous one.
            RollingUpgradeCoordinator.Builder builder = RollingUpgradeCoordinator.builder(
                            faults.gateway(), simulation.lifecycle(), simulation.journal())
                    .time(cluster)
                    .runner(tasks -> tasks.forEach(Runnable::run))
                    .polling(Duration.ofSeconds(4), 2);
            coordinator = (scenario.isMigration() ? builder.canarySoak(Duration.ZERO) : builder).build();
            if (scenario.mode != Mode.ROLL) {
                run(Mode.ROLL).requireSuccess();
            }
            if (scenario == Scenario.DOWNGRADE) {
                run(Mode.FINALIZE).requireSuccess();
            }
            faults.reset();
        }

        UpgradeResult run(Mode mode) {
            return start.apply(this, mode).await(Duration.ofMinutes(1));
        }

        List<String> violations() {
            return cluster.violations.stream()
                    .filter(what -> scenario != Scenario.MIGRATION_ROLLBACK || !what.contains("other voters caught up"))
                    .toList();
        }

        List<Integer> starts() {
            return cluster.nodes.values().stream().map(node -> node.starts).toList();
        }

        List<Object> state() {
            return List.of(
                    violations(),
                    cluster.features,
                    cluster.minIsrDefaults,
                    cluster.partitions.stream()
                            .map(partition -> partition.isr + " led by " + partition.leader)
                            .toList(),
                    cluster.nodes.values().stream()
                            .map(node -> node.isCaughtUp(cluster.nanos()) + " " + node.runs + node.loaded)
                            .toList());
        }
    }
}
