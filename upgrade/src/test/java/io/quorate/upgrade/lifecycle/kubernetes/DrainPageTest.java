// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class DrainPageTest {
    @Test
    void printsTheRecipeThatDrainProofRuns() throws IOException {
        String page = Files.readString(Path.of("../docs/upgrades/kubernetes.md"));
        int start = page.indexOf("Set<Integer> nodeIds");

        assertThat(Path.of("src/test/java/io/quorate/upgrade/lifecycle/kubernetes/DrainProof.java"))
                .content()
                .containsIgnoringWhitespaces(page.substring(start, page.indexOf("```", start)));
    }
}
