// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.internal.FileDeletion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates temporary cluster directories, and deletes those that a killed JVM left behind. A file in each directory names the process that
 * owns the directory, by pid and start time. A directory that is to be kept has no such file, and is never deleted as abandoned. Used by
 * {@link ClusterFiles}.
 */
public final class AbandonedFiles {
    /** The file in a cluster's directory that names the owning process. The directory counts as abandoned once that process has exited. */
    public static final String OWNER = "owner";

    private static final Logger LOGGER = LoggerFactory.getLogger(AbandonedFiles.class);
    private static final String PREFIX = "quorate-cluster-";

    private static final AtomicBoolean CLEANUP_STARTED = new AtomicBoolean();

    private AbandonedFiles() {}

    /** Creates a temporary directory that this JVM owns. The first call in a JVM also deletes the abandoned directories. */
    static Path createOwnedDirectory() throws IOException {
        Path made = Files.createTempDirectory(PREFIX);
        recordOwner(made, ProcessId.of(ProcessHandle.current()));
        if (CLEANUP_STARTED.compareAndSet(false, true)) {
            deleteIn(Path.of(System.getProperty("java.io.tmpdir")));
        }
        return made;
    }

    /** Records the process that owns the directory, so that a later test run deletes the directory once that process has ended. */
    static void recordOwner(Path directory, ProcessId owner) {
        try {
            Files.writeString(directory.resolve(OWNER), owner.toString(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot record the owner of " + directory, e);
        }
    }

    static void disown(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(OWNER));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot mark " + directory + " to be kept", e);
        }
    }

    /** Deletes the cluster directories whose owner has exited. Files that cannot be deleted are left to a later test run. */
    public static void deleteIn(Path parent) {
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path directory : directories) {
                Path owner = directory.resolve(OWNER);
                if (Files.isReadable(owner) && isGone(Files.readString(owner, UTF_8))) {
                    delete(directory);
                }
            }
        } catch (IOException e) {
            LOGGER.debug("Cannot delete all files of abandoned test clusters", e);
        }
    }

    static boolean delete(Path directory) {
        return FileDeletion.tryDelete(directory, directory.resolve(OWNER));
    }

    private static boolean isGone(String owner) {
        return ProcessId.parse(owner)
                .filter(process -> process.find().isEmpty())
                .isPresent();
    }
}
