// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.internal.acl.LikelyMistakes;
import io.quorate.internal.config.AllowedValues;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.TopicPolicy;
import io.quorate.topic.TopicRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Builds topic and access policies from {@link Declared} documents. Policy files, imported formats and application settings all pass
 * through this class, so they have the same keys and the same error messages. The problems that it finds are thrown together in one
 * {@link TopicPolicyFileException}.
 */
final class PolicyReader {
    static final Set<String> KEYS = Set.of("clusterId", "rules", "defaults", "topics");
    /** The sections of a file. */
    static final Set<String> SECTIONS = Stream.of(KEYS, AccessSections.KEYS, Set.of(Verbatim.KEY))
            .flatMap(Set::stream)
            .collect(Collectors.toUnmodifiableSet());

    static final Set<String> RULE_KEYS = Set.of(
            "minReplicationFactor",
            "minInSyncReplicas",
            "uncleanLeaderElection",
            "racksSpanned",
            "namePattern",
            "partitions");
    /** The keys that identify a topic or apply to only one, and are therefore not allowed in {@code defaults}. */
    static final Set<String> NAME_KEYS = Set.of("name", "matching", "id", "coPartitionedWith");

    static final Set<String> DEFAULT_KEYS = Set.of(
            "partitions",
            "replicationFactor",
            "minInSyncReplicas",
            "retention",
            "retentionBytes",
            "cleanupPolicy",
            "compression",
            "configs",
            "keyed",
            "exact",
            "pinDefaults",
            "owner");

    static final Set<String> TOPIC_KEYS =
            Stream.of(NAME_KEYS, DEFAULT_KEYS).flatMap(Set::stream).collect(Collectors.toUnmodifiableSet());

    private final DeclarationReader values;
    private final TopicPolicies.Builder policies = TopicPolicies.builder();
    private final Map<String, Declared> firstOccurrences = new HashMap<>();
    private final PlacedPolicies placed = new PlacedPolicies();
    private final PolicyFileInventory inventory = new PolicyFileInventory();
    private final AccessSections access;
    private TopicDefaults defaults = TopicDefaults.NONE;

    private PolicyReader(DeclarationReader values, List<? extends Declared> documents, Set<String> sections) {
        this.values = values;
        this.access = new AccessSections(values, inventory);
        documents.forEach(document -> readDocument(document, sections));
    }

    /** Reads what is declared about topics, in one document or several; {@code source} names it in messages. */
    static TopicPolicies read(String source, List<? extends Declared> documents) {
        DeclarationReader values = new DeclarationReader();
        Set<String> keys = Stream.concat(KEYS.stream(), Stream.of("owns")).collect(Collectors.toSet());
        return new PolicyReader(values, documents, keys)
                .build(source, values.verbatim().problems())
                .topics();
    }

    /** Reads everything that a file declares; {@code values} has the problems that were found on the way to its documents. */
    static PolicyFileMerge.ParsedFile readAll(
            String source, String text, List<Declared> documents, DeclarationReader values) {
        PolicyReader reader = new PolicyReader(values, documents, SECTIONS);
        List<String> likelyMistakes = values.verbatim().problems().stream()
                .map(slip -> slip + ". If it is meant as written, list it under '" + Verbatim.KEY + "'")
                .toList();
        // Releases before the section 'verbatim' exported such values without listing them. Those files must still
        // open, so their likely mistakes are accepted.
        if (!likelyMistakes.isEmpty() && values.problems().isEmpty()) {
            PolicyFileMerge.ParsedFile part = reader.build(source, List.of());
            if (PolicyWriter.isEarlierExport(text, part.policy())) {
                return part;
            }
        }
        return reader.build(source, likelyMistakes);
    }

    /** The values of a document that would be refused unless it lists them under {@code verbatim}. */
    static List<String> likelyMistakes(Map<String, Object> document) {
        List<Declared> documents = List.of(new SettingValue(document, List.of(), path -> ""));
        return new PolicyReader(new DeclarationReader(), documents, SECTIONS)
                .values
                .verbatim()
                .values();
    }

    private PolicyFileMerge.ParsedFile build(String source, List<String> likelyMistakes) {
        List<String> problems = values.problems();
        problems.addAll(likelyMistakes);
        if (problems.isEmpty()) {
            placed.reportConflicts(values, access.owned());
        }
        if (!problems.isEmpty()) {
            throw new TopicPolicyFileException(
                    source, problems.stream().distinct().toList(), null);
        }
        try {
            placed.addTo(policies);
            return new PolicyFileMerge.ParsedFile(
                    source, policies.owned(access.owned()).build(), access.build(), inventory);
        } catch (IllegalArgumentException e) {
            throw new TopicPolicyFileException(source, List.of(source + ": " + e.getMessage()), e);
        }
    }

    private void readDocument(Declared root, Set<String> known) {
        Map<String, Declared> sections = values.mapping(root, "the file", known);
        // Defaults apply only to their own document. They are read first, because they may stand after the topics.
        defaults = TopicDefaults.NONE;
        Declared common = sections.get("defaults");
        if (common != null) {
            readDefaults(common);
        }
        sections.forEach((key, value) -> {
            switch (key) {
                case "clusterId" -> {
                    if (value.isBlank()) {
                        values.addProblem(value, "clusterId has no value; write the cluster's id, or remove the key");
                    } else if (acceptOnlyOnce(key, value)) {
                        values.text(value, key).ifPresent(policies::clusterId);
                    }
                }
                case "rules" -> {
                    if (acceptOnlyOnce(key, value)) {
                        readRules(value);
                    }
                }
                case "topics" -> readTopics(value);
                case Verbatim.KEY ->
                    value.items()
                            .orElse(List.of(value))
                            .forEach(item -> values.text(item, key)
                                    .filter(text -> !item.isBlank())
                                    .ifPresent(values.verbatim()::acceptAsWritten));
                case "defaults" -> {
                    // already read above
                }
                default -> access.read(key, value);
            }
        });
    }

    /** Validates the defaults once, and uses them only if they are valid, so that their problems are not repeated for each topic. */
    private void readDefaults(Declared value) {
        Map<String, Declared> words = values.mapping(value, "defaults", DEFAULT_KEYS);
        int before = values.problems().size();
        TopicPolicy.Builder any = TopicPolicy.matching(".*");
        words.forEach((key, word) -> readTopicKey(any, key, word));
        if (values.problems().size() == before) {
            defaults = new TopicDefaults(words);
        }
    }

    private boolean acceptOnlyOnce(String key, Declared value) {
        Declared first = firstOccurrences.putIfAbsent(key, value);
        if (first != null) {
            values.addProblem(value, "'" + key + "' is already declared in " + first.place() + "; keep one");
        }
        return first == null;
    }

    private void readRules(Declared value) {
        Optional<String> name = value.text();
        if (name.isPresent()) {
            if (name.get().equalsIgnoreCase("highly-available")) {
                setRules(TopicRules.highlyAvailable());
            } else {
                values.addProblem(value, "rules must be a mapping, or highly-available, not '" + name.get() + "'");
            }
            return;
        }
        TopicRules.Builder rules = TopicRules.builder();
        values.mapping(value, "rules", RULE_KEYS).forEach((key, rule) -> {
            switch (key) {
                case "minReplicationFactor" ->
                    values.number(rule, key)
                            .ifPresent(number -> values.applyOrReport(rule, number, rules::minReplicationFactor));
                case "minInSyncReplicas" ->
                    values.number(rule, key)
                            .ifPresent(number -> values.applyOrReport(rule, number, rules::minInSyncReplicas));
                case "uncleanLeaderElection" -> {
                    if (!values.readBoolean(rule, key)) {
                        rules.noUncleanLeaderElection();
                    }
                }
                case "racksSpanned" -> ifTrue(rule, key, rules::racksSpanned);
                case "namePattern" ->
                    values.text(rule, key, LikelyMistakes::mistakeInTopicRegex)
                            .ifPresent(text -> values.applyOrReport(rule, text, rules::namePattern));
                default -> readRange(rule, key, rules::partitionsBetween);
            }
        });
        values.applyOrReport(value, rules, built -> setRules(built.build()));
    }

    private void setRules(TopicRules rules) {
        policies.rules(rules);
        placed.rules(rules);
    }

    private void readTopics(Declared value) {
        Optional<List<Declared>> items = value.items();
        if (items.isPresent()) {
            items.get().forEach(topic -> readTopic(topic, Optional.empty()));
        } else if (value.members().isPresent()) {
            values.mapping(value, "topics", Set.of()).forEach((id, topic) -> readTopic(topic, Optional.of(id)));
        } else {
            values.addProblem(value, "topics must be a list (lines that begin with '-'), or a mapping by name");
        }
    }

    /** Reads one topic. If {@code topics} is a mapping, the key is the name, unless the entry has {@code name} or {@code matching}. */
    private void readTopic(Declared value, Optional<String> mappingKey) {
        boolean isNothingButItsName =
                mappingKey.isPresent() && value.text().filter(String::isBlank).isPresent();
        Map<String, Declared> entries = isNothingButItsName ? Map.of() : values.mapping(value, "a topic", TOPIC_KEYS);
        Declared name = entries.get("name");
        Declared pattern = entries.get("matching");
        boolean isNamed = name != null || (pattern == null && mappingKey.isPresent());
        if (isNamed == (pattern != null)) {
            values.addProblem(value, "a topic needs either 'name' or 'matching'");
            return;
        }
        // Holds one builder, or none if the name or the pattern is invalid.
        List<TopicPolicy.Builder> builders = new ArrayList<>();
        if (pattern != null) {
            values.text(pattern, "matching", LikelyMistakes::mistakeInTopicRegex)
                    .ifPresent(text -> values.applyOrReport(pattern, text, t -> builders.add(TopicPolicy.matching(t))));
        } else {
            Declared at = name == null ? value : name;
            (name == null ? mappingKey : values.text(name, "name"))
                    .ifPresent(text -> values.applyOrReport(at, text, t -> {
                        builders.add(TopicPolicy.named(t));
                        inventory.addUniqueDeclaration("topic " + t, at, owned -> owned.owns(t));
                    }));
        }
        for (TopicPolicy.Builder policy : builders) {
            entries.forEach((key, word) -> readTopicKey(policy, key, word));
            if (pattern == null) {
                defaults.missingIn(entries).forEach((key, word) -> readTopicKey(policy, key, word));
            }
            values.applyOrReport(value, policy, built -> placed.add(built.build(), value));
        }
    }

    private void readTopicKey(TopicPolicy.Builder policy, String key, Declared value) {
        switch (key) {
            case "partitions" -> readRange(value, key, policy::partitionsBetween);
            case "replicationFactor" -> readReplicationFactor(policy, value);
            case "coPartitionedWith" -> readCoPartitionedWith(policy, value);
            case "minInSyncReplicas" ->
                values.number(value, key)
                        .ifPresent(number -> values.applyOrReport(value, number, policy::minInSyncReplicas));
            case "retention" -> readRetention(policy, value);
            case "retentionBytes" -> readConfig(policy, "retention.bytes", value);
            case "compression" -> readConfig(policy, "compression.type", value);
            case "cleanupPolicy" -> readConfig(policy, "cleanup.policy", value);
            case "configs" ->
                values.mapping(value, key, Set.of()).forEach((config, text) -> readConfig(policy, config, text));
            case "keyed" -> ifTrue(value, key, policy::keyed);
            case "exact" -> ifTrue(value, key, policy::exact);
            case "pinDefaults" -> ifTrue(value, key, policy::pinDefaults);
            case "id" ->
                values.text(value, key)
                        .ifPresent(text -> values.applyOrReport(value, text, t -> policy.id(Uuid.fromString(t))));
            case "owner" -> values.text(value, key).ifPresent(policy::owner);
            default -> {
                // name and matching were read when the builder was created
            }
        }
    }

    /** -1 is Kafka's own way to ask for the default. */
    private void readReplicationFactor(TopicPolicy.Builder policy, Declared value) {
        if (value.text()
                .map(String::trim)
                .filter(text -> text.equalsIgnoreCase("default") || text.equals("-1"))
                .isPresent()) {
            policy.defaultReplicationFactor();
        } else {
            values.number(value, "replicationFactor")
                    .ifPresent(number -> values.applyOrReport(value, number, policy::replicationFactor));
        }
    }

    private void readCoPartitionedWith(TopicPolicy.Builder policy, Declared value) {
        for (Declared item : value.items().orElse(List.of(value))) {
            values.text(item, "coPartitionedWith").stream()
                    .flatMap(names -> Stream.of(names.split(",", -1)))
                    .forEach(name -> values.applyOrReport(item, name.trim(), policy::coPartitionedWith));
        }
    }

    private void readRetention(TopicPolicy.Builder policy, Declared value) {
        if (values.text(value, "retention")
                .map(String::strip)
                .filter("forever"::equalsIgnoreCase)
                .isPresent()) {
            policy.retainForever();
        } else {
            values.duration(value, "retention").ifPresent(time -> values.applyOrReport(value, time, policy::retention));
        }
    }

    private void readConfig(TopicPolicy.Builder policy, String key, Declared value) {
        if (key.endsWith(".ms") && values.reportIfAmbiguousTime(value, key)) {
            return;
        }
        values.config(value, key)
                .map(text -> AllowedValues.inKafkasCase(key, Units.withoutUnit(key, text)))
                .ifPresent(text -> AllowedValues.findSlip(key, text)
                        .ifPresentOrElse(
                                slip -> values.addProblem(value, slip),
                                () -> values.applyOrReport(value, text, t -> policy.config(key, t))));
    }

    private void ifTrue(Declared value, String key, Runnable setter) {
        if (values.readBoolean(value, key)) {
            setter.run();
        }
    }

    /** Takes the two ends of a range. */
    private interface Range {
        void set(int minimum, int maximum);
    }

    private void readRange(Declared value, String key, Range range) {
        values.text(value, key).ifPresent(text -> {
            String[] ends = text.split("\\.\\.", -1);
            try {
                if (ends.length > 2) {
                    throw new NumberFormatException("more than two ends");
                }
                int minimum = Integer.parseInt(ends[0].trim());
                String last = ends[ends.length - 1].trim();
                int maximum = last.isEmpty() ? Integer.MAX_VALUE : Integer.parseInt(last);
                values.applyOrReport(value, minimum, least -> range.set(least, maximum));
            } catch (NumberFormatException _) {
                values.addProblem(
                        value, key + " must be a number like 12 or a range like 12..24 or 12.., not '" + text + "'");
            }
        });
    }
}
