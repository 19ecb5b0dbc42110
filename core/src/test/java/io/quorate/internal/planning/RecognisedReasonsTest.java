// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.admin.AdminErrors;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Test;

/** Where a decision depends on a text, its predicate agrees with its writer. */
class RecognisedReasonsTest {
    @Test
    void aGapTellsTheTypeOfItsError() {
        String cause =
                AdminErrors.gap("topic", new RecordTooLargeException("large")).cause();

        assertThat(AdminErrors.isReasonOf(cause, RecordTooLargeException.class)).isTrue();
        assertThat(AdminErrors.isReasonOf(cause, RecordBatchTooLargeException.class))
                .isFalse();
    }

    @Test
    void onlyALackingModeIsAboutTheMode() {
        assertThat(DriftText.isModeRequiredReason(DriftText.modeRequiredReason("reconcile", "create-missing")))
                .isTrue();
        assertThat(DriftText.isModeRequiredReason("mode reconcile needs a consent"))
                .isFalse();
    }
}
