// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.EqualValues;
import io.quorate.reassignment.progress.ReassignmentPhase;
import io.quorate.reassignment.progress.ReassignmentProgress;
import io.quorate.result.OperationResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReassignmentResultTest {
    private static final List<String> THROTTLE = List.of("throttle of broker 3");

    @Test
    void equalResultsAgreeOnSuccess() {
        for (ReassignmentResult result : List.of(completed(List.of(), THROTTLE), completed(THROTTLE, List.of()))) {
            ReassignmentResult copy = completed(
                    new ArrayList<>(result.cleanup().own()),
                    new ArrayList<>(result.cleanup().earlier()));
            EqualValues.assertCopyBehavesAlike(result);

            assertThat(copy).isEqualTo(result);
            assertThat(copy.isSuccess()).isEqualTo(result.isSuccess());
        }
    }

    @Test
    void onlyItsOwnCleanupKeepsARunFromBeingASuccess() {
        ReassignmentResult own = completed(THROTTLE, List.of());
        ReassignmentResult earlier = completed(List.of(), THROTTLE);

        assertThat(own.isSuccess()).isFalse();
        assertThat(earlier.isSuccess()).isTrue();
        assertThat(own).isNotEqualTo(earlier);
    }

    @Test
    void pendingCleanupListsEachItemOnceAndTheRunsOwnFirst() {
        ReassignmentResult result = completed(THROTTLE, List.of("cordon of broker 2", "throttle of broker 3"));

        assertThat(result.pendingCleanup()).containsExactly("throttle of broker 3", "cordon of broker 2");
        assertThat(result.toJson())
                .containsIgnoringWhitespaces("\"owed\": [\"throttle of broker 3\", \"cordon of broker 2\"]");
    }

    private static ReassignmentResult completed(List<String> ownCleanup, List<String> earlierCleanup) {
        var progress = new ReassignmentProgress(
                Instant.EPOCH,
                ReassignmentPhase.ENDED,
                Map.of(),
                new ReassignmentProgress.Copied(0, 0, 0),
                Optional.empty(),
                List.of(),
                List.of());
        return new ReassignmentResult(
                ReassignmentResult.Outcome.COMPLETED,
                progress,
                List.of(),
                new ReassignmentResult.Effects(OperationResult.Changed.ALL, List.of(), List.of()),
                new ReassignmentResult.Cleanup(ownCleanup, earlierCleanup),
                Optional.empty(),
                List.of(),
                Duration.ZERO);
    }
}
