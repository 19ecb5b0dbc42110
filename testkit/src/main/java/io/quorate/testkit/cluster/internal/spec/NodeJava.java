// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.spec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.testkit.distribution.KafkaRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The JDK that runs the nodes: its home, its feature release (such as 17), and a text that identifies its exact build. */
public record NodeJava(Path home, int feature, String buildId) {
    private static final int OLDEST = 17;
    private static final int FIRST_JAVA_WITHOUT_GET_SUBJECT = 24;
    private static final KafkaRelease FIRST_KAFKA_WITHOUT_GET_SUBJECT = KafkaRelease.of("3.9.1");
    private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(?:1\\.)?(\\d+)");

    /** The JDK of this JVM. */
    public static NodeJava current() {
        return new NodeJava(
                Path.of(System.getProperty("java.home")),
                Runtime.version().feature(),
                System.getProperty("java.vm.version"));
    }

    /** Describes the JDK or JRE in a directory from its {@code release} file, without starting a process. */
    public static NodeJava of(Path home) {
        Path releaseFile = home.resolve("release");
        if (!Files.isExecutable(home.resolve("bin/java")) && !Files.isExecutable(home.resolve("bin/java.exe"))) {
            throw new IllegalArgumentException("No Java in " + home
                    + ": expected bin/java there. Pass the directory that you would use as JAVA_HOME.");
        }
        String build;
        try {
            build = Files.readString(releaseFile, ISO_8859_1);
        } catch (IOException e) {
            throw new IllegalArgumentException("Cannot determine the Java version in " + home + ": " + e, e);
        }
        Matcher version = VERSION.matcher(build);
        if (!version.find()) {
            throw new IllegalArgumentException(
                    "Cannot determine the Java version in " + home + ": no JAVA_VERSION in " + releaseFile);
        }
        int feature = Integer.parseInt(version.group(1));
        if (feature < OLDEST) {
            throw new IllegalArgumentException(
                    "Nodes require Java " + OLDEST + " or later, but " + home + " is Java " + feature);
        }
        return new NodeJava(home, feature, build);
    }

    /**
     * Returns a JDK on which all these releases can use SASL: this one if they can, else the newest suitable one beside it or in
     * {@code /usr/lib/jvm}. If none is installed it returns this one, whose {@link #saslProblem} tells the user what to do.
     */
    public NodeJava orInstalledOneWithSaslFor(Collection<KafkaRelease> releases) {
        return orOneWithSaslFor(releases, Path.of("/usr/lib/jvm"));
    }

    NodeJava orOneWithSaslFor(Collection<KafkaRelease> releases, Path systemDirectory) {
        Predicate<NodeJava> supportsAll = java ->
                releases.stream().allMatch(release -> java.saslProblem(release).isEmpty());
        if (supportsAll.test(this)) {
            return this;
        }
        Path installation = installationDirectory();
        Stream<Path> siblings = list(installation.resolveSibling(".")).stream()
                .map(sibling -> sibling.resolve(installation.relativize(home)));
        return Stream.concat(siblings, list(systemDirectory).stream())
                .flatMap(candidate -> tryDescribe(candidate.normalize()).stream())
                .filter(supportsAll)
                .max(Comparator.comparingInt(NodeJava::feature))
                .orElse(this);
    }

    /** The directory that is named after the JDK's version. On macOS and in GitHub's tool cache, the home is below it. */
    private Path installationDirectory() {
        if (home.endsWith("Contents/Home")) {
            return home.resolve("../..").normalize();
        }
        return home.endsWith("x64") || home.endsWith("arm64")
                ? home.resolve("..").normalize()
                : home;
    }

    /** Sorted, so that every JVM on this machine chooses the same JDK for a shared cluster. */
    private static List<Path> list(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private static Optional<NodeJava> tryDescribe(Path home) {
        try {
            return Optional.of(of(home));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns a problem if this Kafka release cannot use SASL on this Java. Before 3.9.1, Kafka calls {@code Subject.getSubject}, which
     * fails on Java 24 and later.
     */
    public Optional<String> saslProblem(KafkaRelease release) {
        return feature < FIRST_JAVA_WITHOUT_GET_SUBJECT || release.compareTo(FIRST_KAFKA_WITHOUT_GET_SUBJECT) >= 0
                ? Optional.empty()
                : Optional.of("Kafka " + release + " does not support SASL on Java " + feature
                        + " (KAFKA-17078): the nodes need Java " + OLDEST + " to "
                        + (FIRST_JAVA_WITHOUT_GET_SUBJECT - 1)
                        + ". A cluster that starts with this release finds one beside this JDK or in /usr/lib/jvm."
                        + " Otherwise name one with javaHome(...), or use Kafka "
                        + FIRST_KAFKA_WITHOUT_GET_SUBJECT + " or later");
    }

    public Path executable() {
        return home.resolve("bin").resolve("java");
    }
}
