// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CombinedResultTest {
    private record Reset(int group, boolean isSuccess) implements OperationResult {
        @Override
        public List<Problem> problems() {
            return isSuccess
                    ? List.of()
                    : List.of(Reason.of(Problem.Kind.FAILED, new Subject.Group("g" + group), describe()));
        }

        @Override
        public Changed changed() {
            return isSuccess ? Changed.ALL : Changed.NOTHING;
        }

        @Override
        public String describe() {
            return "Reset " + (isSuccess ? 1 : 0) + " of 1 partition of group g" + group;
        }
    }

    @Test
    void aFailureIsNotCountedAmongSimilarSuccesses() {
        OperationResult all = OperationResult.allOf(IntStream.range(0, 60)
                .mapToObj(group -> new Reset(group, group != 1))
                .toList());

        for (OperationResult result : List.of(all, OperationResult.allOf(List.of(all)))) {
            assertThatThrownBy(result::requireSuccess)
                    .hasMessageContainingAll(
                            "of group g0 [58 more like this: g2,", "Reset 0 of 1 partition of group g1");
        }
    }
}
