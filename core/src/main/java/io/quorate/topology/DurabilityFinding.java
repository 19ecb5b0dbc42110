// SPDX-License-Identifier: Apache-2.0
package io.quorate.topology;

import io.quorate.internal.text.Text;

/** A risk in the replication or storage settings of a topology (the declared layout of a cluster). */
public sealed interface DurabilityFinding extends TopologyFinding {
    /**
     * If a rack is lost, some partitions fall below {@code min.insync.replicas} and reject writes with {@code acks=all}.
     *
     * @param racks the number of racks
     * @param replicationFactor the replication factor
     * @param minInSyncReplicas the value of {@code min.insync.replicas}
     */
    record WritesLostWithRack(int racks, int replicationFactor, int minInSyncReplicas) implements DurabilityFinding {
        @Override
        public Severity severity() {
            return Severity.WARNING;
        }

        @Override
        public String message() {
            return "with default.replication.factor=" + replicationFactor + " over " + racks
                    + " racks, losing one rack leaves some partitions below min.insync.replicas="
                    + minInSyncReplicas;
        }

        @Override
        public String remedy() {
            return "Add a third rack or more replicas, or accept that writes stop when a rack is lost."
                    + " Existing topics change only with a reassignment.";
        }
    }

    /**
     * A rack has more than one replica of a partition.
     *
     * @param replicationFactor the replication factor
     * @param racks the number of racks
     */
    record ReplicationFactorAboveRacks(int replicationFactor, int racks) implements DurabilityFinding {
        @Override
        public Severity severity() {
            return Severity.INFO;
        }

        @Override
        public String message() {
            return "default.replication.factor=" + replicationFactor + " exceeds the number of racks (" + racks
                    + "): some replicas of a partition share a rack";
        }

        @Override
        public String remedy() {
            return "No action is needed if this is intended.";
        }
    }

    /**
     * A replication factor exceeds the number of brokers.
     *
     * @param key the config key
     * @param replicationFactor its value
     * @param brokers the number of brokers
     */
    record ReplicationFactorAboveBrokers(String key, int replicationFactor, int brokers) implements DurabilityFinding {
        @Override
        public Severity severity() {
            return Severity.ERROR;
        }

        @Override
        public String message() {
            return key + "=" + replicationFactor + ", but the topology has " + Text.count(brokers, "broker")
                    + ": such topics cannot be created";
        }

        @Override
        public String remedy() {
            return "Declare more brokers, or lower " + key + ".";
        }
    }

    /**
     * The min ISR is not below the replication factor, so writes need every replica to be in sync.
     *
     * @param key the config key
     * @param minInSyncReplicas its value
     * @param replicationFactor the replication factor
     */
    record MinIsrNotBelowReplicationFactor(String key, int minInSyncReplicas, int replicationFactor)
            implements DurabilityFinding {
        @Override
        public Severity severity() {
            return Severity.ERROR;
        }

        @Override
        public String message() {
            return key + "=" + minInSyncReplicas + " with replication factor " + replicationFactor
                    + ": every broker restart stops writes";
        }

        @Override
        public String remedy() {
            return "Set " + key + " to one less than the replication factor." + Remedies.CHANGE_OVERRIDES_TOO;
        }
    }

    /**
     * The min ISR is 1, so a record can be acknowledged while only one replica has it.
     *
     * @param key the config key
     */
    record MinIsrOfOne(String key) implements DurabilityFinding {
        @Override
        public Severity severity() {
            return Severity.WARNING;
        }

        @Override
        public String message() {
            return key
                    + "=1: a record can be acknowledged while only one broker has it, and is lost if that broker fails";
        }

        @Override
        public String remedy() {
            return "First give existing topics three replicas, or writes can stop. Then set " + key
                    + "=2, with replication factor 3." + Remedies.CHANGE_OVERRIDES_TOO;
        }
    }

    /**
     * Topics have fewer than three replicas.
     *
     * @param key the config key
     * @param replicationFactor its value
     */
    record TooFewReplicas(String key, int replicationFactor) implements DurabilityFinding {
        @Override
        public Severity severity() {
            return Severity.WARNING;
        }

        @Override
        public String message() {
            return key + "=" + replicationFactor
                    + ": with fewer than three replicas, a partition cannot be both durable and available during a"
                    + " broker restart";
        }

        @Override
        public String remedy() {
            return "Set " + key + "=3, which needs three brokers. Existing topics change only with a reassignment.";
        }
    }

    /** Unclean leader election is enabled, which can lose acknowledged records. */
    record UncleanElectionAllowed() implements DurabilityFinding {
        @Override
        public Severity severity() {
            return Severity.ERROR;
        }

        @Override
        public String message() {
            return "unclean.leader.election.enable=true: an out-of-sync replica can become leader, which silently loses"
                    + " the records that it lacks";
        }

        @Override
        public String remedy() {
            return "Disable unclean leader election; trigger one manually only if downtime is worse than data loss."
                    + Remedies.CHANGE_OVERRIDES_TOO;
        }
    }

    /** Automatic topic creation is enabled, so a mistyped name creates a topic. */
    record AutomaticTopics() implements DurabilityFinding {
        @Override
        public Severity severity() {
            return Severity.WARNING;
        }

        @Override
        public String message() {
            return "auto.create.topics.enable=true: a misspelled name creates a topic with default settings";
        }

        @Override
        public String remedy() {
            return "Create topics explicitly.";
        }
    }
}
