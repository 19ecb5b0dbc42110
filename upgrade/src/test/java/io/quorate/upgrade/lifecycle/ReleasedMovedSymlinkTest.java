// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.ReleasedFile;
import io.quorate.upgrade.version.KafkaVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The state that {@code script=4} left on a host without systemd, opened by the current script.
 *
 * <p>Kafka ran 4.3.1 from a directory whose name tells no version, with its configuration inside. The symlink was moved to 4.4.0 meanwhile.
 * A run then saved the file, and stopped the node. The sample has the symlink {@code releases/4.3.1} as text, with {@code HOST} for the
 * host's directory.
 */
@Tag("sweep")
@EnabledOnOs(OS.LINUX)
class ReleasedMovedSymlinkTest {
    private static final Fence OWNER = new Fence("6f1c7a52-0b0e-4c59-9a44-3d2f5e8b7c10", 1);

    @TempDir
    private Path root;

    @Test
    void theNodeReturnsToItsFormerReleaseAndThatReleasesFile() throws IOException {
        ScriptHost host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        Path former = unpack(host, "vendor/patched", "4.3.1", "broker.rack=real");
        unpack(host, "releases/4.4.0", "4.4.0", "broker.rack=example");
        host.link("releases/4.4.0");
        Path file = root.resolve("current/server.properties");
        host.set("CONFIG", file.toString());
        Path state = Files.move(ReleasedFile.of("6597e731/node-state").copyTo(root), root.resolve("state"));
        Path link = state.resolve("releases/4.3.1");
        Path target = Path.of(Files.readString(link).strip().replace("HOST", root.toString()));
        Files.delete(link);
        Files.createSymbolicLink(link, target);
        CommandLifecycle lifecycle = host.lifecycle();

        lifecycle.install(OWNER, 1, KafkaVersion.of("4.3.1"));

        assertThat(root.resolve("current").toRealPath()).isEqualTo(former.toRealPath());
        assertThat(file).hasContent("broker.rack=real");

        Files.writeString(file, "broker.rack=edited\n");

        assertThat(lifecycle.restoreSettings(OWNER, 1, "before")).isTrue();
        assertThat(file).hasContent("broker.rack=real");
    }

    private Path unpack(ScriptHost host, String directory, String release, String setting) throws IOException {
        host.program(directory + "/bin/kafka-server-start.sh", "");
        host.program(directory + "/libs/kafka_2.13-" + release + ".jar", "");
        Files.writeString(root.resolve(directory, "server.properties"), setting + "\n");
        return root.resolve(directory);
    }
}
