// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.error.JournalException;
import io.quorate.error.RefusedException;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * Random operator calls, crashes, mistakes and cluster activity. The invariants are checked after each call, against the simulated
 * nodes and not against what the run says; at the end, the documented remedies must lead to a healthy cluster and a free journal.
 */
@CanIgnoreReturnValue
@Tag("sweep")
class OperatorProperties {
    @Property(tries = 300, shrinking = ShrinkingMode.OFF)
    void theInvariantsHoldAndThereIsAlwaysAWayOut(@ForAll long seed) {
        Operator operator = new Operator(new SplittableRandom(seed));
        try {
            for (int step = 0; step < 10; step++) {
                operator.step();
            }
            operator.recover();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("After:\n" + String.join("\n", operator.history), e);
        }
    }

    private enum Call {
        START,
        FINALIZE,
        ROLL_BACK
    }

    private static final class Operator {
        private static final String KEY = "replica.selector.class";

        private final SplittableRandom random;
        private final Simulation simulation = Simulation.small();
        private final SimulatedCluster cluster = simulation.cluster();
        private final List<String> history = new ArrayList<>();
        private final List<UpgradePlan> plans = new ArrayList<>();
        /** The plan of the last call that was not refused. */
        private UpgradePlan current = simulation.plan();

        Operator(SplittableRandom random) {
            this.random = random;
            simulation.lifecycle().keepsSettings = random.nextBoolean();
            plans.add(current);
        }

        void step() {
            switch (random.nextInt(12)) {
                case 0 ->
                    plan(
                            "upgrade",
                            simulation.plan(request -> request.change(
                                    random.nextBoolean() ? ConfigChange.NONE : ConfigChange.setting(KEY, value()))));
                case 1, 2 -> plan("restart", simulation.restart(KEY, value()));
                case 3 -> activity();
                case 4 -> {
                    if (random.nextBoolean() && allRun()) {
                        history.add("abandon: "
                                + simulation
                                        .coordinator()
                                        .build()
                                        .abandon("enough")
                                        .isPresent());
                    }
                }
                case 5 -> call(Call.FINALIZE, anyPlan(), faulty());
                case 6, 7 -> call(Call.ROLL_BACK, anyPlan(), faulty());
                default -> call(Call.START, anyPlan(), faulty());
            }
            cluster.sleep(Duration.ofSeconds(random.nextInt(20)));
        }

        private void plan(String what, UpgradePlan plan) {
            history.add("plan " + plans.size() + ": " + what + ", "
                    + plan.request().change().describe());
            plans.add(plan);
            call(Call.START, plan, faulty());
        }

        private String value() {
            return List.of("a", "b", SimulatedLifecycle.FATAL, SimulatedLifecycle.UNREACHABLE)
                    .get(random.nextInt(4));
        }

        private UpgradePlan anyPlan() {
            return random.nextInt(3) > 0 ? current : plans.get(random.nextInt(plans.size()));
        }

        private void activity() {
            int kind = random.nextInt(4);
            history.add("activity " + kind);
            switch (kind) {
                case 0 -> cluster.partitions.getFirst().incarnation++;
                case 1 -> simulation.addBroker(cluster.node(1).runs);
                case 2 -> cluster.minIsr = 3 - cluster.minIsr;
                default -> cluster.nodes.values().removeIf(node -> node.nodeId > 3 && node.isCaughtUp(cluster.nanos()));
            }
        }

        private Simulation faulty() {
            int record = random.nextInt(1, 60);
            AtomicInteger left = new AtomicInteger(record);
            int kind = random.nextInt(8);
            history.add("  fault " + kind + " at " + record);
            return switch (kind) {
                case 0 ->
                    simulation.with(new KillingJournal(simulation.journal(), record, KillingJournal.Moment.BEFORE));
                case 1 ->
                    simulation.with(new KillingJournal(simulation.journal(), record, KillingJournal.Moment.AFTER));
                case 2 -> simulation.with(new FullDisk(simulation.journal(), () -> left.decrementAndGet() == 0));
                case 3 -> {
                    simulation.lifecycle().shutdown = Duration.ofMinutes(6);
                    yield simulation;
                }
                case 4 -> {
                    cluster.clusterId = record < 20 ? "production" : SimulatedCluster.ID;
                    yield simulation;
                }
                default -> simulation;
            };
        }

        private boolean call(Call call, UpgradePlan plan, Simulation with) {
            String name = call + " " + plans.indexOf(plan) + ": ";
            String before = snapshot();
            try {
                UpgradeResult result = with.run(coordinator -> {
                    UpgradeExecution run = switch (call) {
                        case START -> coordinator.start(plan);
                        case FINALIZE -> coordinator.finalizeUpgrade(plan);
                        case ROLL_BACK -> coordinator.rollBack(plan);
                    };
                    current = plan;
                    return run;
                });
                history.add(name + result.outcome() + RunProblem.sentencesOf(result.problems()) + snapshot());
                assertThat(cluster.clusterId).isEqualTo(plan.clusterId());
                check(call, plan, result, before);
                return result.isSuccess();
            } catch (RefusedException | JournalException refused) {
                history.add(name + refused.getMessage());
                assertThat(snapshot()).as("a refusal changes nothing").isEqualTo(before);
            } catch (KillingJournal.Killed _) {
                history.add(name + "killed");
            } catch (IllegalStateException e) {
                history.add(name + "killed" + snapshot());
                assertThat(e).hasCauseInstanceOf(KillingJournal.Killed.class);
            } finally {
                cluster.clusterId = SimulatedCluster.ID;
                simulation.lifecycle().shutdown = Duration.ZERO;
            }
            return false;
        }

        private void check(Call call, UpgradePlan plan, UpgradeResult result, String before) {
            assertThat(cluster.violations).isEmpty();
            for (SimulatedNode node : cluster.nodes.values()) {
                if (!node.running && !before.contains(node.nodeId + " down")) {
                    assertThat(result.describe()).contains("Node " + node.nodeId + " is down");
                }
                if (!result.isSuccess() || !plan.nodeIds().contains(node.nodeId)) {
                    continue;
                }
                if (call == Call.START) {
                    assertThat(node.isOnline(cluster.nanos())).isTrue();
                    assertThat(node.runs).isEqualTo(plan.request().target().orElse(node.runs));
                    assertThat(node.loaded)
                            .containsAllEntriesOf(plan.request().change().set());
                } else if (call == Call.FINALIZE) {
                    assertThat(node.runs).isEqualTo(Simulation.NEW);
                } else if (plan.request().target().isPresent()
                        && (plan.request().change().isEmpty()
                                || cluster.nodes.values().stream()
                                        .anyMatch(other -> other.runs.equals(Simulation.OLD)))) {
                    assertThat(node.runs).isEqualTo(Simulation.OLD);
                }
            }
        }

        /** What the manual says: repeat the call, roll back, start a corrected plan, and abandon what is left. */
        void recover() {
            history.add("recover");
            Optional<UpgradeStatus> status = simulation.coordinator().build().status();
            if (status.filter(run -> !run.isFinished()).isPresent()) {
                List<UpgradePlan> candidates = new ArrayList<>(List.of(current));
                candidates.addAll(plans);
                boolean done = candidates.stream().anyMatch(plan -> call(Call.ROLL_BACK, plan, simulation));
                if (!done) {
                    candidates.add(simulation.restart(KEY, "corrected"));
                    candidates.add(simulation.plan(request -> request.change(ConfigChange.setting(KEY, "corrected"))));
                    candidates.forEach(plan -> call(Call.START, plan, simulation));
                }
            }
            simulation.coordinator().build().abandon("the way out");
            cluster.sleep(Duration.ofMinutes(1));

            assertThat(cluster.nodes.values())
                    .as("without a start by hand")
                    .allMatch(node -> node.isCaughtUp(cluster.nanos()));
            UpgradePlan next = simulation.restart(KEY, "next");
            assertThat(call(Call.START, next, simulation)).isTrue();
        }

        private boolean allRun() {
            return cluster.nodes.values().stream()
                    .allMatch(node -> node.isCaughtUp(cluster.nanos()) && node.files.equals(node.loaded));
        }

        private String snapshot() {
            return cluster.nodes.values().stream()
                            .map(node -> node.nodeId + (node.running ? " up " : " down ") + node.starts + " "
                                    + node.installed + node.files)
                            .toList()
                    + " " + cluster.features.get("metadata.version");
        }
    }
}
