// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.result.OperationResult;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;

/** The result of sending records, with the outcome of each. Immutable. */
public final class SendResult implements OperationResult {
    private final List<Delivery> deliveries;

    SendResult(List<Delivery> deliveries) {
        this.deliveries = List.copyOf(deliveries);
    }

    /** The outcome of sending one record: written, not written, or unknown. Immutable. */
    public static final class Delivery {
        private final @Nullable RecordMetadata metadata;
        private final @Nullable Gap failure;
        private final boolean unknown;

        private Delivery(@Nullable RecordMetadata metadata, @Nullable Gap failure, boolean unknown) {
            this.metadata = metadata;
            this.failure = failure;
            this.unknown = unknown;
        }

        static Delivery written(RecordMetadata metadata) {
            return new Delivery(metadata, null, false);
        }

        static Delivery notWritten(Gap why) {
            return new Delivery(null, why, false);
        }

        static Delivery unknown(Gap why) {
            return new Delivery(
                    null,
                    new Gap(
                            why.category(),
                            why.reason().withKind(Problem.Kind.OUTCOME_UNKNOWN),
                            why.diagnosis(),
                            why.needsNewerClient()),
                    true);
        }

        /** {@return the partition, offset and timestamp, if the brokers acknowledged the record} */
        public Optional<RecordMetadata> metadata() {
            return Optional.ofNullable(metadata);
        }

        /** {@return why the record was not acknowledged, if it was not} */
        public Optional<Gap> failure() {
            return Optional.ofNullable(failure);
        }

        /** {@return whether the record may have been written without an acknowledgement, so that sending it again may duplicate it} */
        public boolean isOutcomeUnknown() {
            return unknown;
        }

        /** {@return text that says where the record was written, or why it was not acknowledged} */
        public String describe() {
            return failure == null
                    ? "written to " + metadata
                    : (unknown ? "may have been written: " : "not written: ") + failure.describe();
        }

        @Override
        public String toString() {
            return describe();
        }
    }

    /** {@return one delivery for each record, in input order} */
    public List<Delivery> deliveries() {
        return deliveries;
    }

    @Override
    public boolean isSuccess() {
        return deliveries.stream().allMatch(delivery -> delivery.failure().isEmpty());
    }

    @Override
    public String describe() {
        List<String> failures = IntStream.range(0, deliveries.size())
                .filter(index -> deliveries.get(index).failure().isPresent())
                .mapToObj(index ->
                        "Record " + index + ": " + deliveries.get(index).describe())
                .toList();
        return "Wrote " + (deliveries.size() - failures.size()) + " of " + Text.count(deliveries.size(), "record") + "."
                + ReadResult.lines(failures);
    }

    /** {@return the failure of each record that was not acknowledged, in the order of the records} */
    @Override
    public List<Gap> problems() {
        return deliveries.stream()
                .flatMap(delivery -> delivery.failure().stream())
                .toList();
    }

    @Override
    public Changed changed() {
        List<Gap> problems = problems();
        return Changed.of(deliveries.size() - problems.size(), problems);
    }

    @Override
    public String toString() {
        return describe();
    }
}
