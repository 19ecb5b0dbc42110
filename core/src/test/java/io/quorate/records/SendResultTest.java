// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Gap;
import io.quorate.problem.Problem;
import io.quorate.result.OperationResult;
import java.util.List;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class SendResultTest {

    @Test
    void aRecordWithoutAnAcknowledgementMayHaveChangedTheTopic() {
        SendResult result = new SendResult(List.of(Writing.failed("orders", new TimeoutException("no answer"))));

        assertThat(result.changed()).isEqualTo(OperationResult.Changed.UNKNOWN);
        assertThat(result.problems()).extracting(Gap::kind).containsExactly(Problem.Kind.OUTCOME_UNKNOWN);
    }

    @Test
    void aRejectedRecordHasChangedNothing() {
        SendResult result = new SendResult(List.of(Writing.failed("orders", new RecordTooLargeException("too large"))));

        assertThat(result.changed()).isEqualTo(OperationResult.Changed.NOTHING);
        assertThat(result.problems()).extracting(Gap::kind).containsExactly(Problem.Kind.INVALID);
    }
}
