// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ControllerEndpoint;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.PartitionMove;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A step of a durability plan, which brings a cluster to the desired replication factor, {@code min.insync.replicas} and number of
 * controllers. Steps run in plan order; each is idempotent, and the cluster is consistent between any two of them.
 */
public sealed interface DurabilityStep
        permits DurabilityStep.AwaitBrokers,
                DurabilityStep.AddVoter,
                ReplaceVoter,
                ForgetNode,
                DurabilityStep.ReplicaChange,
                DurabilityStep.AwaitFullIsr,
                DurabilityStep.MinIsrChange,
                DurabilityStep.SpreadLeaders {
    /** {@return a one-line description of the step} */
    String describe();

    /**
     * Waits until the brokers that will receive replicas are registered and not fenced. Changes nothing.
     *
     * @param nodeIds their node ids
     */
    record AwaitBrokers(Set<Integer> nodeIds) implements DurabilityStep {
        /** Copies the ids. */
        public AwaitBrokers {
            nodeIds = Set.copyOf(nodeIds);
        }

        @Override
        public String describe() {
            return "Wait for " + Text.named("broker", new TreeSet<>(nodeIds)) + " to be online";
        }
    }

    /**
     * Adds a controller as a voter after the controller has caught up with the metadata log. Requires Kafka 3.9 or later (KIP-853).
     *
     * @param nodeId the controller
     * @param directoryId the id of its metadata log directory
     * @param endpoints its controller endpoints
     */
    record AddVoter(int nodeId, Uuid directoryId, List<ControllerEndpoint> endpoints) implements DurabilityStep {
        /** Copies the endpoints. */
        public AddVoter {
            endpoints = List.copyOf(endpoints);
        }

        @Override
        public String describe() {
            return Text.printable("Add controller " + nodeId + " ("
                    + endpoints.getFirst().endpoint() + ") to the quorum once it has caught up");
        }
    }

    /** Changes the replication factor of partitions of one topic. */
    sealed interface ReplicaChange extends DurabilityStep permits GrowReplicas, ShrinkReplicas {
        /** {@return the topic's name} */
        String topic();

        /** {@return the topic's id, which changes if the topic is deleted and recreated} */
        Uuid topicId();

        /** {@return the replica changes} */
        List<PartitionMove> moves();

        /** {@return the total number of bytes that are copied over the network for all new replicas} */
        long bytes();
    }

    /**
     * Adds replicas to partitions of a topic. Existing replicas are kept, in their order.
     *
     * @param topic the topic's name
     * @param topicId the topic's id, which changes if the topic is deleted and recreated
     * @param moves the partitions that gain replicas
     * @param bytes the total bytes to copy over the network
     */
    record GrowReplicas(String topic, Uuid topicId, List<PartitionMove> moves, long bytes) implements ReplicaChange {
        /** Copies the moves. */
        public GrowReplicas {
            moves = List.copyOf(moves);
        }

        @Override
        public String describe() {
            int before =
                    moves.stream().mapToInt(move -> move.from().size()).min().orElse(0);
            int after = moves.stream().mapToInt(move -> move.to().size()).max().orElse(0);
            return "Raise the replication factor of " + topic + " from " + before + " to " + after + ": "
                    + Text.count(moves.size(), "partition") + ", copying " + Text.bytes(bytes);
        }
    }

    /**
     * Waits until every replica of the topics is in the ISR. Changes nothing.
     *
     * @param topics their names
     */
    record AwaitFullIsr(Set<String> topics) implements DurabilityStep {
        /** Copies the names. */
        public AwaitFullIsr {
            topics = Set.copyOf(topics);
        }

        @Override
        public String describe() {
            return "Wait until every replica of " + Text.count(topics.size(), "topic") + " is in the ISR";
        }
    }

    /** Changes {@code min.insync.replicas}. A run applies consecutive steps of this type together. */
    sealed interface MinIsrChange extends DurabilityStep permits RaiseMinIsr, RaiseDefaultMinIsr, LowerMinIsr {}

    /**
     * Raises a topic's {@code min.insync.replicas} after all of its replicas have joined the ISR.
     *
     * @param topic the topic's name
     * @param topicId the topic's id
     * @param from the current value
     * @param to the new value
     */
    record RaiseMinIsr(String topic, Uuid topicId, int from, int to) implements MinIsrChange {
        @Override
        public String describe() {
            return "Set min.insync.replicas=" + to + " on " + topic + " (now " + from + ")";
        }
    }

    /**
     * Raises the cluster default of {@code min.insync.replicas}, for topics that are created later.
     *
     * @param from the lowest current value among the brokers
     * @param to the new value
     */
    record RaiseDefaultMinIsr(int from, int to) implements MinIsrChange {
        @Override
        public String describe() {
            return "Set min.insync.replicas=" + to + " as the cluster default (now " + from + ")";
        }
    }

    /**
     * Lowers a topic's {@code min.insync.replicas} before replicas are removed. The reverse order could block {@code acks=all} producers.
     *
     * @param topic the topic's name
     * @param topicId the topic's id
     * @param from the current value
     * @param to the new value
     */
    record LowerMinIsr(String topic, Uuid topicId, int from, int to) implements MinIsrChange {
        @Override
        public String describe() {
            return "Lower min.insync.replicas of " + topic + " from " + from + " to " + to;
        }
    }

    /**
     * Removes replicas from partitions of a topic, after {@code min.insync.replicas} has been lowered. The preferred leader is never
     * removed while it is live.
     *
     * @param topic the topic's name
     * @param topicId the topic's id, which changes if the topic is deleted and recreated
     * @param moves the partitions that lose replicas
     */
    record ShrinkReplicas(String topic, Uuid topicId, List<PartitionMove> moves) implements ReplicaChange {
        /** Copies the moves. */
        public ShrinkReplicas {
            moves = List.copyOf(moves);
        }

        @Override
        public long bytes() {
            return 0;
        }

        @Override
        public String describe() {
            int before =
                    moves.stream().mapToInt(move -> move.from().size()).max().orElse(0);
            int after = moves.stream().mapToInt(move -> move.to().size()).min().orElse(0);
            return "Lower the replication factor of " + topic + " from " + before + " to " + after + ": "
                    + Text.count(moves.size(), "partition");
        }
    }

    /**
     * Reorders replicas so that preferred leadership is balanced across the brokers, and then elects the preferred leaders. No data is
     * copied.
     *
     * @param reorders the partitions whose replica order changes
     * @param elections the partitions whose preferred leader is elected afterwards
     */
    record SpreadLeaders(List<PartitionMove> reorders, Set<TopicPartition> elections) implements DurabilityStep {
        /** Copies the collections. */
        public SpreadLeaders {
            reorders = List.copyOf(reorders);
            elections = Set.copyOf(elections);
        }

        @Override
        public String describe() {
            return "Balance leaders: change the preferred leader of " + Text.count(reorders.size(), "partition")
                    + ", run elections for " + elections.size();
        }
    }
}
