// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code quorate-node} restores single keys. {@code NodeScriptOracleIT} compares that with Java's parser on random files. */
@Tag("sweep")
@EnabledOnOs(OS.LINUX)
class NodeScriptRestoreKeysTest {
    private static final Fence FENCE = new Fence("run", 1);
    private static final Path SCRIPT_5 = Path.of("src/test/resources/released/0682cb05/quorate-node");

    @TempDir
    private Path root;

    @ParameterizedTest
    @ValueSource(strings = {"CONFIG", "TEMPLATE"})
    void theOldLinesComeBackAndAllOthersStay(String variable) throws IOException {
        ScriptHost host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        Path file = Files.writeString(root.resolve("file"), "a=first\nb=old\na : x\\\n  \\u00e9\nremoved=${HOST}\\");
        host.set(variable, file.toString());
        host.lifecycle().keepSettings(FENCE, 1, "before");
        Files.writeString(file, "# mine\r\na=new\r\nb = edited\\\r\n  a=1\r\nadded=1\r\n\\u0061=newer\r\n");

        assertThat(host.lifecycle().restoreKeys(FENCE, 1, "before", Set.of("a", "added", "removed")))
                .isTrue();

        assertThat(Files.readString(file))
                .isEqualTo("# mine\r\na : x\\\r\n  \\u00e9\r\nb = edited\\\r\n  a=1\r\nremoved=${HOST}\\\r\n\r\n");
    }

    @Test
    void aConfigureCommandWithASimilarNameIsNotTakenForTheScript() throws IOException {
        ScriptHost host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        Path own = host.program("quorate-node-tools/configure", "cat >/dev/null");
        String script = host.launcher().toString();
        CommandLifecycle lifecycle = CommandLifecycle.builder(Map.of(1, "here"))
                .status("sh", script, "status")
                .stop("true")
                .start("true")
                .install("true")
                .configure("sh", own.toString())
                .keep("sh", script, "keep", "{name}", "{runId}/{token}")
                .restore("true")
                .build();

        assertThat(lifecycle.canRestoreKeys(1)).isFalse();
        assertThat(host.lifecycle().canRestoreKeys(1)).isTrue();
    }

    @Test
    void aMissingCopyAndAFencedCallChangeNothing() throws IOException {
        ScriptHost host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        Files.writeString(host.config(), "a=old\n");
        host.lifecycle().keepSettings(FENCE, 1, "before");
        Files.writeString(host.config(), "a=new\n");

        assertThat(host.lifecycle().restoreKeys(new Fence("run", 2), 1, "other", Set.of("a")))
                .isFalse();
        assertThatThrownBy(() -> host.lifecycle().restoreKeys(FENCE, 1, "before", Set.of("a")))
                .isInstanceOf(FencedException.class);

        assertThat(host.config()).hasContent("a=new");
    }

    @Test
    void theReleasedScriptRestoresNoKeysButItsCopyServesTheCurrentOne() throws IOException {
        ScriptHost host = new ScriptHost(root, SCRIPT_5);
        CommandLifecycle lifecycle = host.lifecycle();
        Files.writeString(host.config(), "a=old\nb=old\n");
        lifecycle.keepSettings(FENCE, 1, "before");
        Files.writeString(host.config(), "a=new\nb=edited\n");

        assertThat(lifecycle.canRestoreKeys(1)).isFalse();
        assertThat(host.run("restore before\na\n", "configure", "run/1").exitCode())
                .isOne();
        assertThat(host.config()).hasContent("a=new\nb=edited");

        host = new ScriptHost(root, ScriptHost.CURRENT_SCRIPT);
        assertThat(lifecycle.status(1).isStopped()).isTrue();

        assertThat(lifecycle.restoreKeys(FENCE, 1, "before", Set.of("a"))).isTrue();
        assertThat(host.config()).hasContent("a=old\nb=edited");
    }
}
