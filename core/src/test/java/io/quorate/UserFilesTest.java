// SPDX-License-Identifier: Apache-2.0
package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ClientAudit;
import io.quorate.client.ClientConfigFile;
import io.quorate.client.ConfiguredClient;
import io.quorate.deploy.lint.LintReport;
import io.quorate.deploy.lint.ManifestLint;
import io.quorate.topic.yaml.TopicPolicyFile;
import io.quorate.topic.yaml.TopicPolicyFileException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each kind of file that was once misjudged, with an input that triggers a finding and one that nearly does. The inputs are in {@code
 * kinds}: the first line of a file there is what is said of the first input and not of the second; each input begins with its name,
 * and its encoding if that is not UTF-8.
 */
class UserFilesTest {
    private static final Path KINDS = Path.of("src/test/resources/kinds");
    private static final String REFUSED = "refused: ";

    @TempDir
    private Path directory = Path.of("");

    @ParameterizedTest(name = "{0}")
    @MethodSource("kinds")
    void whatTriggersIsFoundAndWhatNearlyDoesIsNot(Path kind) throws IOException {
        String text = Files.readString(KINDS.resolve(kind));
        String finding = text.lines().findFirst().orElseThrow().replaceFirst("finds ", "");

        String triggered = judge(kind, inputs(text, "triggers"));
        String spared = judge(kind, inputs(text, "nearly"));

        assertThat(triggered).contains(finding);
        assertThat(spared).doesNotContain(finding, REFUSED, "0 Kafka nodes", "not read");
    }

    static List<Path> kinds() throws IOException {
        try (Stream<Path> files = Files.walk(KINDS)) {
            return files.filter(Files::isRegularFile)
                    .map(KINDS::relativize)
                    .sorted()
                    .toList();
        }
    }

    private List<Path> inputs(String text, String which) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String input : text.split("(?m)^=== ", -1)) {
            String[] head = input.lines().findFirst().orElse("").split(" ", -1);
            if (head[0].equals(which)) {
                Path file = directory.resolve(which).resolve(head[1]);
                Files.createDirectories(file.getParent());
                Charset charset = Charset.forName(head.length > 2 ? head[2] : "UTF-8");
                files.add(Files.writeString(file, input.substring(input.indexOf('\n') + 1), charset));
            }
        }
        return files;
    }

    private static String judge(Path kind, List<Path> files) throws IOException {
        return switch (kind.getName(0).toString()) {
            case "lint" -> lint(files).describe();
            case "client" -> audit(files.getFirst());
            default -> topics(files.getFirst());
        };
    }

    private static LintReport lint(List<Path> files) throws IOException {
        Map<String, byte[]> all = new LinkedHashMap<>();
        for (Path file : files) {
            all.put(file.toString(), Files.readAllBytes(file));
        }
        return ManifestLint.lintBytes(all);
    }

    private static String audit(Path file) {
        try {
            StringBuilder all = new StringBuilder();
            for (ConfiguredClient client : ClientConfigFile.read(file).clients()) {
                all.append(ClientAudit.builder(client.role())
                        .onAnotherClassPath()
                        .build()
                        .audit(client)
                        .describe());
            }
            return all.toString();
        } catch (IllegalArgumentException e) {
            return REFUSED + e.getMessage();
        }
    }

    private static String topics(Path file) {
        try {
            return TopicPolicyFile.read(file).topics().toString();
        } catch (TopicPolicyFileException e) {
            return REFUSED + e.getMessage();
        }
    }
}
