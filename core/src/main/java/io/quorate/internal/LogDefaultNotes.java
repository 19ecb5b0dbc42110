// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** What a plan says about Kafka's bugs when it changes log defaults: its pins, and two older bugs that no write can avoid. */
public final class LogDefaultNotes {
    private LogDefaultNotes() {}

    /** Empty if no broker can be affected. */
    public static List<String> of(RetentionPins change, ClusterState state) {
        List<String> notes = olderBugs(change);
        if (change.values().isEmpty()) {
            return notes;
        }
        notes.add("Quorate pins " + change + ", as in the brokers' files, because a dynamic log setting may make these"
                + " brokers replace a time in hours or minutes with seven days (" + RetentionReset.BUG + ").");
        notes.add(
                "A pin overrides later edits of the files, so change it with quorate.configs(). Remove it only once"
                        + " the brokers run with the same key in their files, or an upgrade to Kafka 3.9 or later is finalized.");
        Set<Integer> unread = unread(change, state);
        if (change.values().containsKey(RetentionPins.CLUSTER) && !unread.isEmpty()) {
            notes.add("Records may be deleted on " + Text.named("broker", unread) + ", which could not be read, because"
                    + " the cluster's pin also overrides a longer retention there. Unless the files agree, start the"
                    + " broker and plan again.");
        }
        if (change.before().values().stream().map(RetentionReset::lost).anyMatch(RetentionReset::hasShorterRetention)) {
            notes.add("A broker that already uses seven days will delete the records beyond its configured retention.");
        }
        return notes;
    }

    /** Where the change shortens the retention that topics inherit, including topics that do not exist yet. */
    public static List<String> ofShorterRetention(RetentionPins change) {
        Map<String, List<Integer>> brokers = new LinkedHashMap<>();
        change.before().forEach((nodeId, before) -> {
            BrokerSettings after = Objects.requireNonNull(change.after().get(nodeId));
            if (RetentionReset.keepsLess(after, before)) {
                brokers.computeIfAbsent(retention(before) + " to " + retention(after), any -> new ArrayList<>())
                        .add(nodeId);
            }
        });
        return brokers.entrySet().stream()
                .map(group -> "The default retention falls from " + group.getKey() + " on "
                        + Text.named("broker", group.getValue())
                        + ", because a dynamic log.retention.ms overrides the files. To keep the longer time,"
                        + " set that key with quorate.configs() before you write records.")
                .toList();
    }

    private static String retention(BrokerSettings broker) {
        return RetentionReset.describe(
                RetentionReset.millis(broker, RetentionReset.RETENTION).orElseThrow());
    }

    /** Before Kafka 4.0, only its replicas show a broker that is down. */
    private static Set<Integer> unread(RetentionPins change, ClusterState state) {
        Set<Integer> all = new TreeSet<>(state.onlineBrokers());
        state.topics().orElse(Map.of()).values().forEach(topic -> all.addAll(InheritedConfigs.hosts(topic, Set.of())));
        all.removeAll(change.before().keySet());
        return all;
    }

    private static List<String> olderBugs(RetentionPins change) {
        Set<Integer> dropOverrides = new TreeSet<>();
        Set<Integer> ignoreRemoval = new TreeSet<>();
        change.before().forEach((nodeId, before) -> {
            if (!BrokerRelease.mayRun(before, "2.1", "2.5")) {
                return;
            }
            BrokerSettings after = Objects.requireNonNull(change.after().get(nodeId));
            boolean isBefore25 = BrokerRelease.mayRun(before, "2.1", "2.4");
            for (String key : InheritedConfigs.brokerKeys()) {
                if (before.strongest(key).equals(after.strongest(key))) {
                    continue;
                }
                if (isBefore25) {
                    dropOverrides.add(nodeId);
                }
                // Kafka 2.5 can return to a key's own default, but not to a time in hours or minutes.
                if (after.strongest(key)
                        .map(value -> isBefore25 && value.source() == ConfigValue.Source.DEFAULT)
                        .orElse(true)) {
                    ignoreRemoval.add(nodeId);
                }
            }
        });
        List<String> notes = new ArrayList<>();
        if (!dropOverrides.isEmpty()) {
            notes.add(
                    "Records may be deleted on " + Text.named("broker", dropOverrides) + ": at the second change of a"
                            + " dynamic log setting since its start, a broker drops the topics' own retention and cleanup policy"
                            + " (KAFKA-9254, fixed in Kafka 2.4.1). If there was such a change, restart the brokers before this one.");
        }
        if (!ignoreRemoval.isEmpty()) {
            notes.add("Restart " + Text.named("broker", ignoreRemoval) + " afterwards, because the removed value stays"
                    + " in effect until then, whatever is reported (KAFKA-10268, fixed in Kafka 2.6.0).");
        }
        return notes;
    }
}
