// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code quorate-node} compares a node's access settings with a saved copy. */
@Tag("sweep")
@EnabledOnOs(OS.LINUX)
class NodeScriptComparisonTest {
    private static final Fence FENCE = new Fence("run", 1);
    private static final String JAAS = "listener.name.client.plain.sasl.jaas.config";
    private static final String BEFORE = JAAS + "=Login required user_a=\"hunter2\" user_b=\"hunter3\";\n";
    private static final Path EARLIER_SCRIPT = Path.of("src/test/resources/released/6597e731/quorate-node");

    @TempDir
    private Path root;

    private ScriptHost host;

    @BeforeEach
    void prepare() throws IOException {
        host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        Files.writeString(host.config(), BEFORE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONFIG", "TEMPLATE"})
    void tellsALaterEditFromTheRunsChangeAndPrintsNoValue(String variable) throws IOException {
        Path file = Files.writeString(root.resolve("edited.properties"), BEFORE + "ssl.client.auth=none\n");
        host.set(variable, file.toString());
        host.lifecycle().keepSettings(FENCE, 1, "before");
        host.lifecycle().applyConfig(FENCE, 1, ConfigChange.setting("sasl.enabled.mechanisms", "PLAIN"));
        Files.writeString(file, JAAS + "=Login required user_a=\"hunter2\";\nsasl.enabled.mechanisms=PLAIN\nb=1\n");

        assertThat(compare())
                .isEqualTo(Map.of(
                        JAAS,
                        SettingDifference.AFTER_LAST_WRITE,
                        "ssl.client.auth",
                        SettingDifference.AFTER_LAST_WRITE,
                        "sasl.enabled.mechanisms",
                        SettingDifference.BEFORE_LAST_WRITE));
        assertThat(host.run("compare:before\n", "next-start").output()).doesNotContain("hunter", "user_");

        assertThat(host.lifecycle().restoreSettings(FENCE, 1, "before")).isTrue();
        assertThat(compare()).isEmpty();
    }

    @Test
    void anotherLayoutOfTheSameValueIsNoEdit() throws IOException {
        host.lifecycle().keepSettings(FENCE, 1, "before");
        Files.writeString(host.config(), "# users\r\n" + BEFORE.replace(" user_", "  \\\r\n    user_"));

        assertThat(compare()).isEmpty();
    }

    @Test
    void aWriteThatChangesNothingLeavesOnlyOnePrivateCopy() throws IOException {
        host.lifecycle().keepSettings(FENCE, 1, "before");

        assertThat(host.lifecycle().restoreSettings(FENCE, 1, "before")).isTrue();

        assertThat(root).isDirectoryNotContaining("glob:**/server.properties.*");
        assertThat(Files.getPosixFilePermissions(root.resolve("state/settings/.last-written")))
                .allMatch(permission -> permission.name().startsWith("OWNER"));
    }

    @Test
    void theCopyOfAnEarlierScriptCanBeCompared() throws IOException {
        host = new ScriptHost(root, EARLIER_SCRIPT);
        assertThat(host.run("", "keep", "before", "run/1").exitCode()).isZero();
        assertThat(host.run("set " + JAAS + "=Login required;\n", "configure", "run/1")
                        .exitCode())
                .isZero();

        host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);

        assertThat(compare()).isEqualTo(Map.of(JAAS, SettingDifference.UNKNOWN));
    }

    @Test
    void aMissingCopyIsNotTakenForAnEqualOne() {
        assertThat(host.lifecycle().compareAccessSettings(1, "before").value()).isEmpty();
    }

    @Test
    void aFailedCopyHasACauseSoThatARunDoesNotGoOnWithoutIt() throws IOException {
        Files.createDirectories(root.resolve("state"));
        Files.createFile(root.resolve("state/settings"));

        assertThatThrownBy(() -> host.lifecycle().keepSettings(FENCE, 1, "before"))
                .hasCauseInstanceOf(IOException.class);
    }

    private Map<String, SettingDifference> compare() {
        return host.lifecycle().compareAccessSettings(1, "before").orElseThrow();
    }
}
