// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;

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
 * The life line of a node in a shared cluster, which outlives the process that started it. Whoever uses the cluster holds a lock,
 * which ends with him, however he ends; whoever gives it back writes until when it is kept for the next. The node looks each
 * second, and ends when the lock is free and that time is over, or was never written. It runs in the node, with nothing but the JDK and the {@link NodeJar}.
 */
public final class SharedLife implements Runnable {
    /** The system property that names the file with the state of the cluster. */
    public static final String STATE = "quorate.shared.state";

    /** The file whose lock stands for the use of the cluster, beside the other. */
    public static final String LOCK = ".lock";

    /** The line that says until when a cluster is kept that nobody uses, in milliseconds of the epoch. */
    public static final String FREE_UNTIL = "free.until=";

    /** The file that says whose end is the end of a cluster's directory. */
    public static final String OWNER = "owner";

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
            while (isWanted()) {
                time.sleep(PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // nobody does; a node that is not watched must not continue
        }
        // Each node deletes what it can, because the others may still be writing.
        FileDeletion.tryDelete(clusterDirectory, clusterDirectory.resolve(OWNER));
        Runtime.getRuntime().halt(129);
    }

    private boolean isWanted() {
        try {
            String seen = Files.readString(state, UTF_8);
            if (time.now().toEpochMilli() < freeUntil(seen)) {
                return true;
            }
            try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE);
                    FileLock unused = channel.tryLock()) {
                if (unused == null || !seen.equals(Files.readString(state, UTF_8))) {
                    return true;
                }
                Files.delete(state); // the other nodes see it
                Files.deleteIfExists(lock);
                return false;
            }
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            return true; // what cannot be read now may be read in a second
        }
    }

    private static long freeUntil(String seen) {
        return seen.lines()
                .filter(line -> line.startsWith(FREE_UNTIL))
                .mapToLong(line -> Long.parseLong(line.substring(FREE_UNTIL.length())))
                .findFirst()
                .orElse(0);
    }
}
