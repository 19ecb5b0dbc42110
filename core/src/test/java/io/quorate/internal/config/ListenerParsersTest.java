// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fails if a class that reads listeners, the protocol map or the voters takes them apart itself. The testkit shares no code. */
@Tag("sweep")
class ListenerParsersTest {
    private static final Set<String> HOME = Set.of("NodeListeners.java", "ListenerEntry.java", "VoterEntry.java");

    /** The first splits Compose's ports and network modes. The second searches the raw text, as an image's start script does. */
    private static final Set<String> OTHER_SYNTAX = Set.of("PublishedPorts.java", "ImageRules.java");

    private static final Pattern KEY = Pattern.compile(
            "\"(advertised\\.)?listeners\"|\"listener\\.security\\.protocol\\.map\"|\"controller\\.quorum\\.voters\""
                    + "|\\b(LISTENERS|ADVERTISED|ADVERTISED_LISTENERS|PROTOCOL_MAP)\\b|NodeListeners\\.VOTERS");

    /** A search for the separator of a listener or a voter, or a split at the colon of a protocol map's entry. */
    private static final Pattern PARSING = Pattern.compile(
            "\\b(compile|matches|split|indexOf|lastIndexOf|replaceFirst|replaceAll)\\(\\s*(\"[^\"\\n]*(://|@)|'@')"
                    + "|split\\(\"[\\\\s*]*:");

    @Test
    void onlyTheModelParsesTheseSettings() throws IOException {
        List<Path> parsers = new ArrayList<>();
        for (String module : List.of("core", "reassignment", "upgrade")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String source = Files.readString(file);
                    if (KEY.matcher(source).find() && PARSING.matcher(source).find()) {
                        parsers.add(file);
                    }
                }
            }
        }

        assertThat(parsers)
                .filteredOn(file -> !OTHER_SYNTAX.contains(file.getFileName().toString()))
                .as("use NodeListeners, ListenerEntry or VoterEntry")
                .isNotEmpty()
                .allMatch(file -> HOME.contains(file.getFileName().toString()));
    }
}
