// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.planning.PlannedSteps;
import io.quorate.internal.planning.PlannedSteps.GrowthWarning;
import io.quorate.internal.text.ReadableTimes;
import io.quorate.internal.text.Repeats;
import io.quorate.result.Finding;
import io.quorate.result.Plan;
import io.quorate.result.PlanChangedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * A plan that changes topics to match their declared settings. A difference that requires action is called a violation. If the plan does
 * not fix a violation, the plan gives the reason.
 *
 * @param clusterId the id of the cluster that the plan is for
 * @param steps the changes; creations first
 * @param leftOut the violations that the plan does not fix
 */
public record TopicChanges(String clusterId, List<TopicStep> steps, List<LeftOut> leftOut) implements Plan {
    /**
     * Copies the lists. A plan's preconditions and warnings are attached to the list instance that {@link #steps()} returns. If you build a
     * plan from a copy or a part of that list, the new plan loses the preconditions and warnings, even if it equals the original plan. For
     * example, suppose that a topic has become compacted since planning. The original plan refuses to add partitions to that topic, but the
     * new plan adds them.
     */
    public TopicChanges {
        steps = PlannedSteps.copyOf(steps);
        leftOut = List.copyOf(leftOut);
    }

    /**
     * A violation that the plan does not fix.
     *
     * @param drift the violation
     * @param reason why it is not fixed
     */
    public record LeftOut(TopicDrift drift, String reason) {
        private String text() {
            return "will not change " + drift.topic() + ": " + drift.describe() + " (" + reason + ")";
        }
    }

    /**
     * Reports the planned action, the reason and the risk for each violation.
     *
     * @param report the comparison of actual and declared topics that this plan is based on
     * @return a report that can be rendered as text or JSON
     */
    public PlanReport explain(TopicReport report) {
        return explain(report, Map.of());
    }

    /**
     * Reports the outcome for each violation.
     *
     * @param report the comparison of actual and declared topics that this plan is based on
     * @param outcomes the outcomes of finished steps, with any details. If a step is not in the map, its status is {@code PLANNED}
     * @return a report that can be rendered as text or JSON
     */
    public PlanReport explain(TopicReport report, Map<TopicStep, PlanReport.Decision> outcomes) {
        return new PlanReport(clusterId, Map.of("topics", PlanEntries.of(report, this, outcomes)));
    }

    /** {@return a human-readable plan, with a line for each step and for each violation that is not fixed} */
    @Override
    public String describe() {
        if (steps.isEmpty() && leftOut.isEmpty()) {
            return "Nothing to change.";
        }
        List<String> lines = new ArrayList<>(Repeats.same(steps, TopicStep::topic, step -> "will " + text(step)));
        lines.addAll(Repeats.same(leftOut, left -> left.drift().topic(), LeftOut::text));
        return ReadableTimes.addTo(String.join("\n", lines));
    }

    private String text(TopicStep step) {
        return step instanceof TopicStep.GrowPartitions
                ? step.describe()
                        + PlannedSteps.growthWarnings(steps)
                                .getOrDefault(step.topic(), GrowthWarning.NONE)
                                .text()
                : step.describe();
    }

    /** {@return the plan as a JSON object with {@code clusterId}, {@code steps} and {@code leftOut}; see {@code docs/json.md}} */
    @Override
    public String toJson() {
        return PlannedSteps.approvalOf(steps)
                .writeTicket(PlanFacts.beginJson(isExecutable(), facts())
                        .put("clusterId", clusterId)
                        .put(
                                "steps",
                                JsonParts.array(
                                        steps,
                                        step -> JsonObject.of("topic", step.topic())
                                                .put("text", text(step))))
                        .put(
                                "leftOut",
                                JsonParts.array(
                                        leftOut,
                                        left -> JsonObject.of(
                                                        "topic", left.drift().topic())
                                                .put("risk", left.drift().risk())
                                                .put("text", left.drift().describe())
                                                .put("reason", left.reason()))));
    }

    @Override
    public boolean isExecutable() {
        return true;
    }

    @Override
    public List<Finding> findings() {
        Stream<String> streams = steps.stream()
                .filter(TopicStep.GrowPartitions.class::isInstance)
                .flatMap(step -> PlannedSteps.streamsWarning(steps, step.topic()).stream());
        Stream<String> compaction = steps.stream()
                .flatMap(step ->
                        ConfigRules.cleanupPolicyWarning(step)
                                .map(warning -> "topic " + step.topic() + ": " + warning)
                                .stream());
        return Finding.of(
                List.of(),
                Stream.concat(
                                Stream.concat(streams, compaction),
                                leftOut.stream().map(LeftOut::text))
                        .toList());
    }

    @Override
    public void requireSameAs(String approvedJson) {
        PlanChangedException.throwIfAny(PlannedSteps.approvalOf(steps).differences(facts(), approvedJson));
    }

    @Override
    public SortedMap<String, String> facts() {
        PlanFacts facts = new PlanFacts("topics", clusterId);
        for (TopicStep step : steps) {
            String of = " of topic " + step.topic();
            switch (step) {
                case TopicStep.Create create -> {
                    facts.putChange("partitions" + of, null, create.partitions())
                            .putChange("replication factor" + of, null, create.replicationFactor());
                    create.configs().forEach((key, value) -> facts.putChange(key + of, null, value));
                }
                case TopicStep.GrowPartitions grow ->
                    facts.putTopicId(step.topic(), grow.id()).putChange("partitions" + of, grow.from(), grow.to());
                case TopicStep.ChangeReplicationFactor factor ->
                    facts.putTopicId(step.topic(), factor.id())
                            .putChange("replication factor" + of, factor.from(), factor.to());
                case TopicStep.AlterConfigs alter -> {
                    facts.putTopicId(step.topic(), alter.id());
                    alter.set()
                            .forEach((key, value) ->
                                    facts.putChange(key + of, alter.before().get(key), value));
                    alter.removed()
                            .forEach(key -> facts.putChange(
                                    key + of,
                                    alter.before().get(key),
                                    "default "
                                            + alter.before()
                                                    .getOrDefault(
                                                            InheritedConfigs.recordedDefaultName(key), "unknown")));
                }
            }
        }
        return facts.toMap();
    }
}
