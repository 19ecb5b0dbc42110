// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A file of lines that survives a crash of the machine. The file journals of reassignments and upgrades append a record to it before a
 * step, and read it to resume a run.
 *
 * <p>A line is a checksum of eight hexadecimal digits, a space and a JSON object ({@link JournalLines}). {@link #append} returns only when
 * its lines are on the disk. So a last line without a line break belongs to an append that never returned: readers ignore it, and
 * {@link #open} cuts it off.
 *
 * <p>The directory is locked until the file is closed, so there is one owner at a time. Not thread-safe.
 */
public final class JournalFile implements AutoCloseable {
    private static final int BLOCK_BYTES = 1 << 16;

    private final Path file;
    private FileChannel channel;
    private final FileLease lease;
    private final ExceptionFactory exceptions;
    /** Set after a failed write and by {@link #delete}; every later append is refused. */
    private boolean refusesWrites;

    /** Creates the journal exception of the calling module, which this module does not know. */
    @FunctionalInterface
    public interface ExceptionFactory {
        /** Returns the exception to throw. */
        RuntimeException create(String message, @Nullable Exception cause);
    }

    /** Receives the lines of a file, in order. */
    @FunctionalInterface
    public interface LineHandler {
        /** Receives the text of a line without its checksum. {@code where} names the line and the file, for messages. */
        void handle(String text, String where);
    }

    private JournalFile(Path file, FileChannel channel, FileLease lease, ExceptionFactory exceptions) {
        this.file = file;
        this.channel = channel;
        this.lease = lease;
        this.exceptions = exceptions;
    }

    /** Encodes an id as the name of a file or directory. Separators and dots are escaped, so no id can lead to another directory. */
    public static String fileNameFor(String id) {
        if (id.isEmpty()) {
            throw new IllegalArgumentException("A journal id must not be empty");
        }
        return URLEncoder.encode(id, StandardCharsets.UTF_8).replace(".", "%2E").replace("*", "%2A");
    }

    /**
     * Locks the file's directory, and opens the file for appending after its last complete line. Creates the file and the directory if
     * needed.
     *
     * @param purpose what the owner does, for the message to whoever is refused the lock
     * @throws FileLease.HeldException if somebody else has locked the directory
     */
    public static JournalFile open(Path file, String purpose, ExceptionFactory exceptions) throws IOException {
        Path directory = file.toAbsolutePath().resolveSibling("");
        Files.createDirectories(directory);
        FileLease lease = FileLease.take(directory, purpose);
        try {
            FileChannel channel = FileChannel.open(
                    file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            try {
                channel.truncate(endOfLastLine(channel));
                channel.position(channel.size());
                channel.force(true);
                forceDirectory(directory);
                return new JournalFile(file, channel, lease, exceptions);
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            lease.close();
            throw e;
        }
    }

    /** Forces the directory's entries to the disk. Otherwise a power failure can lose the name of a new or renamed file. */
    static void forceDirectory(Path directory) {
        try (FileChannel opened = FileChannel.open(directory, StandardOpenOption.READ)) {
            opened.force(true);
        } catch (IOException _) {
            // Where a directory cannot be opened, as on Windows, its entries are written by the file system itself.
            return;
        }
    }

    /** Returns the position after the last line break, or 0 if there is none. Searches backwards, a block at a time. */
    private static long endOfLastLine(FileChannel channel) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        for (long end = channel.size(); end > 0; ) {
            long from = Math.max(0, end - BLOCK_BYTES);
            block.clear().limit((int) (end - from));
            int read = 0;
            while (block.hasRemaining() && read >= 0) {
                read = channel.read(block, from + block.position());
            }
            for (int i = block.position() - 1; i >= 0; i--) {
                if (block.get(i) == '\n') {
                    return from + i + 1;
                }
            }
            end = from;
        }
        return 0;
    }

    /** Reads all complete lines of a file, without taking the lock. A missing file has no lines. */
    public static void read(Path file, ExceptionFactory exceptions, LineHandler handler) {
        try (InputStream in = Files.newInputStream(file)) {
            new JournalLines(file, exceptions, handler).read(in);
        } catch (NoSuchFileException _) {
            return;
        } catch (IOException e) {
            throw exceptions.create("Could not read the journal " + file + ": " + e + ".", e);
        }
    }

    /** Reads all lines, also those of earlier owners. */
    public void read(LineHandler handler) {
        read(file, exceptions, handler);
    }

    /** Appends lines, and forces them to the disk. If it throws, some may have been written, and the file must be opened again. */
    public void append(List<String> texts) {
        if (refusesWrites) {
            throw exceptions.create(
                    "Cannot write to the journal " + file
                            + ": an earlier write failed, so its content is unknown. Open it again.",
                    null);
        }
        StringBuilder lines = new StringBuilder();
        texts.forEach(text -> lines.append(JournalLines.withChecksum(text)).append('\n'));
        ByteBuffer bytes = ByteBuffer.wrap(lines.toString().getBytes(StandardCharsets.UTF_8));
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(false);
        } catch (IOException e) {
            // After a failed fsync the next one may succeed without having written what the first one did not.
            refusesWrites = true;
            throw exceptions.create(
                    "Could not write to the journal " + file + ": " + e + ". The step to be recorded was not executed.",
                    e);
        }
    }

    /** Replaces all lines, atomically: after a crash the file has the old ones or the new ones. */
    public void replace(List<String> texts) throws IOException {
        Path replacement = file.resolveSibling(file.getFileName() + ".next");
        FileChannel oldChannel = channel;
        channel = FileChannel.open(
                replacement, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        oldChannel.close();
        append(texts);
        Files.move(replacement, file, StandardCopyOption.ATOMIC_MOVE);
        forceDirectory(file.toAbsolutePath().resolveSibling(""));
    }

    /** Deletes the file. Nothing can be written after it. */
    public void delete() {
        refusesWrites = true;
        try {
            // Where an open file cannot be deleted, an empty one stays.
            channel.truncate(0);
            channel.force(true);
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw exceptions.create(
                    "Could not delete the journal " + file + " of a finished run: " + e
                            + ". It is no longer needed; delete it manually.",
                    e);
        }
    }

    @Override
    public void close() {
        try (lease) {
            channel.close();
        } catch (IOException e) {
            throw exceptions.create("Could not close the journal " + file + ": " + e, e);
        }
    }
}
