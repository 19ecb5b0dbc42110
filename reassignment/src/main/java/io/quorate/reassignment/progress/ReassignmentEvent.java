// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.progress;

import io.quorate.internal.LostBroker;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.throttle.ThrottleEvent;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** Something that happened while a reassignment plan was run. */
public sealed interface ReassignmentEvent {
    /** {@return the event as text for people} */
    String describe();

    /**
     * The run began, or took up what another process had begun.
     *
     * @param moves how many moves the plan has
     * @param resumed {@code true} if the journal knew the run
     */
    record Started(int moves, boolean resumed) implements ReassignmentEvent {
        @Override
        public String describe() {
            return (resumed ? "Resuming a run of " : "Starting a run of ") + Text.count(moves, "move");
        }
    }

    /**
     * The run went over to something else.
     *
     * @param phase what it is at now
     */
    record PhaseChanged(ReassignmentPhase phase) implements ReassignmentEvent {
        @Override
        public String describe() {
            return "Phase: " + phase.describe();
        }
    }

    /**
     * Something was copied, or settled.
     *
     * @param progress how far the run is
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
     * @param moves the steps that began: the replicas of now, and those of this step
     */
    record MovesStarted(List<PartitionMove> moves) implements ReassignmentEvent {
        /** Copies the list. */
        public MovesStarted {
            moves = List.copyOf(moves);
        }

        @Override
        public String describe() {
            return "Started " + Text.count(moves.size(), "move") + ", first: " + moves.get(0);
        }
    }

    /**
     * A move is settled.
     *
     * @param partition whose
     * @param state what has become of it
     * @param detail what was seen, if it is not done; that it was rolled back, if the run is being cancelled; else empty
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
     * Something keeps moves from being started, the run makes no progress, or a copy falls behind. Told when it changes, and every minute for such a copy.
     *
     * @param reasons a sentence for each; empty when nothing does any more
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
     * A broker that was to receive replicas is gone, or their log dir has failed; its moves were taken back. They go to others where the plan allows
     * it, else they wait for the broker.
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
     * A partition goes to another broker than planned.
     *
     * @param move what is done now, from the replicas of before the run
     * @param instead the target of the plan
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
     * @param partition how far it is
     */
    record Stalled(PartitionProgress partition) implements ReassignmentEvent {
        @Override
        public String describe() {
            return partition.partition() + " to " + partition.adding() + " has not reduced its lag for "
                    + Text.elapsed(partition.sinceGrowth())
                    + "; check that the throttle is above the write rate times the replication factor; "
                    + LostBroker.CORRUPT_SOURCE;
        }
    }

    /**
     * A reassignment can never end: a broker is being added and removed at once (Kafka 4.3, after somebody submitted the
     * replicas of before instead of cancelling).
     *
     * @param partition whose
     * @param mine {@code true} if it is a partition of this plan, which is then cancelled and begun again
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
     * Something happened to the throttle: somebody changed it, a broker could not be reached, or a list became too long.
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
     * @param outcome in which way
     * @param took how long it took
     */
    record Ended(String outcome, Duration took) implements ReassignmentEvent {
        @Override
        public String describe() {
            return outcome + " after " + Text.duration(took);
        }
    }
}
