// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.PartitionMove;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** An event in a run, which is the execution of a reassignment plan. Each move in the plan reassigns one partition. */
public sealed interface ReassignmentEvent {
    /** {@return the event as human-readable text} */
    String describe();

    /**
     * The run started or was resumed.
     *
     * @param moves how many moves the plan has between brokers, or else between log dirs
     * @param resumed {@code true} if the run was found in the journal, which records progress for crash recovery
     */
    record Started(int moves, boolean resumed) implements ReassignmentEvent {
        @Override
        public String describe() {
            return (resumed ? "Resuming a run of " : "Starting a run of ") + Text.count(moves, "move");
        }
    }

    /**
     * The run entered a new phase.
     *
     * @param phase the new phase
     */
    record PhaseChanged(ReassignmentPhase phase) implements ReassignmentEvent {
        @Override
        public String describe() {
            return "Phase: " + phase.describe();
        }
    }

    /**
     * Data was copied, or a move reached a final state.
     *
     * @param progress the run's progress
     */
    record Advanced(ReassignmentProgress progress) implements ReassignmentEvent {
        @Override
        public String describe() {
            return progress.describe();
        }
    }

    /**
     * Kafka was asked to reassign partitions.
     *
     * @param moves the submitted reassignments. If a partition moves in several steps, its entry has the target of the current step
     */
    record MovesStarted(List<PartitionMove> moves) implements ReassignmentEvent {
        /** Copies the list. */
        public MovesStarted {
            moves = List.copyOf(moves);
        }

        @Override
        public String describe() {
            return "Started " + Text.count(moves.size(), "move") + ", first: " + moves.getFirst();
        }
    }

    /**
     * A move reached a final state.
     *
     * @param partition the partition
     * @param state the final state
     * @param detail why the move did not complete, if the state is not {@code DONE}. If the run is cancelled and moves a partition back,
     *     that reverse move ends as {@code DONE}, and the text names the restored replicas. For any other {@code DONE}, the text is empty
     */
    record MoveSettled(TopicPartition partition, MoveState state, String detail) implements ReassignmentEvent {
        @Override
        public String describe() {
            if (state == MoveState.DONE && !detail.isEmpty()) {
                return partition + " " + detail;
            }
            return partition + " " + state.describe() + (detail.isEmpty() ? "" : ": " + detail);
        }
    }

    /**
     * The run is delayed. This happens if moves cannot be started, if no progress is being made, or if producers write faster than a
     * replica is copied. The event is sent when the reasons change, and every minute while a new replica falls behind.
     *
     * @param reasons a sentence for each reason; empty when the run is no longer held up
     */
    record Holding(List<String> reasons) implements ReassignmentEvent {
        /** Copies the list. */
        public Holding {
            reasons = List.copyOf(reasons);
        }

        @Override
        public String describe() {
            return reasons.isEmpty() ? "The run continues" : "Holding: " + String.join("; ", reasons);
        }
    }

    /**
     * A destination broker is offline, or the log dir for its new replicas has failed. The moves to that broker were cancelled. Each move
     * is redirected if another broker satisfies the plan's rack constraints, limits and goal. Otherwise, it waits for the original broker.
     *
     * @param broker its node id
     * @param cancelled the partitions that were being copied to it
     */
    record DestinationLost(int broker, List<TopicPartition> cancelled) implements ReassignmentEvent {
        /** Copies the list. */
        public DestinationLost {
            cancelled = List.copyOf(cancelled);
        }

        @Override
        public String describe() {
            return "Broker " + broker + " or its log dir is offline; cancelled "
                    + Text.count(cancelled.size(), "copy", "copies") + " to it";
        }
    }

    /**
     * A move was redirected to a different broker than planned.
     *
     * @param move the new move, from the partition's original replicas to the new target replicas
     * @param instead the target replicas that were planned before the redirection
     */
    record Redirected(PartitionMove move, List<Integer> instead) implements ReassignmentEvent {
        /** Copies the list. */
        public Redirected {
            instead = List.copyOf(instead);
        }

        @Override
        public String describe() {
            return move + " instead of " + instead;
        }
    }

    /**
     * A partition is being copied, and its lag has not shrunk for a while.
     *
     * @param partition the progress of the copy
     */
    record Stalled(PartitionProgress partition) implements ReassignmentEvent {
        @Override
        public String describe() {
            return partition.partition() + " to " + partition.adding() + " has not reduced its lag for "
                    + Text.elapsed(partition.sinceGrowth())
                    + "; check that the throttle is above the write rate times the replication factor; "
                    + LostNodeRemedies.CORRUPT_SOURCE;
        }
    }

    /**
     * A reassignment can never complete, because the same broker is being both added and removed. This happens on Kafka 4.3 if a client
     * tries to undo a reassignment by reassigning the partition to its original replicas, instead of cancelling the reassignment.
     *
     * @param partition the partition
     * @param mine {@code true} if the partition belongs to this plan. The run then cancels the reassignment and starts it again
     */
    record WedgeFound(TopicPartition partition, boolean mine) implements ReassignmentEvent {
        @Override
        public String describe() {
            return "The reassignment of " + partition
                    + " can never complete: a broker is being added and removed at the same time. "
                    + (mine ? "Cancelling and restarting it." : "It must be cancelled.");
        }
    }

    /**
     * Something happened to the throttle: another client changed it, a broker could not be reached, or a list of throttled replicas became
     * too long.
     *
     * @param event what happened
     */
    record ThrottleNoticed(ThrottleEvent event) implements ReassignmentEvent {
        @Override
        public String describe() {
            return event.describe();
        }
    }

    /**
     * The run has ended.
     *
     * @param outcome the name of the outcome
     * @param took how long it took
     */
    record Ended(String outcome, Duration took) implements ReassignmentEvent {
        @Override
        public String describe() {
            return outcome + " after " + Text.duration(took);
        }
    }
}
