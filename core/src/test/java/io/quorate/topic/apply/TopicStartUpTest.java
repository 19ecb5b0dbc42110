// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static io.quorate.cluster.Clusters.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.time.internal.ManualTime;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicReport;
import io.quorate.topic.TopicStep;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TopicStartUpTest {
    private final Deque<StepResult.Outcome> outcomes = new ArrayDeque<>();
    private int replicationFactor = 1;
    /** At each of them there is one broker more. */
    private int attempts;

    @ParameterizedTest
    @EnumSource(
            value = StepResult.Outcome.class,
            names = {"UNREACHABLE", "NOT_USABLE_YET", "REFUSED_STALE"})
    void triesAgainWhatAnotherLookMayFindOtherwise(StepResult.Outcome first) {
        outcomes.add(first);
        outcomes.add(StepResult.Outcome.DONE);

        assertThat(start().results()).extracting(StepResult::outcome).containsExactly(StepResult.Outcome.DONE);
        assertThat(outcomes).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            value = StepResult.Outcome.class,
            names = {"DENIED", "REFUSED_BY_BROKER"})
    void doesNotTryAgainWhatWouldEndTheSame(StepResult.Outcome first) {
        outcomes.add(first);
        outcomes.add(StepResult.Outcome.DONE);

        assertThat(start().results()).extracting(StepResult::outcome).containsExactly(first);
        assertThat(outcomes).hasSize(1);
    }

    @Test
    void waitsForBrokersThatATopicWithAsManyReplicasNeeds() {
        outcomes.add(StepResult.Outcome.REFUSED_BY_BROKER);
        outcomes.add(StepResult.Outcome.DONE);
        replicationFactor = 2;

        assertThat(start().results()).extracting(StepResult::outcome).containsExactly(StepResult.Outcome.DONE);
    }

    @Test
    void theJsonOfAResultHasItsReport() {
        outcomes.add(StepResult.Outcome.DONE);

        assertThat(start().toJson()).contains("\"report\": {", "\"status\": \"done\"");
    }

    @Test
    void waitsForTheConfigsOfATopicThatOnlySomeBrokersKnowYet() {
        TopicPolicies policies = TopicPolicies.builder()
                .topic(TopicPolicy.named("orders")
                        .config("min.insync.replicas", "1")
                        .build())
                .build();
        ClusterState known =
                Clusters.healthy(1, 1, Clusters.topic("orders", Clusters.partition(0, List.of(1), List.of(1))));
        ClusterState early =
                known.toBuilder().topicConfigs(Observed.present(Map.of())).build();
        Supplier<ReconcileResult> validation = () -> {
            TopicReport report = policies.validate(++attempts == 1 ? early : known);
            return new ReconcileResult(report, report.plan(Mode.VALIDATE, Set.of()), List.of(), report);
        };

        try (TopicStartUp startUp = TopicStartUp.start(
                validation,
                StartUpRetry.waitingForTopics(Mode.VALIDATE),
                StartUpPolicy.waitUpTo(Duration.ofMinutes(1)),
                ManualTime.startingAt(NOW))) {
            assertThat(startUp.result().orElseThrow().isAsDeclared()).isTrue();
        }
        assertThat(attempts).isEqualTo(2);
    }

    private ReconcileResult start() {
        ManualTime time = ManualTime.startingAt(NOW);
        try (TopicStartUp startUp = TopicStartUp.start(
                this::attempt,
                StartUpRetry.waitingForTopics(Mode.CREATE_MISSING),
                StartUpPolicy.waitUpTo(Duration.ofMinutes(1)),
                time)) {
            return startUp.result().orElseThrow();
        }
    }

    private ReconcileResult attempt() {
        TopicPolicies policies = TopicPolicies.builder()
                .topic(TopicPolicy.named("orders")
                        .partitions(1)
                        .replicationFactor(replicationFactor)
                        .build())
                .build();
        TopicReport report = policies.validate(ClusterState.builder("c", NOW)
                .brokers(Clusters.brokers(++attempts))
                .topics(Observed.present(Map.of()))
                .topicConfigs(Observed.present(Map.of()))
                .build());
        TopicChanges changes = report.plan(Mode.CREATE_MISSING, Set.of());
        TopicStep step = changes.steps().getFirst();
        StepResult.Outcome outcome = outcomes.remove();
        StepResult result = switch (outcome) {
            case DONE -> StepResult.done(step, "");
            case DONE_BY_ANOTHER -> StepResult.doneByAnother(step);
            default -> StepResult.notMade(step, outcome, Reason.of(Problem.Kind.FAILED, new Subject.Cluster(), ""));
        };
        return new ReconcileResult(report, changes, List.of(result), report);
    }
}
