// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.Manifests.Resource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Adds a Kafka node to {@link Manifests} for each pod of a StatefulSet or Deployment that runs Kafka, using its ConfigMaps. */
final class KubernetesReader {
    private static final Set<String> KINDS = Set.of("StatefulSet", "Deployment");
    /** Jobs run to completion, so their containers are never Kafka nodes. */
    private static final Set<String> JOBS = Set.of("Job", "CronJob");

    private final Manifests found;

    KubernetesReader(Manifests found) {
        this.found = found;
    }

    /** Must be called after all resources were added, because workloads refer to ConfigMaps. */
    void read() {
        for (Resource resource : found.resources) {
            if (KINDS.contains(resource.kind())) {
                readWorkload(resource);
            } else if (!JOBS.contains(resource.kind()) && !StrimziReader.isStrimziResource(resource)) {
                reportUnsupportedKind(resource);
            }
        }
    }

    private void readWorkload(Resource resource) {
        for (Yaml container :
                resource.document().at("spec", "template", "spec", "containers").items()) {
            KafkaImage image = KafkaImage.of(container.at("image").textOr(""));
            if (image.name.isMissing()) {
                reportPatch(resource, container, image);
                continue;
            }
            switch (kind(container, image)) {
                case NODE -> {
                    addNodes(resource, container, image);
                    return;
                }
                case UNCLEAR ->
                    found.reportNotRead(
                            container.place(),
                            "container "
                                    + Containers.describeUnclear(
                                            container.at("name").textOr(""), image));
                case OTHER -> {}
            }
        }
    }

    /** Reports a possible Kafka container without an image. It is probably a Kustomize patch, which holds only part of a definition. */
    private void reportPatch(Resource resource, Yaml container, KafkaImage image) {
        if (kind(container, image) != Containers.Kind.OTHER) {
            found.reportNotRead(
                    container.place(),
                    resource.kind() + " " + resource.name()
                            + " has a container without an image, as in a patch. Lint the output of kubectl"
                            + " kustomize instead");
        }
    }

    private static Containers.Kind kind(Yaml container, KafkaImage image) {
        Set<String> variables = container.at("env").items().stream()
                .map(variable -> variable.at("name").textOr(""))
                .collect(Collectors.toSet());
        return Containers.kind(container.at("name").textOr(""), image, variables, commandLine(container));
    }

    static String commandLine(Yaml container) {
        return (container.at("command").words() + " " + container.at("args").words()).strip();
    }

    private void addNodes(Resource resource, Yaml container, KafkaImage image) {
        List<KafkaNode> nodes = new ArrayList<>();
        Workload workload = new Workload(resource.document(), container, nodes);
        int replicas = found.limitNodeCount(workload.spec().at("replicas"), workload.replicas());
        for (int pod = 0; pod < replicas; pod++) {
            nodes.add(node(workload, image, pod));
        }
        found.workloads.add(workload);
        found.nodes.addAll(nodes);
        if (!image.isKnown() && (nodes.isEmpty() || nodes.stream().anyMatch(KafkaNode::needsUnknownImage))) {
            found.reportNotRead(
                    workload.place(container.at("image")), Containers.describeUnknownImage(workload.name(), image));
        }
    }

    /** Reports a resource of an unsupported kind as not read, if it may run Kafka or is a Kafka operator's cluster resource. */
    private void reportUnsupportedKind(Resource resource) {
        List<Yaml> pods = List.of(
                resource.document().at("spec", "containers"),
                resource.document().at("spec", "template", "spec", "containers"));
        boolean node = pods.stream()
                .flatMap(containers -> containers.items().stream())
                .anyMatch(container ->
                        kind(container, KafkaImage.of(container.at("image").textOr(""))) != Containers.Kind.OTHER);
        String api = resource.document().at("apiVersion").textOr("");
        boolean ofOperator = resource.kind().matches("Kafka(Cluster)?|KRaftController") && api.contains("/");
        if (node || ofOperator) {
            found.reportNotRead(
                    resource.document().at("kind").place(),
                    "kind " + resource.kind() + (ofOperator ? " of " + api : "") + " is not supported, so "
                            + resource.name()
                            + " was not checked. Lint the StatefulSet or server.properties that is generated from it");
        }
    }

    private KafkaNode node(Workload workload, KafkaImage image, int pod) {
        Yaml container = workload.container();
        int first = workload.spec().at("ordinals", "start").number().orElse(0);
        int ordinal = first + pod;
        String name = workload.name() + "-" + ordinal;
        KafkaNode node = new KafkaNode(name, workload.document().place(), image);
        node.origin = KafkaNode.Origin.KUBERNETES;
        node.workload = Optional.of(workload);
        if (workload.kind().equals("StatefulSet")) {
            workload.spec().at("serviceName").text().ifPresent(service -> addPodHosts(node, name, service, workload));
        }
        String command = found.expansion.countText(commandLine(container), container.place());
        PodVariables variables = new PodVariables(found, workload, name, ordinal);
        variables.read().forEach(node.variables::put);
        NodeSettings.fill(node, command, mountedProperties(workload, name));
        found.expansion.countNode(node, container.place());
        node.isComplete &= variables.hasAll;
        node.hasAllVariables = variables.hasAll;
        node.isEditedByScript |= Commands.editsSettings(initCommandLines(workload));
        Commands.ordinalOffset(command)
                .ifPresent(id -> node.settings.put(
                        id.getKey(),
                        LintedSetting.of(
                                id.getKey(),
                                String.valueOf(ordinal + id.getValue()),
                                workload.place(container.at("command")))));
        found.unknown.addAll(NodeSettings.hiddenByScript(node, command, workload.name()));
        node.clusterId = NodeSettings.clusterId(node, command + initCommandLines(workload), workload.place(container));
        return node;
    }

    private static void addPodHosts(KafkaNode node, String pod, String service, Workload workload) {
        String namespace = workload.document().at("metadata", "namespace").textOr("default");
        node.hosts.add(pod + "." + service);
        node.hosts.add(pod + "." + service + "." + namespace);
        node.hosts.add(pod + "." + service + "." + namespace + ".svc");
        node.hosts.add(pod + "." + service + "." + namespace + ".svc.cluster.local");
    }

    private static String initCommandLines(Workload workload) {
        StringBuilder all = new StringBuilder();
        workload.pod()
                .at("initContainers")
                .items()
                .forEach(init -> all.append(' ').append(commandLine(init)));
        return all.toString();
    }

    /**
     * Returns the broker properties in the pod's ConfigMap volumes: the file named after the pod, or else the only such file. A ConfigMap
     * that was not passed is recorded as unknown.
     */
    private Optional<Map<String, LintedSetting>> mountedProperties(Workload workload, String pod) {
        Map<String, List<LintedSetting>> files = new TreeMap<>();
        for (Yaml volume : workload.pod().at("volumes").items()) {
            String name = volume.at("configMap", "name").textOr("");
            found.configMap(name, workload)
                    .ifPresent(map -> map.document().at("data").entries().forEach((key, text) -> {
                        List<LintedSetting> settings = SettingsFileParser.ofConfigMap(text, found);
                        if (SettingsFileParser.hasBrokerKey(settings)) {
                            files.put(key, settings);
                        }
                    }));
            if (!name.isEmpty() && found.configMap(name, workload).isEmpty()) {
                found.unknown.add("ConfigMap " + name + ", which is not among the files");
            }
        }
        List<LintedSetting> own = files.get(pod + ".properties");
        if (own == null && files.size() == 1) {
            own = files.values().iterator().next();
        }
        if (own == null) {
            return Optional.empty();
        }
        Map<String, LintedSetting> settings = new LinkedHashMap<>();
        own.forEach(setting -> settings.put(setting.key(), setting));
        return Optional.of(settings);
    }
}
