// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonTree;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.journal.RecordedRun;
import io.quorate.reassignment.throttle.DataRate;
import io.quorate.reassignment.throttle.TimeWindow;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * When, how fast and how much at a time a run may copy. The journal keeps it for the process that resumes the run. Used by {@code ReassignmentExecutor} and
 * {@link ThrottleKeeper}.
 *
 * @param lowest the lowest throttle that is accepted, and the default outside the window
 * @param limits how much is copied at a time
 */
public record RunRates(
        Optional<DataRate> throttle, Optional<TimeWindow> window, DataRate lowest, RunLimits.Choice limits) {
    /** The field of the stored plan that has the rates with which the run began. */
    public static final String FIELD = "rates";

    /** Returns the last rates of a run; empty if a release that did not store them began it. */
    public static Optional<RunRates> of(RecordedRun run) {
        return run.changedRates()
                .or(() -> run.storedPlan()
                        .flatMap(plan -> StoredPlanJson.read(
                                plan, json -> json.get(FIELD).mapIfPresent(JsonTree::text))))
                .map(text -> StoredPlanJson.read(
                        text,
                        json -> new RunRates(
                                json.get("throttle").mapIfPresent(RunRates::readRate),
                                json.get("window").mapIfPresent(RunRates::readWindow),
                                readRate(json.get("lowest")),
                                json.get("limits")
                                        .mapIfPresent(RunLimits::read)
                                        .map(RunLimits.Choice::of)
                                        .orElse(RunLimits.Choice.NONE))));
    }

    private static DataRate readRate(JsonTree json) {
        return DataRate.ofBytesPerSecond(json.number());
    }

    private static TimeWindow readWindow(JsonTree json) {
        return TimeWindow.daily(
                        json.get("start").parse(LocalTime::parse, "a time"),
                        json.get("end").parse(LocalTime::parse, "a time"),
                        json.get("zone").parse(ZoneId::of, "a time zone"))
                .throttleOutside(readRate(json.get("throttleOutside")));
    }

    public String toJson() {
        return JsonWriter.line(JsonObject.of("lowest", lowest.bytesPerSecond())
                .put("throttle", throttle.map(DataRate::bytesPerSecond))
                .put("limits", limitsUnlessDefault().map(RunLimits::toJson))
                .put(
                        "window",
                        window.map(hours -> JsonObject.of("start", hours.start().toString())
                                .put("end", hours.end().toString())
                                .put("zone", hours.zone().getId())
                                .put(
                                        "throttleOutside",
                                        hours.rateOutside().orElse(lowest).bytesPerSecond()))));
    }

    private Optional<RunLimits> limitsUnlessDefault() {
        return Optional.of(limits.limits()).filter(chosen -> !chosen.equals(RunLimits.DEFAULTS));
    }

    /**
     * Takes the throttle, the window and the limits from the earlier process if they are not set here. Of the two minimum rates, the lower one applies.
     */
    public RunRates orElse(RunRates earlier) {
        return new RunRates(
                throttle.or(earlier::throttle),
                // Set the default rate outside the window now, because the merged minimum may be lower.
                window.map(hours -> hours.throttleOutside(hours.rateOutside().orElse(lowest)))
                        .or(earlier::window),
                Collections.min(List.of(lowest, earlier.lowest)),
                limits.orElse(earlier.limits));
    }

    /** Describes what the earlier process had set, and this one has not. */
    Optional<String> dropped(RunRates earlier) {
        List<String> dropped = new ArrayList<>();
        earlier.throttle.filter(_ -> throttle.isEmpty()).ifPresent(rate -> dropped.add("its throttle of " + rate));
        earlier.window.filter(_ -> window.isEmpty()).ifPresent(hours -> dropped.add("its time window " + hours));
        if (!limits.orElse(earlier.limits).limits().equals(limits.limits())) {
            dropped.add("its limits");
        }
        return dropped.isEmpty()
                ? Optional.empty()
                : Optional.of("The run was started again without " + Text.and(dropped)
                        + ". To keep a run's settings, call resume().");
    }

    RunRates withThrottle(DataRate rate) {
        return new RunRates(Optional.of(rate), window, lowest, limits);
    }
}
