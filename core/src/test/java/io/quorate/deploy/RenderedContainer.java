// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.quorate.testkit.distribution.Artifacts;
import io.quorate.testkit.distribution.KafkaDistribution;
import io.quorate.topology.ClusterTopology;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Runs one node of generated files without Kubernetes or Docker: the commands of its pod, or that of its Compose service. Each mount is a
 * directory, and each host name is the loopback address, so the nodes must declare different ports.
 */
final class RenderedContainer implements AutoCloseable {
    private static final String GATE = "/tmp/quorate-gate";
    private static final String PROBE = "kafka-metadata-quorum.sh";
    private static final String SERVER = "kafka-server-start.sh";
    private static final String CONFIG = "/etc/quorate";
    private static final Map<String, String> TOOLS = Map.of(
            "kafka-storage.sh",
            "kafka.tools.StorageTool",
            SERVER,
            "kafka.Kafka",
            "kafka-topics.sh",
            "org.apache.kafka.tools.TopicCommand",
            PROBE,
            "org.apache.kafka.tools.MetadataQuorumCommand");

    private enum Lifetime {
        CONTAINER,
        DATA_DISK,
        OTHER_VOLUME
    }

    /**
     * What the generated files say about the node.
     *
     * @param commands the commands, of which each must succeed before the next starts
     * @param mounts by path in the container
     */
    private record Definition(
            String name, RenderedFile properties, List<JsonArray> commands, Map<String, Lifetime> mounts) {}

    private final ClusterTopology topology;
    private final Definition definition;
    private final String name;
    private final Path home;
    private int starts;
    private int disks;
    private @Nullable Process process;

    private RenderedContainer(ClusterTopology topology, Definition definition, Path home) throws IOException {
        this.topology = topology;
        this.definition = definition;
        this.name = definition.name();
        this.home = home;
        installTools();
    }

    /** A volume that the pod does not declare comes from a claim, and outlives the pod. */
    static RenderedContainer ofPod(KubernetesManifests manifests, int nodeId, Path directory) throws IOException {
        String name = Objects.requireNonNull(manifests.topology().podNames().get(nodeId));
        List<JsonObject> documents =
                documents(content(manifests.files(), name.substring(0, name.lastIndexOf('-')) + ".yaml"));
        String file = name + ".properties";
        String properties = documents.get(0).getAsJsonObject("data").get(file).getAsString();
        JsonObject spec = documents
                .get(1)
                .getAsJsonObject("spec")
                .getAsJsonObject("template")
                .getAsJsonObject("spec");
        List<JsonObject> containers = Stream.of("initContainers", "containers")
                .map(list -> spec.getAsJsonArray(list).get(0).getAsJsonObject())
                .toList();
        List<JsonElement> declared = spec.getAsJsonArray("volumes").asList().stream()
                .map(volume -> volume.getAsJsonObject().get("name"))
                .toList();
        Map<String, Lifetime> mounts = new HashMap<>();
        for (JsonElement mount : containers.getFirst().getAsJsonArray("volumeMounts")) {
            mounts.put(
                    mount.getAsJsonObject().get("mountPath").getAsString(),
                    declared.contains(mount.getAsJsonObject().get("name")) ? Lifetime.CONTAINER : Lifetime.DATA_DISK);
        }
        List<JsonArray> commands =
                containers.stream().map(each -> each.getAsJsonArray("command")).toList();
        return new RenderedContainer(
                manifests.topology(),
                new Definition(name, new RenderedFile(file, properties), commands, mounts),
                directory.resolve("node-" + nodeId));
    }

    static RenderedContainer ofService(ClusterTopology topology, int nodeId, Path directory) throws IOException {
        List<RenderedFile> files = ComposeFile.of(topology);
        String name = topology.node(nodeId).host();
        JsonObject service = documents(content(files, "compose.yaml"))
                .getFirst()
                .getAsJsonObject("services")
                .getAsJsonObject(name);
        Map<String, Lifetime> mounts = new HashMap<>(Map.of(CONFIG, Lifetime.CONTAINER));
        for (JsonElement mount : service.getAsJsonArray("volumes")) {
            String[] fields = mount.getAsString().split(":", -1);
            if (!fields[0].startsWith(".")) {
                boolean isData = topology.node(nodeId).logDirs().contains(fields[1]);
                mounts.put(fields[1], isData ? Lifetime.DATA_DISK : Lifetime.OTHER_VOLUME);
            }
        }
        JsonArray command = service.getAsJsonArray("entrypoint");
        command.addAll(service.getAsJsonArray("command"));
        RenderedFile properties =
                new RenderedFile("server.properties", content(files, "config/node-" + nodeId + ".properties"));
        return new RenderedContainer(
                topology,
                new Definition(name, properties, List.of(command), mounts),
                directory.resolve("node-" + nodeId));
    }

    /** Starts a new container, which has only the persistent volumes of the last one. */
    void start() throws IOException {
        starts++;
        Files.createDirectories(ofThisContainer());
        for (Path mount : mounts().values()) {
            Files.createDirectories(mount);
        }
        RenderedFile properties = definition.properties();
        Files.writeString(Path.of(local(CONFIG), properties.path()), local(properties.content()));
        List<String> commands =
                definition.commands().stream().map(this::command).collect(Collectors.toCollection(ArrayList::new));
        commands.add("exec " + commands.removeLast());
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", String.join(" && ", commands))
                .directory(ofThisContainer().toFile())
                .redirectErrorStream(true)
                .redirectOutput(ofThisContainer().resolve("log").toFile());
        builder.environment().put("HOSTNAME", name);
        process = builder.start();
    }

    /** The local place of a file in the gate's directory, which is in the container's own file system. */
    Path gateFile(String file) {
        return Path.of(local(GATE), file);
    }

    /** Whether the present container has formatted its storage, and started Kafka. */
    boolean isInitialized() {
        return Files.exists(ofThisContainer().resolve(SERVER + ".calls"));
    }

    /** How often the present container has started the tool that describes the quorum. */
    int probes() throws IOException {
        Path calls = ofThisContainer().resolve(PROBE + ".calls");
        return Files.exists(calls) ? Files.readAllLines(calls).size() : 0;
    }

    String log() throws IOException {
        return Files.readString(ofThisContainer().resolve("log"));
    }

    /** Sends SIGTERM to Kafka, and waits for the end of its controlled shutdown. */
    void stop() throws InterruptedException {
        Process kafka = Objects.requireNonNull(process);
        kafka.destroy();
        assertThat(kafka.waitFor(2, TimeUnit.MINUTES)).as(name + " has stopped").isTrue();
    }

    /** Kills the container. The next one gets empty log dirs. */
    void loseDisks() {
        close();
        disks++;
    }

    @Override
    public void close() {
        if (process != null) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly().onExit().join();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private Path ofThisContainer() {
        return home.resolve("container-" + starts);
    }

    private static String content(List<RenderedFile> files, String path) {
        return files.stream()
                .filter(file -> file.path().equals(path))
                .findFirst()
                .orElseThrow()
                .content();
    }

    private static List<JsonObject> documents(String yaml) {
        List<JsonObject> documents = new ArrayList<>();
        new Load(LoadSettings.builder().build())
                .loadAllFromString(yaml)
                .forEach(each -> documents.add(new Gson().toJsonTree(each).getAsJsonObject()));
        return documents;
    }

    /** Kubernetes and Compose both reduce {@code $$} to {@code $}. */
    private String command(JsonArray words) {
        return words.asList().stream()
                .map(word -> local(word.getAsString().replace("$$", "$")))
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    private Map<String, Path> mounts() {
        Map<String, Path> mounts = new HashMap<>();
        definition.mounts().forEach((path, lifetime) -> {
            Path parent = switch (lifetime) {
                case CONTAINER -> ofThisContainer();
                case DATA_DISK -> home.resolve("disks-" + disks);
                case OTHER_VOLUME -> home;
            };
            mounts.put(path, parent.resolve(path.replace('/', '_')));
        });
        return mounts;
    }

    private String local(String text) {
        String result = text.replace(GATE, ofThisContainer().resolve("gate").toString())
                .replace("/opt/kafka/bin", home.resolve("bin").toString());
        for (Map.Entry<String, Path> mount : mounts().entrySet()) {
            result = result.replace(mount.getKey(), mount.getValue().toString());
        }
        for (var node : topology.nodes().values()) {
            result = result.replace(node.host(), "127.0.0.1");
        }
        return result;
    }

    private void installTools() throws IOException {
        String release = topology.release().toString();
        Stream<Path> tools = Artifacts.resolve("org.apache.kafka:kafka-tools:" + release).stream()
                .filter(jar -> jar.endsWith("kafka-tools-" + release + ".jar"));
        String jars = Stream.concat(KafkaDistribution.of(release).jars().stream(), tools)
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        Path bin = Files.createDirectories(home.resolve("bin"));
        for (Map.Entry<String, String> tool : TOOLS.entrySet()) {
            Path script = Files.writeString(
                    bin.resolve(tool.getKey()), """
                    #!/bin/sh
                    echo "$*" >> %s.calls
                    exec '%s' -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '%s' %s "$@"
                    """.formatted(tool.getKey(), ClassArchive.JAVA, jars, tool.getValue()));
            assertThat(script.toFile().setExecutable(true)).isTrue();
        }
    }
}
