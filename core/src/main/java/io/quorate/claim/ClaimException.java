// SPDX-License-Identifier: Apache-2.0
package io.quorate.claim;

import io.quorate.cluster.Claim;
import io.quorate.cluster.Gap;
import io.quorate.error.KafkaOperationException;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.Optional;

/**
 * Thrown when a {@linkplain Claims claim}, which is an expiring lock, could not be acquired or was lost. The operation that needed the
 * claim did not start, or stopped before its next write.
 */
public final class ClaimException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    private final transient List<Claim> rivals;
    private final transient Optional<Gap> gap;

    ClaimException(Reason reason) {
        this(reason.message(), List.of(reason), List.of(), Optional.empty());
    }

    ClaimException(String message, List<? extends Problem> problems, List<Claim> rivals, Optional<Gap> gap) {
        super(message, problems);
        this.rivals = rivals;
        this.gap = gap;
    }

    /** {@return the conflicting claims that other tools or operations hold; empty if the failure has a different cause} */
    public List<Claim> rivals() {
        return rivals;
    }

    /** {@return why claims could not be read or written; empty if the failure has a different cause} */
    public Optional<Gap> gap() {
        return gap;
    }

    /** The problem that a claim belongs to somebody else, or is lost. */
    static Reason conflict(String claimed, String message) {
        return Reason.of(Problem.Kind.CONFLICT, new Subject.Other("claim on " + claimed), message);
    }
}
