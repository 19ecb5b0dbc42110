// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.Gap;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds out why the clients of one {@link ClientContext} cannot connect, since Kafka reports nearly every such failure as a timeout. It is
 * asked when a call has failed or is about to, and when waiting may be pointless. {@link Diagnoses} implements it.
 */
public interface Diagnoser {
    /** For clients whose failures stay as Kafka reports them. */
    Diagnoser NONE = (maxAge, wait) -> Optional.empty();

    /**
     * What a diagnosis has found.
     *
     * @param diagnosis the summary and the remedy
     * @param definite whether no bootstrap server can work until somebody changes a setting
     * @param hasWorkingBootstrapServer whether a new client could bootstrap now
     * @param error makes, from a message, an exception of the type with which Kafka's client fails for this fault
     */
    record Fault(
            Gap.Diagnosis diagnosis,
            boolean definite,
            boolean hasWorkingBootstrapServer,
            Function<String, Throwable> error) {}

    /**
     * Returns the result of a diagnosis, which it starts in the background unless one is running or ended less than {@code maxAge} ago.
     * Empty if the diagnosis finds nothing, or does not end within the wait.
     */
    @CanIgnoreReturnValue
    Optional<Fault> diagnose(Duration maxAge, Duration wait);
}
