// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.cluster.Gap;
import java.util.Optional;

/**
 * What the reviewer of a {@link RestorePlan} should know about an item that is not refused.
 *
 * @param gap what could not be read, if that is the reason for the warning
 */
record RestoreWarning(RestoreItem item, Kind kind, String text, Optional<Gap> gap) {
    enum Kind {
        /** A group has no committed offset in partitions that were added since the backup. A new such warning makes a plan stale. */
        ADDED_PARTITIONS,
        OTHER
    }

    /** Returns the text that plans and tickets show. */
    String describe() {
        return item.subject().text() + ": " + text;
    }
}
