// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.bugs;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.BrokerRelease;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.PartitionMove;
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

/** Names the bugs of older brokers that a plan can trigger and a run cannot avoid. {@code docs/testing.md} has the evidence. */
public final class KafkaBugWarnings {
    private static final int METADATA_VERSION_4_2 = 28;

    private KafkaBugWarnings() {}

    /** The warning for moves between brokers, if one applies. */
    public static Optional<String> ofMoves(Stream<PartitionMove> moves, ClusterState state) {
        Set<Integer> receivers = select(
                state,
                broker -> broker.strongest("process.roles")
                                .map(ConfigValue::value)
                                .orElse("")
                                .isEmpty()
                        && BrokerRelease.mayRun(broker, "2.6", "3.4"),
                moves.filter(move -> mayHaveRecords(move.partition(), state)).flatMap(move -> move.adding().stream()));
        return receivers.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "If a move is cancelled, its copy may stay on the disk of " + Text.named("broker", receivers)
                                + " (KAFKA-13972, fixed in Kafka 3.4.1). To free the space, stop the broker, and delete the"
                                + " partition's directory if the broker is not among its replicas.");
    }

    /** The warnings for a plan's moves between brokers and between log dirs. */
    public static List<PlanWarning> of(ReassignmentPlan plan, ClusterState state) {
        List<PlanWarning> warnings = new ArrayList<>();
        ofMoves(plan.moves().stream(), state)
                .ifPresent(text -> warnings.add(new PlanWarning(PlanWarning.Kind.KAFKA_BUG, text)));
        Set<Integer> copying = select(
                state,
                broker -> BrokerRelease.mayRun(broker, "2.1", "3.7"),
                plan.logDirMoves().stream().filter(move -> isCopy(move, state)).map(LogDirMove::broker));
        if (!copying.isEmpty()) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.KAFKA_BUG,
                    "If a partition's leader changes during its move between log dirs, " + Text.named("broker", copying)
                            + " may stop deleting and compacting its records (KAFKA-16709, fixed in Kafka 3.8.0). Avoid"
                            + " elections and restarts during the run; if there was one, restart "
                            + Text.plural(copying.size(), "that broker", "those brokers") + " afterwards."));
        }
        Set<Integer> flushing = select(
                state,
                broker -> BrokerRelease.mayRun(broker, "2.1", "3.9") || isKRaftBefore42(state),
                plan.logDirMoves().stream()
                        .filter(move -> isCopy(move, state) && mayHaveRecords(partition(move), state))
                        .map(LogDirMove::broker));
        if (!flushing.isEmpty()) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.KAFKA_BUG,
                    "If a segment is being flushed just as its move between log dirs ends, "
                            + Text.named("broker", flushing)
                            + " may take a healthy log dir offline, or stop (KAFKA-19571,"
                            + " fixed in Kafka 4.0.2, 4.1.2 and 4.2.0). Prefer a time with few writes; if it happens,"
                            + " restart the broker."));
        }
        return warnings;
    }

    /** The warning for copies between the log dirs of one broker that were cancelled before Kafka 4.2. */
    public static String ofCancelledCopies(int broker, List<LogDirMove> copies) {
        List<String> names =
                copies.stream().map(copy -> partition(copy).toString()).sorted().toList();
        return "Restart broker " + broker + " to resume its retention and compaction of " + Text.and(names)
                + ": before Kafka 4.2, they stay off after a move between log dirs is cancelled (KAFKA-19458)."
                + " On 3.7.1 to 3.8.1, restart it before its next such move, not during one, which can lose records.";
    }

    /** Whether the features show Kafka 4.2 or later. Brokers with ZooKeeper report no {@code metadata.version}. */
    public static boolean resumesRetention(ClusterState state) {
        return supportedMetadataVersion(state).orElse(0) >= METADATA_VERSION_4_2;
    }

    private static boolean mayHaveRecords(TopicPartition partition, ClusterState state) {
        return state.sizeOf(partition).orElse(ReplicaMap.UNKNOWN_SIZE) != 0;
    }

    private static TopicPartition partition(LogDirMove move) {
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

    /** The stream is not read if no broker is affected, because a plan can have a million moves. */
    private static Set<Integer> select(ClusterState state, Predicate<BrokerSettings> hasBug, Stream<Integer> involved) {
        Set<Integer> affected = BrokerSettings.byBroker(state).entrySet().stream()
                .filter(broker -> hasBug.test(broker.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        return affected.isEmpty()
                ? affected
                : involved.filter(affected::contains).collect(Collectors.toCollection(TreeSet::new));
    }

    /** A plan also names the log dirs of new replicas, and of replicas that are in place. */
    private static boolean isCopy(LogDirMove move, ClusterState state) {
        TopicPartition partition = partition(move);
        return state.logDirs().orElse(Map.of()).getOrDefault(move.broker(), List.of()).stream()
                .anyMatch(dir -> dir.size(partition).isPresent() && !dir.path().equals(move.logDir()));
    }
}
