// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directory of a cluster, and whether to keep or delete it when the cluster is closed. */
public final class ClusterFiles {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterFiles.class);

    private final Path directory;
    private volatile boolean kept;

    private ClusterFiles(Path directory, boolean kept) {
        this.directory = directory;
        this.kept = kept;
    }

    /**
     * Uses the directory that the user chose, which is kept. If there is none, creates a temporary directory, which is deleted by default.
     */
    public static ClusterFiles in(@Nullable Path chosen) {
        try {
            return chosen == null
                    ? new ClusterFiles(AbandonedFiles.createOwnedDirectory(), false)
                    : new ClusterFiles(
                            Files.createDirectories(chosen.toAbsolutePath().normalize()), true);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create the directory of a test cluster", e);
        }
    }

    /** Makes this JVM the owner of the directory of a shared cluster that its previous user left running. */
    public static ClusterFiles takeOver(Path directory) {
        ClusterFiles files = new ClusterFiles(directory, false);
        files.recordOwner(ProcessId.of(ProcessHandle.current()));
        return files;
    }

    /** Records the process that owns the directory, so that a later test run deletes the directory once that process has ended. */
    public void recordOwner(ProcessId owner) {
        AbandonedFiles.recordOwner(directory, owner);
    }

    public Path directory() {
        return directory;
    }

    public Path ofNode(int nodeId) {
        return directory.resolve("node-" + nodeId);
    }

    public boolean isKept() {
        return kept;
    }

    public void keep() {
        if (!kept) {
            kept = true;
            AbandonedFiles.disown(directory);
        }
    }

    public void deleteUnlessKept() {
        if (!kept && !AbandonedFiles.delete(directory)) {
            LOGGER.warn("Cannot delete all files in {}; a later test run will try again", directory);
        }
    }
}
