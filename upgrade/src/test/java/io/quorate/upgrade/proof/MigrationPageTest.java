// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MigrationPageTest {
    @Test
    void printsTheRequestThatZooKeeperMigrationItRuns() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/quorate/upgrade/proof/SecuredRequest.java"));

        assertThat(Path.of("../docs/zookeeper-to-kraft.md"))
                .content()
                .containsIgnoringWhitespaces(
                        source.substring(source.indexOf("String login"), source.indexOf("return ")));
    }
}
