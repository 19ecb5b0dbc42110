// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns the text of a file into policy documents for {@link TopicPolicyFile}, whether it is a policy file, Kubernetes or Compose YAML, or a
 * shell script.
 */
final class PolicyDocuments {
    /** The name may be a description, such as {@code class path resource [topics.yaml]}. */
    private static final Pattern YAML_NAME = Pattern.compile("(?i)\\.(ya?ml|json)]?$");

    private static final Pattern SCRIPT_NAME = Pattern.compile("\\.(ba)?sh]?$");
    private static final Pattern BATCH_NAME = Pattern.compile("(?i)\\.(bat|cmd)]?$");
    private static final Pattern BATCH_LINE = Pattern.compile("(?im)^[ \\t]*+(@echo |@?rem |::)| \\^$");
    private static final Pattern SECTION =
            Pattern.compile("(?m)^(apiVersion|kind|services|" + String.join("|", PolicyReader.SECTIONS) + "):");
    private static final Pattern EMBEDDED = Pattern.compile("kind: *[\"']?KafkaTopic\\b");
    private static final Pattern TEMPLATE = Pattern.compile("(?m)^[^#\\n]*?\\{\\{");
    private static final Set<String> ALSO_IN_KUBERNETES = Set.of("rules", "users");
    private static final List<String> COMMAND = List.of("entrypoint", "command", "args");

    private final String name;
    private final String text;
    private final DeclarationReader values;
    private final Mentions mentions;
    private final StrimziTopics strimzi;
    private final ScriptTopics scripts;

    private PolicyDocuments(String name, String text, DeclarationReader values) {
        this.name = name;
        this.text = text;
        this.values = values;
        this.mentions = new Mentions(name, text);
        this.strimzi = new StrimziTopics(values);
        this.scripts = new ScriptTopics(values, mentions);
    }

    /** The documents; what cannot be translated is added to the problems of {@code values}. */
    static List<Declared> documents(String text, String name, int maxLength, DeclarationReader values) {
        PolicyDocuments file = new PolicyDocuments(name, text, values);
        if (text.length() <= maxLength && file.isScript()) {
            String script = text.replace("\uFEFF", "").replace("\r\n", "\n");
            EMBEDDED.matcher(script)
                    .results()
                    .findFirst()
                    .ifPresent(topic -> file.reportEmbeddedTopics(Translated.text(
                            name + ":"
                                    + script.substring(0, topic.end()).lines().count(),
                            script)));
            file.scripts.readScript(file.isBatch(script) ? BatchText.asShell(script) : script, 1);
            return List.of(file.translatedDocument(name + ":1"));
        }
        List<YamlValue> documents;
        try {
            documents = YamlValue.parse(text, name, maxLength);
        } catch (TopicPolicyFileException e) {
            throw file.otherFormatError().orElse(e);
        }
        return file.toPolicyDocuments(documents);
    }

    /**
     * Decides by the file's extension. If that is neither a shell's nor YAML's or JSON's, a script has a shebang, or mentions
     * {@code kafka-topics} and looks like neither JSON nor a YAML document with a known top-level key.
     */
    private boolean isScript() {
        return SCRIPT_NAME.matcher(name).find()
                || (!YAML_NAME.matcher(name).find()
                        && (text.startsWith("#!/")
                                || (text.contains("kafka-topics")
                                        && !text.stripLeading().startsWith("{")
                                        && !SECTION.matcher(text).find())));
    }

    private boolean isBatch(String script) {
        return BATCH_NAME.matcher(name).find()
                || (!SCRIPT_NAME.matcher(name).find()
                        && !script.startsWith("#!")
                        && BATCH_LINE.matcher(script).find());
    }

    /** Returns a more helpful error for a text that is not a policy file, if it looks like Terraform, Jikkou or an unrendered template. */
    private Optional<TopicPolicyFileException> otherFormatError() {
        OptionalInt terraform = OtherTools.terraform(text, name);
        if (terraform.isPresent()) {
            return Optional.of(refusal(terraform.getAsInt(), OtherTools.refusal("Terraform")));
        }
        Matcher template = TEMPLATE.matcher(text);
        if (!text.contains("apiVersion") || !template.find()) {
            return Optional.empty();
        }
        return Optional.of(refusal(
                (int) text.substring(0, template.end()).lines().count(),
                text.contains("jikkou.io")
                        ? OtherTools.refusal("Jikkou")
                        : "this is a template; render it first, for example with helm template"));
    }

    private TopicPolicyFileException refusal(int line, String why) {
        return new TopicPolicyFileException(name, List.of(name + ":" + line + ": " + why), null);
    }

    private List<Declared> toPolicyDocuments(List<YamlValue> all) {
        List<Declared> documents = new ArrayList<>();
        List<YamlValue> manifests = new ArrayList<>();
        for (YamlValue document : all) {
            Optional<String> tool = OtherTools.detectTool(document);
            if (tool.isPresent()) {
                throw refusal(document.node().line(), OtherTools.refusal(tool.get()));
            }
            if (isManifest(document)) {
                manifests.add(document);
            } else if (all.size() == 1
                    && sections(document).isEmpty()
                    && otherFormatError().isPresent()) {
                throw otherFormatError().get();
            } else {
                documents.add(document);
            }
        }
        if (!manifests.isEmpty()) {
            manifests.forEach(manifest -> collectTopics(manifest, ""));
            documents.add(translatedDocument(manifests.getFirst().place()));
        }
        return documents;
    }

    /**
     * Returns whether the document is Kubernetes or Compose YAML. A document that also has a policy section is not: the section would be
     * ignored, so the document is left to the policy reader, which refuses it. Kubernetes resources may have their own {@code rules} and
     * {@code users}.
     */
    private static boolean isManifest(Declared document) {
        List<Declared> resources =
                document.items().filter(items -> !items.isEmpty()).orElse(List.of(document));
        return resources.stream()
                        .allMatch(one -> one.at("apiVersion").isPresent()
                                || one.at("kind").isPresent()
                                || one.at("services").isPresent())
                && (document.at("apiVersion").isPresent() ? ALSO_IN_KUBERNETES : Set.of())
                        .containsAll(sections(document));
    }

    private static List<String> sections(Declared document) {
        return PolicyReader.SECTIONS.stream()
                .filter(key -> document.at(key).isPresent())
                .toList();
    }

    private Declared translatedDocument(String place) {
        List<Declared> topics = new ArrayList<>(strimzi.topics());
        topics.addAll(scripts.topics());
        Declared document = Translated.document(place, topics);
        if (topics.isEmpty() && values.problems().isEmpty()) {
            values.addProblem(
                    document, "found no Strimzi KafkaTopic and no kafka-topics --create command; " + OtherTools.EXPORT);
        }
        return document;
    }

    /**
     * Collects the Strimzi topics and the script commands in a manifest, at any depth (the YAML loader limits the depth). The items of a
     * {@code KafkaTopicList} may omit their {@code apiVersion}, so {@code topicListApiVersion} passes on the list's; elsewhere it is empty.
     */
    private void collectTopics(Declared value, String topicListApiVersion) {
        if (value.text().isPresent()) {
            reportEmbeddedTopics(value);
            scripts.readScript(value.text().get(), line(value));
        } else if (value.items().isPresent()) {
            value.items().get().forEach(item -> collectTopics(item, topicListApiVersion));
        } else if (isTopic(value, topicListApiVersion)) {
            String api = value.at("apiVersion").flatMap(Declared::text).orElse(topicListApiVersion);
            if (api.startsWith("kafka.strimzi.io/") && Set.of("KafkaTopic", "").contains(value.textAt("kind"))) {
                strimzi.read(value);
            } else {
                values.addProblem(
                        value,
                        "found a " + value.textAt("kind") + " of apiVersion '" + api
                                + "', but only a KafkaTopic of kafka.strimzi.io is read; " + OtherTools.EXPORT);
            }
        } else {
            collectTopicsInMapping(value);
        }
    }

    private static boolean isTopic(Declared value, String topicListApiVersion) {
        // With a misspelled kind, it must not be skipped like the other kinds.
        if (value.textAt("apiVersion").startsWith("kafka.strimzi.io/")
                && Stream.of("partitions", "topicName")
                        .anyMatch(key -> value.at("spec", key).isPresent())) {
            return true;
        }
        // A mere reference to a resource also has a kind, so metadata or a spec is required too.
        return (!topicListApiVersion.isEmpty()
                        || value.textAt("kind").toLowerCase(Locale.ROOT).matches(".*topics?"))
                && (value.at("metadata").isPresent() || value.at("spec").isPresent());
    }

    /**
     * Reads a container's entrypoint, command and args as one command if they are lists of words, and searches the mapping's other entries.
     */
    private void collectTopicsInMapping(Declared mapping) {
        List<Declared> command = COMMAND.stream()
                .flatMap(key -> mapping.at(key).stream())
                .filter(part -> part.items().isPresent())
                .toList();
        List<Declared> words = command.stream()
                .flatMap(part -> part.items().orElseThrow().stream())
                .toList();
        boolean isCommand =
                !words.isEmpty() && words.stream().allMatch(word -> word.text().isPresent());
        if (isCommand) {
            words.forEach(this::reportEmbeddedTopics);
            scripts.readArguments(words.stream()
                    .map(word -> new ShellText.Word(word.text().orElseThrow(), mentions.before(line(word))))
                    .toList());
        }
        boolean isList = mapping.textAt("kind").equals("KafkaTopicList");
        for (Declared.Member member : mapping.members().orElse(List.of())) {
            String key = member.key().text().orElse("");
            reportEmbeddedTopics(member.key());
            // kubectl keeps a copy of the resource in an annotation.
            boolean isSkipped = key.equals("annotations")
                    || (isCommand
                            && COMMAND.contains(key)
                            && member.value().items().isPresent());
            if (!isSkipped) {
                collectTopics(member.value(), isList && key.equals("items") ? mapping.textAt("apiVersion") : "");
            }
        }
    }

    /** Records a problem if a string declares topics in a way that is not read: as an embedded KafkaTopic, or in KAFKA_CREATE_TOPICS. */
    private void reportEmbeddedTopics(Declared value) {
        String found = value.text().orElse("");
        if (EMBEDDED.matcher(found).find() && found.contains("kafka.strimzi.io/")) {
            values.addProblem(value, "this string contains a KafkaTopic; move it to its own YAML document");
        } else if (found.startsWith("KAFKA_CREATE_TOPICS")) {
            values.addProblem(value, "the topics of KAFKA_CREATE_TOPICS are not read; " + OtherTools.EXPORT);
        }
    }

    private static int line(Declared value) {
        return ((YamlValue) value).node().line();
    }
}
