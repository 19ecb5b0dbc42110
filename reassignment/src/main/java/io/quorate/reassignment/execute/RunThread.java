// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.internal.run.RunHandle;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.run.RunClaims;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Starts the thread of a reassignment or durability run, and has the waits that only these two kinds of run share. */
final class RunThread {
    /** How long {@code cancel()} waits for the journal. */
    private static final Duration JOURNAL_LIMIT = Duration.ofSeconds(5);

    /** The same in the run's listener, where the run cannot cancel its copies meanwhile. */
    private static final Duration LISTENER_JOURNAL_LIMIT = Duration.ofMillis(500);

    private RunThread() {}

    /** Starts the run. The claims are released before its result is there. */
    static <R> RunHandle<R> start(String name, RunClaims claims, Supplier<R> run) {
        return RunHandle.start(name, () -> {
            try (claims) {
                return run.get();
            }
        });
    }

    /**
     * Waits briefly until the cancellation of the run is journaled, and warns if it is not. It also waits on an interrupted thread, as at a
     * shutdown. The run's own thread does not wait again if its listener repeats the request.
     */
    static void awaitJournaled(CompletableFuture<?> recorded, RunHandle<?> run, boolean isRepeated) {
        if (run.isOwnThread() && isRepeated) {
            return;
        }
        Duration limit = run.isOwnThread() ? LISTENER_JOURNAL_LIMIT : JOURNAL_LIMIT;
        try {
            recorded.copy().orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).join();
        } catch (CompletionException e) {
            LoggerFactory.getLogger(RunThread.class)
                    .warn(
                            "The run is being cancelled, but the journal has not confirmed the request. If this process"
                                    + " ends before the run does, cancel the resumed run again",
                            e.getCause());
        }
    }

    /** Waits for the end of a run; {@code what} and {@code progress} are for the messages. */
    static <R> R await(RunHandle<R> run, Duration timeout, String what, Supplier<String> progress) {
        return run.await(
                timeout,
                what,
                () -> "Still running after " + Text.duration(timeout) + ": " + progress.get()
                        + ". The run continues. Call await() to keep waiting, or cancel() to stop in a consistent state.");
    }
}
