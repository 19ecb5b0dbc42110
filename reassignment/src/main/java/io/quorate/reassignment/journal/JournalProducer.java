// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.internal.admin.AdminErrors;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transactional producer of a {@link TopicSession}. It chooses the {@code transactional.id}, and fences the earlier owner.
 *
 * <p>An owner may use one id for all journals of a cluster, the <em>shared id</em>. The default topic keeps it. Any other topic has an
 * id of its own, and a header marks the records that are written with it, as a role marks the lease of its owner. That tells the next owner
 * which id to fence: fencing the shared id without need would end a run in the default topic.
 */
final class JournalProducer {
    /** Only its presence counts. */
    static final String OWN_ID_HEADER = "quorate.transactional-id-of-topic";

    /** A stored format. A lease without this role may be that of an owner with the shared id. */
    private static final String OWN_ID_ROLE = "owner with the transactional id of its topic";

    private static final Logger LOGGER = LoggerFactory.getLogger(JournalProducer.class);

    private final JournalTopic topic;
    private final String clusterId;
    private Id id;
    private Producer<String, String> producer;

    /** Which of the two transactional ids a writer uses. */
    enum Id {
        SHARED,
        OF_TOPIC
    }

    JournalProducer(JournalTopic topic, String clusterId) {
        this.topic = topic;
        this.clusterId = clusterId;
        this.id = preferredId();
        this.producer = newProducer(id);
    }

    private Id preferredId() {
        return topic.partition().topic().equals(TopicJournal.DEFAULT_TOPIC) ? Id.SHARED : Id.OF_TOPIC;
    }

    private Producer<String, String> newProducer(Id which) {
        String shared = "quorate-reassignment-" + clusterId;
        return topic.producer(
                which == Id.SHARED ? shared : shared + "/" + topic.partition().topic());
    }

    /** Fences the earlier owner, ends its open transaction, and returns the cluster's records as it has left them. */
    SequencedMap<JournalKey, JournalTopic.Entry> takeOver(JournalOwner owner) {
        initTransactions();
        if (id == Id.OF_TOPIC) {
            owner.lease().announceRole(OWN_ID_ROLE);
        }
        var records = readToEnd(owner);
        Id earlier;
        if (records.isEmpty()) {
            // An owner that has not released its lease may be about to write its first record.
            boolean mayUseSharedId = owner.lease().expiredPredecessors().stream()
                    .anyMatch(claim -> !claim.role().equals(Optional.of(OWN_ID_ROLE)));
            earlier = mayUseSharedId ? Id.SHARED : id;
        } else {
            earlier = records.lastEntry().getValue().writer();
        }
        if (earlier == id) {
            return records;
        }
        Producer<String, String> fencing = newProducer(earlier);
        try {
            fencing.initTransactions();
        } finally {
            fencing.close(Duration.ZERO);
        }
        // That owner could write until now.
        return readToEnd(owner);
    }

    private void initTransactions() {
        try {
            producer.initTransactions();
        } catch (KafkaException e) {
            if (id == Id.SHARED || !AdminErrors.isMissingAcl(e)) {
                throw e;
            }
            // An ACL for exactly the shared id must stay enough.
            LOGGER.warn(
                    "The journal in topic {} shares its transactional id with the journals in other topics, so they can fence each"
                            + " other. To prevent that, allow WRITE on transactional ids with the prefix quorate-reassignment-.",
                    topic.partition().topic());
            producer.close(Duration.ZERO);
            id = Id.SHARED;
            producer = newProducer(id);
            producer.initTransactions();
        }
    }

    /** Only a write finds the true end: a former leader that is cut off still answers reads. */
    private SequencedMap<JournalKey, JournalTopic.Entry> readToEnd(JournalOwner owner) {
        return topic.read(clusterId, owner.lease().appendBarrier() + 1);
    }

    /** Writes the records in one transaction. */
    void commit(List<ProducerRecord<String, String>> records) {
        producer.beginTransaction();
        for (ProducerRecord<String, String> record : records) {
            if (id == Id.OF_TOPIC) {
                record.headers().add(OWN_ID_HEADER, new byte[0]);
            }
            // The commit waits for it, and throws what went wrong.
            var _ = producer.send(record);
        }
        producer.commitTransaction();
    }

    void close(Duration timeout) {
        producer.close(timeout);
    }
}
