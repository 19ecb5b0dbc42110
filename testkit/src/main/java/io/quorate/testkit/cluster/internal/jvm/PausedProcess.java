// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import io.quorate.testkit.cluster.internal.Signal;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A process that is paused with SIGSTOP. It cannot notice that this JVM has exited, so a watchdog shell does that for it. The shell waits
 * for a line on its standard input: a line dismisses the shell, and end of input makes it kill the process. Used by {@code ProcessNode} and
 * {@code TestApplication}.
 *
 * <p>{@code setpriv --pdeathsig} is no alternative: its signal comes when the thread that started the process ends, and a test's thread
 * ends with the test.
 */
public final class PausedProcess {
    private static final String WATCHDOG_SCRIPT = "trap '' HUP INT TERM; read -r word || kill -KILL \"$0\"";

    private final long pid;
    private final OutputStream watchdogInput;
    private final AtomicBoolean watchdogDismissed = new AtomicBoolean();

    private PausedProcess(long pid, OutputStream watchdogInput) {
        this.pid = pid;
        this.watchdogInput = watchdogInput;
    }

    /**
     * Starts only the watchdog, so that a process that does not watch this JVM itself is killed when this JVM exits. Does not pause the
     * process, and does nothing without signals or a shell.
     */
    public static void killWhenThisJvmExits(long pid) {
        if (Signal.isSupported()) {
            startWatchdog(pid).dismissWatchdogOnExit();
        }
    }

    private static PausedProcess startWatchdog(long pid) {
        try {
            return new PausedProcess(
                    pid,
                    new ProcessBuilder("sh", "-c", WATCHDOG_SCRIPT, Long.toString(pid))
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .getOutputStream());
        } catch (IOException e) {
            throw new IllegalStateException("Cannot start the watchdog shell for process " + pid, e);
        }
    }

    public static PausedProcess pause(long pid) {
        if (!Signal.isSupported()) {
            throw new UnsupportedOperationException("Cannot pause process " + pid
                    + ": this needs SIGSTOP, and sh on the PATH. On Windows, use WSL or BackEnd.CONTAINERS");
        }
        PausedProcess paused = startWatchdog(pid);
        try {
            Signal.stop(pid);
        } catch (RuntimeException e) {
            paused.dismissWatchdog();
            throw e;
        }
        paused.dismissWatchdogOnExit();
        return paused;
    }

    /** Dismisses the watchdog when the process exits, for example because its cluster is closed. The system may soon reuse the pid. */
    @SuppressWarnings("FutureReturnValueIgnored") // no caller is left to handle a failure
    private void dismissWatchdogOnExit() {
        ProcessHandle.of(pid)
                .ifPresentOrElse(process -> process.onExit().thenRun(this::dismissWatchdog), this::dismissWatchdog);
    }

    public long pid() {
        return pid;
    }

    public void resume() {
        Signal.send("CONT", pid);
        dismissWatchdog();
    }

    private void dismissWatchdog() {
        if (watchdogDismissed.compareAndSet(false, true)) {
            try (watchdogInput) {
                watchdogInput.write('\n');
            } catch (IOException e) {
                throw new IllegalStateException("The watchdog shell for process " + pid + " has exited", e);
            }
        }
    }
}
