// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Fills {@link Manifests} from the parsed files, before any rule runs. Compose, Kubernetes and Strimzi have their own readers. A properties
 * or env file that no Compose service uses may then become a node of its own.
 */
final class ManifestReader {
    private final Manifests found;
    private final Map<String, List<LintedSetting>> texts;
    private final Map<String, List<Yaml>> documents;

    ManifestReader(Manifests found, Map<String, List<LintedSetting>> texts, Map<String, List<Yaml>> documents) {
        this.found = found;
        this.texts = texts;
        this.documents = documents;
    }

    void read() {
        documents.forEach((file, all) -> all.forEach(document -> {
            if (ComposeProject.isCompose(document)) {
                found.composeFiles.merge(file, document, ComposeMerge::over);
            } else {
                addResource(document);
            }
        }));
        for (ComposeProject project : ComposeProject.of(found.composeFiles, found)) {
            new ComposeReader(found, project, texts).read();
        }
        new KubernetesReader(found).read();
        new StrimziReader(found).read();
        texts.forEach((file, settings) -> {
            if (!found.used.contains(file)) {
                standaloneNode(file, settings).ifPresent(node -> {
                    found.expansion.countNode(node, new Place(file, 1));
                    found.nodes.add(node);
                });
            }
        });
        if (found.nodes.isEmpty() && found.notRead.isEmpty() && !hasStrimziTopics()) {
            reportNoNodes();
        }
    }

    private void addResource(Yaml document) {
        if (document.at("kind").is("List")) {
            document.at("items").items().forEach(this::addResource);
        } else if (!document.at("kind").isMissing()) {
            found.resources.add(new Manifests.Resource(document));
        }
    }

    private boolean hasStrimziTopics() {
        return !StrimziReader.resources(found, "KafkaTopic").isEmpty();
    }

    /** Reports every file as not read, because an empty report would suggest that the files are correct. */
    private void reportNoNodes() {
        String reason = "it contains no Kafka node, so nothing was checked";
        documents.keySet().forEach(file -> found.reportNotRead(new Place(file, 1), reason));
        texts.keySet().forEach(file -> found.reportNotRead(new Place(file, 1), reason));
    }

    /** Returns the node that a properties or env file describes on its own, or empty if it sets no typical broker property. */
    private Optional<KafkaNode> standaloneNode(String file, List<LintedSetting> settings) {
        boolean isEnvFile = ManifestFormat.of(file) == ManifestFormat.ENV;
        boolean bitnami = settings.stream().anyMatch(setting -> setting.key().startsWith("KAFKA_CFG_"));
        KafkaImage image = KafkaImage.of(bitnami ? "bitnamilegacy/kafka" : "apache/kafka");
        KafkaNode node = new KafkaNode(file, new Place(file, 1), KafkaImage.NONE);
        Map<String, LintedSetting> own = new LinkedHashMap<>();
        for (LintedSetting setting : settings) {
            if (isEnvFile) {
                node.variables.put(setting.key(), setting);
                image.property(setting.key()).ifPresent(key -> own.put(key, setting.named(key)));
            } else {
                own.put(setting.key(), setting);
            }
        }
        node.settings.putAll(own);
        // An env file does not show its image, so the image's defaults are unknown.
        node.isComplete = !isEnvFile;
        return SettingsFileParser.hasBrokerKey(List.copyOf(own.values())) ? Optional.of(node) : Optional.empty();
    }
}
