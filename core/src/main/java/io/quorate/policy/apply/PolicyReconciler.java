// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy.apply;

import io.quorate.access.Caller;
import io.quorate.access.apply.AccessReconciler;
import io.quorate.access.apply.AccessResult;
import io.quorate.policy.ClusterPolicy;
import io.quorate.policy.PolicyChanges;
import io.quorate.policy.PolicyReport;
import io.quorate.result.CombinedResult;
import io.quorate.result.Consent;
import io.quorate.result.OperationResult;
import io.quorate.topic.Mode;
import io.quorate.topic.PlanReport;
import io.quorate.topic.apply.ReconcileResult;
import io.quorate.topic.apply.TopicReconciler;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Compares a cluster with its policy and applies the changes that you allow: topics first, then ACLs and quotas. A policy declares the
 * desired state of the cluster. A plan lists the changes as steps.
 *
 * <pre>{@code
 * PolicyReconciler reconciler = quorate.policy();
 * PolicyChanges changes = reconciler.plan(ClusterPolicyFile.read(files), Mode.CREATE_MISSING, PolicyConsents.none());
 * System.out.println(changes.describe()); // nothing has been changed yet
 * reconciler.applyPlan(changes).requireSuccess();
 * }</pre>
 *
 * <p>Combines a {@link TopicReconciler} and an {@link AccessReconciler}. Thread-safe.
 */
public final class PolicyReconciler {
    private final TopicReconciler topics;
    private final AccessReconciler access;

    private PolicyReconciler(TopicReconciler topics, AccessReconciler access) {
        this.topics = topics;
        this.access = access;
    }

    /**
     * Returns a reconciler.
     *
     * @param topics the reconciler for topics
     * @param access the reconciler for ACLs and quotas. Its {@link AccessReconciler#caller() caller} is the principal that changes must
     *     never lock out of the cluster
     * @return a reconciler that combines both
     */
    public static PolicyReconciler of(TopicReconciler topics, AccessReconciler access) {
        return new PolicyReconciler(topics, access);
    }

    /**
     * {@return a copy of this reconciler that never locks the given principal out of the cluster}
     *
     * @param who the principal that the client logs in as
     */
    public PolicyReconciler as(Caller who) {
        return new PolicyReconciler(topics, access.as(who));
    }

    /**
     * Reads the cluster and compares it with the policy. Changes nothing.
     *
     * @param policy the declared policy
     * @return all differences
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws IllegalArgumentException if the policy is for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public PolicyReport observe(ClusterPolicy policy) {
        return new PolicyReport(topics.observe(policy.topics()), access.observe(policy.access()));
    }

    /**
     * Reads the cluster and plans what {@link #applyPlan(PolicyChanges)} would do. Changes nothing.
     *
     * @param policy the declared policy
     * @param mode the allowed changes
     * @param consents the accepted risks
     * @return the changes, to review and apply
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws IllegalArgumentException if the policy is for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public PolicyChanges plan(ClusterPolicy policy, Mode mode, Set<? extends Consent> consents) {
        return plan(observe(policy), mode, consents);
    }

    /**
     * Creates a plan from an earlier report, and omits topic steps that brokers would reject. Changes nothing in the cluster.
     *
     * @param report the report from {@link #observe}
     * @param mode the allowed changes
     * @param consents the accepted risks
     * @return the changes; {@link PolicyChanges#explain} says why each is made
     */
    public PolicyChanges plan(PolicyReport report, Mode mode, Set<? extends Consent> consents) {
        return PolicyChanges.of(
                topics.plan(report.topics(), mode, consents.toArray(Consent[]::new)),
                report.access().plan(mode, consents, access.caller()));
    }

    /**
     * Creates a plan as {@link #plan(PolicyReport, Mode, Set)} does, and returns a report that explains the plan and also shows
     * the changes that brokers would reject. Use this method to check a pull request that changes the policy. Brokers validate the steps
     * for topics and quotas if the principal is authorized to make those changes. Otherwise, the steps are checked locally against Apache
     * Kafka's rules, and the returned report marks them as checked locally. Changes nothing in the cluster.
     *
     * @param report the report from {@link #observe}
     * @param mode the allowed changes
     * @param consents the accepted risks
     * @return the plan report, which can be rendered as text or JSON; its exit code is 1 if brokers would reject a step
     */
    public PlanReport check(PolicyReport report, Mode mode, Set<? extends Consent> consents) {
        return topics.check(report.topics(), mode, consents.toArray(Consent[]::new))
                .with("access", access.check(report.access(), mode, consents))
                .withRemarks(report.access().remarks());
    }

    /**
     * Reads the cluster, applies the allowed changes, and reads it again.
     *
     * @param policy the declared policy
     * @param mode the allowed changes
     * @param consents the accepted risks
     * @return the differences found, the changes made and the remaining differences
     * @throws io.quorate.observe.ClusterObservationException if no broker responds
     * @throws IllegalArgumentException if the policy is for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted; completed changes are not rolled back
     */
    public PolicyResult apply(ClusterPolicy policy, Mode mode, Set<? extends Consent> consents) {
        ReconcileResult ofTopics = topics.apply(policy.topics(), mode, consents.toArray(Consent[]::new));
        AccessResult ofAccess = access.apply(policy.access(), mode, consents);
        return new PolicyResult(ofTopics, ofAccess);
    }

    /**
     * Applies changes that were planned earlier: topics first, then ACLs and quotas. A plan for another cluster is refused.
     *
     * @param changes the plan
     * @return a success if every step was done and the plan fixes every policy violation
     */
    public CombinedResult applyPlan(PolicyChanges changes) {
        List<OperationResult> results = new ArrayList<>();
        boolean hasAccessPart = !changes.access().steps().isEmpty()
                || !changes.access().leftOut().isEmpty();
        // Even an empty plan is applied in one of its parts, which refuses it on another cluster.
        if (!changes.topics().steps().isEmpty() || !changes.topics().leftOut().isEmpty() || !hasAccessPart) {
            results.add(topics.applyPlan(changes.topics()));
        }
        if (hasAccessPart) {
            results.add(access.applyPlan(changes.access()));
        }
        return OperationResult.allOf(results);
    }
}
