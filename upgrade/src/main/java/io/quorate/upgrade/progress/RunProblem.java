// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.progress;

import io.quorate.internal.text.Lines;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.Optional;

/**
 * Why a run has stopped, or was refused. The remedy is among its sentences, and is not a problem of its own.
 *
 * @param kind what went wrong
 * @param subject what it is about
 * @param sentences what was seen, what the run has done about it, and what to do; each entry has one or more sentences
 * @param errorType the type of Kafka's exception for it, if there is one
 */
public record RunProblem(
        Problem.Kind kind, Subject subject, List<String> sentences, Optional<Class<? extends Throwable>> errorType)
        implements Problem {
    /** Copies the sentences. */
    public RunProblem {
        sentences = List.copyOf(sentences);
    }

    /**
     * {@return the sentences of all these problems, in order}
     *
     * @param problems the problems of a result
     */
    public static List<String> sentencesOf(List<RunProblem> problems) {
        return problems.stream().flatMap(problem -> problem.sentences.stream()).toList();
    }

    /** {@return the sentences, joined by spaces} */
    @Override
    public String message() {
        return Lines.hanging(String.join(" ", sentences));
    }

    /** {@return the message} */
    @Override
    public String toString() {
        return message();
    }
}
