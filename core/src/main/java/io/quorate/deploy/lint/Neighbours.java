// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds other Compose services or Kubernetes resources that connect to a Kafka node by name, for {@link ListenerLint}. */
final class Neighbours {
    private static final String DNS = "(?:\\.[a-z0-9-]+(?:\\.svc(?:\\.cluster\\.local)?)?)?";

    private static final Pattern NOT_IN_LABEL = Pattern.compile("[^\\w-]+");

    /** The texts of each Compose file, and of Kubernetes, by the words in them. */
    private final Map<String, Map<String, List<Text>>> byWord = new HashMap<>();

    private record Text(int order, String name, Yaml document, String text) {}

    /** Who connects, and to what. */
    record Client(String name, String address) {}

    /** Finds a service that names a node with a port, in its variables, its command or a ConfigMap. */
    Optional<Client> findClient(KafkaNode node, String port, Manifests found) {
        boolean compose = node.origin == KafkaNode.Origin.COMPOSE;
        Set<String> hosts = new TreeSet<>(node.hosts);
        if (!compose) {
            found.resources("Service").stream()
                    .filter(service -> node.workload
                            .filter(workload ->
                                    workload.isSelectedBy(service.document().at("spec", "selector")))
                            .isPresent())
                    .forEach(service -> hosts.add(service.name()));
        }
        // The index narrows the search to texts that contain the first DNS label of one of the hosts.
        Map<String, List<Text>> index = byWord.computeIfAbsent(
                compose ? node.project : "", _ -> index(compose ? services(node, found) : resources(found)));
        Yaml own = node.workload.map(Workload::document).orElse(node.service);
        for (Text text : hosts.stream()
                .flatMap(host -> index.getOrDefault(NOT_IN_LABEL.split(host, 2)[0], List.of()).stream())
                .filter(text -> compose ? !text.name().equals(node.name) : text.document() != own)
                .sorted(Comparator.comparingInt(Text::order))
                .toList()) {
            for (String host : hosts) {
                Matcher matcher = Pattern.compile(
                                "(?<![\\w.@-])" + Pattern.quote(host) + DNS + ":" + Pattern.quote(port) + "(?!\\d)")
                        .matcher(text.text());
                if (matcher.find()) {
                    return Optional.of(new Client(text.name(), matcher.group()));
                }
            }
        }
        return Optional.empty();
    }

    private static Map<String, List<Text>> index(List<Text> texts) {
        Map<String, List<Text>> index = new HashMap<>();
        texts.forEach(text -> NOT_IN_LABEL
                .splitAsStream(text.text())
                .distinct()
                .forEach(word ->
                        index.computeIfAbsent(word, _ -> new ArrayList<>()).add(text)));
        return index;
    }

    private static List<Text> services(KafkaNode node, Manifests found) {
        List<Text> texts = new ArrayList<>();
        found.projects.stream()
                .filter(project -> project.file().equals(node.project))
                .forEach(project -> project.services().forEach((name, service) -> {
                    String variables = values(ComposeMerge.pairs(service.at("environment")));
                    texts.add(new Text(
                            texts.size(), name, service, service.at("command").words() + " " + variables));
                }));
        return texts;
    }

    private static List<Text> resources(Manifests found) {
        List<Text> texts = new ArrayList<>();
        for (Manifests.Resource resource : found.resources) {
            StringBuilder text = new StringBuilder(values(resource.document().at("data")));
            resource.document()
                    .at("spec", "template", "spec", "containers")
                    .items()
                    .forEach(container -> container
                            .at("env")
                            .items()
                            .forEach(variable ->
                                    text.append(' ').append(variable.at("value").textOr(""))));
            texts.add(new Text(texts.size(), resource.name(), resource.document(), text.toString()));
        }
        return texts;
    }

    private static String values(Yaml map) {
        StringBuilder all = new StringBuilder();
        map.entries().values().forEach(value -> all.append(' ').append(value.textOr("")));
        return all.toString();
    }
}
