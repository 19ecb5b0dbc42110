// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.JsonObject;
import io.quorate.internal.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.text.Reasons;
import io.quorate.internal.text.Repeats;
import io.quorate.reassignment.throttle.ThrottleReport;
import io.quorate.result.OperationResult;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * Which reassignments were cancelled, and why the others were not.
 *
 * @param cancelled the partitions that were seen with their original replicas afterwards. Kafka does not keep the original order, so the
 *     preferred leader may be another one
 * @param notInProgress the partitions that had no reassignment to cancel
 * @param failures what was refused, failed or could not be confirmed, and reassignments that completed first
 * @param throttles the throttles on the topics and brokers of the cancelled reassignments that no reassignment in progress needs. They are still
 *     set, because their owner may be about to start more; {@link io.quorate.reassignment.throttle.ThrottleJanitor#sweep} removes them
 */
public record CancellationResult(
        List<TopicPartition> cancelled,
        List<TopicPartition> notInProgress,
        List<Gap> failures,
        ThrottleReport throttles)
        implements OperationResult {
    /** Copies the lists. */
    public CancellationResult {
        cancelled = List.copyOf(cancelled);
        notInProgress = List.copyOf(notInProgress);
        failures = List.copyOf(failures);
    }

    @Override
    public boolean isSuccess() {
        return failures.isEmpty();
    }

    @Override
    public String describe() {
        List<String> lines = new ArrayList<>();
        lines.add("Reassignments cancelled: " + cancelled.size() + "; not in progress: " + notInProgress.size() + ".");
        lines.addAll(
                Repeats.similar(failures, Gap::subject, gap -> "Not cancelled: " + gap.subject() + ": " + gap.cause()));
        if (!throttles.left().isEmpty() || !throttles.gaps().isEmpty()) {
            lines.add("No throttle was removed; ThrottleJanitor.sweep removes those that you name.\n"
                    + throttles.describe());
        }
        return Reasons.from(String.join("\n", lines), failures.stream().map(Gap::cause));
    }

    /** {@return the result as JSON, with {@code cancelled}, {@code notInProgress}, {@code failures} and {@code throttles}} */
    @Override
    public String toJson() {
        return JsonWriter.lines(JsonParts.result(isSuccess(), describe())
                .put("cancelled", JsonParts.partitions(cancelled))
                .put("notInProgress", JsonParts.partitions(notInProgress))
                .put("failures", JsonParts.gaps(failures))
                .put(
                        "throttles",
                        JsonParts.observed(
                                Observed.of(throttles.left(), throttles.gaps()),
                                left -> JsonParts.each(left, throttle -> JsonObject.of(
                                                "type",
                                                throttle.resource().type().name())
                                        .put("name", throttle.resource().name())
                                        .put("key", throttle.key())
                                        .put("value", throttle.value())))));
    }
}
