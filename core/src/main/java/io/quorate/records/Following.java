// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import static java.util.Objects.requireNonNull;

import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetNotAvailableException;

/**
 * Runs {@link Records#follow}: polls for new records until the read is stopped. To a consumer, a partition that is offline, deleted or new
 * looks like one without new records, so this class also checks the topic and its partitions through Admin at intervals.
 */
final class Following {
    private final Reading<?, ?> reading;
    private final Map<TopicPartition, Long> failingSince = new HashMap<>();
    private int partitionCount;

    Following(Reading<?, ?> reading) {
        this.reading = reading;
        this.partitionCount = reading.partitionCount();
    }

    void followUntil(BooleanSupplier stop, Scan.Sink sink) {
        if (reading.isStopped()) {
            return;
        }
        long interval = Math.min(reading.cluster.stallTimeout().toNanos() / 6, TimeUnit.SECONDS.toNanos(5));
        BooleanSupplier closed = reading.cluster.closed();
        try (Scan scan = Scan.open(reading, Scan.Mode.FOLLOW, Long.MAX_VALUE)) {
            scan.add(reading.spans);
            long checked = Time.system().nanos();
            while ((scan.isReading() || awaitsPartitions()) && !closed.getAsBoolean() && !stop.getAsBoolean()) {
                if (scan.isReading()) {
                    scan.poll(sink);
                } else {
                    scan.idle();
                }
                if (!reading.isStopped() && Time.system().nanos() - checked >= interval) {
                    checkTopic(scan);
                    checkPartitions(reading.cluster.stallTimeout());
                    if (awaitsPartitions() && !closed.getAsBoolean()) {
                        scan.add(reading.locateAwaited());
                    }
                    checked = Time.system().nanos();
                }
            }
        }
        if (!closed.getAsBoolean()) {
            if (!failingSince.isEmpty() || awaitsPartitions()) {
                checkPartitions(Duration.ZERO);
            }
            reading.confirmTopic();
        }
    }

    private boolean awaitsPartitions() {
        return !reading.isStopped() && !reading.awaited.isEmpty();
    }

    /**
     * Stops the read if the topic is gone, was recreated, or fails with another lasting error. Starts to read new partitions, unless the
     * query names its partitions or has end offsets.
     */
    private void checkTopic(Scan scan) {
        Topic now;
        try {
            now = reading.cluster.describeTopic(reading.selection.topic).get();
        } catch (KafkaException e) {
            if (!AdminErrors.isTransient(e) && !reading.cluster.closed().getAsBoolean()) {
                reading.addGap(ClusterAccess.gap(reading.selection.topic, e));
                reading.stop();
            }
            return;
        }
        if (reading.confirmTopicId(now)
                && reading.selection.partitions == null
                && reading.selection.untilOffset == null) {
            for (; partitionCount < now.partitionCount(); partitionCount++) {
                Span span = new Span(now.topicPartition(partitionCount), 0, Long.MAX_VALUE);
                span.available = 0;
                span.deletionIsGap = true;
                reading.spans.add(span);
                scan.add(List.of(span));
            }
        }
    }

    /** Updates the known log end of each open span, and fails a span whose end offset has been unreadable for at least {@code patience}. */
    private void checkPartitions(Duration patience) {
        if (reading.isStopped()) {
            return;
        }
        Map<TopicPartition, Span> open = new LinkedHashMap<>();
        reading.spans.stream().filter(Span::isOpen).forEach(span -> open.put(span.partition, span));
        long asked = Time.system().nanos();
        reading.cluster
                .calls()
                .leaders(List.of())
                .listOffsets(OffsetQuery.end(reading.selection.isolation), open.keySet())
                .forEach((partition, reply) -> {
                    Span span = requireNonNull(open.get(partition));
                    Optional<KafkaException> error = reply.error();
                    // OffsetNotAvailableException comes from a new leader that cannot state its log end yet. It
                    // responds, so the partition is not failing, and no record is known to be waiting.
                    if (error.isEmpty() || error.get() instanceof OffsetNotAvailableException) {
                        failingSince.remove(partition);
                        span.available = error.isEmpty() ? reply.get() : span.next;
                        if (span.next >= span.available) {
                            reading.stopAwaiting(partition);
                        }
                    } else if (Time.system().nanos() - failingSince.computeIfAbsent(partition, _ -> asked)
                                    >= patience.toNanos()
                            && !reading.cluster.closed().getAsBoolean()) {
                        failingSince.remove(partition);
                        reading.fail(span, AdminErrors.gap(Reading.subject(partition), error.get()));
                    }
                });
    }
}
