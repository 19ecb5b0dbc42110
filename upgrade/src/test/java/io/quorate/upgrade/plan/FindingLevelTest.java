// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.problem.Finding.Level;
import io.quorate.problem.Subject;
import io.quorate.upgrade.lifecycle.ConfigProblem;
import io.quorate.upgrade.plan.PreflightFinding.Severity;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.plan.internal.waves.GateReason;
import io.quorate.upgrade.plan.internal.waves.GateVerdict;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.KnownIssue;
import io.quorate.upgrade.version.ReleaseLine;
import io.quorate.upgrade.version.ReleaseTable;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FindingLevelTest {
    @ParameterizedTest
    @CsvSource({
        "PASSED, false, INFO",
        "WARNING, false, WARNING",
        "FAILED, false, ERROR",
        "FAILED, true, WARNING",
        "IMPOSSIBLE, false, ERROR",
        "IMPOSSIBLE, true, ERROR"
    })
    void aPreflightFindingIsAnErrorExactlyIfItFailsTheReport(Severity severity, boolean overridden, Level level) {
        PreflightFinding finding = new PreflightFinding(
                PreflightCheck.DISK,
                severity,
                Observations.plain(List.of("a", "b")),
                "Fix it.",
                overridden ? Optional.of("why") : Optional.empty());

        assertThat(finding.level()).isEqualTo(level);
        assertThat(new PreflightReport(List.of(finding)).isPassed()).isEqualTo(level != Level.ERROR);
        assertThat(finding.message()).isEqualTo("disk: a; b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.2.0", "4.3.0"})
    void aKnownIssueIsAnErrorExactlyIfItBlocksThePlan(String release) {
        KafkaVersion target = KafkaVersion.of(release);
        UpgradeSurvey survey = Sketch.rackAware(3, 3)
                .level("metadata.version", 27)
                .survey(Era.KRAFT, "4.1.2")
                .build();
        List<KnownIssue> issues = ReleaseTable.builtIn().issues(Optional.of(ReleaseLine.of("4.1")), target, Era.KRAFT);

        UpgradePlan plan =
                UpgradePlanner.targeting(UpgradeRequest.to(target).build()).plan(survey);

        assertThat(issues)
                .isNotEmpty()
                .allMatch(issue -> issue.message().contains(issue.id())
                        && issue.remedy().contains(issue.instead().toString()));
        assertThat(plan.preflight().blocking().stream()
                        .anyMatch(finding -> finding.check() == PreflightCheck.KNOWN_ISSUES))
                .isEqualTo(issues.stream().anyMatch(issue -> issue.level() == Level.ERROR));
    }

    @Test
    void gateReasonsAndConfigProblemsAreErrors() {
        GateReason reason = new GateReason(
                GateReason.Category.OFFLINE,
                new Subject.Partition(new TopicPartition("t", 0)),
                "would go offline.",
                "Wait.");

        assertThat(new GateVerdict(List.of(reason)).isSafe()).isFalse();
        assertThat(reason.level()).isEqualTo(Level.ERROR);
        assertThat(reason.message() + " " + reason.remedy()).isEqualTo(reason.describe());
        assertThat(new ConfigProblem("key", "1", "too low").level()).isEqualTo(Level.ERROR);
    }
}
