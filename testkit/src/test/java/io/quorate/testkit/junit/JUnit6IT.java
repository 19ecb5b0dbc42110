// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.architecture.Child;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.distribution.Artifacts;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The testkit is compiled and tested with JUnit 5. This runs tests of a user with JUnit 6, in a JVM of their own. */
class JUnit6IT {
    private static final String VERSION = "6.1.3";

    @Test
    void clustersAndTopicsAreInjected(@TempDir Path directory) throws Exception {
        List<String> arguments = List.of(
                "-Djunit.expected=" + VERSION,
                "-cp",
                classPathWithJUnit6(),
                "org.junit.platform.console.ConsoleLauncher",
                "execute",
                "--disable-ansi-colors",
                "--select-class=" + OfAUser.class.getName());

        try (Child tests = Child.start(directory.resolve("output.txt"), arguments)) {
            tests.awaitSuccess();

            assertThat(tests.output()).contains(" 2 tests successful ").doesNotContain("WARNING");
        }
    }

    private static String classPathWithJUnit6() {
        Stream<String> junit = Artifacts.resolve(
                        "org.junit.jupiter:junit-jupiter:" + VERSION,
                        "org.junit.platform:junit-platform-console:" + VERSION)
                .stream()
                .map(Path::toString);
        Stream<String> others = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !Path.of(entry).getFileName().toString().matches("(junit|jqwik|archunit)-.*"));
        return Stream.concat(junit, others).collect(Collectors.joining(File.pathSeparator));
    }

    @EnabledIfSystemProperty(named = "junit.expected", matches = ".+")
    @KafkaTest(nodes = 1)
    @KafkaVersions(KafkaDistribution.CURRENT)
    static class OfAUser {
        @Test
        void runsWithJUnit6() {
            assertThat(Test.class.getPackage().getImplementationVersion()).isEqualTo(VERSION);
        }

        @Test
        void findsItsTopic(TestCluster cluster, @KafkaTopic String topic) throws Exception {
            assertThat(cluster.admin().listTopics().names().get()).contains(topic);
        }
    }
}
