// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.quorate.internal.DataFile;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.LifecycleException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads and changes the settings of a node where its container takes them from: variables, or its file in a ConfigMap. */
final class PodConfigs {
    /** The annotation of a StatefulSet that holds the kept variables. */
    private static final String KEPT = "quorate.io/kept-settings";

    private final KubernetesClient client;
    private final StatefulSets sets;

    PodConfigs(KubernetesClient client, StatefulSets sets) {
        this.client = client;
        this.sets = sets;
    }

    /** The settings of a node that has a file of its own, as in rendered manifests. */
    Optional<Map<String, String>> read(NodeSet set, int nodeId) {
        return configMap(set, nodeId).map(found -> DataFile.parse(text(found, set, nodeId)));
    }

    /** Refuses to act on a pod whose file says that it is another node. */
    void requireNode(NodeSet set, int nodeId) {
        String expected = String.valueOf(nodeId);
        String actual = read(set, nodeId)
                .orElse(Map.of())
                .getOrDefault("node.id", expected)
                .strip();
        if (!actual.equals(expected)) {
            throw StatefulSets.refusal(
                    nodeId,
                    "pod " + set.pod(nodeId) + " has node.id=" + actual
                            + ". List the node id of each pod with statefulSet(name, nodeIds).");
        }
    }

    void apply(NodeSet set, int nodeId, Fence fence, ConfigChange change) {
        sets.own(set, nodeId, fence);
        if (change.isEmpty()) {
            return;
        }
        Template template = sets.template(set, nodeId);
        if (template.isBitnami()) {
            throw noEffect(
                    nodeId,
                    template.image()
                            + " is a Bitnami image, which does not read KAFKA_* variables as the Apache Kafka image does");
        }
        if (template.isStartedByItsImage()) {
            change.unset().forEach(key -> requireRemovable(set, nodeId, template, key));
            sets.edit(set, nodeId, fence, (edited, annotations) -> edited.apply(change));
            return;
        }
        if (Stream.concat(change.set().keySet().stream(), change.unset().stream())
                .anyMatch(key -> template.command().contains(key + "="))) {
            throw noEffect(nodeId, "the command of its container overrides the setting");
        }
        String file = file(set, nodeId);
        editFiles(
                set,
                nodeId,
                fence,
                files -> files.put(file, PropertiesLines.apply(change, files.getOrDefault(file, ""))));
    }

    /** The copy stays in the object that holds the original, so no other account can read it. */
    void keep(NodeSet set, int nodeId, Fence fence, String name) {
        KubernetesSerialization json = client.getKubernetesSerialization();
        if (sets.template(set, nodeId).isStartedByItsImage()) {
            sets.edit(
                    set,
                    nodeId,
                    fence,
                    (template, annotations) -> annotations.put(
                            KEPT,
                            new KeptSettings(json, annotations.get(KEPT))
                                    .with(name, json.asJson(template.environment()))));
            return;
        }
        editFiles(
                set,
                nodeId,
                fence,
                files -> files.put(
                        keptFile(set, nodeId),
                        new KeptSettings(json, files.get(keptFile(set, nodeId)))
                                .with(name, files.getOrDefault(file(set, nodeId), ""))));
    }

    boolean restore(NodeSet set, int nodeId, Fence fence, String name) {
        KubernetesSerialization json = client.getKubernetesSerialization();
        AtomicBoolean found = new AtomicBoolean();
        if (sets.template(set, nodeId).isStartedByItsImage()) {
            sets.edit(set, nodeId, fence, (template, annotations) -> {
                Optional<String> kept = new KeptSettings(json, annotations.get(KEPT)).get(name);
                kept.ifPresent(text -> template.environment(List.of(json.unmarshal(text, EnvVar[].class))));
                found.set(kept.isPresent());
            });
        } else {
            editFiles(set, nodeId, fence, files -> {
                Optional<String> kept = new KeptSettings(json, files.get(keptFile(set, nodeId))).get(name);
                kept.ifPresent(text -> files.put(file(set, nodeId), text));
                found.set(kept.isPresent());
            });
        }
        return found.get();
    }

    private void editFiles(NodeSet set, int nodeId, Fence fence, Consumer<Map<String, String>> edit) {
        sets.own(set, nodeId, fence);
        requireNode(set, nodeId);
        StatefulSets.retryingConflicts(() -> {
            ConfigMap found = configMap(set, nodeId)
                    .orElseThrow(() -> noEffect(
                            nodeId,
                            "its container has its own command, so variables may have no effect, and it mounts no "
                                    + file(set, nodeId) + " from a ConfigMap " + set.name()));
            ConfigMap changed = new ConfigMapBuilder(found).build();
            edit.accept(changed.getData());
            if (!changed.equals(found)) {
                client.resource(changed).lockResourceVersion().update();
            }
        });
    }

    private static String keptFile(NodeSet set, int nodeId) {
        return set.pod(nodeId) + ".kept.json";
    }

    /** A variable of the container wins over every other source, but removing it only uncovers them. */
    private void requireRemovable(NodeSet set, int nodeId, Template template, String key) {
        if (template.mountsSettingsForItsImage()) {
            throw noEffect(nodeId, key + " may also be set in the server.properties that it mounts");
        }
        for (EnvFromSource source : template.variableSources()) {
            String prefix = Objects.requireNonNullElse(source.getPrefix(), "");
            if (variables(set, source).stream()
                    .anyMatch(name -> Template.variable(key).equals(prefix + name))) {
                throw noEffect(nodeId, key + " is set through envFrom");
            }
        }
    }

    private Set<String> variables(NodeSet set, EnvFromSource source) {
        Optional<Map<String, String>> data = source.getConfigMapRef() != null
                ? configMap(set, source.getConfigMapRef().getName()).map(ConfigMap::getData)
                : Optional.ofNullable(client.secrets()
                                .inNamespace(set.namespace())
                                .withName(source.getSecretRef().getName())
                                .get())
                        .map(Secret::getData);
        return data.orElse(Map.of()).keySet();
    }

    private Optional<ConfigMap> configMap(NodeSet set, int nodeId) {
        Template template = sets.template(set, nodeId);
        return template.isStartedByItsImage() || !template.mountsConfigMap(set.name())
                ? Optional.empty()
                : configMap(set, set.name()).filter(found -> found.getData().containsKey(file(set, nodeId)));
    }

    private Optional<ConfigMap> configMap(NodeSet set, String name) {
        return Optional.ofNullable(
                client.configMaps().inNamespace(set.namespace()).withName(name).get());
    }

    private static String text(ConfigMap files, NodeSet set, int nodeId) {
        return files.getData().getOrDefault(file(set, nodeId), "");
    }

    private static String file(NodeSet set, int nodeId) {
        return set.pod(nodeId) + ".properties";
    }

    private static LifecycleException noEffect(int nodeId, String why) {
        return new LifecycleException(
                nodeId, "Could not configure node " + nodeId + ": " + why + ". Change the settings manually.", null);
    }
}
