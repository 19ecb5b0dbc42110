// SPDX-License-Identifier: Apache-2.0
package io.quorate.walk;

import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.upgrade.progress.UpgradeEvent;
import java.time.Duration;
import java.util.List;

/** What a listener knows about its run. Bytes are no progress: every copy of the walk takes seconds, and a stuck one grows with traffic. */
final class Progress {
    private long advancedAt;
    private int done;
    private int detachedMoves;
    private List<String> reasons = List.of();

    synchronized void advanced() {
        advancedAt = System.nanoTime();
    }

    synchronized void reset() {
        advanced();
        reasons = List.of();
    }

    synchronized void on(ReassignmentEvent event) {
        if (event instanceof ReassignmentEvent.Advanced now) {
            int before = done;
            done = now.progress().moves().getOrDefault(MoveState.DONE, 0);
            if (done != before) {
                advanced();
            }
        } else if (event instanceof ReassignmentEvent.Holding holding) {
            advanced();
            reasons = holding.reasons();
        } else if (event instanceof ReassignmentEvent.Ended ended
                && ended.outcome().equals("DETACHED")) {
            detachedMoves++;
        } else if (event instanceof ReassignmentEvent.Stalled) {
            reasons = List.of(event.describe());
        } else if (event instanceof ReassignmentEvent.PhaseChanged || event instanceof ReassignmentEvent.MoveSettled) {
            advanced();
        }
    }

    synchronized void on(UpgradeEvent event) {
        if (event instanceof UpgradeEvent.Holding holding) {
            reasons = List.of(holding.why());
        } else if (event instanceof UpgradeEvent.NodeChanged || event instanceof UpgradeEvent.PhaseEntered) {
            reset();
        }
    }

    /** How often the tool has ended while it moved replicas. */
    synchronized int detachedMoves() {
        return detachedMoves;
    }

    /** The brokers that the user is told to restart, because their copies between log dirs are stalled. */
    synchronized List<Integer> brokersToRestart() {
        return World.BROKERS.stream()
                .filter(id -> reasons.toString().contains("on broker " + id + " are stalled"))
                .toList();
    }

    /** For how long the run has had neither progress nor a reason to wait. */
    synchronized Duration unexplained() {
        return reasons.isEmpty() ? Duration.ofNanos(System.nanoTime() - advancedAt) : Duration.ZERO;
    }
}
