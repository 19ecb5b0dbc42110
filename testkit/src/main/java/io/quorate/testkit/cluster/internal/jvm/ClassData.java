// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.internal.Await;
import io.quorate.testkit.cluster.internal.ShortDigest;
import io.quorate.testkit.cluster.internal.spec.Wiring;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.distribution.QuorateCache;
import io.quorate.testkit.internal.FileDeletion;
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
 * Archives of class data: parsed and verified classes that a JVM maps in place of loading them. An archive fits one JDK and
 * one class path; it is made by one short run of a broker, on first use. Without one nodes start too, just slower.
 */
public final class ClassData {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClassData.class);
    private static final Duration OTHERS_TRAINING = Duration.ofSeconds(90);

    /** A run that failed was most often too slow, on a machine that had other things to do. */
    private static final Duration UNTIL_AGAIN = Duration.ofMinutes(10);

    private final QuorateCache cache;
    private final Time time;
    private final NodeJvm jvm;

    /**
     * The better kind that JDK 25 has; but it is not for nodes with links, whose {@code --add-exports} makes the JVM pass it over.
     */
    private final boolean aheadOfTime;

    public ClassData(QuorateCache cache, Time time, NodeJvm jvm, Wiring wiring) {
        this.cache = cache;
        this.time = time;
        this.jvm = jvm;
        this.aheadOfTime = jvm.java().feature() >= 25 && wiring == Wiring.DIRECT;
    }

    /** What a JVM that runs this Kafka is told, after an archive has been made by the training if there was none. */
    public List<String> arguments(KafkaDistribution distribution, Consumer<List<String>> training) {
        Path directory = cache.directory("class-data");
        Path archive = directory.resolve(key(distribution) + (aheadOfTime ? ".aot" : ".jsa"));
        Path failed = directory.resolve(archive.getFileName() + ".failed");
        if (!Files.exists(archive) && !hasJustFailed(failed)) {
            make(archive, failed, training);
        }
        return Files.exists(archive)
                ? List.of((aheadOfTime ? "-XX:AOTCache=" : "-XX:SharedArchiveFile=") + archive)
                : List.of();
    }

    private boolean hasJustFailed(Path failed) {
        try {
            return Files.getLastModifiedTime(failed)
                    .toInstant()
                    .plus(UNTIL_AGAIN)
                    .isAfter(time.now());
        } catch (IOException e) {
            return false; // there is no such file
        }
    }

    private void make(Path archive, Path failed, Consumer<List<String>> training) {
        Path lockFile = archive.resolveSibling(archive.getFileName() + ".lock");
        try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            // Whoever waits finds the archive; whoever has waited too long goes without.
            Await.until(time, OTHERS_TRAINING, () -> {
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
                    UNTIL_AGAIN.toMinutes(),
                    archive,
                    e);
            QuorateCache.write(failed, String.valueOf(e).getBytes(UTF_8));
        } finally {
            FileDeletion.tryDelete(draft);
            FileDeletion.tryDelete(draft.resolveSibling(draft.getFileName() + ".config")); // of a JVM that was killed
        }
    }

    /** Of all that the JVM compares before it takes an archive. */
    private String key(KafkaDistribution distribution) {
        StringBuilder text = new StringBuilder(jvm.java().home().toString())
                .append(jvm.java().buildId())
                .append(jvm.plain().command(distribution, List.of(), List.of()));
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
