// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.file;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock on a directory, among processes and within this one. {@link JournalFile} holds it while a journal is open, so that two
 * runs cannot write to the same directory.
 *
 * <p>It is an operating system lock on the file {@code lock} in the directory, so it needs no renewal and is released when its process
 * dies. The file's text names the owner, for the message to whoever is refused.
 */
public final class FileLease implements AutoCloseable {
    /** The one byte that is locked. It lies beyond the text, so that others can read the owner on systems whose locks are mandatory. */
    private static final long LOCK_POSITION = Long.MAX_VALUE - 1;

    /**
     * The owner of each lock file that this process holds. On POSIX systems a process loses its lock when it closes <em>any</em> handle of
     * the file, so a second taker in this process must be refused before it opens the file.
     */
    private static final Map<Path, String> OWNERS_IN_THIS_PROCESS = new ConcurrentHashMap<>();

    private final Path file;
    private final FileChannel channel;

    private FileLease(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /**
     * Takes the lock without waiting.
     *
     * @param directory the directory to lock, which must exist
     * @param purpose what the owner does, for the message to whoever is refused
     * @return the lock, until it is closed or the process ends
     * @throws HeldException if somebody else has the lock; the message names the owner
     * @throws IOException if the file cannot be written
     */
    public static FileLease take(Path directory, String purpose) throws IOException {
        Path file = directory.toRealPath().resolve("lock");
        String newOwner = describeThisProcess() + ", " + purpose;
        String ownerInThisProcess = OWNERS_IN_THIS_PROCESS.putIfAbsent(file, newOwner);
        if (ownerInThisProcess != null) {
            throw new HeldException(file, ownerInThisProcess);
        }
        try {
            FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            try {
                if (!tryLock(channel)) {
                    throw new HeldException(file, readOwner(file));
                }
                channel.truncate(0);
                ByteBuffer text = ByteBuffer.wrap((newOwner + "\n").getBytes(StandardCharsets.UTF_8));
                while (text.hasRemaining()) {
                    channel.write(text);
                }
                return new FileLease(file, channel);
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            OWNERS_IN_THIS_PROCESS.remove(file);
            throw e;
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            @Nullable FileLock lock = channel.tryLock(LOCK_POSITION, 1, false);
            return lock != null;
        } catch (OverlappingFileLockException _) {
            // This process holds the lock through a copy of this class in another class loader.
            return false;
        }
    }

    private static String readOwner(Path file) {
        try {
            String owner = Files.readString(file).strip();
            return owner.isEmpty() ? "owner unknown" : owner;
        } catch (IOException e) {
            return "owner unreadable: " + e;
        }
    }

    /** Names this process to others that find its lock or claim. */
    public static String describeThisProcess() {
        return "process " + ProcessHandle.current().pid() + " on " + hostName();
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException _) {
            return "this host";
        }
    }

    @Override
    public void close() throws IOException {
        if (channel.isOpen()) {
            try {
                channel.close();
            } finally {
                OWNERS_IN_THIS_PROCESS.remove(file);
            }
        }
    }

    /** Somebody else has the lock. */
    public static final class HeldException extends IOException {
        private static final long serialVersionUID = 1L;

        HeldException(Path file, String owner) {
            super("another run holds " + file + " (" + owner
                    + "). Wait for it to finish, or stop that process; then resume.");
        }
    }
}
