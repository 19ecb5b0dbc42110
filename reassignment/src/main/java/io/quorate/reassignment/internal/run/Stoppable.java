// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The end of a step that a request to stop the run can cut short: it has either finished with a value, or was stopped without one. */
public sealed interface Stoppable<T> {
    /** The step ran to its end. */
    record Finished<T>(T value) implements Stoppable<T> {}

    /** The run was asked to stop first, so nothing is known about what the step would have found. */
    record Stopped<T>() implements Stoppable<T> {}

    /** Applies a function to the value of a finished step. */
    default <U> Stoppable<U> map(Function<T, U> function) {
        return this instanceof Finished<T>(T value) ? new Finished<>(function.apply(value)) : new Stopped<>();
    }

    default void ifFinished(Consumer<T> action) {
        if (this instanceof Finished<T>(T value)) {
            action.accept(value);
        }
    }

    /** Returns the value, or {@code substitute} if the step was stopped. */
    default T orIfStopped(T substitute) {
        return this instanceof Finished<T>(T value) ? value : substitute;
    }

    default T orThrowIfStopped(Supplier<? extends RuntimeException> failure) {
        if (this instanceof Finished<T>(T value)) {
            return value;
        }
        throw failure.get();
    }
}
