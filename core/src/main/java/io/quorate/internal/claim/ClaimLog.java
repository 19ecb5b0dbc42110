// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.claim;

import io.quorate.cluster.Claim;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.Consumers;
import io.quorate.internal.admin.ClientSettings;
import io.quorate.internal.admin.KafkaClients;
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
 * The claims of one scope in partition 0 of a topic. It keeps its consumer, and reads only what is new. Failures are {@code
 * KafkaException}s. Thread-safe.
 */
public final class ClaimLog implements AutoCloseable {
    private static final String CLAIM = "/0";
    private static final String BROKEN = "/1";
    private static final Duration POLL = Duration.ofMillis(100);

    /** For each key: more than a holder writes, with all retries, between two renewals that count. */
    private static final int MOST_POSITIONS = 1000;

    private final Map<String, ?> settings;
    private final TopicPartition partition;
    private final String prefix;
    private final Duration callTimeout;

    // Guarded by this.
    private final Map<String, ClaimRecord> records = new HashMap<>();
    private @Nullable Consumer<String, String> consumer;
    private Uuid topicId = Uuid.ZERO_UUID;
    private final Map<String, Deque<Position>> positions = new HashMap<>();
    private @Nullable Position lastRead;
    private Node leader = Node.noNode();
    private List<Node> nextBootstrap = List.of();

    private int failedReads;

    private volatile List<Node> online = List.of();
    private volatile boolean closed;

    /** Identifies a record. After a truncation, or in a new topic, the same offset has another timestamp. */
    record Position(long offset, long timestamp) {}

    /** What a holder finds when it has read its own record: the live claims, and where the records of its own claim are. */
    record View(List<ClaimRecord> live, List<Position> own, boolean broken) {}

    public ClaimLog(Map<String, ?> settings, String topic, String scope, Duration callTimeout) {
        this.settings = new HashMap<>(settings);
        // A stated timeout could use up the whole expiry on one frozen broker.
        this.settings.keySet().removeAll(Set.of("request.timeout.ms", "delivery.timeout.ms", "max.block.ms"));
        this.settings.remove("client.rack"); // a follower may lag, or be cut off
        this.partition = new TopicPartition(topic, 0);
        this.prefix = "claim:" + scope + "/";
        this.callTimeout = callTimeout;
    }

    /** Forgets what was read if the topic was recreated, and turns to its leader, which it must have. */
    public synchronized void follow(TopicDescription topic) {
        if (!topicId.equals(topic.topicId())) {
            topicId = topic.topicId();
            forget();
            disconnect();
        }
        TopicPartitionInfo info = topic.partitions().get(0);
        prefer(info.isr());
        turnTo(info.leader());
    }

    /** New clients first try these brokers, which are known to be online. */
    public synchronized void prefer(Collection<Node> brokers) {
        online = List.copyOf(brokers);
        nextBootstrap = online;
    }

    /** Finds brokers that respond. The reader leaves a frozen one sooner than a producer does. */
    synchronized void findBrokers() {
        catchUp(0);
        prefer(consumer().partitionsFor(partition.topic(), callTimeout).stream()
                .flatMap(info -> Arrays.stream(info.inSyncReplicas()))
                .toList());
    }

    /** A former leader that is cut off from the controllers still answers, so the consumer would never leave it. */
    private void turnTo(Node current) {
        if (!leader.isEmpty() && leader.id() != current.id()) {
            disconnect();
        }
        leader = current;
        nextBootstrap = List.of(current);
    }

    /** The claims that are neither broken nor expired by this machine's clock, oldest first. */
    public synchronized List<Claim> claims() {
        catchUp(0);
        return live(Time.system().now()).stream().map(ClaimRecord::claim).toList();
    }

    private List<ClaimRecord> live(Instant at) {
        return records.entrySet().stream()
                .filter(entry -> entry.getKey().endsWith(CLAIM))
                .map(Map.Entry::getValue)
                .filter(found -> found.claim().expires().isAfter(at)
                        && !records.containsKey(mark(found.claim().id())))
                .sorted(Comparator.comparingLong(ClaimRecord::token))
                .toList();
    }

    /** Reads at least up to a record that the producer has written, and judges expiry by its timestamp. */
    View readBack(Producer<String, String> producer, String id, Position written) {
        Optional<Node> writtenTo = leaderKnownTo(producer);
        synchronized (this) {
            writtenTo.ifPresent(this::turnTo);
            catchUp(written.offset() + 1);
            return new View(
                    live(Instant.ofEpochMilli(written.timestamp())),
                    List.copyOf(positions.getOrDefault(key(id), new ArrayDeque<>())),
                    records.containsKey(mark(id)));
        }
    }

    /** Waits until the producer has metadata. */
    Optional<Node> leaderKnownTo(Producer<String, String> producer) {
        try {
            return producer.partitionsFor(partition.topic()).stream()
                    .filter(info -> info.partition() == 0)
                    .findFirst()
                    .map(PartitionInfo::leader);
        } catch (InterruptException e) {
            throw new OperationInterruptedException("a claim");
        }
    }

    private synchronized Optional<ClaimRecord> find(String id) {
        return claims().stream().filter(one -> one.id().equals(id)).findFirst().map(one -> records.get(key(id)));
    }

    /** Returns false if there is no such live claim. */
    public boolean breakClaim(String id) {
        Optional<ClaimRecord> found = find(id);
        if (found.isPresent()) {
            Producer<String, String> producer = producer(callTimeout);
            try {
                var unused = send(producer, mark(id), found.get().write());
            } finally {
                producer.close(Duration.ZERO);
            }
        }
        return found.isPresent();
    }

    /** The keys that dead holders and broken claims have left. */
    synchronized List<String> expired(Instant at) {
        return records.entrySet().stream()
                .filter(entry -> !entry.getValue().claim().expires().isAfter(at))
                .map(Map.Entry::getKey)
                .toList();
    }

    String key(String id) {
        return prefix + id + CLAIM;
    }

    private String mark(String id) {
        return prefix + id + BROKEN;
    }

    /** A request to a frozen leader is given up early enough to try the new one before the claim expires. */
    Producer<String, String> producer(Duration expiry) {
        Duration request = Collections.min(List.of(callTimeout, expiry.dividedBy(6)));
        Map<String, Object> config =
                ClientSettings.of(CompactedTopic.via(online, settings)).forProducerWithin(callTimeout, request);
        // Readers cope with duplicates, and idempotence needs an ACL of its own before Kafka 2.8.
        config.put("enable.idempotence", false);
        return KafkaClients.producer("claims", config, new StringSerializer());
    }

    RecordMetadata send(Producer<String, String> producer, String key, @Nullable String value) {
        try {
            return producer.send(new ProducerRecord<>(partition.topic(), 0, key, value))
                    .get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException known ? known : new KafkaException(e.getCause());
        } catch (InterruptedException | InterruptException e) {
            Thread.currentThread().interrupt();
            throw new OperationInterruptedException("a claim");
        }
    }

    private void catchUp(long atLeast) {
        var unused = CompactedTopic.withGrowingPatience(callTimeout, patience -> {
            try {
                boolean complete = false;
                while (!complete) {
                    complete = readToEnd(consumer(), atLeast, patience);
                }
                failedReads = 0;
                return complete;
            } catch (InterruptException e) {
                throw new OperationInterruptedException("claims");
            } catch (KafkaException e) {
                failedReads++;
                disconnect();
                throw e;
            }
        });
    }

    /** False if another pass is needed: the log has changed, or compaction may have replaced a record by one beyond the end. */
    private boolean readToEnd(Consumer<String, String> reader, long atLeast, Duration patience) {
        long end = Objects.requireNonNull(
                reader.endOffsets(List.of(partition), patience).get(partition));
        if (end < atLeast) {
            throw new TimeoutException("the broker that answers for " + partition + " lacks offset " + (atLeast - 1));
        }
        // What is remembered holds only if the last record is still in its place.
        Position expected = lastRead;
        if (expected == null) {
            reader.seekToBeginning(List.of(partition));
        } else {
            reader.seek(partition, expected.offset());
        }
        boolean complete = true;
        long deadline = Time.system().nanos() + patience.toNanos();
        try {
            long next = reader.position(partition, patience);
            while (reader.position(partition, patience) < end) {
                if (Time.system().nanos() - deadline > 0) {
                    throw new TimeoutException(partition + " delivered no records for " + Text.duration(patience));
                }
                for (ConsumerRecord<String, String> record : reader.poll(POLL)) {
                    Position position = new Position(record.offset(), record.timestamp());
                    if (expected == null) {
                        take(record, position);
                    } else if (!expected.equals(position)) {
                        forget();
                        return false;
                    }
                    expected = null;
                    lastRead = position;
                    complete &= record.offset() == next;
                    next = record.offset() + 1;
                    deadline = Time.system().nanos() + patience.toNanos();
                }
            }
        } catch (InvalidOffsetException e) {
            forget();
            throw new TimeoutException(partition + " was truncated while it was read", e);
        }
        if (expected != null) {
            forget();
        }
        return complete && expected == null;
    }

    private void take(ConsumerRecord<String, String> record, Position position) {
        String key = record.key();
        if (key == null || !key.startsWith(prefix) || key.length() <= prefix.length() + CLAIM.length()) {
            return;
        }
        if (record.value() == null) {
            records.remove(key);
            positions.remove(key);
            return;
        }
        // A late duplicate of a first record must not move its claim behind a rival.
        ClaimRecord known = records.get(key);
        String id = key.substring(prefix.length(), key.length() - CLAIM.length());
        records.put(key, ClaimRecord.read(id, record, known == null ? record.offset() : known.token()));
        Deque<Position> all = positions.computeIfAbsent(key, any -> new ArrayDeque<>());
        all.addLast(position);
        if (all.size() > MOST_POSITIONS) {
            all.removeFirst();
        }
    }

    private Consumer<String, String> consumer() {
        if (closed) {
            throw new KafkaException("the connection is closed");
        }
        Consumer<String, String> reader = consumer;
        if (reader == null) {
            // Claims are never part of a transaction, so one that is open in a journal must not hold them back.
            Map<String, Object> config = ClientSettings.of(CompactedTopic.via(nextBootstrap, settings))
                    .afterFailures(failedReads)
                    .forConsumer(callTimeout.dividedBy(2), IsolationLevel.READ_UNCOMMITTED, Duration.ofMillis(20));
            nextBootstrap = List.of();
            reader = KafkaClients.consumer("claims", config, new StringDeserializer());
            reader.assign(List.of(partition));
            consumer = reader;
        }
        return reader;
    }

    private void forget() {
        records.clear();
        positions.clear();
        lastRead = null;
    }

    private void disconnect() {
        Consumer<String, String> reader = consumer;
        consumer = null;
        try {
            if (reader != null) {
                Consumers.close(reader, Duration.ZERO);
            }
        } catch (InterruptException e) {
            Thread.currentThread().interrupt(); // it has closed its connections all the same
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Leases are no longer renewed, and expire. */
    @Override
    public synchronized void close() {
        closed = true;
        disconnect();
    }
}
