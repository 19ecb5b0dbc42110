// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.journal.JournalSession;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Describes what a {@link ReassignmentRun} leaves on the cluster when it has lost its journal to another process. */
final class FencedRun {
    private static final String REMEDY = ". A process that has taken over this journal cleans up; one that uses another"
            + " journal does not. In that case, resume this run from its own journal once the other run has ended";

    private FencedRun() {}

    /**
     * Returns one item that names the throttles and cordons that the journal has not seen restored, or none if there are none. A run that
     * is fenced during its cleanup may have restored some without being able to record it.
     */
    static List<String> describeLeftovers(JournalSession journal) {
        RecordedRun state;
        try {
            state = RecordedRun.of(journal);
        } catch (RuntimeException e) {
            return List.of("throttles and cordons may stay, and the journal that lists them cannot be read ("
                    + e.getMessage() + ")" + REMEDY);
        }
        Stream<String> throttles = state.throttlesOwed().stream()
                .map(image ->
                        "the throttle of " + image.resource().type().name().toLowerCase(Locale.ROOT) + " "
                                + image.resource().name());
        Stream<String> cordons = state.cordonsOwed().stream().map(image -> "the cordon of broker " + image.nodeId());
        List<String> left =
                Stream.concat(throttles, cordons).distinct().sorted().toList();
        return left.isEmpty() ? List.of() : List.of("the run may have left " + String.join(", ", left) + REMEDY);
    }
}
