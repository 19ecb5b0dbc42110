// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides for {@link RunSignals} which wait an approval belongs to: the one in progress, or the call's first wait if that is still to come.
 * An approval between two waits is ignored, because it would approve a canary that nobody has seen. Thread-safe.
 */
final class Approvals {
    private static final Logger LOGGER = LoggerFactory.getLogger(Approvals.class);

    private Optional<String> awaitedSubject = Optional.empty();
    private boolean hasEndedFirstWait;
    private boolean isApproved;

    synchronized void approve() {
        if (awaitedSubject.isPresent() || !hasEndedFirstWait) {
            isApproved = true;
        } else {
            LOGGER.warn("Ignored approve(), because the run is not waiting for an approval."
                    + " Call it again when the run's progress shows AWAITING_APPROVAL.");
        }
    }

    synchronized void beginWait(String subject) {
        awaitedSubject = Optional.of(subject);
        if (!isApproved) {
            LOGGER.info("The run waits for approve() (subject: {})", subject);
        }
    }

    synchronized boolean isApproved() {
        return isApproved;
    }

    /** Uses the approval up. */
    synchronized void endWait() {
        awaitedSubject = Optional.empty();
        hasEndedFirstWait = true;
        isApproved = false;
    }

    /** What still needs an approval; empty if the run is not waiting, or has just been approved. */
    synchronized Optional<String> awaitedSubject() {
        return isApproved ? Optional.empty() : awaitedSubject;
    }
}
