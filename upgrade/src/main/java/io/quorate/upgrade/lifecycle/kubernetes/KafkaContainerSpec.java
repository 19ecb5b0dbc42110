// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Kafka container of a pod or of a pod template: its image, its environment and its mounts. */
final class KafkaContainerSpec {
    /** Kafka's own image merges a {@code server.properties} in this directory with the variables. */
    private static final String MOUNTED_CONFIG = "/mnt/shared/config";

    static final String MOUNTED_FILE = MOUNTED_CONFIG + "/server.properties";

    private static final String ID = "[\\w-]{22}";
    private static final Pattern FORMAT = Pattern.compile("--cluster-id[= ]+['\"]?(" + ID + ")(?![\\w-])");
    /** What can end a script with status 0 before its last line, or make that line conditional. */
    private static final Pattern EARLY_SUCCESS = Pattern.compile("\\bexec\\b|\\bexit\\b(?! [1-9])|[|&\\\\]\\s*\\z");

    private static final KafkaVersion VERIFIES_CLUSTER_ID = KafkaVersion.of("3.7.0");

    private final PodSpec pod;
    private final Container container;

    private KafkaContainerSpec(PodSpec pod, Container container) {
        this.pod = pod;
        this.container = container;
    }

    static Optional<KafkaContainerSpec> of(PodSpec spec, String containerName) {
        return spec.getContainers().stream()
                .filter(one -> containerName.equals(one.getName()))
                .findFirst()
                .map(found -> new KafkaContainerSpec(spec, found));
    }

    String image() {
        return container.getImage();
    }

    /** Sets the image of Kafka's container and of the named ones. */
    void setImage(String image, List<String> others) {
        container.setImage(image);
        containers().filter(one -> others.contains(one.getName())).forEach(one -> one.setImage(image));
    }

    /**
     * The names of all containers with Kafka's image, such as the init container that formats the storage, which must have the broker's
     * release.
     */
    List<String> containersWithItsImage() {
        return containers()
                .filter(one -> image().equals(one.getImage()))
                .map(Container::getName)
                .toList();
    }

    private Stream<Container> containers() {
        return Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream());
    }

    /** Empty if the image decides. Kafka's image has a CMD and no ENTRYPOINT, so {@code args} replace its start script, too. */
    StartCommand command() {
        return new StartCommand(command(container));
    }

    private static String command(Container container) {
        return Stream.concat(container.getCommand().stream(), container.getArgs().stream())
                .collect(Collectors.joining(" "));
    }

    /** Whether the image is Bitnami's. A copy of it under another name is recognized by its variables. */
    boolean isBitnami() {
        return !new KafkaImage(image()).readsVariables()
                || environment().stream().anyMatch(one -> one.getName().matches("(KAFKA_CFG|BITNAMI)_.*"));
    }

    boolean mountsConfigMap(String name) {
        return pod.getVolumes().stream()
                .filter(volume -> volume.getConfigMap() != null
                        && name.equals(volume.getConfigMap().getName()))
                .anyMatch(volume -> container.getVolumeMounts().stream()
                        .anyMatch(mount -> mount.getName().equals(volume.getName())));
    }

    boolean mountsSettingsForItsImage() {
        return container.getVolumeMounts().stream()
                .anyMatch(mount -> mount.getMountPath().startsWith(MOUNTED_CONFIG));
    }

    boolean replacesImageScripts() {
        return mounts().stream().anyMatch(mount -> mount.getMountPath().matches("/etc/(kafka|confluent)/docker(/.*)?"));
    }

    List<VolumeMount> mounts() {
        return container.getVolumeMounts();
    }

    /** The innermost mount that contains a path. */
    Optional<VolumeMount> mountOf(String path) {
        return mounts().stream()
                .filter(mount -> contains(mount.getMountPath(), path))
                .max(Comparator.comparingInt(
                        mount -> normalized(mount.getMountPath()).length()));
    }

    Optional<Volume> volume(VolumeMount mount) {
        return pod.getVolumes().stream()
                .filter(one -> one.getName().equals(mount.getName()))
                .findFirst();
    }

    static boolean contains(String directory, String path) {
        return normalized(path).startsWith(normalized(directory));
    }

    /** Makes a path inside a mount relative to the root of its volume. */
    static String pathInVolume(VolumeMount mount, String path) {
        String subPath = Objects.toString(mount.getSubPath(), "") + Objects.toString(mount.getSubPathExpr(), "");
        String rest =
                normalized(path).substring(normalized(mount.getMountPath()).length());
        return normalized("/" + subPath + "/" + rest).replaceAll("^/|/$", "");
    }

    private static String normalized(String path) {
        return (path + "/").replaceAll("/(\\.?/)+", "/");
    }

    List<EnvFromSource> variableSources() {
        return container.getEnvFrom();
    }

    /** Whether only the image can have set a variable. A ConfigMap or a Secret may have held it when the pod started. */
    boolean leavesToImage(String name) {
        return lastVariable(name).isEmpty()
                && variableSources().stream().noneMatch(from -> name.startsWith(Objects.toString(from.getPrefix(), "")))
                && mountOf(MOUNTED_FILE).isEmpty()
                && command().runsImageScript()
                && !command().maySet(name);
    }

    boolean hasSameImageAndVariables(KafkaContainerSpec other) {
        return image().equals(other.image()) && environment().equals(other.environment());
    }

    /**
     * The id that the storage is formatted with before every start. From Kafka 3.7 on, formatting fails if the storage has another
     * id, so this is the id of a pod that runs. An older release ignores it, and so does a broker with ZooKeeper.
     */
    Optional<String> clusterId() {
        boolean verified = new KafkaImage(image())
                .release()
                .filter(release -> release.isAtLeast(VERIFIES_CLUSTER_ID))
                .isPresent();
        if (!verified
                || isBitnami()
                || lastVariable(variableName("zookeeper.connect")).isPresent()) {
            return Optional.empty();
        }
        // The image's own script formats with CLUSTER_ID. With another command, look for an init container's id.
        if (command().isDefault()) {
            return lastVariable("CLUSTER_ID").map(EnvVar::getValue).filter(id -> id.matches(ID));
        }
        // Not from a script that may skip the command, or ignore its failure.
        return pod.getInitContainers().stream()
                .map(KafkaContainerSpec::command)
                .map(KafkaContainerSpec::decisivePart)
                .filter(command -> !command.contains("||") && !command.matches("(?s).*\\bif\\b.*"))
                .flatMap(command -> FORMAT.matcher(command).results())
                .map(found -> found.group(1))
                .findFirst();
    }

    /** Returns the last line of a script that can succeed only through an {@code exec} on that line, and otherwise the whole script. */
    private static String decisivePart(String script) {
        int lastLine = script.stripTrailing().lastIndexOf('\n') + 1;
        boolean endsWithOnlyExec = script.startsWith("exec ", lastLine)
                && !EARLY_SUCCESS.matcher(script.substring(0, lastLine)).find();
        return endsWithOnlyExec ? script.substring(lastLine) : script;
    }

    Optional<EnvVar> lastVariable(String name) {
        return environment().stream().filter(one -> name.equals(one.getName())).reduce((first, second) -> second);
    }

    void setEnvironment(List<EnvVar> variables) {
        container.setEnv(new ArrayList<>(variables));
    }

    List<EnvVar> environment() {
        return container.getEnv() == null ? List.of() : container.getEnv();
    }

    void apply(ConfigChange change) {
        List<EnvVar> changed = new ArrayList<>(environment());
        change.unset().forEach(key -> changed.removeIf(one -> variableName(key).equals(one.getName())));
        change.set().forEach((key, value) -> {
            // Kubernetes expands $(NAME) and reduces $$ to $. Of two variables with one name, the last one counts.
            String literal = value.replaceAll("\\$(?=[$(])", "\\$\\$");
            EnvVar wanted = new EnvVarBuilder()
                    .withName(variableName(key))
                    .withValue(literal)
                    .build();
            int at = changed.stream().map(EnvVar::getName).toList().lastIndexOf(wanted.getName());
            if (at < 0) {
                changed.add(wanted);
            } else {
                changed.set(at, wanted);
            }
        });
        container.setEnv(changed);
    }

    /** The name of the environment variable for a config key, by the rules of {@code KafkaDockerWrapper} in Kafka's own image. */
    static String variableName(String key) {
        return "KAFKA_"
                + key.replace("_", "__").replace("-", "___").replace(".", "_").toUpperCase(Locale.ROOT);
    }
}
