// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import java.util.Optional;

/**
 * A warning to review before executing a reassignment plan.
 *
 * @param kind the category
 * @param text one or two sentences that give the values involved and the remedy
 * @param unverified what planning could not read, if the warning is about that
 */
public record PlanWarning(Kind kind, String text, Optional<Problem> unverified) implements Finding {
    /**
     * Creates a warning about something that was checked.
     *
     * @param kind what the warning is about
     * @param text the warning
     */
    public PlanWarning(Kind kind, String text) {
        this(kind, text, Optional.empty());
    }

    static PlanWarning unverified(Kind kind, Problem problem) {
        return new PlanWarning(kind, problem.message(), Optional.of(problem));
    }

    /** What a warning is about. */
    public enum Kind {
        /** Partitions are not spread over racks. */
        RACKS,
        /** The replication factor equals {@code min.insync.replicas}, so writes stop if one broker is down. */
        MIN_ISR,
        /** A broker holds more replicas than is advisable. */
        REPLICAS_PER_BROKER,
        /**
         * After the moves, the brokers are less evenly loaded than the {@link MovementPolicy} aims for. That policy determines which
         * replicas the plan may move.
         */
        BALANCE,
        /** The plan moves a partition's only live replica, so the partition has no redundancy during the copy. */
        SINGLE_REPLICA,
        /** A replica is offline or out of sync. */
        OFFLINE,
        /** Sizes or free disk space are not known. */
        SIZES,
        /**
         * The search for the optimal plan reached its step limit. {@link MovementBound#gap()} says how far the plan may be from the
         * optimum.
         */
        BUDGET,
        /** The request's {@linkplain ReassignmentRequest.Builder#traffic traffic rates} are incomplete, or were not used for balancing. */
        TRAFFIC,
        /**
         * Reassignments were in flight, and the plan counts their partitions as already moved. If they belong to an interrupted run in the
         * same journal, starting the plan cancels those that it does not need.
         */
        IN_FLIGHT,
        /**
         * The plan would be refused if it were started now. Either another tool has a {@linkplain io.quorate.cluster.Claim claim} on a
         * broker in the plan, or the claims could not be read. A claim is an expiring lock that shows that a tool is working on the broker.
         */
        CLAIMED,
        /** Some brokers in the plan may run a Kafka release with a known bug, and the plan can trigger that bug. */
        KAFKA_BUG,
        /**
         * A broker that receives a partition is configured differently from the current leader. The broker retains fewer records, has a
         * lower maximum record size, or lacks tiered storage.
         */
        RECEIVER_SETTINGS,
        /**
         * The plan frees disk space or copies a lot of data, so you may want to shrink topics first, but some topics use tiered storage. To
         * shrink the replicas of a tiered topic, lower {@code local.retention.ms} or {@code local.retention.bytes}, which loses no records.
         * A lower {@code retention.ms} or {@code retention.bytes} deletes remote records before it frees any local space.
         */
        TIERED_STORAGE,
        /** The log dir to empty holds, or may hold, the metadata log of a KRaft node. Move that log before you remove the disk. */
        METADATA_LOG
    }

    /** {@return {@code WARNING}: it does not block the plan} */
    @Override
    public Level level() {
        return Level.WARNING;
    }

    @Override
    public String message() {
        return text;
    }

    /** {@return an empty string, because the message includes the remedy} */
    @Override
    public String remedy() {
        return "";
    }

    @Override
    public String toString() {
        return text;
    }
}
