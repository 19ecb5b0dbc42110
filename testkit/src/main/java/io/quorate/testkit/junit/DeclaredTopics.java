// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.junit;

import io.quorate.testkit.cluster.TestCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/** The topics of a {@link KafkaTest}. The names are sorted, so that their order does not affect Spring's context cache. */
record DeclaredTopics(List<String> names, int partitions) {
    static final int DEFAULT_PARTITIONS = 2;

    private static final int MAX_NAME_LENGTH = 249;
    private static final Set<String> INTERNAL =
            Set.of("__consumer_offsets", "__transaction_state", "__share_group_state", "__cluster_metadata");

    DeclaredTopics {
        names = names.stream().distinct().sorted().toList();
    }

    static DeclaredTopics of(KafkaTest annotation) {
        return new DeclaredTopics(Stream.of(annotation.topics()).toList(), annotation.partitions());
    }

    DeclaredTopics resolved(UnaryOperator<String> placeholders) {
        return new DeclaredTopics(names.stream().map(placeholders).toList(), partitions);
    }

    /** Reports all problems at once. Call it before a cluster is started. */
    void validate() {
        List<String> problems = new ArrayList<>();
        if (partitions < 1) {
            problems.add("partitions must be at least 1, found " + partitions);
        } else if (names.isEmpty() && partitions != DEFAULT_PARTITIONS) {
            problems.add("partitions applies only to the topics listed in topics, which is empty (for auto-created"
                    + " topics, use properties = \"num.partitions=" + partitions + "\")");
        }
        Map<String, String> byMetricName = new HashMap<>();
        for (String name : names) {
            String quoted = '"' + name + '"';
            String other = byMetricName.put(name.replace('.', '_'), quoted);
            if (name.contains("${")) {
                problems.add(quoted + " has an unresolved placeholder (placeholders need a Spring test that sets the"
                        + " property)");
            } else if (name.contains(",")) {
                problems.add(quoted + " contains a comma (list several topics as {\"a\", \"b\"})");
            } else if (!name.matches("[a-zA-Z0-9._-]{1," + MAX_NAME_LENGTH + "}") || name.matches("\\.\\.?")) {
                problems.add(quoted + " is not a valid topic name (use 1 to " + MAX_NAME_LENGTH
                        + " ASCII letters, digits, '.', '_' and '-', other than \".\" and \"..\")");
            } else if (INTERNAL.contains(name)) {
                problems.add(quoted + " is an internal topic, which Kafka creates itself");
            } else if (other != null) {
                problems.add(quoted + " collides with " + other + " (Kafka does not distinguish '.' from '_')");
            }
        }
        if (!problems.isEmpty()) {
            throw new ExtensionConfigurationException(
                    "Invalid topics in @KafkaTest: " + String.join("; ", problems) + ".");
        }
    }

    void create(TestCluster cluster, int replicas) {
        if (!names.isEmpty()) {
            new TopicCreation(
                            cluster,
                            names.stream()
                                    .map(name -> new NewTopic(name, partitions, (short) replicas))
                                    .toList())
                    .createOnAllBrokers();
        }
    }
}
