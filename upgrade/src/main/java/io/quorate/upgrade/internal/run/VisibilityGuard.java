// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.TopicVisibility;
import io.quorate.problem.Problem;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.Wave;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ends a run whose principal cannot see every topic. Kafka omits a topic that the principal may not describe, so the gate could allow a
 * stop that takes its partitions offline, and no other check would notice.
 *
 * <p>The run checks when it records its baseline, before each wave, before it raises a feature level, when a topic seems to have been
 * deleted, and before a migration's rollback stops the quorum. The plan's own check is not enough, because ACLs change and a saved plan may
 * be run by another principal. The guard keeps state between polls, so create one for each check.
 */
public final class VisibilityGuard {
    /** How long an inconclusive check is repeated. The log dirs, which it uses, are inconclusive for a moment while a topic is created. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(3);

    private final RunContext context;
    /** Runs while the check is inconclusive although all brokers are online; null otherwise. */
    private @Nullable Stopwatch sinceInconclusive;

    public VisibilityGuard(RunContext context) {
        this.context = context;
    }

    /** Waits until it is confirmed that no topic is hidden, or ends the run. Does nothing if the plan has turned the safety checks off. */
    public void requireAllTopicsVisible() {
        if (context.plan().request().policy().level() == SafetyLevel.NONE) {
            return;
        }
        context.awaitResolved(
                "confirmation that no topic is hidden", context.settings().gateTimeout(), this::pollVisibility);
    }

    /** The same before a wave, unless all of its nodes are down already: those are only started, which hidden topics must not prevent. */
    public void requireAllTopicsVisibleToStop(Wave wave) {
        if (wave.nodeIds().stream()
                .anyMatch(node -> !context.lifecycle().status(node).isStopped())) {
            requireAllTopicsVisible();
        }
    }

    /** Returns nothing if all topics are visible, or else why the run keeps waiting. Throws if further polls would not help. */
    private List<Problem> pollVisibility() {
        ClusterState state = context.gateway().observeVisibility();
        ClusterIdCheck.requireClusterOfPlan(context.plan(), state);
        Gap gap = state.topicVisibility().gap().orElse(null);
        if (gap == null) {
            return List.of();
        }
        if (state.topicVisibility().status() == TopicVisibility.Status.PARTIAL) {
            // Some topics are known to be hidden.
            throw refusal(gap, "Then repeat the call to continue.");
        }
        if (gap.category() == Gap.Category.UNREACHABLE
                || !state.onlineBrokers().containsAll(context.plan().brokerIds())) {
            // A missing broker or response may explain the inconclusive check, so wait without using up the grace
            // period.
            sinceInconclusive = null;
        } else if (sinceInconclusive == null) {
            // The check is inconclusive although all brokers are online: start the grace period.
            sinceInconclusive = new Stopwatch(context.time());
        } else if (sinceInconclusive.hasLasted(GRACE_PERIOD)) {
            // It has stayed inconclusive, so only the operator can say that nothing is hidden.
            throw refusal(
                    gap,
                    "If this principal may describe every topic, call assumeAllTopicsVisible() on the builder of Quorate. Then repeat the call to continue.");
        }
        return List.of(gap.withMessage(gap.cause()));
    }

    private static RunStoppedException refusal(Gap gap, String remedy) {
        return RunStoppedException.blockedBy(gap, List.of("Refused to continue: " + gap.cause() + ".", remedy))
                .asFailedRead();
    }
}
