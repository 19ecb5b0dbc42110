// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.internal.QuorateCache;
import io.quorate.testkit.internal.StaticCalls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;

/**
 * Writes the jar that stands first on the class path of every node: {@link NodeMain}, users for SASL/PLAIN, and log settings for releases that
 * come with log4j. It has to be a jar, because the JVM shares no class data as soon as a directory is on the class path.
 * Also packs the jars of Java agents.
 */
public final class NodeJar {
    private static final List<String> ENTRIES = List.of(
            "io/quorate/testkit/cluster/internal/jvm/NodeMain.class",
            "io/quorate/testkit/cluster/internal/jvm/NodeMain$ToolEnded.class",
            "io/quorate/testkit/cluster/internal/jvm/NodeMetric.class",
            "io/quorate/testkit/cluster/internal/jvm/SharedLife.class",
            "io/quorate/testkit/internal/FileDeletion.class",
            "io/quorate/testkit/time/Time.class",
            "io/quorate/testkit/time/SystemTime.class",
            "io/quorate/testkit/security/internal/PlainUsers.class",
            "io/quorate/testkit/cluster/internal/jvm/NodeSelectorProvider.class",
            "quorate-log4j.properties",
            "quorate-log4j2.properties");

    private NodeJar() {}

    /**
     * Returns the jar in the cache, named by its checksum. It is written only once, because a new timestamp invalidates class data
     * archives.
     */
    public static Path in(QuorateCache cache) {
        return cached(cache, "node", bytes("", ENTRIES));
    }

    /** Packs some classes and {@link StaticCalls}, with these lines in the manifest. */
    public static byte[] ofAgent(String manifest, Class<?>... classes) {
        return bytes(
                manifest,
                Stream.concat(Stream.of(classes), Stream.of(StaticCalls.class))
                        .map(type -> type.getName().replace('.', '/') + ".class")
                        .toList());
    }

    /** Writes a jar to the cache, unless it is there. */
    public static Path cached(QuorateCache cache, String name, byte[] jar) {
        CRC32 sum = new CRC32();
        sum.update(jar);
        Path file = cache.directory("launcher")
                .resolve("quorate-" + name + "-" + HexFormat.of().toHexDigits((int) sum.getValue()) + ".jar");
        if (!Files.exists(file)) {
            QuorateCache.write(file, jar);
        }
        return file;
    }

    private static byte[] bytes(String manifest, List<String> entries) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes)) {
            if (!manifest.isEmpty()) {
                jar.putNextEntry(entry(JarFile.MANIFEST_NAME));
                jar.write(("Manifest-Version: 1.0\n" + manifest + "\n").getBytes(StandardCharsets.UTF_8));
            }
            for (String name : entries) {
                jar.putNextEntry(entry(name));
                try (InputStream in = NodeJar.class.getClassLoader().getResourceAsStream(name)) {
                    if (in == null) {
                        throw new TestClusterException("The testkit jar is incomplete: " + name + " is missing");
                    }
                    in.transferTo(jar);
                }
                jar.closeEntry();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot build a jar of " + entries, e);
        }
        return bytes.toByteArray();
    }

    private static ZipEntry entry(String name) {
        ZipEntry entry = new ZipEntry(name);
        // A fixed time keeps the jar's bytes, and so the checksum in its name, the same from run to run.
        entry.setTime(0);
        return entry;
    }
}
