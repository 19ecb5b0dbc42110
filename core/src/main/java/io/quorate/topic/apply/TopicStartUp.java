// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.github.resilience4j.core.IntervalFunction;
import io.quorate.internal.jar.RequiredJar;
import io.quorate.internal.poll.Poller;
import io.quorate.observe.ClusterObservationException;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A handle to a start-up check that compares an application's declared topics with the cluster. By the time you get the handle, the check
 * has finished, unless you chose {@link StartUpPolicy#continueAndRetry}, which runs the check in the background.
 *
 * <p>Thread-safe. Closing the check stops any retries in the background. Changes that were already made are not rolled back.
 */
public final class TopicStartUp implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicStartUp.class);
    private static final Duration BACKGROUND_TIMEOUT = Duration.ofDays(1);
    /** Grows from 200 ms to 10 s, like the reconnect backoff of the client presets, with a random jitter of up to 50 %. */
    private static final IntervalFunction PAUSE = RequiredJar.RESILIENCE4J.call(() ->
            IntervalFunction.ofExponentialRandomBackoff(Duration.ofMillis(200), 2.0, 0.5, Duration.ofSeconds(10)));

    private final Supplier<ReconcileResult> attempt;
    private final StartUpRetry retry;
    private final Time time;
    private final CompletableFuture<ReconcileResult> completion = new CompletableFuture<>();
    private @Nullable Thread background;
    private @Nullable ReconcileResult latest;

    private TopicStartUp(Supplier<ReconcileResult> attempt, StartUpRetry retry, Time time) {
        this.attempt = attempt;
        this.retry = retry;
        this.time = time;
    }

    static TopicStartUp start(Supplier<ReconcileResult> attempt, StartUpRetry retry, StartUpPolicy policy, Time time) {
        TopicStartUp startUp = new TopicStartUp(attempt, retry, time);
        switch (policy) {
            case ContinueAndRetry background -> {
                Thread thread =
                        new Thread(() -> startUp.tryInBackground(background.listener()), "quorate-topics-at-start");
                thread.setDaemon(true);
                startUp.background = thread;
                thread.start();
            }
            case WaitUpTo wait -> startUp.completion.complete(startUp.tryFor(wait.timeout(), (attempts, reason) -> {}));
            case FailFast _ -> startUp.completion.complete(attempt.get());
        }
        return startUp;
    }

    /** {@return the result; empty while the check is running, or if it failed with an exception} */
    public Optional<ReconcileResult> result() {
        return completion.isDone() && !completion.isCompletedExceptionally()
                ? Optional.of(completion.join())
                : Optional.empty();
    }

    /** {@return a stage that completes after the check's last attempt, with the result or the failure} */
    public CompletionStage<ReconcileResult> completion() {
        return completion.minimalCompletionStage();
    }

    @Override
    public void close() {
        Thread thread = background;
        if (thread != null) {
            thread.interrupt();
        }
    }

    /** Notified of failed attempts. */
    private interface Failures {
        void failed(int attempts, String reason);
    }

    private void tryInBackground(StartUpListener listener) {
        try {
            ReconcileResult result = tryFor(
                    BACKGROUND_TIMEOUT, (attempts, reason) -> notifyListener(() -> listener.failed(attempts, reason)));
            completion.complete(result);
            notifyListener(() -> listener.ended(result));
        } catch (RuntimeException e) {
            completion.completeExceptionally(e);
            notifyListener(() -> listener.gaveUp(e));
        }
    }

    /** {@code result} returns or throws what the attempt did; {@code retryFor} is empty if another attempt would find the same. */
    private record Attempt(Supplier<ReconcileResult> result, Optional<String> retryFor) {}

    private ReconcileResult tryFor(Duration timeout, Failures failures) {
        AtomicInteger attempts = new AtomicInteger();
        return Poller.withBackoff(PAUSE, time)
                .timeout(timeout)
                .until(
                        "topics at start-up",
                        () -> {
                            Attempt made = tryOnce();
                            made.retryFor().ifPresent(reason -> failures.failed(attempts.incrementAndGet(), reason));
                            return made;
                        },
                        made -> made.retryFor().isEmpty())
                .last()
                .result()
                .get();
    }

    private Attempt tryOnce() {
        try {
            ReconcileResult result = attempt.get();
            // Keep the steps that earlier attempts completed, so that the final result lists every change.
            ReconcileResult whole =
                    latest == null || latest.doneOnly().results().isEmpty()
                            ? result
                            : latest.doneOnly().followedBy(result);
            latest = whole;
            return new Attempt(() -> whole, retry.reasonToRetry(result));
        } catch (ClusterObservationException e) {
            boolean unreachable = retry.retriesAfter(e);
            // If this attempt is the last and could not reach the cluster, an earlier result says more than its error.
            Optional<ReconcileResult> earlier = Optional.ofNullable(latest).filter(result -> unreachable);
            return new Attempt(
                    () -> earlier.orElseThrow(() -> e),
                    unreachable ? Optional.of(e.gap().describe()) : Optional.empty());
        }
    }

    private static void notifyListener(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.warn("Ignoring an exception from the start-up listener", e);
        }
    }
}
