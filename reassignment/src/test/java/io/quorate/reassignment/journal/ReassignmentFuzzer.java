// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.error.JournalException;
import io.quorate.reassignment.json.GeneratedAssignments;
import io.quorate.reassignment.json.ReassignmentJsonException;
import io.quorate.reassignment.json.TrafficCsv;
import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A target of {@code .ci/fuzz}: assignments, traffic rates and the lines of a journal. Any exception but the documented one is a finding. */
public final class ReassignmentFuzzer {
    private ReassignmentFuzzer() {}

    public static void fuzzerTestOneInput(byte[] data) throws IOException {
        assignments(data);
        rates(data);
        new String(data, UTF_8).lines().forEach(ReassignmentFuzzer::record);
    }

    private static void assignments(byte[] data) throws IOException {
        try {
            GeneratedAssignments.read(new ByteArrayInputStream(data));
        } catch (ReassignmentJsonException | CharConversionException refused) {
            return;
        }
    }

    private static void rates(byte[] data) throws IOException {
        Path file = Files.write(Files.createTempFile("traffic", ".csv"), data);
        try {
            TrafficCsv.read(file);
        } catch (IllegalArgumentException refused) {
            return;
        } finally {
            Files.delete(file);
        }
    }

    private static void record(String line) {
        try {
            JournalJson.read(line.substring(Math.max(0, line.indexOf('{'))), "a line");
        } catch (JournalException refused) {
            return;
        }
    }
}
