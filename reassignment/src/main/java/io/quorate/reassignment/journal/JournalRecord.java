// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.reassignment.plan.PartitionMove;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * One entry of a journal, which is the write-ahead log of a run. A run is the execution of a reassignment plan. All records except
 * {@link Ended}, {@link ThrottleRestored} and {@link CordonRestored} are written before the action that they describe.
 *
 * <p>The JSON form is stable: fields may be added, and readers skip fields that they do not know.
 */
public sealed interface JournalRecord {
    /** The maximum number of partitions in one record. */
    int MOST_MOVES = 500;

    /**
     * The first record of a plan. If you execute the same plan again, its unfinished run is resumed. However, if that run has ended, or
     * wrote only part of the plan to the journal, a new run begins and writes this record again. Readers then ignore the earlier records,
     * except for records of throttles and cordons that must still be restored.
     *
     * @param planId the id of the plan
     * @param clusterId the id of the cluster that the plan is for
     * @param begunAt the start time
     * @param partitions the number of partitions in the plan's initial {@link PlannedMoves} records, excluding moves that are added later
     */
    record PlanBegun(String planId, String clusterId, Instant begunAt, int partitions) implements JournalRecord {}

    /**
     * A part of the plan. It lists partitions of one topic, each with its original replica list and its target replica list. Once the whole
     * initial plan is in the journal, each further record of this type amends the plan. The run writes an amendment when it redirects moves
     * to other brokers, takes over moves from an earlier run, or adds moves.
     *
     * @param topic the topic's name
     * @param topicId its id
     * @param moves the moves; there must be at least one and at most {@link #MOST_MOVES}
     */
    record PlannedMoves(String topic, Uuid topicId, List<PartitionMove> moves) implements JournalRecord {
        /** Copies the moves and checks them. */
        public PlannedMoves {
            moves = checked(moves);
            for (PartitionMove move : moves) {
                if (!move.partition().topic().equals(topic)) {
                    throw new IllegalArgumentException(move + " is not a move of topic " + topic);
                }
            }
        }
    }

    /**
     * The run is about to ask the controller to start or cancel the reassignments of the partitions in {@code moves}.
     *
     * @param action the type of request
     * @param moves each partition's replica list before and after its move, as far as the run knows; there must be at least one move and at
     *     most {@link #MOST_MOVES}
     */
    record Intent(Action action, List<PartitionMove> moves) implements JournalRecord {
        /** The type of request. */
        public enum Action {
            /** A request to reassign the partitions. */
            REASSIGN,
            /** A request to cancel the reassignments of the partitions. */
            CANCEL
        }

        /** Copies the moves and checks them. */
        public Intent {
            moves = checked(moves);
        }
    }

    /**
     * The value of a throttle config before the run changes it. If another client changes the config, the run writes another record of this
     * type. The value in the latest record is the one that is restored.
     *
     * @param resource the topic or the broker
     * @param key the config key
     * @param before the value set on the resource itself; empty if there was none, even if a default applied
     */
    record ThrottlePreImage(ConfigResource resource, String key, Optional<String> before) implements JournalRecord {}

    /**
     * A throttle rate is about to be set on brokers.
     *
     * @param bytesPerSecond the rate
     */
    record ThrottleRate(long bytesPerSecond) implements JournalRecord {}

    /**
     * Replicas are about to be added to a throttled replica list. After a crash, this record shows which entries of the list were added by
     * the run rather than by other clients.
     *
     * @param resource the topic
     * @param key the config key
     * @param replicas the added replicas, in Kafka's format: {@code partition:broker}, separated by commas
     */
    record ThrottleListed(ConfigResource resource, String key, String replicas) implements JournalRecord {}

    /**
     * A throttled replica list is about to be set to {@code *}, because the replicas would not fit into a config value.
     *
     * @param resource the topic
     * @param key the config key
     */
    record ThrottleWidened(ConfigResource resource, String key) implements JournalRecord {}

    /**
     * A throttle config has been restored, or the run no longer has to restore it, for example because the broker was unregistered.
     *
     * @param resource the topic or the broker
     * @param key the config key
     */
    record ThrottleRestored(ConfigResource resource, String key) implements JournalRecord {}

    /**
     * The value of {@code cordoned.log.dirs} before the run cordons a broker.
     *
     * @param nodeId the broker
     * @param before the value set on the broker itself; empty if there was none
     */
    record CordonPreImage(int nodeId, Optional<String> before) implements JournalRecord {}

    /**
     * A broker's original {@code cordoned.log.dirs} has been restored.
     *
     * @param nodeId the broker
     */
    record CordonRestored(int nodeId) implements JournalRecord {}

    /**
     * The run enters a new phase.
     *
     * @param phase its name, as defined by the executor
     * @param at the timestamp
     */
    record PhaseEntered(String phase, Instant at) implements JournalRecord {}

    /**
     * The run is over. Nothing is in flight any more.
     *
     * @param outcome how it ended
     * @param at the timestamp
     */
    record Ended(Outcome outcome, Instant at) implements JournalRecord {
        /** How a run ends. A run that failed has not ended: it can be resumed. */
        public enum Outcome {
            /** The plan was carried out. Brokers that it emptied stay cordoned, and no later cleanup removes these cordons. */
            FINISHED,
            /** The run was cancelled, and the moves in flight were reverted. */
            CANCELLED
        }
    }

    private static List<PartitionMove> checked(List<PartitionMove> moves) {
        if (moves.isEmpty() || moves.size() > MOST_MOVES) {
            throw new IllegalArgumentException("Expected 1 to " + MOST_MOVES + " partitions in a record, found "
                    + moves.size() + ". Split larger lists over several records");
        }
        return List.copyOf(moves);
    }
}
