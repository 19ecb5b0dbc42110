// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.reassignment.internal.admission.LargeCopies;
import io.quorate.reassignment.internal.admission.MoveOrder;
import io.quorate.reassignment.internal.admission.Slots;
import io.quorate.reassignment.internal.moves.Route.Pace;
import io.quorate.reassignment.journal.JournalSession;
import io.quorate.reassignment.plan.ReassignmentPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What all parts of a run share.
 *
 * @param plan what is to be done
 * @param gateway the cluster
 * @param journal what must survive the process
 * @param control paces the polls, and ends the run
 * @param limits how much at a time, and for how long
 * @param throttle limits how fast the run copies
 * @param reporter passes events to the listener
 * @param claims which brokers it may work on
 * @param receivers which brokers keep what they receive
 */
public record RunContext(
        ReassignmentPlan plan,
        ClusterGateway gateway,
        JournalSession journal,
        RunControl control,
        Limits limits,
        ThrottleKeeper throttle,

        RunReporter reporter,
        RunClaims claims,
        ReceiverGuard receivers) {
    /** The settings of {@code AdmissionLimits} and of the executor that a run goes by. */
    public record Limits(
            RunLimits chosen,
            Optional<Pace> requiredPace,
            Duration stalledAfter,
            Duration brokerGrace,
            boolean reroutesExplicitTargets) {
        public Limits with(RunLimits other) {
            return new Limits(other, requiredPace, stalledAfter, brokerGrace, reroutesExplicitTargets);
        }

        Slots slots() {
            return chosen.slots();
        }

        int startsPerSecond() {
            return chosen.mostStartsPerSecond();
        }

        Pace pace() {
            return requiredPace.orElse(chosen.allReplicasAtOnce() ? Pace.ALL_AT_ONCE : Pace.ONE_REPLICA_AT_A_TIME);
        }

        MoveOrder.Policy order() {
            return chosen.order();
        }
    }

    /** Returns the time by which durations are measured. */
    public long nanos() {
        return control.time().nanos();
    }

    public Instant now() {
        return control.time().now();
    }

    /** Returns a new count of large copies, for the throttle that applies now. */
    LargeCopies largeCopies() {
        return new LargeCopies(throttle.rate(), control.pollInterval(), limits.slots());
    }
}
