// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy;

import io.quorate.access.AccessChanges;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.ModeProblems;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.result.AbstractPlan;
import io.quorate.result.Consent;
import io.quorate.topic.PlanReport;
import io.quorate.topic.TopicChanges;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * A plan to make a cluster match its policy, which declares topics, ACLs and quotas. A difference between the cluster and the policy is a
 * violation if it requires action. If the plan does not fix a violation, the plan gives the reason.
 */
public final class PolicyChanges extends AbstractPlan {
    private final TopicChanges topics;
    private final AccessChanges access;

    private PolicyChanges(TopicChanges topics, AccessChanges access) {
        this.topics = topics;
        this.access = access;
    }

    /**
     * Combines two plans, each of which keeps all its checks.
     *
     * @param topics the topic changes
     * @param access the ACL and quota changes
     * @return the plan
     * @throws IllegalArgumentException if the plans are for different clusters
     */
    public static PolicyChanges of(TopicChanges topics, AccessChanges access) {
        if (!topics.clusterId().equals(access.clusterId())) {
            throw new IllegalArgumentException("Did not combine plans for the clusters " + topics.clusterId() + " and "
                    + access.clusterId() + ".");
        }
        return new PolicyChanges(topics, access);
    }

    /** {@return the topic changes, which are applied first} */
    public TopicChanges topics() {
        return topics;
    }

    /** {@return the ACL and quota changes} */
    public AccessChanges access() {
        return access;
    }

    /** {@return whether nothing will be changed} */
    public boolean isEmpty() {
        return topics.steps().isEmpty() && access.steps().isEmpty();
    }

    /**
     * Reports the planned action, the reason and the risk for each difference.
     *
     * @param report the differences between the cluster and the policy, from which this plan was made
     * @return a report that can be rendered as text or JSON
     */
    public PlanReport explain(PolicyReport report) {
        return topics.explain(report.topics())
                .with("access", access.explain(report.access(), Map.of()))
                .withRemarks(report.access().remarks());
    }

    /** {@return a human-readable plan, with a line for each step and for each violation that is not fixed} */
    @Override
    public String describe() {
        boolean noTopics = topics.steps().isEmpty() && topics.leftOut().isEmpty();
        boolean noAccess = access.steps().isEmpty() && access.leftOut().isEmpty();
        return noAccess || noTopics
                ? (noAccess ? topics.describe() : access.describe())
                : topics.describe() + "\n" + access.describe();
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return json.put("topics", JsonWriter.embedded(topics.toJson()))
                .put("access", JsonWriter.embedded(access.toJson()));
    }

    @Override
    public boolean isExecutable() {
        return true;
    }

    @Override
    public List<Finding> findings() {
        return Stream.concat(topics.findings().stream(), access.findings().stream())
                .toList();
    }

    @Override
    public List<Problem> problems() {
        return ModeProblems.listLast(topics, access);
    }

    @Override
    public List<Problem> unverified() {
        return Stream.<Problem>concat(topics.unverified().stream(), access.unverified().stream())
                .toList();
    }

    @Override
    protected Approval approval() {
        return approvalOf(topics).addPart(approvalOf(access));
    }

    @Override
    protected List<Consent> findMissingConsents() {
        return Stream.concat(topics.requiredConsents().stream(), access.requiredConsents().stream())
                .toList();
    }

    @Override
    public SortedMap<String, String> facts() {
        PlanFacts facts = new PlanFacts("policy", topics.clusterId());
        topics.facts().forEach(facts::put);
        access.facts().forEach(facts::put);
        return facts.put("plan", "policy").toMap();
    }
}
