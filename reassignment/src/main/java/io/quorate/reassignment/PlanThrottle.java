// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.TimeWindow;
import java.util.Optional;

/** The throttle and the time window of a {@link Reassignments}, for the text of its plans. */
record PlanThrottle(Optional<DataRate> rate, Optional<TimeWindow> window) {
    static final PlanThrottle NONE = new PlanThrottle(Optional.empty(), Optional.empty());

    PlanThrottle withRate(DataRate other) {
        return new PlanThrottle(Optional.of(other), window);
    }

    PlanThrottle withWindow(TimeWindow other) {
        return new PlanThrottle(rate, Optional.of(other));
    }

    /** Empty if neither is set. That does not show an unthrottled run, because callers often set the throttle only for the start. */
    Optional<String> describe() {
        Optional<String> always = rate.map(limit -> "The throttle is set to " + limit + " for each broker.");
        return window.map(hours -> always.map(text -> text + " ").orElse("") + "Outside " + hours
                        + ", no move starts, and running copies slow down"
                        + hours.rateOutside()
                                .map(limit -> " to at most " + limit)
                                .orElse("") + ".")
                .or(() -> always);
    }
}
