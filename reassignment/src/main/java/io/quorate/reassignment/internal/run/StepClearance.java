// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.reassignment.internal.admission.Admission.Candidate;
import io.quorate.reassignment.internal.admission.BrokerWatch;
import io.quorate.reassignment.internal.admission.StartDecision;
import io.quorate.reassignment.internal.admission.StepCheck;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.plan.internal.retention.Handover;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The last checks of the steps that {@link MoveLoop} has admitted: the run must hold their brokers, and no receiver may lose records. */
record StepClearance(RunContext context, MoveTable table, BrokerWatch brokers, boolean isGoingBack) {
    /** Updates the run's claims to the brokers of these steps and copies, and returns the steps whose brokers it holds. */
    List<Candidate> claimBrokers(List<Candidate> steps, List<ObservedMove> inFlight) {
        if (!context.claims().isEnabled()) {
            return steps;
        }
        var work = Stream.concat(
                steps.stream().map(Candidate::brokers),
                inFlight.stream().map(move -> move.reassignment().replicas()));
        context.claims().hold(work.toList(), brokers.online(), context);
        return steps.stream()
                .filter(step -> context.claims().covers(step.brokers()))
                .toList();
    }

    /**
     * Halts the run if a receiver would delete records, and returns the steps that need not wait because that is unknown. A rollback never
     * halts or waits for that: {@link StartDecision} has skipped the moves with a certain loss.
     */
    List<Candidate> checkReceivers(
            ClusterState state,
            List<Candidate> chosen,
            List<ObservedMove> idle,
            List<ObservedMove> inFlight,
            List<String> holdReasons) {
        if (isGoingBack) {
            return chosen;
        }
        var observed = idle.stream().collect(Collectors.toMap(ObservedMove::number, move -> move));
        List<Handover> starting = chosen.stream()
                .flatMap(step -> handovers(
                        state, Objects.requireNonNull(observed.get(step.move())), step.target(), step.bytes()))
                .toList();
        var copying = inFlight.stream()
                .flatMap(move -> handovers(state, move, move.reassignment().target(), table.bytes(move.number())));
        context.receivers()
                .check(state, Stream.concat(starting.stream(), copying).toList(), starting);
        List<Candidate> cleared = new ArrayList<>();
        List<String> delays = new ArrayList<>();
        for (Candidate step : chosen) {
            context.receivers()
                    .reasonToDelay(table.partition(step.move()))
                    .ifPresentOrElse(delays::add, () -> cleared.add(step));
        }
        delays.stream().limit(3).forEach(holdReasons::add);
        return cleared;
    }

    /** Returns the handovers of a whole move, and those of its present step. */
    private Stream<Handover> handovers(ClusterState state, ObservedMove move, List<Integer> step, long bytes) {
        return Stream.concat(
                Handover.forMove(state, table.move(move.number()), bytes), StepCheck.leadHandovers(move, step, bytes));
    }
}
