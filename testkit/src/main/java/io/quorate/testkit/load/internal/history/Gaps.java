// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.history;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures the longest time that each partition went without an event, over the whole run and in each phase. One instance tracks one kind
 * of event, such as acknowledgements or deliveries. A delivery check uses it with keys in place of partitions.
 *
 * <p>Over the whole run, a gap lasts from one event to the next. The first gap begins at the start, and the last one ends at the end. In a
 * phase, only the part of a gap within that phase counts. A phase is marked just before a fault, when every partition has an open gap of a
 * few milliseconds, and the previous phase must not be charged with the outage that extends this gap.
 *
 * <p>Thread-safe. Callers pass the current time in nanoseconds; this class reads no clock.
 */
public final class Gaps {
    private final long[] lastEventAt;
    private final long[] longest;
    private final List<Phase> phases = new ArrayList<>();
    private boolean running;
    private long startedAt;
    private long endedAt;

    public Gaps(int partitions) {
        lastEventAt = new long[partitions];
        longest = new long[partitions];
    }

    public synchronized void start(String phase, long now) {
        Arrays.fill(lastEventAt, now);
        startedAt = now;
        running = true;
        phases.add(new Phase(phase, now, lastEventAt.length));
    }

    public synchronized void mark(String phase, long now) {
        if (!running) {
            throw new IllegalStateException("Did not start phase \"%s\": the workload has stopped.".formatted(phase));
        }
        if (phases.stream().anyMatch(one -> one.name.equals(phase))) {
            throw new IllegalArgumentException(
                    "Did not start phase \"%s\": that name is already among %s. Give each phase its own name."
                            .formatted(
                                    phase, phases.stream().map(one -> one.name).toList()));
        }
        endPhase(now);
        phases.add(new Phase(phase, now, lastEventAt.length));
    }

    /** Merges the current phase into the one before it. */
    public synchronized void unmark() {
        Phase removed = phases.remove(phases.size() - 1);
        Phase previous = current();
        Arrays.setAll(previous.longest, partition -> Math.max(previous.longest[partition], removed.longest[partition]));
        previous.count += removed.count;
    }

    /** Records an event, which ends the partition's current gap. Does nothing before the start or after the end of the run. */
    public synchronized void recordEvent(int partition, long now) {
        if (!running) {
            return;
        }
        longest[partition] = Math.max(longest[partition], now - lastEventAt[partition]);
        current().recordGap(partition, lastEventAt[partition], now);
        current().count++;
        lastEventAt[partition] = Math.max(lastEventAt[partition], now);
    }

    public synchronized void end(long now) {
        if (!running) {
            return;
        }
        endPhase(now);
        for (int partition = 0; partition < lastEventAt.length; partition++) {
            longest[partition] = Math.max(longest[partition], now - lastEventAt[partition]);
        }
        endedAt = now;
        running = false;
    }

    private void endPhase(long now) {
        for (int partition = 0; partition < lastEventAt.length; partition++) {
            current().recordGap(partition, lastEventAt[partition], now);
        }
        current().endedAt = now;
    }

    private Phase current() {
        return phases.get(phases.size() - 1);
    }

    public synchronized Duration sinceLast(int partition, long now) {
        return running ? Duration.ofNanos(Math.max(0, now - lastEventAt[partition])) : Duration.ZERO;
    }

    public synchronized Duration longest(int partition) {
        return Duration.ofNanos(longest[partition]);
    }

    /** Returns how long the load has been running, or was. */
    public synchronized Duration length(long now) {
        return phases.isEmpty() ? Duration.ZERO : Duration.ofNanos((running ? now : endedAt) - startedAt);
    }

    /** Returns the length of a run that has ended. */
    public synchronized Duration length() {
        return length(endedAt);
    }

    public synchronized List<Phase> phases() {
        return List.copyOf(phases);
    }

    public synchronized long startedAt() {
        return startedAt;
    }

    public synchronized boolean isRunning() {
        return running;
    }

    /** Writes a run that has ended. */
    public synchronized void write(DataOutput out) throws IOException {
        Wire.writeLongs(out, longest, longest.length);
        out.writeLong(endedAt - startedAt);
        out.writeInt(phases.size());
        for (Phase phase : phases) {
            Wire.writeText(out, phase.name);
            out.writeLong(phase.beganAt - startedAt);
            out.writeLong(phase.endedAt - startedAt);
            out.writeLong(phase.count);
            Wire.writeLongs(out, phase.longest, phase.longest.length);
        }
    }

    /** Reads a run that has ended; its clock began at 0. */
    public static Gaps read(DataInput in) throws IOException {
        long[] longest = Wire.readLongs(in);
        Gaps gaps = new Gaps(longest.length);
        System.arraycopy(longest, 0, gaps.longest, 0, longest.length);
        gaps.endedAt = in.readLong();
        int phases = Wire.readCount(in);
        for (int index = 0; index < phases; index++) {
            Phase phase = new Phase(Wire.readText(in), in.readLong(), 0);
            phase.endedAt = in.readLong();
            phase.count = in.readLong();
            phase.longest = Wire.readLongs(in);
            gaps.phases.add(phase);
        }
        return gaps;
    }

    /** One phase; complete once the run has ended. */
    public static final class Phase {
        private final String name;
        private final long beganAt;
        private long[] longest;
        private long endedAt;
        private long count;

        private Phase(String name, long now, int partitions) {
            this.name = name;
            this.beganAt = now;
            this.endedAt = now;
            this.longest = new long[partitions];
        }

        private void recordGap(int partition, long from, long to) {
            longest[partition] = Math.max(longest[partition], to - Math.max(from, beganAt));
        }

        public String name() {
            return name;
        }

        public long beganAt() {
            return beganAt;
        }

        public Duration length() {
            return Duration.ofNanos(endedAt - beganAt);
        }

        /** Returns the number of events in this phase, over all partitions. */
        public long count() {
            return count;
        }

        public Duration longest(int partition) {
            return Duration.ofNanos(longest[partition]);
        }
    }
}
