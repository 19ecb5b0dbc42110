// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cluster.Gap;
import io.quorate.problem.Problem;
import io.quorate.reassignment.durability.DurabilityChecklist;
import io.quorate.reassignment.execute.DurabilityResult.Outcome;
import io.quorate.result.OperationFailedException;
import io.quorate.result.OperationResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StrictCheckTest {
    @Test
    void theStrictCheckRejectsAnUnmetChecklistOrAStoppedRun() {
        for (DurabilityResult result : List.of(
                result(Outcome.COMPLETED, checklist(false)),
                result(Outcome.CANCELLED, checklist(true)),
                result(Outcome.DETACHED, Optional.empty()))) {
            assertThat(result.problems()).map(Problem::kind).containsExactly(Problem.Kind.FAILED);
            assertThatThrownBy(result::requireSuccess)
                    .isInstanceOf(OperationFailedException.class)
                    .hasMessage(result.describe());
        }
        assertThatCode(result(Outcome.COMPLETED, checklist(true))::requireSuccess)
                .doesNotThrowAnyException();
    }

    @Test
    void anUnreadFinalStateIsNoSuccess() {
        DurabilityResult result = result(Outcome.COMPLETED, Optional.empty());

        assertThat(result.problems()).map(Problem::kind).containsExactly(Problem.Kind.UNREACHABLE);
        assertThatThrownBy(result::requireSuccess).hasMessageContaining("could not be read");
    }

    @Test
    void aRunSucceedsAlthoughItsChecklistCannotVerifyTheEnsemble() {
        DurabilityChecklist unverified = new DurabilityChecklist(
                checklist(true).orElseThrow().lines(),
                List.of(new Gap("the ZooKeeper ensemble", Gap.Category.UNSUPPORTED, "one server")));

        assertThat(result(Outcome.COMPLETED, Optional.of(unverified)).isSuccess())
                .isTrue();
    }

    private static Optional<DurabilityChecklist> checklist(boolean met) {
        return Optional.of(new DurabilityChecklist(
                List.of(new DurabilityChecklist.Line("three replicas", met, "seen")), List.of()));
    }

    private static DurabilityResult result(Outcome outcome, Optional<DurabilityChecklist> checklist) {
        return new DurabilityResult(
                outcome, checklist, Optional.empty(), Duration.ZERO, OperationResult.Changed.NOTHING, List.of());
    }
}
