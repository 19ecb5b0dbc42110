// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.internal.run.Listeners;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.PartitionProgress;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentListener;
import io.quorate.reassignment.progress.ReassignmentPhase;
import io.quorate.reassignment.progress.ReassignmentProgress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the events of a run to its listener, in order and on the thread of the run. It also keeps the progress, timeline and warnings for
 * {@code progress()} and the result.
 */
public final class RunReporter {
    private static final Logger LOGGER = LoggerFactory.getLogger(RunReporter.class);

    /** At this size the timeline is thinned out by half, so that a run of weeks does not fill the heap. */
    private static final int MOST_SAMPLES = 500;

    private final ReassignmentListener listener;
    private final List<ReassignmentProgress> timeline = new ArrayList<>();
    private final Map<WarningKey, String> warnings = new LinkedHashMap<>();
    private final Map<Integer, Set<String>> cancelledForSpace = new HashMap<>();
    private final Map<TopicPartition, List<Integer>> unrestoredOrders = new LinkedHashMap<>();
    private final Set<Problem> unverified = new LinkedHashSet<>();
    private final Writes writes = new Writes();

    private List<String> holdingReasons = List.of();
    private List<String> stallReasons = List.of();
    private List<String> lastReportedReasons = List.of();
    private int sampleEvery = 1;
    private int progressCount;
    private volatile ReassignmentPhase phase = ReassignmentPhase.PREPARING;
    private volatile @Nullable ReassignmentProgress lastMoveProgress;
    /** Replaces {@link #lastMoveProgress} until the phase ends. The result and its timeline are about moves between brokers. */
    private volatile @Nullable ReassignmentProgress lastLogDirProgress;

    /** Identifies a warning. A later warning with the same key replaces it. */
    private sealed interface WarningKey {
        record Sentence(String text) implements WarningKey {}

        record LackOfSpace(int broker) implements WarningKey {}
    }

    public RunReporter(ReassignmentListener listener) {
        this.listener = listener;
    }

    public void report(ReassignmentEvent event) {
        Listeners.deliver(event, listener::onEvent, ReassignmentEvent::describe);
    }

    /** Keeps a warning for the result. Its source has logged it. */
    public void warn(String warning) {
        warnings.put(new WarningKey.Sentence(warning), warning);
    }

    /** Notes what the run could not check. The caller puts the same sentence among the warnings or the facts. */
    public void noteUnverified(Problem problem) {
        unverified.add(problem);
    }

    /** Warns that a broker has accepted a config, but has not shown it in time. */
    public void warnUnconfirmed(String warning) {
        warn(warning);
        noteUnverified(Reason.of(Problem.Kind.UNREACHABLE, new Subject.Cluster(), warning));
    }

    public List<Problem> unverified() {
        return List.copyOf(unverified);
    }

    /** The run's reassignments, moves between log dirs and elections. */
    public Writes writes() {
        return writes;
    }

    /** Logs a warning, reports it to the listener at once, and keeps it for the result. */
    public void alert(String warning) {
        alert(new WarningKey.Sentence(warning), warning);
    }

    private void alert(WarningKey key, String warning) {
        if (!warning.equals(warnings.put(key, warning))) {
            LOGGER.warn("{}", warning);
            reportHolding(List.of(warning));
        }
    }

    /** Reports copies that were cancelled for lack of space. The result gets one warning for each broker. */
    void cancelledForSpace(int broker, List<TopicPartition> partitions, String reason) {
        Set<String> all = cancelledForSpace.computeIfAbsent(broker, _ -> new TreeSet<>());
        partitions.forEach(name -> all.add(name.toString()));
        alert(
                new WarningKey.LackOfSpace(broker),
                "Cancelled the " + Text.plural(all.size(), "copy", "copies") + " of " + Text.list(all)
                        + " for lack of disk space: " + reason);
    }

    /**
     * Returns the partitions whose replicas a cancellation has reordered, each with the order that it has yet to get back.
     * {@link OrderRestoration} changes the returned map.
     */
    public Map<TopicPartition, List<Integer>> unrestoredOrders() {
        return unrestoredOrders;
    }

    public List<String> warnings() {
        return List.copyOf(warnings.values());
    }

    public void enter(ReassignmentPhase next) {
        if (next != phase) {
            phase = next;
            lastLogDirProgress = null;
            ReassignmentProgress before = lastMoveProgress;
            if (before != null) {
                // What was done is still to be rolled back.
                boolean beginsRollback = next == ReassignmentPhase.GOING_BACK && before.total() > 0;
                lastMoveProgress = copy(
                        before,
                        beginsRollback ? Map.of(MoveState.PENDING, before.total()) : before.moves(),
                        before.inFlight());
            }
            report(new ReassignmentEvent.PhaseChanged(next));
        }
    }

    /**
     * Marks the run as over, also if it never polled, and returns its final progress. Moves that were cancelled since the last poll are no
     * longer in flight.
     */
    public ReassignmentProgress ended(ReassignmentProgress end, MoveTable table) {
        lastMoveProgress = copy(end, table.counts(), table.count(MoveState.IN_FLIGHT) > 0 ? end.inFlight() : List.of());
        enter(ReassignmentPhase.ENDED);
        return last().orElseThrow();
    }

    /** Copies progress into the current phase. There is no ETA once every move is settled. */
    private ReassignmentProgress copy(
            ReassignmentProgress of, Map<MoveState, Integer> moves, List<PartitionProgress> inFlight) {
        var eta = of.eta().filter(_ -> !moves.keySet().stream().allMatch(MoveState::isSettled));
        return new ReassignmentProgress(of.at(), phase, moves, of.copied(), eta, of.brokers(), inFlight);
    }

    public ReassignmentPhase phase() {
        return phase;
    }

    /** Sets the reasons why moves are held back. The listener gets an event only if they have changed. */
    public void reportHolding(List<String> reasons) {
        holdingReasons = List.copyOf(reasons);
        reportStall(stallReasons);
    }

    /**
     * Sets the reasons why a wait makes no progress. They are reported after the reasons from {@link #reportHolding}, or not at all if the
     * two lists share a reason.
     */
    public void reportStall(List<String> reasons) {
        stallReasons = Collections.disjoint(holdingReasons, reasons) ? reasons : List.of();
        List<String> all =
                Stream.concat(holdingReasons.stream(), stallReasons.stream()).toList();
        if (!all.equals(lastReportedReasons)) {
            lastReportedReasons = all;
            report(new ReassignmentEvent.Holding(all));
        }
    }

    void reportProgress(ReassignmentProgress progress) {
        ReassignmentProgress before = last().orElse(null);
        if (progress.phase() == ReassignmentPhase.MOVING_LOG_DIRS) {
            lastLogDirProgress = progress;
        } else {
            lastMoveProgress = progress;
            sample(progress);
        }
        if (before == null
                || !before.moves().equals(progress.moves())
                || (before.eta().isPresent() && progress.eta().isEmpty())
                || before.copied().bytes() != progress.copied().bytes()) {
            report(new ReassignmentEvent.Advanced(progress));
        }
    }

    /** Adds every {@code sampleEvery}-th progress to the timeline. A full timeline loses every second sample, and the interval doubles. */
    private void sample(ReassignmentProgress progress) {
        if (progressCount++ % sampleEvery == 0) {
            // Without the partitions: the curve does not show them.
            timeline.add(copy(progress, progress.moves(), List.of()));
            if (timeline.size() == MOST_SAMPLES) {
                for (int i = MOST_SAMPLES - 1; i > 0; i -= 2) {
                    timeline.remove(i);
                }
                sampleEvery *= 2;
            }
        }
    }

    public Optional<ReassignmentProgress> last() {
        return Optional.ofNullable(lastLogDirProgress).or(() -> Optional.ofNullable(lastMoveProgress));
    }

    public List<ReassignmentProgress> timeline() {
        return List.copyOf(timeline);
    }
}
