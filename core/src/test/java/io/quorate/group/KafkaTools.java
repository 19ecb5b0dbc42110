// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.testkit.cluster.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.internals.Exit;

/** Runs Kafka's command-line tools in this process. */
@CanIgnoreReturnValue
final class KafkaTools {
    private KafkaTools() {}

    /** Returns what the tool printed, with single spaces between words. */
    static List<String> run(TestCluster cluster, String tool, String... arguments) {
        String[] all = Stream.concat(Stream.of("--bootstrap-server", cluster.bootstrapServers()), Stream.of(arguments))
                .toArray(String[]::new);
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream before = System.out;
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        Exit.setExitProcedure((status, message) -> {
            if (status != 0) {
                throw new IllegalStateException(
                        tool + " ended with " + status + ": " + printed.toString(StandardCharsets.UTF_8));
            }
        });
        try {
            Class.forName("org.apache.kafka.tools." + tool)
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) all);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        } finally {
            Exit.resetExitProcedure();
            System.setOut(before);
        }
        return lines(printed.toString(StandardCharsets.UTF_8));
    }

    static List<String> lines(String text) {
        return text.lines()
                .filter(line -> !line.isBlank())
                .map(line -> line.strip().replaceAll("\\s+", " "))
                .toList();
    }
}
