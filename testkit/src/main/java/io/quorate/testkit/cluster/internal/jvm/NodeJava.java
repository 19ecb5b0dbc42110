// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.testkit.distribution.KafkaRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
     * Returns a problem if this Kafka release cannot use SASL on this Java. Before 3.9.1, Kafka calls {@code Subject.getSubject}, which
     * fails on Java 24 and later.
     */
    public Optional<String> saslProblem(KafkaRelease release) {
        return feature < FIRST_JAVA_WITHOUT_GET_SUBJECT || release.compareTo(FIRST_KAFKA_WITHOUT_GET_SUBJECT) >= 0
                ? Optional.empty()
                : Optional.of("Kafka " + release + " does not support SASL on Java " + feature
                        + " (KAFKA-17078): run the nodes on Java "
                        + OLDEST + " to " + (FIRST_JAVA_WITHOUT_GET_SUBJECT - 1) + " with javaHome(...), or use Kafka "
                        + FIRST_KAFKA_WITHOUT_GET_SUBJECT + " or later");
    }

    public Path executable() {
        return home.resolve("bin").resolve("java");
    }
}
