// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Which process: its id alone may be another's soon after its end, so its start goes with it. */
public record ProcessId(long pid, Instant start) {
    /** Each JVM works out a start from the clock that it met: a clock that was set meanwhile moves it. */
    private static final Duration SAME_START = Duration.ofMinutes(1);

    public static ProcessId of(ProcessHandle process) {
        return new ProcessId(process.pid(), start(process));
    }

    /** Reads what {@link #toString} wrote; nothing if it is not all there yet. */
    public static Optional<ProcessId> parse(String text) {
        String[] pidAndStart = text.split(" ", 2);
        return pidAndStart.length < 2
                ? Optional.empty()
                : Optional.of(new ProcessId(Long.parseLong(pidAndStart[0]), Instant.parse(pidAndStart[1])));
    }

    /** The process, if it is still there. */
    public Optional<ProcessHandle> find() {
        return ProcessHandle.of(pid)
                .filter(ProcessHandle::isAlive)
                .filter(process -> Duration.between(start, start(process)).abs().compareTo(SAME_START) < 0);
    }

    private static Instant start(ProcessHandle process) {
        return process.info().startInstant().orElse(Instant.EPOCH);
    }

    @Override
    public String toString() {
        return pid + " " + start;
    }
}
