// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.poll;

import io.github.resilience4j.core.IntervalFunction;
import io.quorate.error.OperationInterruptedException;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Polls until a condition holds, a limit is reached or the wait is cancelled. Not thread-safe: make one for each wait. */
public final class Poller {
    private final Time time;
    private final Backoff backoff;
    private Duration timeout = ChronoUnit.FOREVER.getDuration();
    private int maxPolls = Integer.MAX_VALUE;
    private int inARow = 1;
    private BooleanSupplier cancelled = () -> false;

    private Poller(Time time, Backoff backoff) {
        this.time = time;
        this.backoff = backoff;
    }

    /** Chooses the pause before the next poll. */
    public interface Backoff {
        Duration after(int polls, Duration elapsed);
    }

    /** Why a wait ended. */
    public enum End {
        MET,
        TIMED_OUT,
        CANCELLED
    }

    /** How a wait ended, with the value of its last poll, which says why. There is none if it was cancelled before the first. */
    public record Result<T>(End end, Optional<T> lastPoll, int metInARow) {
        public boolean isMet() {
            return end == End.MET;
        }

        public T last() {
            return lastPoll.orElseThrow();
        }
    }

    public static Poller every(Duration interval, Time time) {
        return new Poller(time, (polls, elapsed) -> interval);
    }

    /** Pauses for a quarter of the time waited so far, but at least for {@code shortest}. A long wait thus costs few polls. */
    public static Poller slowingFrom(Duration shortest, Time time) {
        return new Poller(time, (_, elapsed) -> Collections.max(List.of(shortest, elapsed.dividedBy(4))));
    }

    public static Poller withBackoff(IntervalFunction intervals, Time time) {
        return new Poller(time, (polls, elapsed) -> Duration.ofMillis(intervals.apply(polls)));
    }

    public static Poller pacedBy(Backoff backoff, Time time) {
        return new Poller(time, backoff);
    }

    /** No pause extends beyond the timeout, and one last poll is made when it expires. */
    public Poller timeout(Duration limit) {
        this.timeout = limit;
        return this;
    }

    public Poller maxPolls(int limit) {
        this.maxPolls = limit;
        return this;
    }

    /** Requires consecutive polls to agree, because any broker may answer and one may lag. */
    public Poller inARow(int polls) {
        this.inARow = polls;
        return this;
    }

    /** Checked before each poll. */
    public Poller cancelWhen(BooleanSupplier condition) {
        this.cancelled = condition;
        return this;
    }

    /** Waits. An exception from {@code poll} ends the wait; so does an interrupt, as in {@link #pause}. */
    public <T> Result<T> until(String what, Supplier<T> poll, Predicate<T> condition) {
        long start = time.nanos();
        Optional<T> last = Optional.empty();
        int met = 0;
        for (int polls = 1; !cancelled.getAsBoolean(); polls++) {
            last = Optional.of(poll.get());
            met = condition.test(last.get()) ? met + 1 : 0;
            if (met >= inARow) {
                return new Result<>(End.MET, last, met);
            }
            Duration elapsed = Duration.ofNanos(time.nanos() - start);
            if (polls >= maxPolls || elapsed.compareTo(timeout) >= 0) {
                return new Result<>(End.TIMED_OUT, last, met);
            }
            pause(time, Collections.min(List.of(backoff.after(polls, elapsed), timeout.minus(elapsed))), what);
        }
        return new Result<>(End.CANCELLED, last, met);
    }

    /**
     * Pauses once, for example between two samples.
     *
     * @throws OperationInterruptedException if the thread is interrupted; its flag stays set
     */
    public static void pause(Time time, Duration duration, String what) {
        try {
            time.sleep(duration);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException(what);
        }
    }
}
