// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import io.quorate.testkit.time.Time;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs short system commands for which Java has no API: signals other than SIGTERM and SIGKILL, and changes of resource limits. Used by
 * {@code PausedProcess} and {@code FullDisk}.
 */
public final class Signal {
    private static final Duration AT_MOST = Duration.ofSeconds(10);

    private Signal() {}

    /** Whether {@link #send} works here. On Windows it does not, even with the shell of Git or Cygwin. */
    public static boolean isSupported() {
        return ProcessHandle.current().supportsNormalTermination()
                && Stream.of(System.getenv()
                                .getOrDefault("PATH", "/bin:/usr/bin")
                                .split(":", -1))
                        .anyMatch(directory -> new File(directory, "sh").canExecute());
    }

    /** Uses the shell's built-in, because slim Linux images lack the program {@code kill}. */
    public static void send(String name, long pid) {
        run(List.of("sh", "-c", "kill -s " + name + " " + pid));
    }

    /** Pauses a process with SIGSTOP. On Linux, also waits until the process is stopped, which happens a moment after the signal. */
    public static void stop(long pid) {
        send("STOP", pid);
        Path status = Path.of("/proc", Long.toString(pid), "status");
        if (!Files.exists(status)) {
            return; // without Linux's /proc, the state cannot be observed
        }
        Time time = Time.system();
        long start = time.nanos();
        try {
            while (!Files.readString(status).contains("State:\tT")) {
                if (time.nanos() - start > AT_MOST.toNanos()) {
                    throw new IllegalStateException("Process " + pid + " is still running after SIGSTOP");
                }
                time.sleep(Duration.ofMillis(5));
            }
        } catch (IOException e) {
            throw new IllegalStateException("Process " + pid + " exited while it was being paused", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while pausing process " + pid, e);
        }
    }

    public static void run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            if (!process.waitFor(AT_MOST.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException(command + " did not finish within " + AT_MOST.toSeconds() + " s");
            }
            if (process.exitValue() != 0) {
                throw new IllegalStateException(
                        command + " exited with code " + process.exitValue() + ": "
                                + new String(
                                                process.getInputStream().readAllBytes(),
                                                java.nio.charset.StandardCharsets.UTF_8)
                                        .strip(),
                        null);
            }
        } catch (IOException e) {
            throw new IllegalStateException(command + " could not be run: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while running " + command, e);
        }
    }
}
