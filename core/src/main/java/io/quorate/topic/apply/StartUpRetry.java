// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.observe.ClusterObservationException;
import io.quorate.problem.Problem;
import io.quorate.topic.Mode;
import io.quorate.topic.TopicDrift;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicStep;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;

/**
 * Decides after each attempt of a start-up check whether {@link TopicStartUp} should try again, because another attempt may have a
 * different result. An instance counts its retries, so it serves only one check.
 */
final class StartUpRetry {
    /** Outcomes that are worth a retry. A step may be refused as stale only because one of its two reads met a broker that lags. */
    private static final Set<StepResult.Outcome> TRANSIENT =
            Set.of(StepResult.Outcome.UNREACHABLE, StepResult.Outcome.NOT_USABLE_YET, StepResult.Outcome.REFUSED_STALE);

    /** How often a drift is read again before it counts. The broker that responds may not yet know what another instance just changed. */
    private static final int CONFIRMATIONS = 2;

    private final Mode mode;
    private final boolean waitsForOthers;
    private final Predicate<TopicDrift> matters;
    private int confirmationsLeft;

    private StartUpRetry(Mode mode, boolean waitsForOthers, Predicate<TopicDrift> matters) {
        this.mode = mode;
        this.waitsForOthers = waitsForOthers;
        this.matters = matters;
        this.confirmationsLeft = waitsForOthers ? 0 : CONFIRMATIONS;
    }

    /** For {@link TopicReconciler#start}. In mode {@code VALIDATE}, retries until another client has created the missing topics. */
    static StartUpRetry waitingForTopics(Mode mode) {
        return new StartUpRetry(mode, true, drift -> true);
    }

    /** For {@link TopicReconciler#ensure}. Gives up on a harmful drift once further reads have confirmed it. */
    static StartUpRetry confirming(TopicPolicies policies, Mode mode) {
        return new StartUpRetry(mode, false, policies::isHarmful);
    }

    /**
     * Whether to retry after the cluster could not be read, which is done only if it was unreachable. If the cause is known to be lasting,
     * such as a listener with the wrong protocol, only {@link #waitingForTopics} retries.
     */
    boolean retriesAfter(ClusterObservationException failure) {
        return failure.gap().category() == Gap.Category.UNREACHABLE
                && (waitsForOthers || !AdminErrors.isDefinite(failure));
    }

    /** Returns the reason to try again, or empty if another attempt would find the same. A call may use up one of the confirmations. */
    Optional<String> reasonToRetry(ReconcileResult result) {
        List<TopicDrift> relevantDrifts =
                result.after().violations().stream().filter(matters).toList();
        if (!waitsForOthers && relevantDrifts.isEmpty()) {
            // Nothing harmful is left. Still read again if a topic vanished during the read: another client is
            // creating or deleting it, and a caller that fails on every drift would count that.
            return describeFirst(result.after().violations().stream()
                            .filter(drift -> drift instanceof TopicDrift.NotReadable unread
                                    && unread.gap().category() == Gap.Category.VANISHED))
                    .filter(_ -> confirmationsLeft-- > 0);
        }
        if (!waitsForOthers && isRejectedForGood(relevantDrifts, result)) {
            return Optional.empty();
        }
        return result.results().stream()
                .filter(step -> TRANSIENT.contains(step.outcome()))
                .map(StepResult::describe)
                .findFirst()
                .or(() -> describeFirst(relevantDrifts.stream().filter(drift -> mayBeTemporary(drift, result))))
                .or(() -> confirmationsLeft-- > 0 ? describeFirst(relevantDrifts.stream()) : Optional.empty());
    }

    /**
     * Whether the creation of a topic was denied or rejected, and no missing topic only waits for more brokers. Another attempt could then
     * only hide the reason: a broker mutes the connection of a client that exceeded its quota.
     */
    private static boolean isRejectedForGood(List<TopicDrift> relevantDrifts, ReconcileResult result) {
        return result.results().stream()
                        .anyMatch(step -> step.step() instanceof TopicStep.Create
                                && (step.outcome() == StepResult.Outcome.DENIED
                                        || step.outcome() == StepResult.Outcome.REFUSED_BY_BROKER))
                && relevantDrifts.stream()
                        .noneMatch(drift ->
                                drift instanceof TopicDrift.Missing missing && needsMoreBrokers(missing, result));
    }

    private static Optional<String> describeFirst(Stream<TopicDrift> drifts) {
        return drifts.findFirst().map(drift -> drift.topic() + ": " + drift.describe());
    }

    private boolean mayBeTemporary(TopicDrift drift, ReconcileResult result) {
        return switch (drift) {
            case TopicDrift.NotReadable unread ->
                unread.gap().category() == Gap.Category.UNREACHABLE
                        || unread.gap().category() == Gap.Category.VANISHED;
            case TopicDrift.Missing missing ->
                mode == Mode.VALIDATE ? waitsForOthers : needsMoreBrokers(missing, result);
            case TopicDrift.Recreated _,
                    TopicDrift.NameCollision _,
                    TopicDrift.TooFewPartitions _,
                    TopicDrift.TooManyPartitions _,
                    TopicDrift.ReplicationFactor _,
                    TopicDrift.Config _,
                    TopicDrift.Undeclared _,
                    TopicDrift.UndeclaredOverride _,
                    TopicDrift.Inherited _,
                    TopicDrift.RuleBroken _ -> false;
        };
    }

    /** Brokers reject a topic with more replicas than there are brokers; when all start at once, some come later. */
    private static boolean needsMoreBrokers(TopicDrift.Missing missing, ReconcileResult result) {
        return result.results().stream()
                .filter(step -> step.step().topic().equals(missing.topic())
                        && step.outcome() == StepResult.Outcome.REFUSED_BY_BROKER)
                .anyMatch(step -> missing.policy().replicationFactor().isPresent()
                        ? result.after().tooFewBrokers(missing).isPresent()
                        : step.decisiveProblem()
                                .flatMap(Problem::errorType)
                                .filter(InvalidReplicationFactorException.class::equals)
                                .isPresent());
    }
}
