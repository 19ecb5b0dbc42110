// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.github.resilience4j.core.IntervalFunction;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.quorate.error.OperationInterruptedException;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/**
 * When one read is repeated. After a transient error it is sent once more, with what is left of its timeout but at least a quarter.
 * That overcomes a lost request or one frozen broker, and adds little to the wait for a cluster that is down.
 *
 * <p>A client that has connected to a frozen broker first tries no other until its {@code request.timeout.ms} (30 s by default) has
 * passed. While that may be the case, the first call of an operation is repeated for up to four timeouts or 40 s, whichever is less.
 */
final class ReadRetry {
    private static final Duration MAX_BOOTSTRAP = Duration.ofSeconds(40);
    private static final int MAX_ATTEMPTS = 16;
    private static final IntervalFunction BACKOFF = IntervalFunction.ofRandomized(Duration.ofMillis(50));
    private static final Duration MAX_BACKOFF = Duration.ofMillis(76);

    private final Admin admin;
    private final Duration timeout;
    private final boolean enabled;
    private final Deadline deadline;

    /** The client's timeouts run on the system clock, whichever clock the caller has. */
    private final long start = Time.system().nanos();

    /** Remembered, because the client has no connection for a moment after it has given up on the frozen broker. */
    private boolean timedOutWhileConnected;

    ReadRetry(Admin admin, Duration timeout, boolean enabled, Deadline deadline) {
        this.admin = admin;
        this.timeout = timeout;
        this.enabled = enabled;
        this.deadline = deadline;
    }

    Duration firstTimeout(Call<?, ?> call) {
        return call.trial()
                .filter(trial -> enabled && trial.compareTo(timeout) < 0)
                .orElse(timeout);
    }

    /** {@code await} waits for what was sent and returns a transient error if there was one; {@code resend} sends the failed keys. */
    void run(Call<?, ?> call, Supplier<Optional<KafkaException>> await, Consumer<Duration> resend) {
        if (await.get().isEmpty() || !enabled) {
            return;
        }
        AtomicInteger attempts = new AtomicInteger();
        RetryConfig config = RetryConfig.custom()
                .maxAttempts(MAX_ATTEMPTS)
                .intervalFunction(BACKOFF)
                .retryOnException(error -> error instanceof KafkaException
                        && deadline.left().compareTo(MAX_BACKOFF) > 0
                        && (bootstrapHangs(call, error)
                                || attempts.get() <= (call.trial().isPresent() ? 2 : 1)))
                .build();
        try {
            Retry.of(call.name(), config).executeRunnable(() -> {
                if (attempts.getAndIncrement() > 0) {
                    resend.accept(Collections.max(List.of(timeout.minus(elapsed()), timeout.dividedBy(4))));
                }
                await.get().ifPresent(error -> {
                    throw error;
                });
            });
        } catch (KafkaException e) {
            // Each key keeps its own error. Retry also ends this way if it is interrupted.
            if (Thread.currentThread().isInterrupted()) {
                throw new OperationInterruptedException(call.name());
            }
        }
    }

    private boolean bootstrapHangs(Call<?, ?> call, Throwable error) {
        if (!call.isBootstrapping() || AdminErrors.classify(error) != AdminErrors.Kind.OUTCOME_UNKNOWN) {
            return false;
        }
        timedOutWhileConnected = timedOutWhileConnected || AdminClients.mayBeStuckOnOneBroker(admin);
        Duration elapsed = elapsed();
        return timedOutWhileConnected
                && elapsed.compareTo(timeout) >= 0
                && elapsed.compareTo(timeout.multipliedBy(4)) < 0
                && elapsed.compareTo(MAX_BOOTSTRAP) < 0;
    }

    private Duration elapsed() {
        return Duration.ofNanos(Time.system().nanos() - start);
    }
}
