// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.lifecycle.kubernetes;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.quorate.internal.config.SecretKeys;
import io.quorate.problem.Problem;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.Fence;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.internal.Changes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads and changes the settings of a node where its container takes them from: variables, or its file in a ConfigMap. {@link
 * KubernetesLifecycle} uses it.
 */
final class PodConfigs {
    /** The annotation of a StatefulSet that holds the kept variables. */
    private static final String KEPT = "quorate.io/kept-settings";

    private static final String THEN_RESTART = ", then restart the nodes with a plan that leaves this setting out.";

    private final KubernetesClient client;
    private final StatefulSets sets;

    PodConfigs(KubernetesClient client, StatefulSets sets) {
        this.client = client;
        this.sets = sets;
    }

    /** The settings of a node that has a file of its own, as in rendered manifests. */
    Optional<Map<String, String>> readOwnFile(NodeSet set, int nodeId) {
        return configMap(set, nodeId).map(found -> PropertiesLines.settings(text(found, set, nodeId)));
    }

    /** What the next pod would start with. Without a present pod, the storage is that of a pod from the template. */
    NextStart nextStart(NodeSet set, int nodeId, Set<String> keys, Optional<KafkaPod> running) {
        Optional<KafkaContainerSpec> present = running.flatMap(KafkaPod::template);
        KafkaContainerSpec template = sets.nextPod(set, nodeId, running);
        String pod = set.pod(nodeId);
        NextStart.Builder start = NextStart.builder();
        sets.release(set, template.image()).ifPresent(start::release);
        Map<String, Optional<Map<String, String>>> read = new HashMap<>();
        new NextSettings(template, keys, start, name -> read.computeIfAbsent(name, _ -> readableData(set, name)))
                .addToNextStart(pod, present);
        PodStorage next = new PodStorage(template, pod, sets.claimTemplates(set, nodeId));
        present.map(now -> new PodStorage(now, pod, List.of())).orElse(next).addPersistenceOfDirectories(next, start);
        return start.build();
    }

    /**
     * Empty if the ConfigMap is missing or cannot be read. An RBAC role may be limited to some ConfigMaps, and that must not keep
     * {@link #nextStart} from reporting the release and the storage.
     */
    private Optional<Map<String, String>> readableData(NodeSet set, String name) {
        try {
            return configMap(set, name).map(ConfigMap::getData);
        } catch (KubernetesClientException _) {
            return Optional.empty();
        }
    }

    /** Those of the keys whose text, in the template or in the node's file, refers to a config provider. */
    Map<String, String> references(NodeSet set, int nodeId, Set<String> keys) {
        KafkaContainerSpec template = sets.template(set, nodeId);
        Map<String, String> texts = new TreeMap<>(readOwnFile(set, nodeId).orElse(Map.of()));
        if (isShared(set, nodeId)) {
            keys.forEach(key -> template.lastVariable(KafkaContainerSpec.variableName(key))
                    .map(EnvVar::getValue)
                    .ifPresent(value -> texts.put(key, value)));
        }
        texts.entrySet()
                .removeIf(text ->
                        !keys.contains(text.getKey()) || !text.getValue().contains("${"));
        return texts;
    }

    /** Refuses to act on a pod whose file says that it is another node. */
    void requireNode(NodeSet set, int nodeId) {
        String expected = String.valueOf(nodeId);
        String actual = readOwnFile(set, nodeId)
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
        sets.recordOwner(set, nodeId, fence);
        if (change.isEmpty()) {
            return;
        }
        requireApplicable(set, nodeId, change);
        if (isShared(set, nodeId)) {
            sets.edit(set, nodeId, fence, (edited, annotations) -> edited.apply(change));
            return;
        }
        String file = fileName(set, nodeId);
        editFiles(
                set,
                nodeId,
                fence,
                files -> files.put(file, PropertiesLines.apply(change, files.getOrDefault(file, ""))));
    }

    /** Whether the settings are variables of the template, which all pods of the set get. */
    boolean isShared(NodeSet set, int nodeId) {
        StartCommand command = sets.template(set, nodeId).command();
        return command.isDefault()
                || (command.runsImageScript() && configMap(set, nodeId).isEmpty());
    }

    /** Refuses a change that would have no effect, or would disclose a secret. Writes nothing. */
    void requireApplicable(NodeSet set, int nodeId, ConfigChange change) {
        KafkaContainerSpec template = sets.template(set, nodeId);
        if (template.isBitnami()) {
            throw noEffect(
                    nodeId,
                    template.image()
                            + " is a Bitnami image, which does not read KAFKA_* variables as the Apache Kafka image does");
        }
        Set<String> keys = Changes.keys(change);
        if (isShared(set, nodeId)) {
            for (String key : keys) {
                if (template.command().maySet(KafkaContainerSpec.variableName(key))
                        || template.command().text().contains(key + "=")) {
                    throw noEffect(nodeId, "the command of its container may override " + key);
                }
                Optional<EnvVar> now = template.lastVariable(KafkaContainerSpec.variableName(key));
                now.filter(KeptSecrets::isFromSecret)
                        .filter(variable -> change.set().containsKey(key))
                        .map(variable -> variable.getValueFrom().getSecretKeyRef())
                        .ifPresent(source -> {
                            throw StatefulSets.refusal(
                                    nodeId,
                                    key + " comes from the key " + source.getKey() + " of Secret " + source.getName()
                                            + ". Change the value in that Secret" + THEN_RESTART);
                        });
                requireNoSecret(
                        nodeId,
                        change,
                        key,
                        now.filter(KeptSecrets::isLiteralSecret).map(EnvVar::getValue));
            }
            change.unset().forEach(key -> requireRemovable(set, nodeId, template, key));
            return;
        }
        // The node has a file of its own. "key=" in the command, as in --override, may win over that file.
        if (keys.stream().anyMatch(key -> template.command().text().contains(key + "="))) {
            throw noEffect(nodeId, "the command of its container overrides the setting");
        }
        requireNode(set, nodeId);
        Map<String, String> file = readOwnFile(set, nodeId).orElseThrow(() -> noFile(set, nodeId));
        keys.forEach(key -> requireNoSecret(nodeId, change, key, Optional.ofNullable(file.get(key))));
    }

    /** Refuses a key whose new or present value is a secret. The present value counts because it would have to be copied for a revert. */
    private static void requireNoSecret(int nodeId, ConfigChange change, String key, Optional<String> present) {
        if (Stream.concat(Stream.ofNullable(change.set().get(key)), present.stream())
                .anyMatch(value -> SecretKeys.isKnownSecret(key, value))) {
            throw StatefulSets.refusal(
                    nodeId,
                    "the new or the present value of " + key + " is a secret, which Quorate does not write into a"
                            + " StatefulSet or ConfigMap. Put the value into a Secret, refer to it in your manifests"
                            + " (secretKeyRef, or a config provider for a file)" + THEN_RESTART);
        }
    }

    /** Saves a named copy of the settings. The copy stays in the object that holds the original, so no other account can read it. */
    void saveSettings(NodeSet set, int nodeId, Fence fence, String name) {
        KubernetesSerialization json = client.getKubernetesSerialization();
        if (isShared(set, nodeId)) {
            sets.edit(
                    set,
                    nodeId,
                    fence,
                    (template, annotations) -> annotations.put(
                            KEPT,
                            new KeptSettings(json, annotations.get(KEPT))
                                    .with(name, json.asJson(KeptSecrets.hide(template.environment())))));
            return;
        }
        editFiles(
                set,
                nodeId,
                fence,
                files -> files.put(
                        savedCopiesFileName(set, nodeId),
                        new KeptSettings(json, files.get(savedCopiesFileName(set, nodeId)))
                                .with(name, KeptSecrets.hide(files.getOrDefault(fileName(set, nodeId), "")))));
    }

    /** Restores the named copy, or some of its keys. Returns false if there is no such copy. */
    boolean restore(NodeSet set, int nodeId, Fence fence, String name, RestoreScope scope) {
        KubernetesSerialization json = client.getKubernetesSerialization();
        AtomicBoolean found = new AtomicBoolean();
        if (isShared(set, nodeId)) {
            sets.edit(set, nodeId, fence, (template, annotations) -> {
                Optional<String> kept = new KeptSettings(json, annotations.get(KEPT)).get(name);
                List<EnvVar> present = template.environment();
                kept.map(text -> KeptSecrets.restore(List.of(json.unmarshal(text, EnvVar[].class)), present))
                        .map(saved -> scope.restoredEnvironment(saved, present))
                        .ifPresent(template::setEnvironment);
                found.set(kept.isPresent());
            });
        } else {
            editFiles(set, nodeId, fence, files -> {
                Optional<String> kept = new KeptSettings(json, files.get(savedCopiesFileName(set, nodeId))).get(name);
                String present = files.getOrDefault(fileName(set, nodeId), "");
                kept.map(text -> KeptSecrets.restore(text, present))
                        .map(saved -> scope.restoredFile(saved, present))
                        .ifPresent(text -> files.put(fileName(set, nodeId), text));
                found.set(kept.isPresent());
            });
        }
        return found.get();
    }

    private void editFiles(NodeSet set, int nodeId, Fence fence, Consumer<Map<String, String>> edit) {
        sets.recordOwner(set, nodeId, fence);
        requireNode(set, nodeId);
        StatefulSets.retryingConflicts(() -> {
            ConfigMap found = configMap(set, nodeId).orElseThrow(() -> noFile(set, nodeId));
            ConfigMap changed = new ConfigMapBuilder(found).build();
            edit.accept(changed.getData());
            if (!changed.equals(found)) {
                client.resource(changed).lockResourceVersion().update();
            }
        });
    }

    private static String savedCopiesFileName(NodeSet set, int nodeId) {
        return set.pod(nodeId) + ".kept.json";
    }

    /**
     * Refuses to remove a key that another source may also set. A variable of the container wins over those sources, so removing it would
     * only uncover their value.
     */
    private void requireRemovable(NodeSet set, int nodeId, KafkaContainerSpec template, String key) {
        if (template.mountsSettingsForItsImage()) {
            throw noEffect(nodeId, key + " may also be set in the server.properties that it mounts");
        }
        if (template.command().mayWriteFiles()) {
            throw new LifecycleException(
                    nodeId,
                    Problem.Kind.UNSUPPORTED,
                    "Could not configure node " + nodeId + ": " + key
                            + " may also be set in a file that the command of its container writes. Move the other"
                            + " statements of that command to an init container, or change the settings manually.",
                    null);
        }
        for (EnvFromSource source : template.variableSources()) {
            String prefix = Objects.requireNonNullElse(source.getPrefix(), "");
            if (variableNames(set, source).stream()
                    .anyMatch(name -> KafkaContainerSpec.variableName(key).equals(prefix + name))) {
                throw noEffect(nodeId, key + " is set through envFrom");
            }
        }
    }

    private Set<String> variableNames(NodeSet set, EnvFromSource source) {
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
        KafkaContainerSpec template = sets.template(set, nodeId);
        return template.command().isDefault() || !template.mountsConfigMap(set.name())
                ? Optional.empty()
                : configMap(set, set.name()).filter(found -> found.getData().containsKey(fileName(set, nodeId)));
    }

    private Optional<ConfigMap> configMap(NodeSet set, String name) {
        return Optional.ofNullable(
                client.configMaps().inNamespace(set.namespace()).withName(name).get());
    }

    private static String text(ConfigMap files, NodeSet set, int nodeId) {
        return files.getData().getOrDefault(fileName(set, nodeId), "");
    }

    private static String fileName(NodeSet set, int nodeId) {
        return set.pod(nodeId) + ".properties";
    }

    private static LifecycleException noFile(NodeSet set, int nodeId) {
        return noEffect(
                nodeId,
                "its container has its own command, so variables may have no effect, and it mounts no "
                        + fileName(set, nodeId) + " from a ConfigMap " + set.name());
    }

    private static LifecycleException noEffect(int nodeId, String why) {
        return new LifecycleException(
                nodeId,
                Problem.Kind.UNSUPPORTED,
                "Could not configure node " + nodeId + ": " + why + ". Change the settings manually.",
                null);
    }
}
