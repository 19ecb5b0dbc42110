// SPDX-License-Identifier: Apache-2.0
package io.quorate.claim;

import io.quorate.cluster.Claim;
import io.quorate.cluster.Gap;
import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Reasons;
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

    ClaimException(String message, List<Claim> rivals, Optional<Gap> gap) {
        super(Reasons.from(message, gap.stream().map(Gap::cause)), (Throwable) null); // BRIDGE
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
}
