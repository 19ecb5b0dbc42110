// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.planning.Approval;
import io.quorate.internal.planning.DriftText;
import io.quorate.internal.planning.PlanFacts;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.ReadableTimes;
import io.quorate.internal.text.Repeats;
import io.quorate.problem.Finding;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.AbstractPlan;
import io.quorate.result.Consent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidPartitionsException;

/**
 * A plan that changes topics to match their declared settings. A difference that requires action is called a violation. If the plan does
 * not fix a violation, the plan gives the reason.
 */
public final class TopicChanges extends AbstractPlan {
    private final String clusterId;
    private final List<TopicStep> steps;
    private final List<LeftOut> leftOut;
    private final TopicPlanBasis basis;

    /** Returns what the ticket of only some steps has beside their facts. */
    private final Function<List<TopicStep>, Approval> approvalOfSteps;
    /** This and the next supplier plan again, so they are called only on demand. */
    private final Supplier<Approval> approval;

    private final Supplier<Set<Consent>> missingConsents;

    TopicChanges(
            String clusterId,
            List<TopicStep> steps,
            List<LeftOut> leftOut,
            TopicPlanBasis basis,
            Function<List<TopicStep>, Approval> approvalOfSteps,
            Supplier<Approval> approval,
            Supplier<Set<Consent>> missingConsents) {
        this.clusterId = clusterId;
        this.steps = List.copyOf(steps);
        this.leftOut = List.copyOf(leftOut);
        this.basis = basis;
        this.approvalOfSteps = approvalOfSteps;
        this.approval = approval;
        this.missingConsents = missingConsents;
    }

    /** {@return the id of the cluster that the plan is for} */
    public String clusterId() {
        return clusterId;
    }

    /** {@return the changes; creations first} */
    public List<TopicStep> steps() {
        return steps;
    }

    /** {@return the violations that the plan does not fix} */
    public List<LeftOut> leftOut() {
        return leftOut;
    }

    /** {@return what the planner assumed, which is checked again before each write} */
    public TopicPlanBasis basis() {
        return basis;
    }

    /**
     * A violation that the plan does not fix.
     *
     * @param drift the violation
     * @param reason why it is not fixed
     * @param ground whether the mode, a rejection or something else is the ground
     */
    public record LeftOut(TopicDrift drift, Reason reason, Ground ground) implements Problem {
        /** What keeps a plan from fixing a drift. */
        public enum Ground {
            /** The mode allows too little. */
            MODE,
            /** Brokers would reject the fix, so the declaration is wrong. */
            REJECTION,
            /** Anything else, such as a missing consent. */
            OTHER
        }

        /**
         * Creates an entry whose ground is neither the mode nor a rejection.
         *
         * @param drift the violation
         * @param reason why it is not fixed
         */
        public LeftOut(TopicDrift drift, Reason reason) {
            this(drift, reason, Ground.OTHER);
        }

        static LeftOut of(TopicDrift drift, Kind kind, String reason) {
            return new LeftOut(drift, Reason.of(kind, new Subject.Topic(drift.topic()), reason));
        }

        /** For a drift that has no fix in this mode, or none at all. Its remedy is the reason. */
        static LeftOut withoutFix(TopicDrift drift) {
            Reason reason = drift.toProblem().withMessage(drift.remedy());
            return switch (drift) {
                case TopicDrift.TooManyPartitions _ ->
                    new LeftOut(drift, Reason.of(InvalidPartitionsException.class, reason.subject(), reason.message()));
                case TopicDrift.ReplicationFactor _ -> new LeftOut(drift, reason.withKind(Kind.UNSAFE), Ground.MODE);
                case TopicDrift.TooFewPartitions _,
                        TopicDrift.Config _,
                        TopicDrift.Inherited _,
                        TopicDrift.Undeclared _,
                        TopicDrift.UndeclaredOverride _ -> new LeftOut(drift, reason.withKind(Kind.UNSAFE));
                case TopicDrift.Missing _,
                        TopicDrift.NotReadable _,
                        TopicDrift.Recreated _,
                        TopicDrift.NameCollision _,
                        TopicDrift.RuleBroken _ -> new LeftOut(drift, reason);
            };
        }

        @Override
        public Kind kind() {
            return reason.kind();
        }

        @Override
        public Subject subject() {
            return reason.subject();
        }

        @Override
        public Optional<Class<? extends Throwable>> errorType() {
            return reason.errorType();
        }

        /** {@return {@code WARNING}, because the rest of the plan can be applied} */
        @Override
        public Level level() {
            return Level.WARNING;
        }

        @Override
        public String message() {
            String action = kind() == Kind.NEEDS_CONSENT ? "needs consent to change " : "will not change ";
            return action + drift.topic() + ": " + drift.describe() + " (" + reason.message() + ")";
        }
    }

    /**
     * Returns a part of this plan, with all its checks. The part lists no violation as left out, and its ticket covers none of the other
     * steps.
     *
     * @param selection selects the steps to keep
     * @return the plan with only those steps
     */
    public TopicChanges only(Predicate<? super TopicStep> selection) {
        List<TopicStep> kept = steps.stream().filter(selection).toList();
        return new TopicChanges(
                clusterId, kept, List.of(), basis, approvalOfSteps, () -> approvalOfSteps.apply(kept), Set::of);
    }

    /**
     * Returns this plan without steps that cannot be applied, such as those that the brokers reject. Unlike {@link #only}, the new plan
     * still reports every violation, so applying it is no success, and its ticket also covers the fixes of those violations. If no
     * violation is given for the topic of a dropped step, a reviewer cannot see that step, so the ticket covers only the remaining steps.
     *
     * @param dropped the steps to leave out
     * @param violations the further violations that are not fixed, with the reasons
     * @return the plan with the other steps, and all its checks
     */
    public TopicChanges leavingOut(Set<TopicStep> dropped, List<LeftOut> violations) {
        List<TopicStep> kept =
                steps.stream().filter(step -> !dropped.contains(step)).toList();
        Set<String> reportedTopics =
                violations.stream().map(left -> left.drift().topic()).collect(Collectors.toSet());
        boolean showsDroppedSteps = dropped.stream().map(TopicStep::topic).allMatch(reportedTopics::contains);
        return new TopicChanges(
                clusterId,
                kept,
                Stream.concat(leftOut.stream(), violations.stream()).toList(),
                basis,
                approvalOfSteps,
                showsDroppedSteps ? approval : () -> approvalOfSteps.apply(kept),
                missingConsents);
    }

    /**
     * Combines this plan with the one that was made after it had been applied. Each step keeps its checks. A step of this
     * plan is left out if the later plan changes one of its values again, because the facts could show only one of the two changes.
     *
     * @param next the later plan
     * @return the steps of both plans, and the violations that the later one leaves out
     * @throws IllegalArgumentException if the plans are for different clusters
     */
    public TopicChanges followedBy(TopicChanges next) {
        if (!clusterId.equals(next.clusterId)) {
            throw new IllegalArgumentException(
                    "Did not combine plans for the clusters " + clusterId + " and " + next.clusterId + ".");
        }
        Set<Subject> laterChanges =
                next.steps.stream().flatMap(TopicChanges::changedSettings).collect(Collectors.toSet());
        List<TopicStep> earlier = steps.stream()
                .filter(step -> changedSettings(step).noneMatch(laterChanges::contains))
                .toList();
        return new TopicChanges(
                clusterId,
                Stream.concat(earlier.stream(), next.steps.stream()).toList(),
                next.leftOut,
                basis.followedBy(next.basis),
                some -> approvalOfSteps.apply(some).addPart(next.approvalOfSteps.apply(some)),
                () -> approvalOfSteps.apply(earlier).addPart(next.approval()),
                next.missingConsents);
    }

    private static Stream<Subject> changedSettings(TopicStep step) {
        Stream<String> names = switch (step) {
            case TopicStep.Create create ->
                Stream.concat(Stream.of("partitions", "replication factor"), create.configs().keySet().stream());
            case TopicStep.GrowPartitions _ -> Stream.of("partitions");
            case TopicStep.ChangeReplicationFactor _ -> Stream.of("replication factor");
            case TopicStep.AlterConfigs alter -> Stream.concat(alter.set().keySet().stream(), alter.removed().stream());
        };
        return names.map(name -> new Subject.Part(name, new Subject.Topic(step.topic())));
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
        return new PlanReport(clusterId, Map.of("topics", PlanEntries.of(report, this, outcomes)), List.of());
    }

    /**
     * {@return a human-readable plan, with a line for each step, for each violation that is not fixed, and for the text of each of the
     * {@link #requiredConsents()}}
     */
    @Override
    public String describe() {
        if (steps.isEmpty() && leftOut.isEmpty()) {
            return "Nothing to change.";
        }
        List<String> lines = new ArrayList<>(Repeats.same(steps, TopicStep::topic, step -> "will " + text(step)));
        lines.addAll(Repeats.same(leftOut, left -> left.drift().topic(), LeftOut::message));
        lines.addAll(Repeats.same(
                requiredConsents(),
                consent -> consent.subject().text(),
                consent -> "required consent: " + consent.text()));
        return ReadableTimes.addTo(Lines.join(lines));
    }

    private String text(TopicStep step) {
        return step instanceof TopicStep.GrowPartitions
                ? step.describe() + basis.growthWarning(step.topic()).text()
                : step.describe();
    }

    @Override
    protected JsonObject addDetails(JsonObject json) {
        return json.put("clusterId", clusterId)
                .put(
                        "steps",
                        JsonParts.array(
                                steps,
                                step -> JsonObject.of("topic", step.topic()).put("text", text(step))))
                .put(
                        "leftOut",
                        JsonParts.array(
                                leftOut,
                                left -> JsonObject.of("topic", left.drift().topic())
                                        .put("risk", left.drift().risk())
                                        .put("text", left.drift().describe())
                                        .put("reason", left.reason().message())));
    }

    @Override
    public boolean isExecutable() {
        return true;
    }

    @Override
    public List<Finding> findings() {
        Stream<String> streams = steps.stream()
                .filter(TopicStep.GrowPartitions.class::isInstance)
                .flatMap(step -> basis.streamsWarning(step.topic()).stream());
        Stream<String> compaction = steps.stream()
                .filter(TopicStep.AlterConfigs.class::isInstance)
                .map(TopicStep.AlterConfigs.class::cast)
                .flatMap(step ->
                        step.cleanupPolicyWarning().map(warning -> "topic " + step.topic() + ": " + warning).stream());
        return Stream.<Finding>concat(
                        Finding.of(List.of(), Stream.concat(streams, compaction).toList()).stream(), leftOut.stream())
                .toList();
    }

    /** {@return the violations that are left out; those that only the mode forbids come last, so that a more specific problem decides} */
    @Override
    public List<LeftOut> problems() {
        return leftOut.stream()
                .sorted(Comparator.comparing(left -> DriftText.isModeRequired(left)))
                .toList();
    }

    /**
     * {@return a problem for each step that brokers have not validated, for example because this principal may not make it, and for the
     * groups that could not be read if a step adds partitions}
     */
    @Override
    public List<Problem> unverified() {
        Stream<Problem> unreadGroups = steps.stream()
                .filter(TopicStep.GrowPartitions.class::isInstance)
                .flatMap(step -> basis.growthWarning(step.topic()).unverified().stream())
                .distinct();
        return Stream.concat(steps.stream().flatMap(step -> basis.unvalidated(step).stream()), unreadGroups)
                .toList();
    }

    /**
     * {@return this plan, with the steps that brokers have not validated}
     *
     * @param unvalidated why each of these steps was not validated
     */
    public TopicChanges withUnverified(Map<TopicStep, ? extends Problem> unvalidated) {
        return new TopicChanges(
                clusterId,
                steps,
                leftOut,
                basis.withUnvalidated(unvalidated),
                approvalOfSteps,
                approval,
                missingConsents);
    }

    @Override
    protected Approval approval() {
        return approval.get();
    }

    @Override
    protected Set<Consent> findMissingConsents() {
        return missingConsents.get();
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
                                    "default " + alter.describeDefaults(key).orElse("unknown")));
                }
            }
        }
        return facts.toMap();
    }
}
