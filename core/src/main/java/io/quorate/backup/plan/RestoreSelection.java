// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.GroupBackup;
import io.quorate.cluster.Observed;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.text.Text;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The topics and groups to which a restore is limited. {@link RestorePlanner} uses it to cut the backup down before it plans. */
record RestoreSelection(Set<String> topics, Set<String> groups) {
    static final Set<RestoreSection> SECTIONS =
            Set.of(RestoreSection.TOPICS, RestoreSection.CONFIGS, RestoreSection.OFFSETS);

    /**
     * Returns the part of the backup that one of the {@link #SECTIONS} restores. For offsets, all topics stay in it, because their ids are
     * needed. Throws if a selected name is not in the backup.
     */
    ClusterBackup selectFrom(ClusterBackup backup, RestoreSection section) {
        requireSaved("topic", topics, backup.topics());
        requireSaved("group", groups, backup.groups());
        ClusterBackup.Builder selected = backup.toBuilder();
        if (section == RestoreSection.OFFSETS) {
            return selected.groups(backup.groups().map(this::offsets)).build();
        }
        for (ConfigScope scope : ConfigScope.values()) {
            Set<String> names = scope == ConfigScope.TOPIC ? topics : scope == ConfigScope.GROUP ? groups : Set.of();
            selected.configs(scope, named(backup.configs(scope), names));
        }
        return selected.topics(named(backup.topics(), topics)).build();
    }

    /** Keeps all offsets of the selected groups, and of every other group its offsets in the selected topics. */
    private Map<String, GroupBackup> offsets(Map<String, GroupBackup> saved) {
        Map<String, GroupBackup> selected = new HashMap<>();
        saved.forEach((id, group) -> {
            var inTopics = only(group.offsets(), partition -> topics.contains(partition.topic()));
            if (groups.contains(id)) {
                selected.put(id, group);
            } else if (!inTopics.orElse(Map.of()).isEmpty()) {
                selected.put(id, new GroupBackup(group.typeName(), group.phase(), inTopics));
            }
        });
        return selected;
    }

    private <V> Observed<Map<String, V>> named(Observed<Map<String, V>> saved, Set<String> names) {
        return names.isEmpty() ? Observed.present(Map.of()) : only(saved, names::contains);
    }

    /** Keeps the wanted entries, and drops the gaps that concern a topic that is not selected. */
    private <K, V> Observed<Map<K, V>> only(Observed<Map<K, V>> saved, Predicate<K> wanted) {
        Map<K, V> values = new HashMap<>(saved.orElse(Map.of()));
        values.keySet().removeIf(wanted.negate());
        var gaps = saved.gaps().stream()
                .filter(gap ->
                        GapSubjects.affectedTopic(gap).map(topics::contains).orElse(true))
                .toList();
        return saved.value().isEmpty() ? saved : Observed.of(values, gaps);
    }

    private static <V> void requireSaved(String noun, Set<String> names, Observed<Map<String, V>> saved) {
        Set<String> missing = new TreeSet<>(names);
        missing.removeIf(saved.orElse(Map.of())::containsKey);
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException("Cannot restore " + Text.named(noun, missing) + ": not in the "
                    + (saved.isComplete() ? "" : "partial ") + "backup. Check the name, or use another backup.");
        }
    }
}
