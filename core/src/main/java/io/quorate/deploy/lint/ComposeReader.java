// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Recovers nodes from what Compose starts, with the files of properties and variables that it refers to. */
final class ComposeReader {
    private static final int MOST_EXTENDS = 100;

    private final Manifests found;
    private final ComposeProject project;
    private final ComposeVariables variables;

    ComposeReader(Manifests found, ComposeProject project, Map<String, List<Setting>> files) {
        this.found = found;
        this.project = project;
        this.variables = new ComposeVariables(project.file(), found, files);
    }

    void read() {
        found.projects.add(project);
        project.services().forEach((name, service) -> service(name, extended(name, service, new HashSet<>())));
    }

    private void service(String name, Yaml service) {
        KafkaImage image = KafkaImage.of(variables.known(service.at("image").textOr("")));
        Map<String, Setting> own = variables.of(service);
        String words = (service.at("entrypoint").words() + " "
                        + service.at("command").words())
                .replace("$$", "$")
                .strip();
        switch (Containers.kind(name, image, own.keySet(), words)) {
            case NODE -> {
                if (found.room(service, 1) == 0) {
                    return;
                }
                KafkaNode node = node(name, service, image, own, words);
                found.expansion.node(node, service.place());
                found.nodes.add(node);
                if (node.needsUnknownImage()) {
                    found.notRead(service.place(), Containers.unknownImage(name, image));
                }
            }
            case UNCLEAR -> found.notRead(service.place(), "service " + Containers.unclear(name, image));
            case OTHER -> {}
        }
    }

    /** What a service takes over from another one. */
    private Yaml extended(String name, Yaml service, Set<Yaml> seen) {
        Yaml base = service.at("extends");
        if (base.isMissing() || !seen.add(service)) {
            return service;
        }
        if (seen.size() > MOST_EXTENDS) {
            found.notRead(base.place(), "more than " + MOST_EXTENDS + " services extend each other in a chain");
            return service;
        }
        String wanted = base.textOr(base.at("service").textOr(""));
        String file = base.at("file").textOr("");
        Optional<Yaml> other = file.isEmpty()
                ? Optional.ofNullable(project.services().get(wanted))
                : found.resolve(file, base.place(), found.composeFiles.keySet())
                        .map(found.composeFiles::get)
                        .map(document -> document.at("services", wanted))
                        .filter(found -> !found.isMissing());
        if (other.isEmpty()) {
            found.notRead(
                    base.place(),
                    "service " + name + " extends " + wanted + (file.isEmpty() ? "" : " of " + file)
                            + ", which is not among the files. Add that file, too");
            return service;
        }
        found.expansion.value(other.get(), base.place());
        return ComposeMerge.over(extended(wanted, other.get(), seen), service);
    }

    private KafkaNode node(String name, Yaml service, KafkaImage image, Map<String, Setting> own, String words) {
        Place place = service.place();
        KafkaNode node = new KafkaNode(name, place, image);
        node.origin = KafkaNode.Origin.COMPOSE;
        node.service = service;
        node.project = project.file();
        service.at("hostname").text().ifPresent(node.hosts::add);
        service.at("container_name").text().ifPresent(node.hosts::add);
        service.at("networks").entries().values().forEach(network -> network.at("aliases")
                .items()
                .forEach(alias -> alias.text().ifPresent(node.hosts::add)));
        if (service.at("network_mode").is("host")) {
            node.hosts.addAll(Set.of("localhost", "127.0.0.1"));
        }
        node.variables.putAll(own);
        node.hasAllVariables = variables.hasAll(service);
        NodeSettings.fill(node, words, mountedProperties(service));
        found.unknown.addAll(NodeSettings.hiddenByScript(node, words, name));
        node.clusterId = NodeSettings.clusterId(node, words, place);
        return node;
    }

    /** Those of the files that are mounted and can be for a broker; empty if none is, or if it is not given. */
    private Optional<Map<String, Setting>> mountedProperties(Yaml service) {
        for (Yaml volume : service.at("volumes").items()) {
            String source = volume.text()
                    .map(text -> text.split(":", -1)[0])
                    .orElse(volume.at("source").textOr(""));
            if (!source.endsWith(".properties") || source.contains("log4j")) {
                continue;
            }
            Optional<List<Setting>> known = variables.file(source, volume.place());
            if (known.isPresent()) {
                Map<String, Setting> settings = new LinkedHashMap<>();
                known.get().forEach(setting -> settings.put(setting.key(), setting));
                return Optional.of(settings);
            }
            found.unknown.add("properties of " + source + ", which is not among the files");
        }
        return Optional.empty();
    }
}
