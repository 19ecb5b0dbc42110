// SPDX-License-Identifier: Apache-2.0
package io.quorate.spring;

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

/** The topics and rules that the properties declare, or the file that they name. */
final class DeclaredTopics {
    /** Stands for the primary or only {@code KafkaAdmin}, to whose cluster the rules and the cluster id apply. */
    static final String PRIMARY = "";

    private final QuorateProperties properties;
    private final Environment environment;
    private final TopicEntries entries;

    DeclaredTopics(QuorateProperties properties, ConfigurableEnvironment environment, Set<String> beanTopics) {
        this.properties = properties;
        this.environment = environment;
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
                    ? TopicPolicySettings.read(settings, new PropertyPlaces(environment))
                    : TopicPolicyFile.parse(file.getContentAsString(StandardCharsets.UTF_8), file.getDescription());
            return adminNames.contains(PRIMARY) ? withClusterId(policies) : policies;
        } catch (TopicPolicyFileException e) {
            throw new StartRefusedException(
                    "Invalid topic configuration:\n\n" + String.join("\n", e.problems()),
                    "Correct the configuration. Keys and value formats are in docs/topics.md.",
                    e);
        } catch (IOException e) {
            throw new StartRefusedException(
                    "Could not read quorate.topics-file: " + e,
                    "Correct the path. It may start with 'classpath:' or 'file:'.",
                    e);
        }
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
        // Rules for the whole cluster concern any name.
        return policies.policies().isEmpty()
                && policies.clusterId().isEmpty()
                && policies.owned().names().isEmpty()
                && !policies.concerns("");
    }
}
