// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.internal.jvm.SharedLife;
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
 * Files of clusters whose JVM was killed: it could not delete them, so the next one does. A directory says which process it
 * belongs to, by its id and its start; one that is to be kept belongs to nobody.
 */
public final class AbandonedFiles {
    private static final Logger LOGGER = LoggerFactory.getLogger(AbandonedFiles.class);
    private static final String PREFIX = "quorate-cluster-";
    private static final String OWNER = SharedLife.OWNER;

    private static final AtomicBoolean DELETED = new AtomicBoolean();

    private AbandonedFiles() {}

    /** Makes a directory; the first time in a process, deletes what others have left first. */
    static Path directoryOfThisProcess() throws IOException {
        Path made = Files.createTempDirectory(PREFIX);
        own(made, ProcessId.of(ProcessHandle.current()));
        if (DELETED.compareAndSet(false, true)) {
            deleteIn(Path.of(System.getProperty("java.io.tmpdir")));
        }
        return made;
    }

    /** Says whose end is the end of a directory. */
    static void own(Path directory, ProcessId owner) {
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

    /** Deletes the directories whose process is gone. What cannot be deleted is left to the next. */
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
