// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Sends a read a second time if its response is late, and takes whichever response arrives first. It is for reads that any broker can
 * answer. {@code Admin} assigns those to an idle broker, so the second request avoids the broker that holds the first.
 *
 * <p>The losing request is left to finish. If it timed out, the client would close its connection, and the next request for the slow broker
 * would have to wait for a new one. A {@linkplain CallQueue#isBusy busy} client gets no second request, which would only lengthen its
 * queue.
 */
final class HedgedRead {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private HedgedRead() {}

    /**
     * Returns the second read if it gets its responses while the first is pending. Otherwise it returns the first, at the latest when
     * {@code end} has passed, so that a read without any response fails and is retried like every other.
     *
     * @param send starts the read; it is called once or twice
     */
    static <K, V> Replies<K, V> firstAnswered(Supplier<Replies<K, V>> send, Duration delay, Deadline end) {
        Replies<K, V> first = send.get();
        await(() -> !first.isPending(), end.cap(delay));
        if (!first.isPending() || end.hasPassed() || first.isClientBusy()) {
            return first;
        }
        Replies<K, V> second = send.get();
        await(() -> !first.isPending() || second.isAnswered(), end.timeLeft());
        return !first.isAnswered() && second.isAnswered() ? second : first;
    }

    private static void await(BooleanSupplier condition, Duration limit) {
        var _ = Poller.every(POLL_INTERVAL, Time.system())
                .timeout(limit)
                .until("the response of a broker", condition::getAsBoolean, met -> met);
    }
}
