// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.internal.run;

import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.problem.Subject;
import io.quorate.result.OperationResult;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Remembers how Kafka has answered the writes of a run, so that its result can say whether the cluster was changed. Not thread-safe. */
public final class Writes {
    private final Map<TopicPartition, KafkaException> refusedMoves = new HashMap<>();
    private boolean hasAccepted;
    private boolean hasUnconfirmed;

    /** Sends a request with {@code sent} parts, and returns its errors. */
    public <K> Map<K, KafkaException> record(int sent, Supplier<Map<K, KafkaException>> request) {
        Map<K, KafkaException> errors = send(request);
        hasAccepted |= sent > errors.size();
        hasUnconfirmed |= errors.values().stream().anyMatch(Writes::mayBeApplied);
        return errors;
    }

    /** Makes a write that throws if it fails. */
    public void run(Runnable write) {
        var _ = record(1, () -> {
            write.run();
            return Map.of();
        });
    }

    private <T> T send(Supplier<T> request) {
        try {
            return request.get();
        } catch (KafkaException e) {
            hasUnconfirmed |= mayBeApplied(e);
            throw e;
        } catch (OperationInterruptedException e) {
            // The request was sent, and only the wait for its response has ended.
            hasUnconfirmed = true;
            throw e;
        }
    }

    /** Adds what a step of the run has changed. */
    public void add(OperationResult.Changed step) {
        hasAccepted |= step != OperationResult.Changed.NOTHING;
        hasUnconfirmed |= step == OperationResult.Changed.UNKNOWN;
    }

    void recordRefusedMove(TopicPartition partition, KafkaException error) {
        refusedMoves.put(partition, error);
    }

    /** Returns the type of the error with which Kafka has refused the move of this partition. */
    public Optional<Class<? extends Throwable>> refusalOf(TopicPartition partition) {
        return Optional.ofNullable(refusedMoves.get(partition))
                .flatMap(error -> AdminErrors.problem(new Subject.Partition(partition), error)
                        .errorType());
    }

    public boolean isEmpty() {
        return !hasAccepted && !hasUnconfirmed;
    }

    /** Whether a write got no clear answer. A later poll may have shown its effect. */
    public boolean hasUnconfirmed() {
        return hasUnconfirmed;
    }

    private static boolean mayBeApplied(KafkaException error) {
        return AdminErrors.classify(error) == AdminErrors.Kind.OUTCOME_UNKNOWN
                || AdminErrors.isUnknownServerError(error);
    }
}
