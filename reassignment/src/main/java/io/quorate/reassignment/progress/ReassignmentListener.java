// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

/** Receives the events of a run that moves replicas. */
@FunctionalInterface
public interface ReassignmentListener {
    /**
     * Handles an event. Called sequentially on the run's thread, so it should return quickly. Exceptions are logged and ignored.
     *
     * @param event what happened
     */
    void onEvent(ReassignmentEvent event);
}
