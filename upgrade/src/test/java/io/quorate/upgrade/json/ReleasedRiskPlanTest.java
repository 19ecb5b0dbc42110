// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.upgrade.plan.UpgradePlan;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A saved plan has the topics at risk only in the text of a finding, after ". Topics: ", and its ticket has them as a fact. */
class ReleasedRiskPlanTest {
    @Test
    void aPlanWithAPendingEditAcceptsItsTicket() throws IOException {
        try (InputStream in = Files.newInputStream(
                ReleasedFile.of("0d1f6cfe/upgrade-plan.json").path())) {
            UpgradePlan plan = UpgradePlanJson.read(in);

            plan.requireSameAs(ReleasedFile.of("0d1f6cfe/ticket-restart.json").text());
            assertThat(plan.fingerprint())
                    .isEqualTo("47d7378d7318d98ae14fdb8b6c892a46912d62d9f3f75f174f96da858b0e7e08");
            assertThat(plan.describe()).contains("log.retention.hours=24");
        }
    }

    @Test
    void onlyTheDescriptionOfAStoredPlanGetsReadableTimesAndLabels() throws IOException {
        try (InputStream in = Files.newInputStream(
                ReleasedFile.of("a4920b2/upgrade-plan.json").path())) {
            UpgradePlan plan = UpgradePlanJson.read(in);

            assertThat(plan.describe())
                    .contains("check before you start: the run", "from 259200000 (3d) to 2592000000 (30d)");
            assertThat(plan.toJson())
                    .contains("check before: the run", "from 259200000 to 2592000000")
                    .doesNotContain("before you start:", "(3d)", "(30d)");
            plan.requireSameAs(ReleasedFile.of("a4920b2/ticket-restart.json").text());
        }
    }

    @Test
    void aPlanWithAnUnparsableEditAcceptsItsTicket() throws IOException {
        try (InputStream in = Files.newInputStream(
                ReleasedFile.of("e1bf81cc/upgrade-plan.json").path())) {
            UpgradePlan plan = UpgradePlanJson.read(in);

            plan.requireSameAs(ReleasedFile.of("e1bf81cc/ticket-restart.json").text());
            assertThat(plan.fingerprint())
                    .isEqualTo("0e0b08f215b9a4261d5b6eefbac5c822f851de2ddb2c18e3a065b55b7c351cbc");
            assertThat(plan.describe()).contains("num.io.threads=four");
        }
    }

    @Test
    void aPlanWithAPluginSettingKeepsItsFingerprint() throws IOException {
        try (InputStream in = Files.newInputStream(
                ReleasedFile.of("f5de9403/upgrade-plan.json").path())) {
            UpgradePlan plan = UpgradePlanJson.read(in);

            assertThat(plan.isExecutable()).isTrue();
            assertThat(plan.fingerprint())
                    .isEqualTo("40fd403973a7e20425c4fcb5ad2cc523475448fd4c8386189d45492c66ce49dc");
        }
    }

    @Test
    void theSavedPlanKeepsItsTopicsAtRiskAndAcceptsItsTicket() throws IOException {
        ReleasedFile file = ReleasedFile.of("bb4c173/upgrade-plan.json");
        assertThat(file.text()).contains(". Topics: archive");
        try (InputStream in = Files.newInputStream(file.path())) {
            UpgradePlan plan = UpgradePlanJson.read(in, Map.of("2/plugin.api.key", "sample-only"));

            plan.requireSameAs(ReleasedFile.of("bb4c173/ticket-restart.json").text());
            assertThat(plan.isExecutable()).isTrue();
            assertThat(plan.facts()).containsEntry("topics at risk of DATA_LOSS", "[archive]");
            assertThat(plan.fingerprint())
                    .isEqualTo("fb39944b6fb17aa27005d37f08817f6e9205cea2a900c9d366cbb71380ad8423");
            assertThat(plan.change(2).set())
                    .isEqualTo(Map.of("log.retention.ms", "86400000", "plugin.api.key", "sample-only"));
        }
    }
}
