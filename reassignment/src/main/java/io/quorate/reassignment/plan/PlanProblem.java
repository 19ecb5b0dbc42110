// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** A reason why the planner found no valid plan for a request to reassign replicas. */
public sealed interface PlanProblem extends Problem {
    /** {@return the problem and its remedy, in one or two sentences} */
    String describe();

    @Override
    default String message() {
        return describe();
    }

    /** {@return an empty string, because the message includes the remedy} */
    @Override
    default String remedy() {
        return "";
    }

    /**
     * The request names a broker that the cluster does not have, or that cannot do what is asked of it.
     *
     * @param broker the node id
     * @param reason the cause and the remedy
     * @param kind {@code NEEDS_CONSENT} if the broker may lose records, and the request can accept that; otherwise {@code INVALID}
     */
    record UnusableBroker(int broker, String reason, Kind kind) implements PlanProblem {
        /**
         * Creates a problem of the kind {@code INVALID}.
         *
         * @param broker the node id
         * @param reason the cause and the remedy
         */
        public UnusableBroker(int broker, String reason) {
            this(broker, reason, Kind.INVALID);
        }

        @Override
        public Subject subject() {
            return new Subject.Broker(broker);
        }

        @Override
        public Optional<Class<? extends Throwable>> errorType() {
            return kind == Kind.INVALID ? Optional.of(InvalidReplicaAssignmentException.class) : Optional.empty();
        }

        @Override
        public String describe() {
            return "Broker " + broker + ": " + reason;
        }
    }

    /**
     * The request names a topic or a partition that the cluster does not have.
     *
     * @param subject the topic or partition
     * @param reason the cause and the remedy
     * @param kind {@code NOT_FOUND}, or {@code INVALID} if the partition exists, but the request may not name it in this way
     */
    record UnknownPartition(Subject subject, String reason, Kind kind) implements PlanProblem {
        /** {@return the name of the topic or partition} */
        public String name() {
            return subject instanceof Subject.Topic topic ? topic.name() : subject.text();
        }

        @Override
        public Optional<Class<? extends Throwable>> errorType() {
            return Optional.of(
                    kind == Kind.NOT_FOUND
                            ? UnknownTopicOrPartitionException.class
                            : InvalidReplicaAssignmentException.class);
        }

        @Override
        public String describe() {
            return Text.printable(name() + ": " + reason);
        }
    }

    /**
     * There are fewer eligible brokers than the replication factor requires.
     *
     * @param topic the topic
     * @param replicationFactor the target replication factor
     * @param brokers how many brokers may hold the topic's replicas
     */
    record TooFewBrokers(String topic, int replicationFactor, int brokers) implements PlanProblem {
        @Override
        public Kind kind() {
            return Kind.INVALID;
        }

        @Override
        public Subject subject() {
            return new Subject.Topic(topic);
        }

        @Override
        public Optional<Class<? extends Throwable>> errorType() {
            return Optional.of(InvalidReplicationFactorException.class);
        }

        @Override
        public String describe() {
            return "Topic " + topic + " needs " + Text.count(replicationFactor, "replica")
                    + " per partition, but only "
                    + Text.count(brokers, "broker is", "brokers are")
                    + " eligible. Start offline brokers, add or name more brokers, exclude fewer, or lower the replication factor.";
        }
    }

    /**
     * Partitions cannot be spread over racks as {@link RackRule#STRICT} requires.
     *
     * @param partitions examples of the affected partitions
     * @param count the total number of affected partitions
     * @param reason the cause
     */
    record RacksNotSpread(List<String> partitions, int count, String reason) implements PlanProblem {
        /** Copies the partitions. */
        public RacksNotSpread {
            partitions = List.copyOf(partitions);
        }

        @Override
        public Kind kind() {
            return Kind.UNSAFE;
        }

        @Override
        public Subject subject() {
            return new Subject.Cluster();
        }

        @Override
        public String describe() {
            return Text.count(count, "partition") + " cannot be spread over racks (" + String.join(", ", partitions)
                    + (count > partitions.size() ? ", ..." : "") + "): " + reason
                    + " Add brokers to the racks that have too few, run a plan with the goal RepairRacks first if there"
                    + " are enough, or use RackRule.BEST_EFFORT.";
        }
    }

    /**
     * Replicas cannot be placed without exceeding the free disk space or a limit set in the request.
     *
     * @param broker the broker that is full, or -1 if all are
     * @param reason the limit that would be exceeded, the values involved, and the remedy
     */
    record NoRoom(int broker, String reason) implements PlanProblem {
        @Override
        public Kind kind() {
            return Kind.UNSAFE;
        }

        @Override
        public Subject subject() {
            return broker < 0 ? new Subject.Cluster() : new Subject.Broker(broker);
        }

        @Override
        public String describe() {
            return (broker < 0
                            ? "No broker has enough capacity: "
                            : "Broker " + broker + " does not have enough capacity: ")
                    + reason;
        }
    }

    /**
     * The target replication factor is too low for the topic's {@code min.insync.replicas}.
     *
     * @param topic the topic
     * @param replicationFactor the target replication factor
     * @param minInSyncReplicas the configured value
     */
    record BelowMinIsr(String topic, int replicationFactor, int minInSyncReplicas) implements PlanProblem {
        @Override
        public Kind kind() {
            return Kind.UNSAFE;
        }

        @Override
        public Subject subject() {
            return new Subject.Topic(topic);
        }

        @Override
        public String describe() {
            return "Topic " + topic + " would have " + Text.count(replicationFactor, "replica")
                    + " per partition, but its min.insync.replicas is " + minInSyncReplicas
                    + ": producers with acks=all could not write." + " Lower min.insync.replicas first.";
        }
    }

    /**
     * Cluster state that the plan requires could not be read.
     *
     * @param section the missing information
     * @param reason the cause and the remedy
     * @param kind why it is missing
     * @param errorType the type of the error that prevented the read, if there was one
     */
    record NotSeen(String section, String reason, Kind kind, Optional<Class<? extends Throwable>> errorType)
            implements PlanProblem {
        /**
         * Creates a problem for which no read has failed.
         *
         * @param section the missing information
         * @param reason the cause and the remedy
         * @param kind why it is missing
         */
        public NotSeen(String section, String reason, Kind kind) {
            this(section, reason, kind, Optional.empty());
        }

        @Override
        public Subject subject() {
            return new Subject.Other(section);
        }

        @Override
        public String describe() {
            return "Could not read " + section + ": " + reason;
        }
    }
}
