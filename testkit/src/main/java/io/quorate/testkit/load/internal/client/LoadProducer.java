// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load.internal.client;

import io.quorate.testkit.load.internal.history.PartitionHistory;
import io.quorate.testkit.load.internal.history.RecordCodec.Stamp;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;

/**
 * One producer thread: sends numbered records to every partition in turn until it is told to stop, whatever the cluster does.
 *
 * <p>A client that cannot continue (fenced, out of sequence, in an error state) is closed and replaced. Its records in flight
 * keep an unknown outcome, and the next client writes as another incarnation, so that a late request of the first is not
 * mistaken for a reordering.
 */
public abstract class LoadProducer implements Runnable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_INCARNATION = 0xffff;

    private final LoadContext context;
    private final String name;
    private final int index;
    private final Map<String, Object> config;
    private final Pace pace;
    private int incarnation = -1;
    private int partitionCursor;
    private volatile boolean broken;
    private volatile boolean reachedRecordLimit;
    private volatile Duration timeToFinish = CLOSE_TIMEOUT;

    public LoadProducer(LoadContext context, int index, Map<String, Object> config, Pace pace) {
        this.context = context;
        this.name = context.history().producers().get(index);
        this.index = index;
        this.config = Map.copyOf(config);
        this.pace = pace;
        // Producers that begin at different partitions do not all visit the same leader at the same time.
        this.partitionCursor = index;
    }

    @Override
    public final void run() {
        try {
            while (maySend()) {
                sendWithNewClient();
                if (maySend()) {
                    context.time().sleep(LoadContext.BACKOFF);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            context.recordFailure(name, "sending", e);
        }
    }

    private void sendWithNewClient() throws InterruptedException {
        incarnation = Math.min(incarnation + 1, MAX_INCARNATION);
        broken = false;
        Producer<byte[], byte[]> client = null;
        try {
            client = new KafkaProducer<>(config);
            sendWith(client);
        } catch (KafkaException | IllegalStateException e) {
            context.recordFailure(name, "sending (the client was replaced)", e);
        } finally {
            if (client != null) {
                close(client);
            }
        }
    }

    private void close(Producer<byte[], byte[]> client) {
        try {
            // A working client gets time to complete its pending sends. A broken one is closed at once.
            client.close(broken ? Duration.ZERO : timeToFinish);
        } catch (KafkaException e) {
            context.recordFailure(name, "close", e);
        }
    }

    /** Sends with this client while {@link #maySend()} and the client is not {@link #isBroken() broken}. */
    public abstract void sendWith(Producer<byte[], byte[]> client) throws InterruptedException;

    /**
     * Waits until the next record is due, and sends it to the next partition. Sends nothing if the workload has stopped sending or has
     * reached its record limit. A send error that is not retriable marks the client as broken.
     */
    final void sendNext(Producer<byte[], byte[]> client, CallbackFactory callbackFactory) throws InterruptedException {
        long due = pace.awaitNextDue(() -> !context.isSending());
        if (!context.isSending()) {
            return;
        }
        if (!context.history().tryReserveRecord()) {
            reachedRecordLimit = true;
            return;
        }
        int partitionIndex = Math.floorMod(partitionCursor++, context.history().size());
        PartitionHistory partition = context.history().partition(partitionIndex);
        Sent sent = new Sent(partitionIndex, partition.takeNextSequence(index), due);
        byte[] value = context.codec(partitionIndex).encode(new Stamp(index, incarnation, sent.sequence(), due));
        Callback callback = callbackFactory.of(sent);
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(
                partition.partition().topic(), partition.partition().partition(), key(sent), value);
        // If send throws instead of calling the callback, the client is unusable. The exception leads to its
        // replacement.
        Future<RecordMetadata> unused = client.send(record, (metadata, error) -> {
            if (error == null) {
                partition.recordStoredOffset(metadata.hasOffset() ? metadata.offset() : -1);
            } else {
                context.recordFailure(name, "send", error);
                if (!(error instanceof RetriableException)) {
                    broken = true;
                }
            }
            callback.onCompletion(metadata, error);
        });
    }

    /** Returns a key that no other record of this workload has in the partition, so that compaction removes none of them. */
    private byte[] key(Sent sent) {
        return ByteBuffer.allocate(Short.BYTES + Integer.BYTES)
                .putShort((short) index)
                .putInt(sent.sequence())
                .array();
    }

    final boolean maySend() {
        return context.isSending()
                && !reachedRecordLimit
                && !Thread.currentThread().isInterrupted();
    }

    public final boolean isBroken() {
        return broken;
    }

    final void markClientBroken() {
        broken = true;
    }

    /** Sets how long this producer may take to finish what it has begun, once it is told to stop. */
    public final void finishWithin(Duration timeout) {
        timeToFinish = timeout;
    }

    final Duration timeToFinish() {
        return timeToFinish;
    }

    public final LoadContext context() {
        return context;
    }

    public final String name() {
        return name;
    }

    public final int index() {
        return index;
    }

    /** A sent record: the index of its partition, its sequence number, and when it was due. */
    record Sent(int partition, int sequence, long dueNanos) {}

    /** Makes the callback for one record. */
    interface CallbackFactory {
        Callback of(Sent sent);
    }
}
