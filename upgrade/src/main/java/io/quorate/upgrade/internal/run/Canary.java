// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.problem.Problem;
import java.util.List;

/**
 * Writes test records to a topic and reads them back, to show that clients can still use the cluster, which its metadata alone does not
 * prove. The run uses it before the first restart and after each wave, and to cause a write through a restarted broker. It is {@link #NONE}
 * unless the user has named a canary topic.
 *
 * <p>This is not the canary wave, the first node of a role that a roll restarts.
 */
public interface Canary extends AutoCloseable {
    /** Creates the topic unless it exists. Returns why that is not possible yet, or an empty list once it exists. The caller polls. */
    List<Problem> tryCreateTopic();

    /** Opens the producer and the consumer. Call it after {@link #tryCreateTopic} has succeeded. */
    void openClients();

    /** Writes records and reads them back. Returns a sentence for each problem: a lost record, or a failed write or read. */
    List<Problem> writeAndReadBack();

    @Override
    void close();

    /** Does nothing. */
    Canary NONE = new Canary() {
        @Override
        public List<Problem> tryCreateTopic() {
            return List.of();
        }

        @Override
        public void openClients() {}

        @Override
        public List<Problem> writeAndReadBack() {
            return List.of();
        }

        @Override
        public void close() {}
    };
}
