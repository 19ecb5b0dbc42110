// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.observe.Live;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/**
 * A group of a {@link CallSequence}: one real consumer with Kafka's defaults, and what it has read. It polls only in {@link #catchUp}, so
 * in between it lags like a consumer that is busy with a record.
 */
final class SequenceReader {
    enum Style {
        SUBSCRIBES,
        ASSIGNS
    }

    final String groupId;
    final Style style;

    private final SequenceTopic topic;
    private final Map<String, Object> settings;
    private final Set<String> readOrExcused = new HashSet<>();
    private final Set<String> toReadAgain = new HashSet<>();
    private @Nullable KafkaConsumer<String, String> consumer;
    private boolean hadMembers;
    private boolean maySkip;

    SequenceReader(String groupId, Style style, SequenceTopic topic, Map<String, Object> clientConfig) {
        this.groupId = groupId;
        this.style = style;
        this.topic = topic;
        this.settings = new HashMap<>(clientConfig);
        settings.put("group.id", groupId);
    }

    boolean isRunning() {
        return consumer != null;
    }

    boolean hasMembers() {
        return isRunning() && style == Style.SUBSCRIBES;
    }

    /** Whether Kafka shows that nobody uses the group. It cannot show that for a group that never had members. */
    boolean isKnownToBeStopped() {
        return hadMembers && !isRunning();
    }

    boolean isRewound() {
        return !toReadAgain.isEmpty();
    }

    boolean maySkip() {
        return maySkip;
    }

    /** Excuses the records that the next {@link #catchUp} misses. */
    void allowSkipping() {
        maySkip = true;
    }

    void expectToReadAgain() {
        toReadAgain.addAll(topic.keptRecords());
    }

    /** A rewind is lost with the group's commits, so nobody can honour it. */
    void forgetGroup() {
        hadMembers = false;
        toReadAgain.clear();
    }

    /** Starts the consumer if it is stopped, reads to the end, commits, and checks that it has missed no record that the topic still has. */
    void catchUp() {
        Map<TopicPartition, Long> ends = topic.endOffsets();
        if (consumer != null && !consumer.assignment().equals(ends.keySet())) {
            // A running consumer would notice the added partitions only after five minutes.
            stop();
        }
        KafkaConsumer<String, String> running = consumer == null ? start(ends.keySet()) : consumer;
        long deadline = System.nanoTime() + Live.LONG_ENOUGH.toNanos();
        do {
            assertThat(deadline - System.nanoTime())
                    .as("time left for %s to reach %s", this, ends)
                    .isPositive();
            running.poll(Duration.ofMillis(50)).forEach(record -> {
                readOrExcused.add(record.value());
                toReadAgain.remove(record.value());
            });
        } while (!running.assignment().equals(ends.keySet())
                || ends.entrySet().stream().anyMatch(end -> running.position(end.getKey()) != end.getValue()));
        running.commitSync();

        List<String> skipped = topic.keptRecords().stream()
                .filter(record -> !readOrExcused.contains(record) || toReadAgain.contains(record))
                .toList();
        if (!maySkip) {
            assertThat(skipped)
                    .as("records that %s has skipped without a consent", this)
                    .isEmpty();
        }
        readOrExcused.addAll(skipped);
        toReadAgain.clear();
        maySkip = false;
    }

    private KafkaConsumer<String, String> start(Set<TopicPartition> partitions) {
        consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        switch (style) {
            case SUBSCRIBES -> consumer.subscribe(List.of(topic.name));
            case ASSIGNS -> consumer.assign(partitions);
        }
        hadMembers = style == Style.SUBSCRIBES;
        return consumer;
    }

    void stop() {
        if (consumer != null) {
            consumer.close();
            consumer = null;
        }
    }

    @Override
    public String toString() {
        return groupId + " (" + style + (isRunning() ? ", running)" : ", stopped)");
    }
}
