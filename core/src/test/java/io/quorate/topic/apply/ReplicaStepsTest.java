// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.topic.TopicStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicaStepsTest {
    private final List<Map<String, Integer>> started = new ArrayList<>();
    private final Run run = new Run();

    @Test
    void whoAsksForTheSameAgainJoinsAndWhoAsksForMoreIsSentAway() {
        ReplicaSteps steps = steps(run);

        assertThat(steps.reassign(List.of(step("a"), step("b"))))
                .extracting(StepResult::describe)
                .containsExactly(
                        "REASSIGNING: change the replication factor of topic a from 1 to 3 (half)",
                        "REASSIGNING: change the replication factor of topic b from 1 to 3 (half)");
        assertThat(outcomes(steps, "a")).containsExactly(StepResult.Outcome.REASSIGNING);
        assertThat(outcomes(steps, "a", "c")).containsOnly(StepResult.Outcome.NOT_REASSIGNED);
        run.result = new TopicReassignment.Result(true, "copied", Map.of());
        assertThat(outcomes(steps, "c")).containsExactly(StepResult.Outcome.DONE);
        assertThat(started).containsExactly(Map.of("a", 3, "b", 3), Map.of("c", 3));
        assertThat(steps.latestReassignment()).contains(run);
    }

    @Test
    void whatIsRefusedOrCancelledIsNotCalledDone() {
        run.result = new TopicReassignment.Result(false, "cancelled", Map.of());

        assertThat(outcomes(steps(run), "a")).containsExactly(StepResult.Outcome.NOT_REASSIGNED);
        assertThat(steps(null).reassign(List.of(step("a"))))
                .extracting(StepResult::detail)
                .singleElement()
                .asString()
                .contains("io.quorate:quorate-reassignment is not on the class path");
        assertThat(steps(run).reassign(List.of())).isEmpty();
    }

    @Test
    void aTopicThatCannotBeReassignedDoesNotKeepTheOthersFromIt() {
        run.refused = Map.of("a", Reason.of(Problem.Kind.INVALID, new Subject.Topic("a"), "too few brokers"));

        assertThat(steps(run).reassign(List.of(step("a"), step("b"))))
                .extracting(StepResult::describe)
                .containsExactly(
                        "NOT_REASSIGNED: change the replication factor of topic a from 1 to 3 (too few brokers)",
                        "REASSIGNING: change the replication factor of topic b from 1 to 3 (half)");
        run.result = new TopicReassignment.Result(
                false,
                "incomplete",
                Map.of("b", Reason.of(Problem.Kind.UNSAFE, new Subject.Topic("b"), "its disk is full")));
        assertThat(outcomes(steps(run), "a", "b", "c"))
                .containsExactly(
                        StepResult.Outcome.NOT_REASSIGNED, StepResult.Outcome.NOT_REASSIGNED, StepResult.Outcome.DONE);
    }

    private static List<StepResult.Outcome> outcomes(ReplicaSteps steps, String... topics) {
        return steps
                .reassign(List.of(topics).stream().map(ReplicaStepsTest::step).toList())
                .stream()
                .map(StepResult::outcome)
                .toList();
    }

    private static TopicStep.ChangeReplicationFactor step(String topic) {
        return new TopicStep.ChangeReplicationFactor(topic, Uuid.ZERO_UUID, new TreeMap<>(Map.of(1, 1)), 3);
    }

    /** Nothing of a request but its topics is looked at here, so there is no client. */
    @SuppressWarnings("NullAway")
    private ReplicaSteps steps(@Nullable Run engine) {
        return new ReplicaSteps(
                engine == null
                        ? null
                        : (request, _) -> {
                            started.add(request.replicationFactors());
                            return engine;
                        },
                (found, factors) -> found.start(
                        new TopicReassigner.Request(
                                null, Duration.ZERO, null, false, factors, java.util.OptionalLong.empty()),
                        null),
                Duration.ZERO);
    }

    private static final class Run implements TopicReassignment {
        private @Nullable Result result;
        private Map<String, Problem> refused = Map.of();

        @Override
        public Map<String, Problem> refused() {
            return refused;
        }

        @Override
        public Progress progress() {
            return new Progress(0.5, Optional.empty(), "half");
        }

        @Override
        public void throttle(long bytesPerSecond) {}

        @Override
        public void cancel() {}

        @Override
        public Optional<Result> await(Duration timeout) {
            return Optional.ofNullable(result);
        }

        @Override
        public void close() {}
    }
}
