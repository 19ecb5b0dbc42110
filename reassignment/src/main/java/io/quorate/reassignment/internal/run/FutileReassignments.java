// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.reassignment.internal.admission.BrokerWatch;
import io.quorate.reassignment.internal.moves.MoveTracker.Observation;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.Ongoing;
import io.quorate.reassignment.progress.ReassignmentEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Cancels a run's own reassignments that can never end, or whose result the run does not want. {@link MoveLoop} calls it in each poll,
 * before it starts moves. Such a reassignment is cancelled, and never overwritten with another target. Not thread-safe.
 */
final class FutileReassignments {
    private final RunReporter reporter;
    private final ReassignmentRequests requests;
    private final ClusterView view;
    private final BrokerWatch brokers;
    private final boolean isGoingBack;
    private final Set<TopicPartition> reportedWedges = new HashSet<>();
    private final List<String> uncancelled = new ArrayList<>();

    FutileReassignments(
            RunReporter reporter,
            ReassignmentRequests requests,
            ClusterView view,
            BrokerWatch brokers,
            boolean isGoingBack) {
        this.reporter = reporter;
        this.requests = requests;
        this.view = view;
        this.brokers = brokers;
        this.isGoingBack = isGoingBack;
    }

    /** Returns why wedged reassignments of this run were not cancelled in the last poll. The stall timeout runs for them. */
    List<String> uncancelled() {
        return uncancelled;
    }

    /**
     * Cancels and returns the run's own reassignments that are wedged, lead away from the target of a rollback, go to a lost broker or
     * disk, or copy in vain. One with too few original replicas in sync is left alone. In a rollback, those of the forward run are
     * removed from {@code seen.foreign()}, whether or not they can be cancelled.
     */
    List<ObservedMove> cancel(Observation seen) {
        List<ObservedMove> cancel = new ArrayList<>();
        uncancelled.clear();
        for (ObservedMove move : seen.wedged()) {
            boolean own = move.isOwnReassignment();
            if (reportedWedges.add(move.name())) {
                reporter.report(new ReassignmentEvent.WedgeFound(move.name(), own));
            }
            // Without an original replica in sync, Kafka refuses the cancellation or elects uncleanly.
            if (own && Ongoing.mayBeCancelled(move.partition(), move.reassignment(), 1)) {
                cancel.add(move);
            } else if (own) {
                uncancelled.add(move.name() + " cannot be cancelled: none of its original replicas is in sync");
            }
        }
        if (isGoingBack) {
            // A step of the forward run leads away from the rollback's target, so it was classified as foreign.
            List<ObservedMove> own = seen.foreign().stream()
                    .filter(ObservedMove::isOwnReassignment)
                    .toList();
            seen.foreign().removeAll(own);
            own.stream().filter(this::mayBeCancelled).forEach(cancel::add);
        }
        cancel.addAll(reportCopiesToLostBrokers(seen.inFlight()));
        // An adopted copy to a broker that this plan does not want would be deleted as soon as it is complete.
        seen.inFlight().stream()
                .filter(move -> move.copiesInVain() && mayBeCancelled(move) && !cancel.contains(move))
                .forEach(cancel::add);
        requests.cancel(cancel);
        return cancel;
    }

    /** Reports and returns the copies to a lost broker or disk that may be cancelled. The controller would wait for them forever. */
    private List<ObservedMove> reportCopiesToLostBrokers(List<ObservedMove> inFlight) {
        Set<Integer> receivers = new HashSet<>();
        inFlight.forEach(move -> receivers.addAll(move.reassignment().adding()));
        Set<ObservedMove> all = new LinkedHashSet<>();
        Set<Integer> lost = brokers.lost(receivers);
        for (int broker : receivers) {
            List<ObservedMove> copies = inFlight.stream()
                    .filter(move -> move.reassignment().adding().contains(broker))
                    .filter(move ->
                            lost.contains(broker) || brokers.failedDisks().lostCopy(move.name(), broker))
                    .filter(this::mayBeCancelled)
                    .toList();
            if (!copies.isEmpty()) {
                all.addAll(copies);
                var names = copies.stream().map(ObservedMove::name).toList();
                reporter.report(new ReassignmentEvent.DestinationLost(broker, names));
            }
        }
        return List.copyOf(all);
    }

    /** If {@code min.insync.replicas} cannot be read, all original replicas must be in sync. */
    private boolean mayBeCancelled(ObservedMove move) {
        int minIsr = view.knownMinIsr(move.name().topic()).orElse(Integer.MAX_VALUE);
        return Ongoing.mayBeCancelled(move.partition(), move.reassignment(), minIsr);
    }
}
