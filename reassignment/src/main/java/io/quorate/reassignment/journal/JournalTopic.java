// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import io.quorate.error.JournalException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ClusterPin;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.claim.ClaimLog;
import io.quorate.internal.claim.CompactedTopic;
import io.quorate.internal.client.Consumers;
import io.quorate.internal.connection.ClientContext;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.Diagnoses;
import io.quorate.internal.connection.KafkaClients;
import io.quorate.internal.gap.FailedLogins;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.reassignment.durability.DurabilityPolicy;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Creates and reads the compacted topic that holds a {@link TopicJournal}, and makes the clients for it. Refuses a topic whose cleanup
 * policy would delete records.
 */
final class JournalTopic {

    private static final Duration FETCH_WAIT = Duration.ofMillis(500);
    private static final Duration PAUSE = Duration.ofMillis(100);

    /**
     * The open transaction of a dead writer blocks readers for transaction.timeout.ms, and brokers check for expired transactions every 10
     * s.
     */
    private static final Duration OPEN_TRANSACTION = Duration.ofSeconds(75);

    private final Map<String, Object> clientConfig;
    private final String topic;
    private final Duration callTimeout;
    private final Time time;

    /**
     * The brokers that the latest Admin client listed. Consumers and producers bootstrap from these, because a configured bootstrap server
     * may be frozen.
     */
    private volatile List<Node> online = List.of();

    /** The cluster that the latest Admin client reached. It need not be the one whose partitions are reassigned. */
    private volatile String hostingClusterId = "";

    /** A record, and the transactional id with which it was written. */
    record Entry(JournalRecord record, JournalProducer.Id writer) {}

    JournalTopic(Map<String, Object> clientConfig, String topic, Duration callTimeout, Time time) {
        this.clientConfig = Diagnoses.attachTo(clientConfig);
        this.topic = topic;
        this.callTimeout = callTimeout;
        this.time = time;
    }

    TopicPartition partition() {
        return new TopicPartition(topic, 0);
    }

    Duration callTimeout() {
        return callTimeout;
    }

    /** Keeps the journal's clients on the cluster in which {@link #ensureCompactedTopic} has found the topic. */
    ClusterPin pinToHostingCluster() {
        return ClientContext.of(clientConfig).pin(hostingClusterId);
    }

    ClaimLog owners(String clusterId) {
        ClaimLog log = new ClaimLog(clientConfig, topic, clusterId, callTimeout);
        log.preferBrokers(online);
        return log;
    }

    /** Creates the topic if it does not exist, and refuses one whose cleanup policy would delete records. */
    void ensureCompactedTopic() {
        String policy = withAdmin(calls -> new CompactedTopic(calls, topic, time).ensureExists());
        if (!policy.equals(CompactedTopic.COMPACT)) {
            throw new JournalException(
                    "Cannot use topic " + topic + " as a journal: its cleanup.policy is " + policy
                            + ", so its records"
                            + " would eventually be deleted. Set cleanup.policy=compact, or choose another topic.",
                    null);
        }
    }

    /** See {@link TopicJournal#createTopicsFor}. */
    void createTopicsFor(String clusterId, DurabilityPolicy policy) {
        var _ = withAdmin(calls -> {
            var cluster = calls.cluster().describe().get();
            if (clusterId.equals(cluster.clusterId())) {
                var topics = new DurableTopics(
                        calls, policy, cluster.nodes().stream().map(Node::id).toList());
                if (policy.covers(topic) && !exists(calls, topic)) {
                    topics.createJournal(new CompactedTopic(calls, topic, time));
                }
                if (policy.covers(DurableTopics.TRANSACTION_STATE) && !exists(calls, DurableTopics.TRANSACTION_STATE)) {
                    topics.createTransactionState();
                }
            }
            return cluster;
        });
    }

    /**
     * Reads a cluster's committed records, in order, up to the offset {@code end}. Callers pass the end of the log, not the last stable
     * offset, which can lag behind an acknowledged commit: the commit marker is written a moment later, and any open transaction, even for
     * another cluster, holds that offset back.
     */
    SequencedMap<JournalKey, Entry> read(String clusterId, long end) {
        Duration limit = callTimeout.plus(OPEN_TRANSACTION);
        try {
            return end == 0
                    ? new LinkedHashMap<>()
                    : CompactedTopic.retryWithGrowingTimeout(limit, patience -> read(clusterId, end, patience));
        } catch (KafkaException e) {
            throw !AdminErrors.isTransient(e)
                    ? unreachable(e)
                    : new JournalException(
                            "Could not read the journal in topic " + topic + ": end offset " + end
                                    + " was not reached within "
                                    + Text.duration(limit)
                                    + ". Check that the partition has a leader and no open transaction (Quorate.transactions()).",
                            e);
        }
    }

    private SequencedMap<JournalKey, Entry> read(String clusterId, long end, Duration patience) {
        Consumer<String, String> consumer = consumer();
        try {
            consumer.assign(List.of(partition()));
            consumer.seekToBeginning(List.of(partition()));
            SequencedMap<JournalKey, Entry> live = new LinkedHashMap<>();
            long reached = -1;
            long deadline = 0;
            while (reached < end) {
                for (ConsumerRecord<String, String> found : consumer.poll(PAUSE)) {
                    if (found.offset() < end) {
                        applyRecord(clusterId, found, live);
                    }
                }
                // The deadline restarts whenever the position advances, so only a read without progress times out.
                long position = consumer.position(partition(), patience);
                if (position > reached) {
                    reached = position;
                    deadline = time.nanos() + patience.toNanos();
                } else if (time.nanos() - deadline > 0) {
                    throw new TimeoutException("no records arrived after offset " + reached);
                }
            }
            return live;
        } finally {
            Consumers.close(consumer, Duration.ZERO);
        }
    }

    /** The end of the log, or 0 without a topic. A former leader that is cut off from the cluster may report an outdated one. */
    long endOffset() {
        return withAdmin(calls -> exists(calls, topic) ? endOffset(calls) : 0);
    }

    private long endOffset(AdminCalls calls) {
        // A broker may not know the new topic or its new leader yet.
        Supplier<Reply<Long>> read = () -> calls.leaders(List.of())
                .listOffsets(OffsetQuery.END, List.of(partition()))
                .only();
        Predicate<KafkaException> isRetriable =
                error -> AdminErrors.isTransient(error) || AdminErrors.classify(error) == AdminErrors.Kind.NOT_FOUND;
        return Poller.every(PAUSE, time)
                .timeout(callTimeout)
                .until(
                        "the end of topic " + topic,
                        read,
                        reply -> reply.error().filter(isRetriable).isEmpty())
                .last()
                .get();
    }

    /** From the metadata, because a read of configs holds a request handler while ZooKeeper is down. */
    private static boolean exists(AdminCalls calls, String topic) {
        Reply<Boolean> found =
                calls.topics().describe(List.of(topic), _ -> true).only();
        return !found.error().map(AdminErrors::classify).equals(Optional.of(AdminErrors.Kind.NOT_FOUND)) && found.get();
    }

    /** Applies a record of this cluster to the live entries. A tombstone removes its key at once, without waiting for compaction. */
    private void applyRecord(String clusterId, ConsumerRecord<String, String> found, Map<JournalKey, Entry> live) {
        JournalKey key = JournalKey.parse(found.key());
        if (!key.clusterId().equals(clusterId)) {
            return;
        }
        if (found.value() == null) {
            live.remove(key);
        } else {
            JournalRecord record = JournalJson.read(found.value(), "offset " + found.offset() + " of " + topic);
            boolean hasSharedId = found.headers().lastHeader(JournalProducer.OWN_ID_HEADER) == null;
            live.put(key, new Entry(record, hasSharedId ? JournalProducer.Id.SHARED : JournalProducer.Id.OF_TOPIC));
        }
    }

    private <T> T withAdmin(Function<AdminCalls, T> work) {
        AtomicInteger attempts = new AtomicInteger();
        try {
            return CompactedTopic.retryWithGrowingTimeout(callTimeout, patience -> {
                Admin admin = admin(attempts.getAndIncrement());
                try {
                    var cluster = new AdminCalls(admin, patience)
                            .withoutRetries()
                            .cluster()
                            .describe()
                            .get();
                    online = List.copyOf(cluster.nodes());
                    hostingClusterId = cluster.clusterId();
                    return work.apply(new AdminCalls(admin, callTimeout));
                } finally {
                    admin.close(Duration.ZERO);
                }
            });
        } catch (KafkaException e) {
            throw unreachable(e);
        }
    }

    /** Creates an Admin client from the configured bootstrap servers, because the brokers that were online at the last call may be gone. */
    private Admin admin(int failures) {
        return ClientSettings.of(clientConfig)
                .withBootstrapAfterFailures(failures)
                .createAdmin("journal", callTimeout);
    }

    private Consumer<String, String> consumer() {
        Map<String, Object> config = ClientSettings.of(CompactedTopic.withBootstrapServers(online, clientConfig))
                .forConsumer(callTimeout, IsolationLevel.READ_COMMITTED, FETCH_WAIT);
        config.remove("client.rack"); // a follower may lag, or be cut off
        config.put("auto.offset.reset", "earliest");
        config.putIfAbsent("default.api.timeout.ms", String.valueOf(callTimeout.toMillis()));
        return KafkaClients.createConsumer("journal", config, new StringDeserializer());
    }

    Producer<String, String> producer(String transactionalId) {
        // The producer lives as long as the run. A single bootstrap address is kept, because it is often a load
        // balancer, which outlives the addresses of the brokers.
        boolean several =
                String.valueOf(clientConfig.get(ClientSettings.BOOTSTRAP)).contains(",");
        Map<String, Object> config = ClientSettings.of(
                        CompactedTopic.withBootstrapServers(several ? online : List.of(), clientConfig))
                .forSingleRecordProducer(callTimeout, callTimeout.dividedBy(4));
        config.put("compression.type", "gzip");
        return KafkaClients.createTransactionalProducer("journal", config, new StringSerializer(), transactionalId);
    }

    JournalException unreachable(KafkaException e) {
        if (AdminErrors.isMissingAcl(e)) {
            // The errors of the producer and the consumer do not name the ACL.
            return new JournalException(
                    "Access to the journal was denied: " + AdminErrors.reason(e)
                            + ". It needs READ, WRITE and DESCRIBE_CONFIGS on topic " + topic
                            + " (and CREATE if it does not exist), and WRITE on transactional ids with the prefix quorate-reassignment-.",
                    e);
        }
        return new JournalException(
                "Could not reach the journal in topic " + topic + ": "
                        + AdminErrors.reason(ClientContext.of(clientConfig).explain(e))
                        + ". No step runs unless it is recorded there; "
                        + (AdminErrors.isFailedLogin(e)
                                ? FailedLogins.REMEDY_CLAUSE
                                : "try again when the topic has a leader and enough in-sync replicas")
                        + ".",
                e);
    }
}
