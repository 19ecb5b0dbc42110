// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle;

import static io.quorate.upgrade.lifecycle.ScriptHost.quoted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A {@code systemctl} that shows the properties that a test sets, and records other calls. A waiting shell with the name
 * {@code java} stands for the broker. {@code HostsIT} has real units.
 */
final class StandInUnit implements AutoCloseable {
    private final Path root;
    private final Path java;
    private final List<ProcessHandle> processes = new ArrayList<>();
    private final Map<String, String> properties = new TreeMap<>(Map.of(
            "LoadState", "loaded",
            "ActiveState", "inactive",
            "SubState", "dead",
            "MainPID", "0",
            "Restart", "no",
            "KillMode", "control-group",
            "KillSignal", "15",
            "TimeoutStopUSec", "infinity"));

    StandInUnit(Path root, ScriptHost host) throws IOException {
        this.root = root;
        this.java = Files.createSymbolicLink(root.resolve("bin/java"), Path.of("/bin/sh"));
        host.set("UNIT", "kafka");
        host.program(
                "bin/systemctl",
                "if [ $1 = show ]; then cat " + quoted(root) + "/unit; else echo \"$*\" >>"
                        + quoted(Files.createFile(calls())) + "; fi");
        show();
    }

    Path calls() {
        return root.resolve("calls");
    }

    /** Each is {@code Name=value}. */
    void show(String... changes) throws IOException {
        for (String change : changes) {
            properties.put(change.substring(0, change.indexOf('=')), change.substring(change.indexOf('=') + 1));
        }
        Files.write(
                root.resolve("unit"),
                properties.entrySet().stream().map(Object::toString).toList());
    }

    void activate(long mainPid) throws IOException {
        show("MainPID=" + mainPid, "ActiveState=active", "SubState=running");
    }

    /** Returns the id of a process that is not yet part of the unit. */
    long kafka(String classPath, Object... arguments) throws IOException {
        return start(List.of(), classPath, arguments).pid();
    }

    /** Like {@link #kafka}, with this working directory. */
    long kafkaIn(Path directory, String config) throws IOException {
        return start(List.of("env", "--chdir=" + directory), "-cp", config).pid();
    }

    /** Like {@link #kafkaIn(Path, String)}, with this option of the JVM. */
    long kafkaWithOptionIn(Path directory, String option, Path config) throws IOException {
        return start(List.of("env", "--chdir=" + directory), option, config).pid();
    }

    /** Like {@link #kafka}, with this jar open, as a JVM has. */
    long kafkaWithOpenJar(Path jar, Path config) throws IOException {
        return start(List.of("sh", "-c", "exec \"$@\" 3<\"$0\"", jar.toString()), "-cp", config)
                .pid();
    }

    /** Like {@link #kafkaIn(Path, String)}, with this jar open. */
    long kafkaIn(Path directory, String config, String jar) throws IOException {
        return start(List.of("env", "--chdir=" + directory, "sh", "-c", "exec \"$@\" 3<\"$0\"", jar), "-cp", config)
                .pid();
    }

    /** Makes a shell the main process, and returns its child. */
    ProcessHandle wrappedKafka(Path config) throws IOException {
        Process shell = start(List.of("sh", "-c", "\"$@\"; exit", "sh"), "-cp", config);
        activate(shell.pid());
        ProcessHandle child = shell.children().findFirst().orElseThrow();
        processes.add(child);
        return child;
    }

    private Process start(List<String> wrapper, String classPath, Object... arguments) throws IOException {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(List.of(java.toString(), "-c", "echo; read x", classPath, "kafka.Kafka"));
        Stream.of(arguments).map(Object::toString).forEach(command::add);
        Process process = new ProcessBuilder(command).start();
        processes.add(process.toHandle());
        if (process.getInputStream().read() < 0) {
            throw new IOException("Could not start " + command);
        }
        return process;
    }

    @Override
    public void close() throws IOException {
        processes.forEach(ProcessHandle::destroyForcibly);
        Files.deleteIfExists(java);
    }
}
