// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.verify;

import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;

/** Collects the verifier's messages. It keeps the first hundred and only counts the rest, because a plan can have a million errors. */
final class VerifierNotes {
    private static final int MAX_NOTES = 100;

    private final List<String> notes = new ArrayList<>();
    private int omittedCount;

    void add(String note) {
        if (notes.size() < MAX_NOTES) {
            notes.add(note);
        } else {
            omittedCount++;
        }
    }

    List<String> toList() {
        List<String> all = new ArrayList<>(notes);
        if (omittedCount > 0) {
            all.add(Text.more(omittedCount, "... "));
        }
        return all;
    }
}
