// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.InternalTopics;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Health findings about partitions and their replicas. */
public sealed interface PartitionFinding extends HealthFinding {
    /** {@return all affected partitions, sorted by topic name and partition number} */
    List<TopicPartition> partitions();

    /**
     * Partitions have no leader.
     *
     * @param partitions the affected partitions
     * @param startFirst the brokers to start, beginning with the one that recovers the most partitions
     */
    record Offline(List<TopicPartition> partitions, List<StartFirst> startFirst) implements PartitionFinding {
        /** Copies the lists. */
        public Offline {
            partitions = List.copyOf(partitions);
            startFirst = List.copyOf(startFirst);
        }

        @Override
        public String id() {
            return "partitions-offline";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.CRITICAL;
        }

        @Override
        public String message() {
            return FindingPhrases.countWithExamples(partitions, "partition has", "partitions have") + " no leader.";
        }

        @Override
        public String producerImpact() {
            return "Blocked: sends fail with a TimeoutException after delivery.timeout.ms."
                    + InternalTopics.producerImpact(partitions);
        }

        @Override
        public String consumerImpact() {
            return "Blocked." + InternalTopics.consumerImpact(partitions);
        }

        @Override
        public String remedy() {
            String start = startFirst.isEmpty()
                    ? "Start the brokers that host their replicas."
                    : startFirst.stream().limit(3).map(StartFirst::describe).collect(Collectors.joining(" Then: "))
                            + " Check again after each start, because the eligible leaders can change.";
            return start + " " + LostNodeRemedies.ELECT_UNCLEANLY;
        }
    }

    /**
     * Partitions are below {@code min.insync.replicas} and reject writes with {@code acks=all}.
     *
     * @param partitions the affected partitions
     */
    record UnderMinIsr(List<TopicPartition> partitions) implements PartitionFinding {
        /** Copies the partitions. */
        public UnderMinIsr {
            partitions = List.copyOf(partitions);
        }

        @Override
        public String id() {
            return "partitions-under-min-isr";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.CRITICAL;
        }

        @Override
        public String message() {
            return FindingPhrases.countWithExamples(partitions, "partition has", "partitions have")
                    + " fewer in-sync replicas than min.insync.replicas.";
        }

        @Override
        public String producerImpact() {
            return "Blocked with acks=all (a TimeoutException after delivery.timeout.ms, not NotEnoughReplicas);"
                    + " with acks=1, writes continue and may be lost." + InternalTopics.producerImpact(partitions);
        }

        @Override
        public String consumerImpact() {
            return "Can read up to the high watermark, but receive no new records."
                    + InternalTopics.consumerImpact(partitions);
        }

        @Override
        public String remedy() {
            return "Bring the missing replicas back (see partitions-under-replicated), or reassign them if their"
                    + " broker is permanently lost. Lowering min.insync.replicas (configs().apply) resumes writes"
                    + " at once, but risks losing acknowledged records. If no replica is missing, the value exceeds the"
                    + " replication factor, which brokers before Kafka 3.7 enforce: lower it, or add replicas.";
        }
    }

    /**
     * Partitions have exactly {@code min.insync.replicas} in-sync replicas, and at least one replica is out of sync.
     *
     * @param partitions the affected partitions
     */
    record AtMinIsr(List<TopicPartition> partitions) implements PartitionFinding {
        /** Copies the partitions. */
        public AtMinIsr {
            partitions = List.copyOf(partitions);
        }

        @Override
        public String id() {
            return "partitions-at-min-isr";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.WARNING;
        }

        @Override
        public String message() {
            return FindingPhrases.countWithExamples(partitions, "partition has", "partitions have")
                    + " exactly min.insync.replicas in-sync replicas, with others out of sync.";
        }

        @Override
        public String producerImpact() {
            return "At risk: writes with acks=all fail if one more replica is lost.";
        }

        @Override
        public String consumerImpact() {
            return FindingPhrases.NOT_YET_AFFECTED;
        }

        @Override
        public String remedy() {
            return "Do not restart any broker; bring the missing replicas back first (see partitions-under-replicated),"
                    + " or reassign them if their broker is permanently lost.";
        }
    }

    /**
     * Partitions have out-of-sync replicas, other than those that a reassignment is adding.
     *
     * @param partitions the affected partitions
     * @param behind the brokers that have out-of-sync replicas, each with the likely cause; the broker missing from the most ISRs comes
     *     first
     */
    record UnderReplicated(List<TopicPartition> partitions, List<BehindBroker> behind) implements PartitionFinding {
        /** Copies the lists. */
        public UnderReplicated {
            partitions = List.copyOf(partitions);
            behind = List.copyOf(behind);
        }

        @Override
        public String id() {
            return "partitions-under-replicated";
        }

        @Override
        public HealthSeverity severity() {
            return HealthSeverity.WARNING;
        }

        @Override
        public String message() {
            boolean common = behind.size() == 1 && partitions.size() > 1;
            return FindingPhrases.countWithExamples(partitions, "partition is", "partitions are")
                    + " under-replicated. "
                    + behind.stream().limit(3).map(BehindBroker::describe).collect(Collectors.joining(" "))
                    + (behind.size() > 3
                            ? " " + Text.count(behind.size() - 3L, "more broker is", "more brokers are")
                                    + " out of sync."
                            : "")
                    + (common ? " All other brokers are in sync." : "");
        }

        @Override
        public String producerImpact() {
            return "Unaffected so far, but new records have fewer copies than configured.";
        }

        @Override
        public String consumerImpact() {
            return FindingPhrases.NOT_YET_AFFECTED;
        }

        @Override
        public String remedy() {
            Set<BehindBroker.Cause> causes =
                    behind.stream().flatMap(broker -> broker.causes().stream()).collect(Collectors.toSet());
            return causes.stream().sorted().map(BehindBroker.Cause::remedy).collect(Collectors.joining(" "))
                    + (Set.of(
                                            BehindBroker.Cause.BROKER_DOWN,
                                            BehindBroker.Cause.BROKER_SILENT,
                                            BehindBroker.Cause.LOG_DIR_FAILED)
                                    .containsAll(causes)
                            ? ""
                            : " If a replica does not grow, " + LostNodeRemedies.CORRUPT_SOURCE
                                    + ". If it repeats \"out of range\" for an idle partition whose leader has changed its log dir"
                                    + " (KAFKA-15608), write a record to the partition, or change or restart its leader.");
        }
    }
}
