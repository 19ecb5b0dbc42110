// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import io.quorate.error.ConsentRequiredException;
import io.quorate.internal.text.Reasons;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Decides whether partitions may get another number of replicas, and what else has to wait for that. */
final class ReplicaPlanning {
    private static final String MIN_ISR = "min.insync.replicas";

    private ReplicaPlanning() {}

    /** Why the replicas of a topic stay as they are; nothing if they may be changed. */
    static Optional<String> refusal(
            TopicDrift.ReplicationFactor drift, TopicReport report, Set<TopicConsent> consents) {
        Optional<String> tooFew = report.tooFewBrokers(drift);
        if (tooFew.isPresent()) {
            return tooFew;
        }
        ClusterState state = report.state();
        OptionalInt minIsr = state.minInSyncReplicas(drift.topic());
        if (!drift.dropsReplicas()) {
            return minIsr.isPresent() && minIsr.getAsInt() > drift.declared()
                    ? Optional.of(
                            tooHigh(minIsr.getAsInt(), drift.declared()) + ", or all writes with acks=all would fail")
                    : Optional.empty();
        }
        if (!consents.contains(new TopicConsent(drift.topic(), Risk.DURABILITY))) {
            return Optional.of(Reasons.typed(
                    "partitions would lose replicas; consent to DURABILITY is required for this topic",
                    ConsentRequiredException::new));
        }
        if (minIsr.isEmpty()) {
            return Optional.of(MIN_ISR + " of the topic is unknown");
        }
        return minIsr.getAsInt() > most(drift.declared())
                ? Optional.of(
                        tooHigh(minIsr.getAsInt(), drift.declared()) + ", or the loss of one broker would stop writes")
                : Optional.empty();
    }

    private static String tooHigh(int minIsr, int replicas) {
        return MIN_ISR + " is " + minIsr + ": set it to " + most(replicas) + " first";
    }

    /** One replica is the whole ISR; with more, one is to spare. */
    private static int most(int replicas) {
        return Math.max(1, replicas - 1);
    }

    /** Why a change waits until replicas are there that are planned, too; nothing if it need not. */
    static Optional<String> waitsForReplicas(TopicDrift drift, Map<String, TopicStep.ChangeReplicationFactor> planned) {
        TopicStep.ChangeReplicationFactor change = planned.get(drift.topic());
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
                        .map(value -> Long.parseLong(value.trim()) > most(replicas))
                        .orElse(true))
                .isPresent();
    }
}
