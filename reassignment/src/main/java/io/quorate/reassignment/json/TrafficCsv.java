// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.json;

import io.quorate.internal.file.CsvTable;
import io.quorate.internal.file.CsvText;
import io.quorate.internal.topic.ByPartition;
import io.quorate.reassignment.plan.TrafficRates;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Saves and reads {@link TrafficRates}. For example, you can save the rates at peak time, and use them to plan a reassignment at night. You
 * can also import rates from a monitoring system.
 *
 * <pre>
 * # limitation: Consumers that do not commit offsets are not counted.
 * topic,partition,bytes_in,bytes_out
 * orders,0,52000.5,104001
 * </pre>
 *
 * <p>Rates are client traffic in bytes per second, without replication. A line that starts with {@code # limitation:} is an entry of
 * {@link TrafficRates#limitations()}, which describes where the rates are inexact. Other lines that start with {@code #} are ignored.
 */
public final class TrafficCsv {
    private static final String COLUMNS = "topic,partition,bytes_in,bytes_out";
    private static final String LIMITATION = "limitation:";
    private static final long MAX_RATE = 1_000_000_000_000_000L;

    private TrafficCsv() {}

    /**
     * Writes rates in UTF-8, sorted by topic and partition. Line breaks in a limitation become spaces. A limitation may name
     * groups, and is quoted if a spreadsheet could otherwise take a part of it for a formula.
     *
     * @param rates the rates
     * @param file the file to create or overwrite
     * @throws IOException if the file cannot be written
     */
    public static void write(TrafficRates rates, Path file) throws IOException {
        try (Writer out = Files.newBufferedWriter(file)) {
            for (String limitation : rates.limitations()) {
                out.write(CsvText.comment(LIMITATION + " " + limitation) + "\n");
            }
            out.write(COLUMNS + "\n");
            for (var entry : ByPartition.sorted(rates.rates()).entrySet()) {
                out.write(entry.getKey().topic() + "," + entry.getKey().partition() + ","
                        + plain(entry.getValue().bytesIn()) + ","
                        + plain(entry.getValue().bytesOut()) + "\n");
            }
        }
    }

    /**
     * Reads rates from a CSV file, which may have been saved by a spreadsheet. The encoding may be UTF-8, or UTF-16 with a byte order
     * mark. The separator may be a comma, semicolon or tab, and numbers may have a decimal point or a decimal comma. The header is optional.
     * A file with a header may have additional columns, and its columns may be in any order. A title above the data is skipped, unless it
     * could be a row.
     *
     * @param file the file
     * @return the rates with their limitations
     * @throws IOException if the file cannot be read
     * @throws IllegalArgumentException if the file is empty, has an invalid row, or lists a partition twice; the message names the file and
     *     line
     */
    public static TrafficRates read(Path file) throws IOException {
        Map<TopicPartition, TrafficRates.Rate> rates = new HashMap<>();
        List<String> limitations = new ArrayList<>();
        CsvTable table = new CsvTable(file, COLUMNS).comments(comment -> {
            if (comment.startsWith(LIMITATION)) {
                limitations.add(comment.substring(LIMITATION.length()).strip());
            }
        });
        try {
            table.forEach(row -> {
                TopicPartition partition = row.partition();
                var rate = new TrafficRates.Rate(row.decimal("bytes_in", MAX_RATE), row.decimal("bytes_out", MAX_RATE));
                if (rates.put(partition, rate) != null) {
                    throw new IllegalArgumentException(partition + " is listed twice");
                }
            });
        } catch (CharConversionException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        if (rates.isEmpty() && limitations.isEmpty()) {
            throw new IllegalArgumentException(file + " has no rates. Expected lines of " + COLUMNS);
        }
        return TrafficRates.of(rates).withLimitations(limitations);
    }

    private static String plain(double rate) {
        return BigDecimal.valueOf(rate).stripTrailingZeros().toPlainString();
    }
}
