// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Works out the properties of a node in a container, as its image does it. */
final class NodeSettings {
    private static final List<String> CLUSTER_ID = List.of("CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID", "KAFKA_CLUSTER_ID");
    private static final ImageFacts SAMPLE = ImageFacts.of("sample");
    private static final String UNKNOWN = "?";

    private NodeSettings() {}

    /**
     * Fills the settings of a node whose variables are known.
     *
     * @param words the command, or empty for that of the image
     * @param mounted the properties of a file that is mounted, if there is one and it is known
     */
    static void fill(KafkaNode node, String words, Optional<Map<String, Setting>> mounted) {
        node.stockEntryPoint = !Commands.startsKafka(words);
        node.isEditedByScript = Commands.editsSettings(words) || words.contains("unset ");
        Commands.exported(words)
                .forEach((name, value) ->
                        node.variables.put(name, new Setting(name, Commands.literal(value), node.place)));
        boolean fileAlone = mounted.isPresent() && node.image.facts.isTrue("file.alone");
        if (node.stockEntryPoint && !fileAlone) {
            node.variables.values().forEach(variable -> node.image
                    .property(variable.key())
                    .ifPresent(key -> node.settings.put(key, variable.named(key))));
            ofOtherVariables(node);
        }
        Commands.overrides(words)
                .forEach((key, value) ->
                        node.settings.put(key, new Setting(key, Commands.expanded(value, node.variables), node.place)));
        boolean told = !node.settings.isEmpty() || mounted.isPresent();
        mounted.ifPresent(file -> file.forEach(node.settings::putIfAbsent));
        if (node.stockEntryPoint && !fileAlone) {
            if (!told) {
                ofImage(node, node.image.facts.below("untold"));
            }
            ofImage(node, node.image.facts.below("told"));
        }
        Optional<String> sample = mounted.isPresent() ? Optional.empty() : sample(node, words);
        sample.ifPresent(mode -> ofImage(node, SAMPLE.below(mode)));
        node.isComplete = node.stockEntryPoint
                ? node.image.isKnown() && !isOwnScript(words)
                : mounted.isPresent() || sample.isPresent();
    }

    /** What the start script of a filled node keeps the rules from seeing. {@code owner} is its service or workload. */
    static List<String> hiddenByScript(KafkaNode node, String words, String owner) {
        String script = "the start script of " + owner;
        Stream<String> exported =
                Commands.exported(words).keySet().stream().flatMap(name -> node.image.property(name).stream());
        Stream<String> computed = Stream.concat(exported, Commands.overrides(words).keySet().stream())
                .filter(key -> node.isSet(key) && node.value(key).isEmpty())
                .map(key -> key + ", which " + script + " computes");
        boolean isOpaque = Commands.editsSettings(words) || (node.stockEntryPoint && isOwnScript(words));
        return Stream.concat(
                        computed, isOpaque ? Stream.of("any property that " + script + " changes") : Stream.empty())
                .toList();
    }

    private static boolean isOwnScript(String words) {
        return !words.isEmpty() && !Commands.runsEntryPoint(words);
    }

    /** Which of Kafka's sample files it starts from, by its mode. */
    private static Optional<String> sample(KafkaNode node, String words) {
        if (!node.image.facts.isTrue("sample")) {
            return Optional.empty();
        }
        Optional<String> folder = node.stockEntryPoint ? Optional.of("") : Commands.sample(words);
        boolean withId = node.stockEntryPoint && node.variables.containsKey("CLUSTER_ID");
        return folder.map(name -> !name.isEmpty() || withId || node.image.lacksZooKeeper() ? "kraft" : "zookeeper");
    }

    private static void ofOtherVariables(KafkaNode node) {
        node.image.facts.below("as").forEach((name, form) -> {
            Setting variable = node.variables.get(name);
            if (variable != null) {
                String[] both = form.split("=", 2);
                Optional<String> value = variable.value()
                        .map(text -> node.image.facts.all().getOrDefault("value." + text, text))
                        .map(text -> both[1].replace("{}", text));
                node.settings.put(both[0], new Setting(both[0], value, variable.place()));
            }
        });
    }

    private static void ofImage(KafkaNode node, Map<String, String> properties) {
        String id = node.value("node.id").or(() -> node.value("broker.id")).orElse("1");
        properties.forEach((key, value) -> node.settings.putIfAbsent(
                key,
                new Setting(
                        key,
                        Optional.of(value.replace("{id}", id)).filter(text -> !text.equals(UNKNOWN)),
                        node.place,
                        true)));
    }

    static Optional<Setting> clusterId(KafkaNode node, String words, Place place) {
        if (Commands.makesClusterId(words)) {
            return Optional.of(Setting.of("CLUSTER_ID", "$(random-uuid)", place));
        }
        for (String key : CLUSTER_ID) {
            Setting variable = node.variables.get(key);
            if (variable != null) {
                return Optional.of(variable);
            }
        }
        return Commands.clusterId(words).map(id -> new Setting("CLUSTER_ID", Commands.literal(id), place));
    }
}
