// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.DiagnosedGap;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** Finds out why the clients of one connection fail. Implemented above this package, which the diagnosis itself uses. */
public interface Diagnoser {
    /** For clients whose failures stay as Kafka reports them. */
    Diagnoser NONE = (maxAge, wait) -> Optional.empty();

    /** What does not work. It is definite if no bootstrap server can work until somebody changes a setting. */
    record Fault(DiagnosedGap text, boolean definite, Function<String, Throwable> error) {}

    /** Starts a diagnosis in the background unless one is running or recent. Empty if it finds nothing, or takes longer than the wait. */
    @CanIgnoreReturnValue
    Optional<Fault> fault(Duration maxAge, Duration wait);
}
