// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ConfigScope;
import io.quorate.cluster.ClusterState;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Computes the facts of a restore plan, from which its fingerprint is made. An instance is attached to the plan's steps, and holds what the
 * steps themselves do not.
 *
 * @param topicIds the ids of the target's topics when the plan was made
 * @param warnings the plan's warnings, which are not part of the fingerprint
 * @param offlineTopics by the subject of a config, the offline topics that writing it may cost records; not part of the fingerprint
 * @param riskyAccess the subjects of the ACLs and quotas that may deny or throttle running clients; not part of the fingerprint
 */
record RestoreFacts(
        Map<String, Uuid> topicIds,
        List<RestoreWarning> warnings,
        Map<String, List<String>> offlineTopics,
        List<String> riskyAccess) {
    static RestoreFacts of(ClusterState target, Steps steps) {
        Map<String, Uuid> ids = new HashMap<>();
        target.topics().orElse(Map.of()).forEach((name, topic) -> ids.put(name, topic.id()));
        return new RestoreFacts(ids, steps.warnings(), steps.offlineTopics(), steps.riskyAccess());
    }

    /**
     * Returns the facts of the plan's writes, and of the commits that must wait until their groups have stopped. The current offsets of
     * those groups still move, so their facts accept any current value.
     */
    SortedMap<String, String> toFacts(
            String targetId, List<RestoreStep> steps, List<RestoreStep.CommitOffsets> afterStop) {
        PlanFacts facts = new PlanFacts("restore", targetId);
        steps.forEach(step -> addStepFacts(step, facts));
        afterStop.forEach(group -> addCommitFacts(group, _ -> Approval.ANY_CURRENT_VALUE, facts));
        return facts.toMap();
    }

    private void addStepFacts(RestoreStep step, PlanFacts facts) {
        switch (step) {
            case RestoreStep.CreateTopic create -> {
                String of = " of topic " + create.topic();
                facts.putChange("partitions" + of, null, create.replicas().size())
                        .putChange(
                                "replicas" + of,
                                null,
                                create.placement() == Placement.AS_IN_BACKUP
                                        ? create.replicas()
                                        : create.replicationFactor());
                create.configs().forEach((key, value) -> facts.putChange(key + of, null, value));
            }
            case RestoreStep.AddPartitions grow -> {
                addTopicIdFact(grow.topic(), facts);
                facts.putChange("partitions of topic " + grow.topic(), grow.from(), grow.to());
            }
            case RestoreStep.SetConfigs set -> {
                if (set.scope() == ConfigScope.TOPIC) {
                    addTopicIdFact(set.name(), facts);
                }
                set.values()
                        .forEach((key, value) -> facts.putChange(
                                key + " of " + set.scope() + " " + set.name(),
                                set.before().get(key),
                                value));
            }
            case RestoreStep.SetQuota set ->
                set.quota()
                        .limits()
                        .forEach((key, limit) -> facts.putQuotaChange(
                                set.quota().entity(), key, set.before().get(key), limit));
            case RestoreStep.CreateAcl create -> facts.putAcl(create.acl(), "create");
            case RestoreStep.CommitOffsets group ->
                addCommitFacts(
                        group, partition -> Optional.ofNullable(group.before().get(partition)), facts);
            // A log start skips nothing and moves with retention, so a ticket does not depend on it.
            case RestoreStep.CommitLogStarts _ -> {}
            case RestoreStep.Same _, RestoreStep.Refused _, RestoreStep.NotPossible _ -> {}
        }
    }

    private void addCommitFacts(
            RestoreStep.CommitOffsets group, Function<TopicPartition, Object> from, PlanFacts facts) {
        group.commits().forEach((partition, commit) -> {
            addTopicIdFact(partition.topic(), facts);
            facts.putChange(
                    "offset of group " + group.group() + " in " + partition, from.apply(partition), commit.offset());
        });
    }

    private void addTopicIdFact(String name, PlanFacts facts) {
        Optional.ofNullable(topicIds.get(name)).ifPresent(id -> facts.putTopicId(name, id));
    }
}
