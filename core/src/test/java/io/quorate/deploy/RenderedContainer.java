// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.quorate.testkit.distribution.Artifacts;
import io.quorate.testkit.distribution.KafkaDistribution;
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
 * Runs one pod of generated manifests without Kubernetes: first the command of its init container, and then Kafka's. Each mount is a
 * directory, and each pod's host name is the loopback address, so the nodes must declare different ports.
 */
final class RenderedContainer implements AutoCloseable {
    private static final String GATE = "/tmp/quorate-gate";
    private static final String PROBE = "kafka-metadata-quorum.sh";
    private static final Map<String, String> TOOLS = Map.of(
            "kafka-storage.sh",
            "kafka.tools.StorageTool",
            "kafka-server-start.sh",
            "kafka.Kafka",
            PROBE,
            "org.apache.kafka.tools.MetadataQuorumCommand");

    private final KubernetesManifests manifests;
    private final String name;
    private final Path home;
    private final JsonObject spec;
    private final String properties;
    private int starts;
    private int disks;
    private @Nullable Process process;

    RenderedContainer(KubernetesManifests manifests, int nodeId, Path directory) throws IOException {
        this.manifests = manifests;
        this.name = Objects.requireNonNull(manifests.topology().podNames().get(nodeId));
        this.home = directory.resolve(name);
        this.spec = document("StatefulSet")
                .getAsJsonObject("spec")
                .getAsJsonObject("template")
                .getAsJsonObject("spec");
        this.properties = document("ConfigMap")
                .getAsJsonObject("data")
                .get(name + ".properties")
                .getAsString();
        installTools();
    }

    /** Starts a new pod, which has only the persistent volumes of the last one. */
    void start() throws IOException {
        starts++;
        Files.createDirectories(ofThisPod());
        for (Path mount : mounts().values()) {
            Files.createDirectories(mount);
        }
        Files.writeString(Path.of(local("/etc/quorate/" + name + ".properties")), local(properties));
        String both = command("initContainers") + " && touch initialized && exec " + command("containers");
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", both)
                .directory(ofThisPod().toFile())
                .redirectErrorStream(true)
                .redirectOutput(ofThisPod().resolve("log").toFile());
        builder.environment().put("HOSTNAME", name);
        process = builder.start();
    }

    /** The local place of a file in the gate's directory, which is in the init container's own file system. */
    Path gateFile(String file) {
        return Path.of(local(GATE), file);
    }

    /** Whether the init container of the present pod has succeeded. */
    boolean isInitialized() {
        return Files.exists(ofThisPod().resolve("initialized"));
    }

    /** How often the present pod has started the tool that describes the quorum. */
    int probes() throws IOException {
        Path calls = ofThisPod().resolve(PROBE + ".calls");
        return Files.exists(calls) ? Files.readAllLines(calls).size() : 0;
    }

    String log() throws IOException {
        return Files.readString(ofThisPod().resolve("log"));
    }

    /** Sends SIGTERM to Kafka, and waits for the end of its controlled shutdown. */
    void stop() throws InterruptedException {
        Process kafka = Objects.requireNonNull(process);
        kafka.destroy();
        assertThat(kafka.waitFor(2, TimeUnit.MINUTES)).as(name + " has stopped").isTrue();
    }

    /** Kills the pod. The next one gets empty volumes. */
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

    private Path ofThisPod() {
        return home.resolve("pod-" + starts);
    }

    private JsonObject document(String kind) {
        String file = name.substring(0, name.lastIndexOf('-')) + ".yaml";
        List<JsonObject> documents = new ArrayList<>();
        manifests.files().stream()
                .filter(rendered -> rendered.path().equals(file))
                .forEach(rendered -> new Load(LoadSettings.builder().build())
                        .loadAllFromString(rendered.content())
                        .forEach(each ->
                                documents.add(new Gson().toJsonTree(each).getAsJsonObject())));
        return documents.stream()
                .filter(each -> each.get("kind").getAsString().equals(kind))
                .findFirst()
                .orElseThrow();
    }

    private JsonObject container(String list) {
        return spec.getAsJsonArray(list).get(0).getAsJsonObject();
    }

    /** Kubernetes reduces {@code $$} to {@code $}. */
    private String command(String list) {
        return container(list).getAsJsonArray("command").asList().stream()
                .map(word -> local(word.getAsString().replace("$$", "$")))
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    /** A volume that the pod does not declare comes from a claim, and outlives the pod. */
    private Map<String, Path> mounts() {
        List<JsonElement> declared = spec.getAsJsonArray("volumes").asList().stream()
                .map(volume -> volume.getAsJsonObject().get("name"))
                .toList();
        Map<String, Path> mounts = new HashMap<>();
        for (JsonElement mount : container("initContainers").getAsJsonArray("volumeMounts")) {
            JsonElement volume = mount.getAsJsonObject().get("name");
            Path parent = declared.contains(volume) ? ofThisPod() : home.resolve("disks-" + disks);
            mounts.put(mount.getAsJsonObject().get("mountPath").getAsString(), parent.resolve(volume.getAsString()));
        }
        return mounts;
    }

    private String local(String text) {
        String result = text.replace(GATE, ofThisPod().resolve("gate").toString())
                .replace("/opt/kafka/bin", home.resolve("bin").toString());
        for (Map.Entry<String, Path> mount : mounts().entrySet()) {
            result = result.replace(mount.getKey(), mount.getValue().toString());
        }
        for (var node : manifests.topology().nodes().values()) {
            result = result.replace(node.host(), "127.0.0.1");
        }
        return result;
    }

    private void installTools() throws IOException {
        String release = manifests.topology().release().toString();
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
