// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.internal.config.Tiering;
import io.quorate.internal.text.Text;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** Health findings about replica and leader placement: the cluster works, but may not tolerate the next failure. */
public sealed interface PlacementFinding extends HealthFinding {
    /**
     * The replicas of some partitions are spread over racks less evenly than they could be.
     *
     * @param partitions the affected partitions
     * @param racks the number of racks across all brokers of the cluster
     */
    record RackUnsafe(List<TopicPartition> partitions, int racks) implements PlacementFinding {
        /** Copies the partitions. */
        public RackUnsafe {
            partitions = List.copyOf(partitions);
        }

        @Override
        public String id() {
            return "partitions-rack-unsafe";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.WARNING;
        }

        @Override
        public String message() {
            return FindingPhrases.countWithExamples(partitions, "partition has", "partitions have")
                    + " more replicas in one rack than necessary; the cluster has " + racks + " racks.";
        }

        @Override
        public String producerImpact() {
            return "At risk: writes with acks=all may fail if that rack is lost.";
        }

        @Override
        public String consumerImpact() {
            return "At risk: reads may fail if that rack is lost.";
        }

        @Override
        public String remedy() {
            return "Once all brokers are online, spread the replicas with ReassignmentGoal.repairRacks() (quorate-reassignment).";
        }
    }

    /**
     * Partitions have one replica only.
     *
     * @param partitions the affected partitions; partitions of internal topics come first
     * @param internal how many of them belong to internal topics
     */
    record SingleReplica(List<TopicPartition> partitions, int internal) implements PlacementFinding {
        /** Copies the partitions. */
        public SingleReplica {
            partitions = List.copyOf(partitions);
        }

        @Override
        public String id() {
            return "partitions-single-replica";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.INFO;
        }

        @Override
        public String message() {
            return FindingPhrases.countWithExamples(partitions, "partition has", "partitions have")
                    + " a single replica" + (internal > 0 ? ", " + internal + " of them in internal topics" : "") + ".";
        }

        @Override
        public String producerImpact() {
            return "Blocked whenever that broker is down; its disk has the only copy.";
        }

        @Override
        public String consumerImpact() {
            return internal
                            > partitions.stream()
                                    .filter(partition -> partition.topic().equals(Tiering.METADATA_TOPIC))
                                    .count()
                    ? "Blocked whenever that broker is down, as are the groups that it coordinates."
                    : "Blocked whenever that broker is down.";
        }

        @Override
        public String remedy() {
            return "Raise the replication factor to 3 (DurabilityPlanner in quorate-reassignment).";
        }
    }

    /**
     * Topics will reject writes with {@code acks=all} as soon as one replica is out of sync.
     *
     * @param topics the affected topics, in alphabetical order
     */
    record MinIsrWithoutSpare(List<TopicSetting> topics) implements PlacementFinding {
        /** Copies the topics. */
        public MinIsrWithoutSpare {
            topics = List.copyOf(topics);
        }

        @Override
        public String id() {
            return "min-isr-without-spare";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.WARNING;
        }

        @Override
        public String message() {
            return FindingPhrases.countWithExamples(topics, "topic has", "topics have")
                    + " a min.insync.replicas equal to or above the replication factor.";
        }

        @Override
        public String producerImpact() {
            return "At risk: writes with acks=all fail when any replica is down, even for a restart.";
        }

        @Override
        public String consumerImpact() {
            return "Unaffected.";
        }

        @Override
        public String remedy() {
            // With two replicas, a lower min ISR would let a write be acknowledged by a single one.
            return topics.stream().anyMatch(topic -> topic.replicationFactor() < 3)
                    ? "First raise the replication factor to at least 3 (DurabilityPlanner in quorate-reassignment), because with a"
                            + " min.insync.replicas of 1 an acknowledged record may have only one copy. Then, where no replica is spare yet,"
                            + " set min.insync.replicas to the replication factor minus 1."
                    : "Set min.insync.replicas to the replication factor minus 1.";
        }
    }

    /**
     * The {@code min.insync.replicas} and replication factor of a topic.
     *
     * @param topic its name
     * @param minIsr the configured value
     * @param replicationFactor the lowest replication factor among its partitions
     */
    record TopicSetting(String topic, int minIsr, int replicationFactor) {
        @Override
        public String toString() {
            return topic + ": " + minIsr + " of " + replicationFactor;
        }
    }

    /**
     * Many partitions are not led by their preferred leader, although the preferred leader is in sync.
     *
     * @param partitions the number of such partitions
     * @param of the total number of partitions
     */
    record LeadersImbalanced(int partitions, int of) implements PlacementFinding {
        @Override
        public String id() {
            return "leaders-imbalanced";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.INFO;
        }

        @Override
        public String message() {
            return partitions + " of " + Text.count(of, "partition") + " ("
                    + FindingPhrases.percent((double) partitions / of) + ") " + Text.plural(partitions, "is", "are")
                    + " not led by the preferred leader.";
        }

        @Override
        public String producerImpact() {
            return "Load may be uneven across the brokers.";
        }

        @Override
        public String consumerImpact() {
            return producerImpact();
        }

        @Override
        public String remedy() {
            return "Wait for leader.imbalance.check.interval.seconds (5 min by default), or elect the preferred leaders"
                    + " (quorate.elections().electPreferred()).";
        }
    }
}
