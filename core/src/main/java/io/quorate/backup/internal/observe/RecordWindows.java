// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.internal.observe;

import io.quorate.cluster.Gap;
import io.quorate.error.OperationInterruptedException;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.client.Consumers;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.connection.KafkaClients;
import io.quorate.internal.connection.RecordSource;
import io.quorate.problem.Subject;
import io.quorate.records.Records;
import io.quorate.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** Reads the timestamps of committed records in short ranges of offsets. {@code records} is null without client settings. */
record RecordWindows(AdminCalls calls, @Nullable Records records, Time time) {
    /** The offsets from {@code from} to before {@code end}. */
    record Window(TopicPartition partition, long from, long end) {}

    /**
     * Returns the topics on which the principal may have READ; none if there is no record reader. Asks for the authorized operations,
     * because brokers log a denied fetch but not this request. A topic whose request got no response counts as readable.
     */
    Set<String> readableTopics(Stream<TopicPartition> partitions) {
        Set<String> topics = new HashSet<>();
        if (records != null) {
            calls.topics()
                    .readAuthorizedOperations(
                            partitions.map(TopicPartition::topic).distinct().toList())
                    .forEach((topic, reply) -> {
                        var allowed = reply.observed(() -> new Subject.Topic(topic));
                        if (allowed.orElse(Set.of()).contains(AclOperation.READ)
                                || allowed.gaps().stream()
                                        .anyMatch(gap -> gap.category() == Gap.Category.UNREACHABLE)) {
                            topics.add(topic);
                        }
                    });
        }
        return topics;
    }

    /**
     * Passes on the timestamps of each window, by offset, up to the first open transaction. The action is not called for
     * a window that cannot be read before the deadline, so callers treat a window as unchecked until then.
     */
    <K> void read(Map<K, Window> windows, Instant deadline, BiConsumer<K, NavigableMap<Long, Long>> action) {
        if (records == null || windows.isEmpty() || !time.now().isBefore(deadline)) {
            return;
        }
        var ends = offsets(
                OffsetQuery.end(IsolationLevel.READ_COMMITTED),
                windows.values().stream().map(Window::partition).collect(Collectors.toSet()));
        Map<K, Window> stable = new HashMap<>();
        windows.forEach((key, window) -> Optional.ofNullable(ends.get(window.partition()))
                .ifPresent(end ->
                        stable.put(key, new Window(window.partition(), window.from(), Math.min(window.end(), end)))));
        RecordSource source = RecordSource.of(records);
        consumer(source.settings()).ifPresent(consumer -> {
            try {
                var scan = new WindowScan<>(consumer, stable, action);
                long patience = ClientSettings.stallTimeout(calls.callTimeout()).toNanos();
                long lastProgressNanos = Time.system().nanos();
                while (scan.dropFinishedAndHasMore()
                        && time.now().isBefore(deadline)
                        && Time.system().nanos() - lastProgressNanos < patience) {
                    source.requireOpen().run();
                    if (scan.poll(partitions -> offsets(OffsetQuery.START, partitions))) {
                        lastProgressNanos = Time.system().nanos();
                    }
                }
            } catch (InterruptException _) {
                throw new OperationInterruptedException("records at committed offsets");
            } finally {
                Consumers.close(consumer);
            }
        });
    }

    private Map<TopicPartition, Long> offsets(OffsetQuery query, Set<TopicPartition> partitions) {
        return calls.leaders(List.of())
                .listOffsets(query, partitions)
                .observed(Subject.Partition::new)
                .orElse(Map.of());
    }

    private Optional<Consumer<byte[], byte[]>> consumer(ClientSettings settings) {
        var own = settings.forConsumer(calls.callTimeout(), IsolationLevel.READ_COMMITTED, Duration.ofMillis(20));
        own.putIfAbsent("max.partition.fetch.bytes", 256 << 10); // windows are short, and more of them fit a response
        try {
            return Optional.of(KafkaClients.createConsumer("records", own, new ByteArrayDeserializer()));
        } catch (KafkaException _) { // settings that only a consumer refuses
            return Optional.empty();
        }
    }
}
