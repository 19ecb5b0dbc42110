// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.throttle;

import io.quorate.internal.text.Lines;
import io.quorate.problem.Problem;
import io.quorate.reassignment.internal.text.ConfigTexts;
import io.quorate.reassignment.progress.ThrottleEvent;
import io.quorate.result.OperationResult;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The state of replication throttle configs after they were set, or {@linkplain ThrottleJanitor#restore reset to their original values}.
 *
 * @param missing the topics and brokers whose throttle configs lack their expected values, each with the reason
 * @param events what happened, in order
 * @param hasWritten whether Kafka has accepted a change of a config
 */
public record ThrottleStatus(Map<ConfigResource, Problem> missing, List<ThrottleEvent> events, boolean hasWritten)
        implements OperationResult {
    /** Copies the collections. */
    public ThrottleStatus {
        missing = Map.copyOf(missing);
        events = List.copyOf(events);
    }

    /** {@return whether all throttle configs have their expected values} */
    public boolean isComplete() {
        return missing.isEmpty();
    }

    @Override
    public boolean isSuccess() {
        return isComplete();
    }

    @Override
    public List<Problem> problems() {
        return missing.values().stream()
                .sorted(Comparator.comparing(problem -> problem.subject().text()))
                .toList();
    }

    @Override
    public Changed changed() {
        return Changed.of(hasWritten ? 1 : 0, problems());
    }

    @Override
    public String describe() {
        return isComplete()
                ? "All throttle configs have their expected values."
                : missing.entrySet().stream()
                        .map(entry -> "Throttle of " + ConfigTexts.name(entry.getKey()) + " not updated: "
                                + entry.getValue().message())
                        .sorted()
                        .collect(Lines.joining());
    }
}
