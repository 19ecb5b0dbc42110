// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code .ci/wine} runs this in a Windows JVM too. */
class CommandRunnerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    @EnabledOnOs(OS.LINUX)
    void aScriptSucceedsAlthoughItsFileCannotBeDeleted() throws IOException {
        // Not even root can delete a directory that has an entry.
        String replace = "file=$(readlink /proc/self/fd/0); rm \"$file\"; mkdir -p \"$file/entry\"; echo \"$file\"";

        CommandRunner.Finished finished = CommandRunner.runScript(List.of("sh"), List.of(replace), TIMEOUT);

        assertThat(finished.exitCode()).isZero();
        assertThat(Files.deleteIfExists(Path.of(finished.output().strip(), "entry")))
                .isTrue();
    }

    @Test
    @EnabledOnOs(OS.WINDOWS)
    void aCommandSucceedsAlthoughItsDaemonKeepsTheOutputOpen(@TempDir Path temp) throws IOException {
        Path source = Files.writeString(temp.resolve("Start.java"), """
                class Start {
                    public static void main(String[] command) throws Exception {
                        if (command.length == 0) {
                            Thread.sleep(60_000);
                        } else {
                            System.out.println(new ProcessBuilder(command).inheritIO().start().pid());
                        }
                    }
                }
                """);
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

        CommandRunner.Finished finished =
                CommandRunner.run(1, List.of(java, source.toString(), java, source.toString()), "", TIMEOUT);

        assertThat(finished.exitCode()).as(finished.output()).isZero();
        ProcessHandle daemon =
                ProcessHandle.of(Long.parseLong(finished.output().strip())).orElseThrow();
        assertThat(daemon.destroyForcibly()).isTrue();
        daemon.onExit().join();
    }
}
