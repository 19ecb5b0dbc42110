// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.lifecycle.ConfigChange.setting;
import static io.quorate.upgrade.plan.UpgradeRequest.restart;
import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.json.UpgradePlanJson;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.report.UpgradePlanReport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs of plans with chosen nodes, or with changes for a role or a node. */
@Tag("sweep")
class ScopedRunTest {
    private static final String KEY = "replica.selector.class";
    private static final String PASSWORD = "ssl.keystore.password";

    private final Simulation simulation = Simulation.small();
    private final SimulatedCluster cluster = simulation.cluster();

    @TempDir
    private Path directory;

    private UpgradePlan plan(UpgradeRequest.Builder request) {
        return UpgradePlanner.targeting(Simulation.careless(request).build()).plan(simulation.survey());
    }

    private List<String> loaded(String key) {
        return cluster.nodes.values().stream()
                .map(node -> node.running ? node.loaded.getOrDefault(key, "unset") : "down")
                .toList();
    }

    private void interrupt(UpgradePlan plan) {
        simulation
                .with(new FullDisk(simulation.journal(), () -> cluster.rounds.size() == 2))
                .start(plan);
    }

    @Test
    void restartsChangesAndRollsBackOnlyTheChosenNodes() throws IOException {
        simulation.addBroker(Simulation.OLD);
        UpgradePlan planned = plan(restart()
                .onlyNodes(Set.of(2, 4))
                .change(setting(KEY, "common"))
                .change(NodeRole.CONTROLLER, setting(KEY, "controller")));
        UpgradePlan plan = read(json(planned), Map.of());

        simulation.start(plan).requireSuccess();
        assertThat(loaded(KEY)).containsExactly("unset", "controller", "unset", "common");
        simulation.rollBack(plan).requireSuccess();

        assertThat(loaded(KEY)).containsOnly("unset");
        assertThat(cluster.nodes.values()).extracting(node -> node.starts).containsExactly(1, 3, 1, 3);
        assertThat(cluster.violations).isEmpty();
        assertThat(json(plan)).isEqualTo(json(planned)).contains("\"format\" : 3");
        assertThat(plan.roles()).isEqualTo(planned.roles()).hasSize(4);
    }

    @Test
    void doesNotStopAChosenNodeWhileAnotherOneIsDown() {
        UpgradePlan plan = plan(restart().onlyNodes(Set.of(2)));
        cluster.node(3).running = false;
        cluster.settle();

        assertThat(simulation.start(plan).outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(cluster.rounds).isEmpty();
    }

    @Test
    void resumesOnlyWithTheSameNodesAndValues() {
        UpgradePlan plan = plan(restart().onlyNodes(Set.of(1, 2)).change(1, setting(KEY, "a")));
        List<UpgradePlan> others = List.of(
                plan(restart().change(1, setting(KEY, "a"))),
                plan(restart().onlyNodes(Set.of(1, 2)).change(2, setting(KEY, "a"))));
        interrupt(plan);

        assertThat(others)
                .allSatisfy(other -> assertThatThrownBy(() -> simulation.start(other))
                        .hasMessageContaining("(KRaft), only [1, 2], nodes [1, 2, 3], set 1/" + KEY + "=a"));
        simulation.start(plan).requireSuccess();
        assertThat(loaded(KEY)).containsExactly("a", "unset", "unset");
    }

    @Test
    void revertsANodeWithABadValueOfItsOwnAndAcceptsTheCorrection() {
        simulation.start(simulation.restart(KEY, "old")).requireSuccess();
        int last = plan(restart()).rolls().getFirst().steps().get(2).nodeId();
        UpgradeRequest.Builder request = restart().change(NodeRole.BROKER, setting(KEY, "new"));

        UpgradeResult result = simulation.start(plan(request.change(last, setting(KEY, SimulatedLifecycle.FATAL))));
        assertThat(result.describe()).contains("BLOCKED", "Node " + last + " runs with its previous settings again");
        UpgradePlan corrected = plan(request.change(last, setting(KEY, "own")));
        simulation.start(corrected).requireSuccess();
        assertThat(loaded(KEY)).containsExactlyInAnyOrder("new", "new", "own");

        simulation.rollBack(corrected).requireSuccess();
        assertThat(loaded(KEY)).containsOnly("old");
    }

    @Test
    void rollsBackANodeThatOnlyTheCorrectedPlanChanges() {
        List<Integer> order = plan(restart()).rolls().getFirst().steps().stream()
                .map(step -> step.nodeId())
                .toList();
        UpgradeRequest.Builder request = restart().change(order.get(1), setting(KEY, "good"));
        simulation.start(plan(request.change(order.get(2), setting(KEY, SimulatedLifecycle.FATAL))));
        UpgradePlan corrected =
                plan(request.change(order.get(2), setting(KEY, "good")).change(order.get(0), setting(KEY, "good")));

        simulation.start(corrected).requireSuccess();
        assertThat(loaded(KEY)).containsOnly("good");
        simulation.rollBack(corrected).requireSuccess();
        assertThat(loaded(KEY)).containsOnly("unset");
    }

    @Test
    void aRollbackOfChosenNodesDoesNotRestartABrokerThatJoinedLater() {
        UpgradePlan plan = plan(restart().onlyNodes(Set.of(2)).change(setting(KEY, "a")));
        simulation.start(plan).requireSuccess();
        simulation.addBroker(Simulation.OLD);

        simulation.rollBack(plan).requireSuccess();

        assertThat(cluster.nodes.values()).extracting(node -> node.starts).containsExactly(1, 3, 1, 1);
    }

    @Test
    void anUpgradeGivesANodeItsChangeAndRollsBackAllNodes() {
        UpgradePlan plan = simulation.plan(request -> request.change(2, setting(KEY, "own")));

        simulation.start(plan).requireSuccess();
        assertThat(loaded(KEY)).containsExactly("unset", "own", "unset");
        assertThat(successful(simulation.rollBack(plan)).warnings()).isEmpty();

        assertThat(loaded(KEY)).containsOnly("unset");
        assertThat(cluster.nodes.values()).allMatch(node -> node.runs.equals(Simulation.OLD));
    }

    private UpgradePlan passwords(String first, String second) {
        return plan(restart()
                .change(NodeRole.BROKER, setting(PASSWORD, "role-made-up"))
                .change(1, setting(PASSWORD, first))
                .change(2, setting(PASSWORD, second)));
    }

    @Test
    void eachNodesPasswordIsHiddenAndSuppliedAgainUnderItsOwnName() throws IOException {
        UpgradePlan plan = passwords("one-made-up", "two-made-up");
        String json = json(plan);
        Map<String, String> secrets = Map.of(
                "1/" + PASSWORD, "one-made-up", "2/" + PASSWORD, "two-made-up", "broker/" + PASSWORD, "role-made-up");

        assertThatThrownBy(() -> read(json, Map.of(PASSWORD, "one-made-up")))
                .hasMessageContainingAll(secrets.keySet().toArray(String[]::new));
        UpgradeResult result = simulation.with(FileUpgradeJournal.in(directory)).start(read(json, secrets));

        assertThat(loaded(PASSWORD)).containsExactly("one-made-up", "two-made-up", "role-made-up");
        List<String> texts = new ArrayList<>(List.of(
                json, plan.toJson(), plan.identity(), UpgradePlanReport.of(plan).html(), result.toJson()));
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                texts.add(Files.readString(file));
            }
        }
        assertThat(texts).noneMatch(text -> text.contains("made-up")).anyMatch(text -> text.contains("secrets"));
    }

    @Test
    void aFailureDoesNotQuoteANodesPassword() {
        assertThat(simulation
                        .start(passwords("one-made-up", SimulatedLifecycle.FATAL))
                        .toJson())
                .contains("Invalid value [hidden]")
                .doesNotContain(SimulatedLifecycle.FATAL);
    }

    @Test
    void swappedPasswordsAreAnotherPlan() {
        UpgradePlan swapped = passwords("two-made-up", "one-made-up");
        interrupt(passwords("one-made-up", "two-made-up"));

        assertThatThrownBy(() -> simulation.start(swapped)).hasMessageContaining("with different secret values");
    }

    private static String json(UpgradePlan plan) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        UpgradePlanJson.write(plan, out);
        return out.toString(StandardCharsets.UTF_8);
    }

    private static UpgradePlan read(String json, Map<String, String> secrets) throws IOException {
        return UpgradePlanJson.read(new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8)), secrets);
    }
}
