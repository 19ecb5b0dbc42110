// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.github.resilience4j.core.IntervalFunction;
import io.quorate.internal.jar.RequiredJar;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.concurrent.TimeUnit;

/**
 * Decides how much a poll may ask of a cluster that has stopped responding. {@link MonitorCycle} asks for permission at the start of each
 * poll, and records the outcome. Without it, every poll of an outage would attempt a full read that may have to time out, and a rejected
 * login would be repeated at every poll.
 *
 * <p>After three failed polls in a row, the breaker opens for a pause of about one poll interval. After the pause, one ping is allowed.
 * Each time that ping fails, the pause doubles, up to six intervals. Any success closes the breaker. The caller can end a pause early; see
 * {@link Permission#ONLY_IF_IT_RESPONDS}.
 */
final class PollCircuitBreaker {
    /** The number of consecutive failed polls that opens the breaker. */
    static final int FAILURES_TO_OPEN = 3;

    private static final int MAX_PAUSE_IN_INTERVALS = 6;

    /** What the current poll may ask of the cluster. */
    enum Permission {
        /** The breaker is closed: read the cluster as usual. */
        EVERYTHING,

        /** A pause has ended: ping the cluster, and read it only if the ping succeeds. */
        ONE_CHEAP_QUESTION,

        /**
         * A pause is running: only test the bootstrap servers, without a client. If one responds, and has not been rejecting the client's
         * settings, go on as for {@link #ONE_CHEAP_QUESTION}.
         */
        ONLY_IF_IT_RESPONDS
    }

    private final CircuitBreaker breaker;

    PollCircuitBreaker(Duration interval, Time time) {
        IntervalFunction pauses = RequiredJar.RESILIENCE4J.call(() -> IntervalFunction.ofExponentialRandomBackoff(
                interval, 2.0, 0.1, interval.multipliedBy(MAX_PAUSE_IN_INTERVALS)));
        CircuitBreakerConfig.Builder config = CircuitBreakerConfig.custom()
                .slidingWindowType(SlidingWindowType.COUNT_BASED)
                .slidingWindowSize(FAILURES_TO_OPEN)
                .minimumNumberOfCalls(FAILURES_TO_OPEN)
                .failureRateThreshold(100)
                .permittedNumberOfCallsInHalfOpenState(1)
                .waitIntervalFunctionInOpenState(pauses);
        this.breaker = CircuitBreaker.of(
                "quorate-health", withMonotonicClock(config, time).build());
    }

    /** Gives the breaker a monotonic clock if possible. Its default clock is the time of day, which may be set back. */
    private static CircuitBreakerConfig.Builder withMonotonicClock(CircuitBreakerConfig.Builder config, Time time) {
        InstantSource monotonic = () -> Instant.EPOCH.plusNanos(time.nanos());
        try {
            return config.clock(monotonic.withZone(ZoneOffset.UTC));
        } catch (NoSuchMethodError _) {
            return config; // resilience4j 2.2, which Spring Cloud for Boot 3.5 brings, has no clock setting
        }
    }

    Permission acquirePermission() {
        if (!breaker.tryAcquirePermission()) {
            return Permission.ONLY_IF_IT_RESPONDS;
        }
        return breaker.getState() == State.HALF_OPEN ? Permission.ONE_CHEAP_QUESTION : Permission.EVERYTHING;
    }

    /** Closes the breaker, and forgets all earlier failures and pauses. */
    void recordSuccess() {
        breaker.reset();
    }

    void recordFailure(Throwable cause) {
        breaker.onError(0, TimeUnit.NANOSECONDS, cause);
    }

    /** Ends a poll that was interrupted. It counts neither as a success nor as a failure. */
    void releasePermission() {
        breaker.releasePermission();
    }
}
