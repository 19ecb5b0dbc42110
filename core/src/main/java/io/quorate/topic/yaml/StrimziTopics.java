// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.internal.topic.InternalTopics;
import io.quorate.internal.yaml.Kubectl;
import io.quorate.internal.yaml.YamlNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates Strimzi's {@code KafkaTopic} resources into the topics of a policy document, for {@link PolicyDocuments}. */
final class StrimziTopics {
    private static final Set<String> SPEC = Set.of("topicName", "partitions", "replicas", "config");
    private static final Set<String> NOTHING = Set.of("", "null", "~");

    private final DeclarationReader values;
    private final List<Declared> topics = new ArrayList<>();
    private String cluster = "";

    StrimziTopics(DeclarationReader values) {
        this.values = values;
    }

    List<Declared> topics() {
        return topics;
    }

    void read(Declared resource) {
        Optional<Declared> name = present(resource.at("spec", "topicName")).or(() -> resource.at("metadata", "name"));
        // Older operators made a resource of every topic, also of Kafka's own.
        if (name.flatMap(Declared::text).filter(InternalTopics::contains).isPresent()) {
            return;
        }
        checkSameCluster(resource);
        reportMisplacedSpecKeys(resource);
        reportIfDisabledBy(resource, "strimzi.io/managed", "false");
        reportIfDisabledBy(resource, "strimzi.io/pause-reconciliation", "true");
        Map<String, Declared> spec = new LinkedHashMap<>(present(resource.at("spec"))
                .map(found -> values.mapping(found, "the spec of a KafkaTopic", SPEC))
                .orElse(Map.of()));
        if (name.isEmpty()) {
            values.addProblem(resource, "a KafkaTopic needs metadata.name or spec.topicName");
            return;
        }
        spec.values().removeIf(value -> present(Optional.of(value)).isEmpty());
        spec.replaceAll((key, value) -> asSent(value));
        List<Declared.Member> words = new ArrayList<>(List.of(Translated.member("name", name.get())));
        Optional.ofNullable(spec.get("partitions"))
                .ifPresent(count -> words.add(Translated.member("partitions", count)));
        // The operator leaves an omitted factor to the brokers.
        words.add(Translated.member(
                "replicationFactor", spec.getOrDefault("replicas", Translated.text(resource.place(), "default"))));
        Optional.ofNullable(spec.get("config"))
                .ifPresent(config -> words.add(Translated.member("configs", configs(config))));
        topics.add(Translated.mapping(resource.place(), words));
    }

    /** A wrong indentation puts a key of the spec beside it, or into the metadata. */
    private void reportMisplacedSpecKeys(Declared resource) {
        Stream.concat(Stream.of(resource), resource.at("metadata").stream())
                .flatMap(parent -> parent.members().orElse(List.of()).stream())
                .map(Declared.Member::key)
                .forEach(key -> key.text()
                        .filter(SPEC::contains)
                        .ifPresent(word -> values.addProblem(
                                key, "'" + word + "' has no effect outside the spec; indent it under 'spec'")));
    }

    private void reportIfDisabledBy(Declared resource, String annotation, String value) {
        resource.at("metadata", "annotations", annotation)
                .filter(found -> found.text().filter(value::equalsIgnoreCase).isPresent())
                .ifPresent(
                        found -> values.addProblem(
                                found,
                                "Strimzi does not apply a KafkaTopic with " + annotation + ": " + value
                                        + "; remove the annotation to declare the topic, or remove the resource from this file"));
    }

    private void checkSameCluster(Declared resource) {
        String own = resource.textAt("metadata", "labels", "strimzi.io/cluster");
        if (cluster.isEmpty()) {
            cluster = own;
        } else if (!own.isEmpty() && !own.equals(cluster)) {
            values.addProblem(
                    resource,
                    "this KafkaTopic is for cluster " + own + ", an earlier one for " + cluster
                            + "; keep one file for each cluster");
        }
    }

    /** The operator joins a list with commas. */
    private Declared configs(Declared config) {
        List<Declared.Member> configs = new ArrayList<>();
        values.mapping(config, "config", Set.of())
                .forEach((key, value) -> configs.add(Translated.member(
                        key,
                        value.items()
                                .map(items -> items.stream()
                                        .flatMap(item -> values.text(item, key).stream())
                                        .collect(Collectors.joining(",")))
                                .map(text -> Translated.text(value.place(), text))
                                .orElseGet(() -> asSent(value)))));
        return Translated.mapping(config.place(), configs);
    }

    /** Returns a scalar as the operator would receive it from kubectl, and any other value unchanged. */
    private static Declared asSent(Declared value) {
        return !value.isBlank() && value instanceof YamlValue yaml && yaml.node() instanceof YamlNode.Scalar scalar
                ? Translated.text(value.place(), Kubectl.sent(scalar))
                : value;
    }

    private static Optional<Declared> present(Optional<Declared> value) {
        return value.filter(found -> found.text().filter(NOTHING::contains).isEmpty());
    }
}
