// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

import io.quorate.internal.text.Lines;
import io.quorate.problem.Problem;
import io.quorate.topic.Ownership;
import io.quorate.topic.TopicPolicies;
import io.quorate.topic.yaml.TopicPolicyFile;
import io.quorate.topic.yaml.TopicPolicyFileException;
import io.quorate.topic.yaml.TopicPolicySettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.io.Resource;

/** Reads the topics and rules under {@code quorate}, or in {@code quorate.topics-file}, into policies for {@link ClusterTopics}. */
final class DeclaredTopics {
    /** Stands for the primary or only {@code KafkaAdmin}, to whose cluster the rules and the cluster id apply. */
    static final String PRIMARY = "";

    private final QuorateProperties properties;
    private final Environment environment;
    private final TopicEntries entries;
    private final Set<String> beanTopics;

    DeclaredTopics(QuorateProperties properties, ConfigurableEnvironment environment, Set<String> beanTopics) {
        this.properties = properties;
        this.environment = environment;
        this.beanTopics = beanTopics;
        this.entries = new TopicEntries(properties.topics(), environment, beanTopics);
    }

    TopicEntries entries() {
        return entries;
    }

    /** The values of {@code kafka-admin}. */
    Set<String> adminNames() {
        return entries.entries().values().stream()
                .map(DeclaredTopics::adminOf)
                .filter(name -> !name.equals(PRIMARY))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String adminOf(Map<String, Object> entry) {
        return String.valueOf(entry.getOrDefault(TopicSettings.KAFKA_ADMIN, PRIMARY));
    }

    /** What is declared for the cluster of one {@code KafkaAdmin}, which may have several names. */
    TopicPolicies of(Set<String> adminNames) {
        Map<String, Object> settings = settings(adminNames);
        Resource file = adminNames.contains(PRIMARY) ? properties.topicsFile() : null;
        if (file != null && !settings.isEmpty()) {
            throw new StartRefusedException(
                    "Topics are declared twice: in " + file.getDescription()
                            + " (quorate.topics-file), and under quorate."
                            + String.join(", quorate.", settings.keySet()) + ".",
                    "Keep only one of them. Both use the same keys, so you can move the entries across.");
        }
        try {
            TopicPolicies policies = file == null
                    ? read(settings)
                    : TopicPolicyFile.parse(file.getContentAsString(StandardCharsets.UTF_8), file.getDescription());
            return adminNames.contains(PRIMARY) ? withClusterId(policies) : policies;
        } catch (TopicPolicyFileException e) {
            throw new StartRefusedException(
                    "Invalid topic configuration:\n\n"
                            + Lines.join(
                                    e.problems().stream().map(Problem::message).toList()),
                    "Correct the configuration. Keys and value formats are in docs/topics.md.",
                    e);
        } catch (IOException e) {
            throw new StartRefusedException(
                    "Could not read quorate.topics-file: " + e,
                    "Correct the path. It may start with 'classpath:' or 'file:'.",
                    e);
        }
    }

    /** Declared topics count as owned, so that owning a prefix does not exempt them from the rules. */
    private TopicPolicies read(Map<String, Object> settings) {
        PropertyPlaces places = new PropertyPlaces(environment);
        Object owns = settings.remove("owns");
        TopicPolicies declared = TopicPolicySettings.read(settings, places);
        if (owns == null) {
            return declared;
        }
        Set<String> names = declared.topics();
        names.addAll(beanTopics);
        names.addAll(
                TopicPolicySettings.read(Map.of("owns", owns), places).owned().names());
        TopicPolicies.Builder owning = TopicPolicies.builder().rules(declared.rules());
        declared.policies().forEach(owning::topic);
        return owning.owned(new Ownership(names)).build();
    }

    private TopicPolicies withClusterId(TopicPolicies policies) {
        String id = properties.clusterId();
        if (id == null) {
            return policies;
        }
        if (id.isBlank() || !policies.clusterId().orElse(id).equals(id)) {
            throw new StartRefusedException(
                    "quorate.cluster-id is '" + id + "'"
                            + policies.clusterId()
                                    .map(other -> ", but the topics file says " + other)
                                    .orElse("") + ".",
                    "Set it to the id of the cluster, or remove it.");
        }
        return TopicPolicies.merge(
                List.of(policies, TopicPolicies.builder().clusterId(id).build()));
    }

    private Map<String, Object> settings(Set<String> adminNames) {
        Map<String, Object> settings = new LinkedHashMap<>();
        if (properties.rules() != null && adminNames.contains(PRIMARY)) {
            settings.put("rules", properties.rules().words());
        }
        if (!properties.owns().isEmpty() && adminNames.contains(PRIMARY)) {
            settings.put("owns", properties.owns());
        }
        Map<String, Object> topics = new LinkedHashMap<>();
        entries.entries().forEach((key, entry) -> {
            if (adminNames.contains(adminOf(entry))) {
                Map<String, Object> words = new LinkedHashMap<>(entry);
                words.remove(TopicSettings.KAFKA_ADMIN);
                topics.put(key, words);
            }
        });
        if (!topics.isEmpty()) {
            settings.put("topics", topics);
        }
        return settings;
    }

    static boolean isEmpty(TopicPolicies policies) {
        // Rules for the whole cluster concern every topic name, so the empty name detects them.
        return policies.policies().isEmpty()
                && policies.clusterId().isEmpty()
                && policies.owned().names().isEmpty()
                && !policies.concerns("");
    }
}
