// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

/** Receives the events from the execution of a {@link io.quorate.reassignment.durability.DurabilityPlan}. */
@FunctionalInterface
public interface DurabilityListener {
    /**
     * Handles an event. Called sequentially on the run's thread, so it should return quickly. Exceptions are logged and ignored.
     *
     * @param event what happened
     */
    void onEvent(DurabilityEvent event);
}
