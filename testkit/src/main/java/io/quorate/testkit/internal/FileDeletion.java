// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;

/**
 * Deletes files and directory trees, and follows no link. Kafka's snapshots and the JVM's class data archives are read-only, and Windows
 * deletes those only after they are made writable. Nodes run this class too, so it uses only the JDK.
 */
public final class FileDeletion {
    private FileDeletion() {}

    /** Deletes a file or a tree, if it exists. */
    public static void delete(Path path) throws IOException {
        for (Path child : children(path)) {
            delete(child);
        }
        deleteEntry(path);
    }

    /** Deletes as much of a temporary file or tree as it can, and returns whether it is gone. */
    public static boolean tryDelete(Path path) {
        return tryDelete(path, path);
    }

    /** The same, but a {@code marker} in the directory stays as long as anything else does, so that a later clean-up finds the rest. */
    public static boolean tryDelete(Path path, Path marker) {
        try {
            boolean empty = true;
            for (Path child : children(path)) {
                empty &= child.equals(marker) || tryDelete(child);
            }
            if (empty) {
                delete(path);
            }
            return empty;
        } catch (IOException e) {
            return false;
        }
    }

    private static List<Path> children(Path path) throws IOException {
        try {
            var attributes = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            // A Windows junction is both a directory and "other".
            if (!attributes.isDirectory() || attributes.isOther()) {
                return List.of();
            }
            try (Stream<Path> children = Files.list(path)) {
                return children.toList();
            }
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw new IOException("Cannot list " + path, e);
        }
    }

    private static void deleteEntry(Path path) throws IOException {
        try {
            Files.deleteIfExists(path);
        } catch (AccessDeniedException e) {
            if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                    || !path.toFile().setWritable(true)) {
                throw e;
            }
            Files.deleteIfExists(path);
        }
    }
}
