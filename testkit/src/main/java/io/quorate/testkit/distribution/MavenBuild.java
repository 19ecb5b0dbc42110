// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The command line of the Maven build that runs this JVM. Maven passes none of its options to tests, so they are read from its process.
 *
 * @param launcher the arguments of Maven's JVM
 * @param options Maven's own arguments; a later one overrides an earlier one
 * @param directory Maven's working directory or, if the system does not show it, that of this JVM
 */
record MavenBuild(List<String> launcher, List<String> options, Path directory) {
    private static final Logger LOGGER = LoggerFactory.getLogger(MavenBuild.class);
    private static final String ROOT = "maven.multiModuleProjectDirectory";
    private static final Pattern MAIN_CLASS = Pattern.compile(
            "org\\.codehaus\\.[a-z.]*classworlds[a-z.]*\\.Launcher|org\\.apache\\.maven\\.wrapper\\.MavenWrapperMain");
    private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*+\"|\\S)++");

    /** Finds the nearest Maven among this process and its ancestors. Outside a build, the result has no options. */
    static MavenBuild find(UnaryOperator<@Nullable String> property, UnaryOperator<@Nullable String> environment) {
        Path here = Path.of("").toAbsolutePath();
        String root = environment.apply("MAVEN_PROJECTBASEDIR");
        // Nothing indicates that Maven started this JVM, so the ancestors are not searched.
        if (root == null && property.apply(ROOT) == null && property.apply(MavenSettings.OF_SUREFIRE) == null) {
            return new MavenBuild(List.of(), List.of(), here);
        }
        for (Optional<ProcessHandle> next = Optional.of(ProcessHandle.current());
                next.isPresent();
                next = next.get().parent()) {
            Path proc = Path.of("/proc", Long.toString(next.get().pid()));
            List<String> all = arguments(next.get(), proc);
            for (int i = 0; i < all.size(); i++) {
                if (MAIN_CLASS.matcher(all.get(i)).matches()) {
                    return of(all.subList(0, i), all.subList(i + 1, all.size()), workingDirectory(proc, here));
                }
            }
        }
        return ofEnvironment(environment, here);
    }

    /** Windows does not show the arguments of a process, but {@code mvn.cmd} leaves them in the environment. */
    static MavenBuild ofEnvironment(UnaryOperator<@Nullable String> environment, Path directory) {
        String root = environment.apply("MAVEN_PROJECTBASEDIR");
        return of(
                root == null ? List.of() : List.of("-D" + ROOT + "=" + root),
                Stream.of("MAVEN_ARGS", "MAVEN_CMD_LINE_ARGS")
                        .flatMap(name -> words(Objects.requireNonNullElse(environment.apply(name), "")))
                        .toList(),
                directory);
    }

    /** Adds the options of the project's {@code .mvn/maven.config}. */
    static MavenBuild of(List<String> launcher, List<String> arguments, Path directory) {
        Stream<String> configured = property(launcher, ROOT).stream().flatMap(MavenBuild::readMavenConfig);
        return new MavenBuild(
                launcher, Stream.concat(configured, arguments.stream()).toList(), directory);
    }

    Optional<String> home() {
        return property(launcher, "maven.home");
    }

    boolean isOffline() {
        return options.contains("-o") || options.contains("--offline");
    }

    Optional<Path> userSettings() {
        return file("-s", "--settings");
    }

    Optional<Path> globalSettings() {
        return file("-gs", "--global-settings");
    }

    List<String> activeProfiles() {
        return profiles("(?![!-])\\+?");
    }

    List<String> inactiveProfiles() {
        return profiles("[!-]");
    }

    /**
     * The ids of the profiles in {@code -P} that follow a prefix, which is a regular expression. In Maven, {@code !} or {@code -}
     * deactivates a profile, {@code +} or nothing activates it, and a further {@code ?} makes it optional.
     */
    private List<String> profiles(String prefix) {
        Pattern id = Pattern.compile(prefix + "\\??(.+)");
        return values("-P", "--activate-profiles")
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(one -> id.matcher(one.strip()))
                .filter(Matcher::matches)
                .map(matcher -> matcher.group(1))
                .toList();
    }

    /** Tests run in the directory of their module, and Maven was usually started there or above it. */
    private Optional<Path> file(String shortName, String longName) {
        return values(shortName, longName).reduce((earlier, later) -> later).flatMap(name -> {
            for (Path base = directory; base != null; base = base.getParent()) {
                if (Files.isRegularFile(base.resolve(name))) {
                    return Optional.of(base.resolve(name));
                }
            }
            LOGGER.warn(
                    "Ignoring Maven's option {} {}: the file was not found from {}. Give its absolute path.",
                    longName,
                    name,
                    directory);
            return Optional.empty();
        });
    }

    /** The value of an option is the next argument, or is attached to its name with or without {@code =}. */
    private Stream<String> values(String shortName, String longName) {
        Pattern option = Pattern.compile("(?:-?" + longName.substring(1) + "|" + shortName + ")=?(.*)");
        List<String> values = new ArrayList<>();
        for (int i = 0; i < options.size(); i++) {
            Matcher matcher = option.matcher(options.get(i));
            if (matcher.matches()) {
                values.add(
                        matcher.group(1).isEmpty() && i + 1 < options.size() ? options.get(i + 1) : matcher.group(1));
            }
        }
        return values.stream().map(String::strip);
    }

    /** Maven 3.8 splits the file at white space. Later releases take each line as one argument, and expand the project's root. */
    private static Stream<String> readMavenConfig(String root) {
        try {
            return read(Path.of(root, ".mvn", "maven.config"))
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .flatMap(line -> line.contains(" -") ? words(line) : Stream.of(line.replace("\"", "")))
                    .map(word -> word.replace("${" + ROOT + "}", root).replace("${session.rootDirectory}", root));
        } catch (IOException e) {
            return Stream.empty(); // most projects have none
        }
    }

    private static Stream<String> words(String line) {
        return WORD.matcher(line).results().map(word -> word.group().replace("\"", ""));
    }

    private static Optional<String> property(List<String> arguments, String name) {
        String prefix = "-D" + name + "=";
        return arguments.stream()
                .filter(argument -> argument.startsWith(prefix))
                .reduce((earlier, later) -> later)
                .map(argument -> argument.substring(prefix.length()));
    }

    /** On Linux, the JDK returns no arguments if they are longer than a memory page. */
    private static List<String> arguments(ProcessHandle process, Path proc) {
        try {
            return List.of(read(proc.resolve("cmdline")).split("\0", -1));
        } catch (IOException e) {
            return List.of(process.info().arguments().orElseGet(() -> new String[0]));
        }
    }

    private static Path workingDirectory(Path proc, Path otherwise) {
        try {
            return proc.resolve("cwd").toRealPath();
        } catch (IOException e) {
            return otherwise;
        }
    }

    /** Unlike {@code Files.readString}, this tolerates a comment or an unrelated argument in another encoding. */
    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8);
    }
}
