// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.connection;

import io.quorate.internal.admin.Deadline;
import io.quorate.internal.admin.SharedWork;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Lets all calls that wait for one {@link AdminConnection} share one {@link BootstrapCheck}, so that an outage costs as many connections
 * and threads with hundreds of callers as with one. A check runs on a thread of its own, so no caller's interrupt spoils it. Thread-safe.
 */
final class SharedBootstrapCheck {
    private final Function<Duration, BootstrapCheck> check;
    private final Duration maxAge;

    private @Nullable CompletableFuture<BootstrapCheck> latest;
    /** Runs from the end of the latest check. */
    private volatile Deadline freshness = Deadline.NONE;

    /**
     * @param check checks the addresses within a limit
     * @param maxAge for how long after its end a check answers further callers
     */
    SharedBootstrapCheck(Function<Duration, BootstrapCheck> check, Duration maxAge) {
        this.check = check;
        this.maxAge = maxAge;
    }

    /**
     * Returns the check that is running or has just ended, or else runs a new one with this limit. Empty if another caller's check outlasts
     * the limit. An interrupt ends the wait too, and stays set.
     */
    Optional<BootstrapCheck> await(Duration limit) {
        CompletableFuture<BootstrapCheck> shared;
        boolean isOwn;
        synchronized (this) {
            shared = latest;
            isOwn = shared == null || (shared.isDone() && freshness.hasPassed());
            if (shared == null || isOwn) {
                shared = SharedWork.start(() -> run(limit));
                latest = shared;
            }
        }
        try {
            return Optional.of(isOwn ? shared.get() : shared.get(limit.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new KafkaException(e.getCause());
        }
    }

    private BootstrapCheck run(Duration limit) {
        try {
            return check.apply(limit);
        } finally {
            freshness = Deadline.after(maxAge);
        }
    }
}
