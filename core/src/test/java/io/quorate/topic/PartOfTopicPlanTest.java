// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.problem.Problem;
import io.quorate.result.Consent;
import io.quorate.result.PlanChangedException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PartOfTopicPlanTest {
    private static final Set<Consent> BOTH =
            Set.of(new TopicConsent("orders", Risk.DATA_LOSS), new TopicConsent("refunds", Risk.DATA_LOSS));

    private final TopicReport report = TopicValidationTest.report(
            new Seen()
                    .topic("orders", 1, Map.of("retention.ms", Seen.set(1000)))
                    .topic("refunds", 1, Map.of("retention.ms", Seen.set(1000)))
                    .state(),
            TopicPolicy.named("orders").config("retention.ms", "10"),
            TopicPolicy.named("refunds").config("retention.ms", "10"));

    @Test
    void theTicketOfAPartHasOnlyTheRisksOfItsSteps() {
        assertThat(report.plan(Mode.RECONCILE, BOTH)
                        .only(PartOfTopicPlanTest::isOfOrders)
                        .toJson())
                .contains("risk DATA_LOSS of retention.ms of topic orders")
                .doesNotContain("refunds");
    }

    @Test
    void theTicketOfAPartHoldsIfAnotherStepGetsItsConsent() {
        String ticket = report.plan(Mode.RECONCILE, Set.of(new TopicConsent("orders", Risk.DATA_LOSS)))
                .only(PartOfTopicPlanTest::isOfOrders)
                .toJson();

        report.plan(Mode.RECONCILE, BOTH).only(PartOfTopicPlanTest::isOfOrders).requireSameAs(ticket);
    }

    @Test
    void theTicketOfAPartOutlastsAnotherChoiceAmongMixedDefaults() {
        String ticket = planWithMixedDefaults(604_800_000)
                .only(PartOfTopicPlanTest::isOfOrders)
                .toJson();

        planWithMixedDefaults(-1).only(PartOfTopicPlanTest::isOfOrders).requireSameAs(ticket);
    }

    @Test
    void aTicketDoesNotCoverAStepThatWasLeftOutWithoutAViolation() {
        TopicChanges whole = report.plan(Mode.RECONCILE, BOTH);
        String ticket = whole.leavingOut(
                        Set.copyOf(whole.only(PartOfTopicPlanTest::isOfOrders).steps()), List.of())
                .toJson();

        assertThatThrownBy(() -> whole.requireSameAs(ticket)).isInstanceOf(PlanChangedException.class);
    }

    @Test
    void aTicketCoversAStepThatItShowsAsLeftOut() {
        TopicChanges whole = report.plan(Mode.RECONCILE, BOTH);
        List<TopicChanges.LeftOut> rejected = report.violations().stream()
                .filter(drift -> drift.topic().equals("orders"))
                .map(drift -> TopicChanges.LeftOut.of(drift, Problem.Kind.INVALID, "brokers reject it"))
                .toList();

        whole.requireSameAs(whole.leavingOut(
                        Set.copyOf(whole.only(PartOfTopicPlanTest::isOfOrders).steps()), rejected)
                .toJson());
    }

    @Test
    void aCombinedPlanHasNoStepThatItsFactsDoNotShow() {
        TopicChanges first = report.plan(Mode.RECONCILE, BOTH);
        TopicChanges second = TopicValidationTest.report(
                        report.state(), TopicPolicy.named("orders").config("retention.ms", "999"))
                .plan(Mode.RECONCILE, BOTH);

        assertThat(first.followedBy(second).steps())
                .containsExactly(first.steps().getLast(), second.steps().getFirst());
    }

    private static boolean isOfOrders(TopicStep step) {
        return step.topic().equals("orders");
    }

    private static TopicChanges planWithMixedDefaults(long reportedDefault) {
        Seen seen = new Seen()
                .topic("orders", 1, Map.of("retention.ms", Seen.inherited(reportedDefault)))
                .brokerConfigs(Map.of("log.retention.ms", "604800000"), List.of(1, 2))
                .brokerConfigs(Map.of("log.retention.ms", "-1"), List.of(3));
        return TopicValidationTest.report(
                        seen.state(), TopicPolicy.named("orders").config("retention.ms", "864000000"))
                .plan(Mode.RECONCILE, BOTH);
    }
}
