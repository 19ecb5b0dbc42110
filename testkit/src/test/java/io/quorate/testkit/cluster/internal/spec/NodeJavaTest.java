// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.cluster.internal.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.distribution.KafkaRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeJavaTest {
    @TempDir
    Path home;

    @Test
    void theJdkOfThisProcessIsTheSameWhetherAskedOrFound() {
        NodeJava current = NodeJava.current();
        NodeJava found = NodeJava.of(current.home());
        assertThat(found.feature()).isEqualTo(current.feature());
        assertThat(found.executable()).isEqualTo(current.executable()).isExecutable();
    }

    @Test
    void aDirectoryWithoutJavaIsRefused() {
        assertThatThrownBy(() -> NodeJava.of(home))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(home.toString())
                .hasMessageContaining("JAVA_HOME");
    }

    @Test
    void aJavaThatIsTooOldOrDoesNotTellItsVersionIsRefused() throws IOException {
        Files.createDirectories(home.resolve("bin"));
        Files.createFile(home.resolve("bin/java"));
        assertThat(home.resolve("bin/java").toFile().setExecutable(true)).isTrue();
        assertThatThrownBy(() -> NodeJava.of(home)).hasMessageContaining("Cannot determine the Java version");
        Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"x\"\n");
        assertThatThrownBy(() -> NodeJava.of(home)).hasMessageContaining("no JAVA_VERSION");
        Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"1.8.0_392\"\n");
        assertThatThrownBy(() -> NodeJava.of(home)).hasMessageContaining("is Java 8");
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"21.0.1\"\n");
        assertThat(NodeJava.of(home).feature()).isEqualTo(21);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Contents/Home", "x64"})
    void theNewestJavaWithSaslIsChosenOnlyIfAReleaseNeedsIt(String layout) throws IOException {
        NodeJava java25 = new NodeJava(home.resolve("25").resolve(layout), 25, "any");
        List<KafkaRelease> mixed = List.of(KafkaRelease.of("3.9.0"), KafkaRelease.of("3.9.1"));
        Path missing = home.resolve("missing");
        assertThat(java25.orOneWithSaslFor(mixed, missing)).isEqualTo(java25);
        for (String version : List.of("11", "17", "21", "24")) {
            Path bin = Files.createDirectories(
                    home.resolve(version).resolve(layout).resolve("bin"));
            assertThat(Files.createFile(bin.resolve("java")).toFile().setExecutable(true))
                    .isTrue();
            Files.writeString(bin.resolveSibling("release"), "JAVA_VERSION=\"" + version + ".0.1\"\n");
        }

        assertThat(java25.orOneWithSaslFor(mixed, missing).home())
                .isEqualTo(home.resolve("21").resolve(layout));
        assertThat(java25.orOneWithSaslFor(mixed.subList(1, 2), missing)).isEqualTo(java25);
    }

    @Test
    void releasesBefore391HaveNoSaslOnJava24AndLater() {
        NodeJava java25 = new NodeJava(home, 25, "any");
        assertThat(java25.saslProblem(KafkaRelease.of("3.9.0")))
                .hasValueSatisfying(problem -> assertThat(problem).contains("3.9.0", "Java 25", "javaHome", "3.9.1"));
        assertThat(java25.saslProblem(KafkaRelease.of("3.9.1"))).isEmpty();
        assertThat(java25.saslProblem(KafkaRelease.of("4.3.1"))).isEmpty();
        assertThat(new NodeJava(home, 17, "any").saslProblem(KafkaRelease.of("2.8.2")))
                .isEmpty();
    }
}
