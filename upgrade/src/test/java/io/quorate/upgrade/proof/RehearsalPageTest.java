// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class RehearsalPageTest {
    @Test
    void printsTheRecipeThatPatchUpgradeItRuns() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/quorate/upgrade/proof/Rehearsal.java"));
        int type = source.indexOf("final class");

        assertThat(Path.of("../docs/upgrades/rehearsal.md"))
                .content()
                .contains(source.substring(type), source.substring(source.indexOf("import "), type - 1));
    }
}
