// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaFuture;

/** Polls until a condition holds or the timeout expires, and reports the last observation. */
record AssertionPoller(Time time, Duration atMost) {
    private static final Duration PAUSE = Duration.ofMillis(50);
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    static AssertionPoller byDefault() {
        return new AssertionPoller(Time.system(), Duration.ofSeconds(30));
    }

    AssertionPoller within(Duration other) {
        if (other.isNegative()) {
            throw new IllegalArgumentException("The timeout of an assertion must not be negative, found " + other);
        }
        return new AssertionPoller(time, other);
    }

    /**
     * Polls until the condition holds, and then returns empty. After a timeout or an interrupt, returns the end of the failure message,
     * which after a timeout describes the last observation. A request that fails or times out counts as a poll in which the condition did
     * not hold.
     */
    <T> Optional<String> pollUntil(Observation<T> observation, Predicate<T> condition, Function<T, String> text) {
        long began = time.nanos();
        int polls = 0;
        while (true) {
            polls++;
            String last;
            try {
                T observed = observation.observe();
                if (condition.test(observed)) {
                    return Optional.empty();
                }
                last = text.apply(observed);
            } catch (ExecutionException e) {
                last = "an error: " + e.getCause();
            } catch (TimeoutException e) {
                last = "no response within " + REQUEST_TIMEOUT.toSeconds() + " s";
            } catch (InterruptedException e) {
                return interrupted();
            }
            long waited = time.nanos() - began;
            if (waited >= atMost.toNanos()) {
                return Optional.of(String.format(
                        Locale.ROOT,
                        "%nbut after %.1f s (%s) found%n  %s",
                        waited / 1e9,
                        Texts.count(polls, "poll"),
                        last));
            }
            try {
                time.sleep(PAUSE);
            } catch (InterruptedException e) {
                return interrupted();
            }
        }
    }

    private static Optional<String> interrupted() {
        Thread.currentThread().interrupt();
        return Optional.of("\nbut the thread was interrupted while waiting");
    }

    static <T> T get(KafkaFuture<T> future) throws ExecutionException, InterruptedException, TimeoutException {
        return future.get(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** One poll of the cluster. */
    @FunctionalInterface
    interface Observation<T> {
        T observe() throws ExecutionException, InterruptedException, TimeoutException;
    }
}
