// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

/**
 * Receives the events (detected changes) and snapshots (poll results) of a {@link HealthMonitor}. They are delivered in order on the
 * monitor's polling thread, so a slow listener delays the next poll. An exception from a listener is logged once and otherwise ignored.
 */
@FunctionalInterface
public interface HealthListener {
    /**
     * Called when a change in the cluster is detected.
     *
     * @param event the change
     */
    void onEvent(HealthEvent event);

    /**
     * Called for each poll, after its events have been delivered and {@link HealthMonitor#latest} has been updated.
     *
     * @param snapshot the result of the poll
     */
    default void onSnapshot(HealthSnapshot snapshot) {}
}
