// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the events and the snapshot of each poll to a monitor's listeners, in the order in which they were added. {@link HealthMonitor}
 * calls it after each poll. Whatever a listener throws is caught, so that it stops neither the monitor nor the other listeners. Every
 * failure is counted, but only the first of each listener is logged. Any thread may add and remove listeners.
 */
final class Listeners {
    private static final Logger LOGGER = LoggerFactory.getLogger(Listeners.class);

    private final List<HealthListener> listeners = new CopyOnWriteArrayList<>();
    private final Set<HealthListener> listenersWithLoggedFailure = ConcurrentHashMap.newKeySet();
    private long failureCount;

    void add(HealthListener listener) {
        listeners.add(Objects.requireNonNull(listener, "listener"));
    }

    Listeners copy() {
        Listeners copy = new Listeners();
        copy.listeners.addAll(listeners);
        return copy;
    }

    void remove(HealthListener listener) {
        listeners.remove(listener);
        listenersWithLoggedFailure.remove(listener);
    }

    /** Gives each listener all events and then the snapshot. Only the monitor's thread calls this method. */
    void deliver(List<HealthEvent> events, HealthSnapshot snapshot) {
        for (HealthListener listener : listeners) {
            for (HealthEvent event : events) {
                callAndCatch(listener, event.describe(), () -> listener.onEvent(event));
            }
            callAndCatch(listener, "snapshot", () -> listener.onSnapshot(snapshot));
        }
    }

    long failureCount() {
        return failureCount;
    }

    private void callAndCatch(HealthListener listener, String description, Runnable call) {
        try {
            call.run();
        } catch (Throwable e) {
            // Catches Throwable, because Kotlin and other languages throw checked exceptions without declaring them.
            failureCount++;
            if (listenersWithLoggedFailure.add(listener)) {
                LOGGER.warn(
                        "A health listener failed; its further failures are counted but not logged (event: {})",
                        description,
                        e);
            }
        }
    }
}
