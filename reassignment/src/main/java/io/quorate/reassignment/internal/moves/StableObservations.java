// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.moves;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Confirms that an observation is stable before {@link MoveTracker} acts on it. Each poll may be answered by another broker, whose metadata
 * may lag, so a value counts only once several polls in a row have shown it, for longer than a broker lags. Not thread-safe.
 */
final class StableObservations<K> {
    private static final int MIN_POLLS = 3;

    private final Map<K, Seen> seen = new HashMap<>();

    private record Seen(Object what, int looks, long since) {}

    /** Records the value that a poll has shown for a key, and returns whether it has been the same for enough polls and for {@code lag}. */
    boolean recordAndCheckStable(K key, Object what, long nanos, Duration lag) {
        Seen before = seen.get(key);
        Seen now = before != null && before.what().equals(what)
                ? new Seen(what, before.looks() + 1, before.since())
                : new Seen(what, 1, nanos);
        seen.put(key, now);
        return now.looks() >= MIN_POLLS && nanos - now.since() >= lag.toNanos();
    }

    void forget(K key) {
        seen.remove(key);
    }
}
