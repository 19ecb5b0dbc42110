// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.cluster.Observed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup that a released version wrote of a cluster with something in every section. */
@ParameterizedClass
@ValueSource(strings = {"76c3d39", "2319528"})
class ReleasedBackupTest {
    private final ReleasedFile file;
    private final ClusterBackup backup;

    ReleasedBackupTest(String release) {
        file = ReleasedFile.of(release + "/cluster-backup.json");
        backup = ClusterBackup.readFrom(file.path());
    }

    @Test
    void hasWhatARestoreNeeds() {
        assertThat(backup.clusterId()).isEqualTo("q1Sh-9_ISia_zwGINzRvyQ");
        assertThat(backup.isComplete()).isTrue();
        assertThat(in(backup.topics(), "orders").replicas()).isEqualTo(List.of(List.of(1), List.of(1)));
        assertThat(in(backup.configs(ConfigScope.TOPIC), "orders").values())
                .isEqualTo(Map.of("min.insync.replicas", "1", "retention.ms", "86400000"));
        var offsets = in(backup.groups(), "billing").offsets();
        assertThat(in(offsets, new TopicPartition("orders", 0)).commit()).satisfies(commit -> {
            assertThat(commit.offset()).isEqualTo(3);
            assertThat(commit.metadata()).isEqualTo("a note");
        });
        assertThat(backup.access().acls().value().orElseThrow()).hasSize(2);
        assertThat(backup.access().quotas().value().orElseThrow()).hasSize(2);
        assertThat(backup.access().scramUsers().value().orElseThrow()).containsOnlyKeys("alice", "quorate");
    }

    @Test
    void isWrittenAgainWhole(@TempDir Path directory) throws IOException {
        Path again = directory.resolve("again.json");
        backup.writeTo(again);

        ReleasedFile.assertWhole(file.text(), Files.readString(again));
    }

    private static <K, V> V in(Observed<Map<K, V>> section, K key) {
        return Objects.requireNonNull(section.value().orElseThrow().get(key));
    }
}
