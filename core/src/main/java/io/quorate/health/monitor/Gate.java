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
 * A circuit breaker around the cluster: after a few looks that nobody answered, it is asked seldom, and then first with one
 * cheap question. A pause ends as soon as a bootstrap server responds, unless it has rejected the settings.
 */
final class Gate {
    /** So many looks in a row without an answer. */
    static final int PATIENCE = 3;

    /** The longest time without a question, in intervals. */
    private static final int LONGEST = 6;

    /** What may be asked now. */
    enum Permission {
        EVERYTHING,
        ONE_CHEAP_QUESTION,
        ONLY_IF_IT_RESPONDS
    }

    private final CircuitBreaker breaker;

    Gate(Duration interval, Time time) {
        IntervalFunction pauses = RequiredJar.RESILIENCE4J.call(
                () -> IntervalFunction.ofExponentialRandomBackoff(interval, 2.0, 0.1, interval.multipliedBy(LONGEST)));
        CircuitBreakerConfig.Builder config = CircuitBreakerConfig.custom()
                .slidingWindowType(SlidingWindowType.COUNT_BASED)
                .slidingWindowSize(PATIENCE)
                .minimumNumberOfCalls(PATIENCE)
                .failureRateThreshold(100)
                .permittedNumberOfCallsInHalfOpenState(1)
                .waitIntervalFunctionInOpenState(pauses);
        this.breaker =
                CircuitBreaker.of("quorate-health", withClock(config, time).build());
    }

    /** The breaker's default clock is the time of day, which may be set back. */
    private static CircuitBreakerConfig.Builder withClock(CircuitBreakerConfig.Builder config, Time time) {
        InstantSource monotonic = () -> Instant.EPOCH.plusNanos(time.nanos());
        try {
            return config.clock(monotonic.withZone(ZoneOffset.UTC));
        } catch (NoSuchMethodError e) {
            return config; // resilience4j 2.2, which Spring Cloud for Boot 3.5 brings
        }
    }

    Permission ask() {
        if (!breaker.tryAcquirePermission()) {
            return Permission.ONLY_IF_IT_RESPONDS;
        }
        return breaker.getState() == State.HALF_OPEN ? Permission.ONE_CHEAP_QUESTION : Permission.EVERYTHING;
    }

    void answered() {
        breaker.reset();
    }

    void silent(Throwable why) {
        breaker.onError(0, TimeUnit.NANOSECONDS, why);
    }

    /** Neither good nor bad: the question was given up. */
    void givenUp() {
        breaker.releasePermission();
    }
}
