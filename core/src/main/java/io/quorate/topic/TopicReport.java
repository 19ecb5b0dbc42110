// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Every difference between the topics of a cluster and their declarations.
 *
 * <pre>{@code
 * TopicReport report = quorate.topics().observe(policies);
 * System.out.println(report.describe());
 * report.throwIfViolated();
 * }</pre>
 *
 * @param state what was seen; a change is made only as long as it still holds
 * @param drifts every drift and remark
 * @param comparedTopics how many topics were looked at
 */
public record TopicReport(ClusterState state, List<TopicDrift> drifts, int comparedTopics) {
    /**
     * Copies the drifts.
     *
     * @param state what was seen
     * @param drifts every drift and remark
     * @param comparedTopics how many topics were looked at
     */
    public TopicReport {
        drifts = List.copyOf(drifts);
    }

    /**
     * Returns what somebody has to do something about.
     *
     * @return the drifts without the remarks
     */
    public List<TopicDrift> violations() {
        return drifts.stream()
                .filter(drift -> drift.severity() == TopicDrift.Severity.VIOLATION)
                .toList();
    }

    /**
     * Tells whether every topic is as declared.
     *
     * @return {@code true} if there is no violation
     */
    public boolean isAsDeclared() {
        return violations().isEmpty();
    }

    /**
     * Returns the drifts of one topic.
     *
     * @param topic its name
     * @return its drifts and remarks
     */
    public List<TopicDrift> of(String topic) {
        return drifts.stream().filter(drift -> drift.topic().equals(topic)).toList();
    }

    /**
     * Returns the topics whose replication factor is to be changed. {@link Mode#REASSIGN} does it; with this you can do it
     * yourself with the {@code reassignment} module.
     *
     * @return by declared replication factor, the names of topics
     */
    public Map<Integer, Set<String>> replicationChanges() {
        return drifts.stream()
                .filter(TopicDrift.ReplicationFactor.class::isInstance)
                .map(TopicDrift.ReplicationFactor.class::cast)
                .collect(Collectors.groupingBy(
                        TopicDrift.ReplicationFactor::declared,
                        TreeMap::new,
                        Collectors.mapping(TopicDrift.ReplicationFactor::topic, Collectors.toSet())));
    }

    /**
     * Says what to do where a topic is to have more replicas than there are brokers.
     *
     * @param drift one of {@link #drifts()}
     * @return what stands in the way and what to do; empty if nothing does
     */
    public Optional<String> tooFewBrokers(TopicDrift drift) {
        int declared = 0;
        if (drift instanceof TopicDrift.Missing missing) {
            declared = missing.policy().replicationFactor().orElse(0);
        } else if (drift instanceof TopicDrift.ReplicationFactor replicas) {
            declared = replicas.declared();
        }
        int online = state.onlineBrokers().size();
        return declared > online
                ? Optional.of(declared + " replicas need " + declared + " brokers, and " + online
                        + " are online: start more, or declare replication factor " + Math.max(1, online))
                : Optional.empty();
    }

    /**
     * Says why Apache Kafka would reject a step, as far as that can be told without asking brokers.
     *
     * @param step one that was planned from this report
     * @return the reasons; empty if none is known
     */
    public Optional<String> rejection(TopicStep step) {
        return new KafkaLimits(state).rejection(step);
    }

    /**
     * Plans the changes that bring the topics nearer to what is declared. Nothing is changed by it, and nothing is ever
     * planned to be deleted or created again. {@code TopicReconciler.plan} also leaves out what brokers would reject.
     *
     * @param mode how much may be changed
     * @param consents the risks that somebody takes, each for one topic; they count from mode {@link Mode#RECONCILE} on
     * @return the steps, and what is left out and why
     */
    public TopicChanges plan(Mode mode, Set<TopicConsent> consents) {
        return ChangePlanning.plan(this, mode, consents);
    }

    /**
     * Throws if a topic is not as declared.
     *
     * @throws TopicsViolatedException if there is a violation; the message lists every one with its remedy
     */
    public void throwIfViolated() {
        if (!isAsDeclared()) {
            throw new TopicsViolatedException(this, describe());
        }
    }

    /**
     * Returns the report for people.
     *
     * @return a line for each topic that has something to say, and under it a line for each drift and its remedy
     */
    public String describe() {
        return describeDrifts()
                + state.topicVisibility()
                        .gap(topic -> of(topic).isEmpty())
                        .map(gap -> "\nNot checked: " + gap.cause() + ".")
                        .orElse("");
    }

    private String describeDrifts() {
        if (drifts.isEmpty()) {
            return "All of " + comparedTopics + " topics of cluster " + state.clusterId() + " are as declared.";
        }
        Map<String, List<TopicDrift>> byTopic =
                drifts.stream().collect(Collectors.groupingBy(TopicDrift::topic, TreeMap::new, Collectors.toList()));
        StringBuilder text = new StringBuilder(violations().size() + " violations and "
                + (drifts.size() - violations().size()) + " remarks about topics of cluster " + state.clusterId() + " ("
                + comparedTopics + " looked at)");
        DriftRisks risks = new DriftRisks(state, drifts);
        byTopic.forEach((topic, ofTopic) -> {
            text.append("\n").append(topic);
            ofTopic.forEach(drift -> text.append("\n  ")
                    .append(
                            drift.severity() == TopicDrift.Severity.REMARK
                                    ? "remark"
                                    : risks.of(drift).get(0))
                    .append(": ")
                    .append(risks.describe(drift))
                    .append("\n    -> ")
                    .append(drift.remedy()));
        });
        return text.toString();
    }
}
