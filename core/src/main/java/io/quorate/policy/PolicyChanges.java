// SPDX-License-Identifier: Apache-2.0
package io.quorate.policy;

import io.quorate.access.AccessChanges;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.planning.PlannedSteps;
import io.quorate.result.Finding;
import io.quorate.result.Plan;
import io.quorate.result.PlanChangedException;
import io.quorate.topic.PlanReport;
import io.quorate.topic.TopicChanges;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * A plan to make a cluster match its policy, which declares topics, ACLs and quotas. A difference between the cluster and the policy is a
 * violation if it requires action. If the plan does not fix a violation, the plan gives the reason.
 *
 * @param topics the topic changes, which are applied first
 * @param access the ACL and quota changes
 */
public record PolicyChanges(TopicChanges topics, AccessChanges access) implements Plan {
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
        return topics.explain(report.topics()).with("access", access.explain(report.access(), Map.of()));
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

    /** {@return the plan as a JSON object with {@code topics} and {@code access}; see {@code docs/json.md}} */
    @Override
    public String toJson() {
        return approval()
                .writeTicket(PlanFacts.beginJson(isExecutable(), facts())
                        .put("topics", JsonWriter.embedded(topics.toJson()))
                        .put("access", JsonWriter.embedded(access.toJson())));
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
    public void requireSameAs(String approvedJson) {
        PlanChangedException.throwIfAny(approval().differences(facts(), approvedJson));
    }

    private Approval approval() {
        return PlannedSteps.approvalOf(topics.steps()).addPart(PlannedSteps.approvalOf(access.steps()));
    }

    @Override
    public SortedMap<String, String> facts() {
        PlanFacts facts = new PlanFacts("policy", topics.clusterId());
        topics.facts().forEach(facts::put);
        access.facts().forEach(facts::put);
        return facts.put("plan", "policy").toMap();
    }
}
