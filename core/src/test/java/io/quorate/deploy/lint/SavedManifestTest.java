// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.file.TextFile;
import java.net.URL;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Files as editors save them give the same result as clean ones, or a message that names the cause. */
class SavedManifestTest {
    @Test
    void propertiesMayBeInLatin1() throws Exception {
        URL latin =
                Objects.requireNonNull(SavedManifestTest.class.getResource("/lint/cases/latin-1-server.properties"));
        String text = TextFile.readProperties(Path.of(latin.toURI()));

        assertThat(text).startsWith("# Broker f\u00fcr Z\u00e4hler");
        assertThat(new EditedFile("server.properties", text).report().nodes()).hasSize(1);
    }

    @Test
    void aMarkThatWasLeftInTheTextChangesNothing() {
        assertThat(new EditedFile(
                                "compose.yaml", "\uFEFF" + EditedFile.compose().text())
                        .report()
                        .isClean())
                .isTrue();
        assertThat(new EditedFile("server.properties", "\uFEFFprocess.roles=broker\nnode.id=1\n")
                        .report()
                        .nodes())
                .singleElement()
                .asString()
                .contains("(id 1, broker)");
    }

    @Test
    void propertiesAreReadAsJavaReadsThem() {
        EditedFile file = EditedFile.properties(
                "process.roles : broker",
                "node.id 4",
                "auto.create.topics.enable=FALSE ",
                "default.replication.factor = 3",
                "min.insync.replicas = 2",
                "listeners = \\",
                "   PLAINTEXT://:9092",
                "log.dirs = /data/a");

        assertThat(file.findings()).isEmpty();
        assertThat(file.report().nodes()).singleElement().asString().contains("(id 4, broker)");
    }

    @Test
    void quotesAreAPartOfAPropertyAndNoneOfAVariable() {
        String[] properties = {"process.roles=broker", "node.id=4", "log.dirs=\"/data/a\"", "num.partitions=3..6"};

        assertThat(EditedFile.properties(properties).saidBy(LintRule.K34))
                .containsExactly(
                        "log.dirs is \"/data/a\", but must be unquoted, because Kafka treats the quotes as part of"
                                + " the value: Kafka does not start",
                        "num.partitions is 3..6, but must be an integer: Kafka does not start");
        assertThat(new EditedFile(
                                "kafka.env",
                                "export KAFKA_PROCESS_ROLES='broker'\nKAFKA_NODE_ID=\"4\" # one\nKAFKA_LOG_DIRS=\"/data/a\"\n")
                        .saidBy(LintRule.K34))
                .isEmpty();
    }
}
