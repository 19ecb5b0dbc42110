// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.internal.AbandonedFiles;
import io.quorate.testkit.internal.FileDeletion;
import io.quorate.testkit.time.Time;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/**
 * Runs in each node of a shared cluster, and halts the node when the cluster is no longer needed. Such a node outlives the JVM that started
 * it. This class uses only the JDK and the {@link NodeJar}.
 *
 * <p>A JVM that uses the cluster holds a file lock, which the system releases even if the JVM is killed. When the JVM gives the cluster
 * back, it writes an expiry time to the state file. The node polls every second. It deletes the cluster's files and halts if the state file
 * is gone, or if the lock is free and the expiry time has passed or was never written.
 */
public final class SharedLife implements Runnable {
    /** The system property that names the file with the state of the cluster. */
    public static final String STATE = "quorate.shared.state";

    /** The suffix that turns the path of the state file into the path of the lock file. */
    public static final String LOCK = ".lock";

    /** Starts the line of the state file with the time at which an unused cluster expires, in epoch milliseconds. */
    public static final String FREE_UNTIL = "free.until=";

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Time time = Time.system();
    private final Path state;
    private final Path lock;
    private final Path clusterDirectory;

    SharedLife(Path state, Path clusterDirectory) {
        this.state = state;
        this.lock = Path.of(state + LOCK);
        this.clusterDirectory = clusterDirectory;
    }

    @Override
    public void run() {
        try {
            while (keepOrExpireCluster()) {
                time.sleep(PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // not expected; halt, as nothing would watch the node any more
        }
        // Each node deletes what it can, because the others may still be writing.
        FileDeletion.tryDelete(clusterDirectory, clusterDirectory.resolve(AbandonedFiles.OWNER));
        Runtime.getRuntime().halt(129);
    }

    /** Returns whether the node should keep running. If the cluster has expired, deletes its state and lock files first. */
    private boolean keepOrExpireCluster() {
        try {
            String stateText = Files.readString(state, UTF_8);
            if (time.now().toEpochMilli() < freeUntil(stateText)) {
                return true;
            }
            try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE);
                    FileLock acquiredLock = channel.tryLock()) {
                // Keep running if another process holds the lock, or if the state has changed since it was read.
                if (acquiredLock == null || !stateText.equals(Files.readString(state, UTF_8))) {
                    return true;
                }
                Files.delete(state); // makes the other nodes halt too
                Files.deleteIfExists(lock);
                return false;
            }
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            return true; // what cannot be read now may be read in a second
        }
    }

    private static long freeUntil(String stateText) {
        return stateText
                .lines()
                .filter(line -> line.startsWith(FREE_UNTIL))
                .mapToLong(line -> Long.parseLong(line.substring(FREE_UNTIL.length())))
                .findFirst()
                .orElse(0);
    }
}
