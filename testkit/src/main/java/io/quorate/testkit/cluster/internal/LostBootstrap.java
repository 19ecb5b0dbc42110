// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.TestNode;
import io.quorate.testkit.internal.FileDeletion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works around KAFKA-20839 when a new cluster starts. A controller of Kafka 3.3 to 4.0 that loses its leadership before the bootstrap
 * records are committed, and is elected again, never writes them. The cluster then silently runs at metadata.version 3.0-IV1, without its
 * SCRAM users, and nodes of Kafka 4 exit. A short stall is enough with the shortened quorum timeouts, and only new storage repairs it. Used
 * by {@code ProcessTestCluster}.
 */
public final class LostBootstrap {
    private static final Logger LOGGER = LoggerFactory.getLogger(LostBootstrap.class);

    /** What Kafka 3 and Kafka 4 log. Such a cluster may be unable to answer a request. */
    private static final List<String> SYMPTOMS = List.of(
            "No metadata.version feature level record was found in the log",
            "Unknown metadata version for FeaturesImage");

    private static final String PROBLEM =
            "The controllers lost their bootstrap records in an election during startup (KAFKA-20839)";
    private static final int MAX_ATTEMPTS = 3;

    private LostBootstrap() {}

    /**
     * Starts a cluster, and starts it again on new storage if it has lost its bootstrap records. Storage that existed before is
     * never deleted.
     *
     * @param start formats the nodes that have no storage, starts all, and waits until they have joined
     * @param kill kills all nodes, and waits until they have exited
     */
    public static void startWithRetries(Collection<? extends TestNode> nodes, Runnable start, Runnable kill) {
        if (nodes.stream().allMatch(node -> node.release().isAtLeast(4, 1))
                || !nodes.stream().allMatch(LostBootstrap::expectsBootstrap)) {
            start.run();
            return;
        }
        for (int attempt = 1; !startsWithBootstrap(nodes, start); attempt++) {
            if (attempt == MAX_ATTEMPTS) {
                throw new TestClusterException(
                        PROBLEM + ", " + MAX_ATTEMPTS + " times in a row. Reduce the load on this"
                                + " machine, or use Timeouts.KAFKA_DEFAULTS or Kafka 4.1 or later.");
            }
            LOGGER.warn("{}. Formatting the new cluster again.", PROBLEM);
            kill.run();
            for (TestNode node : nodes) {
                deleteStorageAndRotateLog(node, attempt);
            }
        }
    }

    /** Whether the node's storage is new, and its release writes bootstrap records. Releases before 3.3 write none. */
    private static boolean expectsBootstrap(TestNode node) {
        return node.release().isAtLeast(3, 3) && node.logDirs().stream().noneMatch(Files::exists);
    }

    private static boolean startsWithBootstrap(Collection<? extends TestNode> nodes, Runnable start) {
        try {
            start.run();
        } catch (TestClusterException e) {
            if (Thread.currentThread().isInterrupted()
                    || nodes.stream().noneMatch(LostBootstrap::loggedLostBootstrap)) {
                throw e;
            }
        }
        return nodes.stream().noneMatch(LostBootstrap::loggedLostBootstrap);
    }

    private static boolean loggedLostBootstrap(TestNode node) {
        try {
            // The last line may end within a character, which UTF-8 would reject.
            String log = Files.exists(node.logFile()) ? Files.readString(node.logFile(), ISO_8859_1) : "";
            return SYMPTOMS.stream().anyMatch(log::contains);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + node.logFile(), e);
        }
    }

    private static void deleteStorageAndRotateLog(TestNode node, int attempt) {
        Path log = node.logFile();
        try {
            for (Path logDir : node.logDirs()) {
                FileDeletion.delete(logDir);
            }
            if (Files.exists(log)) {
                Files.move(
                        log,
                        log.resolveSibling(log.getFileName() + "." + attempt),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot reset the files of node " + node.nodeId(), e);
        }
    }
}
