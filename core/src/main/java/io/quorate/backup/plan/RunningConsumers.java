// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.GroupBackup;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.GroupPhase;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides for {@link TopicRestoreRules} whether a deleted topic may be created again while its consumers run. Deleting a topic deletes its
 * commits, but a running consumer keeps its position in memory, and resets it only if it fetches while the new log is still shorter. Share
 * groups are not affected, because the brokers keep their positions by topic id. In another cluster, the topic was not deleted.
 */
final class RunningConsumers {
    private static final List<Risk> SKIPPING = List.of(Risk.DATA_LOSS);
    private static final String HARM =
            "consumers that have run since the topic was deleted may keep their old position and skip that many new records";

    private final Map<String, GroupBackup> saved;
    private final Observed<Map<String, GroupBackup>> current;
    private final RestoreOptions options;
    private final LogStartRules logStarts;
    private final Map<String, Set<String>> groupsByTopic = new HashMap<>();

    RunningConsumers(ClusterBackup backup, RestoreTarget target, RestoreOptions options, LogStartRules logStarts) {
        this.logStarts = logStarts;
        this.saved = backup.groups().orElse(Map.of());
        this.current = target.cluster().groups();
        this.options = options;
        if (ClusterIdentityRules.isSameCluster(backup, target)) {
            saved.forEach(this::addTopicsOf);
            current.orElse(Map.of()).forEach(this::addTopicsOf);
        }
    }

    private void addTopicsOf(String id, GroupBackup group) {
        if (!OffsetRules.isShare(group)) {
            group.offsets()
                    .orElse(Map.of())
                    .keySet()
                    .forEach(partition -> groupsByTopic
                            .computeIfAbsent(partition.topic(), _ -> new TreeSet<>())
                            .add(id));
        }
    }

    /** Adds the creation of the topic, or its refusal if consumers may skip records and the caller has not accepted that. */
    void createOrRefuse(RestoreStep.CreateTopic creation, Steps steps) {
        RestoreItem item = creation.item();
        List<String> victims = new ArrayList<>();
        String remedy = "stop the consumers, and plan again";
        for (String id : groupsByTopic.getOrDefault(creation.topic(), Set.of())) {
            GroupBackup there = current.orElse(Map.of()).get(id);
            if (there != null && there.phase() != GroupPhase.UNKNOWN) {
                if (hasMembers(there) && !OffsetRules.isShare(there)) {
                    victims.add(Phrases.group(Text.printable(id)) + " has members");
                }
            } else if (saved.containsKey(id) && hasMembers(saved.get(id))) {
                List<Gap> gaps = gapsThatMayHideMembers(Optional.ofNullable(there));
                String unseen = Phrases.group(Text.printable(id)) + " had members in the backup and could not be read"
                        + (gaps.isEmpty() ? "" : " (" + gaps.getFirst().describe() + ")");
                // Creating a topic needs no access to groups, so a denial must not prevent it.
                if (!gaps.isEmpty() && gaps.stream().allMatch(gap -> gap.category() == Gap.Category.DENIED)) {
                    steps.warn(new RestoreWarning(
                            item, RestoreWarning.Kind.OTHER, unseen + "; " + HARM, Optional.of(gaps.getFirst())));
                } else if (!gaps.isEmpty() || there != null) {
                    victims.add(unseen);
                    remedy = "stop the consumers, and plan again when their groups can be read";
                }
            }
        }
        if (victims.isEmpty()) {
            logStarts.createOrRefuse(creation, steps);
            return;
        }
        String reason = Text.list(victims) + "; " + HARM;
        if (options.acceptedRisks(item).containsAll(SKIPPING)) {
            steps.addAcceptedRisks(item, SKIPPING);
            steps.warn(item, reason);
            steps.add(creation);
        } else {
            steps.refuse(
                    item, Problem.Kind.NEEDS_CONSENT, reason, remedy + "; or, " + steps.askForConsent(item, SKIPPING));
        }
    }

    private List<Gap> gapsThatMayHideMembers(Optional<GroupBackup> there) {
        return Stream.concat(current.gaps().stream(), there.stream().flatMap(group -> group.offsets().gaps().stream()))
                .filter(gap -> gap.category() != Gap.Category.UNSUPPORTED)
                .toList();
    }

    private static boolean hasMembers(GroupBackup group) {
        return OffsetRules.isActive(Optional.of(group));
    }
}
