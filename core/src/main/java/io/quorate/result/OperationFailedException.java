// SPDX-License-Identifier: Apache-2.0
package io.quorate.result;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Repeats;
import java.util.List;

/** Thrown by {@link OperationResult#throwIfFailed()}. */
public final class OperationFailedException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient OperationResult result;

    OperationFailedException(OperationResult result) {
        super(result instanceof Summary ? shortened(result.describe()) : result.describe(), null);
        this.result = result;
    }

    /** A summary has nothing but its text, so only the message is shortened. */
    private static String shortened(String text) {
        return Reasons.from(String.join("\n", Repeats.similar(List.of(text.split("\n", -1)))), text);
    }

    /** {@return the result of the operation} */
    public OperationResult result() {
        return result;
    }
}
