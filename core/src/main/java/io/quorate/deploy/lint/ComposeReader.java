// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Adds the Kafka nodes of one Compose project to {@link Manifests}, with the properties and env files that its services refer to. */
final class ComposeReader {
    private static final int MOST_EXTENDS = 100;

    private final Manifests found;
    private final ComposeProject project;
    private final ComposeVariables variables;

    ComposeReader(Manifests found, ComposeProject project, Map<String, List<LintedSetting>> files) {
        this.found = found;
        this.project = project;
        this.variables = new ComposeVariables(project.file(), found, files);
    }

    void read() {
        found.projects.add(project);
        project.services()
                .forEach((name, service) -> readService(name, resolveExtends(name, service, new HashSet<>())));
    }

    private void readService(String name, Yaml service) {
        KafkaImage image =
                KafkaImage.of(variables.interpolateKnown(service.at("image").textOr("")));
        Map<String, LintedSetting> serviceVariables = variables.of(service);
        String command = (service.at("entrypoint").words() + " "
                        + service.at("command").words())
                .replace("$$", "$")
                .strip();
        switch (Containers.kind(name, image, serviceVariables.keySet(), command)) {
            case NODE -> {
                if (found.limitNodeCount(service, 1) == 0) {
                    return;
                }
                KafkaNode node = node(name, service, image, serviceVariables, command);
                found.expansion.countNode(node, service.place());
                found.nodes.add(node);
                if (node.needsUnknownImage()) {
                    found.reportNotRead(service.place(), Containers.describeUnknownImage(name, image));
                }
            }
            case UNCLEAR -> found.reportNotRead(service.place(), "service " + Containers.describeUnclear(name, image));
            case OTHER -> {}
        }
    }

    /** Returns the service merged with the chain of services that it {@code extends}. A base that cannot be found is reported. */
    private Yaml resolveExtends(String name, Yaml service, Set<Yaml> seen) {
        Yaml base = service.at("extends");
        if (base.isMissing() || !seen.add(service)) {
            return service;
        }
        if (seen.size() > MOST_EXTENDS) {
            found.reportNotRead(base.place(), "more than " + MOST_EXTENDS + " services extend each other in a chain");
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
            found.reportNotRead(
                    base.place(),
                    "service " + name + " extends " + wanted + (file.isEmpty() ? "" : " of " + file)
                            + ", which is not among the files. Add that file, too");
            return service;
        }
        found.expansion.countValue(other.get(), base.place());
        return ComposeMerge.over(resolveExtends(wanted, other.get(), seen), service);
    }

    private KafkaNode node(
            String name, Yaml service, KafkaImage image, Map<String, LintedSetting> serviceVariables, String command) {
        Place place = service.place();
        KafkaNode node = new KafkaNode(name, place, image);
        node.origin = KafkaNode.Origin.COMPOSE;
        node.service = service;
        node.project = project.file();
        service.at("hostname").text().ifPresent(node.hosts::add);
        service.at("container_name").text().ifPresent(node.hosts::add);
        service.at("networks")
                .entries()
                .values()
                .forEach(network -> network.at("aliases")
                        .items()
                        .forEach(alias -> alias.text().ifPresent(node.hosts::add)));
        if (service.at("network_mode").is("host")) {
            node.hosts.addAll(Set.of("localhost", "127.0.0.1"));
        }
        node.variables.putAll(serviceVariables);
        node.hasAllVariables = variables.hasAllEnvFiles(service);
        NodeSettings.fill(node, command, mountedProperties(service));
        found.unknown.addAll(NodeSettings.hiddenByScript(node, command, name));
        node.clusterId = NodeSettings.clusterId(node, command, place);
        return node;
    }

    /**
     * Returns the first mounted properties file that was passed to the linter, other than a log4j file. A file before it that was not
     * passed is recorded as unknown.
     */
    private Optional<Map<String, LintedSetting>> mountedProperties(Yaml service) {
        for (Yaml volume : service.at("volumes").items()) {
            String source = volume.text()
                    .map(text -> text.split(":", -1)[0])
                    .orElse(volume.at("source").textOr(""));
            if (ManifestFormat.of(source) != ManifestFormat.PROPERTIES || source.contains("log4j")) {
                continue;
            }
            Optional<List<LintedSetting>> known = variables.useFile(source, volume.place());
            if (known.isPresent()) {
                Map<String, LintedSetting> settings = new LinkedHashMap<>();
                known.get().forEach(setting -> settings.put(setting.key(), setting));
                return Optional.of(settings);
            }
            found.unknown.add("properties of " + source + ", which is not among the files");
        }
        return Optional.empty();
    }
}
