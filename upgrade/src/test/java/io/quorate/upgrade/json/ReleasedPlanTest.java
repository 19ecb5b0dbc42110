// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradePlan;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans that a released version wrote. Whoever goes on with one of them has to find the same plan. */
@ParameterizedClass
@ValueSource(strings = {"76c3d39", "2319528"})
class ReleasedPlanTest {
    private final String release;

    ReleasedPlanTest(String release) {
        this.release = release;
    }

    @Test
    void aPatchUpgradeIsThePlanThatItWas() throws IOException {
        UpgradePlan plan = read("upgrade-plan.json");

        assertThat(plan.identity())
                .isEqualTo("q1Sh-9_ISia_zwGINzRvyQ|KRAFT|[1, 2, 3]|4.3.2|BINARIES no config changes");
        assertThat(plan.isExecutable()).isTrue();
        assertThat(plan.request().target()).contains(KafkaVersion.of("4.3.2"));
        assertThat(plan.finalization()).isEmpty();
    }

    @Test
    void aPlanWithChangesOverridesAndFeatureLevelsKeepsThem() throws IOException {
        UpgradePlan plan = read("upgrade-plan-3.9.json");

        assertThat(plan.identity())
                .isEqualTo(
                        "q1Sh-9_ISia_zwGINzRvyQ|KRAFT|[1, 2, 3]|4.3.1"
                                + "|BINARIES set num.io.threads=9, remove background.threads|metadata.version=30|group.version=1"
                                + "|transaction.version=2|share.version=1|streams.version=1|eligible.leader.replicas.version=1");
        assertThat(plan.request().source()).contains(KafkaVersion.of("3.9.2"));
        assertThat(plan.request().change())
                .isEqualTo(ConfigChange.of(Map.of("num.io.threads", "9"), Set.of("background.threads")));
        assertThat(plan.request().overrides())
                .isEqualTo(Map.of(PreflightCheck.REDUNDANCY, "a sample", PreflightCheck.ELR, "a sample"));
        assertThat(plan.rolls())
                .extracting(Roll::version)
                .containsExactly(plan.request().target());
        assertThat(plan.finalization()).hasSize(6);
    }

    private UpgradePlan read(String name) throws IOException {
        ReleasedFile file = ReleasedFile.of(release + "/" + name);
        try (InputStream in = Files.newInputStream(file.path())) {
            UpgradePlan plan = UpgradePlanJson.read(in);
            ByteArrayOutputStream again = new ByteArrayOutputStream();
            UpgradePlanJson.write(plan, again);
            ReleasedFile.assertWhole(file.text(), again.toString(StandardCharsets.UTF_8));
            return plan;
        }
    }
}
