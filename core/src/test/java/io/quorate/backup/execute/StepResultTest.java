// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.plan.RestoreStep;
import io.quorate.group.CommittedOffset;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.result.OperationResult;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;

class StepResultTest {
    private static final CommittedOffset COMMIT = new CommittedOffset(6, Optional.empty(), "");
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);

    @Test
    void aCommitThatIsDeniedForOneTopicMayHaveBeenMadeInTheOthers() {
        assertThat(failedCommit(Map.of(ORDERS, COMMIT, PAYMENTS, COMMIT), new TopicAuthorizationException("denied"))
                        .changed())
                .isEqualTo(OperationResult.Changed.UNKNOWN);
    }

    @Test
    void aCommitThatIsDeniedAsAWholeHasChangedNothing() {
        assertThat(failedCommit(Map.of(ORDERS, COMMIT, PAYMENTS, COMMIT), new GroupAuthorizationException("denied"))
                        .changed())
                .isEqualTo(OperationResult.Changed.NOTHING);
        assertThat(failedCommit(Map.of(ORDERS, COMMIT), new TopicAuthorizationException("denied"))
                        .changed())
                .isEqualTo(OperationResult.Changed.NOTHING);
    }

    private static RestoreStepResult failedCommit(Map<TopicPartition, CommittedOffset> commits, Exception error) {
        RestoreStep step = new RestoreStep.CommitOffsets("billing", commits, Map.of(), "Classic");
        return new RestoreStepResult.Failed(step, AdminErrors.gap(step.subject(), error));
    }
}
