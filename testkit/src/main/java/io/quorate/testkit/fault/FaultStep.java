// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import java.time.Duration;

/**
 * One fault of a {@link FaultSchedule}, which is a timed sequence of faults to inject into a test cluster.
 *
 * @param begin when the fault is injected, relative to the start of the schedule
 * @param lasts how long until it is undone
 * @param kind the kind of fault
 * @param nodeId the target node
 */
public record FaultStep(Duration begin, Duration lasts, FaultKind kind, int nodeId) {
    Duration end() {
        return begin.plus(lasts);
    }

    /** {@return a one-line description of the step} */
    public String describe() {
        return "at " + begin.toMillis() + " ms, for " + lasts.toMillis() + " ms: " + kind + " node " + nodeId;
    }
}
