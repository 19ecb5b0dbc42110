// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.internal.admission.BrokerWatch;
import io.quorate.reassignment.internal.moves.MoveTracker.Observation;
import io.quorate.reassignment.internal.moves.ObservedMove;
import io.quorate.reassignment.internal.moves.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Describes the reassignments of other clients that hold up moves of a run, for one poll of {@link MoveLoop}. The run cancels none of them.
 *
 * @param endless a sentence for each that cannot end without a repair; the stall timeout runs for these
 * @param awaited a sentence for each of the others, which the run waits for without a limit
 */
record ForeignCopies(List<String> endless, List<String> awaited) {
    static ForeignCopies in(Observation seen, BrokerWatch brokers) {
        List<String> endless = new ArrayList<>();
        List<String> awaited = new ArrayList<>();
        for (ObservedMove move : seen.foreign()) {
            findObstacle(move, brokers)
                    .ifPresentOrElse(why -> endless.add(describeEndless(move, why)), () -> awaited.add(describe(move)));
        }
        seen.wedged().stream()
                .filter(move -> !move.isOwnReassignment())
                .forEach(move -> endless.add(describeEndless(move, "it adds and removes the same broker")));
        return new ForeignCopies(endless, awaited);
    }

    private static Optional<String> findObstacle(ObservedMove move, BrokerWatch brokers) {
        List<Integer> receivers =
                Route.without(move.reassignment().adding(), move.partition().isr());
        Set<Integer> lost = new TreeSet<>(brokers.lost(move.partition().replicas()));
        lost.addAll(brokers.failedDisks().lostReplicas(move.name(), move.partition()));
        if (!brokers.dependsOnLostReplicas(move.name(), move.partition())) {
            // Other replicas are still catching up, so only a lost receiver is certain to hold the reassignment.
            lost.retainAll(receivers);
        }
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "it needs " + Text.named("broker", List.copyOf(lost)) + ", where the partition is offline");
    }

    private static String describe(ObservedMove move) {
        return move.name() + " is being reassigned to " + move.reassignment().target() + " by another client";
    }

    private static String describeEndless(ObservedMove move, String why) {
        return describe(move) + ", which cannot end because " + why
                + ": cancel that reassignment (Reassignments.cancel), and plan again";
    }
}
