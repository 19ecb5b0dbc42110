// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.deploy.lint.ManifestFile;
import io.quorate.deploy.lint.ManifestLint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the samples that write files for Compose and Kubernetes, as printed. They connect to nothing. */
@Isolated("reads what the samples print")
class TopologyGuideTest {
    @TempDir
    Path directory;

    @Test
    void theComposeFilePublishesTheAddressesThatTheGuideNames() throws Exception {
        Guide guide = Guide.of("topology");

        String servers =
                guide.run(sample(guide, "ComposeFile.of("), Map.of(), directory).strip();

        assertThat(guide.text()).contains("`" + servers + "`");
        assertThat(servers.split(",", -1))
                .hasSize(3)
                .allSatisfy(server -> assertThat(directory.resolve("compose/compose.yaml"))
                        .content()
                        .contains(server + server.substring(server.indexOf(':'))));
        assertThat(lint("compose")).isEqualTo("3 Kafka nodes, 0 errors, 0 warnings\n");
    }

    @Test
    @Tag("sweep")
    void theManifestsOfTheFirstTopologyLintClean() throws Exception {
        Guide guide = Guide.of("topology");
        String first = guide.blocks("java").getFirst();

        guide.run(
                first.substring(0, first.indexOf(';') + 1) + "\n" + sample(guide, "KubernetesManifests.builder("),
                Map.of(),
                directory);

        assertThat(lint("kubernetes")).endsWith(" 0 errors, 0 warnings\n");
    }

    private static String sample(Guide guide, String call) {
        return guide.blocks("java").stream()
                .filter(block -> block.contains(call))
                .findFirst()
                .orElseThrow();
    }

    private String lint(String name) throws IOException {
        List<ManifestFile> files = new ArrayList<>();
        try (Stream<Path> found = Files.walk(directory.resolve(name))) {
            for (Path file : found.filter(Files::isRegularFile).sorted().toList()) {
                files.add(new ManifestFile(directory.relativize(file).toString(), Files.readString(file)));
            }
        }
        assertThat(files).isNotEmpty();
        return ManifestLint.lint(files).describe();
    }
}
