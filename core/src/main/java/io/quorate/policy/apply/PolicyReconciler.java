// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy.apply;

import io.quorate.access.Caller;
import io.quorate.access.apply.AccessReconciler;
import io.quorate.access.apply.AccessResult;
import io.quorate.access.apply.AccessStepResult;
import io.quorate.policy.ClusterPolicy;
import io.quorate.policy.PolicyChanges;
import io.quorate.policy.PolicyConsents;
import io.quorate.policy.PolicyReport;
import io.quorate.result.OperationResult;
import io.quorate.topic.Mode;
import io.quorate.topic.PlanReport;
import io.quorate.topic.TopicConsent;
import io.quorate.topic.apply.ReconcileResult;
import io.quorate.topic.apply.StepResult;
import io.quorate.topic.apply.TopicReconciler;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares a cluster with everything that is declared about it, and changes it as far as you allow: topics first, then who may use
 * them.
 *
 * <pre>{@code
 * PolicyReconciler reconciler = quorate.policy();
 * PolicyChanges changes = reconciler.plan(ClusterPolicyFile.read(files), Mode.CREATE_MISSING, PolicyConsents.none());
 * System.out.println(changes.describe()); // nothing has been changed yet
 * reconciler.applyPlan(changes).requireSuccess();
 * }</pre>
 *
 * <p>It is a {@link TopicReconciler} and an {@link AccessReconciler} in one. Thread-safe.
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
     * @param topics what changes topics
     * @param access what changes access; it knows who calls
     * @return both in one
     */
    public static PolicyReconciler of(TopicReconciler topics, AccessReconciler access) {
        return new PolicyReconciler(topics, access);
    }

    /**
     * Returns the same for somebody who is known, so that no change takes the control of the cluster from them.
     *
     * @param who the principal that the client logs in as
     * @return the reconciler
     */
    public PolicyReconciler as(Caller who) {
        return new PolicyReconciler(topics, access.as(who));
    }

    /**
     * Reads the cluster and compares it with what is declared. Changes nothing in it.
     *
     * @param policy what is declared
     * @return every drift at once
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws IllegalArgumentException if the policy is for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public PolicyReport observe(ClusterPolicy policy) {
        return new PolicyReport(topics.observe(policy.topics()), access.observe(policy.access()));
    }

    /**
     * Reads the cluster and plans what {@link #apply(PolicyChanges)} would do. Changes nothing in it.
     *
     * @param policy what is declared
     * @param mode how much may be changed
     * @param consents the risks that somebody takes
     * @return the changes, to be shown to somebody and applied
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws IllegalArgumentException if the policy is for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted
     */
    public PolicyChanges plan(ClusterPolicy policy, Mode mode, PolicyConsents consents) {
        return plan(observe(policy), mode, consents);
    }

    /**
     * Plans from what was read before, and leaves out what brokers would reject. Changes nothing in the cluster.
     *
     * @param report what {@link #observe} returned
     * @param mode how much may be changed
     * @param consents the risks that somebody takes
     * @return the changes; {@link PolicyChanges#explain} says why each is made
     */
    public PolicyChanges plan(PolicyReport report, Mode mode, PolicyConsents consents) {
        return new PolicyChanges(
                topics.plan(report.topics(), mode, consents.topics().toArray(TopicConsent[]::new)),
                report.access().plan(mode, consents.access(), access.caller()));
    }

    /**
     * Explains what {@link #plan(PolicyReport, Mode, PolicyConsents)} plans, as the check of a pull request. Brokers validate the steps
     * for topics and quotas if the principal may make them. Otherwise Apache Kafka's rules are checked locally, and the step says so. Changes nothing in the
     * cluster.
     *
     * @param report what {@link #observe} returned
     * @param mode how much may be changed
     * @param consents the risks that somebody takes
     * @return the plan for people and for pipelines; its exit code is 1 if brokers would reject a step
     */
    public PlanReport check(PolicyReport report, Mode mode, PolicyConsents consents) {
        return topics.check(report.topics(), mode, consents.topics().toArray(TopicConsent[]::new))
                .with("access", access.check(report.access(), mode, consents.access()));
    }

    /**
     * Reads the cluster, changes what may be changed, and reads again.
     *
     * @param policy what is declared
     * @param mode how much may be changed
     * @param consents the risks that somebody takes
     * @return what was found, done and left
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws IllegalArgumentException if the policy is for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted; what was changed stays
     */
    public PolicyResult apply(ClusterPolicy policy, Mode mode, PolicyConsents consents) {
        ReconcileResult ofTopics =
                topics.apply(policy.topics(), mode, consents.topics().toArray(TopicConsent[]::new));
        AccessResult ofAccess = access.apply(policy.access(), mode, consents.access());
        return new PolicyResult(ofTopics, ofAccess);
    }

    /**
     * Makes changes that were planned before, perhaps by somebody else and looked at by a person.
     *
     * @param changes what was planned
     * @return what became of each step
     * @throws io.quorate.observe.ClusterObservationException if no broker answers
     * @throws IllegalArgumentException if they were planned for another cluster
     * @throws io.quorate.error.OperationInterruptedException if the thread is interrupted; what was changed stays
     * @deprecated ignores what the plan left out; use {@link #applyPlan}
     */
    @Deprecated
    public Applied apply(PolicyChanges changes) {
        return new Applied(topics.apply(changes.topics()), access.apply(changes.access()));
    }

    /**
     * Applies changes that were planned earlier: first those of topics, then those of access.
     *
     * @param changes the plan
     * @return a success if every step was done and the plan left no violation out
     * @throws IllegalArgumentException if it was planned for another cluster
     */
    public OperationResult applyPlan(PolicyChanges changes) {
        List<OperationResult> results = new ArrayList<>();
        if (!changes.topics().steps().isEmpty() || !changes.topics().leftOut().isEmpty()) {
            results.add(topics.applyPlan(changes.topics()));
        }
        if (!changes.access().steps().isEmpty() || !changes.access().leftOut().isEmpty()) {
            results.add(access.applyPlan(changes.access()));
        }
        return OperationResult.allOf(results);
    }

    /**
     * What became of planned changes.
     *
     * @param topics of each step for a topic, in their order
     * @param access of each step for access, in their order
     */
    public record Applied(List<StepResult> topics, List<AccessStepResult> access) implements OperationResult {
        /** Copies the lists. */
        public Applied {
            topics = List.copyOf(topics);
            access = List.copyOf(access);
        }

        /** {@return whether every step was done; {@link PolicyReconciler#applyPlan} also counts what the plan left out} */
        @Override
        public boolean isSuccess() {
            return steps().isSuccess();
        }

        @Override
        public String describe() {
            return steps().describe();
        }

        private OperationResult steps() {
            return OperationResult.allOf(Stream.<OperationResult>concat(topics.stream(), access.stream())
                    .toList());
        }
    }
}
