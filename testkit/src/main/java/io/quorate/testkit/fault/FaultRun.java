// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import java.time.Duration;
import java.util.List;

/**
 * The result of running a fault schedule, which is a reproducible series of random faults such as crashes. Each step injects one fault.
 *
 * @param seed the seed that reproduces the schedule
 * @param took the time from the start of the run until the cluster's final recovery
 * @param steps the executed steps, ordered by start time
 */
public record FaultRun(long seed, Duration took, List<Done> steps) {
    /** Copies the steps. */
    public FaultRun {
        steps = List.copyOf(steps);
    }

    /**
     * An executed step.
     *
     * @param step the planned step
     * @param begun when the fault was injected, relative to the start of the run
     * @param undone when the fault was undone, relative to the start of the run
     */
    public record Done(FaultStep step, Duration begun, Duration undone) {}
}
