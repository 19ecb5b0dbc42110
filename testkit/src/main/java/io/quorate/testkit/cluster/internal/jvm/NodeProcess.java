// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.internal.Await;
import io.quorate.testkit.time.Time;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The process of a node or a test application: a child of this JVM, or a shared cluster's node that was taken over. For a process that was
 * taken over, {@code child} is null, so neither its standard input nor its exit code is available.
 */
public final class NodeProcess {
    private static final AtomicLong METRIC_REQUEST_COUNT = new AtomicLong();
    private static final Duration METRIC_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration EXIT_CODE_TIMEOUT = Duration.ofSeconds(5);
    /** Environment variables that would silently change the options or the class path of the child JVM. */
    private static final Set<String> NOT_INHERITED =
            Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS", "CLASSPATH");

    private static final Path PROC = Path.of("/proc");

    private final ProcessHandle process;
    private final @Nullable Process child;

    private NodeProcess(ProcessHandle process, @Nullable Process child) {
        this.process = process;
        this.child = child;
    }

    public static NodeProcess takeOver(ProcessHandle process) {
        return new NodeProcess(process, null);
    }

    public static NodeProcess start(List<String> command, Path directory, Path log) {
        return start(command, directory, log, Map.of());
    }

    public static NodeProcess start(List<String> command, Path directory, Path log, Map<String, String> environment) {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(new File(log.toString())));
        builder.environment().keySet().removeIf(name -> name.startsWith("KAFKA_") || NOT_INHERITED.contains(name));
        // Else the C library keeps an arena for each of a broker's many threads.
        builder.environment().put("MALLOC_ARENA_MAX", "2");
        builder.environment().putAll(environment);
        try {
            Process child = builder.start();
            return new NodeProcess(child.toHandle(), child);
        } catch (IOException e) {
            throw new TestClusterException(
                    "Cannot start " + command.get(0) + " in " + directory + ": " + e.getMessage(), e);
        }
    }

    public boolean isAlive() {
        return process.isAlive() && (child != null || !isZombie());
    }

    /** In a container, there may be no init process that reaps an orphan, which then remains as a zombie after it has exited. */
    private boolean isZombie() {
        try {
            return Files.exists(PROC)
                    && Files.readString(PROC.resolve(process.pid() + "/stat")).contains(") Z ");
        } catch (IOException e) {
            return true; // it has ended meanwhile
        }
    }

    public ProcessHandle handle() {
        return process;
    }

    public long pid() {
        return process.pid();
    }

    /**
     * Sends a metric request to the process's standard input, and waits for the response file; see {@link NodeMetric}. Returns an empty map
     * if the process does not respond.
     *
     * @param directory the directory for the response file
     */
    public SortedMap<String, Double> metrics(Path directory, String pattern, String attribute) {
        if (child == null) {
            throw new UnsupportedOperationException(
                    "Cannot read " + pattern + ": the node was started by another JVM. To read metrics, do not"
                            + " share the cluster (shared(), -Dquorate.testkit.shared)");
        }
        Path answer = directory.resolve("metric-" + METRIC_REQUEST_COUNT.incrementAndGet());
        try {
            send(child, String.join("\t", pattern, attribute, answer.toString()));
            // A node answers within milliseconds, and some tests read thousands of metrics.
            Await.until(Time.system(), METRIC_TIMEOUT, Duration.ofMillis(2), () -> Files.exists(answer) || !isAlive());
            return Files.exists(answer) ? NodeMetric.readAndDelete(answer) : Collections.emptySortedMap();
        } catch (IOException e) {
            return Collections.emptySortedMap(); // it has ended
        }
    }

    /** Describes the exit, for messages. Waits briefly, because the JDK gets the exit code a moment after the process has exited. */
    public String describeExit() {
        return child != null && awaitEnd(EXIT_CODE_TIMEOUT) ? "exited with code " + child.exitValue() : "has exited";
    }

    /**
     * Starts a controlled shutdown, with SIGTERM if the system has it. Uses the handle, because {@code Process.destroy} also closes
     * standard input, on which {@link NodeMain} halts at once.
     */
    public void askToStop() {
        if (process.supportsNormalTermination()) {
            process.destroy();
        } else {
            askToStopWithoutSignal();
        }
    }

    /** For Windows, where {@code destroy()} kills. */
    void askToStopWithoutSignal() {
        if (!isAlive()) {
            return;
        }
        if (child == null) {
            throw new UnsupportedOperationException("Cannot shut down process " + pid()
                    + ": this system has no SIGTERM, and the node was started by another JVM. Do not share the cluster"
                    + " (shared(), -Dquorate.testkit.shared), or kill the node");
        }
        try {
            send(child, NodeMain.STOP);
        } catch (IOException e) {
            if (!awaitEnd(EXIT_CODE_TIMEOUT)) {
                throw new TestClusterException("Cannot ask process " + pid() + " to shut down", e);
            }
        }
    }

    private static void send(Process node, String line) throws IOException {
        OutputStream lifeline = node.getOutputStream();
        synchronized (lifeline) {
            lifeline.write((line + "\n").getBytes(UTF_8));
            lifeline.flush();
        }
    }

    public void kill() {
        process.destroyForcibly();
    }

    /** Waits for its end, and returns whether it came in time. */
    public boolean awaitEnd(Duration atMost) {
        if (child == null) {
            return Await.until(Time.system(), atMost, () -> !isAlive());
        }
        try {
            return child.waitFor(atMost.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TestClusterException("Interrupted while waiting for process " + process.pid() + " to exit", e);
        }
    }
}
