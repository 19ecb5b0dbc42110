// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

/**
 * Receives the events from the execution of a {@link io.quorate.reassignment.durability.DurabilityPlan}. Such a plan changes replicas,
 * controllers and {@code min.insync.replicas} so that a cluster survives failures.
 */
@FunctionalInterface
public interface DurabilityListener {
    /**
     * Handles an event. The thread that executes the plan calls this method for one event at a time, so the method should return quickly.
     * Exceptions are logged and ignored.
     *
     * @param event what happened
     */
    void onEvent(DurabilityEvent event);
}
