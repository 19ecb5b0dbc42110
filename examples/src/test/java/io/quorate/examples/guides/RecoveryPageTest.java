// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The recovery guide leads from the words of a message to its section, so a reworded message must not leave it behind. */
class RecoveryPageTest {
    private static final Pattern QUOTATION = Pattern.compile("\"([^\"\n]+)\"");

    @Test
    void everyQuotationIsPartOfAMessage() throws IOException {
        String prose = Guide.of("upgrades/recovery").text().replaceAll("(?s)```.*?```", "");
        List<String> fixedParts = QUOTATION
                .matcher(prose)
                .results()
                .flatMap(quotation -> Stream.of(quotation.group(1).split(" … ", -1)))
                .toList();
        String messages = stringLiteralsOfUpgradeModule();

        assertThat(fixedParts)
                .isNotEmpty()
                .filteredOn(words -> !messages.contains(words))
                .as("quoted words that no message has")
                .isEmpty();
    }

    private static String stringLiteralsOfUpgradeModule() throws IOException {
        StringBuilder literals = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of("../upgrade/src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                QUOTATION
                        .matcher(Files.readString(file).replaceAll("\"\\s*\\+\\s*\"", ""))
                        .results()
                        .forEach(literal -> literals.append(literal.group(1)).append('\n'));
            }
        }
        return literals.toString();
    }
}
