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
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Carries the operator's requests to pause, abort, detach or approve from any thread to the run. There is one instance for each call.
 *
 * <p>A pause or an abort takes effect only at a <i>safe point</i> ({@link #pauseOrEndIfRequested}), where the run keeps no node down. Acting at once
 * could leave a node stopped. Detaching, in contrast, also ends the next sleep in the middle of a restart: the run ends as if its process
 * had been killed, and a repeated call continues it.
 *
 * <p>The class also holds the run's {@link LoginWait}, which an abort or a detach cuts short.
 */
public final class RunSignals {
    /** Whether the gateway has returned a state of the cluster in this call. The run waits only for a login that has worked before. */
    final AtomicBoolean hasLoggedIn = new AtomicBoolean();

    private final Approvals approvals = new Approvals();
    private final LoginWait loginWait;
    private final Time time;
    private final Duration signalPollInterval;
    private volatile boolean paused;
    private volatile boolean aborted;
    private volatile boolean detached;
    private volatile boolean abortAndPauseDeferred;

    public RunSignals(Time time, Duration signalPollInterval) {
        this.time = time;
        this.loginWait = new LoginWait(time);
        this.signalPollInterval = signalPollInterval;
    }

    Time time() {
        return time;
    }

    public LoginWait loginWait() {
        return loginWait;
    }

    public void pause() {
        paused = true;
    }

    public void resume() {
        paused = false;
    }

    public void abort() {
        aborted = true;
        if (!abortAndPauseDeferred) {
            loginWait.endWaiting();
        }
    }

    public void detach() {
        detached = true;
        loginWait.endWaiting();
    }

    public void approve() {
        approvals.approve();
    }

    /** What the run is waiting to have approved; empty if it is not waiting for an approval. */
    public Optional<String> awaitedApproval() {
        return approvals.awaitedSubject();
    }

    public boolean isAborted() {
        return aborted;
    }

    /** The outcome of a run whose wait for a login has timed out, or was cut short by a detach or an abort. */
    public Outcome outcomeOfFailedLoginWait() {
        return detached ? Outcome.DETACHED : aborted && !abortAndPauseDeferred ? Outcome.ABORTED : Outcome.BLOCKED;
    }

    public boolean isPaused() {
        return paused;
    }

    /** Suspends the safe points while a migration leaves the cluster without a working controller. Detaching still takes effect at once. */
    public void deferAbortAndPause() {
        abortAndPauseDeferred = true;
    }

    /** Ends that suspension. A request that was made meanwhile takes effect at the next safe point. */
    public void allowAbortAndPause() {
        abortAndPauseDeferred = false;
    }

    /**
     * A safe point: blocks while the run is paused, and ends it if it was detached or aborted, or has given up waiting for a login. Call it
     * only where the run keeps no node down.
     */
    public void pauseOrEndIfRequested(ProgressTracker tracker) {
        throwIfDetached();
        if (abortAndPauseDeferred) {
            return;
        }
        if (paused && !aborted) {
            tracker.setControl(RunControl.PAUSED, "resume() to be called");
            awaitSignal(() -> !paused || aborted);
            tracker.setControl(RunControl.RUNNING, "");
        }
        if (aborted) {
            throw RunStoppedException.bySignal(Outcome.ABORTED, "The run was aborted. No node is down because of it.");
        }
        loginWait.givenUpReason().ifPresent(reason -> {
            throw RunStoppedException.blockedBy(
                    reason, List.of(reason.message(), RunStoppedException.remedyForDenial(reason)));
        });
    }

    /**
     * Blocks until the operator approves, and uses that approval up. An abort ends the run, so call it only where the run keeps no node
     * down.
     */
    public void awaitApproval(ProgressTracker tracker, String subject) {
        // The wait begins before the listener hears of it, because the listener may approve.
        approvals.beginWait(subject);
        tracker.announceApproval(subject);
        awaitSignal(() -> approvals.isApproved() || aborted);
        if (!approvals.isApproved()) {
            throw RunStoppedException.bySignal(
                    Outcome.ABORTED, "The run was aborted while waiting for approval of " + subject + ".");
        }
        approvals.endWait();
        tracker.setControl(RunControl.RUNNING, "");
    }

    /** Ends the run if it was detached, even if a node is down. */
    void throwIfDetached() {
        if (detached) {
            throw RunStoppedException.bySignal(
                    Outcome.DETACHED,
                    "This process detached from the run. Nodes may be down: call resume() as soon as possible.");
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
                sleepUnlessDetached(duration);
            }
        });
    }

    private void awaitSignal(BooleanSupplier signal) {
        poller((polls, elapsed) -> signalPollInterval).until("a signal", signal::getAsBoolean, given -> given);
    }

    /** Sleeps, and ends the run within a second if it is detached meanwhile. A pause or an abort has no effect here. */
    public void sleepUnlessDetached(Duration duration) {
        throwIfDetached();
        try {
            // Sleep in slices, because close() waits for the run, and a cool-down may last minutes.
            Poller.every(Duration.ofSeconds(1), time)
                    .timeout(duration)
                    .until("an upgrade", () -> detached, isDetached -> isDetached);
        } catch (OperationInterruptedException _) {
            // The thread belongs to the run, so an interrupt means that the process is shutting down.
            detach();
        }
        throwIfDetached();
    }
}
