// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.throttle;

import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Objects;
import java.util.Optional;

/**
 * The hours of each day in which replicas may move. Outside these hours, no move starts, and running copies are throttled. They are not
 * paused, because Kafka cannot suspend a copy without discarding the copied data.
 *
 * <p>The window is open whenever the local time in its time zone is between its start and its end. A window that spans a change of daylight
 * saving time is therefore an hour shorter or longer. Immutable.
 *
 * <p>Even urgent moves wait for the window to open, for example a move that replaces a replica on a failed broker. Leader elections also
 * wait, as do the steps of a {@link io.quorate.reassignment.durability.DurabilityPlan} (a plan that changes replication settings). This
 * wait does not count towards the {@linkplain io.quorate.reassignment.execute.ReassignmentExecutor.Builder#stallTimeout stall timeout}.
 *
 * <p>Running copies are throttled outside the window even if the reassignment has no throttle of its own. A window therefore needs the same
 * ACLs as a throttled move. If an existing follower of a moving partition falls out of sync, the window's throttle also applies to that
 * follower. Once the running copies have finished, the throttle is removed until the window opens.
 *
 * <p>If the process that runs the reassignment crashes, the brokers keep the last throttle rate until you resume the reassignment.
 * {@link io.quorate.reassignment.Reassignments#resume()} uses the same window.
 *
 * <p>To let a running reassignment or its rollback proceed while the window is closed, first call {@code ReassignmentExecution.close()}.
 * Then start the same plan again without a window. Use the same journal (the store of the reassignment's progress).
 */
public final class TimeWindow {
    private final LocalTime start;
    private final LocalTime end;
    private final ZoneId zone;
    private final Optional<DataRate> rateOutside;

    private TimeWindow(LocalTime start, LocalTime end, ZoneId zone, Optional<DataRate> rateOutside) {
        this.start = Objects.requireNonNull(start, "start");
        this.end = Objects.requireNonNull(end, "end");
        this.zone = Objects.requireNonNull(zone, "zone");
        this.rateOutside = rateOutside;
    }

    /**
     * Returns a window that opens every day.
     *
     * @param start the time at which the window opens, inclusive
     * @param end the time at which the window closes, exclusive. If it is before {@code start}, the window closes on the next day
     * @param zone the time zone of the start and end times
     * @return the window
     * @throws IllegalArgumentException if the times are equal
     */
    public static TimeWindow daily(LocalTime start, LocalTime end, ZoneId zone) {
        if (start.equals(end)) {
            throw new IllegalArgumentException("Invalid time window: it starts and ends at " + start
                    + ". To move replicas all day, set no window.");
        }
        return new TimeWindow(start, end, zone, Optional.empty());
    }

    /**
     * Sets the throttle of the copies that are still running when the window closes. The default is the
     * {@linkplain io.quorate.reassignment.execute.ReassignmentExecutor.Builder#lowestThrottle executor's lowest throttle}, which is 1 MB/s
     * unless you change it. If the reassignment's own throttle is lower, that throttle applies.
     *
     * @param rate how much each broker may send and receive. If this rate is below a partition's write rate multiplied by the replication
     *     factor, the copy of that partition falls behind, because traffic to in-sync followers also uses up the leader's throttle
     * @return a window with the same hours and this rate
     */
    public TimeWindow throttleOutside(DataRate rate) {
        return new TimeWindow(start, end, zone, Optional.of(rate));
    }

    /** {@return the time at which the window opens, inclusive} */
    public LocalTime start() {
        return start;
    }

    /** {@return the time at which the window closes, exclusive} */
    public LocalTime end() {
        return end;
    }

    /** {@return the time zone of the start and end times} */
    public ZoneId zone() {
        return zone;
    }

    /** {@return the throttle outside the window; empty if the executor's lowest throttle applies} */
    public Optional<DataRate> rateOutside() {
        return rateOutside;
    }

    /**
     * {@return whether the window is open at an instant}
     *
     * @param instant the instant
     */
    public boolean contains(Instant instant) {
        LocalTime time = LocalTime.ofInstant(instant, zone);
        boolean started = !time.isBefore(start);
        return start.isBefore(end) ? started && time.isBefore(end) : started || time.isBefore(end);
    }

    @Override
    public String toString() {
        return start + "-" + end + " " + zone;
    }
}
