// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

/**
 * Receives the progress of a start-up check that runs in the background. The check compares the cluster with the topics that an application
 * declares, and may fix differences. Exceptions from a listener are logged and ignored.
 */
public interface StartUpListener {
    /**
     * Called when an attempt has failed.
     *
     * @param attempt the number of the attempt, starting at 1
     * @param reason why it failed
     */
    void failed(int attempt, String reason);

    /**
     * Called after the last attempt.
     *
     * @param result the changes made and the remaining differences from the declared topics
     */
    void ended(ReconcileResult result);

    /**
     * Called when the check ends without a result, for example because no broker ever responded.
     *
     * @param cause the reason
     */
    void gaveUp(RuntimeException cause);
}
