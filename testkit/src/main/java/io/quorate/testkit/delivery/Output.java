// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.load.WorkloadException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads what the application has put out. Used by one thread at a time, unless a method says otherwise. */
@FunctionalInterface
interface Output extends AutoCloseable {
    /** An id in the output, and the partition within which it has an order. A callback has no topic. */
    record Entry(long id, String topic, int partition) {
        Entry(long id, int partition) {
            this(id, "", partition);
        }
    }

    /**
     * Everything in the output, in its order.
     *
     * @param isSet whether it came as a set, which shows neither duplicates nor order
     */
    record Content(List<Entry> entries, boolean isSet) {}

    /**
     * Returns the output as it is now.
     *
     * @throws WorkloadException if it can never be read, which ends the check; other exceptions are taken to be temporary
     */
    Content read() throws Exception;

    /** Explains an output without items, as a sentence with a leading space; empty if nothing is known. */
    default String diagnosis() {
        return "";
    }

    /** Makes the next read note where the output ends, for {@link #describeUnread}. Any thread may call it. */
    default void markEnd() {}

    /**
     * Says what has not been read up to the end that {@link #markEnd} asked for, as a sentence with a leading space; empty once earlier
     * reads have returned all of it. Any thread may call it.
     */
    default String describeUnread() {
        return "";
    }

    @Override
    default void close() {}

    static Output of(Callable<? extends Collection<?>> callback) {
        return () -> {
            Collection<?> ids = callback.call();
            List<Entry> entries = new ArrayList<>();
            // toArray copies a synchronized collection under its lock, while the application adds to it.
            for (Object id : ids.toArray()) {
                entries.add(new Entry(idOf(id), 0));
            }
            return new Content(entries, ids instanceof Set);
        };
    }

    static Output union(List<Output> topics) {
        return new Output() {
            @Override
            public Content read() throws Exception {
                List<Entry> entries = new ArrayList<>();
                for (Output topic : topics) {
                    entries.addAll(topic.read().entries());
                }
                return new Content(entries, false);
            }

            @Override
            public String diagnosis() {
                return topics.stream().map(Output::diagnosis).collect(Collectors.joining());
            }

            @Override
            public void markEnd() {
                topics.forEach(Output::markEnd);
            }

            @Override
            public String describeUnread() {
                return topics.stream().map(Output::describeUnread).collect(Collectors.joining());
            }

            @Override
            public void close() {
                topics.forEach(Output::close);
            }
        };
    }

    static long idOf(@Nullable Object id) {
        try {
            return id instanceof Long || id instanceof Integer
                    ? ((Number) id).longValue()
                    : new BigDecimal(String.valueOf(id).strip()).longValueExact();
        } catch (NumberFormatException | ArithmeticException e) {
            throw new WorkloadException(
                    "Cannot read the output: expected the id of an item, as a number or its text, found '" + id + "'.",
                    null);
        }
    }
}
