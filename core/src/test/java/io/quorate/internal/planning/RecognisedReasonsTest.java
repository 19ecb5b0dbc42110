// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.admin.AdminErrors;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Test;

/** Problems that decisions depend on are recognised by their types. */
class RecognisedReasonsTest {
    private static final Subject ORDERS = new Subject.Topic("orders");

    @Test
    void aProblemHasTheExactTypeOfItsError() {
        assertThat(AdminErrors.problem(ORDERS, new RecordTooLargeException("too large"))
                        .errorType())
                .contains(RecordTooLargeException.class);
    }

    @Test
    void onlyTheModeCountsAsTheMode() {
        assertThat(DriftText.isModeRequired(DriftText.modeRequired(ORDERS, "reconcile", "create-missing")))
                .isTrue();
        assertThat(DriftText.isModeRequired(Reason.needsConsent(ORDERS, "mode reconcile needs a consent")))
                .isFalse();
        assertThat(DriftText.isModeRequired(Reason.of(PolicyViolationException.class, ORDERS, "the brokers' policy")))
                .isFalse();
    }
}
