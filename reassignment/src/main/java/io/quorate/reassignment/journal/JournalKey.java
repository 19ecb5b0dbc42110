// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.error.JournalException;
import org.jspecify.annotations.Nullable;

/** The key of a record in a topic: unique, so that compaction drops nothing. */
record JournalKey(String clusterId, String planId, long number) {
    private static final String SEPARATOR = "/";

    static JournalKey parse(@Nullable String text) {
        String[] parts = text == null ? new String[0] : text.split(SEPARATOR, -1);
        try {
            if (parts.length == 3) {
                return new JournalKey(parts[0], parts[1], Long.parseLong(parts[2]));
            }
        } catch (NumberFormatException _) {
            // The exception below reports it.
        }
        throw new JournalException(
                "Could not read the journal: the key \"" + text
                        + "\" was not written by Quorate. If the topic is used for something else, choose another topic.",
                null);
    }

    @Override
    public String toString() {
        return clusterId + SEPARATOR + planId + SEPARATOR + number;
    }
}
