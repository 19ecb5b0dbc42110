// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.GroupBackup;
import io.quorate.backup.cutover.internal.SeenLog;
import io.quorate.cluster.Observed;
import io.quorate.group.CommittedOffset;
import io.quorate.group.ConsumerGroup;
import io.quorate.group.GroupDescription;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Checks three rules for {@link CutoverCheck}: the groups have committed offsets at the target, they have no active members, and a recent
 * backup holds the source's offsets for a rollback.
 */
final class GroupCutoverRules {
    private static final Set<GroupType> COMPARED = Set.of(GroupType.CLASSIC, GroupType.CONSUMER, GroupType.UNKNOWN);

    private final Cutover cutover;

    GroupCutoverRules(Cutover cutover) {
        this.cutover = cutover;
    }

    CutoverItem groupsPresent() {
        CutoverRuleFindings findings = new CutoverRuleFindings(CutoverRule.GROUPS_PRESENT);
        cutover.reportUnreadGroups(findings);
        reportUncomparedGroupTypes(findings);
        if (cutover.target().groups().value().isPresent()) {
            cutover.commits().forEach((id, commits) -> {
                @Nullable
                ConsumerGroup there = cutover.target().groups().orElse(Map.of()).get(id);
                if (there == null) {
                    findings.addViolation(
                            "group " + id,
                            "committed offsets in " + Text.count(commits.size(), "partition")
                                    + " at the source, no such group at the target",
                            "Check MirrorMaker's group filter, and wait for sync.group.offsets.interval.seconds");
                } else if (there.partitions().value().isPresent()) {
                    commits.forEach((partition, commit) -> checkCommitAtTarget(id, partition, commit, findings));
                }
            });
        }
        return findings.toItem(
                Text.count(cutover.commits().size(), "group"),
                cutover.settings().accepted());
    }

    /** Reports share and Streams groups as unverified, because this check does not compare their offsets. */
    private void reportUncomparedGroupTypes(CutoverRuleFindings findings) {
        findings.valueOrReportGaps(
                        "groups of every type of the source", cutover.source().members())
                .ifPresent(all -> new TreeMap<>(all)
                        .forEach((id, group) -> group.value()
                                .filter(one -> cutover.settings().groups().test(id) && !COMPARED.contains(one.type()))
                                .ifPresent(one -> findings.addUnverified(
                                        "group " + id,
                                        "is of type " + one.type() + ", whose offsets are not compared",
                                        "Migrate it manually, and exclude it with groups(...)"))));
    }

    private void checkCommitAtTarget(String id, TopicPartition partition, long commit, CutoverRuleFindings findings) {
        String subject = "group " + id + " in " + partition;
        checkWithinLog(subject + " at the source", commit, cutover.sourceLog(partition), findings);
        Optional<Long> there = cutover.targetCommit(id, partition);
        if (there.isEmpty()) {
            findings.addViolation(
                    subject,
                    "committed offset " + commit + " at the source, none at the target",
                    "Wait for the next checkpoint; if the partition has"
                            + " no records, commit offset 0 at the target manually");
        } else {
            checkWithinLog(subject + " at the target", there.get(), cutover.targetLog(partition), findings);
        }
    }

    private static void checkWithinLog(
            String subject, long commit, Optional<SeenLog> log, CutoverRuleFindings findings) {
        if (log.isEmpty()) {
            findings.addUnverified(
                    subject, "the log could not be read, so committed offset " + commit + " may be out of range");
        } else if (commit < log.get().start() || commit > log.get().end()) {
            findings.addViolation(
                    subject,
                    "committed offset " + commit + " is outside the log range "
                            + log.get().start() + " to " + log.get().end(),
                    "Reset the group to an offset within the log; otherwise auto.offset.reset applies");
        }
    }

    CutoverItem noActiveMembers() {
        CutoverRuleFindings findings = new CutoverRuleFindings(CutoverRule.NO_ACTIVE_MEMBERS);
        int seen = reportActiveGroups(
                        "source",
                        cutover.source().members(),
                        "Stop its consumers, or its commits will outrun the translated offsets",
                        findings)
                + reportActiveGroups(
                        "target",
                        cutover.target().members(),
                        "Stop its consumers: MirrorMaker does not sync offsets to an active group",
                        findings);
        return findings.toItem(
                Text.count(seen, "group") + " in both clusters",
                cutover.settings().accepted());
    }

    /** Adds a violation for each group that has members and is affected by the cutover. Returns the number of groups that were examined. */
    private int reportActiveGroups(
            String side,
            Observed<Map<String, Observed<GroupDescription>>> members,
            String remedy,
            CutoverRuleFindings findings) {
        Map<String, Observed<GroupDescription>> groups =
                new TreeMap<>(findings.valueOrReportGaps("members of the groups of the " + side, members)
                        .orElse(Map.of()));
        groups.keySet().removeIf(id -> !cutover.settings().groups().test(id));
        groups.forEach((id, group) -> findings.valueOrReportGaps("members of group " + id + " at the " + side, group)
                .filter(one -> !one.members().isEmpty() && isAffectedByCutover(side, one))
                .ifPresent(one -> findings.addViolation(
                        "group " + id + " at the " + side,
                        Text.count(one.members().size(), "member") + ", including "
                                + Text.printable(one.members().getFirst().clientId()) + " on "
                                + one.members().getFirst().host(),
                        remedy)));
        return groups.size();
    }

    /** Returns whether the group is migrated, or has a member that is assigned a migrated partition. Other groups may keep running. */
    private boolean isAffectedByCutover(String side, GroupDescription group) {
        return cutover.commits().containsKey(group.groupId())
                || group.members().stream()
                        .flatMap(member -> member.assignment().stream())
                        .anyMatch(read -> side.equals("source")
                                ? cutover.isMigrated(read)
                                : cutover.copies().contains(read));
    }

    CutoverItem rollbackSaved(Optional<ClusterBackup> backup) {
        CutoverRuleFindings findings = new CutoverRuleFindings(CutoverRule.ROLLBACK_SAVED);
        findings.valueOrReportGaps("groups of the source", cutover.source().groups());
        if (backup.isEmpty()) {
            findings.addViolation(
                    "offsets of the source", "no backup was given", "Take one now: quorate.backup().writeTo(file)");
        } else {
            checkRollbackBackup(backup.get(), findings);
        }
        return findings.toItem(
                "the backup has the committed offsets of "
                        + Text.count(cutover.commits().size(), "group"),
                cutover.settings().accepted());
    }

    private void checkRollbackBackup(ClusterBackup backup, CutoverRuleFindings findings) {
        String sourceClusterId = cutover.source().state().clusterId();
        Duration age =
                Duration.between(backup.observedAt(), cutover.source().state().observedAt());
        Duration maxAge = cutover.settings().rollbackAge();
        if (!backup.clusterId().equals(sourceClusterId)) {
            findings.addViolation(
                    "backup",
                    "belongs to cluster " + backup.clusterId() + ", but the source is " + sourceClusterId,
                    "Take a backup of the source");
        } else if (age.compareTo(maxAge) > 0) {
            findings.addViolation(
                    "backup",
                    "is " + Text.duration(age) + " old; the limit is " + Text.duration(maxAge),
                    "Take a new backup of the source");
        }
        findings.valueOrReportGaps("groups in the backup", backup.groups())
                .ifPresent(saved -> cutover.commits()
                        .forEach((id, commits) -> checkGroupInBackup(id, commits, saved.get(id), findings)));
    }

    private static void checkGroupInBackup(
            String id, Map<TopicPartition, Long> commits, @Nullable GroupBackup group, CutoverRuleFindings findings) {
        if (group == null) {
            findings.addViolation("group " + id, "is not in the backup", "Take a new backup of the source");
            return;
        }
        findings.valueOrReportGaps("offsets of group " + id + " in the backup", group.commits())
                .ifPresent(saved -> commits.forEach((partition, commit) -> {
                    @Nullable CommittedOffset kept = saved.get(partition);
                    // A lower offset in the backup only repeats records after a rollback. A higher one would skip some.
                    if (kept == null || kept.offset() > commit) {
                        findings.addViolation(
                                "group " + id + " in " + partition,
                                "committed offset " + commit + " at the source, "
                                        + (kept == null ? "none" : String.valueOf(kept.offset())) + " in the backup",
                                "Take a new backup of the source");
                    }
                }));
    }
}
