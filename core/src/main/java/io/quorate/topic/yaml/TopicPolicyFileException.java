// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.error.KafkaOperationException;
import io.quorate.internal.text.Lines;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Thrown when a file of topic declarations is invalid. The message has a line for each problem, with the file and line number. */
public final class TopicPolicyFileException extends KafkaOperationException {
    private static final long serialVersionUID = 1L;

    TopicPolicyFileException(String file, List<String> problems, @Nullable Throwable cause) {
        super(
                Lines.under("Cannot read policies from " + file + ":", "", problems),
                problems.stream()
                        .map(line -> Reason.of(Problem.Kind.INVALID, new Subject.Other(file), line))
                        .toList(),
                cause);
    }
}
