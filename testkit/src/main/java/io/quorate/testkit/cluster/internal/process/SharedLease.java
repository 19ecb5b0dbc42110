// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.internal.jvm.SharedLife;
import io.quorate.testkit.internal.FileDeletion;
import io.quorate.testkit.internal.QuorateCache;
import io.quorate.testkit.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The exclusive right to use one shared cluster, across all processes. It is a file lock, which the system releases when the holder exits.
 * A state file next to the lock file describes the cluster once it has been given back, and is empty while the cluster is in use. The nodes
 * watch both files; see {@link SharedLife}.
 */
public final class SharedLease {
    /** The state files whose locks this JVM holds. Opening and closing a lock file a second time would release the lock. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    /**
     * Channels to lock files that a copy of this class in another class loader holds. Closing one would release that lock, so they stay
     * open.
     */
    private static final Set<FileChannel> OF_OTHER_CLASS_LOADERS = ConcurrentHashMap.newKeySet();

    private final Path state;
    private final FileChannel channel;
    private final Duration idleTimeout;

    private SharedLease(Path state, FileChannel channel, Duration idleTimeout) {
        this.state = state;
        this.channel = channel;
        this.idleTimeout = idleTimeout;
    }

    /** Lists the state files of the clusters with this fingerprint, whether in use or not. */
    public static List<Path> listStateFiles(QuorateCache cache, String fingerprint) {
        List<Path> known = new ArrayList<>();
        try (DirectoryStream<Path> states =
                Files.newDirectoryStream(cache.directory("shared"), fingerprint + "-*.state")) {
            states.forEach(known::add);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot list the shared clusters in " + cache, e);
        }
        return known;
    }

    /** Creates the lease for a new cluster, which keeps running for {@code idleTimeout} after each use. */
    public static SharedLease create(QuorateCache cache, String fingerprint, Duration idleTimeout) {
        Path state = cache.directory("shared").resolve(fingerprint + "-" + UUID.randomUUID() + ".state");
        SharedLease created = tryLock(state, StandardOpenOption.CREATE_NEW, idleTimeout)
                .orElseThrow(() -> new TestClusterException("Another process has locked the new file " + state));
        created.write("");
        return created;
    }

    /** Takes the lease, unless the cluster is in use or has ended. */
    public static Optional<SharedLease> tryTake(Path state, Duration idleTimeout) {
        return tryLock(state, StandardOpenOption.WRITE, idleTimeout).filter(taken -> {
            boolean stateFileExists = Files.exists(state);
            if (!stateFileExists) {
                taken.end();
            }
            return stateFileExists;
        });
    }

    /**
     * Locks the lock file next to a state file. Returns empty if this JVM or another process holds the lock, or the lock file is gone.
     * {@code open} is {@code CREATE_NEW} for a new cluster, and {@code WRITE}, which creates no file, for an existing one.
     */
    private static Optional<SharedLease> tryLock(Path state, StandardOpenOption open, Duration idleTimeout) {
        if (!HELD.add(state)) {
            return Optional.empty();
        }
        Optional<SharedLease> taken = Optional.empty();
        try {
            FileChannel channel = FileChannel.open(Path.of(state + SharedLife.LOCK), open, StandardOpenOption.WRITE);
            try {
                FileLock lock = channel.tryLock();
                if (lock == null) {
                    channel.close();
                } else {
                    taken = Optional.of(new SharedLease(state, channel, idleTimeout));
                }
            } catch (OverlappingFileLockException e) {
                OF_OTHER_CLASS_LOADERS.add(channel);
            }
            return taken;
        } catch (NoSuchFileException e) {
            return taken; // the cluster has just ended
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot lock " + state, e);
        } finally {
            if (taken.isEmpty()) {
                HELD.remove(state);
            }
        }
    }

    /** The state file, which the nodes watch. */
    public Path state() {
        return state;
    }

    /**
     * Returns the state that the last user left, or empty if that user did not give the cluster back. Also clears the state file, so that
     * the nodes halt if this JVM exits without giving the cluster back.
     */
    public Optional<SharedState> takeOver() {
        try {
            Optional<SharedState> left = SharedState.parse(Files.readString(state, UTF_8));
            write("");
            return left;
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private void write(String text) {
        QuorateCache.write(state, text.getBytes(UTF_8));
    }

    /** Writes the state with a new expiry time, and releases the lock for the next user. */
    public void giveBack(SharedState left) {
        write(left.text(Time.system().now().plus(idleTimeout)));
        close();
    }

    /** Deletes the state file, which makes any remaining nodes halt, and releases the lock. Does nothing once the lock is released. */
    public void end() {
        if (!channel.isOpen()) {
            return;
        }
        if (FileDeletion.tryDelete(state)) {
            FileDeletion.tryDelete(Path.of(state + SharedLife.LOCK));
        }
        close();
    }

    private void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot unlock " + state, e);
        } finally {
            HELD.remove(state);
        }
    }
}
