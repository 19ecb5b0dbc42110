// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.reassignment.internal.admission.DiskWatch;
import io.quorate.reassignment.internal.admission.PolledCluster;
import io.quorate.reassignment.internal.admission.StartRate;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.progress.MoveState;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads the cluster for {@link MoveLoop}, and chooses between a full poll and a cheap one that only follows the copies in flight. */
final class MovePolls {
    private final RunContext context;
    private final MoveTable table;
    private final ClusterView view;
    private final StallWatch stalls;
    private final DiskWatch disks;
    private final StartRate startRate;

    /** Whether the last poll had nothing to start, and only waited for its copies. */
    private boolean onlyWaits;

    /** Since when the polls have only waited. */
    private long waitingSince;

    /** When pending moves are considered again, unless a reassignment, a broker or one of the {@link #controls} changes first. */
    private long reconsiderAt;

    private List<Object> lastControls = List.of();

    /**
     * One read of the cluster.
     *
     * @param isFull whether it has read enough to start moves
     * @param topics the topics that were asked for
     * @param now when it began, in nanoseconds
     * @param readNanos how long it took
     */
    record Poll(PolledCluster cluster, boolean isFull, Set<String> topics, long now, long readNanos) {
        ClusterState state() {
            return cluster.state();
        }
    }

    MovePolls(
            RunContext context,
            MoveTable table,
            ClusterView view,
            StallWatch stalls,
            DiskWatch disks,
            StartRate startRate) {
        this.context = context;
        this.table = table;
        this.view = view;
        this.stalls = stalls;
        this.disks = disks;
        this.startRate = startRate;
    }

    /** Reads the cluster with these topics. A cheap poll removes those that it has not read from {@code topics}. */
    Poll read(Set<String> topics) {
        long now = context.nanos();
        List<Object> controls = controls();
        boolean mayStart =
                table.count(MoveState.PENDING) > 0 && (now - reconsiderAt >= 0 || !controls.equals(lastControls));
        // The cheap poll is enough if the run only waits for its copies, and no stall is near.
        Optional<PolledCluster> cheapPoll = stalls.maxSizeAge(now)
                .filter(age -> onlyWaits && !mayStart)
                .flatMap(age -> view.pollCopies(Collections.min(List.of(age, disks.safeFor())), now));
        waitingSince = onlyWaits ? waitingSince : now;
        onlyWaits = false;
        PolledCluster cluster = cheapPoll.orElseGet(() -> view.pollFully(topics::contains, now));
        if (cheapPoll.isEmpty()) {
            lastControls = controls;
            // The longer the run has only waited, the later pending moves cause the next full poll, up to
            // THROTTLE_PAUSE.
            reconsiderAt = now + Math.min(now - waitingSince, RunControl.THROTTLE_PAUSE.toNanos());
        } else {
            // A topic that was not asked for must not look deleted.
            topics.removeIf(name -> cluster.state().topic(name).isEmpty());
        }
        return new Poll(cluster, cheapPoll.isEmpty(), topics, now, context.nanos() - now);
    }

    /** Notes whether the last poll had nothing to start, so that the next one may be cheap. */
    void setOnlyWaits(boolean onlyWaits) {
        this.onlyWaits = onlyWaits;
    }

    /** Returns the values whose change can let a move start although the cluster has not changed. */
    private List<Object> controls() {
        RunControl control = context.control();
        return List.of(
                control.isPaused(),
                control.closedWindow(),
                context.throttle().rate(),
                startRate.allowed(context.nanos()) > 0);
    }
}
