// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

/**
 * The visitor methods of a {@link DurabilityStep.Handler} for the plan steps that change the quorum's voters or unregister a node.
 *
 * @param <R> the result type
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
     * Replaces the voter entry of a controller that has a new disk. The default implementation passes {@link ReplaceVoter#successor()} to
     * {@link #addVoter}.
     *
     * @param step the step
     * @return the handler's result
     */
    default R replaceVoter(ReplaceVoter step) {
        return addVoter(step.successor());
    }

    /**
     * Unregisters a node. This step occurs only if you declared the node as permanently removed with
     * {@link DurabilityPolicy.Builder#retire}.
     *
     * @param step the step
     * @return the handler's result
     */
    default R forgetNode(ForgetNode step) {
        throw new UnsupportedOperationException("This handler does not support the step: " + step.describe());
    }
}
