// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An application and its tests have one cluster, on the oldest and the newest line of Spring Boot, with the JUnit and kafka-clients
 * that each brings. The brokers of spring-kafka-test are on the class path, too.
 */
@Timeout(300)
@Tag("full")
class SpringBootLinesIT {
    /** What the testkit brings to its users, by its place in a local repository. */
    private static final Pattern OF_TESTKIT = Pattern.compile(
            ".*/(eu/maveniverse|org/apache/maven|org/apache/httpcomponents|org/codehaus/plexus|org/hdrhistogram|org/jspecify|org/ow2/asm"
                    + "|com/google/code/gson|commons-codec)/.*|.*/jcl-over-slf4j-[^/]*");

    @ParameterizedTest
    @CsvSource({"3.5.16,spring-kafka", "4.2.1,spring-boot-starter-kafka"})
    void theTestsOfAnApplicationPassAndEndQuietly(String boot, String kafka, @TempDir Path directory) throws Exception {
        Path output = directory.resolve("output.txt");
        Process tests = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dlogging.level.root=warn",
                        "-cp",
                        classPath(BootClassPath.of(
                                boot,
                                kafka,
                                "spring-boot-starter",
                                "spring-boot-starter-test",
                                "spring-kafka-test",
                                "junit-platform-console")),
                        "org.junit.platform.console.ConsoleLauncher",
                        "execute",
                        "--details=tree",
                        "--disable-ansi-colors",
                        "--select-class=" + OrdersTest.class.getName(),
                        "--select-class=" + OrdersAreTaken.class.getName(),
                        "--select-class=" + OrdersAreTakenElsewhere.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(tests.waitFor(240, TimeUnit.SECONDS)).as("ended").isTrue();
        } finally {
            tests.destroyForcibly();
        }

        String told = Files.readString(output);
        assertThat(told).contains("[         4 tests successful      ]");
        assertThat(told.substring(told.indexOf("Test run finished")))
                .as("what clients say while the application ends")
                .doesNotContain("WARN", "ERROR");
    }

    private static String classPath(List<Path> ofApplication) {
        Stream<String> ofTestkit = Stream.of(
                        System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> Files.isDirectory(Path.of(entry))
                        || OF_TESTKIT.matcher(entry).matches());
        return Stream.concat(ofTestkit, ofApplication.stream().map(Path::toString))
                .collect(Collectors.joining(File.pathSeparator));
    }
}
