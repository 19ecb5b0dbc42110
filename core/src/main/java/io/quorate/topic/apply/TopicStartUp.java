// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.github.resilience4j.core.IntervalFunction;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.internal.poll.Poller;
import io.quorate.observe.ClusterObservationException;
import io.quorate.time.Time;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicPolicy;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The check of topics when an application starts: finished, or still going on in the background.
 *
 * <p>Thread-safe. Closing it ends the attempts in the background; what was changed stays changed.
 */
public final class TopicStartUp implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicStartUp.class);
    private static final Duration LONGEST = Duration.ofDays(1);
    /** From 200 ms to 10 s, as clients reconnect in our presets, and half of it more or less at random. */
    private static final IntervalFunction PAUSE =
            IntervalFunction.ofExponentialRandomBackoff(Duration.ofMillis(200), 2.0, 0.5, Duration.ofSeconds(10));

    /** A plan may be stale because one of its two looks met a broker that lags: another attempt plans again. */
    private static final Set<StepResult.Outcome> PASSING =
            Set.of(StepResult.Outcome.UNREACHABLE, StepResult.Outcome.NOT_USABLE_YET, StepResult.Outcome.REFUSED_STALE);

    private final Supplier<ReconcileResult> attempt;
    private final Mode mode;
    private final Time time;
    private final CompletableFuture<ReconcileResult> completion = new CompletableFuture<>();
    private @Nullable Thread background;

    private TopicStartUp(Supplier<ReconcileResult> attempt, Mode mode, Time time) {
        this.attempt = attempt;
        this.mode = mode;
        this.time = time;
    }

    static TopicStartUp start(Supplier<ReconcileResult> attempt, Mode mode, StartUpPolicy policy, Time time) {
        TopicStartUp startUp = new TopicStartUp(attempt, mode, time);
        if (policy instanceof StartUpPolicy.ContinueAndRetry retry) {
            Thread thread = new Thread(() -> startUp.tryInBackground(retry.listener()), "quorate-topics-at-start");
            thread.setDaemon(true);
            startUp.background = thread;
            thread.start();
        } else if (policy instanceof StartUpPolicy.WaitUpTo wait) {
            startUp.completion.complete(startUp.tryFor(wait.timeout(), (attempts, reason) -> {}));
        } else {
            startUp.completion.complete(attempt.get());
        }
        return startUp;
    }

    /**
     * Returns the result, if there is one yet.
     *
     * @return what was found, done and left; empty while it is still being tried, and if it was given up
     */
    public Optional<ReconcileResult> result() {
        return completion.isDone() && !completion.isCompletedExceptionally()
                ? Optional.of(completion.join())
                : Optional.empty();
    }

    /**
     * Returns what completes when there will be no further attempt.
     *
     * @return the result, or why it was given up
     */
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

    /** Told of attempts that failed. */
    private interface Failures {
        void failed(int attempts, String reason);
    }

    private void tryInBackground(StartUpListener listener) {
        try {
            ReconcileResult result =
                    tryFor(LONGEST, (attempts, reason) -> tell(() -> listener.failed(attempts, reason)));
            completion.complete(result);
            tell(() -> listener.ended(result));
        } catch (RuntimeException e) {
            completion.completeExceptionally(e);
            tell(() -> listener.gaveUp(e));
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
            return new Attempt(() -> result, mayPass(result));
        } catch (ClusterObservationException e) {
            return new Attempt(
                    () -> {
                        throw e;
                    },
                    Optional.of(e.gap())
                            .filter(gap -> gap.kind() == Gap.Kind.UNREACHABLE)
                            .map(Gap::describe));
        }
    }

    /** What of a result may be gone by itself soon; nothing if another attempt would find the same. */
    private Optional<String> mayPass(ReconcileResult result) {
        Optional<String> unreached = result.results().stream()
                .filter(step -> PASSING.contains(step.outcome()))
                .map(StepResult::describe)
                .findFirst();
        return unreached.or(() -> result.after().violations().stream()
                .filter(drift -> mayPass(drift, result.after().state()))
                .map(drift -> drift.topic() + ": " + drift.describe())
                .findFirst());
    }

    private boolean mayPass(TopicDrift drift, ClusterState state) {
        if (drift instanceof TopicDrift.NotReadable unread) {
            return unread.gap().kind() == Gap.Kind.UNREACHABLE || unread.gap().kind() == Gap.Kind.VANISHED;
        }
        // Who only validates relies on somebody else to create.
        return drift instanceof TopicDrift.Missing missing
                && (mode == Mode.VALIDATE || needsMoreBrokers(missing.policy(), state));
    }

    /** Brokers refuse to create a topic with more replicas than there are brokers; when all start at once, some come later. */
    private static boolean needsMoreBrokers(TopicPolicy policy, ClusterState state) {
        return policy.replicationFactor().orElse(0) > state.onlineBrokers().size();
    }

    private static void tell(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.warn("A listener of topics at start-up failed; that changes nothing", e);
        }
    }
}
