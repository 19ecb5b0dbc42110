// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.assertion;

import java.time.Duration;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.assertj.core.api.AbstractAssert;

/**
 * Assertions that poll a cluster until they pass, for up to 30 seconds by default.
 *
 * <p>A node that is {@linkplain io.quorate.testkit.cluster.TestCluster#stoppedOrPausedNodes() stopped or paused} never counts as online, as
 * a leader or as in sync, even while Kafka still reports it so. An assertion that it is offline, or has left an ISR, waits until Kafka has
 * noticed.
 *
 * @param <S> the type of the assertions
 */
public abstract class AwaitingAssert<S extends AwaitingAssert<S>> extends AbstractAssert<S, Admin> {
    private final Supplier<Set<Integer>> stoppedOrPaused;
    private AssertionPoller poller;

    AwaitingAssert(Admin actual, AssertionPoller poller, Supplier<Set<Integer>> stoppedOrPaused, Class<S> type) {
        super(actual, type);
        this.stoppedOrPaused = stoppedOrPaused;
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

    Supplier<Set<Integer>> stoppedOrPaused() {
        return stoppedOrPaused;
    }

    /** Polls until the condition holds, or fails with the last observation. */
    <T> S await(
            String expected, AssertionPoller.Observation<T> observation, Predicate<T> fits, Function<T, String> text) {
        isNotNull();
        poller.pollUntil(observation, fits, text)
                .ifPresent(failure -> failWithMessage("%s", "Expected " + expected + failure));
        return myself;
    }

    /** Polls until a condition holds that also depends on which nodes are down. Those are read after each observation. */
    <T> S awaitWithDownNodes(
            String expected,
            AssertionPoller.Observation<T> observation,
            BiPredicate<T, DownNodes> fits,
            BiFunction<T, DownNodes, String> text) {
        return await(
                expected,
                () -> new Poll<>(observation.observe(), new DownNodes(stoppedOrPaused.get())),
                poll -> fits.test(poll.seen(), poll.down()),
                poll -> text.apply(poll.seen(), poll.down()) + poll.down().explanation());
    }

    private record Poll<T>(T seen, DownNodes down) {}
}
