// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.distribution;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds Maven's installation, settings, local repository and offline mode, so that {@link MavenJars} resolves jars as the user's build
 * does.
 */
record MavenSettings(UnaryOperator<@Nullable String> property, UnaryOperator<@Nullable String> environment) {
    /** Names a {@code settings.xml} to use in place of {@code ~/.m2/settings.xml}, as {@code mvn -s} does. */
    static final String USER_SETTINGS = "quorate.maven.settings";

    /** {@code true}: nothing is downloaded, as with {@code mvn -o}. {@code false} overrides the build's offline mode. */
    static final String OFFLINE = "quorate.maven.offline";

    /** Surefire and Failsafe set this property to the build's local repository. */
    static final String OF_SUREFIRE = "localRepository";

    static MavenSettings ofThisProcess() {
        return new MavenSettings(System::getProperty, System::getenv);
    }

    MavenBuild build() {
        return MavenBuild.find(property, environment);
    }

    /** The installation whose {@code conf/settings.xml} holds what the administrator of this machine has set. */
    Optional<Path> installation() {
        return Stream.of(
                        property.apply("maven.home"),
                        build().home().orElse(""),
                        environment.apply("MAVEN_HOME"),
                        environment.apply("M2_HOME"))
                .filter(home -> home != null && !home.isBlank())
                .map(Path::of)
                .filter(home -> Files.isRegularFile(home.resolve("conf/settings.xml")))
                .findFirst()
                .or(this::installationOnPath);
    }

    Optional<Path> localRepository() {
        Optional<Path> given = path(property.apply("maven.repo.local"));
        Optional<Path> ofBuild = path(property.apply(OF_SUREFIRE));
        if (given.isPresent()) {
            // Maven passes a relative path on unchanged, although tests run in the directory of their module.
            Path name = given.get().normalize();
            return ofBuild.filter(absolute -> absolute.endsWith(name)).or(() -> given);
        }
        // Settings that were named for the testkit choose their own local repository.
        return userSettings().isPresent() ? Optional.empty() : ofBuild;
    }

    Optional<Path> userSettings() {
        return path(property.apply(USER_SETTINGS));
    }

    boolean isOffline() {
        String given = property.apply(OFFLINE);
        if (given != null && !given.isBlank()) {
            return Boolean.parseBoolean(given);
        }
        MavenBuild build = build();
        return build.isOffline()
                || userSettings()
                        .or(build::userSettings)
                        .or(() -> path(property.apply("user.home")).map(home -> home.resolve(".m2/settings.xml")))
                        .filter(MavenSettings::saysOffline)
                        .isPresent();
    }

    /** The resolver reads the rest of the file, but ignores this element. */
    private static boolean saysOffline(Path settings) {
        try {
            return Files.readString(settings, ISO_8859_1)
                    .replaceAll("(?s)<!--.*?-->|<profiles>.*?</profiles>|\\s", "")
                    .contains("<offline>true</offline>");
        } catch (IOException e) {
            return false; // the file is optional
        }
    }

    private Optional<Path> installationOnPath() {
        String path = environment.apply("PATH");
        return Stream.of(path == null ? new String[0] : path.split(File.pathSeparator, -1))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, "mvn"))
                .filter(Files::isExecutable)
                .flatMap(MavenSettings::home)
                .findFirst();
    }

    private static Stream<Path> home(Path mvn) {
        try {
            Path home = mvn.toRealPath().resolve("../..").normalize();
            return Files.isRegularFile(home.resolve("conf/settings.xml")) ? Stream.of(home) : Stream.empty();
        } catch (IOException e) {
            return Stream.empty();
        }
    }

    private static Optional<Path> path(@Nullable String text) {
        return text == null || text.isBlank() ? Optional.empty() : Optional.of(Path.of(text));
    }
}
