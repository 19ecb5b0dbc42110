// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.distribution.QuorateCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * The feature levels that the storage tool of a release gives a new cluster, in a file that names no cluster. It is kept when
 * a broker runs for the archive of class data; without it the tool formats each node.
 */
public final class StorageTemplate {
    static final String BOOTSTRAP = "bootstrap.checkpoint";
    static final String SNAPSHOT = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

    /** Where a batch has the number of its records. */
    static final int COUNT = 57;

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

    /** Whether it is the first snapshot of the metadata log, which has the levels since 4.4; else it is a file of its own. */
    boolean isSnapshot() {
        return isSnapshot;
    }

    /** Keeps what the tool wrote for a node of which nothing special was asked. */
    public static void keep(QuorateCache cache, KafkaDistribution distribution, Path dataDirectory) {
        Path written = dataDirectory.resolve(isInSnapshot(distribution) ? SNAPSHOT : BOOTSTRAP);
        try {
            if (isKnown(distribution) && Files.exists(written)) {
                QuorateCache.write(file(cache, distribution), Files.readAllBytes(written));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + written, e);
        }
    }

    public static Optional<StorageTemplate> of(QuorateCache cache, KafkaDistribution distribution) {
        Path kept = file(cache, distribution);
        try {
            return isKnown(distribution) && Files.exists(kept)
                    ? Optional.of(new StorageTemplate(Files.readAllBytes(kept), isInSnapshot(distribution)))
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + kept, e);
        }
    }

    /** The batch of a snapshot that is not about the snapshot itself; empty if the levels have a file of their own. */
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

    /** Since 3.9 log dirs have ids and the first voters are in a snapshot. */
    private static boolean isKnown(KafkaDistribution distribution) {
        return distribution.release().isAtLeast(3, 9);
    }

    private static Path file(QuorateCache cache, KafkaDistribution distribution) {
        CRC32 jars = new CRC32();
        distribution.jars().forEach(jar -> {
            jars.update(jar.getFileName().toString().getBytes(UTF_8)); // wherever the repository is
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
