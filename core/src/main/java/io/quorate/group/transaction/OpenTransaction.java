// SPDX-License-Identifier: Apache-2.0
package io.quorate.group.transaction;

import io.quorate.internal.text.Text;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * A transaction that is open in a partition. Consumers with {@code isolation.level=read_committed} cannot read past the start of the
 * transaction until the transaction ends.
 *
 * @param partition the partition
 * @param writer the producer that started the transaction
 * @param standing the state of the transaction according to its coordinator
 * @param firstOffset the offset of its first record in the partition
 * @param since the start time of the transaction. If the coordinator does not know the transaction, this is the time of the transaction's
 *     last write to the partition
 * @param waitingGroups the groups whose committed offset is at or before {@code firstOffset}. The transaction blocks only groups that use
 *     {@code read_committed}. However, a group is listed regardless of its isolation level, because brokers do not know that level
 */
public record OpenTransaction(
        TopicPartition partition,
        Writer writer,
        Standing standing,
        long firstOffset,
        Instant since,
        Set<String> waitingGroups) {
    /**
     * A producer, as recorded in the producer state of a partition.
     *
     * @param producerId the producer id
     * @param epoch the producer epoch
     * @param coordinatorEpoch the epoch of the coordinator that last wrote a transaction marker for this producer; 0 if there was none
     * @param transactionalId its {@code transactional.id}; empty if no coordinator knows the producer
     */
    public record Writer(long producerId, int epoch, int coordinatorEpoch, Optional<String> transactionalId) {}

    /** The state of a transaction according to its coordinator. */
    public enum Standing {
        /**
         * The coordinator also considers the transaction open. If the producer does not end the transaction, the coordinator aborts it
         * after {@code transaction.timeout.ms}.
         */
        ONGOING,
        /** The transaction is open in the partition but not on the coordinator, so it will never complete. */
        HANGING,
        /** The state is unknown, because a coordinator did not respond or ACLs may hide some transactional ids from the principal. */
        UNKNOWN
    }

    /** Copies the groups. */
    public OpenTransaction {
        waitingGroups = Set.copyOf(waitingGroups);
    }

    /**
     * Returns a human-readable description.
     *
     * @param now the current time, used to compute the age
     * @return for example {@code orders-3 from offset 17: HANGING for 42 min, producer 4001 epoch 2, blocked groups: [billing]}
     */
    public String describe(Instant now) {
        return partition + " from offset " + firstOffset + ": " + standing + " for "
                + (since.isAfter(now) ? "an unknown time" : Text.duration(Duration.between(since, now))) + ", producer "
                + writer.producerId()
                + " epoch "
                + writer.epoch()
                + writer.transactionalId()
                        .map(id -> " (" + Text.printable(id) + ")")
                        .orElse("")
                + (waitingGroups.isEmpty()
                        ? ", no group is blocked"
                        : ", blocked groups: " + Text.printable(new TreeSet<>(waitingGroups).toString()));
    }
}
