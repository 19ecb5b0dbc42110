// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.text.Reasons;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.Wave;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ends a run whose principal does not see every topic: no other check protects a hidden one. The plan's own check is not enough, because
 * ACLs change and a saved plan may be run by another principal. Create one for each check.
 */
public final class VisibilityGuard {
    /** Log dirs are inconclusive for a moment while a topic is created, so one unknown result is not final. */
    private static final Duration GRACE = Duration.ofSeconds(3);

    private final RunContext context;
    private @Nullable Stopwatch unknownFor;

    public VisibilityGuard(RunContext context) {
        this.context = context;
    }

    public void require() {
        if (context.plan().request().policy().level() == SafetyLevel.NONE) {
            return;
        }
        context.await("confirmation that no topic is hidden", context.settings().gateTimeout(), this::poll);
    }

    /** Nodes that are down already are only started, which is never refused. */
    public void requireToStop(Wave wave) {
        if (wave.nodeIds().stream()
                .anyMatch(node -> !context.lifecycle().status(node).isStopped())) {
            require();
        }
    }

    private List<String> poll() {
        ClusterState state = context.gateway().observeVisibility();
        ClusterIdCheck.haltIfOther(context.plan(), state);
        Gap gap = state.topicVisibility().gap().orElse(null);
        if (gap == null) {
            return List.of();
        }
        if (state.topicVisibility().status() == TopicVisibility.Status.PARTIAL) {
            throw refusal(gap, "Then repeat the call to continue.");
        }
        if (gap.kind() == Gap.Kind.UNREACHABLE
                || !state.onlineBrokers().containsAll(context.plan().brokerIds())) {
            unknownFor = null;
        } else if (unknownFor == null) {
            unknownFor = new Stopwatch(context.time());
        } else if (unknownFor.hasLasted(GRACE)) {
            throw refusal(
                    gap,
                    "If the RollingUpgradeCoordinator is built from an Admin, call assumeAllTopicsVisible() on its builder. Then repeat the call to continue.");
        }
        return List.of(gap.cause());
    }

    private static RunStoppedException refusal(Gap gap, String remedy) {
        return new RunStoppedException(
                Outcome.BLOCKED,
                List.of(Reasons.from("Refused to continue: " + gap.cause() + ".", gap.cause()), remedy));
    }
}
