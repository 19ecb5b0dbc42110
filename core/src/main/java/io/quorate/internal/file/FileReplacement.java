// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashSet;
import java.util.Set;

/**
 * Replaces a file atomically, for the writer of backups. The content goes to a temporary file beside the destination, which then takes its
 * name. A symbolic link stays, and the file that it points to is replaced. That file keeps its mode and, where the process may set them,
 * its owner and group. Only its owner can read a file that did not exist before. Not thread-safe.
 */
public final class FileReplacement implements Closeable {
    private static final Set<PosixFilePermission> GROUP_PERMISSIONS =
            Set.of(PosixFilePermission.GROUP_READ, PosixFilePermission.GROUP_WRITE, PosixFilePermission.GROUP_EXECUTE);

    private final Path target;
    private final Path temporary;

    /** Writes the content of a file, and leaves the stream open. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private FileReplacement(Path target) throws IOException {
        this.target = target;
        this.temporary = Files.createTempFile(target.getParent(), target.getFileName() + ".", ".tmp");
    }

    /** Begins to replace or create a file. The destination does not change before a commit. */
    public static FileReplacement begin(Path file) throws IOException {
        return new FileReplacement(followLinks(file.toAbsolutePath()));
    }

    /** Returns whether the path leads to a device or a pipe, which can be written to, but must not be replaced. */
    public static boolean isDeviceOrPipe(Path file) {
        return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
    }

    private static Path followLinks(Path file) throws IOException {
        try {
            // The operating system follows the links first, so that it can refuse a loop, or another user's link in a
            // shared directory.
            Files.readAttributes(file, BasicFileAttributes.class);
            return Files.isSymbolicLink(file) ? file.toRealPath() : file;
        } catch (NoSuchFileException _) {
            return Files.isSymbolicLink(file) ? followLinks(file.resolveSibling(Files.readSymbolicLink(file))) : file;
        }
    }

    /** Returns the file that will be replaced, which is never a symbolic link. */
    public Path target() {
        return target;
    }

    /** Writes the new content to the temporary file. */
    public void write(Content content) throws IOException {
        try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
            content.writeTo(Channels.newOutputStream(channel));
            // Flush before the rename, or a crash could leave an empty file under the destination's name.
            channel.force(true);
        }
        if (Files.isRegularFile(target)) {
            copyOwnershipAndMode();
        }
    }

    private void copyOwnershipAndMode() throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(temporary, PosixFileAttributeView.class);
        if (view == null) {
            return;
        }
        PosixFileAttributes old = Files.readAttributes(target, PosixFileAttributes.class);
        Set<PosixFilePermission> mode = new HashSet<>(old.permissions());
        if (!trySetting(() -> view.setGroup(old.group()))) {
            // These permissions were meant for another group than the one that the new file has.
            mode.removeAll(GROUP_PERMISSIONS);
        }
        trySetting(() -> view.setPermissions(mode));
        trySetting(() -> view.setOwner(old.owner()));
    }

    private interface AttributeChange {
        void apply() throws IOException;
    }

    /** Returns false if the change is refused: only root may give a file away, and some mounts have fixed modes and owners. */
    private static boolean trySetting(AttributeChange change) throws IOException {
        try {
            change.apply();
            return true;
        } catch (FileSystemException _) {
            return false;
        }
    }

    /** Gives the new content the destination's name. */
    public void commit() throws IOException {
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        JournalFile.forceDirectory(target.resolveSibling(""));
    }

    /**
     * Commits, and keeps the old file under another name in the same directory. After a crash, the old content has at least one of the two
     * names.
     *
     * @param kept a name that is free, or that an interrupted call has already given to the old file
     */
    public void commitKeepingOldFileAs(Path kept) throws IOException {
        boolean isLinked = (Files.exists(kept) && Files.isSameFile(kept, target)) || tryLinkingOldFileAs(kept);
        if (!isLinked) {
            // Unlike a copy, a rename needs neither free space nor the permission to read the file.
            Files.move(target, kept);
        }
        JournalFile.forceDirectory(target.resolveSibling(""));
        try {
            commit();
        } catch (IOException e) {
            if (!isLinked) {
                Files.move(kept, target);
            }
            throw e;
        }
    }

    /** Returns false if the file system has no hard links, or allows none to another user's file. */
    private boolean tryLinkingOldFileAs(Path kept) throws IOException {
        try {
            Files.createLink(kept, target);
            return true;
        } catch (FileAlreadyExistsException e) {
            throw e;
        } catch (FileSystemException | UnsupportedOperationException _) {
            return false;
        }
    }

    /** Deletes the new content unless it was committed. */
    @Override
    public void close() throws IOException {
        Files.deleteIfExists(temporary);
    }
}
