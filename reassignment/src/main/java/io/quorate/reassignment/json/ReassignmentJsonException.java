// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The input is not valid {@code kafka-reassign-partitions} JSON. The message gives the locations of errors and what was expected. */
public final class ReassignmentJsonException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;
    private static final int SHOWN = 10;

    /** What is wrong, each problem with its place. */
    private final ArrayList<String> problems;

    ReassignmentJsonException(List<String> problems, int count) {
        super(message(problems, count));
        this.problems = new ArrayList<>(problems);
    }

    ReassignmentJsonException(String problem, @Nullable Throwable cause) {
        super(message(List.of(problem), 1), cause);
        this.problems = new ArrayList<>(List.of(problem));
    }

    /** {@return up to the first 100 errors, with their locations in the input} The message may show fewer errors than this list. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    private static String message(List<String> problems, int count) {
        StringBuilder text = new StringBuilder("Invalid partition assignment: ");
        if (count == 1) {
            return text.append(problems.getFirst()).toString();
        }
        text.append(count).append(" problems");
        String prefix = System.lineSeparator() + "  ";
        problems.stream().limit(SHOWN).forEach(problem -> text.append(prefix).append(problem));
        return text.append(Text.more(count - SHOWN, prefix)).toString();
    }
}
