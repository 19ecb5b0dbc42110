// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.topology.ClusterTopology;
import io.quorate.topology.ClusterTopologyBuilder;
import io.quorate.topology.QuorumKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;

/** Runs generated scripts in a temporary directory. The property {@code gate.shell} can name another shell. */
abstract class ScriptFixture {
    @TempDir
    Path directory;

    static ClusterTopologyBuilder base() {
        return ClusterTopology.builder("q1Sh-9_ISia_zwGINzRvyQ").release("4.4.0");
    }

    static ClusterTopologyBuilder three() {
        return base().quorum(QuorumKind.DYNAMIC).combined(1, 2, 3);
    }

    static KubernetesManifests manifests(ClusterTopologyBuilder topology) {
        return KubernetesManifests.builder(topology.build()).build();
    }

    static Object at(Object root, Object... path) {
        Object node = root;
        for (Object step : path) {
            node = Objects.requireNonNull(
                    step instanceof Integer index ? ((List<?>) node).get(index) : ((Map<?, ?>) node).get(step));
        }
        return node;
    }

    void write(String name, String content) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    String run(String script) throws Exception {
        Path output = directory.resolve("output");
        Process shell = new ProcessBuilder(System.getProperty("gate.shell", "sh"), "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(shell.waitFor(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            shell.destroyForcibly();
        }
        return Files.readString(output);
    }
}
