// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.bugs;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.Partitions;
import io.quorate.problem.Problem;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Writes the warnings about bugs of older brokers that a plan can trigger and a run cannot avoid. A broker's release is inferred from its
 * configs and the cluster's features, so a warning may also name a broker whose patch release has the fix.
 *
 * <p>{@code ClusterReading} and {@code DurabilityPlanner} call it when they plan, and a run calls it when it cancels moves between log
 * dirs. {@code docs/kafka-versions.md} lists the bugs, and {@code docs/testing.md} has the evidence.
 */
public final class KafkaBugWarnings {
    /** The first level of {@code metadata.version} that belongs to Kafka 4.2. */
    private static final int METADATA_VERSION_4_2 = 28;

    private KafkaBugWarnings() {}

    /** Warns if a partition that may have records is copied to a broker that uses ZooKeeper and may have KAFKA-13972. */
    public static Optional<String> warningForMoves(Stream<PartitionMove> moves, ClusterState state) {
        Set<Integer> receivers = affectedBrokers(
                state,
                broker -> !broker.hasProcessRoles() && BrokerRelease.mayRunLineBetween(broker, "2.6", "3.4"),
                moves.filter(move -> mayHaveRecords(move.partition(), state)).flatMap(move -> move.adding().stream()));
        return receivers.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "If a move is cancelled, its copy may stay on the disk of " + Text.named("broker", receivers)
                                + " (KAFKA-13972, fixed in Kafka 3.4.1). To free the space, stop the broker, and delete the"
                                + " partition's directory if the broker is not among its replicas.");
    }

    /** Returns the warnings for a plan's moves between brokers (KAFKA-13972) and between log dirs (KAFKA-16709 and KAFKA-19571). */
    public static List<PlanWarning> warningsForPlan(ReassignmentPlan plan, ClusterState state) {
        List<PlanWarning> warnings = new ArrayList<>();
        warningForMoves(plan.moves().stream(), state)
                .ifPresent(text -> warnings.add(new PlanWarning(PlanWarning.Kind.KAFKA_BUG, text)));
        Set<Integer> mayStopCleaning = affectedBrokers(
                state,
                broker -> BrokerRelease.mayRunLineBetween(broker, "2.1", "3.7"),
                plan.logDirMoves().stream()
                        .filter(move -> copiesBetweenLogDirs(move, state))
                        .map(LogDirMove::broker));
        if (!mayStopCleaning.isEmpty()) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.KAFKA_BUG,
                    "If a partition's leader changes during its move between log dirs, "
                            + Text.named("broker", mayStopCleaning)
                            + " may stop deleting and compacting its records (KAFKA-16709, fixed in Kafka 3.8.0). Avoid"
                            + " elections and restarts during the run; if there was one, restart "
                            + Text.plural(mayStopCleaning.size(), "that broker", "those brokers") + " afterwards."));
        }
        Set<Integer> mayFailOnFlush = affectedBrokers(
                state,
                broker -> BrokerRelease.mayRunLineBetween(broker, "2.1", "3.9") || isKRaftBefore42(state),
                plan.logDirMoves().stream()
                        .filter(move -> copiesBetweenLogDirs(move, state) && mayHaveRecords(partitionOf(move), state))
                        .map(LogDirMove::broker));
        if (!mayFailOnFlush.isEmpty()) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.KAFKA_BUG,
                    "If a segment is being flushed just as its move between log dirs ends, "
                            + Text.named("broker", mayFailOnFlush)
                            + " may take a healthy log dir offline, or stop (KAFKA-19571,"
                            + " fixed in Kafka 4.0.2, 4.1.2 and 4.2.0). Prefer a time with few writes; if it happens,"
                            + " restart the broker."));
        }
        return warnings;
    }

    /**
     * Refuses copies between log dirs that could lose records on Kafka 3.7.1 to 3.8.1 with KRaft, where a restart can promote an incomplete
     * copy. That loses records only if no other replica is in sync.
     *
     * @param allowedOn the brokers for which the caller has accepted this risk
     */
    public static List<PlanProblem> refusalsForPlan(ReassignmentPlan plan, ClusterState state, Set<Integer> allowedOn) {
        return affectedBrokers(
                        state,
                        broker -> broker.hasProcessRoles() && BrokerRelease.mayRunLineBetween(broker, "3.7", "3.8"),
                        plan.logDirMoves().stream()
                                .filter(move -> copiesBetweenLogDirs(move, state)
                                        && mayHaveRecords(partitionOf(move), state)
                                        && isOnlyInSyncReplica(move, state))
                                .map(LogDirMove::broker))
                .stream()
                .filter(broker -> !allowedOn.contains(broker))
                .<PlanProblem>map(broker -> new PlanProblem.UnusableBroker(
                        broker,
                        "it would copy a partition's only in-sync replica to another log dir. On Kafka 3.7.1 to 3.8.1, a restart during"
                                + " the copy can replace the replica with the incomplete copy, which loses records (fixed in Kafka"
                                + " 3.9.0). Add a replica first, or upgrade. To move anyway, add allowUnsafeLogDirMovesOn(Set.of("
                                + broker
                                + ")) to the request, and do not restart the broker during the run.",
                        Problem.Kind.NEEDS_CONSENT))
                .toList();
    }

    private static boolean isOnlyInSyncReplica(LogDirMove move, ClusterState state) {
        return Partitions.find(state, partitionOf(move))
                .filter(partition -> partition.isr().equals(List.of(move.broker())))
                .isPresent();
    }

    /** The warning for copies between the log dirs of one broker that were cancelled before Kafka 4.2. */
    public static String warningForCancelledCopies(int broker, List<LogDirMove> copies) {
        List<String> names = copies.stream()
                .map(copy -> partitionOf(copy).toString())
                .sorted()
                .toList();
        return "Restart broker " + broker + " to resume its retention and compaction of " + Text.and(names)
                + ": before Kafka 4.2, they stay off after a move between log dirs is cancelled (KAFKA-19458)."
                + " On 3.7.1 to 3.8.1, restart it before its next such move, not during one, which can lose records.";
    }

    /**
     * Whether brokers resume retention after a move between log dirs is cancelled, which they do since Kafka 4.2. Brokers with ZooKeeper
     * report no {@code metadata.version}, and count as older.
     */
    public static boolean resumesRetentionAfterCancel(ClusterState state) {
        return supportedMetadataVersion(state).orElse(0) >= METADATA_VERSION_4_2;
    }

    private static boolean mayHaveRecords(TopicPartition partition, ClusterState state) {
        return state.sizeOf(partition).orElse(ReplicaMap.UNKNOWN_SIZE) != 0;
    }

    private static TopicPartition partitionOf(LogDirMove move) {
        return new TopicPartition(move.topic(), move.partition());
    }

    private static boolean isKRaftBefore42(ClusterState state) {
        return supportedMetadataVersion(state)
                .filter(level -> level < METADATA_VERSION_4_2)
                .isPresent();
    }

    /** The supported level shows the release even if the upgrade to it was never finalized. */
    private static Optional<Integer> supportedMetadataVersion(ClusterState state) {
        return state.features()
                .value()
                .map(features -> features.supported().get("metadata.version"))
                .map(levels -> levels.max());
    }

    /** Returns the involved brokers that have a bug. The stream is not read if no broker has it, because a plan can have a million moves. */
    private static Set<Integer> affectedBrokers(
            ClusterState state, Predicate<BrokerSettings> hasBug, Stream<Integer> involved) {
        Set<Integer> affected = BrokerSettings.byBroker(state).entrySet().stream()
                .filter(broker -> hasBug.test(broker.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        return affected.isEmpty()
                ? affected
                : involved.filter(affected::contains).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether the replica is in another log dir of the broker now. A plan also names log dirs for new replicas and for those in place. */
    private static boolean copiesBetweenLogDirs(LogDirMove move, ClusterState state) {
        TopicPartition partition = partitionOf(move);
        return state.logDirs().orElse(Map.of()).getOrDefault(move.broker(), List.of()).stream()
                .anyMatch(dir -> dir.size(partition).isPresent() && !dir.path().equals(move.logDir()));
    }
}
