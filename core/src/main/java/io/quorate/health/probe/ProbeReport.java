// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.probe;

import io.quorate.internal.text.Lines;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The result of one run of a {@link BrokerProbe}, which writes a record to each broker and reads the record back.
 *
 * @param at the start time of the run
 * @param answers a result for each online broker, in order of node id; empty if the probe could not start
 * @param problem why the probe could not start, for example that its topic does not exist; empty if the probe started
 */
public record ProbeReport(Instant at, List<BrokerAnswer> answers, Optional<String> problem) {
    /** Copies the answers. */
    public ProbeReport {
        answers = List.copyOf(answers);
    }

    /**
     * Returns the result for a broker.
     *
     * @param nodeId the broker
     * @return the result; empty if the broker was not online
     */
    public Optional<BrokerAnswer> answer(int nodeId) {
        return answers.stream().filter(answer -> answer.nodeId() == nodeId).findFirst();
    }

    /** {@return human-readable text with a line for each broker} */
    public String describe() {
        return problem.orElseGet(
                () -> answers.stream().map(BrokerAnswer::describe).collect(Lines.joining()));
    }
}
