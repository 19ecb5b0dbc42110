// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.internal.QuorateCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * A cached copy of the checkpoint file in which a release's storage tool writes the feature levels of a new cluster. The file names no
 * cluster, so {@link StorageLayout} can format other nodes from it. It is saved during the training run for the class data archive. Without
 * a template, Kafka's storage tool formats each node.
 */
public final class StorageTemplate {
    static final String BOOTSTRAP = "bootstrap.checkpoint";
    static final String SNAPSHOT = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

    /** The position of the record count in a record batch. */
    static final int RECORD_COUNT_POSITION = 57;

    private static final int ATTRIBUTES = 21;
    private static final int CONTROL = 0x20;

    private final byte[] bytes;
    private final boolean isSnapshot;

    StorageTemplate(byte[] bytes, boolean isSnapshot) {
        this.bytes = bytes.clone();
        this.isSnapshot = isSnapshot;
    }

    byte[] bytes() {
        return bytes.clone();
    }

    /** Whether the template is the initial metadata snapshot, which has the levels since 4.4, instead of {@code bootstrap.checkpoint}. */
    boolean isSnapshot() {
        return isSnapshot;
    }

    /** Copies the checkpoint to the cache, if the release is supported. The node must have been formatted with default settings. */
    public static void saveToCache(QuorateCache cache, KafkaDistribution distribution, Path dataDirectory) {
        Path written = dataDirectory.resolve(isInSnapshot(distribution) ? SNAPSHOT : BOOTSTRAP);
        try {
            if (isSupported(distribution) && Files.exists(written)) {
                QuorateCache.write(file(cache, distribution), Files.readAllBytes(written));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + written, e);
        }
    }

    public static Optional<StorageTemplate> of(QuorateCache cache, KafkaDistribution distribution) {
        Path kept = file(cache, distribution);
        try {
            return isSupported(distribution) && Files.exists(kept)
                    ? Optional.of(new StorageTemplate(Files.readAllBytes(kept), isInSnapshot(distribution)))
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + kept, e);
        }
    }

    /** The snapshot's first batch that is not a control batch, which has the feature levels. Empty if the template is not a snapshot. */
    Optional<ByteBuffer> levels() {
        ByteBuffer all = ByteBuffer.wrap(bytes);
        int at = 0;
        while (isSnapshot && at < bytes.length) {
            int end = at + Long.BYTES + Integer.BYTES + all.getInt(at + Long.BYTES);
            if ((all.getShort(at + ATTRIBUTES) & CONTROL) == 0) {
                return Optional.of(ByteBuffer.wrap(Arrays.copyOfRange(bytes, at, end)));
            }
            at = end;
        }
        return Optional.empty();
    }

    private static boolean isInSnapshot(KafkaDistribution distribution) {
        return distribution.release().isAtLeast(4, 4);
    }

    /** {@link StorageLayout} writes directory ids and a snapshot with the initial voters, which needs Kafka 3.9 or later. */
    private static boolean isSupported(KafkaDistribution distribution) {
        return distribution.release().isAtLeast(3, 9);
    }

    private static Path file(QuorateCache cache, KafkaDistribution distribution) {
        CRC32 jars = new CRC32();
        distribution.jars().forEach(jar -> {
            jars.update(jar.getFileName().toString().getBytes(UTF_8)); // only the name, not the location
            try {
                jars.update(Long.toString(Files.size(jar)).getBytes(UTF_8));
            } catch (IOException e) {
                throw new UncheckedIOException("Cannot read " + jar, e);
            }
        });
        return cache.directory("storage")
                .resolve("kafka-%s-%08x.checkpoint".formatted(distribution.release(), jars.getValue()));
    }
}
