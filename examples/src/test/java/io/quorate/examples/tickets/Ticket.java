// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.tickets;

import io.quorate.Quorate;
import io.quorate.access.AccessChanges;
import io.quorate.access.AccessPolicy;
import io.quorate.access.apply.AccessReconciler;
import io.quorate.backup.ClusterBackup;
import io.quorate.backup.QuotaBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestorePlan;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.config.ConfigPlan;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.election.ElectionPlan;
import io.quorate.group.ResetPlan;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.group.transaction.OpenTransactions;
import io.quorate.group.transaction.TransactionPlan;
import io.quorate.policy.ClusterPolicy;
import io.quorate.policy.PolicyChanges;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPlan;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.result.OperationResult;
import io.quorate.result.Plan;
import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import io.quorate.topic.TopicChanges;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.apply.RecordDeletionPlan;
import io.quorate.topic.apply.TopicDeletionPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/** A plan of each type that needs no lifecycle. {@link #main} makes them in one JVM, and the test applies them in another. */
enum Ticket {
    TOPICS,
    ACCESS,
    POLICY,
    RESTORE, // before a config changes that its backup has too
    CONFIGS,
    RESET,
    RECORDS,
    TOPIC_DELETION,
    TRANSACTION,
    REASSIGNMENT,
    DURABILITY,
    ELECTION;

    private static final Duration LONG = Duration.ofMinutes(2);

    /** Arguments: the address, a directory, and the tickets to make. */
    public static void main(String[] args) throws IOException {
        try (Quorate quorate =
                Quorate.connector().callTimeout(Duration.ofSeconds(30)).connect(args[0])) {
            Path directory = Path.of(args[1]);
            for (String name : List.of(args).subList(2, args.length)) {
                for (String variant : List.of("valid", "outdated")) {
                    Ticket ticket = valueOf(name);
                    Plan plan = ticket.plan(quorate, ticket.topic(variant), directory);
                    if (!plan.isExecutable()) {
                        throw new IllegalStateException(plan.describe());
                    }
                    Files.writeString(directory.resolve(ticket.topic(variant) + ".json"), plan.toJson());
                }
            }
        }
    }

    /** Also the name of its group, client and transactional id. */
    String topic(String variant) {
        return name().toLowerCase(Locale.ROOT).replace('_', '-') + "-" + variant;
    }

    Plan plan(Quorate quorate, String topic, Path directory) throws IOException {
        TopicPolicies grown = TopicPolicies.builder()
                .topic(TopicPolicy.named(topic).partitions(3).build())
                .build();
        AccessPolicy quota = AccessPolicy.builder()
                .quota(new QuotaBackup(Map.of("client-id", Optional.of(topic)), Map.of("producer_byte_rate", 2e7)))
                .build();
        TopicConsent remap = new TopicConsent(topic, Risk.ORDERING);
        return switch (this) {
            case TOPICS -> quorate.topics().plan(grown, Mode.RECONCILE, remap);
            case ACCESS -> AccessReconciler.using(quorate.admin()).plan(quota, Mode.RECONCILE, Set.of());
            case POLICY -> quorate.policy().plan(new ClusterPolicy(grown, quota), Mode.RECONCILE, Set.of(remap));
            case CONFIGS ->
                quorate.configs().plan(ConfigUpdate.of(Configs.topic(topic)).set("retention.ms", "2000000000"));
            case RESET ->
                quorate.groupChanges()
                        .plan(ResetRequest.builder(topic, new ResetTarget.Latest())
                                .build());
            case RECORDS -> quorate.recordDeletion().plan(topic, Instant.ofEpochMilli(StoredPlansIT.FIRST + 5));
            case TOPIC_DELETION -> quorate.topicDeletion().plan(topic);
            case TRANSACTION ->
                quorate.transactionChanges()
                        .plan(OpenTransactions.builder(quorate.admin())
                                .openFor(Duration.ofMillis(1))
                                .topics(topic::equals)
                                .build()
                                .observe()
                                .orElse(List.of()));
            case RESTORE ->
                quorate.restore()
                        .plan(
                                ClusterBackup.readFrom(directory.resolve(topic + ".backup")),
                                RestoreOptions.builder()
                                        .sections(Set.of(RestoreSection.CONFIGS))
                                        .build());
            case REASSIGNMENT -> Reassignments.of(quorate).plan(ReassignmentGoal.moveTopics(Set.of(topic), 2));
            case DURABILITY ->
                Reassignments.of(quorate)
                        .plan(DurabilityPolicy.builder()
                                .replicationFactor(2)
                                .minInSyncReplicas(1)
                                .controllers(1)
                                .topics(topic::equals)
                                .build());
            case ELECTION -> quorate.elections().planUnclean(Set.of(new TopicPartition(topic, 0)));
        };
    }

    /** Makes the plan that a ticket is compared with. */
    Function<String, Plan> reader(Quorate quorate, String topic, Path directory) throws IOException {
        return switch (this) {
            case RESET -> quorate.groupChanges()::restorePlan;
            case RECORDS -> quorate.recordDeletion()::restorePlan;
            case TOPIC_DELETION -> quorate.topicDeletion()::restorePlan;
            case REASSIGNMENT -> Reassignments.of(quorate)::restorePlan;
            case DURABILITY -> Reassignments.of(quorate)::restoreDurabilityPlan;
            default -> {
                Plan again = plan(quorate, topic, directory);
                yield json -> again;
            }
        };
    }

    /** Throws unless the approved plan was applied. */
    void apply(Quorate quorate, String topic, Path directory) throws IOException {
        String json = Files.readString(directory.resolve(topic + ".json"));
        Reassignments moves = Reassignments.of(quorate);
        TopicConsent loss = new TopicConsent(topic, Risk.DATA_LOSS);
        Plan again = reader(quorate, topic, directory).apply(json);
        again.requireSameAs(json);
        OperationResult result = switch (this) {
            case TOPICS -> quorate.topics().applyPlan((TopicChanges) again);
            case ACCESS -> AccessReconciler.using(quorate.admin()).applyPlan((AccessChanges) again);
            case POLICY -> quorate.policy().applyPlan((PolicyChanges) again);
            case CONFIGS -> quorate.configs().apply((ConfigPlan) again);
            case RESET -> quorate.groupChanges().apply((ResetPlan) again);
            case RECORDS -> quorate.recordDeletion().apply((RecordDeletionPlan) again, loss);
            case TOPIC_DELETION -> quorate.topicDeletion().apply((TopicDeletionPlan) again, loss);
            case TRANSACTION -> quorate.transactionChanges().apply((TransactionPlan) again);
            case RESTORE -> quorate.restore().apply((RestorePlan) again);
            case REASSIGNMENT -> moves.start((ReassignmentPlan) again).await(LONG);
            case DURABILITY -> moves.start((DurabilityPlan) again).await(LONG);
            case ELECTION -> quorate.elections().apply((ElectionPlan) again, Set.of(loss));
        };
        result.requireSuccess();
    }
}
