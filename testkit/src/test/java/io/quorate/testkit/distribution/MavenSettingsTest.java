// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MavenSettingsTest {
    @TempDir
    Path directory;

    private Path home;

    @BeforeEach
    void layOutAnInstallation() throws Exception {
        home = directory.toRealPath().resolve("maven");
        Files.createDirectories(home.resolve("conf"));
        Files.createDirectories(home.resolve("bin"));
        Files.createFile(home.resolve("conf/settings.xml"));
        assertThat(Files.createFile(home.resolve("bin/mvn")).toFile().setExecutable(true))
                .isTrue();
    }

    @Test
    void theInstallationIsFoundByItsEnvironmentVariable() {
        assertThat(settings(Map.of("MAVEN_HOME", home.toString())).installation())
                .contains(home);
    }

    @Test
    void theInstallationIsFoundThroughTheLinkThatIsOnThePath() throws Exception {
        Path bin = Files.createDirectory(directory.resolve("usr-bin"));
        Files.createSymbolicLink(bin.resolve("mvn"), home.resolve("bin/mvn"));
        assertThat(settings(Map.of("PATH", "/nowhere:" + bin)).installation()).contains(home);
    }

    @Test
    void aDirectoryWithoutSettingsIsNoInstallation() {
        assertThat(settings(Map.of("MAVEN_HOME", directory.toString(), "PATH", ""))
                        .installation())
                .isEmpty();
    }

    @Test
    void theLocalRepositoryIsThatOfTheBuildUnlessAnotherIsNamed() {
        Path ofBuild = directory.resolve(".m2/repository");
        String surefire = ofBuild.toString();

        assertThat(properties(Map.of("localRepository", surefire)).localRepository())
                .contains(ofBuild);
        assertThat(properties(Map.of("localRepository", surefire, "maven.repo.local", "./.m2/repository"))
                        .localRepository())
                .contains(ofBuild);
        assertThat(properties(Map.of("localRepository", surefire, "maven.repo.local", home.toString()))
                        .localRepository())
                .contains(home);
        assertThat(properties(Map.of("localRepository", surefire, "quorate.maven.settings", "own.xml"))
                        .localRepository())
                .isEmpty();
    }

    @Test
    void theSettingsFileCanChooseOfflineModeAndThePropertyOverridesIt() throws Exception {
        Path jar =
                Files.createDirectories(directory.resolve("mirror/example/a/1")).resolve("a-1.jar");
        Files.writeString(jar, "from the mirror");
        String settings = Files.writeString(directory.resolve("settings.xml"), """
                <settings><offline>true</offline><localRepository>%s</localRepository>
                  <mirrors><mirror><id>own</id><mirrorOf>*</mirrorOf><url>%s</url></mirror></mirrors>
                </settings>
                """.formatted(
                                directory.resolve("local"),
                                directory.resolve("mirror").toFile().toURI()))
                .toString();
        MavenJars offline = new MavenJars(properties(Map.of("quorate.maven.settings", settings)));
        MavenJars online =
                new MavenJars(properties(Map.of("quorate.maven.settings", settings, "quorate.maven.offline", "false")));

        assertThatThrownBy(() -> offline.resolve(List.of("example:a:1")))
                .hasMessageContainingAll("(offline)", "-Dquorate.maven.offline=false", "-Dquorate.maven.settings=");
        assertThat(online.resolve(List.of("example:a:1")))
                .containsExactly(directory.resolve("local/example/a/1/a-1.jar"));
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 502})
    void aFailedDownloadNamesTheMirrorsStatus(int status) throws IOException {
        HttpServer mirror = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        mirror.createContext("/", exchange -> {
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        });
        mirror.start();
        try {
            Path settings = Files.writeString(directory.resolve("settings.xml"), """
                    <settings><localRepository>%s</localRepository>
                    <mirrors><mirror><id>own</id><mirrorOf>*</mirrorOf><url>http://127.0.0.1:%s</url></mirror></mirrors>
                    </settings>
                    """.formatted(
                            directory.resolve("local"), mirror.getAddress().getPort()));
            MavenJars jars = new MavenJars(properties(
                    Map.of("quorate.maven.settings", settings.toString(), "quorate.maven.offline", "false")));

            assertThatThrownBy(() -> jars.resolve(List.of("example:a:1")))
                    .hasMessageContaining("status code: " + status);
        } finally {
            mirror.stop(0);
        }
    }

    @Test
    void offlineModeInACommentDoesNotCount() throws Exception {
        Path file = Files.writeString(
                directory.resolve("settings.xml"), "<settings><!--\n<offline>true</offline>\n--></settings>");

        assertThat(properties(Map.of("quorate.maven.settings", file.toString())).isOffline())
                .isFalse();
    }

    private static MavenSettings properties(Map<String, String> properties) {
        return new MavenSettings(properties::get, Map.<String, String>of()::get);
    }

    private static MavenSettings settings(Map<String, String> environment) {
        return new MavenSettings(Map.<String, String>of()::get, environment::get);
    }
}
