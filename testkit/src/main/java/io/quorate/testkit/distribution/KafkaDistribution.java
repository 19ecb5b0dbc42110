// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.distribution;

import io.quorate.testkit.internal.QuorateCache;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.jspecify.annotations.Nullable;

/**
 * The jars of one Kafka release, enough to run its brokers. The jars are not located or downloaded until {@link #jars()} or
 * {@link #release()} is called.
 *
 * <p>Thread-safe.
 */
public final class KafkaDistribution {
    /** The release that is used when none is chosen. */
    public static final String CURRENT = "4.4.0";

    private final String origin;
    private final Supplier<List<Path>> source;
    private @Nullable List<Path> jars;
    private @Nullable KafkaRelease release;

    private KafkaDistribution(String origin, Supplier<List<Path>> source, @Nullable KafkaRelease release) {
        this.origin = origin;
        this.source = source;
        this.release = release;
    }

    /**
     * Returns the distribution of a Kafka release, which must be 2.1 or later. The jars come from Maven's local repository, or are
     * downloaded from the repositories and mirrors in Maven's user and global settings. Once the jars are cached, no network is needed. In
     * a Maven build, the settings, local repository and offline mode of that build apply. The system properties
     * {@code quorate.maven.settings} (a {@code settings.xml}), {@code maven.repo.local} and {@code quorate.maven.offline} ({@code true} or
     * {@code false}) override the Maven configuration.
     *
     * @param version a release, such as {@code 3.9.2}
     * @return that release
     * @throws IllegalArgumentException if the version is invalid or older than 2.1
     */
    public static KafkaDistribution of(String version) {
        return resolved(version, QuorateCache.ofUser(), new MavenJars(MavenSettings.ofThisProcess()));
    }

    /**
     * Returns a distribution from a directory of jars. The directory must contain everything that a broker needs, including an slf4j
     * binding.
     *
     * @param directory the directory of jars; subdirectories are not searched
     * @return the distribution
     */
    public static KafkaDistribution ofJars(Path directory) {
        return new KafkaDistribution(directory.toString(), () -> list(directory), null);
    }

    /**
     * Returns a distribution from an unpacked Apache Kafka download.
     *
     * @param unpackedKafka the unpacked archive, with {@code libs/} in it
     * @return the distribution
     */
    public static KafkaDistribution ofDownload(Path unpackedKafka) {
        return ofJars(unpackedKafka.resolve("libs"));
    }

    static KafkaDistribution resolved(String version, QuorateCache cache, MavenJars maven) {
        KafkaRelease release = KafkaRelease.of(version);
        if (!release.isAtLeast(2, 1)) {
            throw new IllegalArgumentException(
                    "Kafka " + release + " is too old: its brokers do not run on a supported JDK. Use 2.1.0 or later.");
        }
        return new KafkaDistribution(
                "Maven",
                () -> {
                    JarList remembered = JarList.of(cache, release);
                    return remembered.read().orElseGet(() -> {
                        List<Path> resolved = maven.resolve(release);
                        remembered.write(resolved);
                        return resolved;
                    });
                },
                release);
    }

    /**
     * {@return the jars, in class path order} The first call may download them.
     *
     * @throws DistributionException if they cannot be found or downloaded
     */
    public synchronized List<Path> jars() {
        if (jars == null) {
            jars = List.copyOf(source.get());
        }
        return jars;
    }

    /**
     * {@return the Kafka release} For a directory of jars, the release is read from the {@code kafka-clients} jar.
     *
     * @throws DistributionException if the jars are unavailable, or their release cannot be determined
     */
    public synchronized KafkaRelease release() {
        if (release == null) {
            release = jars().stream()
                    .filter(jar -> jar.getFileName().toString().startsWith("kafka-clients"))
                    .flatMap(jar -> version(jar).stream())
                    .findFirst()
                    .map(KafkaRelease::of)
                    .orElseThrow(() -> new DistributionException("Cannot determine the Kafka release in " + origin
                            + ": expected a kafka-clients jar with kafka/kafka-version.properties."));
        }
        return release;
    }

    private static List<Path> list(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> jars = files.filter(file -> file.toString().endsWith(".jar"))
                    .map(file -> file.toAbsolutePath().normalize())
                    .sorted()
                    .toList();
            if (jars.stream().noneMatch(jar -> jar.getFileName().toString().startsWith("kafka_2."))) {
                throw new DistributionException(
                        "No broker in " + directory + ": expected kafka_2.1x-<release>.jar, found " + jars.size()
                                + (jars.size() == 1 ? " other jar" : " other jars")
                                + ". For an unpacked download, use ofDownload.");
            }
            return jars;
        } catch (IOException e) {
            throw new DistributionException("Cannot list the jars of Kafka in " + directory + ": " + e, e);
        }
    }

    private static Optional<String> version(Path jar) {
        try (JarFile file = new JarFile(jar.toFile())) {
            ZipEntry entry = file.getEntry("kafka/kafka-version.properties");
            if (entry == null) {
                return Optional.empty();
            }
            Properties properties = new Properties();
            try (InputStream in = file.getInputStream(entry)) {
                properties.load(in);
            }
            return Optional.ofNullable(properties.getProperty("version"));
        } catch (IOException e) {
            throw new DistributionException("Cannot read " + jar + ": " + e, e);
        }
    }

    @Override
    public synchronized String toString() {
        return "Kafka " + Objects.requireNonNullElse(release, "") + " (" + origin + ")";
    }
}
