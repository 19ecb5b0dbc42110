// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.tickets;

import io.quorate.access.AccessPolicy;
import io.quorate.access.apply.AccessReconciler;
import io.quorate.backup.QuotaBackup;
import io.quorate.backup.plan.RestoreOptions;
import io.quorate.backup.plan.RestoreSection;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Configs;
import io.quorate.group.ResetRequest;
import io.quorate.group.ResetTarget;
import io.quorate.group.transaction.OpenTransactions;
import io.quorate.policy.ClusterPolicy;
import io.quorate.reassignment.Reassignments;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult;
import io.quorate.result.Plan;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.UpgradeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.apache.kafka.common.TopicPartition;

/** The adapters of a self-service endpoint: one for each kind of plan, which only plans and applies. Each works on the scene's topic. */
enum PlanKind {
    TOPICS(new Adapter<>(
            (scene, consents) ->
                    scene.quorate().topics().plan(compacted(scene), Mode.RECONCILE, consents.toArray(Consent[]::new)),
            (scene, plan, _) -> scene.quorate().topics().applyPlan(plan))),
    ACCESS(new Adapter<>(
            (scene, consents) ->
                    AccessReconciler.using(scene.quorate().admin()).plan(lowerQuota(scene), Mode.RECONCILE, consents),
            (scene, plan, _) -> scene.quorate().access().apply(plan))),
    POLICY(new Adapter<>(
            (scene, consents) -> scene.quorate()
                    .policy()
                    .plan(new ClusterPolicy(compacted(scene), lowerQuota(scene)), Mode.RECONCILE, consents),
            (scene, plan, _) -> scene.quorate().policy().applyPlan(plan))),
    RESTORE(new Adapter<>(
            (scene, consents) -> scene.quorate()
                    .restore()
                    .plan(
                            scene.backup(),
                            RestoreOptions.builder()
                                    .sections(Set.of(RestoreSection.CONFIGS))
                                    .only(Set.of(scene.topic()), Set.of())
                                    .consent(consents)
                                    .build()),
            (scene, plan, _) -> scene.quorate().restore().apply(plan))),
    CONFIGS(new Adapter<>(
            (scene, _) -> scene.quorate()
                    .configs()
                    .plan(ConfigUpdate.of(Configs.topic(scene.topic())).set("cleanup.policy", "compact")),
            (scene, plan, consents) -> scene.quorate().configs().apply(plan, consents))),
    RESET(new Adapter<>(
            (scene, _) -> scene.quorate()
                    .groupChanges()
                    .plan(ResetRequest.builder(scene.topic(), new ResetTarget.Latest())
                            .topics(Set.of(scene.topic()))
                            .build()),
            (scene, plan, _) -> scene.quorate().groupChanges().apply(plan))),
    RECORD_DELETION(new Adapter<>(
            (scene, _) -> scene.quorate().recordDeletion().planPurge(scene.topic()),
            (scene, plan, consents) -> scene.quorate().recordDeletion().apply(plan, consents))),
    TOPIC_DELETION(new Adapter<>(
            (scene, _) -> scene.quorate().topicDeletion().plan(scene.topic()),
            (scene, plan, consents) -> scene.quorate().topicDeletion().apply(plan, consents.toArray(Consent[]::new)))),
    TRANSACTION(new Adapter<>(
            (scene, _) -> scene.quorate()
                    .transactionChanges()
                    .plan(OpenTransactions.builder(scene.quorate().admin())
                            .openFor(Duration.ofMillis(1))
                            .topics(scene.topic()::equals)
                            .build()
                            .observe()
                            .orElse(List.of())),
            (scene, plan, _) -> scene.quorate().transactionChanges().apply(plan))),
    REASSIGNMENT(new Adapter<>(
            (scene, _) -> Reassignments.of(scene.quorate()).plan(ReassignmentGoal.moveTopics(Set.of(scene.topic()), 2)),
            (scene, plan, _) -> Reassignments.of(scene.quorate()).start(plan).await(PlanScene.TIMEOUT))),
    DURABILITY(new Adapter<>(
            (scene, _) -> Reassignments.of(scene.quorate())
                    .plan(DurabilityPolicy.builder()
                            .replicationFactor(2)
                            .minInSyncReplicas(1)
                            .controllers(1)
                            .topics(scene.topic()::equals)
                            .build()),
            (scene, plan, _) -> Reassignments.of(scene.quorate()).start(plan).await(PlanScene.TIMEOUT))),
    ELECTION(new Adapter<>(
            (scene, _) -> scene.quorate().elections().planUnclean(Set.of(new TopicPartition(scene.topic(), 0))),
            (scene, plan, consents) -> scene.quorate().elections().apply(plan, consents))),
    RESTART(new Adapter<>(
            (scene, _) -> scene.upgrades()
                    .plan(UpgradeRequest.restart()
                            .onlyNodes(Set.of(3))
                            .change(ConfigChange.setting("num.io.threads", "3"))
                            .build()),
            (scene, plan, _) -> scene.upgrades().start(plan).await(PlanScene.TIMEOUT))),
    MIGRATION(new Adapter<>(
            (scene, _) -> scene.migration().plan(),
            (scene, plan, _) -> scene.migration().start(plan).await(PlanScene.TIMEOUT)));

    @SuppressWarnings("ImmutableEnumChecker") // Its functions have no state.
    final Adapter<?> adapter;

    PlanKind(Adapter<?> adapter) {
        this.adapter = adapter;
    }

    /** A kind takes its consents either when it plans or when it applies, so the endpoint passes them to both. */
    record Adapter<P extends Plan>(BiFunction<PlanScene, Set<Consent>, P> planner, Applier<P> applier) {}

    interface Applier<P extends Plan> {
        OperationResult apply(PlanScene scene, P plan, Set<Consent> consents);
    }

    /** Needs two consents. */
    private static TopicPolicies compacted(PlanScene scene) {
        return TopicPolicies.builder()
                .topic(TopicPolicy.named(scene.topic()).compacted().build())
                .build();
    }

    private static AccessPolicy lowerQuota(PlanScene scene) {
        return AccessPolicy.builder()
                .quota(new QuotaBackup(
                        Map.of("client-id", Optional.of(scene.topic())), Map.of("producer_byte_rate", 1e6)))
                .build();
    }
}
