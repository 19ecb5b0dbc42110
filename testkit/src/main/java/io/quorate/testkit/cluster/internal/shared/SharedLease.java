// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.shared;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.internal.jvm.SharedLife;
import io.quorate.testkit.distribution.QuorateCache;
import io.quorate.testkit.internal.FileDeletion;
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
 * The use of one shared cluster by one user, among all processes: a lock on a file, which ends with its process. Beside the lock
 * is the state of the cluster; as long as it is empty, nobody has given the cluster back.
 */
public final class SharedLease {
    /** Those of this process: to open and close their files once more would end their locks. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    /** Never closed, for the same reason: this process holds their locks by another copy of this class. */
    private static final Set<FileChannel> OF_OTHER_CLASS_LOADERS = ConcurrentHashMap.newKeySet();

    private final Path state;
    private final FileChannel channel;
    private final Duration kept;

    private SharedLease(Path state, FileChannel channel, Duration kept) {
        this.state = state;
        this.channel = channel;
        this.kept = kept;
    }

    /** The clusters of a kind, used or not. */
    static List<Path> known(QuorateCache cache, String kind) {
        List<Path> known = new ArrayList<>();
        try (DirectoryStream<Path> states = Files.newDirectoryStream(cache.directory("shared"), kind + "-*.state")) {
            states.forEach(known::add);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot list the shared clusters in " + cache, e);
        }
        return known;
    }

    /** The use of a cluster that nobody else has yet, and that is kept for so long whenever it has been used. */
    static SharedLease create(QuorateCache cache, String kind, Duration kept) {
        Path state = cache.directory("shared").resolve(kind + "-" + UUID.randomUUID() + ".state");
        SharedLease created = tryLock(state, StandardOpenOption.CREATE_NEW, kept)
                .orElseThrow(() -> new TestClusterException("Another process has locked the new file " + state));
        created.write("");
        return created;
    }

    /** The use of a cluster, if it is free and still there. */
    static Optional<SharedLease> tryTake(Path state, Duration kept) {
        return tryLock(state, StandardOpenOption.WRITE, kept).filter(taken -> {
            boolean there = Files.exists(state);
            if (!there) {
                taken.end();
            }
            return there;
        });
    }

    private static Optional<SharedLease> tryLock(Path state, StandardOpenOption open, Duration kept) {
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
                    taken = Optional.of(new SharedLease(state, channel, kept));
                }
            } catch (OverlappingFileLockException e) {
                OF_OTHER_CLASS_LOADERS.add(channel);
            }
            return taken;
        } catch (NoSuchFileException e) {
            return taken; // ended a moment ago
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot lock " + state, e);
        } finally {
            if (taken.isEmpty()) {
                HELD.remove(state);
            }
        }
    }

    /** What the nodes watch. */
    public Path state() {
        return state;
    }

    /** What the last user has left, if he has given the cluster back; from now on it is as good as this user. */
    public Optional<SharedState> takeOver() {
        try {
            Optional<SharedState> left = SharedState.of(Files.readString(state, UTF_8));
            write("");
            return left;
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private void write(String text) {
        QuorateCache.write(state, text.getBytes(UTF_8));
    }

    /** Lets others use the cluster. */
    public void giveBack(SharedState left) {
        write(left.text(Time.system().now().plus(kept)));
        close();
    }

    /** Ends the cluster for everybody: nodes that still run see that its state is gone. */
    public void end() {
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
