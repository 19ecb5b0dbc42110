// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.deploy.lint.LintFinding;
import io.quorate.deploy.lint.LintReport;
import io.quorate.deploy.lint.ManifestFile;
import io.quorate.deploy.lint.ManifestLint;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.Listener;
import io.quorate.topology.QuorumKind;
import io.quorate.topology.TopologyNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Files that a released version rendered run somewhere, on storage that was formatted with names worked out from the topology. */
class ReleasedClusterTest {
    private static final ClusterTopology TOPOLOGY = ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
            .name("orders")
            .release("4.3.1")
            .quorum(QuorumKind.DYNAMIC)
            .controllers(1, 2, 3)
            .brokers(11, 12, 13)
            .spreadOver("a", "b", "c")
            .build();

    /** That release mounted volumes above the one that the image declares, so {@code docker compose down} deletes records. */
    @Test
    void ofRenderedFilesOnlyTheVolumesAreFound() throws IOException {
        LintReport report = lint("rendered");

        assertThat(report.findings())
                .as(report.describe())
                .isNotEmpty()
                .allMatch(finding -> finding.breaks().startsWith("the image declares a volume at /var/lib/kafka/data"));
        assertThat(report.unreadable()).isEmpty();
        assertThat(report.nodes()).hasSize(6);
    }

    @Test
    void whatWasWrongInAFileIsStillFound() throws IOException {
        assertThat(lint("compose.yaml").findings())
                .extracting(LintFinding::rule)
                .extracting(Enum::name)
                .contains("K03", "K08", "K14", "K15", "K17", "K26", "K28");
    }

    /** A node refuses to start on storage with another id, and a client finds nobody under another name. */
    @Test
    void derivedNamesAreTheSame() {
        assertThat(TOPOLOGY.nodes().values())
                .extracting(node -> node.nodeId() + " " + TOPOLOGY.directoryId(node))
                .containsExactly(
                        "1 iQL2jKvBM3u22R9OY1S6Bg",
                        "2 kkSLMk0mOCqQmY6zSVgd9g",
                        "3 TcxJU21mObiv0X5UBaIroA",
                        "11 vmbMVVHDNbSUqS5c4tscug",
                        "12 h1VKLhYfPGm9pIukrzaUHA",
                        "13 IK7_3FhPMyCLLcFhnYUDNA");
        assertThat(TOPOLOGY.bootstrapServers(Listener.INTERNAL)).isEqualTo("kafka-11:9092,kafka-12:9092,kafka-13:9092");
        assertThat(ClientProperties.of(TOPOLOGY, Listener.INTERNAL).path()).isEqualTo("client.properties");
    }

    @Test
    void aGrownClusterKeepsItsAddressesAndFormatCommands() throws IOException {
        ClusterTopology one = ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ")
                .release("4.4.0")
                .quorum(QuorumKind.DYNAMIC)
                .node(node(5))
                .build();
        ClusterTopology grown = one.toBuilder()
                .node(node(2))
                .node(node(7))
                .build()
                .changeFrom(one)
                .topology();

        List<String> lines = new ArrayList<>();
        for (int id : grown.nodes().keySet()) {
            Stream.of(
                            "node.id",
                            "log.dirs",
                            "advertised.listeners",
                            "controller.quorum.voters",
                            "controller.quorum.bootstrap.servers")
                    .forEach(key ->
                            lines.add(key + "=" + ServerProperties.of(grown, id).get(key)));
            lines.add(
                    StorageFormat.of(grown, id, "server.properties").arguments().toString());
        }

        assertThat(lines)
                .isEqualTo(Files.readAllLines(
                        ReleasedFile.of("bb4c173/grown-topology.txt").path()));
    }

    private static TopologyNode node(int id) {
        return TopologyNode.combined(id)
                .host("kafka-" + id)
                .logDir("/data/kafka")
                .build();
    }

    private static LintReport lint(String name) throws IOException {
        Path released = ReleasedFile.of("76c3d39").path();
        List<ManifestFile> files = new ArrayList<>();
        try (Stream<Path> found = Files.walk(released.resolve(name))) {
            for (Path file : found.filter(Files::isRegularFile).sorted().toList()) {
                files.add(new ManifestFile(released.relativize(file).toString(), Files.readString(file)));
            }
        }
        return ManifestLint.lint(files);
    }
}
