// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.LoginWait;
import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.RunControl;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Requests to pause, abort, detach or approve a run. Any thread may make them; the run acts on them at its safe points. */
public final class RunSignals {
    final AtomicBoolean hasLoggedIn = new AtomicBoolean();
    private final LoginWait logins;
    private final Time time;
    private final Duration poll;
    private volatile boolean paused;
    private volatile boolean aborted;
    private volatile boolean detached;
    private volatile boolean approved;
    private volatile boolean deferred;

    public RunSignals(Time time, Duration poll) {
        this.time = time;
        this.logins = new LoginWait(time);
        this.poll = poll;
    }

    Time time() {
        return time;
    }

    public LoginWait logins() {
        return logins;
    }

    public void pause() {
        paused = true;
    }

    public void resume() {
        paused = false;
    }

    public void abort() {
        aborted = true;
        if (!deferred) {
            logins.end();
        }
    }

    public void detach() {
        detached = true;
        logins.end();
    }

    public void approve() {
        approved = true;
    }

    public boolean isAborted() {
        return aborted;
    }

    /** How a run ends whose wait for a login was in vain, or was cut short. */
    public Outcome withoutLogin() {
        return detached ? Outcome.DETACHED : aborted && !deferred ? Outcome.ABORTED : Outcome.BLOCKED;
    }

    public boolean isPaused() {
        return paused;
    }

    /** Suspends the safe points while the cluster has no working controller. Detaching still takes effect at once. */
    public void deferAbortAndPause() {
        deferred = true;
    }

    /** A request that was made meanwhile takes effect at the next safe point. */
    public void allowAbortAndPause() {
        deferred = false;
    }

    /** Every node is up here: this is where a run pauses and aborts. */
    public void safePoint(ProgressTracker tracker) {
        throwIfDetached();
        if (deferred) {
            return;
        }
        if (paused && !aborted) {
            tracker.control(RunControl.PAUSED, "resume() to be called");
            awaitSignal(() -> !paused || aborted);
            tracker.control(RunControl.RUNNING, "");
        }
        if (aborted) {
            throw new RunStoppedException(Outcome.ABORTED, "The run was aborted. No node is down because of it.");
        }
        logins.givenUp().ifPresent(why -> {
            throw new RunStoppedException(Outcome.BLOCKED, List.of(why, RunStoppedException.remedy(why)));
        });
    }

    /** Waits for the approval; every node is up here. */
    public void awaitApproval(ProgressTracker tracker, String of) {
        tracker.control(RunControl.AWAITING_APPROVAL, "approval of " + of);
        awaitSignal(() -> approved || aborted);
        if (!approved) {
            throw new RunStoppedException(
                    Outcome.ABORTED, "The run was aborted while waiting for approval of " + of + ".");
        }
        approved = false;
        tracker.control(RunControl.RUNNING, "");
    }

    /** Throws if the run is detached, wherever it is. */
    void throwIfDetached() {
        if (detached) {
            throw new RunStoppedException(
                    Outcome.DETACHED,
                    "This process detached from the run. Nodes may be down:"
                            + " start the same plan again as soon as possible.");
        }
    }

    /** A poller whose pauses end the run if it is detached. */
    public Poller poller(Poller.Backoff backoff) {
        return Poller.pacedBy(backoff, new Time() {
            @Override
            public Instant now() {
                return time.now();
            }

            @Override
            public long nanos() {
                return time.nanos();
            }

            @Override
            public void sleep(Duration duration) {
                waitFor(duration);
            }
        });
    }

    private void awaitSignal(BooleanSupplier signal) {
        poller((polls, elapsed) -> poll).until("a signal", signal::getAsBoolean, given -> given);
    }

    public void waitFor(Duration duration) {
        throwIfDetached();
        try {
            // In slices, because close() waits for the run, and a cool-down may last minutes.
            Poller.every(Duration.ofSeconds(1), time).timeout(duration).until("an upgrade", () -> detached, is -> is);
        } catch (OperationInterruptedException e) {
            // The thread is the run's own, so this is the end of the process.

            detach();
        }
        throwIfDetached();
    }
}
