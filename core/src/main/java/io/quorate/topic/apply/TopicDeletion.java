// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.error.KafkaOperationException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.context.FeatureContext;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.text.Lines;
import io.quorate.observe.ClusterObservationException;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.ChangeResult;
import io.quorate.result.CombinedResult;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult.Changed;
import io.quorate.time.Time;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Deletes a topic, using a plan that shows whether the topic is still in use. A deleted topic cannot be restored, and Kafka also deletes
 * the offsets that consumer groups have committed for it.
 *
 * <p>A plan to delete an internal topic is refused. If the groups or the topic's log offsets cannot be read, the plan says so but is not
 * refused. The plan cannot detect consumers that have no group. Unless the principal has DESCRIBE on the cluster, the plan also misses a
 * group that a DENY ACL hides despite an ALLOW ACL for all groups.
 *
 * <p>This class needs Kafka 3.1 or later. The principal needs DELETE on the topic, and also DESCRIBE on the groups so that the plan can
 * list them. If no broker responds, each method throws {@link io.quorate.observe.ClusterObservationException}. Thread-safe. The caller owns
 * the {@code Admin} client and closes it.
 */
public final class TopicDeletion {
    private final AdminCalls calls;
    private final Time time;

    /**
     * For Quorate's own use. Call {@code quorate.topicDeletion()} instead.
     *
     * @param context the settings of the {@code Quorate}
     */
    public TopicDeletion(FeatureContext context) {
        this.calls = context.calls();
        this.time = context.time();
    }

    /**
     * {@return a plan that shows the data that would be deleted and the groups that use the topic} Changes nothing.
     * @param topic the topic name
     */
    public TopicDeletionPlan plan(String topic) {
        return new DeletionReader(calls, Set.of(topic), DeletionRules::missingIdObjection)
                .planWholeTopic(topic, time.now());
    }

    /**
     * Restores a plan that another process made, without contacting the cluster. The restored plan shows the same consumer groups and last
     * write time as the reviewed plan. {@link #apply} refuses the plan if it no longer matches the cluster, and says what has changed.
     *
     * <p>The plan is refused if a partition is offline, if partitions were added, or if another group has started to read, even if that
     * group only commits offsets. It is also refused after new writes, unless it already showed a recent write. Below min ISR, only writes
     * that raise the partition's highest timestamp may be noticed. A ticket without {@code readers} or {@code highestTimestamp} lacks the
     * check that needs that field.
     *
     * @param json the result of {@link TopicDeletionPlan#toJson()}
     * @return the plan, with the same fingerprint (the digest of the planned changes)
     * @throws IllegalArgumentException if the text is not the JSON of an executable plan of this kind
     * @throws io.quorate.result.PlanChangedException if the planned changes were edited in the JSON
     */
    public TopicDeletionPlan restorePlan(String json) {
        TopicDeletionPlan plan =
                StoredPlanJson.readApplicablePlan(json, TopicDeletionPlan.KIND, TopicDeletionPlan::new);
        plan.requireSameAs(json);
        return plan;
    }

    /**
     * Deletes the topic by its id. Nothing is deleted if the plan has problems, you have not accepted the data loss, or the cluster id or
     * topic id differs from the one in the plan.
     *
     * <p>The deletion is also refused if any of the following has happened since planning:
     * <ul>
     *   <li>Partitions were added to the topic.
     *   <li>A group has started to read the topic, even if it has no members and only commits offsets.
     *   <li>A group's lag has grown by more than the number of new records, for example because its offsets were reset.
     *   <li>Records were written to the topic. However, new records do not block the deletion if the topic's newest record was less than a
     *       minute old at planning time, because the plan has then already warned that a producer may be running.
     * </ul>
     *
     * <p>Below min ISR, new records may not move the high watermark. They are then noticed only in a partition that showed its highest
     * timestamp at planning time, and only if they have a higher one.
     *
     * @param plan the plan
     * @param consents the risks that you accept, which must include {@code DATA_LOSS} for the topic even if the topic is empty
     * @return a success if the controller has deleted the topic; brokers may still list the topic for a short time
     */
    public CombinedResult apply(TopicDeletionPlan plan, Consent... consents) {
        ChangeResult step = delete(plan, List.of(consents));
        return new CombinedResult(step.describe(), List.of(step));
    }

    private ChangeResult delete(TopicDeletionPlan plan, List<Consent> consents) {
        String topic = plan.topic();
        Subject subject = new Subject.Topic(topic);
        List<Problem> problems = new ArrayList<>(plan.problems());
        List<Problem> unverified = plan.unverified();
        if (!consents.containsAll(plan.requiredConsents())) {
            problems.add(Reason.needsConsent(
                    subject, "it cannot be undone; consent with new TopicConsent(\"" + topic + "\", Risk.DATA_LOSS)"));
        }
        if (problems.isEmpty()) {
            TopicDeletionPlan now = plan(topic);
            problems.addAll(plan.outdatedBy(now));
            unverified = now.unverified();
        }
        if (!problems.isEmpty()) {
            String text = Lines.under(
                    "Did not delete topic " + topic + ":",
                    "  ",
                    problems.stream().map(Problem::message).toList());
            return new ChangeResult(subject, Changed.NOTHING, text, problems, unverified);
        }
        try {
            new TopicEdits(calls).delete(topic, plan.topicId());
            return new ChangeResult(subject, Changed.ALL, "Deleted topic " + topic + ".", List.of(), unverified);
        } catch (OperationInterruptedException | ClusterObservationException e) {
            throw e;
        } catch (KafkaOperationException e) {
            return new ChangeResult(
                    subject, Changed.of(0, e.problems()), String.valueOf(e.getMessage()), e.problems(), unverified);
        }
    }
}
