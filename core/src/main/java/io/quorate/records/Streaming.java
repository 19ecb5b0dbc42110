// SPDX-License-Identifier: Apache-2.0
package io.quorate.records;

import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Passes each selected record to an action as it arrives, and keeps none. {@link Records} uses it to stream, follow and copy. */
final class Streaming<K, V> implements Scan.Sink {
    private final Reading<K, V> reading;
    private final BiPredicate<ConsumerRecord<byte[], byte[]>, ConsumerRecord<K, V>> action;
    private final Predicate<ConsumerRecord<byte[], byte[]>> isLeftForLater;
    private boolean started;

    /** The action gets a record as it is stored and as it was deserialized. It returns false to stop before that record. */
    Streaming(Reading<K, V> reading, BiPredicate<ConsumerRecord<byte[], byte[]>, ConsumerRecord<K, V>> action) {
        this(reading, raw -> false, action);
    }

    /** A record that is left for later is passed over before the query judges it, so it is neither counted nor a gap. */
    Streaming(
            Reading<K, V> reading,
            Predicate<ConsumerRecord<byte[], byte[]>> isLeftForLater,
            BiPredicate<ConsumerRecord<byte[], byte[]>, ConsumerRecord<K, V>> action) {
        this.reading = reading;
        this.isLeftForLater = isLeftForLater;
        this.action = action;
    }

    /** Reads the located spans to their ends, and then checks that the topic was not recreated meanwhile. */
    void readToEnd() {
        if (!reading.isStopped()) {
            try (Scan scan = Scan.open(reading, Scan.Mode.BOUNDED, Long.MAX_VALUE)) {
                scan.read(reading.spans, this);
            }
            reading.confirmTopic();
        }
    }

    @Override
    public boolean accept(Span span, ConsumerRecord<byte[], byte[]> raw) {
        // From the first record on, the deletion of unread records is a gap in every partition.
        if (!started) {
            started = true;
            reading.spans.forEach(any -> any.deletionIsGap = true);
        }
        Reading.Found<K, V> found = isLeftForLater.test(raw) ? null : reading.select(raw);
        if (found == null) {
            return !reading.isStopped();
        }
        ConsumerRecord<K, V> record = reading.take(found);
        if (record == null) {
            return !reading.isStopped();
        }
        boolean accepted = action.test(raw, record);
        if (!accepted || reading.count >= reading.selection.limit) {
            reading.stop();
        }
        return accepted;
    }
}
