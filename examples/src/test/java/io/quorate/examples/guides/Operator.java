// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** What a program that {@link HostsIT} runs can do to its hosts. */
final class Operator {
    private Operator() {}

    /** Runs a script as root, in root's home, and returns its output. */
    static String on(int host, String script) {
        return run("on", String.valueOf(host), script);
    }

    static void write(int host, String file, String text) {
        on(host, "cat >" + file + " <<'END_OF_FILE'\n" + text + "\nEND_OF_FILE");
    }

    static void installNodeScript(int host) throws IOException {
        on(host, Guide.of("upgrades/hosts").block("sh", "sudoers"));
    }

    /** Returns at once; the firewall ends the outage by itself. */
    static void rejectSshForFiveSeconds(int host) {
        firewall(host, "add element ip firewall outage { 22 timeout 5s }");
    }

    static void assertSshWasRejected(int host) {
        assertThat(firewall(host, "list chain ip firewall input")).containsPattern("counter packets [1-9]");
    }

    private static String firewall(int host, String command) {
        return run("ip", "netns", "exec", "kafka-" + host, "nft", command);
    }

    private static String run(String... command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.onExit().join().exitValue())
                    .as("%s: %s", List.of(command), output)
                    .isZero();
            return output.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
