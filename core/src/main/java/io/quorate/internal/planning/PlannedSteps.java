// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import io.quorate.cluster.ClusterState;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An immutable list that carries hidden extra data. Plans and reports are records that have no component for it. So a planner
 * passes this list as the record's list of steps, the record's constructor keeps it with {@link #copyOf}, and the code that applies or
 * describes the plan reads the data back with the static methods here. Some lists of drifts and log dirs use it in the same way.
 *
 * <p>The list carries a <em>basis</em>, which is any object with what the planner assumed or found out, and a supplier of the plan's
 * {@link Approval}. Neither takes part in {@code equals}. A list that a user has put together or copied has neither, so the accessors
 * return an empty result for it.
 *
 * @param <S> the type of the steps
 */
public final class PlannedSteps<S> extends AbstractList<S> implements RandomAccess {
    private final List<S> steps;
    private final Object basis;
    private final Supplier<Approval> approval;

    private PlannedSteps(List<S> steps, Object basis, Supplier<Approval> approval) {
        this.approval = approval;
        this.steps = List.copyOf(steps);
        this.basis = basis;
    }

    /** An immutable copy of the steps that carries this basis. */
    public static <S> List<S> withBasis(List<S> steps, Object basis) {
        return new PlannedSteps<>(steps, basis, Approval::new);
    }

    /**
     * Returns a copy of steps that already have a basis, which also carries what their ticket needs. Making the approval can take a second
     * planning, so the supplier is called only on demand.
     */
    public static <S> List<S> withApproval(List<S> steps, Supplier<Approval> approval) {
        return new PlannedSteps<>(steps, basisOf(steps, Object.class).orElseThrow(), approval);
    }

    /** Makes the approval of these steps. It has no terms and no pending facts unless {@link #withApproval} has attached a supplier. */
    public static Approval approvalOf(List<?> steps) {
        return steps instanceof PlannedSteps<?> planned ? planned.approval.get() : new Approval();
    }

    /** Replaces {@code List.copyOf} in the constructor of a record: returns an immutable list that keeps the basis and the approval. */
    public static <S> List<S> copyOf(List<S> steps) {
        return steps instanceof PlannedSteps<?> ? steps : List.copyOf(steps);
    }

    /** The basis of the steps; empty if they have none of this type. */
    public static <B> Optional<B> basisOf(List<?> steps, Class<B> type) {
        return steps instanceof PlannedSteps<?> planned && type.isInstance(planned.basis)
                ? Optional.of(type.cast(planned.basis))
                : Optional.empty();
    }

    /**
     * Returns an immutable copy of the steps of a topic plan, with their basis.
     *
     * @param uncompacted the topics whose growth was planned on the premise that they are not compacted
     * @param elrRisks by topic, the name of the accepted risk to its eligible leader replicas (ELR)
     * @param review judges the steps again before they are written
     * @param warnings by topic, the warning about adding partitions to it
     */
    public static <S> List<S> withTopicBasis(
            List<S> steps,
            Set<String> uncompacted,
            Map<String, String> elrRisks,
            TopicReview review,
            Map<String, GrowthWarning> warnings) {
        return withBasis(
                steps, new TopicBasis(Set.copyOf(uncompacted), Map.copyOf(elrRisks), review, Map.copyOf(warnings)));
    }

    /** Returns an immutable copy of some steps of a topic plan, with the basis and the approval of the whole plan. */
    public static <S> List<S> partOfTopicPlan(List<S> plan, List<S> steps) {
        return withApproval(
                withTopicBasis(
                        steps,
                        topicsAssumedUncompacted(plan),
                        acceptedElrRisks(plan),
                        topicReview(plan),
                        growthWarnings(plan)),
                () -> approvalOf(plan));
    }

    /** The accepted risks to eligible leader replicas; none if the list was not made by {@link #withTopicBasis}. */
    public static Map<String, String> acceptedElrRisks(List<?> steps) {
        return basisOf(steps, TopicBasis.class).map(TopicBasis::elrRisks).orElse(Map.of());
    }

    /** The planner's rules for these steps; they object to nothing if the list was not made by {@link #withTopicBasis}. */
    public static TopicReview topicReview(List<?> steps) {
        return basisOf(steps, TopicBasis.class).map(TopicBasis::review).orElse(TopicReview.NONE);
    }

    /** The warning for each topic that grows; none if the list was not made by {@link #withTopicBasis}. */
    public static Map<String, GrowthWarning> growthWarnings(List<?> steps) {
        return basisOf(steps, TopicBasis.class).map(TopicBasis::warnings).orElse(Map.of());
    }

    /** The topics whose growth was planned on the premise that they are not compacted; none if the list was not made by {@link #withTopicBasis}. */
    public static Set<String> topicsAssumedUncompacted(List<?> steps) {
        return basisOf(steps, TopicBasis.class).map(TopicBasis::uncompacted).orElse(Set.of());
    }

    @Override
    public S get(int index) {
        return steps.get(index);
    }

    @Override
    public int size() {
        return steps.size();
    }

    /** Judges the steps of a topic plan again, by the planner's rules. */
    @FunctionalInterface
    public interface TopicReview {
        TopicReview NONE = now -> step -> Optional.empty();

        /** Returns a function that says why a step of the plan is stale in this state, which must have the step's topic. */
        Function<Object, Optional<String>> objectionsIn(ClusterState now);
    }

    private record TopicBasis(
            Set<String> uncompacted,
            Map<String, String> elrRisks,
            TopicReview review,
            Map<String, GrowthWarning> warnings) {}

    /** The basis of the drifts in a topic report: for each topic that may grow, the warning about the groups that read it. */
    public record ReaderWarnings(Map<String, GrowthWarning> byTopic) {}

    /**
     * What adding partitions to a topic means for its consumers.
     *
     * @param text clauses to append to the description of the step, each preceded by a semicolon
     * @param streams those of the clauses that name a Kafka Streams application
     */
    public record GrowthWarning(String text, List<String> streams) {
        public static final GrowthWarning NONE = new GrowthWarning("", List.of());
    }

    /** The warning for a step that adds partitions to the topic, if a Kafka Streams application depends on it. */
    public static Optional<String> streamsWarning(List<?> steps, String topic) {
        return Optional.ofNullable(growthWarnings(steps).get(topic))
                .filter(warning -> !warning.streams().isEmpty())
                .map(warning -> "more partitions for topic " + topic + ": " + String.join("; ", warning.streams()));
    }
}
