// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.Roll;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Finds brokers whose new settings have locked the run out: their authorizer allowed its principal before the restart, and denies it now.
 *
 * <p>{@link NodeRestart} probes a broker before its stop, and {@link NodeReadiness} after its start. Without this class, such a broker
 * would pass as rejoined, or its denials would end the run as a missing ACL, instead of having the broker reverted.
 *
 * <p>Most reads go to any broker, so they do not show which one denies the client. This class therefore sends each broker a probe that only
 * that broker answers, a request for its own configs. The principal may never have had the ACL for the probe, so a denial counts only if
 * the probe, or another read that is now denied, was allowed before the stop.
 */
record AuthorizerLockout(RunContext context, Roll roll) {
    /** A key in the journal's intent to stop a broker, present if the broker allowed the probe. The text is stored in journals. */
    static final String ALLOWED_BEFORE_STOP = "admitted";

    /**
     * Whether the broker answers and allows the probe. False, without a probe, unless the node is a broker that gets settings in this roll.
     */
    boolean allowsProbeBeforeStop(int nodeId) {
        return isBrokerWithNewSettings(nodeId)
                && context.gateway().answers(nodeId, SignsOfLife.PROBE_TIMEOUT)
                && context.gateway().denial(nodeId, SignsOfLife.PROBE_TIMEOUT).isEmpty();
    }

    /** Returns a clause for each of these brokers that allowed the probe before its stop, and denies it now. */
    List<Problem> describeNewDenials(List<NodeStep> steps) {
        return describeDenials(
                steps,
                node -> context.journal()
                        .node(node)
                        .restart(roll.purpose())
                        .stopDetails()
                        .containsKey(ALLOWED_BEFORE_STOP));
    }

    /**
     * Returns a clause for each of these brokers that got new settings and denies the probe. Call it when another read, which was allowed
     * before the stop, has been denied: that already shows the denial to be new.
     */
    List<Problem> describeDenialsAfterDeniedRead(List<NodeStep> steps) {
        return describeDenials(steps, this::isBrokerWithNewSettings);
    }

    private List<Problem> describeDenials(List<NodeStep> steps, IntPredicate shouldProbe) {
        return steps.stream()
                .map(NodeStep::nodeId)
                .filter(shouldProbe::test)
                .flatMap(node -> context
                        .gateway()
                        .denial(node, SignsOfLife.PROBE_TIMEOUT)
                        .<Problem>map(error -> error.withMessage(
                                "broker " + node + " denies this client since its restart: " + error.message()))
                        .stream())
                .toList();
    }

    private boolean isBrokerWithNewSettings(int nodeId) {
        return context.plan().brokerIds().contains(nodeId)
                && context.nodeUpdate().appliesNewSettings(context, nodeId, roll);
    }
}
