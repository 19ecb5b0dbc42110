// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Identifies a process by its pid and its start time, because the system may reuse a pid soon after the process exits. */
public record ProcessId(long pid, Instant start) {
    /** Each JVM derives start times from the system clock, so two JVMs disagree if the clock was adjusted in between. */
    private static final Duration START_TIME_TOLERANCE = Duration.ofMinutes(1);

    public static ProcessId of(ProcessHandle process) {
        return new ProcessId(process.pid(), start(process));
    }

    /** Parses the output of {@link #toString}. Returns empty if the text has no start time, as in a file that is still being written. */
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
                .filter(process -> Duration.between(start, start(process)).abs().compareTo(START_TIME_TOLERANCE) < 0);
    }

    private static Instant start(ProcessHandle process) {
        return process.info().startInstant().orElse(Instant.EPOCH);
    }

    @Override
    public String toString() {
        return pid + " " + start;
    }
}
