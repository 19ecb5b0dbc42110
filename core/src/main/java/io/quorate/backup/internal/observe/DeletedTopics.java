// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.GroupBackup;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.gap.Observations;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Removes, for {@link ClusterExport}, the gaps of topics that were deleted during a backup. Such a topic stays in the backup if its configs
 * were read too, because the deletion may be a mistake.
 */
final class DeletedTopics {
    private DeletedTopics() {}

    /** A gap alone proves no deletion, because a lagging broker also answers "not found". So the topics are listed again. */
    static ClusterBackup resolve(ClusterBackup backup, Supplier<Observed<Set<String>>> listing) {
        if (backup.gaps().stream().noneMatch(gap -> mayBeCausedByDeletion(gap, _ -> true))) {
            return backup;
        }
        return listing.get()
                .value()
                .map(existing -> without(backup, name -> !existing.contains(name)))
                .orElse(backup);
    }

    private static ClusterBackup without(ClusterBackup backup, Predicate<String> deleted) {
        var configs = withoutGaps(backup.configs(ConfigScope.TOPIC), deleted);
        return backup.toBuilder()
                .configs(ConfigScope.TOPIC, configs)
                .topics(withoutGaps(backup.topics(), deleted).map(topics -> {
                    // A restore refuses to create a topic without its configs.
                    var restorable = new TreeMap<>(topics);
                    restorable
                            .keySet()
                            .removeIf(name -> deleted.test(name)
                                    && !configs.orElse(Map.of()).containsKey(name));
                    return restorable;
                }))
                .groups(backup.groups().map(groups -> {
                    var all = new TreeMap<>(groups);
                    all.replaceAll((id, group) ->
                            new GroupBackup(group.typeName(), group.phase(), withoutGaps(group.offsets(), deleted)));
                    return all;
                }))
                .build();
    }

    private static <T> Observed<T> withoutGaps(Observed<T> section, Predicate<String> deleted) {
        return Observations.withoutGaps(section, gap -> mayBeCausedByDeletion(gap, deleted));
    }

    /**
     * Returns whether the deletion of one of these topics could explain the gap. That includes a timeout, which a request about a deleted
     * partition can also end in. It excludes a denial, because a denied topic is missing from the listing although it exists.
     */
    private static boolean mayBeCausedByDeletion(Gap gap, Predicate<String> topics) {
        return (gap.category() == Gap.Category.VANISHED || gap.category() == Gap.Category.UNREACHABLE)
                && GapSubjects.affectedTopic(gap).filter(topics).isPresent();
    }
}
