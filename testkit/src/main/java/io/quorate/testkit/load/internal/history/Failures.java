// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.history;

import io.quorate.testkit.load.ClientFailure;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the errors of a workload's clients, with one entry per client, operation and exception class. Once there are {@link #MAX_ENTRIES}
 * entries, errors that would need a new entry are dropped.
 *
 * <p>Thread-safe.
 */
public final class Failures {
    private static final int MAX_ENTRIES = 500;

    private final Map<Key, Occurrences> entries = new LinkedHashMap<>();

    public synchronized void add(String client, String operation, Throwable error, long now) {
        Key key = new Key(client, operation, error.getClass().getSimpleName());
        Occurrences before = entries.get(key);
        if (before != null) {
            before.count++;
        } else if (entries.size() < MAX_ENTRIES) {
            entries.put(key, new Occurrences(String.valueOf(error.getMessage()), now));
        }
    }

    public synchronized long count() {
        return entries.values().stream().mapToLong(one -> one.count).sum();
    }

    public synchronized List<ClientFailure> toList(long startedAt) {
        return entries.entrySet().stream()
                .map(entry -> {
                    Key key = entry.getKey();
                    Occurrences one = entry.getValue();
                    Duration after = Duration.ofNanos(Math.max(0, one.first - startedAt));
                    return new ClientFailure(key.client, key.operation, key.error, one.message, one.count, after);
                })
                .toList();
    }

    private record Key(String client, String operation, String error) {}

    private static final class Occurrences {
        private final String message;
        private final long first;
        private long count = 1;

        private Occurrences(String message, long first) {
            this.message = message;
            this.first = first;
        }
    }
}
