// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a local command and waits for it to exit, killing it at the timeout. Its output goes to a file, not to a pipe, because a daemon that
 * the command starts may keep a pipe open for ever.
 */
final class CommandRunner {
    private static final Logger LOGGER = LoggerFactory.getLogger(CommandRunner.class);
    private static final int MAX_OUTPUT_BYTES = 64 * 1024;

    private CommandRunner() {}

    /**
     * The result of a command that has exited.
     *
     * @param exitCode its exit code
     * @param output what it printed, at most the last 64 KiB unless it ran a script
     */
    record Finished(int exitCode, String output) {
        List<String> lines() {
            return output.lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
        }

        /** Kafka's {@code JmxTool} fails if it is connected and no MBean matches. */
        boolean isNoMatchingMBean() {
            return exitCode == 1 && output.contains("No matched attributes for the queried objects");
        }

        String describe() {
            return "exit code " + exitCode + " and output '" + output.strip() + "'";
        }
    }

    static Finished run(int nodeId, List<String> command, String input, Duration timeout) {
        try {
            Path output = Files.createTempFile("quorate-command", ".out");
            try {
                int exitCode = run(nodeId, new ProcessBuilder(command), input, timeout, output);
                return new Finished(exitCode, tail(output));
            } finally {
                discard(output);
            }
        } catch (IOException e) {
            throw new LifecycleException(
                    nodeId, "Could not run " + command + forNodeSuffix(nodeId) + ": " + e.getMessage(), e);
        }
    }

    /** Keeps the whole output. The script is read from a file, because a write to a full pipe would block beyond the timeout. */
    static Finished runScript(List<String> command, List<String> script, Duration timeout) throws IOException {
        Path input = Files.createTempFile("quorate-command", ".in");
        try {
            Files.writeString(input, String.join("\n", script) + "\n");
            Path output = Files.createTempFile("quorate-command", ".out");
            try {
                int exitCode = run(-1, new ProcessBuilder(command).redirectInput(input.toFile()), "", timeout, output);
                return new Finished(exitCode, new String(Files.readAllBytes(output), UTF_8));
            } finally {
                discard(output);
            }
        } finally {
            discard(input);
        }
    }

    /** Windows cannot delete a file that the command's child or a virus scanner has open, which says nothing about the command's result. */
    private static void discard(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOGGER.warn(
                    "Could not delete the temporary file {}; trying again when the JVM exits ({})", file, e.toString());
            file.toFile().deleteOnExit();
        }
    }

    private static int run(int nodeId, ProcessBuilder builder, String input, Duration timeout, Path output)
            throws IOException {
        List<String> command = builder.command();
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            writeInput(process, input);
            if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new LifecycleException(
                        nodeId,
                        Problem.Kind.OUTCOME_UNKNOWN,
                        command + forNodeSuffix(nodeId) + " timed out after " + Text.duration(timeout)
                                + " and was killed; its effect is unknown. Output: " + tail(output),
                        null);
            }
            return process.exitValue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LifecycleException(
                    nodeId, "Interrupted while running " + command + forNodeSuffix(nodeId) + ".", e);
        } finally {
            process.destroyForcibly();
        }
    }

    /** A command that concerns no node, such as the ZooKeeper shell, has a negative node id. */
    private static String forNodeSuffix(int nodeId) {
        return nodeId < 0 ? "" : " for node " + nodeId;
    }

    private static void writeInput(Process process, String input) {
        try (OutputStream stream = process.getOutputStream()) {
            stream.write(input.getBytes(UTF_8));
        } catch (IOException _) {
            // The command does not read its input. That is no failure: its exit code says whether it did its work.
        }
    }

    private static String tail(Path output) throws IOException {
        byte[] all = Files.readAllBytes(output);
        int from = Math.max(0, all.length - MAX_OUTPUT_BYTES);
        return new String(all, from, all.length - from, UTF_8);
    }
}
