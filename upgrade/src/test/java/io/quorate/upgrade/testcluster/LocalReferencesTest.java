// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.testcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Observed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Kafka takes the colon after a drive letter for the end of a reference's path. */
@DisabledOnOs(OS.WINDOWS)
class LocalReferencesTest {
    @Test
    void reportsWhatKafkaWouldLeaveAndListsAnotherProviderAsUnchecked(@TempDir Path secrets) throws IOException {
        Files.writeString(secrets.resolve("present"), "hunter2");
        Map<String, String> settings = Map.of(
                "config.providers", "own,vault",
                "config.providers.own.class", "org.apache.kafka.common.config.provider.DirectoryConfigProvider",
                "config.providers.vault.class", "a.Vault",
                "present.password", "${own:" + secrets + ":present}",
                "missing.password", "hunter2 ${own:" + secrets + ":missing}",
                "mistyped.password", "${onw:" + secrets + ":present}",
                "other.password", "${vault:ops}");

        Observed<Map<String, String>> found = new LocalReferences(1, settings).findUnresolved();

        assertThat(found.value().orElseThrow()).containsOnlyKeys("missing.password", "mistyped.password");
        assertThat(found.gaps()).singleElement().asString().contains("other.password");
        assertThat(found.toString()).doesNotContain("hunter2");
    }
}
