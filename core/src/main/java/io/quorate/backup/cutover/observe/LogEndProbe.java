// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.cutover.observe;

import io.quorate.cluster.Gap;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.problem.Subject;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Finds out whether leaders hold records above the high watermark, which no client can list or read. {@link RecordReader} creates an
 * instance for each batch of partitions.
 *
 * <p>It fetches from one offset past the high watermark. A leader calls that offset out of range only if its log has no record at the high
 * watermark; otherwise it answers without records. The consumer shows the former by an exception or by resetting its position, depending
 * on {@code auto.offset.reset}.
 *
 * <p>A lookup of the highest timestamp also finds nothing if its record is above the high watermark. But that sign needs Kafka 3.0, misses
 * records with older timestamps, and is the normal answer for an empty log and for one whose records are all in remote storage.
 */
final class LogEndProbe {
    private static final Duration POLL = Duration.ofMillis(50);

    private final Consumer<byte[], byte[]> consumer;
    private final Time time;
    /** The end offsets of the partitions that are not decided yet. */
    private final Map<TopicPartition, Long> open;

    private final Map<TopicPartition, Gap> unconfirmed = new HashMap<>();

    LogEndProbe(Consumer<byte[], byte[]> consumer, Time time, Map<TopicPartition, Long> ends) {
        this.consumer = consumer;
        this.time = time;
        this.open = new HashMap<>(ends);
    }

    /** Returns the partitions whose ends were not confirmed, each with the reason. Waiting records make it take the whole timeout. */
    Map<TopicPartition, Gap> run(Duration timeout) {
        try {
            probe(timeout);
            String cause = "its leader did not confirm the end of the log within " + Text.duration(timeout)
                    + ", as happens while records wait above the high watermark for a follower";
            open.keySet()
                    .forEach(partition ->
                            unconfirmed.put(partition, new Gap(subject(partition), Gap.Category.UNREACHABLE, cause)));
        } catch (InterruptException _) {
            throw new OperationInterruptedException("ends of the logs of " + open.keySet());
        } catch (KafkaException e) {
            open.keySet().forEach(partition -> unconfirmed.put(partition, AdminErrors.gap(subject(partition), e)));
        } finally {
            consumer.unsubscribe();
        }
        return unconfirmed;
    }

    private void probe(Duration timeout) {
        consumer.assign(List.copyOf(open.keySet()));
        open.forEach((partition, end) -> consumer.seek(partition, end + 1));
        long began = time.nanos();
        while (!open.isEmpty() && time.nanos() - began < timeout.toNanos()) {
            try {
                consumer.poll(POLL);
                Map.copyOf(open).forEach(this::checkPosition);
            } catch (OffsetOutOfRangeException e) {
                e.partitions().forEach(this::finish);
            }
        }
    }

    private void checkPosition(TopicPartition partition, long end) {
        try {
            long position = consumer.position(partition, Duration.ZERO);
            if (position > end + 1) {
                unconfirmed.put(
                        partition,
                        new Gap(
                                subject(partition),
                                Gap.Category.FAILED,
                                "its log has grown since its end was sampled"));
            }
            if (position != end + 1) {
                finish(partition);
            }
        } catch (KafkaException e) {
            if (!AdminErrors.isTimeout(e)) {
                throw e;
            }
            // A seek without a leader epoch is never validated, so the consumer lacks a position only during a reset.
            finish(partition);
        }
    }

    private void finish(TopicPartition partition) {
        open.remove(partition);
        consumer.pause(List.of(partition));
    }

    private static Subject subject(TopicPartition partition) {
        return new Subject.Part("end of the log", new Subject.Partition(partition));
    }
}
