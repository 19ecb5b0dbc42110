// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

/**
 * The part of a {@link DurabilityStep.Handler} that is for steps about nodes.
 *
 * @param <R> what its methods return
 */
public interface NodeStepHandler<R> {
    /**
     * Adds a controller to the quorum.
     *
     * @param step the step
     * @return the handler's result
     */
    R addVoter(DurabilityStep.AddVoter step);

    /**
     * Gives the vote of a controller to its new disk.
     *
     * @param step the step
     * @return the handler's result; if not implemented, that of {@link #addVoter} for the new disk
     */
    default R replaceVoter(ReplaceVoter step) {
        return addVoter(step.successor());
    }

    /**
     * Makes the cluster forget a node. Only plans of a policy that {@linkplain DurabilityPolicy.Builder#retire names such} have it.
     *
     * @param step the step
     * @return the handler's result
     */
    default R forgetNode(ForgetNode step) {
        throw new UnsupportedOperationException("This handler does not support the step: " + step.describe());
    }
}
