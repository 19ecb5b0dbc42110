// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Reasons;
import org.jspecify.annotations.Nullable;

/** Stops the application from starting. {@link StartRefusedAnalyzer} lets Spring Boot show what is wrong and what to do. */
final class StartRefusedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final String wrong;
    private final String action;

    StartRefusedException(String wrong, String action) {
        this(wrong, action, null);
    }

    StartRefusedException(String wrong, String action, @Nullable Throwable cause) {
        super(Reasons.from(wrong + "\n\n" + action, wrong), cause);
        this.wrong = wrong;
        this.action = action;
    }

    String wrong() {
        return wrong;
    }

    String action() {
        return action;
    }
}
