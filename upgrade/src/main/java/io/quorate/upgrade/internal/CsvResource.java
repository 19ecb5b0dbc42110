// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal;

import io.quorate.internal.file.CsvRecords;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/**
 * Reads the CSV tables of Kafka's releases, features and settings that are shipped in the jar, for the classes that look them up. The first
 * line names the columns. A cell that contains a comma is enclosed in double quotes.
 */
public final class CsvResource {
    private CsvResource() {}

    /** Returns the rows of the resource that lies beside a class, each as a map from column name to cell. */
    public static List<Map<String, String>> readRows(Class<?> beside, String name) {
        try (InputStream file = beside.getResourceAsStream(name)) {
            if (file == null) {
                throw new IllegalStateException("The jar is incomplete: " + name + " is missing next to " + beside);
            }
            return CsvRecords.readNamedRows(file);
        } catch (IOException e) {
            throw new UncheckedIOException("Could not read " + name + " from the jar", e);
        }
    }

    public static String cell(Map<String, String> row, String column) {
        String cell = row.get(column);
        if (cell == null) {
            throw new IllegalStateException("No column " + column + " in " + row);
        }
        return cell;
    }
}
