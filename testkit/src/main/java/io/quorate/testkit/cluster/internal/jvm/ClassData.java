// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.internal.Await;
import io.quorate.testkit.cluster.internal.ShortDigest;
import io.quorate.testkit.cluster.internal.spec.Wiring;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.internal.FileDeletion;
import io.quorate.testkit.internal.QuorateCache;
import io.quorate.testkit.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and caches the class data archives (CDS, or the AOT cache of JDK 25) that speed up a node's start. An archive holds parsed and
 * verified classes, which the JVM maps instead of loading them. It fits one JDK and one class path, and is recorded on first use by a short
 * training run of a broker. Without an archive, nodes still start, but more slowly. Used by {@code ProcessSettings}.
 */
public final class ClassData {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClassData.class);
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(90);

    /** How long to do without an archive after a failed training run. Most such runs were only too slow, on a busy machine. */
    private static final Duration RETRY_DELAY = Duration.ofMinutes(10);

    private final QuorateCache cache;
    private final Time time;
    private final NodeJvm jvm;

    /**
     * Whether to use the AOT cache of JDK 25 instead of CDS. Not for nodes with links, whose {@code --add-exports} makes the JVM ignore it.
     */
    private final boolean aheadOfTime;

    public ClassData(QuorateCache cache, Time time, NodeJvm jvm, Wiring wiring) {
        this.cache = cache;
        this.time = time;
        this.jvm = jvm;
        this.aheadOfTime = jvm.java().feature() >= 25 && wiring == Wiring.DIRECT;
    }

    /**
     * Returns the JVM arguments that select the archive, or none if there is no archive. If the archive is missing and no training run has
     * failed recently, first calls {@code training} with the JVM arguments that record it.
     */
    public List<String> prepareJvmArguments(KafkaDistribution distribution, Consumer<List<String>> training) {
        Path directory = cache.directory("class-data");
        Path archive = directory.resolve(key(distribution) + (aheadOfTime ? ".aot" : ".jsa"));
        Path failed = directory.resolve(archive.getFileName() + ".failed");
        if (!Files.exists(archive) && !hasJustFailed(failed)) {
            trainUnderLock(archive, failed, training);
        }
        return Files.exists(archive)
                ? List.of((aheadOfTime ? "-XX:AOTCache=" : "-XX:SharedArchiveFile=") + archive)
                : List.of();
    }

    private boolean hasJustFailed(Path failed) {
        try {
            return Files.getLastModifiedTime(failed)
                    .toInstant()
                    .plus(RETRY_DELAY)
                    .isAfter(time.now());
        } catch (IOException e) {
            return false; // there is no such file
        }
    }

    private void trainUnderLock(Path archive, Path failed, Consumer<List<String>> training) {
        Path lockFile = archive.resolveSibling(archive.getFileName() + ".lock");
        try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // Only the holder of the lock trains. Others wait for its archive, and start without one after the timeout.
            Await.until(time, LOCK_TIMEOUT, () -> {
                try (FileLock lock = channel.tryLock()) {
                    if (lock == null) {
                        return false;
                    }
                    if (!Files.exists(archive) && !hasJustFailed(failed)) {
                        train(archive, failed, training);
                    }
                    return true;
                } catch (OverlappingFileLockException e) {
                    return false;
                } catch (IOException e) {
                    throw new UncheckedIOException("Cannot lock " + lockFile, e);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot open " + lockFile, e);
        }
    }

    private void train(Path archive, Path failed, Consumer<List<String>> training) {
        Path draft = archive.resolveSibling("draft-" + archive.getFileName());
        try {
            training.accept(List.of((aheadOfTime ? "-XX:AOTCacheOutput=" : "-XX:ArchiveClassesAtExit=") + draft));
            Files.move(draft, archive);
        } catch (IOException | TestClusterException e) {
            LOGGER.warn(
                    "Cannot create a class data archive, so nodes will start more"
                            + " slowly. Next attempt in {} minutes (archive: {})",
                    RETRY_DELAY.toMinutes(),
                    archive,
                    e);
            QuorateCache.write(failed, String.valueOf(e).getBytes(UTF_8));
        } finally {
            FileDeletion.tryDelete(draft);
            FileDeletion.tryDelete(draft.resolveSibling(draft.getFileName() + ".config")); // of a JVM that was killed
        }
    }

    /**
     * Names the archive by a digest of what the JVM checks before it accepts one: the JDK, the command line, and the jars' sizes and times.
     */
    private String key(KafkaDistribution distribution) {
        StringBuilder text = new StringBuilder(jvm.java().home().toString())
                .append(jvm.java().buildId())
                .append(jvm.withoutArguments().command(distribution, List.of(), List.of()));
        try {
            for (Path jar : distribution.jars()) {
                text.append(Files.size(jar))
                        .append(Files.getLastModifiedTime(jar).toMillis());
            }
            return "kafka-" + distribution.release() + "-" + ShortDigest.of(text.toString());
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the jars of " + distribution, e);
        }
    }
}
