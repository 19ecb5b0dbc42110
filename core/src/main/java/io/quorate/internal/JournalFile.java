// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal;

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
 * A file of lines that outlives a crash of the machine: a checksum of eight hexadecimal digits, a space, an object of JSON. What
 * was appended is on the disk. A last line without its end was never promised to anybody, and goes when the file is opened.
 *
 * <p>For one owner at a time: the directory is locked until it is closed. For one thread at a time.
 */
public final class JournalFile implements AutoCloseable {
    private static final int BLOCK = 1 << 16;

    private final Path file;
    private FileChannel channel;
    private final FileLease lease;
    private final Failure failure;
    private boolean broken;

    /** Makes the exception that the users of a journal know. */
    @FunctionalInterface
    public interface Failure {
        /** Returns what is to be thrown. */
        RuntimeException because(String message, @Nullable Exception cause);
    }

    /** Gets the lines of a file. */
    @FunctionalInterface
    public interface Reader {
        /** Takes the text of a line; {@code where} names it in messages. */
        void read(String text, String where);
    }

    private JournalFile(Path file, FileChannel channel, FileLease lease, Failure failure) {
        this.file = file;
        this.channel = channel;
        this.lease = lease;
        this.failure = failure;
    }

    /** Returns the name of the file or directory of an id: whatever is in it, it does not lead elsewhere. */
    public static String name(String id) {
        if (id.isEmpty()) {
            throw new IllegalArgumentException("A journal id must not be empty");
        }
        return URLEncoder.encode(id, StandardCharsets.UTF_8).replace(".", "%2E").replace("*", "%2A");
    }

    /**
     * Opens a file to write behind its last whole line; makes it, and its directory, if there is none.
     *
     * @param purpose what for, for those who are refused
     * @throws FileLease.HeldException if somebody else has the directory
     */
    public static JournalFile open(Path file, String purpose, Failure failure) throws IOException {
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
                forceNames(directory);
                return new JournalFile(file, channel, lease, failure);
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            lease.close();
            throw e;
        }
    }

    /** The name of a new file is lost with the power unless its directory is forced too. */
    private static void forceNames(Path directory) {
        try (FileChannel opened = FileChannel.open(directory, StandardOpenOption.READ)) {
            opened.force(true);
        } catch (IOException e) {
            // Where a directory cannot be opened, as on Windows, its entries are written by the file system itself.
            return;
        }
    }

    private static long endOfLastLine(FileChannel channel) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(BLOCK);
        for (long end = channel.size(); end > 0; ) {
            long from = Math.max(0, end - BLOCK);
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

    /** Reads all whole lines of a file; where there is no file there are none. */
    public static void read(Path file, Failure failure, Reader reader) {
        try (InputStream in = Files.newInputStream(file)) {
            new JournalLines(file, failure, reader).read(in);
        } catch (NoSuchFileException e) {
            return;
        } catch (IOException e) {
            throw failure.because("Could not read the journal " + file + ": " + e + ".", e);
        }
    }

    /** Reads all lines, also those of earlier owners. */
    public void read(Reader reader) {
        read(file, failure, reader);
    }

    /** Appends lines. When it returns they are on the disk; if it throws, perhaps the first few of them. */
    public void append(List<String> texts) {
        if (broken) {
            throw failure.because(
                    "Cannot write to the journal " + file
                            + ": an earlier write failed, so its content is unknown. Open it again.",
                    null);
        }
        StringBuilder lines = new StringBuilder();
        texts.forEach(text -> lines.append(JournalLines.line(text)).append('\n'));
        ByteBuffer bytes = ByteBuffer.wrap(lines.toString().getBytes(StandardCharsets.UTF_8));
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(false);
        } catch (IOException e) {
            // After a failed fsync the next one may succeed without having written what the first one did not.
            broken = true;
            throw failure.because(
                    "Could not write to the journal " + file + ": " + e + ". The step to be recorded was not executed.",
                    e);
        }
    }

    /** Replaces all lines, atomically: after a crash the file has the old ones or the new ones. */
    public void replace(List<String> texts) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".next");
        FileChannel old = channel;
        channel = FileChannel.open(
                next, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        old.close();
        append(texts);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        forceNames(file.toAbsolutePath().resolveSibling(""));
    }

    /** Deletes the file. Nothing can be written after it. */
    public void delete() {
        broken = true;
        try {
            // Where an open file cannot be deleted, an empty one stays.
            channel.truncate(0);
            channel.force(true);
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw failure.because(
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
            throw failure.because("Could not close the journal " + file + ": " + e, e);
        }
    }
}
