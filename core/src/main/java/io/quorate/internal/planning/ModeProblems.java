// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Orders the problems of a plan or result that has a part for topics and one for access. */
public final class ModeProblems {
    private ModeProblems() {}

    /** Returns the problems of both parts. What the mode leaves out comes last, so that a more specific problem decides. */
    public static List<Problem> listLast(HasProblems first, HasProblems second) {
        return Stream.<Problem>concat(first.problems().stream(), second.problems().stream())
                .sorted(Comparator.comparing(DriftText::isModeRequired))
                .toList();
    }
}
