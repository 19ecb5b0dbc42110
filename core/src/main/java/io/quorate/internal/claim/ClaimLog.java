// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.claim;

import io.quorate.cluster.Claim;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.client.Consumers;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.KafkaClients;
import io.quorate.internal.text.Text;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the claims of one scope in partition 0 of a compacted topic. A claim tells other tools that its holder works on some
 * nodes, has a role, or owns a journal. {@code Claims} uses this class for the cluster's claims topic, and a topic journal for the claims
 * of its owners. {@link Lease} writes and reads back through it at each grant and renewal.
 *
 * <p>It keeps the latest record of each key in memory, and keeps its consumer, so that a read fetches only what is new. An outdated view
 * could give a claim two holders. So each read checks that the log still has the last record read, and the consumer is replaced when the
 * leader changes. The package's description lists the hazards.
 *
 * <p>A claim's <i>token</i> is the offset of its first record. Of two rival claims, the one with the lower token wins.
 *
 * <p>Failures are {@code KafkaException}s. Thread-safe.
 */
public final class ClaimLog implements AutoCloseable {
    private static final String CLAIM_SUFFIX = "/0";
    /** Ends the key of a break mark, the record with which an operator revokes somebody else's claim. */
    private static final String BREAK_MARK_SUFFIX = "/1";

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static final Duration MAX_FETCH_WAIT = Duration.ofMillis(20);

    /** How many positions are kept for each key: more than a holder writes, with all retries, between two confirmed renewals. */
    private static final int MAX_POSITIONS_PER_KEY = 1000;

    private final Map<String, Object> settings;
    private final TopicPartition partition;
    private final String keyPrefix;
    private final Duration callTimeout;

    // Guarded by this.
    private final Map<String, ClaimRecord> recordsByKey = new HashMap<>();
    private @Nullable Consumer<String, String> consumer;
    private Uuid topicId = Uuid.ZERO_UUID;
    /** Where the records of each key were read, oldest first. A holder looks for its own writes here. */
    private final Map<String, Deque<Position>> positionsByKey = new HashMap<>();

    private @Nullable Position lastRead;
    private Node leader = Node.noNode();
    /** The bootstrap servers of the next consumer, used once. If empty, that consumer uses the configured ones. */
    private List<Node> nextBootstrap = List.of();

    /** The reads that have failed in a row. The count varies which bootstrap servers a new consumer tries. */
    private int failedReads;

    /** The brokers last known to be online, which are the bootstrap servers of new producers. */
    private volatile List<Node> onlineBrokers = List.of();

    private volatile boolean closed;

    /** Identifies a record. After a truncation, or in a new topic, the same offset has another timestamp. */
    record Position(long offset, long timestamp) {}

    /**
     * What a holder finds when it reads its own record back.
     *
     * @param liveClaims all claims that are live at the record's timestamp, by rising token
     * @param ownPositions where the records of the holder's claim were read
     * @param broken whether the holder's claim has a break mark
     */
    record ReadBack(List<ClaimRecord> liveClaims, List<Position> ownPositions, boolean broken) {}

    /** Does not connect yet. The scope is part of each key: empty in the claims topic, and the cluster id in a journal's topic. */
    public ClaimLog(Map<String, ?> settings, String topic, String scope, Duration callTimeout) {
        this.settings = new HashMap<>(settings);
        // The application's own timeouts could use up a claim's whole expiry on one frozen broker.
        this.settings.keySet().removeAll(Set.of("request.timeout.ms", "delivery.timeout.ms", "max.block.ms"));
        this.settings.remove("client.rack"); // a follower may lag, or be cut off
        this.partition = new TopicPartition(topic, 0);
        this.keyPrefix = "claim:" + scope + "/";
        this.callTimeout = callTimeout;
    }

    /**
     * Adapts to a fresh description of the topic, whose partition 0 must have a leader. Forgets what was read if the topic was recreated,
     * and directs the next read to the leader.
     */
    public synchronized void followTopicAndLeader(TopicDescription topic) {
        if (!topicId.equals(topic.topicId())) {
            topicId = topic.topicId();
            forgetRecords();
            closeConsumer();
        }
        TopicPartitionInfo info = topic.partitions().getFirst();
        preferBrokers(info.isr());
        switchToLeader(info.leader());
    }

    /** Makes these brokers, which are known to be online, the bootstrap servers of new producers and of the next consumer. */
    public synchronized void preferBrokers(Collection<Node> brokers) {
        onlineBrokers = List.copyOf(brokers);
        nextBootstrap = onlineBrokers;
    }

    /**
     * Reads the log to find a broker that responds, and prefers the in-sync replicas that the consumer then knows. A lease calls this after
     * a failed renewal, because the consumer leaves a frozen broker sooner than a producer does.
     */
    synchronized void refreshOnlineBrokers() {
        // A consumer that is still open would log in too.
        KafkaClients.requireNoLoginBackoff(settings);
        catchUp(0);
        preferBrokers(getOrCreateConsumer().partitionsFor(partition.topic(), callTimeout).stream()
                .flatMap(info -> Arrays.stream(info.inSyncReplicas()))
                .toList());
    }

    /**
     * Makes the leader the bootstrap server of the next consumer, and closes the current consumer if the leader has changed. A former
     * leader that is cut off from the controllers still answers, so the consumer would never leave it by itself.
     */
    private void switchToLeader(Node currentLeader) {
        if (!leader.isEmpty() && leader.id() != currentLeader.id()) {
            closeConsumer();
        }
        leader = currentLeader;
        nextBootstrap = List.of(currentLeader);
    }

    /** Reads the log to its end, and returns the claims that are neither broken nor expired by this machine's clock, oldest first. */
    public List<Claim> readLiveClaims() {
        return readClaimsLiveAt(Time.system().now());
    }

    /** Like {@link #readLiveClaims}, but for the given time. {@link Instant#MIN} gives every claim that is neither released nor broken. */
    public synchronized List<Claim> readClaimsLiveAt(Instant at) {
        catchUp(0);
        return liveRecordsAt(at).stream().map(ClaimRecord::claim).toList();
    }

    private List<ClaimRecord> liveRecordsAt(Instant at) {
        return recordsByKey.entrySet().stream()
                .filter(entry -> entry.getKey().endsWith(CLAIM_SUFFIX))
                .map(Map.Entry::getValue)
                .filter(found -> found.claim().expires().isAfter(at)
                        && !recordsByKey.containsKey(breakMarkKey(found.claim().id())))
                .sorted(Comparator.comparingLong(ClaimRecord::token))
                .toList();
    }

    /**
     * Reads the log at least up to the record that the producer has just written, turning first to the leader that the producer knows.
     * Expiry is judged by that record's timestamp, not by this machine's clock.
     */
    ReadBack readBack(Producer<String, String> producer, String id, Position written) {
        Optional<Node> producersLeader = awaitLeaderKnownTo(producer);
        synchronized (this) {
            producersLeader.ifPresent(this::switchToLeader);
            catchUp(written.offset() + 1);
            return new ReadBack(
                    liveRecordsAt(Instant.ofEpochMilli(written.timestamp())),
                    List.copyOf(positionsByKey.getOrDefault(claimKey(id), new ArrayDeque<>())),
                    recordsByKey.containsKey(breakMarkKey(id)));
        }
    }

    /** Returns the partition's leader according to the producer's metadata. Blocks until the producer has that metadata. */
    Optional<Node> awaitLeaderKnownTo(Producer<String, String> producer) {
        try {
            return producer.partitionsFor(partition.topic()).stream()
                    .filter(info -> info.partition() == 0)
                    .findFirst()
                    .map(PartitionInfo::leader);
        } catch (InterruptException _) {
            throw new OperationInterruptedException("a claim");
        }
    }

    private synchronized Optional<ClaimRecord> readUnbrokenRecord(String id) {
        return readClaimsLiveAt(Instant.MIN).stream()
                .filter(claim -> claim.id().equals(id))
                .findFirst()
                .map(claim -> recordsByKey.get(claimKey(id)));
    }

    /**
     * Revokes a claim by writing its break mark. The holder finds the mark at its next renewal. Returns false if the claim is unknown,
     * released or already broken. The caller judges whether it has expired.
     */
    public boolean breakClaim(String id) {
        Optional<ClaimRecord> found = readUnbrokenRecord(id);
        if (found.isPresent()) {
            Producer<String, String> producer = newProducer(callTimeout);
            try {
                var _ = sendAndWait(producer, breakMarkKey(id), found.get().toJson());
            } finally {
                producer.close(Duration.ZERO);
            }
        }
        return found.isPresent();
    }

    /**
     * Returns the expired records among those read so far, which dead holders and broken claims have left behind. Each record's key, which
     * may be that of a break mark, is mapped to its claim.
     */
    synchronized Map<String, Claim> claimsByKeyExpiredAt(Instant at) {
        return recordsByKey.entrySet().stream()
                .filter(entry -> !entry.getValue().claim().expires().isAfter(at))
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().claim()));
    }

    String claimKey(String id) {
        return keyPrefix + id + CLAIM_SUFFIX;
    }

    private String breakMarkKey(String id) {
        return keyPrefix + id + BREAK_MARK_SUFFIX;
    }

    /**
     * Creates a producer, which the caller must close. Its request timeout is at most a sixth of the expiry, so that it gives up on a
     * frozen leader early enough to try the new one before the claim expires.
     */
    Producer<String, String> newProducer(Duration expiry) {
        KafkaClients.requireNoLoginBackoff(settings);
        Duration requestTimeout = Collections.min(List.of(callTimeout, expiry.dividedBy(6)));
        Map<String, Object> config = ClientSettings.of(CompactedTopic.withBootstrapServers(onlineBrokers, settings))
                .forSingleRecordProducer(callTimeout, requestTimeout);
        // Readers cope with duplicates, and idempotence needs an ACL of its own before Kafka 2.8.
        config.put("enable.idempotence", false);
        return KafkaClients.createProducer("claims", config, new StringSerializer());
    }

    /** Appends a record, and waits for its acknowledgement. A null value is a tombstone, which removes the key. */
    RecordMetadata sendAndWait(Producer<String, String> producer, String key, @Nullable String value) {
        try {
            return KafkaClients.sendUnlessLoginFails(producer, new ProducerRecord<>(partition.topic(), 0, key, value));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException known ? known : new KafkaException(e.getCause());
        } catch (InterruptedException | InterruptException _) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException("a claim");
        }
    }

    /**
     * Reads the log to its end, which must be at {@code minEndOffset} or later; 0 accepts any end. After a transient failure, tries again
     * with a new consumer until the call timeout.
     */
    private void catchUp(long minEndOffset) {
        var _ = CompactedTopic.retryWithGrowingTimeout(callTimeout, timeout -> {
            try {
                boolean complete = false;
                while (!complete) {
                    complete = readToEnd(getOrCreateConsumer(), minEndOffset, timeout);
                }
                failedReads = 0;
                return complete;
            } catch (InterruptException _) {
                throw new OperationInterruptedException("claims");
            } catch (KafkaException e) {
                failedReads++;
                closeConsumer();
                throw e;
            }
        });
    }

    /**
     * Makes one pass from the last record read to the current end offset, and applies the new records. Returns false if another pass is
     * needed: the log was truncated or recreated, so that it must be read from the start, or the pass met a gap in the offsets.
     *
     * @param timeout the timeout of each call, and the longest wait for the next record
     */
    private boolean readToEnd(Consumer<String, String> reader, long minEndOffset, Duration timeout) {
        long endOffset = Objects.requireNonNull(
                reader.endOffsets(List.of(partition), timeout).get(partition));
        if (endOffset < minEndOffset) {
            // The broker lacks an acknowledged record, as a former leader does. The caller retries a timeout with a
            // new consumer.
            throw new TimeoutException(
                    "the broker that answers for " + partition + " lacks offset " + (minEndOffset - 1));
        }
        // The state in memory is valid only if the log still has the last record read, so the pass starts by reading
        // that record again. The variable is null once that check has passed, or if nothing was read yet.
        Position recordToVerify = lastRead;
        if (recordToVerify == null) {
            reader.seekToBeginning(List.of(partition));
        } else {
            reader.seek(partition, recordToVerify.offset());
        }
        boolean hasNoGap = true;
        long deadline = Time.system().nanos() + timeout.toNanos();
        try {
            long nextOffset = reader.position(partition, timeout);
            while (reader.position(partition, timeout) < endOffset) {
                if (Time.system().nanos() - deadline > 0) {
                    throw new TimeoutException(partition + " delivered no records for " + Text.duration(timeout));
                }
                for (ConsumerRecord<String, String> record : reader.poll(POLL_TIMEOUT)) {
                    Position position = new Position(record.offset(), record.timestamp());
                    if (recordToVerify == null) {
                        applyRecord(record, position);
                    } else if (!recordToVerify.equals(position)) {
                        // Another record came in place of the last one read, so the log has changed.
                        forgetRecords();
                        return false;
                    }
                    recordToVerify = null;
                    lastRead = position;
                    // At a gap, compaction may have removed a record in favour of a newer one beyond the end offset of
                    // this pass.
                    hasNoGap &= record.offset() == nextOffset;
                    nextOffset = record.offset() + 1;
                    deadline = Time.system().nanos() + timeout.toNanos();
                }
            }
        } catch (InvalidOffsetException e) {
            forgetRecords();
            throw new TimeoutException(partition + " was truncated while it was read", e);
        }
        // The pass never met the last record read, so the log has lost that record.
        if (recordToVerify != null) {
            forgetRecords();
        }
        return hasNoGap && recordToVerify == null;
    }

    /** Applies a record to the state in memory. A tombstone removes its key. Keys of other scopes, and those of a journal, are ignored. */
    private void applyRecord(ConsumerRecord<String, String> record, Position position) {
        String key = record.key();
        if (key == null || !key.startsWith(keyPrefix) || key.length() <= keyPrefix.length() + CLAIM_SUFFIX.length()) {
            return;
        }
        if (record.value() == null) {
            recordsByKey.remove(key);
            positionsByKey.remove(key);
            return;
        }
        // A claim's first record has no token, and gets its offset as the token. A late duplicate of that record keeps
        // the known token instead, or it would move its claim behind a rival.
        ClaimRecord known = recordsByKey.get(key);
        String id = key.substring(keyPrefix.length(), key.length() - CLAIM_SUFFIX.length());
        recordsByKey.put(key, ClaimRecord.parse(id, record, known == null ? record.offset() : known.token()));
        Deque<Position> keyPositions = positionsByKey.computeIfAbsent(key, _ -> new ArrayDeque<>());
        keyPositions.addLast(position);
        if (keyPositions.size() > MAX_POSITIONS_PER_KEY) {
            keyPositions.removeFirst();
        }
    }

    /** Returns the consumer, and creates one if there is none. */
    private Consumer<String, String> getOrCreateConsumer() {
        if (closed) {
            throw AdminErrors.errorForClosedConnection();
        }
        Consumer<String, String> reader = consumer;
        if (reader == null) {
            KafkaClients.requireNoLoginBackoff(settings);
            // Claims are never part of a transaction. They are read uncommitted, so that a journal's open transaction
            // in the same partition does not hold them back.
            Map<String, Object> config = ClientSettings.of(CompactedTopic.withBootstrapServers(nextBootstrap, settings))
                    .withBootstrapAfterFailures(failedReads)
                    .forConsumer(callTimeout.dividedBy(2), IsolationLevel.READ_UNCOMMITTED, MAX_FETCH_WAIT);
            nextBootstrap = List.of();
            reader = KafkaClients.createConsumer("claims", config, new StringDeserializer());
            reader.assign(List.of(partition));
            consumer = reader;
        }
        return reader;
    }

    private void forgetRecords() {
        recordsByKey.clear();
        positionsByKey.clear();
        lastRead = null;
    }

    private void closeConsumer() {
        Consumer<String, String> reader = consumer;
        consumer = null;
        if (reader != null) {
            Consumers.close(reader, Duration.ZERO);
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Closes the consumer. Leases on this log stop renewing their claims, which then expire. */
    @Override
    public synchronized void close() {
        closed = true;
        closeConsumer();
    }
}
