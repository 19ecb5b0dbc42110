// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import java.time.Duration;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.assertj.core.api.AbstractAssert;

/**
 * Assertions that poll a cluster until they pass, for up to 30 seconds by default.
 *
 * @param <S> the type of the assertions
 */
public abstract class AwaitingAssert<S extends AwaitingAssert<S>> extends AbstractAssert<S, Admin> {
    private AssertionPoller poller;

    AwaitingAssert(Admin actual, AssertionPoller poller, Class<S> type) {
        super(actual, type);
        this.poller = poller;
    }

    /**
     * Sets the timeout of each subsequent assertion.
     *
     * @param atMost the timeout, 30 seconds by default. With a timeout of zero, the cluster is polled only once
     * @return this
     * @throws IllegalArgumentException if the timeout is negative
     */
    public S within(Duration atMost) {
        poller = poller.within(atMost);
        return myself;
    }

    AssertionPoller poller() {
        return poller;
    }

    /** Polls until the condition holds, or fails with the last observation. */
    <T> S await(
            String expected, AssertionPoller.Observation<T> observation, Predicate<T> fits, Function<T, String> text) {
        isNotNull();
        poller.pollUntil(observation, fits, text)
                .ifPresent(failure -> failWithMessage("%s", "Expected " + expected + failure));
        return myself;
    }
}
