// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

/** Receives the events of a run that makes a cluster durable. */
@FunctionalInterface
public interface DurabilityListener {
    /**
     * Handles an event. Called sequentially on the run's thread, so it should return quickly. Exceptions are logged and ignored.
     *
     * @param event what happened
     */
    void onEvent(DurabilityEvent event);
}
