// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quorate.testkit.distribution.KafkaDistribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Runs the commands of a rendered pod as local processes, with the Kafka of each container's tag and a directory for each mount. */
final class LocalPod {
    /** The same path in every pod, but a directory of its own, so that a broker reports the log dir of its manifests. */
    static final String LOG_DIR = "/proc/self/cwd/data";

    private static final Duration BACK_OFF = Duration.ofSeconds(10);

    private final KubernetesClient client;
    private final Pod pod;
    private final Path root;
    private Container current;
    private Process process;
    private Optional<Instant> crashedAt = Optional.empty();
    private boolean stopping;

    LocalPod(KubernetesClient client, Pod pod, Path root) throws IOException {
        this.client = client;
        this.pod = pod;
        this.root = root;
        this.current = pod.getSpec().getInitContainers().get(0);
        this.process = launch();
    }

    /** Goes on from the init container to Kafka, restarts what has crashed, and returns the status as a kubelet reports it. */
    PodStatus advance() throws IOException {
        Container kafka = pod.getSpec().getContainers().get(0);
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
                                status(pod.getSpec().getInitContainers().get(0))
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
            process.destroyForcibly();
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

    private Process launch() throws IOException {
        String name = pod.getMetadata().getName();
        Path home = Files.createDirectories(root.resolve(name));
        String java = Path.of(System.getProperty("java.home"), "bin", "java")
                + " -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + root.resolve("hosts");
        Map<String, String> paths = new HashMap<>(Map.of(
                "/opt/kafka/bin/kafka-storage.sh", java + " kafka.tools.StorageTool",
                "/opt/kafka/bin/kafka-server-start.sh", java + " kafka.Kafka"));
        for (VolumeMount mount : current.getVolumeMounts()) {
            paths.put(
                    mount.getMountPath(),
                    Files.createDirectories(home.resolve(mount.getName())).toString());
        }
        paths.remove(LOG_DIR);
        for (Volume volume : pod.getSpec().getVolumes()) {
            if (volume.getConfigMap() != null) {
                Map<String, String> files = client.configMaps()
                        .inNamespace(pod.getMetadata().getNamespace())
                        .withName(volume.getConfigMap().getName())
                        .require()
                        .getData();
                for (Map.Entry<String, String> file : files.entrySet()) {
                    Files.writeString(
                            home.resolve(volume.getName()).resolve(file.getKey()), local(file.getValue(), paths));
                }
            }
        }
        List<Path> jars = KafkaDistribution.of(new KafkaImage(current.getImage())
                        .release()
                        .orElseThrow()
                        .toString())
                .jars();
        ProcessBuilder builder = new ProcessBuilder(current.getCommand().stream()
                        .map(word -> local(word, paths))
                        .toList())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve(current.getName() + ".log").toFile());
        builder.environment().put("HOSTNAME", name);
        builder.environment().put("CLASSPATH", jars.stream().map(Path::toString).collect(Collectors.joining(":")));
        return builder.start();
    }

    private static String local(String text, Map<String, String> paths) {
        String result = text;
        for (Map.Entry<String, String> path : paths.entrySet()) {
            result = result.replace(path.getKey(), path.getValue());
        }
        return result;
    }
}
