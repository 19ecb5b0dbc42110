// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.document.JsonObject;
import io.quorate.internal.document.JsonParts;
import io.quorate.internal.json.JsonWriter;
import io.quorate.internal.result.ResultJson;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Repeats;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.throttle.ThrottleReport;
import io.quorate.result.OperationResult;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * The result of a cancellation: it lists the cancelled reassignments, and explains why the others were not cancelled.
 *
 * @param cancelled the partitions that were confirmed to have their original replicas again. Kafka forgets their original order; see
 *     {@link Reassignments#cancel(java.util.Collection)} for the order that they get
 * @param notInProgress the partitions that had no reassignment to cancel
 * @param failures the cancellations that were refused, failed, could not be confirmed, or came after the reassignment had completed
 * @param throttles the unused throttles on the topics and brokers of the cancelled reassignments. These throttles are still set, because
 *     the client that set them may be about to start more reassignments. To remove the throttles, use
 *     {@link io.quorate.reassignment.throttle.ThrottleJanitor#sweep}
 * @param changed whether a reassignment was cancelled, including one that is among the failures because its order was not restored
 */
public record CancellationResult(
        List<TopicPartition> cancelled,
        List<TopicPartition> notInProgress,
        List<Gap> failures,
        ThrottleReport throttles,
        Changed changed)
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
    public List<Gap> problems() {
        return failures;
    }

    /** {@return what could not be read while looking for unused throttles} */
    @Override
    public List<Gap> unverified() {
        return throttles.gaps();
    }

    @Override
    public String describe() {
        List<String> lines = new ArrayList<>();
        lines.add("Reassignments cancelled: " + cancelled.size() + "; not in progress: " + notInProgress.size() + ".");
        lines.addAll(Repeats.similar(
                failures,
                gap -> gap.subject().text(),
                gap -> Text.printable("Not cancelled: " + gap.subject() + ": " + gap.cause())));
        if (!throttles.left().isEmpty() || !throttles.gaps().isEmpty()) {
            lines.add("No throttle was removed; ThrottleJanitor.sweep removes those that you name.\n"
                    + throttles.describe());
        }
        return Lines.joinBlocks(lines);
    }

    /** {@return the result as JSON, with {@code cancelled}, {@code notInProgress}, {@code failures} and {@code throttles}} */
    @Override
    public String toJson() {
        return JsonWriter.lines(ResultJson.begin(this)
                .put("cancelled", JsonParts.partitions(cancelled))
                .put("notInProgress", JsonParts.partitions(notInProgress))
                .put("failures", JsonParts.gaps(failures))
                .put(
                        "throttles",
                        JsonParts.observed(
                                Observed.of(throttles.left(), throttles.gaps()),
                                left -> JsonParts.array(
                                        left,
                                        throttle -> JsonObject.of(
                                                        "type",
                                                        throttle.resource()
                                                                .type()
                                                                .name())
                                                .put("name", throttle.resource().name())
                                                .put("key", throttle.key())
                                                .put("value", throttle.value())))));
    }
}
