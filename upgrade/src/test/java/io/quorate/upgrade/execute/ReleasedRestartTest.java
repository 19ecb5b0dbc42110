// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static io.quorate.upgrade.progress.SuccessfulRuns.successful;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.ReleasedFile;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.journal.FileUpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournal;
import io.quorate.upgrade.journal.UpgradeJournalSession;
import io.quorate.upgrade.journal.UpgradeRecord;
import io.quorate.upgrade.json.UpgradePlanJson;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.internal.UpgradePlanBuilder;
import io.quorate.upgrade.progress.UpgradeResult;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Journals of simulated restarts that change a setting, as a released version wrote them. */
class ReleasedRestartTest {
    private static final String KEY = "ssl.keystore.password";
    private static final String SECRET = "sample-only";
    private static final String FILTER = "prometheus.metrics.reporter.allowlist";
    private static final Map<String, String> PLUGINS =
            Map.of(FILTER, "kafka_server.*", "acme.reporter.license", "sample-license", "ssl.key.password", SECRET);

    private final Simulation simulation = Simulation.small();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"upgrade-journal-killed", "upgrade-journal-ended"})
    void everyRecordIsReadWhole(String name) throws IOException {
        Path again = directory.resolve("again");
        try (UpgradeJournalSession session = FileUpgradeJournal.in(again).open(SimulatedCluster.ID)) {
            open(name).read(SimulatedCluster.ID).forEach(session::append);
        }

        Path file = Path.of(SimulatedCluster.ID, "upgrade.journal");
        ReleasedFile.assertWhole(
                ReleasedFile.of("c83581d/" + name + "/" + file).text().replaceAll("(?m)^\\p{XDigit}{8} ", ""),
                Files.readString(again.resolve(file)));
    }

    @Test
    @Tag("sweep")
    void aKilledRunIsResumedWithTheSameSecret() throws IOException {
        UpgradeJournal released = open("upgrade-journal-killed");
        UpgradeRecord begun = released.read(SimulatedCluster.ID).getFirst();
        UpgradePlan plan = simulation.restart(KEY, SECRET);
        runUntilStopped(3, begun, plan);

        UpgradeResult resumed = successful(simulation.with(released).start(plan));

        assertThat(new Secrets(Map.of(KEY, SECRET)).digest(begun.value("runId")))
                .isEqualTo(begun.value("secrets"));
        assertThat(resumed.runId()).isEqualTo(begun.value("runId"));
        assertThat(resumed.timings()).map(timing -> timing.nodeId()).containsExactly(3, 1);
        assertThat(simulation.cluster().nodes.values())
                .allMatch(node -> node.running && SECRET.equals(node.loaded.get(KEY)));
    }

    @Test
    void anEndedRunKeepsItsReasonsApart() throws IOException {
        UpgradeStatus status = simulation
                .with(open("upgrade-journal-ended"))
                .coordinator()
                .build()
                .status()
                .orElseThrow();

        assertThat(status.runId()).isEqualTo("773ab584-38af-4cee-8bf5-71091336e997");
        assertThat(status.outcome()).contains(Outcome.BLOCKED);
        assertThat(status.describe().lines().filter(line -> line.startsWith("- ")))
                .satisfiesExactly(
                        line -> assertThat(line)
                                .startsWith("- Node 2 exited 2 times")
                                .endsWith("Invalid value [hidden]."),
                        line -> assertThat(line)
                                .isEqualTo("- Node 2 runs with its previous settings again and is in sync."),
                        line -> assertThat(line)
                                .startsWith("- This run restarted no other node.")
                                .endsWith("rollBack(plan)."));
    }

    /** No released journal was abandoned, so the test appends the record with which releases did that. */
    @Test
    void aRunThatAReleaseHasAbandonedIsNotAborted() throws IOException {
        UpgradeJournal released = open("upgrade-journal-ended");
        try (UpgradeJournalSession session = released.open(SimulatedCluster.ID)) {
            session.append(new UpgradeRecord(
                    Instant.EPOCH,
                    UpgradeRecord.Kind.ENDED,
                    Map.of("outcome", "ABORTED", "why", "enough", "abandoned", "true")));
        }

        UpgradeStatus status =
                simulation.with(released).coordinator().build().status().orElseThrow();

        assertThat(status.outcome()).contains(Outcome.ABANDONED);
        assertThat(status.describe()).contains("enough");
    }

    /** Only the journal knows that the broker "admitted" the run before, and that its previous value may be "resolved". */
    @Test
    void aResumedRunRevertsANewDenialAndWarnsOfAReference() throws IOException {
        String key = "authorizer.class.name";
        simulation.lifecycle().keepsSettings = false;
        simulation.cluster().nodes.values().forEach(node -> {
            node.files.putAll(Map.of("config.providers", "file", key, "${file:/site:selector}"));
            node.loaded.putAll(Map.of("config.providers", "file", key, "resolved"));
        });
        UpgradePlan plan = simulation.restart(key, SimulatedLifecycle.DENYING);
        UpgradeJournal released = FileUpgradeJournal.in(
                ReleasedFile.of("bb4c173/upgrade-journal-killed").copyTo(directory));
        runUntilStopped(2, released.read(SimulatedCluster.ID).getFirst(), plan);

        UpgradeResult resumed = simulation
                .with(released)
                .run(coordinator -> coordinator.resume(Map.of()).orElseThrow());

        assertThat(resumed.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(resumed.describe()).contains("broker 2 denies this client", "restore that reference");
        assertThat(simulation.cluster().node(2).loaded).containsEntry(key, "resolved");
    }

    /** The first release hid only the password, and the second all three values. */
    @ParameterizedTest
    @ValueSource(strings = {"a67ba1d", "bb4c173"})
    void aTicketWithPluginSettingsApplies(String release) throws IOException {
        String ticket = ReleasedFile.of(release + "/plugin-restart/ticket.json").text();

        withFilter("kafka_server.*").requireSameAs(ticket);
        UpgradePlanJson.read(savedPlan(release), PLUGINS).requireSameAs(ticket);
        UpgradePlanJson.read(savedPlan(release)).requireSameAs(ticket);

        assertThatThrownBy(() -> withFilter("").requireSameAs(ticket)).hasMessageContaining(FILTER);
        assertThatThrownBy(() -> UpgradePlanBuilder.copyOf(withFilter("kafka_server.*"))
                        .previousSettings(Map.of())
                        .build()
                        .requireSameAs(ticket))
                .hasMessageContaining("previous value of 2/" + FILTER);
    }

    @Test
    void aTicketThatShowsAPluginSettingCoversNoOtherValue() {
        assertThatThrownBy(() -> withFilter("other")
                        .requireSameAs(withFilter("kafka_server.*").toJson()))
                .hasMessageContaining("now set to other");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a67ba1d", "bb4c173"})
    @Tag("sweep")
    void aRunWithPluginSettingsIsResumedWithTheSameValues(String release) throws IOException {
        Simulation released = simulation.with(FileUpgradeJournal.in(
                ReleasedFile.of(release + "/plugin-restart/journal").copyTo(directory)));
        UpgradeRecord begun = released.journal().read(SimulatedCluster.ID).getFirst();
        UpgradePlan other = withFilter("other");
        runUntilStopped(2, begun, withFilter("kafka_server.*"));

        assertThatThrownBy(() -> released.rollBack(other)).hasMessageContaining("of another plan");
        assertThatThrownBy(() -> released.coordinator().build().resume(Map.of()))
                .hasMessageContaining("resume(secrets)");
        assertThat(simulation.cluster().node(2).running).isTrue();
        UpgradeResult resumed =
                released.run(coordinator -> coordinator.resume(PLUGINS).orElseThrow());

        assertThat(successful(resumed).runId()).isEqualTo(begun.value("runId"));
        assertThat(simulation.cluster().nodes.values()).allMatch(node -> node.loaded.equals(PLUGINS));
    }

    @Test
    @Tag("sweep")
    void aSavedPlanThatHidesMoreThanTheJournalRollsBackWithoutItsValues() throws IOException {
        simulation.start(UpgradePlanJson.read(savedPlan("bb4c173"), PLUGINS)).requireSuccess();

        simulation.rollBack(UpgradePlanJson.read(savedPlan("bb4c173"))).requireSuccess();

        assertThat(simulation.cluster().nodes.values()).allMatch(node -> node.loaded.isEmpty());
    }

    @Test
    void aPluginSettingThatWasStoredAsGivenNeedsNoSecrets() throws IOException {
        List<UpgradeRecord> records = FileUpgradeJournal.in(
                        ReleasedFile.of("866db1d/upgrade-journal").copyTo(directory))
                .read("q1Sh-9_ISia_zwGINzRvyQ");
        UpgradePlan journaled = RunOpening.savedPlan(new RunJournal(records, simulation.cluster()), Map.of());

        try (InputStream in = Files.newInputStream(
                ReleasedFile.of("866db1d/upgrade-plan.json").path())) {
            for (UpgradePlan plan : List.of(UpgradePlanJson.read(in), journaled)) {
                plan.requireSameAs(
                        ReleasedFile.of("866db1d/ticket-restart.json").text());
                assertThat(plan.isExecutable()).isTrue();
                assertThat(plan.fingerprint())
                        .isEqualTo("952a846b3bd3cd776cb77fd4c42ec981970a5ee513e47afa441c0ce6e3a41ea3");
                assertThat(plan.change(2).set())
                        .isEqualTo(Map.of("prometheus.metrics.reporter.allowlist", "kafka_server.*"));
            }
        }
    }

    private static InputStream savedPlan(String release) throws IOException {
        return new ByteArrayInputStream(
                ReleasedFile.of(release + "/plugin-restart/plan.json").text().getBytes(StandardCharsets.UTF_8));
    }

    private UpgradePlan withFilter(String filter) {
        Map<String, String> set = new TreeMap<>(PLUGINS);
        set.put(FILTER, filter);
        Map<String, String> previous = new TreeMap<>();
        set.keySet().forEach(key -> previous.put("2/" + key, "not set"));
        return UpgradePlanBuilder.copyOf(UpgradePlanner.targeting(UpgradeRequest.restart()
                                .change(ConfigChange.of(set, Set.of()))
                                .build())
                        .plan(simulation.survey()))
                .previousSettings(Secrets.hide(previous))
                .build();
    }

    /** Brings the cluster to the journal's state under the same run id, which names the saved configs. */
    private void runUntilStopped(int node, UpgradeRecord begun, UpgradePlan plan) {
        try (UpgradeJournalSession session = simulation.journal().open(SimulatedCluster.ID)) {
            session.append(begun);
        }
        UpgradeJournal killing = new FaultyJournal(simulation.journal()) {
            @Override
            void append(UpgradeJournalSession session, UpgradeRecord record) {
                if (!simulation.cluster().node(node).running) {
                    throw new KillingJournal.Killed();
                }
                session.append(record);
            }
        };
        assertThatThrownBy(() -> simulation.with(killing).start(plan))
                .hasRootCauseInstanceOf(KillingJournal.Killed.class);
    }

    private UpgradeJournal open(String name) throws IOException {
        return FileUpgradeJournal.in(ReleasedFile.of("c83581d/" + name).copyTo(directory));
    }
}
