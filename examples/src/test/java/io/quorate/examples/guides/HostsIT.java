// SPDX-License-Identifier: Apache-2.0
package io.quorate.examples.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.distribution.Artifacts;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.upgrade.lifecycle.CommandLifecycle;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs the manual on hosts with real systemd, sshd and sudo. Their network cannot be reached from this JVM, so each test is a program
 * that runs inside it. The resource {@code hosts/with-hosts} boots the hosts and removes them.
 */
@Tag("full")
@EnabledOnOs(OS.LINUX)
@Isolated("three brokers and the logins take two cores")
@Timeout(1800)
class HostsIT {
    private static final Path SCRIPTS = Path.of("src/test/resources/hosts");
    private static final String WITH_HOSTS = SCRIPTS.resolve("with-hosts").toString();
    private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));

    @TempDir
    Path directory;

    @BeforeEach
    void collectTheFilesOfAHost() throws Exception {
        Process check = new ProcessBuilder("bash", WITH_HOSTS, "check")
                .redirectErrorStream(true)
                .start();
        String reason = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Assumptions.assumeTrue(check.waitFor() == 0, "Cannot build hosts here: " + reason);

        for (String part : List.of("bin/java", "conf", "lib", "release")) {
            try (Stream<Path> all = Files.walk(JAVA_HOME.resolve(part), FileVisitOption.FOLLOW_LINKS)) {
                for (Path file : all.filter(Files::isRegularFile).toList()) {
                    copy(file, "opt/java/" + JAVA_HOME.relativize(file));
                }
            }
        }
        copy(SCRIPTS.resolve("prepare"), "root/prepare");
        // The manual takes the script from the jar, which an IDE does not build.
        try (var jar = new ZipOutputStream(
                        Files.newOutputStream(directory.resolve("files/root/quorate-upgrade-0.jar")));
                InputStream script =
                        Objects.requireNonNull(CommandLifecycle.class.getResourceAsStream("quorate-node"))) {
            jar.putNextEntry(new ZipEntry("io/quorate/upgrade/lifecycle/quorate-node"));
            script.transferTo(jar);
        }
    }

    @Test
    void oneBrokerGrowsToThreeAndIsUpgradedWithoutLosingARecordOrADependentUnit() throws Exception {
        for (String release : List.of(HostsStory.OLD, HostsStory.NEW)) {
            Stream<Path> tools = Artifacts.resolve("org.apache.kafka:kafka-tools:" + release).stream()
                    .filter(jar -> jar.endsWith("kafka-tools-" + release + ".jar"));
            for (Path jar : Stream.concat(KafkaDistribution.of(release).jars().stream(), tools)
                    .toList()) {
                copy(jar, "opt/kafka_2.13-" + release + "/libs/" + jar.getFileName());
            }
        }
        run(HostsStory.class, 3);
    }

    @Test
    void theNodeScriptHandlesEachSupportedUnit() throws Exception {
        String standIn = StandInKafka.class.getName().replace('.', '/') + ".class";
        copy(Path.of("target/test-classes", standIn), "opt/classes/" + standIn);
        copy(SCRIPTS.resolve("units"), "root/units");
        run(SupportedUnits.class, 1);
    }

    private void copy(Path file, String name) throws IOException {
        Path target = directory.resolve("files").resolve(name);
        Files.createDirectories(target.getParent());
        Files.copy(file, target, StandardCopyOption.COPY_ATTRIBUTES);
    }

    private void run(Class<?> program, int hosts) throws Exception {
        Path log = Path.of("target", program.getSimpleName() + ".log");
        Process process = new ProcessBuilder(
                        "bash",
                        WITH_HOSTS,
                        directory.resolve("files").toString(),
                        String.valueOf(hosts),
                        JAVA_HOME.resolve("bin/java").toString(),
                        "-Xmx384m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as(Files.readString(log)).isZero();
        } finally {
            process.getOutputStream().close();
            process.waitFor();
        }
    }
}
