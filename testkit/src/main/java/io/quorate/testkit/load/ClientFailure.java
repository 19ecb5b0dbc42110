// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.load;

import io.quorate.testkit.internal.Texts;
import io.quorate.testkit.load.internal.history.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * An error that a producer or a consumer of a test load ({@link Workload}) received, with the number of occurrences.
 *
 * <p>Client errors are expected while brokers restart, and do not fail the workload. {@link RecordCounts} counts the records by outcome,
 * and so shows the effect of the errors.
 *
 * @param client the name of the producer or group member
 * @param operation the operation that failed
 * @param error the simple name of the exception's class
 * @param message the message of the first occurrence
 * @param count the number of occurrences for this client and operation
 * @param firstAfter the time from the start of the load to the first occurrence; zero if the error occurred before the load started
 */
public record ClientFailure(
        String client, String operation, String error, String message, long count, Duration firstAfter) {
    void write(DataOutput out) throws IOException {
        for (String text : List.of(client, operation, error, message)) {
            Wire.writeText(out, text);
        }
        out.writeLong(count);
        out.writeLong(firstAfter.toNanos());
    }

    static ClientFailure read(DataInput in) throws IOException {
        return new ClientFailure(
                Wire.readText(in),
                Wire.readText(in),
                Wire.readText(in),
                Wire.readText(in),
                in.readLong(),
                Duration.ofNanos(in.readLong()));
    }

    /** {@return one line of text with the client, the operation, the error and its count} */
    public String describe() {
        return String.format(
                Locale.ROOT,
                "%s: %s failed %s, first after %.1f s: %s: %s",
                client,
                operation,
                Texts.count(count, "time"),
                firstAfter.toMillis() / 1e3,
                error,
                message);
    }
}
