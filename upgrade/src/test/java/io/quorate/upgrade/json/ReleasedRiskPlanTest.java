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
