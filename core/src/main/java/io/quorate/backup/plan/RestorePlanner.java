// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.cluster.Gap;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.config.Tiering;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.MissingConsents;
import io.quorate.result.Consent;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Plans the restore of a backup to a cluster, which is called the target. The restore proceeds in this order:
 *
 * <ol>
 *   <li>The target's cluster id and features are compared with the backup. If the cluster id differs, per-broker configs are not restored,
 *       and committed offsets can be restored only by timestamp (see step 4).
 *   <li>Missing topics are created with their configs. Existing topics are compared with the backup. Creating a deleted topic needs your
 *       consent while a group that read it has members, because they may skip its new records.
 *   <li>Configs, quotas and ACLs that are missing or different are set. If the target already has topics, a change that is risky or lowers
 *       a limit needs your consent: you accept its risks with {@link RestoreOptions.Builder#consent}. A config change that could lock
 *       clients out needs consent on any target. {@link RestoreOptions.Builder#acceptAccessRisks} lists the risky ACLs and quotas. An
 *       ALLOW ACL is refused while a DENY ACL that restricts it is refused or skipped.
 *   <li>Committed offsets are restored for groups without members. If the cluster id and topic id match the backup, the restore uses the
 *       offset values in the backup. If an id differs, the offsets are skipped with a warning by default. With
 *       {@link OffsetRestore#BY_TIMESTAMP}, they are looked up by timestamp instead. Moving a group forward from a valid commit in the same
 *       topic needs consent, unless the options name the group, or only the section {@code OFFSETS}.
 *   <li>On the backup's own cluster, a stopped group gets the log start where it has no valid commit: in a new or recreated topic, in a
 *       partition that the backup lacks, and where its offset has expired. Adding partitions under a group that cannot be moved needs
 *       consent to {@code SKIPPED_RECORDS}.
 * </ol>
 *
 * <p>Nothing is ever deleted. No partition or replica is removed, and no valid commit is removed or moved backwards. If the state of an
 * item (such as a topic or an ACL) cannot be read from the target, the item is left unchanged. Planning has no side effects.
 */
public final class RestorePlanner {
    private RestorePlanner() {}

    /**
     * Plans a restore. Makes no calls to the cluster.
     *
     * @param backup the backup to restore
     * @param target the observed target cluster
     * @param options what the restore may do
     * @return the plan, with one step for each item
     */
    public static RestorePlan plan(ClusterBackup backup, RestoreTarget target, RestoreOptions options) {
        Steps steps = decideSteps(backup, target, options);
        String targetId = target.cluster().clusterId();
        Supplier<Approval> approval = () -> {
            Steps allowed = decideSteps(backup, target, options.withEveryConsent());
            return new Approval()
                    .addTerms(steps.terms())
                    .addPending(
                            RestoreFacts.of(target.state(), allowed)
                                    .toFacts(targetId, allowed.steps(), allowed.commitsAwaitingStop()),
                            allowed.terms());
        };
        Supplier<Set<Consent>> missingConsents = () -> steps.lackingConsents().isEmpty()
                ? Set.of()
                : MissingConsents.findAll(
                        Set.<Consent>of(),
                        further -> decideSteps(
                                        backup,
                                        target,
                                        options.toBuilder().consent(further).build())
                                .lackingConsents());
        return new RestorePlan(
                backup,
                targetId,
                options,
                steps.steps(),
                steps.kept(),
                RestoreFacts.of(target.state(), steps),
                approval,
                missingConsents);
    }

    private static Steps decideSteps(ClusterBackup backup, RestoreTarget target, RestoreOptions options) {
        Steps steps = new Steps(options);
        var selection = options.selection();
        for (RestoreSection section : RestoreSection.values()) {
            if (options.sections().contains(section)
                    && (selection.isEmpty() || RestoreSelection.SECTIONS.contains(section))) {
                ClusterBackup selected =
                        selection.map(only -> only.selectFrom(backup, section)).orElse(backup);
                part(section, withoutRemoteLogMetadata(selected), target, options)
                        .decide(steps);
            }
        }
        new LogStartRules(backup, target, options).decide(steps);

        if (options.offsets() == OffsetRestore.BY_TIMESTAMP) {
            warnOfNewTimestamps(backup, target, steps);
        }
        selection.ifPresent(_ -> steps.keep("ACLs, quotas, and all that the restore does not name"));
        return steps;
    }

    private static void warnOfNewTimestamps(ClusterBackup backup, RestoreTarget target, Steps steps) {
        Set<String> topics = new TreeSet<>();
        for (RestoreStep step : steps.steps()) {
            if (step instanceof RestoreStep.CommitOffsets commit) {
                commit.commits().keySet().forEach(partition -> topics.add(partition.topic()));
            }
        }
        for (String name : topics) {
            if (EffectiveConfigs.of(target.state(), name).usesLogAppendTime()
                    && target.state()
                            .topic(name)
                            .filter(topic -> !ClusterIdentityRules.isSameTopic(backup, target, topic))
                            .isPresent()) {
                RestoreItem item = new RestoreItem.OfTopic(name);
                String doubt =
                        "the copy has LogAppendTime, so its groups may skip records if producers wrote after the backup and"
                                + " the target's clock is behind that of the backup; run the cutover check, or reset them to an earlier time";
                steps.warn(new RestoreWarning(
                        item,
                        RestoreWarning.Kind.OTHER,
                        doubt,
                        Optional.of(new Gap(item.subject(), Gap.Category.UNSUPPORTED, doubt))));
            }
        }
    }

    @FunctionalInterface
    private interface Part {
        void decide(Steps steps);
    }

    /**
     * Removes the metadata topic of tiered storage, which earlier backups contain. The target's brokers create their own, and lose track of
     * segments if it gains partitions.
     */
    private static ClusterBackup withoutRemoteLogMetadata(ClusterBackup backup) {
        return !backup.topics().orElse(Map.of()).containsKey(Tiering.METADATA_TOPIC)
                ? backup
                : backup.toBuilder()
                        .topics(backup.topics().map(RestorePlanner::otherTopics))
                        .configs(
                                ConfigScope.TOPIC,
                                backup.configs(ConfigScope.TOPIC).map(RestorePlanner::otherTopics))
                        .build();
    }

    private static <V> Map<String, V> otherTopics(Map<String, V> byTopic) {
        Map<String, V> others = new TreeMap<>(byTopic);
        others.remove(Tiering.METADATA_TOPIC);
        return others;
    }

    private static Part part(
            RestoreSection section, ClusterBackup backup, RestoreTarget target, RestoreOptions options) {
        return switch (section) {
            case CLUSTER -> steps -> ClusterIdentityRules.decide(backup, target, steps);
            case TOPICS -> new TopicRestoreRules(backup, target, options)::decide;
            case CONFIGS -> new ConfigRestoreRules(backup, target, options)::decide;
            case QUOTAS -> new AccessRestoreRules(backup, target, options)::planQuotas;
            case ACLS -> new AccessRestoreRules(backup, target, options)::planAcls;
            case SCRAM_USERS -> new AccessRestoreRules(backup, target, options)::planScramUsers;
            case OFFSETS -> steps -> new OffsetRules(backup, target, options, steps::askForConsent).decide(steps);
        };
    }
}
