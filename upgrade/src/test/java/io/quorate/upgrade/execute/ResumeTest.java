// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.architecture.Golden;
import io.quorate.error.RefusedException;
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
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResumeTest {
    private final Simulation simulation = Simulation.small();

    private void kill(Function<RollingUpgradeCoordinator, UpgradeExecution> part, int record) {
        assertThatThrownBy(() -> simulation
                        .with(new KillingJournal(simulation.journal(), record, KillingJournal.Moment.AFTER))
                        .run(part))
                .hasCauseInstanceOf(KillingJournal.Killed.class);
    }

    private UpgradeResult resume(Map<String, String> secrets) {
        return simulation.run(coordinator -> coordinator.resume(secrets).orElseThrow());
    }

    @Test
    void eachCallIsResumedFromTheJournalAloneAndNoFinalizationIsBegun() {
        UpgradePlan plan = simulation.plan();
        assertThat(simulation.coordinator().build().resume(Map.of())).isEmpty();
        kill(coordinator -> coordinator.start(plan), 40);
        String runId = simulation.coordinator().build().status().orElseThrow().runId();

        UpgradeResult rolled = resume(Map.of());

        assertThat(rolled.outcome()).isEqualTo(Outcome.ROLLED);
        assertThat(rolled.runId()).isEqualTo(runId);
        assertThat(simulation.coordinator().build().resume(Map.of())).isEmpty();

        kill(coordinator -> coordinator.rollBack(plan), 8);
        assertThat(resume(Map.of()).outcome()).isEqualTo(Outcome.ROLLED_BACK);
        assertThat(simulation.cluster().nodes.values()).allMatch(node -> node.runs.equals(Simulation.OLD));
        assertThat(simulation.cluster().violations).isEmpty();
    }

    @Test
    @Tag("sweep")
    void aSecretIsInNeitherTheJournalNorTheFactsAndMustBeGivenAgain() {
        UpgradePlan plan = simulation.restart("ssl.key.password", "tiger-lily");
        kill(coordinator -> coordinator.start(plan), 40);

        assertThat(simulation.journal().read(plan.clusterId()) + plan.toJson()).doesNotContain("tiger-lily");
        assertThatThrownBy(() -> resume(Map.of())).hasMessageContaining("resume(secrets)");
        assertThat(resume(Map.of("ssl.key.password", "tiger-lily")).outcome()).isEqualTo(Outcome.FINISHED);
    }

    @Test
    void aPluginSettingIsResumedFromTheJournalAlone() {
        UpgradePlan plan = simulation.restart("acme.filter", "kafka.*");
        kill(coordinator -> coordinator.start(plan), 40);

        assertThat(resume(Map.of()).outcome()).isEqualTo(Outcome.FINISHED);
        assertThat(simulation.cluster().nodes.values())
                .allMatch(node -> "kafka.*".equals(node.loaded.get("acme.filter")));
    }

    @ParameterizedTest
    @CsvSource({"RESULT, STOP, 2", "RESULT, SWAP, 1"})
    @Tag("sweep")
    void withoutASecretTheStoppedNodeIsStartedFirst(UpgradeRecord.Kind kind, String action, int restarts) {
        killAfter(simulation.restart("ssl.key.password", "tiger-lily"), kind, action);

        assertThatThrownBy(() -> resume(Map.of("another.password", "rose")))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll("ssl.key.password", "Node 2, which the run had stopped, was started");

        assertThat(simulation.cluster().node(2).running).isTrue();
        assertThat(simulation.cluster().node(2).files).doesNotContainValue("[hidden]");
        assertThat(resume(Map.of("ssl.key.password", "tiger-lily")).outcome()).isEqualTo(Outcome.FINISHED);
        assertThat(simulation.cluster().nodes.values())
                .allMatch(node -> "tiger-lily".equals(node.loaded.get("ssl.key.password")));
        assertThat(simulation.cluster().rounds).hasSize(2 + restarts);
        assertThat(simulation.cluster().violations).isEmpty();
    }

    @Test
    @Tag("sweep")
    void withoutASecretAHalfUpdatedNodeStaysDownUntilTheRollback() {
        killAfter(simulation.restart("ssl.key.password", "tiger-lily"), UpgradeRecord.Kind.INTENT, "SWAP");

        assertThatThrownBy(() -> resume(Map.of())).hasMessageContainingAll("Node 2 stays down", "rollBack(plan)");

        assertThat(simulation.cluster().node(2).running).isFalse();
        simulation.rollBack(simulation.restart("ssl.key.password", "[hidden]")).requireSuccess();
        assertThat(simulation.cluster().node(2).running).isTrue();
    }

    @Test
    @Tag("sweep")
    void anotherPlanWithoutItsSecretStartsNoNode() {
        killAfter(simulation.restart("ssl.key.password", "tiger-lily"), UpgradeRecord.Kind.RESULT, "STOP");

        assertThatThrownBy(() -> simulation.start(simulation.restart("ssl.keystore.password", "[hidden]")))
                .hasMessageContaining("nothing was changed");
        assertThat(simulation.cluster().node(2).running).isFalse();
    }

    private void killAfter(UpgradePlan plan, UpgradeRecord.Kind kind, String action) {
        Simulation dying = simulation.with(new FaultyJournal(simulation.journal()) {
            @Override
            void append(UpgradeJournalSession session, UpgradeRecord record) {
                session.append(record);
                if (record.kind() == kind && record.value("action").equals(action)) {
                    throw new KillingJournal.Killed();
                }
            }
        });
        assertThatThrownBy(() -> dying.start(plan)).hasCauseInstanceOf(KillingJournal.Killed.class);
        assertThat(simulation.cluster().node(2).running).isFalse();
    }

    @Test
    void theFingerprintSurvivesSavingAndItsWordsAreAStoredFormat() throws IOException {
        UpgradePlan plan = UpgradePlanBuilder.copyOf(UpgradePlanner.targeting(UpgradeRequest.to(Simulation.NEW)
                                .change(ConfigChange.setting("num.io.threads", "9"))
                                .build())
                        .plan(simulation.survey()))
                .previousSettings(Map.of("1/num.io.threads", "8"))
                .build();
        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        UpgradePlanJson.write(plan, saved);

        UpgradePlanJson.read(new ByteArrayInputStream(saved.toByteArray())).requireSameAs(plan.toJson());
        Golden.assertGolden(
                "upgrade-facts",
                plan.facts().entrySet().stream()
                        .map(fact -> fact.getKey() + ": " + fact.getValue())
                        .collect(Collectors.joining("\n")));
    }
}
