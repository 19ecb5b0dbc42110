// SPDX-License-Identifier: Apache-2.0
package io.quorate.result.stale;

import io.quorate.Quorate;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.config.ConfigPlan;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.election.ElectionPlan;
import io.quorate.group.ResetPlan;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.problem.Finding;
import io.quorate.result.OperationResult;
import io.quorate.result.Plan;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicReport;
import io.quorate.topic.apply.RecordDeletion;
import io.quorate.topic.apply.RecordDeletionPlan;
import io.quorate.topic.apply.TopicDeletion;
import io.quorate.topic.apply.TopicDeletionPlan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The kinds of plan that can cost records: the rows of {@link StalePlansIT}. Each is applied with just the consents that it asked for. */
enum Kind {
    POLICY_UNCLEAN,
    POLICY_MIN_ISR,
    POLICY_RETENTION,
    CONFIG_UNCLEAN,
    CONFIG_MIN_ISR,
    RESET_TO_EARLIEST,
    RESET_TO_LATEST,
    TOPIC_DELETION,
    PURGE,
    RESTORE_OF_OFFSETS,
    RESTORE_OF_UNCLEAN,
    ELECTION;

    static final String UNCLEAN = "unclean.leader.election.enable";
    static final String MIN_ISR = "min.insync.replicas";

    /**
     * A plan as its reviewer sees it.
     *
     * @param hasWork whether it is executable, and changes something
     * @param announced the risks and the victims that it shows
     */
    record Planned(Plan plan, boolean hasWork, Collection<?> announced, Supplier<OperationResult> apply) {}

    Planned plan(Quorate quorate, Cell cell, ClusterBackup backup) {
        String otherMinIsr = cell.minIsr() == 1 ? "2" : "1";
        return switch (this) {
            case POLICY_UNCLEAN -> planPolicy(quorate, cell, UNCLEAN, "true");
            case POLICY_MIN_ISR -> planPolicy(quorate, cell, MIN_ISR, otherMinIsr);
            case POLICY_RETENTION -> planPolicy(quorate, cell, "retention.ms", "1800000");
            case CONFIG_UNCLEAN -> planConfig(quorate, cell, UNCLEAN, "true");
            case CONFIG_MIN_ISR -> planConfig(quorate, cell, MIN_ISR, otherMinIsr);
            case RESET_TO_EARLIEST -> planReset(quorate, cell, new ResetTarget.Earliest());
            case RESET_TO_LATEST -> planReset(quorate, cell, new ResetTarget.Latest());
            case TOPIC_DELETION -> planTopicDeletion(quorate.topicDeletion(), cell);
            case PURGE -> planPurge(quorate.recordDeletion(), cell);
            case RESTORE_OF_OFFSETS, RESTORE_OF_UNCLEAN -> planRestore(quorate, cell, backup);
            case ELECTION -> planElection(quorate, cell);
        };
    }

    private static Planned planPolicy(Quorate quorate, Cell cell, String key, String value) {
        TopicReport report = quorate.topics()
                .observe(TopicPolicies.builder()
                        .topic(TopicPolicy.named(cell.topic())
                                .config(key, value)
                                .build())
                        .build());
        List<Risk> risks = List.of(Risk.DATA_LOSS, Risk.DURABILITY, Risk.AVAILABILITY);
        List<Risk> needed = risks.stream()
                .filter(risk -> quorate.topics()
                        .plan(
                                report,
                                Mode.RECONCILE,
                                consents(cell, risks.stream().filter(other -> other != risk)))
                        .steps()
                        .isEmpty())
                .toList();
        TopicChanges plan = quorate.topics().plan(report, Mode.RECONCILE, consents(cell, needed.stream()));
        List<Object> announced = new ArrayList<>(needed);
        // A lower min ISR always needs DURABILITY, so only the reason tells this risk from that one.
        if (report.drifts().stream()
                .anyMatch(drift -> drift instanceof TopicDrift.Config config
                        && config.reason().contains("clear eligible leader replicas"))) {
            announced.add("it clears eligible leader replicas");
        }
        return new Planned(
                plan, !plan.steps().isEmpty(), announced, () -> quorate.topics().applyPlan(plan));
    }

    private static Planned planConfig(Quorate quorate, Cell cell, String key, String value) {
        ConfigPlan plan = quorate.configs()
                .plan(ConfigUpdate.of(Configs.topic(cell.topic())).set(key, value));
        return new Planned(
                plan,
                plan.isExecutable() && !plan.effects().isEmpty(),
                plan.risks(),
                () -> quorate.configs().apply(plan, plan.risks().toArray(Risk[]::new)));
    }

    private static Planned planReset(Quorate quorate, Cell cell, ResetTarget target) {
        ResetPlan plan = quorate.groupChanges()
                .plan(ResetRequest.builder(cell.group(), target)
                        .topics(Set.of(cell.topic()))
                        .build());
        return new Planned(
                plan,
                plan.isExecutable(),
                plan.changes().stream().map(change -> change.partition()).toList(),
                () -> quorate.groupChanges().apply(quorate.groupChanges().restorePlan(plan.toJson())));
    }

    private static Planned planTopicDeletion(TopicDeletion deletion, Cell cell) {
        TopicDeletionPlan plan = deletion.plan(cell.topic());
        // Every reader loses the topic, including one that has nothing left to read.
        List<String> announced = new ArrayList<>(cell.readers());
        Stream.of("a producer may still be running", "a producer may have written")
                .filter(plan.describe()::contains)
                .forEach(announced::add);
        return new Planned(
                plan,
                plan.isExecutable(),
                announced,
                () -> deletion.apply(deletion.restorePlan(plan.toJson()), cell.consentToDataLoss()));
    }

    private static Planned planPurge(RecordDeletion deletion, Cell cell) {
        RecordDeletionPlan plan = deletion.planPurge(cell.topic()).movingGroups();
        return new Planned(
                plan,
                plan.isExecutable(),
                // A fresh purge also deletes the later records, which the old one keeps; their readers are no victims
                // of it.
                plan.groups().orElse(List.of()).stream()
                        .filter(group -> group.commit().orElse(0) < Cell.RECORDS_AT_PLANNING)
                        .map(RecordDeletionPlan.AffectedGroup::groupId)
                        .toList(),
                // The groups are made by commits alone, so they need consent to skip the records that arrive after the
                // plan.
                () -> deletion.apply(
                        deletion.restorePlan(plan.toJson()),
                        cell.consentToDataLoss(),
                        new TopicConsent(cell.topic(), Risk.SKIPPED_RECORDS)));
    }

    private static Planned planRestore(Quorate quorate, Cell cell, ClusterBackup backup) {
        RestoreOptions options = RestoreOptions.builder()
                .only(Set.of(cell.topic()), Set.of())
                .consent("configs of topic " + cell.topic() + " " + UNCLEAN, Risk.DURABILITY)
                .build();
        RestorePlan plan = quorate.restore().plan(backup, options);
        // A restore also reports differences that it leaves alone. Only the findings about what it writes can be its
        // harm.
        String written =
                cell.kind() == RESTORE_OF_OFFSETS ? "group " + cell.group() : "configs of topic " + cell.topic();
        return new Planned(
                plan,
                plan.isExecutable() && !plan.writes().isEmpty(),
                plan.findings().stream()
                        .map(Finding::message)
                        .filter(text -> text.contains(written))
                        .toList(),
                () -> quorate.restore().apply(plan));
    }

    private static Planned planElection(Quorate quorate, Cell cell) {
        ElectionPlan plan = quorate.elections().planUnclean(Set.of(cell.partition()));
        return new Planned(
                plan,
                plan.isExecutable() && !plan.choices().isEmpty(),
                plan.choices().stream()
                        .map(choice -> "leader " + choice.leader())
                        .toList(),
                () -> quorate.elections().apply(plan, Set.of(cell.consentToDataLoss())));
    }

    private static TopicConsent[] consents(Cell cell, Stream<Risk> risks) {
        return risks.map(risk -> new TopicConsent(cell.topic(), risk)).toArray(TopicConsent[]::new);
    }
}
