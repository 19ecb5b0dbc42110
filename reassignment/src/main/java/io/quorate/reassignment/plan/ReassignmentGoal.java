// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The goal of a reassignment. A {@link ReassignmentRequest} combines the goal with options. The planner turns the request into a plan, and
 * a run executes the plan. The goals below refer to two of the options. The {@link MovementPolicy} determines which replicas the plan may
 * move. The {@linkplain ReassignmentRequest.Builder#byteTolerance byte tolerance} is the fraction by which the bytes on a broker or log dir
 * may deviate from its fair share, 5 % by default.
 *
 * <pre>{@code
 * ReassignmentPlan plan = Reassignments.of(quorate).plan(ReassignmentGoal.decommission(3));
 * }</pre>
 *
 * <p>A topic is hidden if the principal may not describe it. The following rules apply if topics are hidden, or their visibility cannot be
 * checked:
 *
 * <ul>
 *   <li>{@code Decommission}, {@code ReplaceBroker} and {@code EvacuateLeadership} are refused, unless the names of the hidden topics are
 *       known and the request's {@linkplain ReassignmentRequest.Builder#topics topic filter} excludes all of them.
 *   <li>{@code RelieveBrokers}, {@code RelieveDisks}, {@code EvenLogDirs} and {@code EmptyLogDir} are refused.
 *   <li>Goals that name their topics are allowed: {@code ExplicitTarget}, {@code MoveTopics}, and a {@code ChangeReplicationFactor} that
 *       changes only the topics in {@code byTopic}. However, a run of {@code MoveTopics} halts if a topic that it names is hidden.
 *   <li>Other goals cover only the visible topics, and report this limitation.
 * </ul>
 *
 * <p>Visibility is checked during planning, at the start of a run, and before a run reports success.
 */
public sealed interface ReassignmentGoal {
    /** Gives every broker its share of replicas. Uses {@link MovementPolicy#FULL_BALANCE} by default. */
    record Rebalance() implements ReassignmentGoal {}

    /**
     * Gives new brokers their share of replicas. Uses {@link MovementPolicy#NEW_BROKERS_ONLY} by default.
     *
     * @param brokers the node ids of the new brokers
     */
    record AddBrokers(Set<Integer> brokers) implements ReassignmentGoal {
        /**
         * Copies the brokers.
         *
         * @throws IllegalArgumentException if there are none
         */
        public AddBrokers {
            brokers = requireBrokers("AddBrokers", brokers);
        }
    }

    /**
     * Moves all replicas off the given brokers, even if they are offline. Uses {@link MovementPolicy#FORCED_ONLY} by default.
     *
     * <p>Name all lost brokers in one goal, because an offline broker that is not named keeps its replicas. Before Kafka 4.3, if a
     * partition keeps a replica on an offline broker, its move cannot finish until that broker is back. If the partition is also below
     * {@code min.insync.replicas}, its move cannot be cancelled either, so the planner refuses the move. This check is skipped if you plan
     * from a {@link ReplicaMap}, such as one read from files, instead of from the cluster's state.
     *
     * @param brokers the node ids of the brokers to remove
     */
    record Decommission(Set<Integer> brokers) implements ReassignmentGoal {
        /**
         * Copies the brokers.
         *
         * @throws IllegalArgumentException if there are none
         */
        public Decommission {
            brokers = requireBrokers("Decommission", brokers);
        }
    }

    /**
     * Replaces a broker: each of its replicas moves to the replacement. The replacement also takes over the old broker's preferred
     * leadership. A replica moves to another broker instead if the replacement already hosts that partition, or if the {@link RackRule},
     * its free disk space or the request's limits forbid the move.
     *
     * @param broker the node id of the broker to remove
     * @param replacement the node id of the new broker
     */
    record ReplaceBroker(int broker, int replacement) implements ReassignmentGoal {
        /**
         * Checks the brokers.
         *
         * @throws IllegalArgumentException if they are the same
         */
        public ReplaceBroker {
            if (broker == replacement) {
                throw new IllegalArgumentException(
                        "Broker " + broker + " cannot replace itself. Choose a different replacement.");
            }
        }
    }

    /**
     * Sets the replication factor of every partition that the request covers. An increase only adds replicas. A decrease only removes
     * replicas: first offline replicas, then out-of-sync replicas, then replicas that share a rack, and then replicas on the fullest
     * broker. Uses {@link MovementPolicy#FORCED_ONLY} by default. With {@link MovementPolicy#FULL_BALANCE}, the plan may also move replicas,
     * and with them the leadership of partitions that have the requested factor already.
     *
     * <p>A decrease keeps a live preferred leader even if it is out of sync, because that is normal after a restart. The plan warns if it
     * removes an in-sync replica instead.
     *
     * <p>An offline partition keeps the replica that has all records before any other, even before a live preferred leader. If its ISR is
     * empty, any offline replica may be that one. The plan is then refused if it cannot keep them all.
     *
     * @param replicationFactor the replication factor of topics that {@code byTopic} does not name; 0 leaves them unchanged
     * @param byTopic the replication factors of individual topics
     */
    record ChangeReplicationFactor(int replicationFactor, Map<String, Integer> byTopic) implements ReassignmentGoal {
        /**
         * Copies the map and checks the numbers.
         *
         * @throws IllegalArgumentException if {@code replicationFactor} is negative, a value in {@code byTopic} is below 1, or no change is
         *     requested
         */
        public ChangeReplicationFactor {
            byTopic = Map.copyOf(new TreeMap<>(byTopic));
            if (replicationFactor < 0
                    || byTopic.values().stream().anyMatch(factor -> factor < 1)
                    || (replicationFactor == 0 && byTopic.isEmpty())) {
                throw new IllegalArgumentException("Invalid replication factors: " + replicationFactor + ", by topic "
                        + byTopic + ". Each must be 1 or more; a default of 0 leaves unlisted topics unchanged.");
            }
        }

        /**
         * Returns the target replication factor of a topic.
         *
         * @param topic the topic name
         * @return the replication factor, or 0 if it is left unchanged
         */
        public int factorOf(String topic) {
            return byTopic.getOrDefault(topic, replicationFactor);
        }
    }

    /**
     * Moves replicas off the fullest brokers until no broker stores more than a given multiple of its fair share of the bytes. The plan
     * moves nothing else, and copies as few bytes as possible.
     *
     * <p>The planner skips moves that would barely help. It plans moves only if they would reduce the excess of at least one broker (its
     * bytes above the limit) by more than a threshold. Otherwise, the plan is empty and has a warning. The threshold is 0.4 times the byte
     * tolerance times the size of the broker's replicas that the request allows to move. For example, with the default tolerance of 5 % and
     * 1,000 GB of such replicas, the threshold is 20 GB.
     *
     * <p>If a plan warns that a broker stays above the limit, a second plan may move more off that broker, because the planner does not try
     * every placement of large replicas.
     *
     * @param maxShare the largest multiple of its fair share that a broker may store, for example 1.2; shares are proportional to broker
     *     capacity
     */
    record RelieveBrokers(double maxShare) implements ReassignmentGoal {
        /**
         * Checks the multiple.
         *
         * @throws IllegalArgumentException if it is not a finite number of 1 or more
         */
        public RelieveBrokers {
            if (!(maxShare >= 1) || Double.isInfinite(maxShare)) {
                throw new IllegalArgumentException(
                        "maxShare must be at least 1 (1.2 for 20 % above the share), not " + maxShare);
            }
        }
    }

    /**
     * Moves replicas off the fullest disks until none exceeds a usage limit. The plan moves nothing else, and copies as few bytes as
     * possible. Receiving brokers stay below the limit. Needs Kafka 3.3 or later, which reports disk sizes (KIP-827).
     *
     * <p>Usage includes files that are not replicas. Kafka deletes moved replicas after {@code log.segment.delete.delay.ms} (one minute by
     * default). The run waits for the deletion and then checks the disks. Because producers keep writing, the check lets a disk exceed the
     * limit by the byte tolerance: with the default of 5 %, a limit of 0.8 allows a usage of about 0.84. For high limits, the check allows
     * less: never more than halfway between the limit and a full disk. For example, a limit of 0.95 allows 0.975. If a disk is fuller than
     * the check allows, the run ends as {@code INCOMPLETE}.
     *
     * @param maxDiskUsage the highest allowed disk usage as a fraction, for example 0.8
     */
    record RelieveDisks(double maxDiskUsage) implements ReassignmentGoal {
        /**
         * Checks the limit.
         *
         * @throws IllegalArgumentException if it is not above 0 and below 1
         */
        public RelieveDisks {
            if (!(maxDiskUsage > 0 && maxDiskUsage < 1)) {
                throw new IllegalArgumentException(
                        "maxDiskUsage must be above 0 and below 1 (0.8 for 80 % of a disk), not " + maxDiskUsage);
            }
        }
    }

    /**
     * Moves replicas between the log dirs of a broker until no log dir exceeds its limit. The limit is the log dir's fair share of the
     * broker's bytes, multiplied by one plus the byte tolerance (1.05 by default). Shares are proportional to disk size, if known. Nothing
     * crosses the network, and as few bytes as possible are copied.
     *
     * <p>The planner skips moves that would barely help, so that normal traffic does not give every new plan something to move. It plans
     * moves only if they would reduce the excess of at least one log dir (its bytes above the limit) by a threshold or more. Otherwise, the
     * plan is empty. The threshold is 0.4 times the byte tolerance times the size of the log dir's replicas that the request allows to
     * move. For example, with the default tolerance of 5 % and 1,000 GB of such replicas, the threshold is 20 GB.
     *
     * <p>If a replica fits nowhere else, the plan may put a log dir slightly over its limit: by up to a fifth of the byte tolerance, which
     * is 1 % of the limit by default. The next plan normally leaves this excess alone, because it is below the threshold.
     *
     * @param brokers the node ids of the brokers; empty for all
     */
    record EvenLogDirs(Set<Integer> brokers) implements ReassignmentGoal {
        /** Copies the brokers. */
        public EvenLogDirs {
            brokers = Collections.unmodifiableSet(new TreeSet<>(brokers));
        }
    }

    /**
     * Moves all replicas of a log dir to the other log dirs of its broker, so that its disk can be removed. Nothing crosses the network.
     * The run also moves the replicas that are created in the log dir during the run. Afterwards, the broker puts new replicas there again
     * unless you have cordoned the log dir (possible in Kafka 4.3 or later).
     *
     * <p>The metadata log of a KRaft node does not move. By default it is in the first of {@code log.dirs}. The plan and the result warn
     * if the log dir may hold it ({@link PlanWarning.Kind#METADATA_LOG}). If it certainly holds that of a controller, the run moves the
     * replicas and ends as incomplete, unless the request {@linkplain ReassignmentRequest.Builder#keepDisk keeps the disk}.
     *
     * <p>The run also ends as incomplete if it cannot tell where a controller's metadata log is, because the node's configs are unreadable
     * or have relative paths. A node that is only a broker can fetch its log again, so there the run only warns.
     *
     * @param broker the node id of the broker
     * @param logDir the path, as the broker reports it
     */
    record EmptyLogDir(int broker, String logDir) implements ReassignmentGoal {}

    /**
     * Replaces the replicas in failed log dirs with copies on other brokers, and changes no other partition. If a partition has no in-sync
     * replica to copy from, or no other broker to copy to, the plan leaves it unchanged and has a warning. {@link Rebalance} also replaces
     * replicas in failed log dirs, except with {@link PlacementStrategy#TOTALS_ONLY}. Uses {@link MovementPolicy#FORCED_ONLY} by default.
     */
    record RepairLogDirs() implements ReassignmentGoal {}

    /** Repairs partitions that are not spread over racks. Uses {@link MovementPolicy#FORCED_ONLY} by default. */
    record RepairRacks() implements ReassignmentGoal {}

    /**
     * Makes every broker the preferred leader of its share of partitions. The run only reorders replica lists, and then elects the
     * preferred leaders that are in sync ({@link ReassignmentPlan#elections()}). Copies no data.
     */
    record BalanceLeaders() implements ReassignmentGoal {}

    /**
     * Moves preferred leadership off brokers by reordering replica lists. The brokers keep their replicas. Copies no data.
     *
     * <p>The new preferred leader is a replica that is in sync, if there is one that may lead. The goal also covers a partition that one of
     * the brokers leads only because its preferred leader is offline or out of sync: an in-sync replica becomes its preferred leader. A
     * {@link ReplicaMap} has no current leaders, so a plan made from one assumes that the first replica that is online and in sync leads.
     *
     * @param brokers the node ids of the brokers that should not lead
     */
    record EvacuateLeadership(Set<Integer> brokers) implements ReassignmentGoal {
        /**
         * Copies the brokers.
         *
         * @throws IllegalArgumentException if there are none
         */
        public EvacuateLeadership {
            brokers = requireBrokers("EvacuateLeadership", brokers);
        }
    }

    /**
     * Applies exactly this placement to the listed partitions. The planner checks the placement, but never corrects it. A target that is
     * already met, including its log dirs, gives an empty plan.
     *
     * <p>The plan is refused if a new replica goes to a broker that is offline, excluded or without room, or if a replica goes to a log dir
     * that is cordoned or cannot hold it. It is also refused if a broker ends above {@code maxReplicasPerBroker}, or if a partition whose
     * brokers change breaks {@link RackRule#STRICT}.
     *
     * <p>The plan only warns if it spreads a partition worse over racks under {@link RackRule#BEST_EFFORT}, may fill a disk beyond 85 %, or
     * exceeds {@code maxReplicasPerTopicAndBroker}.
     *
     * @param placements the replicas that partitions should have
     */
    record ExplicitTarget(List<TargetReplicas> placements) implements ReassignmentGoal {
        /** Copies the placements. */
        public ExplicitTarget {
            placements = List.copyOf(placements);
        }
    }

    /**
     * Puts topics on exactly these brokers, spread evenly, like {@code kafka-reassign-partitions.sh --generate --broker-list}. Unlike that
     * tool, the plan moves only the replicas that must move. The other brokers keep their other topics and stay in use.
     *
     * @param topics the topic names
     * @param brokers the node ids
     */
    record MoveTopics(Set<String> topics, Set<Integer> brokers) implements ReassignmentGoal {
        /**
         * Copies the sets.
         *
         * @throws IllegalArgumentException if either set is empty
         */
        public MoveTopics {
            if (topics.isEmpty()) {
                throw new IllegalArgumentException("MoveTopics needs at least one topic.");
            }
            topics = Collections.unmodifiableSet(new TreeSet<>(topics));
            brokers = requireBrokers("MoveTopics", brokers);
        }
    }

    /** {@return the goal {@link Rebalance}} */
    static Rebalance rebalance() {
        return new Rebalance();
    }

    /**
     * {@return the goal {@link AddBrokers}}
     *
     * @param brokers the node ids
     */
    static AddBrokers addBrokers(int... brokers) {
        return new AddBrokers(ids(brokers));
    }

    /**
     * {@return the goal {@link Decommission}}
     *
     * @param brokers the node ids
     */
    static Decommission decommission(int... brokers) {
        return new Decommission(ids(brokers));
    }

    /**
     * {@return the goal {@link ReplaceBroker}}
     *
     * @param broker the node id of the broker that leaves
     * @param replacement the node id of the broker that takes its place
     */
    static ReplaceBroker replaceBroker(int broker, int replacement) {
        return new ReplaceBroker(broker, replacement);
    }

    /**
     * {@return the goal {@link MoveTopics}}
     *
     * @param topics the topic names
     * @param brokers the node ids
     */
    static MoveTopics moveTopics(Set<String> topics, int... brokers) {
        return new MoveTopics(topics, ids(brokers));
    }

    /**
     * {@return the goal {@link ChangeReplicationFactor}}
     *
     * @param replicationFactor the new replication factor of every topic that the request covers
     */
    static ChangeReplicationFactor changeReplicationFactor(int replicationFactor) {
        return new ChangeReplicationFactor(replicationFactor, Map.of());
    }

    /**
     * {@return the goal to change the replication factor of one topic, and of no other}
     * @param topic the topic name
     * @param replicationFactor the new replication factor; must be at least 1
     */
    static ChangeReplicationFactor changeReplicationFactor(String topic, int replicationFactor) {
        return new ChangeReplicationFactor(0, Map.of(topic, replicationFactor));
    }

    /**
     * {@return the goal {@link RelieveBrokers}}
     *
     * @param maxShare the largest multiple of its fair share that a broker may store; for example, 1.2 allows 20 % more bytes
     */
    static RelieveBrokers relieveBrokers(double maxShare) {
        return new RelieveBrokers(maxShare);
    }

    /**
     * {@return the goal {@link RelieveDisks}}
     *
     * @param maxDiskUsage the highest allowed disk usage as a fraction, for example 0.8 for 80 %
     */
    static RelieveDisks relieveDisks(double maxDiskUsage) {
        return new RelieveDisks(maxDiskUsage);
    }

    /**
     * {@return the goal {@link EvenLogDirs}}
     *
     * @param brokers the node ids; none for all brokers
     */
    static EvenLogDirs evenLogDirs(int... brokers) {
        return new EvenLogDirs(ids(brokers));
    }

    /**
     * {@return the goal {@link EmptyLogDir}}
     *
     * @param broker the node id
     * @param logDir the path
     */
    static EmptyLogDir emptyLogDir(int broker, String logDir) {
        return new EmptyLogDir(broker, logDir);
    }

    /** {@return the goal {@link RepairLogDirs}} */
    static RepairLogDirs repairLogDirs() {
        return new RepairLogDirs();
    }

    /** {@return the goal {@link RepairRacks}} */
    static RepairRacks repairRacks() {
        return new RepairRacks();
    }

    /** {@return the goal {@link BalanceLeaders}} */
    static BalanceLeaders balanceLeaders() {
        return new BalanceLeaders();
    }

    /**
     * {@return the goal {@link EvacuateLeadership}}
     *
     * @param brokers the node ids
     */
    static EvacuateLeadership evacuateLeadership(int... brokers) {
        return new EvacuateLeadership(ids(brokers));
    }

    /**
     * {@return the goal {@link ExplicitTarget}}
     *
     * @param placements the replicas of each partition
     */
    static ExplicitTarget explicitTarget(TargetReplicas... placements) {
        return new ExplicitTarget(List.of(placements));
    }

    private static Set<Integer> ids(int... brokers) {
        return Set.copyOf(IntStream.of(brokers).boxed().toList());
    }

    private static Set<Integer> requireBrokers(String goal, Collection<Integer> brokers) {
        if (brokers.isEmpty()) {
            throw new IllegalArgumentException(goal + " needs at least one broker id.");
        }
        return Collections.unmodifiableSet(new TreeSet<>(brokers));
    }
}
