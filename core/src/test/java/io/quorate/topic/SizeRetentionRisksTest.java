// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.risk.ConfigRisk;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes of compaction and segments that let {@code retention.bytes} delete records sooner. */
class SizeRetentionRisksTest {
    @Test
    void aLowerCompactionLagDependsOnTheSegmentTimeThatMakesItHarmless() {
        Map<String, ConfigValue> found = Map.of(
                "cleanup.policy", Seen.set("compact,delete"),
                "max.compaction.lag.ms", Seen.set(86_400_000),
                "segment.ms", Seen.set(60_000),
                "segment.bytes", Seen.set(100 << 20),
                "retention.bytes", Seen.set(10 << 20));
        TopicReport report = TopicValidationTest.report(
                new Seen().topic("a", 1, found).state(),
                TopicPolicy.named("a").config("max.compaction.lag.ms", "3600000"));

        assertThat(((TopicStep.AlterConfigs) plan(report).steps().getFirst()).before())
                .containsEntry("segment.ms", "60000");
    }

    @Test
    void droppingCompactionNeedsConsentOnlyUnderRetentionBySize() {
        String warning = "the log may grow to retention.bytes";
        for (int limit : List.of(-1, 6_000_000)) {
            for (String to : List.of("delete", "compact")) {
                Map<String, ConfigValue> found =
                        Map.of("cleanup.policy", Seen.set("compact,delete"), "retention.bytes", Seen.set(limit));
                TopicReport report = TopicValidationTest.report(
                        new Seen().topic("a", 1, found).state(),
                        TopicPolicy.named("a").config("cleanup.policy", to));
                boolean losesRecords = limit > 0 && to.equals("delete");
                TopicChanges plan = report.plan(Mode.RECONCILE, Set.of(new TopicConsent("a", Risk.DATA_LOSS)));

                assertThat(plan(report).steps()).hasSize(losesRecords ? 0 : 1);
                assertThat(plan.leftOut()).isEmpty();
                assertThat(List.of(
                                plan.describe(),
                                report.violations().toString(),
                                plan.findings().toString()))
                        .allMatch(text -> text.contains(warning) == losesRecords);
            }
        }
    }

    @Test
    void anUnknownRetentionBySizeIsALossWithoutCompactionAndAWarningWithAShorterLag() {
        var topic = new Seen().topic("a", 1, Map.of()).state().topic("a").orElseThrow();

        assertThat(ConfigRisk.of(topic, "cleanup.policy", "compact,delete", "delete")
                        .risk())
                .isEqualTo(Risk.DATA_LOSS);
        assertThat(ConfigRisk.of(topic, "max.compaction.lag.ms", "1000", "100"))
                .matches(risk -> risk.risk() == Risk.SAFE && risk.warning().isPresent());
    }

    @ParameterizedTest
    @CsvSource({"6000000, -1, SAFE", "-1, 6000000, DATA_LOSS"})
    void droppingCompactionIsJudgedByTheSizeLimitAfterTheChange(String from, String to, Risk risk) {
        var topic = new Seen().topic("a", 1, Map.of()).state().topic("a").orElseThrow();

        assertThat(ConfigRisk.between(
                        topic,
                        "cleanup.policy",
                        Map.of("cleanup.policy", "compact,delete", "retention.bytes", from),
                        Map.of("cleanup.policy", "delete", "retention.bytes", to)))
                .map(ConfigRisk::risk)
                .containsExactly(risk);
    }

    @Test
    void droppingCompactionDependsOnTheUnlimitedSizeThatMakesItHarmless() {
        Map<String, ConfigValue> found =
                Map.of("cleanup.policy", Seen.set("compact,delete"), "retention.bytes", Seen.set(-1));
        TopicReport report = TopicValidationTest.report(
                new Seen().topic("a", 1, found).state(), TopicPolicy.named("a").config("cleanup.policy", "delete"));

        assertThat(((TopicStep.AlterConfigs) plan(report).steps().getFirst()).before())
                .containsEntry("retention.bytes", "-1");
    }

    @ParameterizedTest
    @CsvSource({
        "segment.index.bytes, 10485760, 4096",
        "segment.jitter.ms, 0, 600000000",
        "min.compaction.lag.ms, 0, 86400000",
        "max.compaction.lag.ms, 1000, 86400000",
        "min.cleanable.dirty.ratio, 0.5, 0.9"
    })
    void tuningThatHastensRetentionBySizeIsAWarning(String key, String from, String to) {
        for (int limit : List.of(-1, 6_000_000)) {
            Map<String, ConfigValue> found = Map.of(
                    "cleanup.policy",
                    Seen.set("compact,delete"),
                    "retention.bytes",
                    Seen.set(limit),
                    "segment.bytes",
                    Seen.set(1 << 30),
                    key,
                    Seen.set(from));
            TopicReport report = TopicValidationTest.report(
                    new Seen().topic("a", 1, found).state(),
                    TopicPolicy.named("a").config(key, to));

            assertThat(plan(report).steps()).hasSize(1);
            assertThat(plan(report).explain(report).describe().contains("warning: "))
                    .isEqualTo(limit > 0);
        }
    }

    @Test
    void droppingCompactionNeedsConsentIfOnlyOneBrokerRetainsBySize() {
        Seen seen = new Seen()
                .topic(
                        "a",
                        1,
                        Map.of("cleanup.policy", Seen.set("compact,delete"), "retention.bytes", Seen.inherited(-1)))
                .brokerConfigs(Map.of("log.retention.bytes", "-1"), List.of(1, 3))
                .brokerConfigs(Map.of("log.retention.bytes", "6000000"), List.of(2));
        TopicReport report =
                TopicValidationTest.report(seen.state(), TopicPolicy.named("a").config("cleanup.policy", "delete"));

        assertThat(plan(report).steps()).isEmpty();
        assertThat(report.violations().toString()).contains("the log may grow to retention.bytes");
    }

    private static TopicChanges plan(TopicReport report) {
        return report.plan(Mode.RECONCILE_SAFE, Set.of());
    }
}
