// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.Gap;
import io.quorate.internal.remedy.DiskRemedies;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/**
 * A condition that currently prevents Quorate from applying a {@link DurabilityPolicy}. That policy states a cluster's target replication
 * factor, min ISR and number of controllers. If a plan has a problem, Quorate does not run the plan.
 */
public sealed interface DurabilityProblem extends Problem {
    /** {@return what was found, as a sentence} */
    String describe();

    /** {@return what to do about it, as a sentence} */
    @Override
    String remedy();

    @Override
    default String message() {
        return describe();
    }

    /**
     * Information that the plan requires could not be read.
     *
     * @param gap the missing information and its cause
     */
    record NotObserved(Gap gap) implements DurabilityProblem {
        @Override
        public Kind kind() {
            return gap.kind();
        }

        @Override
        public Subject subject() {
            return gap.subject();
        }

        @Override
        public Optional<Class<? extends Throwable>> errorType() {
            return gap.errorType();
        }

        @Override
        public String describe() {
            return "Could not read " + gap.describe() + ".";
        }

        @Override
        public String remedy() {
            return gap.category() == Gap.Category.UNSUPPORTED
                    ? "The policy cannot be applied without it. To change only replicas, use the goal ChangeReplicationFactor."
                    : "Fix the cause and plan again; the policy cannot be checked without this information.";
        }
    }

    /**
     * Too few brokers are online for the target replication factor.
     *
     * @param needed how many brokers are needed
     * @param online the node ids of the brokers that are online
     */
    record NotEnoughBrokers(int needed, Set<Integer> online) implements DurabilityProblem {
        /** Copies the ids. */
        public NotEnoughBrokers {
            online = Set.copyOf(online);
        }

        @Override
        public Kind kind() {
            return Kind.INVALID;
        }

        @Override
        public Subject subject() {
            return new Subject.Cluster();
        }

        @Override
        public Optional<Class<? extends Throwable>> errorType() {
            return Optional.of(InvalidReplicationFactorException.class);
        }

        @Override
        public String describe() {
            return "Replication factor " + needed + " needs " + needed + " brokers, found " + online.size()
                    + " online: " + new TreeSet<>(online) + ".";
        }

        @Override
        public String remedy() {
            return "Start " + Text.count(needed - online.size(), "more broker") + " and plan again.";
        }
    }

    /**
     * A topic's {@code min.insync.replicas} exceeds the target replication factor.
     *
     * @param topic the topic
     * @param replicationFactor the target replication factor
     * @param minInSyncReplicas the topic's {@code min.insync.replicas}
     */
    record BelowMinIsr(String topic, int replicationFactor, int minInSyncReplicas) implements DurabilityProblem {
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
            return "Topic " + topic + " has min.insync.replicas=" + minInSyncReplicas
                    + ", above the target replication factor " + replicationFactor
                    + ": producers with acks=all could not write.";
        }

        @Override
        public String remedy() {
            return "Lower its min.insync.replicas, or request a higher replication factor, and plan again.";
        }
    }

    /**
     * No broker can receive a missing replica.
     *
     * @param cause the problem that names the replica and explains why it cannot be placed
     */
    record NoPlacement(Problem cause) implements DurabilityProblem {
        @Override
        public Kind kind() {
            return cause.kind();
        }

        @Override
        public Subject subject() {
            return cause.subject();
        }

        @Override
        public Optional<Class<? extends Throwable>> errorType() {
            return cause.errorType();
        }

        @Override
        public String describe() {
            return "Cannot place the missing replicas: " + cause.message();
        }

        @Override
        public String remedy() {
            return "Make sure that enough brokers can receive replicas (online, not cordoned, with readable log dirs"
                    + " and enough retention) and plan again.";
        }
    }

    /**
     * A partition has a replica on a broker that is offline or not registered.
     *
     * @param nodeId the broker's node id
     * @param replicas how many replicas it holds
     */
    record DeadBroker(int nodeId, int replicas) implements DurabilityProblem {
        @Override
        public Kind kind() {
            return Kind.UNSAFE;
        }

        @Override
        public Subject subject() {
            return new Subject.Broker(nodeId);
        }

        @Override
        public String describe() {
            return "Broker " + nodeId + " is offline and hosts " + Text.count(replicas, "replica") + ".";
        }

        @Override
        public String remedy() {
            return "Start it and wait until it is in sync. " + LostNodeRemedies.REMOVE_BROKER;
        }
    }

    /**
     * A partition has no leader, so it cannot be copied.
     *
     * @param partition the partition
     * @param candidates the brokers that could lead the partition, one of which must come back. These are the members of the ISR and the
     *     eligible leader replicas (ELR). If both sets are empty, the candidates are the members of the last known ELR. If there is still
     *     no candidate, the list contains all replicas
     */
    record OfflinePartition(TopicPartition partition, List<Integer> candidates) implements DurabilityProblem {
        /** Copies the ids. */
        public OfflinePartition {
            candidates = List.copyOf(candidates);
        }

        @Override
        public Kind kind() {
            return Kind.UNSAFE;
        }

        @Override
        public Subject subject() {
            return new Subject.Partition(partition);
        }

        @Override
        public String describe() {
            return partition + " has no leader.";
        }

        @Override
        public String remedy() {
            return "Start one of the brokers " + candidates + " first. " + LostNodeRemedies.ELECT_UNCLEANLY;
        }
    }

    /**
     * A partition is already being reassigned, and that reassignment does not match the durability policy.
     *
     * @param partition the partition
     * @param target the target replicas of that reassignment
     */
    record ForeignReassignment(TopicPartition partition, List<Integer> target) implements DurabilityProblem {
        /** Copies the ids. */
        public ForeignReassignment {
            target = List.copyOf(target);
        }

        @Override
        public Kind kind() {
            return Kind.CONFLICT;
        }

        @Override
        public Subject subject() {
            return new Subject.Partition(partition);
        }

        @Override
        public String describe() {
            return partition + " is being reassigned to " + target + " by another client.";
        }

        @Override
        public String remedy() {
            return "Wait for the reassignment to finish, or cancel it (Reassignments.cancel), and plan again.";
        }
    }

    /**
     * A broker has a log dir that failed.
     *
     * @param nodeId the broker
     * @param path the log dir
     * @param cause the error that the broker reports
     */
    record FailedLogDir(int nodeId, String path, String cause) implements DurabilityProblem {
        @Override
        public Kind kind() {
            return Kind.UNSAFE;
        }

        @Override
        public Subject subject() {
            return new Subject.Broker(nodeId);
        }

        @Override
        public String describe() {
            return Text.printable("Log dir " + path + " of broker " + nodeId + " has failed: " + cause + ".");
        }

        @Override
        public String remedy() {
            return DiskRemedies.FAILED_LOG_DIR + " Or decommission the broker and stop it.";
        }
    }

    /**
     * A log dir may not have room for the replicas that would be copied into it.
     *
     * @param nodeId the broker
     * @param path the log dir
     * @param needed the bytes that may be copied into the log dir, plus headroom for records that are produced meanwhile
     * @param usable the free bytes; -1 if the broker does not report them
     */
    record NotEnoughDisk(int nodeId, String path, long needed, long usable) implements DurabilityProblem {
        @Override
        public Kind kind() {
            return Kind.UNSAFE;
        }

        @Override
        public Subject subject() {
            return new Subject.Broker(nodeId);
        }

        @Override
        public String describe() {
            return Text.printable("Broker " + nodeId + " needs up to " + Text.bytes(needed) + " in " + path + ", where "
                    + (usable < 0 ? "the free space is unknown" : Text.bytes(usable) + " is free") + ".");
        }

        @Override
        public String remedy() {
            return "Free disk space, add a broker, or reduce retention (retention.ms, retention.bytes).";
        }
    }
}
