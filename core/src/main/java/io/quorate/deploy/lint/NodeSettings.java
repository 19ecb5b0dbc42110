// SPDX-License-Identifier: Apache-2.0
package io.quorate.deploy.lint;

import io.quorate.deploy.lint.LintFinding.Place;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Works out the properties of a node in a container from what {@code images.properties} says about its image, for {@link ComposeReader} and
 * {@link KubernetesReader}.
 */
final class NodeSettings {
    private static final List<String> CLUSTER_ID = List.of("CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID", "KAFKA_CLUSTER_ID");
    private static final ImageFacts SAMPLE = ImageFacts.of("sample");
    private static final String UNKNOWN = "?";

    private NodeSettings() {}

    /**
     * Fills in the settings of a node whose variables were read, its command, and its flags {@code stockEntryPoint},
     * {@code isEditedByScript} and {@code isComplete}. In order of precedence, settings come from {@code --override}, variables, the
     * mounted file, the image's defaults, and Kafka's sample file.
     *
     * @param command the command, or empty for that of the image
     * @param mounted the properties of a file that is mounted, if there is one and it is known
     */
    static void fill(KafkaNode node, String command, Optional<Map<String, LintedSetting>> mounted) {
        node.command = command;
        node.stockEntryPoint = !Commands.startsKafka(command);
        node.isEditedByScript = Commands.editsSettings(command) || command.contains("unset ");
        Commands.exported(command)
                .forEach((name, value) ->
                        node.variables.put(name, new LintedSetting(name, Commands.literal(value), node.place)));
        boolean fileReplacesVariables = mounted.isPresent() && node.image.facts.isTrue("file.alone");
        if (node.stockEntryPoint && !fileReplacesVariables) {
            node.variables
                    .values()
                    .forEach(variable -> node.image
                            .property(variable.key())
                            .ifPresent(key -> node.settings.put(key, variable.named(key))));
            applySpecialVariables(node);
        }
        Commands.overrides(command)
                .forEach((key, value) -> node.settings.put(
                        key, new LintedSetting(key, Commands.expanded(value, node.variables), node.place)));
        boolean isConfigured = !node.settings.isEmpty() || mounted.isPresent();
        mounted.ifPresent(file -> file.forEach(node.settings::putIfAbsent));
        if (node.stockEntryPoint && !fileReplacesVariables) {
            // The "untold" defaults apply only if nothing is configured, and the "told" ones to every unset property.
            if (!isConfigured) {
                addImageDefaults(node, node.image.facts.below("untold"));
            }
            addImageDefaults(node, node.image.facts.below("told"));
        }
        Optional<String> sample = mounted.isPresent() ? Optional.empty() : sampleConfigMode(node, command);
        sample.ifPresent(mode -> addImageDefaults(node, SAMPLE.below(mode)));
        node.isComplete = node.stockEntryPoint
                ? node.image.isKnown() && !isOwnScript(command)
                : mounted.isPresent() || sample.isPresent();
    }

    /**
     * Describes the properties that are unknown because the start script computes or may change them. Call it after {@link #fill}.
     * {@code owner} is the name of the node's service or workload.
     */
    static List<String> hiddenByScript(KafkaNode node, String command, String owner) {
        String script = "the start script of " + owner;
        Stream<String> exported =
                Commands.exported(command).keySet().stream().flatMap(name -> node.image.property(name).stream());
        Stream<String> computed = Stream.concat(exported, Commands.overrides(command).keySet().stream())
                .filter(key -> node.isSet(key) && node.value(key).isEmpty())
                .map(key -> key + ", which " + script + " computes");
        boolean isOpaque = Commands.editsSettings(command) || (node.stockEntryPoint && isOwnScript(command));
        return Stream.concat(
                        computed, isOpaque ? Stream.of("any property that " + script + " changes") : Stream.empty())
                .toList();
    }

    private static boolean isOwnScript(String command) {
        return !command.isEmpty() && !Commands.runsEntryPoint(command);
    }

    /** Returns {@code kraft} or {@code zookeeper} if the node starts from Kafka's sample file for that mode. */
    private static Optional<String> sampleConfigMode(KafkaNode node, String command) {
        if (!node.image.facts.isTrue("sample")) {
            return Optional.empty();
        }
        Optional<String> folder = node.stockEntryPoint ? Optional.of("") : Commands.sampleConfigFolder(command);
        boolean withId = node.stockEntryPoint && node.variables.containsKey("CLUSTER_ID");
        return folder.map(name -> !name.isEmpty() || withId || node.image.lacksZooKeeper() ? "kraft" : "zookeeper");
    }

    /** Sets the properties that the image derives from specially named variables ({@code as.VARIABLE} in {@code images.properties}). */
    private static void applySpecialVariables(KafkaNode node) {
        node.image.facts.below("as").forEach((name, form) -> {
            LintedSetting variable = node.variables.get(name);
            if (variable != null) {
                String[] both = form.split("=", 2);
                Optional<String> value = variable.value()
                        .map(text -> node.image.facts.all().getOrDefault("value." + text, text))
                        .map(text -> both[1].replace("{}", text));
                node.settings.put(both[0], new LintedSetting(both[0], value, variable.place()));
            }
        });
    }

    private static void addImageDefaults(KafkaNode node, Map<String, String> properties) {
        String id = node.value("node.id").or(() -> node.value("broker.id")).orElse("1");
        properties.forEach((key, value) -> node.settings.putIfAbsent(
                key,
                new LintedSetting(
                        key,
                        Optional.of(value.replace("{id}", id)).filter(text -> !text.equals(UNKNOWN)),
                        node.place,
                        true)));
    }

    static Optional<LintedSetting> clusterId(KafkaNode node, String command, Place place) {
        if (Commands.makesClusterId(command)) {
            return Optional.of(LintedSetting.of("CLUSTER_ID", "$(random-uuid)", place));
        }
        for (String key : CLUSTER_ID) {
            LintedSetting variable = node.variables.get(key);
            if (variable != null) {
                return Optional.of(variable);
            }
        }
        return Commands.clusterId(command).map(id -> new LintedSetting("CLUSTER_ID", Commands.literal(id), place));
    }
}
