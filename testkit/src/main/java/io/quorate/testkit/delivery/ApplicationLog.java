// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.load.WorkloadException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the processes of an application wrote to standard output and error in one run. {@link TestApplication} creates it, for the messages
 * of a failed check.
 */
final class ApplicationLog {
    private static final int TAIL_LENGTH = 6_000;
    private static final Pattern FRAME = Pattern.compile("\\s+(at \\S+\\(|\\.\\.\\. \\d+ )");
    private static final Pattern EXCEPTION =
            Pattern.compile("Caused by: |Exception in thread |[\\w.$]+(Exception|Error)(:|$)");

    private final TestCluster cluster;
    private final Path file;
    private @Nullable Path kept;

    ApplicationLog(TestCluster cluster, Path file) {
        this.cluster = cluster;
        this.file = file;
    }

    /** Names the logs in a failure, which keeps its type and its cause. */
    static RuntimeException withLogs(RuntimeException failure, String logs) {
        if (logs.isEmpty()) {
            return failure;
        }
        if (failure.getClass() != WorkloadException.class) {
            failure.addSuppressed(new WorkloadException(logs.strip(), null));
            return failure;
        }
        WorkloadException named = new WorkloadException(failure.getMessage() + logs, failure.getCause());
        named.setStackTrace(failure.getStackTrace());
        Stream.of(failure.getSuppressed()).forEach(named::addSuppressed);
        return named;
    }

    Path file() {
        return file;
    }

    /** The end of the log, indented, with one stack frame for each exception. It includes the last cause, however much follows that. */
    String tail() {
        StringBuilder tail = new StringBuilder();
        String cause = "";
        // Unlike Files.lines, this accepts bytes of another encoding.
        try (var lines = new BufferedReader(new InputStreamReader(Files.newInputStream(file), UTF_8))) {
            boolean afterFrame = false;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                boolean frame = FRAME.matcher(line).lookingAt();
                if (!frame || !afterFrame) {
                    tail.append(line).append('\n');
                    tail.delete(0, Math.max(0, tail.length() - TAIL_LENGTH));
                }
                afterFrame = frame;
                cause = EXCEPTION.matcher(line).lookingAt() ? line : cause;
            }
        } catch (IOException e) {
            return "    (no log: " + e + ")";
        }
        return ((tail.indexOf(cause) < 0 ? cause + "\n...\n" : "") + tail).indent(4);
    }

    /** Copies the log to a file that outlasts the test, and returns a line that names it, with a leading line break. */
    synchronized String keep() {
        try {
            if (kept == null) {
                Path copy = Files.createTempFile(reserveLastingDirectory(), "application-", ".log");
                // Replacing the file would lose its owner-only permissions.
                try (OutputStream out = Files.newOutputStream(copy)) {
                    Files.copy(file, out);
                }
                kept = copy;
            }
            return "\nThe application's log is kept in " + kept;
        } catch (IOException | RuntimeException e) {
            // This must not hide the failure of the check.
            return "\nThe application's log could not be kept: " + e;
        }
    }

    /**
     * Returns the cluster's directory, and tells the cluster to keep its files. Falls back to the temporary directory if the cluster is not
     * the test's own or its directory is gone: a test may assert on its report after it has closed the cluster.
     */
    private Path reserveLastingDirectory() {
        if (cluster.isOwn() && Files.isDirectory(cluster.directory())) {
            cluster.keepFiles();
            return cluster.directory();
        }
        return Path.of(System.getProperty("java.io.tmpdir"));
    }
}
