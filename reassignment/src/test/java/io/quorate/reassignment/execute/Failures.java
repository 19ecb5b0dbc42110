// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.error.KafkaOperationException;
import io.quorate.error.RefusedException;
import io.quorate.problem.Problem;
import java.util.function.Consumer;

/** Assertions on the class and the decisive problem of an exception, for {@code satisfies}. */
final class Failures {
    private Failures() {}

    /** A run was not started. */
    static Consumer<Throwable> refused(Problem.Kind kind) {
        return of(RefusedException.class, kind);
    }

    /** An operation has stopped. */
    static Consumer<Throwable> halted(Problem.Kind kind) {
        return of(KafkaOperationException.class, kind);
    }

    private static Consumer<Throwable> of(Class<? extends KafkaOperationException> type, Problem.Kind kind) {
        return error -> {
            assertThat(error).isExactlyInstanceOf(type);
            assertThat(type.cast(error).decisiveProblem().map(Problem::kind))
                    .as(error.getMessage())
                    .contains(kind);
        };
    }
}
