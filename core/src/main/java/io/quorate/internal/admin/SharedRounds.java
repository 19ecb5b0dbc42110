// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs a read that opens connections of its own to single brokers, one round at a time, so that these connections and their threads do not
 * grow with the callers. As in a {@link CallQueue}, a caller joins only a round that has not begun, so no answer is older than its
 * question. {@link TopicDefaultsReader} and {@code BrokerCertificates} each have one for a connection. Thread-safe.
 */
public final class SharedRounds<K, V> {
    /** The round that has not begun. Guarded by this object, as is the state of a round. */
    private @Nullable Round next;

    private CompletableFuture<?> latestResult = CompletableFuture.completedFuture(Map.of());

    /**
     * Returns the values of a round that includes these keys and perhaps others. There are none if that round does not end within the wait.
     *
     * @param limit how long the round may take; it gets the longest limit of its callers
     * @param read reads the keys of all callers within that limit, on another thread; all callers must pass the same function
     * @param wait how long to wait for the running round and this one together
     */
    public Map<K, V> read(
            Collection<K> keys, Duration limit, BiFunction<Set<K>, Duration, Map<K, V>> read, Duration wait) {
        CompletableFuture<Map<K, V>> result = join(keys, limit, read);
        try {
            return SharedWork.endsWithin(result, wait) ? result.join() : Map.of();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    synchronized CompletableFuture<Map<K, V>> join(
            Collection<K> keys, Duration limit, BiFunction<Set<K>, Duration, Map<K, V>> read) {
        Round round = next == null ? new Round(read) : next;
        next = round;
        latestResult = round.result;
        round.keys.addAll(keys);
        round.limit = Collections.max(List.of(round.limit, limit));
        return round.result;
    }

    private final class Round {
        final Set<K> keys = new LinkedHashSet<>();
        final CompletableFuture<Map<K, V>> result;
        Duration limit = Duration.ZERO;

        Round(BiFunction<Set<K>, Duration, Map<K, V>> read) {
            result = latestResult.handleAsync(
                    (_, _) -> {
                        synchronized (SharedRounds.this) {
                            next = null;
                        }
                        return read.apply(keys, limit);
                    },
                    task -> SharedWork.newDaemonThread(task).start());
        }
    }
}
