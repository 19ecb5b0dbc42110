// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.quorate.internal.file.DataFile;
import io.quorate.upgrade.lifecycle.NextStart;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Works out the settings of a pod that would be created from a template, for {@link KubernetesLifecycle#nextStart}. Each requested key gets
 * a value, is marked as unreadable, or stays unset. Sources are applied from the lowest precedence to the highest, so that a later one
 * replaces both an earlier value and an earlier mark. Secrets are never read.
 */
final class NextSettings {
    private final KafkaContainerSpec template;
    private final Set<String> keys;
    private final NextStart.Builder start;

    /** The data of a ConfigMap; empty if it is missing or cannot be read. */
    private final Function<String, Optional<Map<String, String>>> configMaps;

    NextSettings(
            KafkaContainerSpec template,
            Set<String> keys,
            NextStart.Builder start,
            Function<String, Optional<Map<String, String>>> configMaps) {
        this.template = template;
        this.keys = keys;
        this.start = start;
        this.configMaps = configMaps;
    }

    void addToNextStart(String pod, Optional<KafkaContainerSpec> running) {
        List<String> arguments = template.command().serverArguments();
        if (!arguments.isEmpty()) {
            applyPropertiesFile(withPodName(arguments.getFirst(), pod));
            applyOverrides(arguments.subList(1, arguments.size()));
        } else if (template.command().runsImageScript() && !template.isBitnami()) {
            applyImageScript(running);
        } else {
            start.unreadable(keys, "the container has its own start script");
        }
    }

    private void applyImageScript(Optional<KafkaContainerSpec> running) {
        KafkaImage image = new KafkaImage(template.image());
        image.defaults().forEach(this::set);
        // If the running pod leaves a variable to a custom image, that image may set it unseen, with ENV.
        running.filter(_ -> !image.isVendorsBuild())
                .ifPresent(
                        pod -> markUnreadable(pod::leavesToImage, "a custom build of the image may set the variable"));
        if (template.mountOf(KafkaContainerSpec.MOUNTED_FILE).isPresent() && !image.isConfluent()) {
            applyPropertiesFile(KafkaContainerSpec.MOUNTED_FILE);
        } else if (image.isApache()
                && template.variableSources().isEmpty()
                && template.lastVariable("KAFKA_PROCESS_ROLES").isEmpty()) {
            start.unreadable(keys, "the image may use its default file");
        }
        template.variableSources().forEach(this::applyEnvFrom);
        keys.forEach(key -> template.lastVariable(KafkaContainerSpec.variableName(key))
                .ifPresent(variable -> applyVariable(key, variable)));
        if (!image.isKnown()) {
            // An unknown image may have defaults and ignore variables. So only a variable that differs from the running
            // pod's stays readable: such an edit is judged as if it had been requested.
            markUnreadable(
                    name -> template.lastVariable(name)
                            .equals(running.orElse(template).lastVariable(name)),
                    "the start script of the image is unknown");
        }
        markUnreadable(template.command()::maySet, "the command of the container may set the variable");
        if (template.command().mayWriteFiles() || template.replacesImageScripts()) {
            start.unreadable(keys, "a script of the container may rewrite the settings");
        }
    }

    private void applyEnvFrom(EnvFromSource source) {
        String prefix = Objects.requireNonNullElse(source.getPrefix(), "");
        Map<String, String> values = new HashMap<>();
        Optional.ofNullable(source.getConfigMapRef())
                .flatMap(reference -> configMaps.apply(reference.getName()))
                .ifPresentOrElse(
                        data -> data.forEach((name, value) -> values.put(prefix + name, value)),
                        () -> markUnreadable(
                                name -> name.startsWith(prefix), "envFrom names a Secret or an unreadable ConfigMap"));
        keys.forEach(key -> Optional.ofNullable(values.get(KafkaContainerSpec.variableName(key)))
                .ifPresent(value -> setIfLiteral(key, value)));
    }

    private void applyVariable(String key, EnvVar variable) {
        Optional.ofNullable(variable.getValue())
                .or(() -> Optional.ofNullable(variable.getValueFrom())
                        .map(EnvVarSource::getConfigMapKeyRef)
                        .flatMap(source -> configMaps.apply(source.getName()).map(data -> data.get(source.getKey()))))
                .ifPresentOrElse(
                        value -> setIfLiteral(key, value),
                        () -> start.unreadable(
                                Set.of(key), "the value is neither in the template nor in a readable ConfigMap"));
    }

    /** A mounted ConfigMap is read-only, so no script can have rewritten it. */
    private void applyPropertiesFile(String path) {
        try {
            template.mountOf(path)
                    .flatMap(mount -> mountedFileText(mount, KafkaContainerSpec.pathInVolume(mount, path)))
                    .map(DataFile::parse)
                    .ifPresentOrElse(
                            file -> file.forEach(this::set),
                            () -> start.unreadable(
                                    keys, "the properties file is not mounted from a readable ConfigMap"));
        } catch (IllegalArgumentException _) {
            start.unreadable(keys, "the properties file is malformed");
        }
    }

    private Optional<String> mountedFileText(VolumeMount mount, String path) {
        return template.volume(mount).map(Volume::getConfigMap).flatMap(source -> {
            Optional<String> entry = source.getItems().isEmpty()
                    ? Optional.of(path)
                    : source.getItems().stream()
                            .filter(item -> path.equals(item.getPath()))
                            .map(KeyToPath::getKey)
                            .findFirst();
            return configMaps.apply(source.getName()).flatMap(data -> entry.map(data::get));
        });
    }

    /**
     * Replaces the variables in a path that hold the pod's name: those taken from {@code metadata.name}, and {@code HOSTNAME} unless the
     * template sets it. A variable that the command assigns is left as it is.
     */
    private String withPodName(String path, String pod) {
        Stream<String> declared = template.environment().stream()
                .filter(one -> one.getValueFrom() != null
                        && one.getValueFrom().getFieldRef() != null
                        && "metadata.name"
                                .equals(one.getValueFrom().getFieldRef().getFieldPath()))
                .map(EnvVar::getName);
        return Stream.concat(
                        declared,
                        Stream.of("HOSTNAME")
                                .filter(name -> template.lastVariable(name).isEmpty()))
                .filter(name -> !template.command().text().contains(name + "="))
                .map(Pattern::quote)
                .reduce(path, (text, name) -> text.replaceAll("\\$([{(]" + name + "[})]|" + name + "\\b)", pod));
    }

    private void applyOverrides(List<String> words) {
        for (int i = 0; i < words.size(); i += 2) {
            if (!words.get(i).equals("--override")
                    || i + 1 == words.size()
                    || !words.get(i + 1).matches("[\\w.-]+=.*")) {
                start.unreadable(keys, "the arguments of kafka-server-start are not plain overrides");
                return;
            }
            String[] pair = words.get(i + 1).split("=", 2);
            setIfLiteral(pair[0], pair[1]);
        }
    }

    /** Sets a value that passes through Kubernetes or a script, unless they may expand, unescape or drop it. Then the key is unreadable. */
    private void setIfLiteral(String key, String value) {
        if (value.strip().matches("[^$`\\\\\n]+")) {
            set(key, value);
        } else if (keys.contains(key)) {
            start.unreadable(Set.of(key), "the value is empty or is expanded at the start");
        }
    }

    private void set(String key, String value) {
        if (keys.contains(key)) {
            start.setting(key, value);
        }
    }

    private void markUnreadable(Predicate<String> variable, String reason) {
        start.unreadable(
                keys.stream()
                        .filter(key -> variable.test(KafkaContainerSpec.variableName(key)))
                        .collect(Collectors.toSet()),
                reason);
    }
}
