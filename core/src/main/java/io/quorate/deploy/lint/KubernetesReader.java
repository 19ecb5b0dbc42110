// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import io.quorate.deploy.lint.LintFinding.Severity;
import io.quorate.deploy.lint.Manifests.Resource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Recovers nodes from StatefulSets and Deployments, with the ConfigMaps that they refer to. */
final class KubernetesReader {
    private static final Set<String> KINDS = Set.of("StatefulSet", "Deployment");
    /** They run to an end, so nothing in them is a node. */
    private static final Set<String> JOBS = Set.of("Job", "CronJob");

    private final Manifests found;

    KubernetesReader(Manifests found) {
        this.found = found;
    }

    /** Once all resources are known. */
    void read() {
        for (Resource resource : found.resources) {
            if (KINDS.contains(resource.kind())) {
                workload(resource);
            } else if (!JOBS.contains(resource.kind()) && !StrimziReader.reads(resource)) {
                other(resource);
            }
        }
    }

    private void workload(Resource resource) {
        for (Yaml container :
                resource.document().at("spec", "template", "spec", "containers").items()) {
            KafkaImage image = KafkaImage.of(container.at("image").textOr(""));
            if (image.name.isMissing()) {
                patch(resource, container, image);
                continue;
            }
            switch (kind(container, image)) {
                case NODE -> {
                    nodes(resource, container, image);
                    return;
                }
                case UNCLEAR ->
                    found.notRead(
                            container.place(),
                            "container "
                                    + Containers.unclear(container.at("name").textOr(""), image));
                case OTHER -> {}
            }
        }
    }

    /** Kustomize changes a part of what stands elsewhere. */
    private void patch(Resource resource, Yaml container, KafkaImage image) {
        if (kind(container, image) != Containers.Kind.OTHER) {
            found.notRead(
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
        return Containers.kind(container.at("name").textOr(""), image, variables, words(container));
    }

    private static String words(Yaml container) {
        return (container.at("command").words() + " " + container.at("args").words()).strip();
    }

    private void nodes(Resource resource, Yaml container, KafkaImage image) {
        List<KafkaNode> nodes = new ArrayList<>();
        Workload workload = new Workload(resource.document(), container, nodes);
        int replicas = found.room(workload.spec().at("replicas"), workload.replicas());
        for (int pod = 0; pod < replicas; pod++) {
            nodes.add(node(workload, image, pod));
        }
        found.workloads.add(workload);
        found.nodes.addAll(nodes);
        if (!image.isKnown() && (nodes.isEmpty() || nodes.stream().anyMatch(KafkaNode::needsUnknownImage))) {
            found.notRead(workload.place(container.at("image")), Containers.unknownImage(workload.name(), image));
        }
    }

    /** Names a resource that can hold a node, and is of a kind that nobody here knows. */
    private void other(Resource resource) {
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
            found.notRead(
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
            workload.spec().at("serviceName").text().ifPresent(service -> hosts(node, name, service, workload));
        }
        String words = found.expansion.text(words(container), container.place());
        PodVariables variables = new PodVariables(found, workload, name, ordinal);
        variables.read().forEach(node.variables::put);
        NodeSettings.fill(node, words, properties(workload, name));
        found.expansion.node(node, container.place());
        node.isComplete &= variables.hasAll;
        node.hasAllVariables = variables.hasAll;
        node.isEditedByScript |= Commands.editsSettings(initWords(workload));
        Commands.ordinalOffset(words)
                .ifPresent(id -> node.settings.put(
                        id.getKey(),
                        Setting.of(
                                id.getKey(),
                                String.valueOf(ordinal + id.getValue()),
                                workload.place(container.at("command")))));
        found.unknown.addAll(NodeSettings.hiddenByScript(node, words, workload.name()));
        node.clusterId = NodeSettings.clusterId(node, words + initWords(workload), workload.place(container));
        return node;
    }

    private static void hosts(KafkaNode node, String pod, String service, Workload workload) {
        String namespace = workload.document().at("metadata", "namespace").textOr("default");
        node.hosts.add(pod + "." + service);
        node.hosts.add(pod + "." + service + "." + namespace);
        node.hosts.add(pod + "." + service + "." + namespace + ".svc");
        node.hosts.add(pod + "." + service + "." + namespace + ".svc.cluster.local");
    }

    private static String initWords(Workload workload) {
        StringBuilder all = new StringBuilder();
        workload.pod().at("initContainers").items().forEach(init -> all.append(' ')
                .append(words(init)));
        return all.toString();
    }

    /** Of a ConfigMap that is mounted: the file named as the pod, or else the only one that is for a broker. */
    private Optional<Map<String, Setting>> properties(Workload workload, String pod) {
        Map<String, List<Setting>> files = new TreeMap<>();
        for (Yaml volume : workload.pod().at("volumes").items()) {
            String name = volume.at("configMap", "name").textOr("");
            found.configMap(name, workload)
                    .ifPresent(map -> map.document().at("data").entries().forEach((key, text) -> {
                        List<Setting> settings = PropertiesText.ofConfigMap(text, found);
                        if (PropertiesText.isOfKafka(settings)) {
                            files.put(key, settings);
                        }
                    }));
            if (!name.isEmpty() && found.configMap(name, workload).isEmpty()) {
                found.unknown.add("ConfigMap " + name + ", which is not among the files");
            }
        }
        List<Setting> own = files.get(pod + ".properties");
        if (own == null && files.size() == 1) {
            own = files.values().iterator().next();
        }
        if (own == null) {
            return Optional.empty();
        }
        Map<String, Setting> settings = new LinkedHashMap<>();
        own.forEach(setting -> settings.put(setting.key(), setting));
        return Optional.of(settings);
    }

    /** Said for each pod of a set; the report tells it once. */
    static void undefined(Manifests found, Place place, String variable, String text) {
        found.whileReading.add(new LintFinding(
                LintRule.K02,
                Severity.ERROR,
                place,
                "\"" + text + "\" refers to " + variable
                        + ", which is not defined before it: the kubelet does not expand it, and Kafka reads it literally",
                "Define " + variable + " earlier in env, or use a shell"));
    }
}
