// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.error.JournalException;
import io.quorate.error.JournalInUseException;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.ClusterPin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.jspecify.annotations.Nullable;

/**
 * An open session of a {@link TopicJournal}, for one plan. Every write is a transaction, so opening a session fences the previous owner.
 */
final class TopicSession implements JournalSession {
    /** The limit for one transaction, which must end before its timeout. */
    private static final int MOST_TOMBSTONES = 5_000;

    private final JournalTopic topic;
    private final JournalOwner owner;
    private final JournalProducer producer;
    private final ClusterPin pin;
    private final String clusterId;
    private final String planId;

    /** Nobody else can write while this session can, so the topic is read only once. */
    private final List<JournalRecord> written = new ArrayList<>();

    /** The number in the key of the next record. */
    private long next;

    /** The lapse count of the lease when a transaction last checked the ownership; see {@link #requireNoKnownTakeover}. */
    private long checkedLapses;

    private boolean fenced;

    /** Whether {@link #written} may differ from the topic, after a failed write or {@link #forget}. Writes are then refused. */
    private boolean broken;

    private TopicSession(
            JournalTopic topic, JournalOwner owner, JournalProducer producer, ClusterPin pin, JournalKey first) {
        this.pin = pin;
        this.owner = owner;
        this.topic = topic;
        this.producer = producer;
        this.clusterId = first.clusterId();
        this.planId = first.planId();
    }

    static TopicSession open(JournalTopic topic, String clusterId, String planId, Duration lease) {
        if (clusterId.contains("/") || planId.contains("/")) {
            throw new IllegalArgumentException(
                    "Cluster ids and plan ids must not contain a slash: " + clusterId + ", " + planId);
        }
        JournalProducer producer = new JournalProducer(topic, clusterId);
        ClusterPin pin = topic.pinToHostingCluster();
        JournalOwner owner = null;
        try {
            owner = JournalOwner.acquire(topic.owners(clusterId), clusterId, planId, lease);
            TopicSession session = new TopicSession(topic, owner, producer, pin, new JournalKey(clusterId, planId, 0));
            producer.takeOver(owner).forEach((key, entry) -> {
                if (key.planId().equals(planId)) {
                    session.written.add(entry.record());
                    // Continue above the highest number, not at the count: there may be gaps, and reusing a key would
                    // replace that record.
                    session.next = Math.max(session.next, key.number() + 1);
                }
            });
            return session;
        } catch (RuntimeException e) {
            release(producer, owner, pin, Duration.ZERO);
            throw e instanceof KafkaException refused ? failure(topic, refused) : e;
        }
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public String planId() {
        return planId;
    }

    @Override
    public void replay(Consumer<JournalRecord> reader) {
        if (!broken) {
            List.copyOf(written).forEach(reader);
            return;
        }
        topic.read(clusterId, topic.endOffset()).forEach((key, entry) -> {
            if (key.planId().equals(planId)) {
                reader.accept(entry.record());
            }
        });
    }

    /** Deletes the plan with tombstones, oldest record first, so that a partly deleted plan still reads as settled. */
    @Override
    public void forget() {
        for (long from = 0; from < next; from += MOST_TOMBSTONES) {
            List<ProducerRecord<String, String>> tombstones = new ArrayList<>();
            for (long number = from; number < Math.min(next, from + MOST_TOMBSTONES); number++) {
                tombstones.add(record(number, null));
            }
            send(tombstones);
        }
        broken = true;
    }

    @Override
    public void append(List<? extends JournalRecord> records) {
        List<ProducerRecord<String, String>> all = new ArrayList<>();
        for (JournalRecord record : records) {
            all.add(record(next + all.size(), JournalJson.write(record)));
        }
        send(all);
        next += all.size();
        written.addAll(records);
    }

    /** While the lease is lapsed, another process can take over at any moment, so no earlier check counts. */
    @Override
    public void requireOwnership() {
        if (owner.lease().isLapsed()) {
            requireUnfenced();
        } else {
            requireNoKnownTakeover();
        }
    }

    /** After a lapse of the lease, only a transaction can show that nobody has taken over. */
    @Override
    public void requireNoKnownTakeover() {
        long lapses = owner.lease().lapseCount();
        if (fenced || lapses != checkedLapses) {
            requireUnfenced();
            checkedLapses = lapses;
        }
    }

    /** A tombstone for the next unused key changes nothing, but fails if this producer has been fenced. */
    private void requireUnfenced() {
        send(List.of(record(next, null)));
    }

    private ProducerRecord<String, String> record(long number, @Nullable String value) {
        String key = new JournalKey(clusterId, planId, number).toString();
        return new ProducerRecord<>(topic.partition().topic(), topic.partition().partition(), key, value);
    }

    private void send(List<ProducerRecord<String, String>> records) {
        if (fenced) {
            throw ownershipLost(null);
        }
        if (broken) {
            throw new JournalException(
                    "Could not write to the journal in " + topic.partition()
                            + ": an earlier write failed, so its contents are unknown. Reopen it.",
                    null);
        }
        // Whatever goes wrong below, this producer is not used again.
        broken = true;
        try {
            producer.commit(records);
            broken = false;
        } catch (KafkaException e) {
            fenced = isFenced(e);
            throw fenced ? ownershipLost(e) : failure(topic, e);
        }
    }

    private JournalInUseException ownershipLost(@Nullable KafkaException cause) {
        return new JournalInUseException(
                "Could not write to the journal of cluster " + clusterId + " for plan " + planId
                        + ": another process has taken it over or has used its transactional id, or this"
                        + " process stalled for longer than transaction.timeout.ms during a write. This run must stop without"
                        + " further changes; only a process that uses topic "
                        + topic.partition().topic() + " can resume it.",
                cause);
    }

    private static boolean isFenced(@Nullable Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof ProducerFencedException || cause instanceof InvalidProducerEpochException) {
                return true;
            }
        }
        return false;
    }

    private static RuntimeException failure(JournalTopic topic, KafkaException e) {
        // After an interrupt, the client has set the flag again.
        return e instanceof InterruptException
                ? new OperationInterruptedException("the journal")
                : topic.unreachable(e);
    }

    @Override
    public void close() {
        release(producer, owner, pin, topic.callTimeout());
    }

    /**
     * Closes the producer and then the lease, which would otherwise renew itself until the JVM ends. The interrupt flag is set aside
     * meanwhile, so that an interrupted thread still waits for the lease to be released.
     */
    private static void release(
            JournalProducer producer, @Nullable JournalOwner owner, ClusterPin pin, Duration timeout) {
        boolean interrupted = Thread.interrupted();
        try (pin;
                owner) {
            producer.close(interrupted ? Duration.ZERO : timeout);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
