// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("sweep")
class StartUpGuideTest {
    @Test
    void theVariantsOfTheCheckCompileAsPrinted(@TempDir Path directory) throws IOException {
        Guide guide = Guide.of("start-up");
        // ReadmeTest compares the samples that open their own connection with their sources.
        List<String> variants = guide.blocks("java").stream()
                .filter(code -> !code.contains("Quorate.connect"))
                .toList();

        Path classes = guide.compile(
                String.join("", variants), Set.of("Quorate quorate", "TopicPolicies policies"), directory);

        assertThat(variants).hasSize(4);
        assertThat(classes.resolve("Sample.class")).exists();
    }
}
