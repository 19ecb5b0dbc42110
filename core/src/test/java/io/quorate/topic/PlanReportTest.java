// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.topic.PlanReport.Decision;
import io.quorate.topic.PlanReport.Entry;
import io.quorate.topic.PlanReport.Status;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PlanReportTest {
    private final TopicReport report = TopicValidationTest.report(
            new Seen()
                    .topic(
                            "orders",
                            2,
                            Map.of(
                                    "segment.ms", Seen.set(3),
                                    "retention.ms", Seen.set(1000),
                                    "flush.ms", Seen.inherited(7),
                                    "index.interval.bytes", Seen.set(1)))
                    .state(),
            TopicPolicy.named("orders")
                    .partitions(3)
                    .config("segment.ms", "5")
                    .config("retention.ms", "10")
                    .config("flush.ms", "7")
                    .pinDefaults()
                    .exact(),
            TopicPolicy.named("new").partitions(4).replicationFactor(3));

    @Test
    void eachDifferenceHasItsRiskAndWhatBecomesOfIt() {
        PlanReport plan = report.plan(
                        Mode.RECONCILE,
                        Set.of(
                                new TopicConsent("orders", Risk.ORDERING),
                                new TopicConsent("orders", Risk.UNKNOWN_OWNER)))
                .explain(report);

        assertThat(plan.describe()).isEqualTo("""
                        Cluster here: 5 to change, 1 left unchanged.
                        new
                          will create topic new with 4 partitions, replication factor 3 [SAFE]
                            reason: topic does not exist
                        orders
                          not changed: expected retention.ms=10, found 1000 (1s) (DYNAMIC_TOPIC) [DATA_LOSS]
                            -> the fix may delete records that are currently retained; consent to DATA_LOSS is required for this topic
                          will increase topic orders from 2 to 3 partitions [ORDERING]
                            reason: expected 3 partitions, found 2; consumers with auto.offset.reset=latest (the default) skip the records that reach a new partition before they do
                          will set flush.ms to 7 [SAFE]
                            reason: flush.ms is 7 as declared, but inherited from the broker default (DEFAULT)
                          will set segment.ms to 5 [SAFE]
                            reason: expected segment.ms=5, found 3 (DYNAMIC_TOPIC)
                          will remove index.interval.bytes [UNKNOWN_OWNER]
                            reason: index.interval.bytes=1 is set on the topic but not declared""");
        assertThat(plan.exitCode()).isEqualTo(2);
    }

    @Test
    void pipelinesGetTheSameAsJson() {
        PlanReport plan = new PlanReport(
                        "here",
                        Map.of(
                                "topics",
                                List.of(new Entry("a", "it is \"b\"", Risk.SAFE, new Decision(Status.LEFT_OUT, "so")))),
                        List.of())
                .with("access", List.of());

        assertThat(plan.toJson()).isEqualTo("""
                        {
                          "clusterId": "here",
                          "exitCode": 2,
                          "topics": [
                            {
                              "subject": "a",
                              "status": "left-out",
                              "risk": "SAFE",
                              "why": "it is \\"b\\"",
                              "text": "so"
                            }
                          ],
                          "access": []
                        }
                        """);
    }

    @Test
    void whatIsNotKnownOrFailedIsAnErrorAndNothingToDoIsNone() {
        TopicReport unknown = TopicValidationTest.report(
                new Seen().unreadable("a", Gap.Category.DENIED).state(), TopicPolicy.named("a"));
        TopicReport good =
                TopicValidationTest.report(new Seen().topic("a", 1, Map.of()).state(), TopicPolicy.named("a"));

        assertThat(unknown.plan(Mode.RECONCILE, Set.of()).explain(unknown).exitCode())
                .isEqualTo(1);
        assertThat(good.plan(Mode.RECONCILE, Set.of()).explain(good).exitCode()).isZero();
        assertThat(good.plan(Mode.RECONCILE, Set.of()).explain(good).describe())
                .isEqualTo("Cluster here: everything is as declared.");
    }

    @Test
    void whatWasDoneIsToldWithItsOutcome() {
        TopicChanges changes = report.plan(Mode.CREATE_MISSING, Set.of());
        Map<TopicStep, Decision> outcomes =
                Map.of(changes.steps().getFirst(), new Decision(Status.FAILED, "the brokers refuse it"));

        PlanReport plan = changes.explain(report, outcomes);

        assertThat(plan.describe()).contains("FAILED: create topic new").contains("(the brokers refuse it)");
        assertThat(plan.exitCode()).isEqualTo(1);
    }
}
