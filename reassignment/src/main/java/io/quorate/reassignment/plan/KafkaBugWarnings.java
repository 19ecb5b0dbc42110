// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Names the bugs of older brokers that a plan can trigger and a run cannot avoid. {@code docs/kafka-versions.md} has the evidence. */
final class KafkaBugWarnings {
    private static final String PROTOCOL = "inter.broker.protocol.version";
    private static final int METADATA_VERSION_4_2 = 28;
    private static final Pattern LINE = Pattern.compile("(\\d)\\.(\\d{1,2})");

    private KafkaBugWarnings() {}

    static List<PlanWarning> of(ReassignmentPlan plan, ClusterState state) {
        List<PlanWarning> warnings = new ArrayList<>();
        Set<Integer> receivers = select(
                state,
                configs ->
                        configs.value("process.roles").orElse("").isEmpty() && mayRun(configs, line(2, 6), line(3, 4)),
                plan.moves().stream()
                        .filter(move -> mayHaveRecords(move.partition(), state))
                        .flatMap(move -> move.adding().stream()));
        if (!receivers.isEmpty()) {
            warnings.add(new PlanWarning(
                    PlanWarning.Kind.KAFKA_BUG,
                    "If a move is cancelled, its copy may stay on the disk of " + Text.named("broker", receivers)
                            + " (KAFKA-13972, fixed in Kafka 3.4.1). To free the space, stop the broker, and delete the"
                            + " partition's directory if the broker is not among its replicas."));
        }
        Set<Integer> copying = select(
                state,
                configs -> mayRun(configs, 0, line(3, 7)),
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
                configs -> configs.value(PROTOCOL).isPresent() || isKRaftBefore42(state),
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

    private static boolean mayHaveRecords(TopicPartition partition, ClusterState state) {
        return state.sizeOf(partition).orElse(ReplicaMap.UNKNOWN_SIZE) != 0;
    }

    private static TopicPartition partition(LogDirMove move) {
        return new TopicPartition(move.topic(), move.partition());
    }

    /** The supported level shows the release even if the upgrade to it was never finalized. */
    private static boolean isKRaftBefore42(ClusterState state) {
        return state.features()
                .value()
                .map(features -> features.supported().get("metadata.version"))
                .filter(levels -> levels.max() < METADATA_VERSION_4_2)
                .isPresent();
    }

    /** The stream is not read if no broker is affected, because a plan can have a million moves. */
    private static Set<Integer> select(ClusterState state, Predicate<ConfigSet> hasBug, Stream<Integer> involved) {
        Set<Integer> affected = state.brokerConfigs().orElse(Map.of()).entrySet().stream()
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

    /** The default protocol version is the broker's release line, and a configured one is a lower bound. Kafka 4 has neither. */
    private static boolean mayRun(ConfigSet configs, int first, int last) {
        ConfigValue protocol = configs.values().get(PROTOCOL);
        if (protocol == null) {
            return false;
        }
        Matcher version = LINE.matcher(protocol.value());
        int stated =
                version.lookingAt() ? line(Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2))) : 0;
        return Math.max(stated, oldestByKeys(configs)) <= last
                && (stated >= first || protocol.source() != ConfigValue.Source.DEFAULT);
    }

    /** Many clusters keep an old protocol version after an upgrade. The keys that a release added still show it. */
    private static int oldestByKeys(ConfigSet configs) {
        if (configs.value("group.share.session.timeout.ms").isPresent()) {
            return line(3, 9);
        }
        return configs.value("telemetry.max.bytes").isPresent() ? line(3, 7) : 0;
    }

    private static int line(int major, int minor) {
        return 100 * major + minor;
    }
}
