// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.fault;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.time.Time;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link FaultSchedule} in the calling thread, on a cluster or on a test's model of one. A step begins only when the limit on
 * disturbed nodes allows it, and the other nodes have recovered. Any delay postpones all later steps.
 */
final class ScheduleRunner {
    private static final Logger LOGGER = LoggerFactory.getLogger(ScheduleRunner.class);
    private static final Duration RECOVERY = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** What a schedule disturbs: a cluster, or a model of one. */
    interface Disturbed {
        Fault begin(FaultStep step);

        /** The unmet conditions of recovery, apart from those that the open faults on the given nodes explain. */
        List<String> missing(Set<Integer> openNodes);
    }

    private record Open(FaultStep step, Duration begun, Fault fault) {
        Duration end() {
            return begun.plus(step.lasts());
        }
    }

    private final Disturbed disturbed;
    private final Time time;
    private final FaultSchedule schedule;
    private final long start;
    private final Deque<FaultStep> pending;
    private final List<Open> open = new ArrayList<>();
    private final List<FaultRun.Done> done = new ArrayList<>();
    /** How far the run is behind the schedule. It is added to the planned begin of every remaining step. */
    private Duration lag = Duration.ZERO;

    ScheduleRunner(FaultSchedule schedule, Disturbed disturbed, Time time) {
        this.schedule = schedule;
        this.disturbed = disturbed;
        this.time = time;
        this.start = time.nanos();
        this.pending = new ArrayDeque<>(schedule.steps());
    }

    static FaultRun run(FaultSchedule schedule, TestCluster cluster) {
        try (Faults faults = Faults.on(cluster)) {
            Recovery recovery = Recovery.of(cluster);
            Disturbed real = new Disturbed() {
                @Override
                public Fault begin(FaultStep step) {
                    return step.kind().begin(faults, Target.node(step.nodeId()));
                }

                @Override
                public List<String> missing(Set<Integer> openNodes) {
                    return recovery.missingBesides(openNodes);
                }
            };
            return new ScheduleRunner(schedule, real, Time.system()).run();
        }
    }

    FaultRun run() {
        LOGGER.info("Starting a fault schedule (seed: {}, steps: {})", schedule.seed(), schedule.describe());
        try {
            while (!pending.isEmpty() || !open.isEmpty()) {
                if (!endWhatIsDue() && !beginWhatIsDue()) {
                    time.sleep(PAUSE);
                }
            }
            awaitRecovery();
            done.sort(Comparator.comparing(FaultRun.Done::begun));
            return new FaultRun(schedule.seed(), elapsed(), done);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed("interrupted", e);
        } catch (RuntimeException e) {
            throw failed(String.valueOf(e.getMessage()), e);
        } finally {
            open.forEach(fault -> closeQuietly(fault.fault()));
        }
    }

    private Duration elapsed() {
        return Duration.ofNanos(time.nanos() - start);
    }

    private boolean endWhatIsDue() {
        Optional<Open> next = open.stream().min(Comparator.comparing(Open::end));
        if (next.isEmpty() || next.get().end().compareTo(elapsed()) > 0) {
            return false;
        }
        Open ending = next.get();
        ending.fault().close();
        open.remove(ending);
        postponeIfLate(ending.step().end());
        done.add(new FaultRun.Done(ending.step(), ending.begun(), elapsed()));
        LOGGER.info(
                "Undid a scheduled fault (seed: {}, nodeId: {}, fault: {})",
                schedule.seed(),
                ending.step().nodeId(),
                ending.step().kind());
        return true;
    }

    private boolean beginWhatIsDue() {
        FaultStep step = pending.peekFirst();
        if (step == null || step.begin().plus(lag).compareTo(elapsed()) > 0) {
            return false;
        }
        Set<Integer> nodes = open.stream().map(fault -> fault.step().nodeId()).collect(Collectors.toSet());
        if (nodes.size() >= schedule.disturbedAtMost() || nodes.contains(step.nodeId())) {
            return false;
        }
        List<String> missing = disturbed.missing(nodes);
        if (!missing.isEmpty()) {
            failIfTooLong(step.begin().plus(lag), missing);
            return false;
        }
        pending.removeFirst();
        Fault fault = disturbed.begin(step);
        open.add(new Open(step, elapsed(), fault));
        postponeIfLate(step.begin());
        LOGGER.info(
                "Injected a scheduled fault (seed: {}, nodeId: {}, fault: {})",
                schedule.seed(),
                step.nodeId(),
                step.kind());
        return true;
    }

    /** Postpones the remaining steps if an action that was planned for the given time is later than any before it. */
    private void postponeIfLate(Duration planned) {
        Duration late = elapsed().minus(planned);
        if (late.compareTo(lag) > 0) {
            lag = late;
        }
    }

    private void awaitRecovery() throws InterruptedException {
        Duration since = elapsed();
        for (List<String> missing = disturbed.missing(Set.of());
                !missing.isEmpty();
                missing = disturbed.missing(Set.of())) {
            failIfTooLong(since, missing);
            time.sleep(PAUSE);
        }
    }

    private void failIfTooLong(Duration since, List<String> missing) {
        if (elapsed().minus(since).compareTo(RECOVERY) > 0) {
            throw new FaultException(
                    "the cluster did not recover within " + RECOVERY.toSeconds() + " s:\n - "
                            + String.join("\n - ", missing),
                    null);
        }
    }

    private FaultException failed(String why, Throwable cause) {
        return new FaultException(
                "The fault schedule with seed " + schedule.seed() + " failed after " + done.size() + " of "
                        + schedule.steps().size() + " steps, with " + Texts.count(open.size(), "fault") + " open: "
                        + why
                        + "\nRepeat it with the same limits and FaultSchedule.seeded(" + schedule.seed() + "L).",
                cause);
    }

    private static void closeQuietly(Fault fault) {
        try {
            fault.close();
        } catch (RuntimeException e) {
            // Only log this, so that it does not hide the exception that ended the run.
            LOGGER.warn("A fault was not undone", e);
        }
    }
}
