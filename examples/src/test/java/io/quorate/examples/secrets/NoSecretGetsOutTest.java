// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches all that {@link EveryInput} prints for the marked secret. That program has its own JVM, so that every level of our log is on. */
@Tag("sweep")
class NoSecretGetsOutTest {
    @Test
    void noTextExceptionLogOrGeneratedFileHoldsTheSecret(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output.txt");
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dstdout.encoding=UTF-8",
                        "-Dstderr.encoding=UTF-8",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
                        "-Dorg.slf4j.simpleLogger.log.io.quorate=trace",
                        "-cp",
                        System.getProperty("java.class.path"),
                        EveryInput.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(program.waitFor(10, TimeUnit.MINUTES))
                    .as("the program has ended")
                    .isTrue();
        } finally {
            program.destroyForcibly();
        }
        String transcript = Files.readString(output);

        assertThat(linesWithSecret(transcript)).isEmpty();
        // These show that the inputs got far enough to be quoted.
        assertThat(List.of(
                        EveryInput.END,
                        "ERROR K34",
                        "ERROR K02",
                        "WARNING K29",
                        "[hidden]",
                        "StartRefusedException",
                        "io.quorate.spring."))
                .allMatch(transcript::contains);
    }

    private static Set<String> linesWithSecret(String transcript) {
        Set<String> leaks = new TreeSet<>();
        String input = "";
        for (String line : transcript.lines().toList()) {
            input = line.startsWith(Transcript.HEADING) ? line : input;
            if (line.toLowerCase(Locale.ROOT).contains(MarkedSetting.MARK.toLowerCase(Locale.ROOT))) {
                leaks.add(input + ": " + line);
            }
        }
        return leaks;
    }
}
