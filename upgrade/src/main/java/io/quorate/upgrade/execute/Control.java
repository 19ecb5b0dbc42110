// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.poll.Poller;
import io.quorate.time.Time;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.state.RunControl;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;

/** What somebody outside wants of a run. Any thread may ask; the thread of the run obeys where that is safe. */
final class Control {
    private final Time time;
    private final Duration poll;
    private volatile boolean paused;
    private volatile boolean aborted;
    private volatile boolean detached;
    private volatile boolean approved;

    Control(Time time, Duration poll) {
        this.time = time;
        this.poll = poll;
    }

    Time time() {
        return time;
    }

    void pause() {
        paused = true;
    }

    void resume() {
        paused = false;
    }

    void abort() {
        aborted = true;
    }

    void detach() {
        detached = true;
    }

    void approve() {
        approved = true;
    }

    boolean isPaused() {
        return paused;
    }

    /** Every node is up here: this is where a run pauses and aborts. */
    void safePoint(Board board) {
        obey();
        if (paused && !aborted) {
            board.control(RunControl.PAUSED, "until it is resumed");
            awaitSignal(() -> !paused || aborted);
            board.control(RunControl.RUNNING, "");
        }
        if (aborted) {
            throw new Halt(Outcome.ABORTED, "The run was aborted. No node is down because of it.");
        }
    }

    /** Waits until somebody approves; every node is up here. */
    void awaitApproval(Board board, String of) {
        board.control(RunControl.AWAITING_APPROVAL, of);
        awaitSignal(() -> approved || aborted);
        if (!approved) {
            throw new Halt(Outcome.ABORTED, "The run was aborted instead of approving " + of + ".");
        }
        approved = false;
        board.control(RunControl.RUNNING, "");
    }

    /** Throws if this process is to let go of the run, wherever it is. */
    void obey() {
        if (detached) {
            throw new Halt(
                    Outcome.DETACHED,
                    "This process let go of the run. Start the same plan again soon: nodes may be down.");
        }
    }

    /** A poller whose pauses end the run if it is detached. */
    Poller poller(Poller.Backoff backoff) {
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

    void waitFor(Duration duration) {
        obey();
        try {
            Poller.pause(time, duration, "an upgrade");
        } catch (OperationInterruptedException e) {
            // The thread is the run's own, so this is the end of the process.

            detach();
        }
        obey();
    }
}
