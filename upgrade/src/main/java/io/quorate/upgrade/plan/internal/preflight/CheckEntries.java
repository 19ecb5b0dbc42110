// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.upgrade.plan.Observation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What the stages of one check have seen, by severity. The stages add to the lists, and the check then makes one finding of them. */
record CheckEntries(List<Observation> failures, List<Observation> warnings, List<Observation> notes) {
    CheckEntries() {
        this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    List<Observation> mostSevereFirst() {
        return Stream.of(failures, warnings, notes).flatMap(List::stream).toList();
    }
}
