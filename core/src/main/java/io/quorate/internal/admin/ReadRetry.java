// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.github.resilience4j.core.IntervalFunction;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.poll.TimeOutsideQueue;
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
 * Decides whether and when one read is repeated; {@link Replies} does the sending. After a transient error, the failed keys are sent once
 * more, with what is left of the call timeout but at least a quarter of it. That overcomes a lost request or one frozen broker, and adds
 * little to the wait for a cluster that is down. A {@linkplain Call#withShortFirstAttempt short first attempt} comes on top of these two
 * attempts. Nothing is repeated if retries are off, as for writes and after {@link AdminCalls#withoutRetries}.
 *
 * <p>An application's own client that has connected to a frozen broker first tries no other until its {@code request.timeout.ms} (30 s by
 * default) has passed. While that may be the case, a read that is
 * {@linkplain Call#bootstrapping marked as a possible first call of an operation} is repeated for up to four call timeouts or 40 s,
 * whichever is less.
 */
final class ReadRetry {
    private static final Duration MAX_BOOTSTRAP_WAIT = Duration.ofSeconds(40);
    /** Only an upper bound, for the repeats that outlast a frozen broker. Other reads end after two or three attempts. */
    private static final int MAX_ATTEMPTS = 16;

    private static final IntervalFunction BACKOFF = IntervalFunction.ofRandomized(Duration.ofMillis(50));
    /** Just above the longest pause of {@code BACKOFF}. A read is repeated only if more than this is left of the overall deadline. */
    private static final Duration MAX_BACKOFF = Duration.ofMillis(76);

    private final Admin admin;
    private final Duration timeout;
    private final boolean enabled;
    private final Deadline overallDeadline;

    /** The client's timeouts run on the system clock, whichever clock the caller has. */
    private final Time time = TimeOutsideQueue.ofThisThread();

    private final long start = time.nanos();

    /**
     * Whether an application's own client had an open connection after an unanswered attempt. It is remembered, because the client has no
     * connection for a moment after it has given up on the frozen broker.
     */
    private boolean timedOutWhileConnected;

    ReadRetry(Admin admin, Duration timeout, boolean enabled, Deadline overallDeadline) {
        this.admin = admin;
        this.timeout = timeout;
        this.enabled = enabled;
        this.overallDeadline = overallDeadline;
    }

    /** False for every write. */
    boolean isEnabled() {
        return enabled;
    }

    /**
     * The timeout of the first attempt: the call's short first timeout if retries are on and it is below the call timeout, and otherwise
     * the call timeout.
     */
    Duration firstTimeout(Call<?, ?> call) {
        return call.shortFirstTimeout()
                .filter(trial -> enabled && trial.compareTo(timeout) < 0)
                .orElse(timeout);
    }

    /**
     * Waits for the first attempt, which the caller has already sent, and repeats it as far as the rules allow. It returns normally even if
     * the last attempt fails, because the caller keeps the error of each key.
     *
     * @param await waits for what was sent, and returns a transient error if there was one
     * @param resend sends the keys with such an error again, with the given timeout
     */
    void awaitAndRetry(Call<?, ?> call, Supplier<Optional<KafkaException>> await, Consumer<Duration> resend) {
        if (await.get().isEmpty() || !enabled) {
            return;
        }
        AtomicInteger attempts = new AtomicInteger();
        // Repeats while the overall deadline leaves time for the pause, and either a frozen broker may have to be
        // outlasted or the usual retries are not used up: one, or two for a call with a short first attempt.
        RetryConfig config = RetryConfig.custom()
                .maxAttempts(MAX_ATTEMPTS)
                .intervalFunction(BACKOFF)
                .retryOnException(error -> error instanceof KafkaException
                        && overallDeadline.timeLeft().compareTo(MAX_BACKOFF) > 0
                        && (shouldOutlastFrozenBroker(call, error)
                                || attempts.get() <= (call.shortFirstTimeout().isPresent() ? 2 : 1)))
                .build();
        try {
            Retry.of(call.name(), config).executeRunnable(() -> {
                // Retry's first run sends nothing. It only throws the error of the attempt that has already been made,
                // so the counter equals the number of attempts that were sent.
                if (attempts.getAndIncrement() > 0) {
                    resend.accept(Collections.max(List.of(timeout.minus(elapsed()), timeout.dividedBy(4))));
                }
                await.get().ifPresent(error -> {
                    throw error;
                });
            });
        } catch (KafkaException _) {
            // Each key keeps its own error. Retry also ends this way if it is interrupted.
            if (Thread.currentThread().isInterrupted()) {
                throw new OperationInterruptedException(call.name());
            }
        }
    }

    /**
     * Whether to go on beyond the usual retry, because the client may be waiting for a frozen bootstrap broker. All of this must hold: the
     * call is marked as bootstrapping, it had no response, an application's own client had an open connection after one of the attempts,
     * one whole call timeout has passed, and the limits of four call timeouts and 40 s have not been reached.
     */
    private boolean shouldOutlastFrozenBroker(Call<?, ?> call, Throwable error) {
        if (!call.isBootstrapping() || AdminErrors.classify(error) != AdminErrors.Kind.OUTCOME_UNKNOWN) {
            return false;
        }
        timedOutWhileConnected = timedOutWhileConnected || OpenSockets.mayBeStuckOnOneBroker(admin);
        Duration elapsed = elapsed();
        return timedOutWhileConnected
                && elapsed.compareTo(timeout) >= 0
                && elapsed.compareTo(timeout.multipliedBy(4)) < 0
                && elapsed.compareTo(MAX_BOOTSTRAP_WAIT) < 0;
    }

    private Duration elapsed() {
        return Duration.ofNanos(time.nanos() - start);
    }
}
