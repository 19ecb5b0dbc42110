// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.internal.planning.DriftText;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.result.Consent;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/**
 * A report of every difference between the topics of a cluster and the desired state that you declared for those topics. Each difference is
 * called a <i>drift</i>.
 *
 * <pre>{@code
 * TopicReport report = quorate.topics().observe(policies);
 * System.out.println(report.describe());
 * report.throwIfViolated();
 * }</pre>
 *
 * @param state the observed state; a planned change is applied only if its topic still matches this state
 * @param drifts all differences: the violations, which require action, and the remarks, which are for information
 * @param comparedTopics the number of topics compared
 * @param growthWarnings for each topic that has too few partitions, what adding some means for its consumers; empty if they were not read
 */
public record TopicReport(
        ClusterState state, List<TopicDrift> drifts, int comparedTopics, Map<String, GrowthWarning> growthWarnings) {
    /** Copies the drifts and the warnings. */
    public TopicReport {
        drifts = List.copyOf(drifts);
        growthWarnings = Map.copyOf(growthWarnings);
    }

    /** {@return the drifts that require action, without the remarks} */
    public List<TopicDrift> violations() {
        return drifts.stream()
                .filter(drift -> drift.severity() == TopicDrift.Severity.VIOLATION)
                .toList();
    }

    /** {@return whether there is no violation} */
    public boolean isAsDeclared() {
        return violations().isEmpty();
    }

    /**
     * Returns the drifts of one topic.
     *
     * @param topic the topic name
     * @return its violations and remarks
     */
    public List<TopicDrift> of(String topic) {
        return drifts.stream().filter(drift -> drift.topic().equals(topic)).toList();
    }

    /**
     * {@return the topics whose replication factor is not as declared, grouped by the declared factor} {@link Mode#REASSIGN} fixes these
     * topics. Use this method if you prefer to plan the reassignment yourself.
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
     * Checks whether fixing a drift would require more replicas than there are online brokers.
     *
     * @param drift one of {@link #drifts()}
     * @return the problem and its remedy; empty if there are enough brokers
     */
    public Optional<Reason> tooFewBrokers(TopicDrift drift) {
        int declared = 0;
        if (drift instanceof TopicDrift.Missing missing) {
            declared = missing.policy().replicationFactor().orElse(0);
        } else if (drift instanceof TopicDrift.ReplicationFactor replicas) {
            declared = replicas.declared();
        }
        int online = state.onlineBrokers().size();
        return declared > online
                ? Optional.of(Reason.of(
                        InvalidReplicationFactorException.class,
                        new Subject.Topic(drift.topic()),
                        "replication factor " + declared + " requires " + Text.count(declared, "broker")
                                + ", found " + online + " online; start more brokers, or declare replication factor "
                                + Math.max(1, online)))
                : Optional.empty();
    }

    /**
     * Checks a step (one planned change to one topic) against Apache Kafka's limits, without calling the brokers.
     *
     * @param step a step planned from this report
     * @return why Kafka would reject it; empty if no reason is known
     */
    public Optional<Reason> rejection(TopicStep step) {
        return new KafkaLimits(state).rejection(step);
    }

    /**
     * Plans the changes that the mode and the accepted risks allow. Changes nothing, and never plans to delete or recreate a topic. To omit
     * the steps that brokers would reject, use {@code TopicReconciler.plan} instead.
     *
     * @param mode the allowed changes
     * @param consents the accepted risks, by topic; they take effect only in modes {@link Mode#RECONCILE} and {@link Mode#REASSIGN}
     * @return the plan. It lists the steps, and gives a reason for each violation that will not be fixed
     */
    public TopicChanges plan(Mode mode, Set<? extends Consent> consents) {
        return ChangePlanning.plan(this, mode, consents);
    }

    /**
     * Throws if a topic is not as declared.
     *
     * @throws TopicsViolatedException if there is a violation; the message lists every one with its remedy
     */
    public void throwIfViolated() {
        if (!isAsDeclared()) {
            throw new TopicsViolatedException(
                    this,
                    describe(),
                    violations().stream().map(TopicDrift::toProblem).toList());
        }
    }

    /**
     * {@return a human-readable report: a summary, then each topic with its drifts, the risk of each fix, and the remedies} A long report
     * summarizes similar drifts with a count. {@link #drifts()} returns every drift.
     */
    public String describe() {
        return describeDrifts()
                + state.topicVisibility()
                        .gap(topic -> of(topic).isEmpty())
                        .map(gap -> Lines.next("Not checked: " + gap.cause() + "."))
                        .orElse("");
    }

    private String describeDrifts() {
        if (drifts.isEmpty()) {
            return "No differences in " + Text.count(comparedTopics, "topic") + " of cluster " + state.clusterId()
                    + ".";
        }
        Map<String, List<TopicDrift>> byTopic =
                drifts.stream().collect(Collectors.groupingBy(TopicDrift::topic, TreeMap::new, Collectors.toList()));
        int violations = violations().size();
        String text = DriftText.describeCounts(violations, drifts.size() - violations) + " in "
                + Text.count(byTopic.size(), "topic") + " of cluster " + state.clusterId()
                + (comparedTopics == 0 ? "" : " (" + comparedTopics + " compared)");
        DriftRisks risks = new DriftRisks(this);
        // In a long report, topics that differ from their declaration come before those that only break a rule.
        List<TopicDrift> ordered = byTopic.values().stream()
                .sorted(Comparator.comparing(some -> drifts.size() > Repeats.SHORT
                        && some.stream().allMatch(TopicDrift.RuleBroken.class::isInstance)))
                .flatMap(List::stream)
                .toList();
        return text
                + Repeats.listUnderNames(Repeats.mergeSameKeepingNames(
                        ordered,
                        TopicDrift::topic,
                        drift -> drift.severity() == TopicDrift.Severity.REMARK
                                ? DriftText.remarkLines(risks.describe(drift), drift.remedy())
                                : DriftText.violationLines(
                                        drift.describe() + risks.detail(drift), risks.of(drift), drift.remedy())));
    }
}
