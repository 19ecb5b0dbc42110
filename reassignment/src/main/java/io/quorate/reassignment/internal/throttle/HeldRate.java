// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.throttle;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;

/**
 * One throttle rate of a broker: for sending, for receiving, or for copying between its log dirs. While the config is owed, a value counts as the
 * lease's own if it equals any rate that the plan has journaled. Before the first write and after the restore, any value is somebody else's.
 */
final class HeldRate extends HeldConfig {
    private final Rates rates;
    private boolean needed;
    private boolean wasRestored;

    /** The rates that a plan has ever set, shared by all brokers. */
    static final class Rates {
        private final Set<Long> ever = new HashSet<>();
        private long current;
        private boolean mayOutlastRestore;

        Rates(long bytesPerSecond) {
            this.current = bytesPerSecond;
        }

        /** Returns the current rate. */
        long bytesPerSecond() {
            return current;
        }

        void change(long bytesPerSecond) {
            current = bytesPerSecond;
        }

        /** Tells whether the journal does not know the rate yet. */
        boolean isNew() {
            return !ever.contains(current);
        }

        void markJournalled(long bytesPerSecond) {
            ever.add(bytesPerSecond);
        }

        void noteUnconfirmedWrite() {
            mayOutlastRestore = true;
        }

        boolean isOurs(String value) {
            return ever.stream().anyMatch(rate -> value.equals(String.valueOf(rate)));
        }
    }

    HeldRate(ConfigResource broker, String key, Optional<String> baseValue, Rates rates) {
        super(broker, key, baseValue);
        this.rates = rates;
    }

    @Override
    Optional<String> baseValueIn(Optional<String> before, Optional<String> current) {
        // The lease's own rate hides the base value, so the previous one stands. Anything else is the new base value.
        boolean mayShowOwnRate = isOwed() || (wasRestored && rates.mayOutlastRestore);
        return mayShowOwnRate && current.filter(rates::isOurs).isPresent() ? before : current;
    }

    /** Marks the rate as needed for a copy. It then stays set until the lease restores it. */
    void markNeeded() {
        needed = true;
    }

    @Override
    void markRestored() {
        super.markRestored();
        needed = false;
        wasRestored = true;
    }

    @Override
    Optional<String> wanted() {
        if (!needed && !isOwed()) {
            return baseValue();
        }
        return Optional.of(String.valueOf(rates.bytesPerSecond()));
    }
}
