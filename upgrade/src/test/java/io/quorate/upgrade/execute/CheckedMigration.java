// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.Endpoint;
import io.quorate.error.JournalException;
import io.quorate.error.RefusedException;
import io.quorate.upgrade.internal.migration.MigrationJournal;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Mode;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes.Place;
import io.quorate.upgrade.migration.plan.MigrationPlan;
import io.quorate.upgrade.migration.plan.MigrationRequest;
import io.quorate.upgrade.migration.plan.internal.MigrationSettings;
import io.quorate.upgrade.migration.state.BrokerMode;
import io.quorate.upgrade.progress.RunProblem;
import io.quorate.upgrade.progress.UpgradeEvent;
import io.quorate.upgrade.progress.UpgradeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Makes the calls of a migration, and checks the invariants against the simulated nodes, not against what the run says. */
@CanIgnoreReturnValue
final class CheckedMigration {
    private static final String SECRET = "hunter2";
    private static final String INHERITED = "num.partitions";

    final MigrationOperator operator = new MigrationOperator();
    final List<String> history = new ArrayList<>();
    /** Controllers that went down without the run's doing. */
    final Set<Integer> crashed = new TreeSet<>();

    boolean needsApproval;
    /** After which call of the lifecycle the operator aborts; 0: never. */
    int abortAtCall;

    private final SimulatedMigration migration = operator.migration;
    private final SimulatedCluster cluster = operator.cluster;
    private boolean isCopyApproved;

    CheckedMigration() {
        for (int broker : migration.brokers()) {
            cluster.node(broker).files.put(INHERITED, "6");
            cluster.node(broker).loaded.put(INHERITED, "6");
        }
        migration.simulation.lifecycle().storageOf = Optional.of(SimulatedCluster.ID);
        operator.access = migration.accessWithDetails();
        operator.settings = builder -> (needsApproval ? builder.awaitApproval() : builder).listener(event -> {
            if (event instanceof UpgradeEvent.Holding holding
                    && holding.why().matches("approval of the (copy|first) .*")) {
                isCopyApproved |= holding.why().startsWith("approval of the copy");
                operator.execution.join().approve();
            }
        });
    }

    MigrationRequest.Builder request() {
        return migration.request().controllerSetting("ssl.key.password", SECRET);
    }

    MigrationPlan plan() {
        return plan(request());
    }

    MigrationPlan plan(MigrationRequest.Builder request) {
        return MigrationPlan.of(migration.plan().survey(), request.build());
    }

    /** Returns what the operator reads afterwards: the outcome and its reasons, or the refusal. */
    String call(Mode mode, MigrationPlan plan) {
        Set<Integer> inKraft = migration.brokers().stream()
                .filter(node -> migration.mode(node) == BrokerMode.KRAFT)
                .collect(Collectors.toSet());
        boolean hadController = migration.hasController();
        return attempt(mode.name(), () -> {
            UpgradeResult result = operator.run(plan, mode);
            checkResult(mode, result);
            if (mode == Mode.ROLL_BACK) {
                assertThat(inKraft).as("a rollback only goes back").containsAll(in(BrokerMode.KRAFT));
            }
            if (cluster.nodes.values().stream().anyMatch(node -> node.exitsAt.isPresent())) {
                cluster.sleep(Duration.ofMinutes(1));
            }
            if (hadController && crashed.isEmpty() && !migration.hasController()) {
                assertThat(result.describe()).contains("BLOCKED", "may have no controller");
            }
            return List.of(result);
        });
    }

    String upgradeToKafka4() {
        return attempt("TO_KAFKA_4", () -> {
            // The call returns no execution that could be approved or aborted.
            abortAtCall = 0;
            needsApproval = false;
            List<UpgradeResult> results = operator.upgradeToKafka4();
            if (results.stream().allMatch(UpgradeResult::isSuccess)) {
                assertThat(migration.isFinalized()).isTrue();
                assertThat(cluster.nodes.values()).allMatch(node -> node.runs.equals(Simulation.NEW));
            }
            return results;
        });
    }

    /** A migration to other controllers is a mistake only while a run is unfinished. */
    void callWithAnotherPlan(Mode mode) {
        if (!isSettled()) {
            MigrationPlan other = plan(MigrationRequest.to(Map.of(4, new Endpoint("elsewhere", 9093))));
            assertThat(call(mode, other)).startsWith("refused");
        }
    }

    /** The nodes that it returns are started by hand, as the manual says. */
    void abandon() {
        Optional<UpgradeStatus> run = operator.coordinator().abandon("enough");
        history.add("abandon: " + run.isPresent());
        if (run.isPresent()) {
            journal().interruptedNodes().forEach(this::startByHand);
        }
    }

    void startByHand(int nodeId) {
        SimulatedLifecycle hosts = migration.simulation.lifecycle();
        SimulatedNode node = cluster.nodes.get(nodeId);
        if (node != null && hosts.status(nodeId).isStopped() && !hosts.empty.contains(nodeId)) {
            history.add("start " + nodeId + " by hand");
            node.files.values().remove(SimulatedLifecycle.FATAL);
            node.start(cluster.nanos());
        }
    }

    /** With the settings that the others have, if they agree. */
    void addBroker() {
        SimulatedNode like = cluster.node(1);
        if (in(migration.mode(1)).equals(migration.brokers())
                && migration.hasController()
                && journal().interruptedNodes().isEmpty()) {
            SimulatedNode added = migration.simulation.addBroker(like.runs);
            added.files.putAll(like.loaded);
            added.loaded.putAll(like.loaded);
        }
    }

    boolean isSettled() {
        return journal().isSettled();
    }

    /** From here on, losing the controllers' storage is the loss of a KRaft cluster. */
    boolean isFinalizing() {
        return migration.isFinalized()
                || (migration.isQuorumInCharge()
                        && SimulatedMigration.CONTROLLERS.stream()
                                .anyMatch(node -> !cluster.node(node).files.containsKey(MigrationSettings.FLAG)))
                || new MigrationJournal(journal()).isFinalizationCommitted();
    }

    private RunJournal journal() {
        return new RunJournal(migration.simulation.journal().read(SimulatedCluster.ID), cluster);
    }

    private String attempt(String name, Supplier<List<UpgradeResult>> call) {
        operator.calls.clear();
        operator.afterCall = this::afterCall;
        Set<Integer> interrupted = journal().interruptedNodes();
        boolean wasFinalizing = isFinalizing();
        String said;
        try {
            said = call.get().stream()
                    .map(result ->
                            result.outcome() + " " + RunProblem.sentencesOf(result.problems()) + result.warnings())
                    .reduce("FINISHED", (earlier, later) -> later);
        } catch (RefusedException | JournalException refused) {
            said = "refused: " + refused.getMessage();
            assertThat(name.equals("TO_KAFKA_4") || operator.calls.isEmpty())
                    .as(said)
                    .isTrue();
        } catch (KillingJournal.Killed _) {
            said = "killed";
        } catch (IllegalStateException e) {
            assertThat(e).hasCauseInstanceOf(KillingJournal.Killed.class);
            said = "killed";
        }
        history.add(name + ": " + said + "\n    " + operator.calls + "\n    " + snapshot());
        if (!cluster.clusterId.equals(SimulatedCluster.ID)) {
            assertThat(operator.calls).as("on another cluster").isEmpty();
        }
        if (!migration.clusterId.equals(SimulatedCluster.ID) && !wasFinalizing) {
            assertThat(operator.calls)
                    .as("with another ZooKeeper, only an interrupted restart is completed")
                    .allMatch(made -> interrupted.contains(nodeOf(made)));
        }
        assertThat(migration.isFinalized() || !said.contains("migration is finalized and"))
                .as(said)
                .isTrue();
        assertThat(said + migration.simulation.journal().read(SimulatedCluster.ID))
                .doesNotContain(SECRET);
        assertThat(!needsApproval || isCopyApproved || !migration.isQuorumInCharge())
                .as("the copy is approved")
                .isTrue();
        checkViolations();
        return said;
    }

    /** An outage may leave a broker without a controller, and a rollback stops every controller. {@link #afterCall} judges those. */
    void checkViolations() {
        cluster.violations.removeIf(
                what -> what.equals(SimulatedMigration.NO_CONTROLLER) || what.contains("other voters caught up"));
        assertThat(cluster.violations).isEmpty();
    }

    private void afterCall(String call) {
        if (call.startsWith("start")) {
            crashed.remove(nodeOf(call));
        }
        if (call.startsWith("stop") && migration.brokers().contains(nodeOf(call)) && !migration.hasController()) {
            cluster.violations.add(call + " without a controller");
        }
        if (operator.calls.size() == abortAtCall) {
            operator.execution.join().abort();
        }
    }

    private void checkResult(Mode mode, UpgradeResult result) {
        for (int node : mode == Mode.ROLL_BACK ? migration.brokers() : cluster.nodes.keySet()) {
            if (!cluster.node(node).running && !crashed.contains(node) && operator.calls.contains("stop " + node)) {
                assertThat(result.describe()).contains("Node " + node + " is down");
            }
        }
        if (!result.isSuccess()) {
            return;
        }
        assertThat(migration.brokers())
                .as(result.describe())
                .allMatch(node -> cluster.node(node).isOnline(cluster.nanos()));
        assertThat(in(mode == Mode.ROLL_BACK ? BrokerMode.ZOOKEEPER : BrokerMode.KRAFT))
                .isEqualTo(migration.brokers());
        for (int node : SimulatedMigration.CONTROLLERS) {
            SimulatedNode controller = cluster.node(node);
            if (mode == Mode.ROLL_BACK) {
                assertThat(controller.running || controller.hasCopy)
                        .as("controller " + node + " is left")
                        .isFalse();
            } else {
                assertThat(controller.loaded).containsEntry(INHERITED, "6");
                assertThat(controller.files.containsKey(MigrationSettings.FLAG))
                        .as("the flag of " + node)
                        .isEqualTo(mode == Mode.ROLL);
            }
        }
        if (mode == Mode.ROLL_BACK) {
            isCopyApproved = false;
            assertThat(migration.read(Place.MIGRATION)).isEmpty();
            assertThat(migration.hasController()).isTrue();
            assertThat(cluster.node(2).loaded)
                    .containsEntry("zookeeper.connect", "zk")
                    .containsEntry("secret", "s2");
        }
    }

    private List<Integer> in(BrokerMode mode) {
        return migration.brokers().stream()
                .filter(node -> migration.mode(node) == mode)
                .toList();
    }

    private static int nodeOf(String call) {
        return Integer.parseInt(call.substring(call.indexOf(' ') + 1));
    }

    private String snapshot() {
        return cluster.nodes.values().stream()
                        .map(node -> node.nodeId
                                + (node.running ? " up " : " down ")
                                + migration.mode(node.nodeId)
                                + (node.hasCopy ? " with the copy" : ""))
                        .toList()
                + " " + migration.read(Place.CONTROLLER) + migration.read(Place.MIGRATION);
    }
}
