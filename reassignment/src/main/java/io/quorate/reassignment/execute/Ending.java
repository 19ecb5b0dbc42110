// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.error.KafkaOperationException;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.reassignment.execute.ReassignmentResult.Outcome;
import io.quorate.reassignment.internal.ending.CallerRequests;
import io.quorate.reassignment.internal.moves.MoveTable;
import io.quorate.reassignment.internal.run.HaltException;
import io.quorate.reassignment.internal.run.RunContext;
import io.quorate.reassignment.internal.run.RunControl;
import io.quorate.reassignment.internal.run.Writes;
import io.quorate.result.OperationResult.Changed;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** How a {@link ReassignmentRun} has ended, and the cleanup that it leaves pending. The failure is not translated yet. */
record Ending(Outcome outcome, List<String> owed, Optional<RuntimeException> failure) {
    private static final List<String> LEFT_RUNNING = List.of(
            "copies in flight, throttles and cordons stay. Resume the run from its journal. Without one, plan again,"
                    + " remove throttles with ThrottleJanitor, and delete cordoned.log.dirs of brokers that are to stay");

    /** Returns the end of a run that has failed without cancelling its copies or cleaning up. */
    static Ending leftRunning(Optional<RuntimeException> failure) {
        return new Ending(Outcome.FAILED, LEFT_RUNNING, failure);
    }

    /** Ends a run after a failed login. Nothing can be cancelled or cleaned up, so the caller's requests are journaled for the next process. */
    static Ending afterFailedLogin(RunContext context, Reason reason) {
        CallerRequests.journalAfterFailure(context);
        return context.control().requested() == RunControl.Stop.DETACH
                ? new Ending(Outcome.DETACHED, List.of(), Optional.empty())
                : leftRunning(Optional.of(new HaltException("running a reassignment", List.of(reason))));
    }

    /** A run that leaves another preferred leader has not stopped cleanly, and the cluster is not consistent. */
    Ending withUnrestoredOrders(MoveTable table, Map<TopicPartition, List<Integer>> unrestored) {
        Optional<String> warning = UnfinishedMoves.describeUnrestoredOrders(table, unrestored);
        if (warning.isEmpty() || outcome == Outcome.COMPLETED || outcome == Outcome.DETACHED) {
            return this;
        }
        RuntimeException cause = failure.orElseGet(() -> new HaltException(
                "moving replicas",
                HaltException.problemsOf(Problem.Kind.FAILED, List.of("An order of replicas could not be restored"))));
        return new Ending(
                outcome == Outcome.FAILED ? outcome : Outcome.INCOMPLETE,
                owed,
                Optional.of(HaltException.withWarning(cause, warning.get())));
    }

    /** Returns the failure as users get it. */
    Optional<KafkaOperationException> publicFailure() {
        return failure.map(error -> HaltException.translate("running a reassignment", error));
    }

    /** Says what the run has changed, given whether it leaves anything other than its pending cleanup. */
    Changed changed(boolean leavesChanges, Writes writes) {
        if (!leavesChanges && owed.isEmpty()) {
            return Changed.NOTHING;
        }
        return switch (outcome) {
            case COMPLETED -> leavesChanges ? Changed.ALL : Changed.PART;
            // A run that could not clean up has lost its journal or its sight of the cluster, and Kafka may still be
            // copying.
            case FAILED -> writes.hasUnconfirmed() || !owed.isEmpty() ? Changed.UNKNOWN : Changed.PART;
            case DETACHED -> writes.hasUnconfirmed() ? Changed.UNKNOWN : Changed.PART;
            case INCOMPLETE, CANCELLED, DRAINED -> Changed.PART;
        };
    }
}
