// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.problem.Problem;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * What the planner assumed and accepted for the steps of a {@link TopicChanges}. Applying the plan checks it again before each write.
 * Immutable and thread-safe.
 */
public final class TopicPlanBasis {
    private final Set<String> uncompactedTopics;
    private final Map<String, Risk> eligibleLeadersRisks;
    private final Map<String, GrowthWarning> growthWarnings;

    /** The steps of a plan that combines two passes were judged in different states. */
    private final Map<TopicStep, StepReview> reviews;

    private final Map<TopicStep, Problem> unvalidated;

    TopicPlanBasis(
            Set<String> uncompactedTopics,
            Map<String, Risk> eligibleLeadersRisks,
            Map<String, GrowthWarning> growthWarnings,
            Map<TopicStep, StepReview> reviews) {
        this(uncompactedTopics, eligibleLeadersRisks, growthWarnings, reviews, Map.of());
    }

    private TopicPlanBasis(
            Set<String> uncompactedTopics,
            Map<String, Risk> eligibleLeadersRisks,
            Map<String, GrowthWarning> growthWarnings,
            Map<TopicStep, StepReview> reviews,
            Map<TopicStep, ? extends Problem> unvalidated) {
        this.unvalidated = Map.copyOf(unvalidated);
        this.uncompactedTopics = Set.copyOf(uncompactedTopics);
        this.eligibleLeadersRisks = Map.copyOf(eligibleLeadersRisks);
        this.growthWarnings = Map.copyOf(growthWarnings);
        this.reviews = Map.copyOf(reviews);
    }

    /**
     * {@return whether partitions may be added to the topic only while it is not compacted}
     *
     * @param topic the topic name
     */
    public boolean assumesUncompacted(String topic) {
        return uncompactedTopics.contains(topic);
    }

    /**
     * {@return whether the step may be made while groups that cannot be moved read its topic}
     *
     * @param step a step of the plan
     */
    public boolean acceptsSkippedRecords(TopicStep step) {
        StepReview review = reviews.get(step);
        return review != null && review.hasConsent(step.topic(), Risk.SKIPPED_RECORDS);
    }

    /**
     * {@return the groups that were stopped at planning time, and are to be given offset 0 in the new partitions of the topic}
     *
     * @param topic the topic name
     */
    public List<String> stoppedGroups(String topic) {
        return growthWarning(topic).stoppedGroups();
    }

    /**
     * {@return the accepted risk of clearing the topic's eligible leader replicas, or {@link Risk#NONE}}
     *
     * @param topic the topic name
     */
    public Risk acceptedEligibleLeadersRisk(String topic) {
        return eligibleLeadersRisks.getOrDefault(topic, Risk.NONE);
    }

    /**
     * {@return the warning about adding partitions to the topic, if a Kafka Streams application depends on it}
     *
     * @param topic the topic name
     */
    public Optional<String> streamsWarning(String topic) {
        return Optional.of(growthWarning(topic).streams())
                .filter(clauses -> !clauses.isEmpty())
                .map(clauses -> "more partitions for topic " + topic + ": " + String.join("; ", clauses));
    }

    /**
     * Judges the steps again by the planner's rules.
     *
     * @param now the current state, which must have the topic of each step that is judged
     * @return a function that says why the risk of a step has grown beyond its consents; not thread-safe
     */
    public Function<TopicStep, Optional<String>> objectionsIn(ClusterState now) {
        Map<StepReview, Function<TopicStep, Optional<String>>> prepared = new HashMap<>();
        return step -> prepared.computeIfAbsent(
                        Objects.requireNonNull(reviews.get(step), "the step is not in the plan"),
                        review -> review.objectionsIn(now))
                .apply(step);
    }

    GrowthWarning growthWarning(String topic) {
        return growthWarnings.getOrDefault(topic, GrowthWarning.NONE);
    }

    TopicPlanBasis followedBy(TopicPlanBasis next) {
        Set<String> allUncompacted = new HashSet<>(uncompactedTopics);
        allUncompacted.addAll(next.uncompactedTopics);
        return new TopicPlanBasis(
                allUncompacted,
                merge(eligibleLeadersRisks, next.eligibleLeadersRisks),
                merge(growthWarnings, next.growthWarnings),
                merge(reviews, next.reviews),
                merge(unvalidated, next.unvalidated));
    }

    /** Returns why brokers have not validated the step, if they were asked and have not. */
    Optional<Problem> unvalidated(TopicStep step) {
        return Optional.ofNullable(unvalidated.get(step));
    }

    TopicPlanBasis withUnvalidated(Map<TopicStep, ? extends Problem> steps) {
        return new TopicPlanBasis(uncompactedTopics, eligibleLeadersRisks, growthWarnings, reviews, steps);
    }

    private static <K, V> Map<K, V> merge(Map<K, V> earlier, Map<K, V> later) {
        Map<K, V> both = new HashMap<>(earlier);
        both.putAll(later);
        return both;
    }
}
