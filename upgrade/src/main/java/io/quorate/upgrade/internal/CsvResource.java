// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the CSV tables of Kafka's releases, features and settings that are shipped in the jar, for the classes that look them up. The first
 * line names the columns. A cell that contains a comma is enclosed in double quotes; a cell cannot contain a quote or a line break.
 */
public final class CsvResource {
    private CsvResource() {}

    /** Returns the rows of the resource that lies beside a class, each as a map from column name to cell. */
    public static List<Map<String, String>> readRows(Class<?> beside, String name) {
        try (InputStream file = beside.getResourceAsStream(name)) {
            if (file == null) {
                throw new IllegalStateException("The jar is incomplete: " + name + " is missing next to " + beside);
            }
            BufferedReader lines = new BufferedReader(new InputStreamReader(file, StandardCharsets.UTF_8));
            List<Map<String, String>> rows = new ArrayList<>();
            List<String> columnNames = List.of();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                List<String> cells = splitIntoCells(line);
                if (columnNames.isEmpty()) {
                    columnNames = cells;
                } else {
                    rows.add(cellsByColumn(columnNames, cells));
                }
            }
            return rows;
        } catch (IOException e) {
            throw new UncheckedIOException("Could not read " + name + " from the jar", e);
        }
    }

    private static Map<String, String> cellsByColumn(List<String> columnNames, List<String> cells) {
        if (cells.size() != columnNames.size()) {
            throw new IllegalStateException("Row " + cells + " does not have one cell for each of " + columnNames);
        }
        Map<String, String> row = new HashMap<>();
        for (int i = 0; i < columnNames.size(); i++) {
            row.put(columnNames.get(i), cells.get(i));
        }
        return row;
    }

    private static List<String> splitIntoCells(String line) {
        List<String> cells = new ArrayList<>();
        StringBuilder cell = new StringBuilder();
        boolean quoted = false;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c == '"') {
                quoted = !quoted;
            } else if (c == ',' && !quoted) {
                cells.add(cell.toString());
                cell.setLength(0);
            } else {
                cell.append(c);
            }
        }
        cells.add(cell.toString());
        return cells;
    }
}
