// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Decides for {@link ChangePlanning} whether a topic's replication factor may be changed, and which config changes must wait for that. */
final class ReplicaPlanning {
    private static final String MIN_ISR = "min.insync.replicas";

    private ReplicaPlanning() {}

    /** Returns why the replication factor may not be changed; empty if it may. */
    static Optional<Reason> refusal(
            TopicDrift.ReplicationFactor drift, TopicReport report, boolean acceptsLessDurability) {
        Optional<Reason> tooFew = report.tooFewBrokers(drift);
        if (tooFew.isPresent()) {
            return tooFew;
        }
        return refusalByRisk(
                new Subject.Topic(drift.topic()),
                drift.declared(),
                drift.dropsReplicas(),
                report.state().minInSyncReplicas(drift.topic()),
                acceptsLessDurability);
    }

    /** Returns why a topic with this min ISR may not get this many replicas; empty if it may. {@link StepReview} asks again before the write. */
    static Optional<Reason> refusalByRisk(
            Subject topic, int replicas, boolean dropsReplicas, OptionalInt minIsr, boolean acceptsLessDurability) {
        if (!dropsReplicas) {
            return minIsr.isPresent() && minIsr.getAsInt() > replicas
                    ? Optional.of(Reason.of(
                            Problem.Kind.UNSAFE,
                            topic,
                            tooHigh(minIsr.getAsInt(), replicas) + ", or all writes with acks=all would fail"))
                    : Optional.empty();
        }
        if (!acceptsLessDurability) {
            return Optional.of(Reason.needsConsent(
                    topic, "partitions would lose replicas; consent to DURABILITY is required for this topic"));
        }
        if (minIsr.isEmpty()) {
            return Optional.of(Reason.of(Problem.Kind.UNSAFE, topic, MIN_ISR + " of the topic is unknown"));
        }
        return minIsr.getAsInt() > highestSafeMinIsr(replicas)
                ? Optional.of(Reason.of(
                        Problem.Kind.UNSAFE,
                        topic,
                        tooHigh(minIsr.getAsInt(), replicas) + ", or the loss of one broker would stop writes"))
                : Optional.empty();
    }

    private static String tooHigh(int minIsr, int replicas) {
        return MIN_ISR + " is " + minIsr + ": set it to " + highestSafeMinIsr(replicas) + " first";
    }

    /** The highest min ISR that leaves one replica spare; 1 for a single replica. */
    private static int highestSafeMinIsr(int replicas) {
        return Math.max(1, replicas - 1);
    }

    /**
     * Returns why a change of {@code min.insync.replicas} must wait for a planned change of the topic's replication factor; empty if it
     * need not. It waits if replicas are removed and the new min ISR may leave none spare, or if replicas are added and the new min ISR is
     * an availability risk with the present ones.
     */
    static Optional<String> waitsForReplicas(TopicDrift drift, Map<String, TopicStep.ChangeReplicationFactor> planned) {
        TopicStep.ChangeReplicationFactor change = planned.get(drift.topic());
        // The keys of from() are the present replication factors of the topic's partitions, in ascending order.
        if (change != null && change.from().lastKey() > change.to() && mayLeaveNoSpare(drift, change.to())) {
            return Optional.of("its risk depends on the remaining replicas; apply again after the reassignment");
        }
        return change != null
                        && change.from().firstKey() < change.to()
                        && drift instanceof TopicDrift.Config config
                        && config.key().equals(MIN_ISR)
                        && config.risk() == Risk.AVAILABILITY
                ? Optional.of("it is safe only with the new replicas; apply again after the reassignment")
                : Optional.empty();
    }

    private static boolean mayLeaveNoSpare(TopicDrift drift, int replicas) {
        return ConfigEdit.of(drift)
                .filter(edit -> edit.key().equals(MIN_ISR))
                .filter(edit -> edit.value()
                        .map(value -> Long.parseLong(value.trim()) > highestSafeMinIsr(replicas))
                        .orElse(true))
                .isPresent();
    }
}
