// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.bugs;

import io.quorate.cluster.ConfigValue;
import io.quorate.internal.config.BrokerRelease;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.text.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Writes the notes about Kafka's bugs for a plan that changes log defaults, the dynamic broker configs that topics inherit. Config plans,
 * restore plans and the durability plan's raise of {@code min.insync.replicas} include them.
 *
 * <p>The notes explain the {@link RetentionPins}, which the user did not ask for and which override later edits of the brokers' files. They
 * also warn of two bugs before Kafka 2.6 that no write can avoid.
 */
public final class LogDefaultNotes {
    private LogDefaultNotes() {}

    /**
     * Returns the notes on the older bugs and on the pins; empty if no broker can be affected.
     *
     * @param pins the pins of the planned change, which also hold the brokers' settings before and after it
     */
    public static List<String> describePinsAndBugs(RetentionPins pins) {
        List<String> notes = describeBugsBefore26(pins);
        if (pins.byResource().isEmpty()) {
            return notes;
        }
        notes.add("Quorate pins " + pins + ", as in the brokers' files, because a dynamic log setting may make these"
                + " brokers replace a time in hours or minutes with seven days (" + RetentionReset.BUG + ").");
        notes.add(
                "A pin overrides later edits of the files, so change it with quorate.configs(). Remove it only once"
                        + " the brokers run with the same key in their files, or an upgrade to Kafka 3.9 or later is finalized.");
        // A broker that the bug has already reset keeps records for seven days. The pin returns it to its configured
        // retention, which deletes records if that is shorter.
        if (pins.settingsBefore().values().stream()
                .map(RetentionReset::lostTimes)
                .anyMatch(RetentionReset::hasRetentionBelowSevenDays)) {
            notes.add("A broker that already uses seven days will delete the records beyond its configured retention.");
        }
        return notes;
    }

    /**
     * Returns warnings for the brokers on which the change shortens the default retention, one for each pair of old and new time. This also
     * concerns topics that do not exist yet, so restore plans add these warnings.
     */
    public static List<String> describeShortenedRetention(RetentionPins pins) {
        Map<String, List<Integer>> brokersByChange = new LinkedHashMap<>();
        pins.settingsBefore().forEach((nodeId, before) -> {
            BrokerSettings after = Objects.requireNonNull(pins.settingsAfter().get(nodeId));
            if (RetentionReset.retainsShorterThan(after, before)) {
                brokersByChange
                        .computeIfAbsent(
                                RetentionReset.describeRetention(before) + " to "
                                        + RetentionReset.describeRetention(after),
                                _ -> new ArrayList<>())
                        .add(nodeId);
            }
        });
        return brokersByChange.entrySet().stream()
                .map(group -> "The default retention falls from " + group.getKey() + " on "
                        + Text.named("broker", group.getValue())
                        + ", because a dynamic log.retention.ms overrides the files. To keep the longer time,"
                        + " set that key with quorate.configs() before you write records.")
                .toList();
    }

    /**
     * Warns of two bugs on the brokers whose log defaults change. Before Kafka 2.4.1, a broker can drop the topics' overrides (see {@link DroppedOverrides}).
     * Before 2.6, a broker can keep using a dynamic value that was removed (KAFKA-10268).
     */
    private static List<String> describeBugsBefore26(RetentionPins pins) {
        Set<Integer> mayDropOverrides = new TreeSet<>();
        Set<Integer> mayIgnoreRemoval = new TreeSet<>();
        pins.settingsBefore().forEach((nodeId, before) -> {
            if (!BrokerRelease.mayRunLineBetween(before, "2.1", "2.5")) {
                return;
            }
            BrokerSettings after = Objects.requireNonNull(pins.settingsAfter().get(nodeId));
            boolean mayBeBefore25 = BrokerRelease.mayRunLineBetween(before, "2.1", "2.4");
            for (String key : InheritedConfigs.brokerKeys()) {
                if (before.strongestValue(key).equals(after.strongestValue(key))) {
                    continue;
                }
                if (mayBeBefore25) {
                    mayDropOverrides.add(nodeId);
                }
                // A removal is ignored if the key has no value afterwards, as when a time falls back to hours or
                // minutes. Before Kafka 2.5 it is also ignored if the key falls back to Kafka's default.
                if (after.strongestValue(key)
                        .map(value -> mayBeBefore25 && value.source() == ConfigValue.Source.DEFAULT)
                        .orElse(true)) {
                    mayIgnoreRemoval.add(nodeId);
                }
            }
        });
        List<String> notes = new ArrayList<>();
        if (!mayDropOverrides.isEmpty()) {
            notes.add(
                    "Records may be deleted on " + Text.named("broker", mayDropOverrides)
                            + ": at the second change of a"
                            + " dynamic log setting since its start, a broker drops the topics' own retention and cleanup policy"
                            + " (KAFKA-9254, fixed in Kafka 2.4.1). If there was such a change, restart the brokers before this one.");
        }
        if (!mayIgnoreRemoval.isEmpty()) {
            notes.add(
                    "Restart " + Text.named("broker", mayIgnoreRemoval) + " afterwards, because the removed value stays"
                            + " in effect until then, whatever is reported (KAFKA-10268, fixed in Kafka 2.6.0).");
        }
        return notes;
    }
}
