// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A directory that stands for a host with {@code quorate-node}. Its {@code systemctl} is always a stand-in. */
final class ScriptHost {
    /** As it goes into the jar. */
    static final Path CURRENT_SCRIPT =
            Path.of("target/classes/io/quorate/upgrade/lifecycle/quorate-node").toAbsolutePath();

    private final Path root;
    private final Path script;
    private final Map<String, String> variables = new TreeMap<>();

    ScriptHost(Path root, Path script) throws IOException {
        this.root = root;
        this.script = script.toAbsolutePath();
        program("bin/systemctl", "exit 1");
        program("bin/journalctl", "exit 1");
        variables.putAll(Map.of(
                "QUORATE_NODE_CONF", root + "/quorate-node.conf",
                "PATH", root + "/bin:" + System.getenv("PATH"),
                "RELEASES", root + "/releases",
                "CURRENT", root + "/current",
                "CONFIG", config().toString(),
                "LOG", root + "/server.log",
                "STATE", root + "/state",
                "RUN", "sleep 120"));
        set("UNIT", "");
    }

    /** A path or text as one word of a shell. */
    static String quoted(Object word) {
        return "'" + word.toString().replace("'", "'\\''") + "'";
    }

    /** The script with this host's variables. */
    Path launcher() {
        return root.resolve("quorate-node");
    }

    /** The directory for a properties file, which Kafka reads as ISO 8859-1. */
    String escapedRoot() {
        return root.toString()
                .chars()
                .mapToObj(c -> c > '~' ? String.format(Locale.ROOT, "\\u%04x", c) : Character.toString(c))
                .collect(Collectors.joining());
    }

    Path config() {
        return root.resolve("server.properties");
    }

    void set(String variable, String value) throws IOException {
        variables.put(variable, value);
        String exports = variables.entrySet().stream()
                .map(entry -> "export " + entry.getKey() + "=" + quoted(entry.getValue()) + "\n")
                .collect(Collectors.joining());
        program("quorate-node", "umask 022\n" + exports + "exec bash " + quoted(script) + " \"$@\"");
    }

    Path program(String name, String body) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + body + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    /** Points the symlink to a directory, which is created if needed. */
    Path link(String release) throws IOException {
        Path directory = Files.createDirectories(root.resolve(release));
        Files.deleteIfExists(root.resolve("current"));
        Files.createSymbolicLink(root.resolve("current"), directory);
        return directory;
    }

    CommandRunner.Finished run(String input, String... arguments) {
        return CommandRunner.run(1, List.of(command(arguments)), input, Duration.ofMinutes(1));
    }

    CommandLifecycle lifecycle() {
        return commands().build();
    }

    CommandLifecycleBuilder commands() {
        String owner = "{runId}/{token}";
        return CommandLifecycle.builder(Map.of(1, "here"))
                .status(command("status"))
                .stop(command("stop", "{startId}", owner))
                .install(command("install", "{version}", owner))
                .configure(command("configure", owner))
                .start(command("start", owner))
                .keep(command("keep", "{name}", owner))
                .restore(command("restore", "{name}", owner))
                .format(command("format", "{clusterId}", owner))
                .wipe(command("wipe", owner))
                .serverLog(command("log"))
                .nextStart(command("next-start"))
                .metrics(command("metrics"))
                .loggedErrors(command("errors"));
    }

    private String[] command(String... arguments) {
        return Stream.concat(Stream.of("sh", launcher().toString()), Stream.of(arguments))
                .toArray(String[]::new);
    }

    /** Ends the process that the script started last, if it still runs. */
    void killNode() {
        lifecycle().status(1).startId().ifPresent(id -> run("", "kill", id, "clean-up/999999"));
    }
}
