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
 * A transaction that is open in a partition. Consumers with {@code isolation.level=read_committed} get nothing after its first record
 * until it ends.
 *
 * @param partition where it is open
 * @param writer who began it
 * @param standing what its coordinator knows of it
 * @param firstOffset its first record in the partition
 * @param since when it began, or when it last wrote there if its coordinator does not know it
 * @param waitingGroups groups that have committed nothing beyond its first record: they wait for it, or will when they get there, if
 *     they read committed records; the brokers do not know which do
 */
public record OpenTransaction(
        TopicPartition partition,
        Writer writer,
        Standing standing,
        long firstOffset,
        Instant since,
        Set<String> waitingGroups) {
    /**
     * A producer as a partition knows it.
     *
     * @param producerId its id
     * @param epoch its epoch
     * @param coordinatorEpoch the epoch of the coordinator that last wrote a marker for it; 0 if there was none
     * @param transactionalId its {@code transactional.id}; empty if no coordinator knows the producer
     */
    public record Writer(long producerId, int epoch, int coordinatorEpoch, Optional<String> transactionalId) {}

    /** What the coordinator of a transaction knows of it. */
    public enum Standing {
        /** It is open there, too: the producer may end it, or the coordinator does after {@code transaction.timeout.ms}. */
        ONGOING,
        /** It is not open there, so nobody will ever end it: it hangs. */
        HANGING,
        /** Not every coordinator answered, or the principal may not describe every transactional id. */
        UNKNOWN
    }

    /** Copies the groups. */
    public OpenTransaction {
        waitingGroups = Set.copyOf(waitingGroups);
    }

    /**
     * Returns it for people.
     *
     * @param now the time to count from
     * @return for example {@code orders-3 from offset 17: HANGING for 42 min, producer 4001 epoch 2, groups that wait: [billing]}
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
