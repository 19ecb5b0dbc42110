// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.upgrade.plan.PlanSamples;
import io.quorate.upgrade.plan.UpgradePlan;
import org.junit.jupiter.api.Test;

class UpgradePlanReportTest {
    @Test
    void showsWavesByRackAndWhatIsIrreversible() {
        UpgradePlan plan = PlanSamples.racked();

        String page = UpgradePlanReport.of(plan).html();

        assertThat(page)
                .contains("<title>Upgrade to 4.3.1</title>")
                .contains("Ready to start")
                .contains("rack a", "rack b", "rack c", "controllers")
                .contains("irreversible")
                .contains("class=\"canary\"")
                .contains("metadata.version 30 uses a metadata format that 4.2 cannot read")
                .doesNotContain("http://", "<script", "null");
        assertThat(UpgradePlanReport.of(plan).describe()).isEqualTo(plan.describe());
    }

    @Test
    void saysWhatKeepsItFromStarting() {
        String page = UpgradePlanReport.of(PlanSamples.blocked()).html();

        assertThat(page)
                .contains("Blocked by 1 check<")
                .contains("t&lt;one&gt; has 1 replica and")
                .contains("badge bad");
    }

    @Test
    void showsANumberWhereBoxesWouldBeTooMany() {
        String page = UpgradePlanReport.of(PlanSamples.large()).html();

        assertThat(page).contains(">20×<").contains("123<");
    }
}
