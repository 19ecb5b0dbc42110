// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static io.quorate.architecture.Golden.assertGolden;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.problem.Finding.Level;
import io.quorate.topic.yaml.TopicPolicyFile;
import io.quorate.topic.yaml.TopicPolicyFileException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The texts about topics, as users see them. */
class TopicTextsTest {
    private final TopicReport report = TopicPolicyFile.parse("""
            owns: [shop.*]
            topics:
              - {name: shop.new, partitions: 1, replicationFactor: 3, owner: team-shop}
              - {name: shop.orders, partitions: 24, retention: 7d, configs: {segment.ms: 3600000}}
              - {name: shop.prices, partitions: 1, replicationFactor: 2, cleanupPolicy: compact, compression: lz4}
              - {name: shop.secret}
            """, "topics.yaml")
            .validate(new Seen()
                    .topic(
                            "shop.orders",
                            12,
                            Map.of("retention.ms", Seen.set(1209600000), "segment.ms", Seen.set(60000)))
                    .topic(
                            "shop.prices",
                            2,
                            Map.of(
                                    "cleanup.policy",
                                    Seen.inherited("delete"),
                                    "compression.type",
                                    Seen.inherited("lz4")))
                    .topic("shop.old", 1, Map.of())
                    .unreadable("shop.secret", Gap.Category.DENIED)
                    .state());

    @Test
    void report() {
        assertGolden("topics-report", report.describe());
    }

    @Test
    void plans() {
        assertGolden(
                "topics-plan",
                report.plan(Mode.RECONCILE_SAFE, Set.of()).explain(report).describe());
        assertGolden(
                "topics-changes",
                report.plan(Mode.RECONCILE, Set.of(new TopicConsent("shop.orders", Risk.ORDERING)))
                        .describe());
    }

    @Test
    void refusedFiles() {
        assertGolden(
                "topics-refused-files",
                Stream.of(
                                "topics: [{name: a, partitions: many, retention: 6M, replicationFactor: 1.5}]",
                                "rules: {minReplicas: 3}",
                                "topics: [{name: a, replicationFactor: 2, minInSyncReplicas: 2}, {name: __consumer_offsets}, {matching: '('}]",
                                "rules: highly-available\ntopics: [{name: a, replicationFactor: 1}, {name: a}]")
                        .map(TopicTextsTest::refusal)
                        .collect(Collectors.joining("\n\n")));
    }

    @Test
    void exactlyTheDriftsThatFailAReportAreErrors() {
        assertThat(report.drifts()).extracting(TopicDrift::level).contains(Level.values());
        for (TopicDrift drift : report.drifts()) {
            assertThat(drift.level() == Level.ERROR)
                    .isEqualTo(!new TopicReport(report.state(), List.of(drift), 1, Map.of()).isAsDeclared());
            assertThat(drift.message()).startsWith(drift.topic() + ": ").doesNotContain(drift.remedy());
        }
    }

    private static String refusal(String file) {
        try {
            return "Accepted: " + TopicPolicyFile.parse(file, "topics.yaml").topics();
        } catch (TopicPolicyFileException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
