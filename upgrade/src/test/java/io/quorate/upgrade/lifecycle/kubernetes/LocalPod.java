// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/** Runs the commands of a rendered pod as local processes, with the Kafka of each container's tag and a directory for each mount. */
final class LocalPod {
    /** The same path in every pod, but a directory of its own, so that a broker reports the log dir of its manifests. */
    static final String LOG_DIR = "/proc/self/cwd/data";

    /** Likewise for the directory of the secret files. */
    static final String SECRETS = "/proc/self/cwd/secrets";

    /** Where the gate before a controller's format looks for its permit, in the container's own file system. */
    private static final String GATE = "/tmp/quorate-gate";

    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([^)]*)\\)");
    private static final Duration BACK_OFF = Duration.ofSeconds(10);

    private final KubernetesClient client;
    private final Pod pod;
    private final Path root;
    private final Path home;
    private Container current;
    private Process process;
    private Optional<Instant> crashedAt = Optional.empty();
    private boolean stopping;

    LocalPod(KubernetesClient client, Pod pod, Path root) throws IOException {
        this.client = client;
        this.pod = pod;
        this.root = root;
        this.home = Files.createDirectories(root.resolve(pod.getMetadata().getName()));
        prepareVolumes();
        publishName();
        this.current = pod.getSpec().getInitContainers().getFirst();
        this.process = launch();
    }

    /** Goes on from the init container to Kafka, restarts what has crashed, and returns the status as a kubelet reports it. */
    PodStatus advance() throws IOException {
        Container kafka = pod.getSpec().getContainers().getFirst();
        if (!process.isAlive()) {
            if (!current.equals(kafka) && process.exitValue() == 0) {
                current = kafka;
                process = launch();
            } else if (crashedAt.isEmpty()) {
                crashedAt = Optional.of(Instant.now());
            } else if (Instant.now().isAfter(crashedAt.get().plus(BACK_OFF))) {
                crashedAt = Optional.empty();
                process = launch();
            }
        }
        ContainerStatus active = crashedAt.isEmpty()
                ? status(current)
                        .withNewState()
                        .withNewRunning(pod.getMetadata().getCreationTimestamp())
                        .endState()
                        .build()
                : status(current)
                        .withState(waiting("CrashLoopBackOff"))
                        .withLastState(exited(process.exitValue()))
                        .build();
        return current.equals(kafka)
                ? new PodStatusBuilder(pod.getStatus())
                        .withPhase("Running")
                        .withContainerStatuses(active)
                        .withInitContainerStatuses(
                                status(pod.getSpec().getInitContainers().getFirst())
                                        .withState(exited(0))
                                        .build())
                        .build()
                : new PodStatusBuilder(pod.getStatus())
                        .withInitContainerStatuses(active)
                        .withContainerStatuses(status(kafka)
                                .withState(waiting("PodInitializing"))
                                .build())
                        .build();
    }

    /** Sends SIGTERM, and SIGKILL after the deadline; returns whether the process is gone. */
    boolean terminate(Instant deadline) {
        if (Instant.now().isAfter(deadline)) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        } else if (!stopping) {
            stopping = true;
            process.destroy();
        }
        return !process.isAlive();
    }

    private static ContainerStatusBuilder status(Container container) {
        return new ContainerStatusBuilder().withName(container.getName()).withImage(container.getImage());
    }

    private static ContainerState waiting(String reason) {
        return new ContainerStateBuilder()
                .withNewWaiting()
                .withReason(reason)
                .endWaiting()
                .build();
    }

    private static ContainerState exited(int code) {
        return new ContainerStateBuilder()
                .withNewTerminated()
                .withExitCode(code)
                .endTerminated()
                .build();
    }

    /** A pod's name resolves only once it has started. */
    private void publishName() throws IOException {
        PodSpec spec = pod.getSpec();
        Files.writeString(
                root.resolve("hosts"),
                "127.0.0.1 %s.%s.%s.svc.cluster.local\n"
                        .formatted(
                                spec.getHostname(),
                                spec.getSubdomain(),
                                pod.getMetadata().getNamespace()),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** Only the content of a claim outlives a pod, and a new claim of the same name is empty. */
    private void prepareVolumes() throws IOException {
        for (Volume volume : pod.getSpec().getVolumes()) {
            Path link = home.resolve(volume.getName());
            String owner = volume.getPersistentVolumeClaim() == null
                    ? pod.getMetadata().getUid()
                    : client.persistentVolumeClaims()
                            .inNamespace(pod.getMetadata().getNamespace())
                            .withName(volume.getPersistentVolumeClaim().getClaimName())
                            .require()
                            .getMetadata()
                            .getUid();
            link(
                    link,
                    Files.createDirectories(
                            root.resolve("volumes").resolve(owner).resolve(volume.getName())));
        }
        link(home.resolve("data"), home.resolve("data-0").toRealPath());
    }

    private static void link(Path link, Path target) throws IOException {
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, target);
    }

    private Process launch() throws IOException {
        Map<String, String> paths =
                new HashMap<>(Map.of("/opt/kafka/bin", writeTools().toString()));
        for (VolumeMount mount : current.getVolumeMounts()) {
            paths.put(mount.getMountPath(), home.resolve(mount.getName()).toString());
        }
        paths.remove(LOG_DIR);
        paths.remove(SECRETS);
        paths.put(
                GATE,
                Files.createTempDirectory(home, current.getName())
                        .resolve("gate")
                        .toString());
        writeFiles(paths);
        Map<String, String> variables = new HashMap<>();
        current.getEnv().forEach(variable -> variables.put(variable.getName(), variable.getValue()));
        ProcessBuilder builder = new ProcessBuilder(current.getCommand().stream()
                        .map(word -> local(expand(word, variables), paths))
                        .toList())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve(current.getName() + ".log").toFile());
        builder.environment().putAll(variables);
        builder.environment().put("HOSTNAME", pod.getMetadata().getName());
        Process started = builder.start();
        // For the exec of LocalKubectl.
        Files.write(
                home.resolve(current.getName() + ".sed"),
                paths.entrySet().stream()
                        .map(path -> "s|" + path.getKey() + "|" + path.getValue() + "|g")
                        .toList());
        Files.writeString(home.resolve(current.getName() + ".pid"), Long.toString(started.pid()));
        return started;
    }

    /** Returns the directory of the stand-ins for Kafka's scripts. */
    private Path writeTools() throws IOException {
        Path tools = Files.createDirectories(home.resolve("bin"));
        String release =
                new KafkaImage(current.getImage()).release().orElseThrow().toString();
        writeTool(tools.resolve("kafka-storage.sh"), classPath(release), "kafka.tools.StorageTool");
        writeTool(tools.resolve("kafka-server-start.sh"), classPath(release), "kafka.Kafka");
        // A distribution has only a broker's jars, so this tool is that of the tests, whatever the tag.
        String version = AppInfoParser.getVersion();
        String toolsJar = Stream.of(System.getProperty("java.class.path").split(":", -1))
                .filter(entry -> entry.endsWith("kafka-tools-" + version + ".jar"))
                .findFirst()
                .orElseThrow();
        writeTool(
                tools.resolve("kafka-metadata-quorum.sh"),
                toolsJar + ":" + classPath(version),
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn org.apache.kafka.tools.MetadataQuorumCommand");
        return tools;
    }

    private void writeTool(Path script, String classPath, String arguments) throws IOException {
        LocalKubectl.writeScript(
                script,
                "CLASSPATH='%s' exec '%s' -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file='%s' %s \"$@\"\n"
                        .formatted(
                                classPath,
                                Path.of(System.getProperty("java.home"), "bin", "java"),
                                root.resolve("hosts"),
                                arguments));
    }

    private static String classPath(String release) {
        return KafkaDistribution.of(release).jars().stream().map(Path::toString).collect(Collectors.joining(":"));
    }

    private void writeFiles(Map<String, String> paths) throws IOException {
        String namespace = pod.getMetadata().getNamespace();
        for (Volume volume : pod.getSpec().getVolumes()) {
            Path directory = home.resolve(volume.getName());
            if (volume.getConfigMap() != null) {
                Map<String, String> files = client.configMaps()
                        .inNamespace(namespace)
                        .withName(volume.getConfigMap().getName())
                        .require()
                        .getData();
                for (Map.Entry<String, String> file : files.entrySet()) {
                    Files.writeString(directory.resolve(file.getKey()), local(file.getValue(), paths));
                }
            } else if (volume.getSecret() != null) {
                Map<String, String> files = client.secrets()
                        .inNamespace(namespace)
                        .withName(volume.getSecret().getSecretName())
                        .require()
                        .getData();
                for (Map.Entry<String, String> file : files.entrySet()) {
                    Files.write(
                            directory.resolve(file.getKey()),
                            Base64.getDecoder().decode(file.getValue()));
                }
            }
        }
    }

    /** As a kubelet does: {@code $$} becomes {@code $}, and {@code $(NAME)} the value of a declared variable. */
    private static String expand(String word, Map<String, String> variables) {
        return REFERENCE
                .matcher(word)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) == null ? "$" : variables.getOrDefault(found.group(1), found.group())));
    }

    private static String local(String text, Map<String, String> paths) {
        String result = text;
        for (Map.Entry<String, String> path : paths.entrySet()) {
            result = result.replace(path.getKey(), path.getValue());
        }
        return result;
    }
}
