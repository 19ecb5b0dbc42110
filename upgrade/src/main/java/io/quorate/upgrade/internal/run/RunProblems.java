// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import io.quorate.problem.HasProblems;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.upgrade.progress.RunProblem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Creates and combines the problems of runs. */
public final class RunProblems {
    private RunProblems() {}

    /** The subject for a node, which may be a broker, a controller or both. */
    public static Subject node(int nodeId) {
        return new Subject.Other("node " + nodeId);
    }

    public static Subject nodes(Collection<Integer> nodeIds) {
        return new Subject.Other(Text.named("node", nodeIds));
    }

    public static RunProblem of(Problem.Kind kind, Subject subject, List<String> sentences) {
        return new RunProblem(kind, subject, sentences, Optional.empty());
    }

    /** The problem in the words of a run. Its kind, subject and type of error are kept. */
    public static RunProblem of(Problem cause, List<String> sentences) {
        return new RunProblem(cause.kind(), cause.subject(), sentences, cause.errorType());
    }

    public static Problem causedBy(RuntimeException error, Subject subject) {
        return Reason.causedBy(error, subject, String.valueOf(error.getMessage()));
    }

    /** A condition that a run waits for. If the wait times out, the run has failed to reach its goal. */
    public static Problem unmet(String condition) {
        return Reason.of(Problem.Kind.FAILED, new Subject.Cluster(), condition);
    }

    public static List<Problem> unmet(List<String> conditions) {
        return conditions.stream().map(RunProblems::unmet).toList();
    }

    /** A gap as a condition that a run waits for, whose message is the gap's description after these words. */
    public static Problem unread(String introduction, Gap gap) {
        return gap.withMessage(introduction + gap.describe());
    }

    public static List<String> messages(List<? extends Problem> problems) {
        return problems.stream().map(Problem::message).toList();
    }

    /** The problem that stands for all of these, of which there must be at least one. */
    public static Problem decisive(List<? extends Problem> problems) {
        HasProblems all = () -> problems;
        return all.decisiveProblem().orElseThrow();
    }

    /** Adds sentences to the last problem, so that they come last in the text. Adds nothing if there is no problem. */
    public static List<RunProblem> followedBy(List<RunProblem> problems, List<String> sentences) {
        List<RunProblem> extended = new ArrayList<>(problems);
        if (!extended.isEmpty()) {
            RunProblem last = extended.removeLast();
            extended.add(of(
                    last,
                    Stream.concat(last.sentences().stream(), sentences.stream()).toList()));
        }
        return extended;
    }
}
