// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.cluster.TestClusterException;
import io.quorate.testkit.cluster.internal.spec.NodeJava;
import io.quorate.testkit.cluster.internal.spec.Wiring;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.testkit.internal.QuorateCache;
import io.quorate.testkit.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.jar.JarOutputStream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassDataTest {
    @TempDir
    Path directory;

    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void aTrainingThatFailedIsTriedAgainButNotForEachNode() throws IOException {
        try (JarOutputStream jar =
                new JarOutputStream(Files.newOutputStream(directory.resolve("kafka-clients-4.4.0.jar")))) {
            jar.putNextEntry(new ZipEntry("kafka/kafka-version.properties"));
            jar.write("version=4.4.0".getBytes(UTF_8));
        }
        Files.createFile(directory.resolve("kafka_2.13-4.4.0.jar"));
        KafkaDistribution kafka = KafkaDistribution.ofJars(directory);

        assertThat(classData(Duration.ZERO).prepareJvmArguments(kafka, this::fail))
                .isEmpty();
        assertThat(classData(Duration.ofMinutes(1)).prepareJvmArguments(kafka, this::fail))
                .isEmpty();
        assertThat(runs).hasValue(1);

        List<String> later = classData(Duration.ofMinutes(11)).prepareJvmArguments(kafka, this::succeed);
        assertThat(later).singleElement().asString().contains("kafka-4.4.0-");
        assertThat(classData(Duration.ofMinutes(12)).prepareJvmArguments(kafka, this::fail))
                .isEqualTo(later);
    }

    private void fail(List<String> dump) {
        runs.incrementAndGet();
        throw new TestClusterException("The node was too slow");
    }

    private void succeed(List<String> dump) {
        String argument = dump.get(0);
        QuorateCache.write(Path.of(argument.substring(argument.indexOf('=', argument.indexOf(':')) + 1)), new byte[1]);
    }

    private ClassData classData(Duration later) {
        return new ClassData(
                QuorateCache.in(directory.resolve("cache")),
                new Later(later),
                new NodeJvm(NodeJava.current(), directory.resolve("launcher.jar"), List.of()),
                Wiring.DIRECT);
    }

    /** The time of this machine, some time from now. */
    private record Later(Duration by) implements Time {
        @Override
        public Instant now() {
            return Time.system().now().plus(by);
        }

        @Override
        public long nanos() {
            return Time.system().nanos();
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
            Time.system().sleep(duration);
        }
    }
}
