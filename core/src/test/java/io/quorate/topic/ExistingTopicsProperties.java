// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import static io.quorate.cluster.Clusters.healthy;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.backup.ClusterBackup;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Clusters;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.topic.yaml.TopicPolicyFile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Whatever a cluster has: its topics as a file, read again and applied at once, change nothing. */
class ExistingTopicsProperties {
    record Made(int partitions, int replicas, Map<String, String> configs) {}

    @Provide
    Arbitrary<Map<String, Made>> topics() {
        Arbitrary<Map<String, String>> configs = Arbitraries.maps(
                        Arbitraries.of(
                                "min.insync.replicas",
                                "retention.ms",
                                "retention.bytes",
                                "cleanup.policy",
                                "compression.type",
                                "segment.bytes",
                                "message.timestamp.type",
                                "leader.replication.throttled.replicas"),
                        Arbitraries.integers().between(0, 2))
                .map(ExistingTopicsProperties::configs);
        return Arbitraries.maps(
                        Arbitraries.of("orders", "orders.v1", "payments", "a", "1234", "true", "null", "x-y"),
                        Combinators.combine(
                                        Arbitraries.integers().between(1, 4),
                                        Arbitraries.integers().between(1, 3),
                                        configs)
                                .as(Made::new))
                .ofMaxSize(5);
    }

    private static Map<String, String> configs(Map<String, Integer> chosen) {
        Map<String, List<String>> values = Map.of(
                "min.insync.replicas", List.of("1", "2", "3"),
                "retention.ms", List.of("-1", "604800000", "1"),
                "retention.bytes", List.of("-1", "0", "1073741824"),
                "cleanup.policy", List.of("delete", "compact", "compact,delete"),
                "compression.type", List.of("producer", "zstd", "uncompressed"),
                "segment.bytes", List.of("1048576", "1073741824", "14"),
                "message.timestamp.type", List.of("CreateTime", "LogAppendTime", "CreateTime"),
                "leader.replication.throttled.replicas", List.of("0:1", "*", ""));
        Map<String, String> configs = new TreeMap<>();
        chosen.forEach((key, which) ->
                configs.put(key, values.getOrDefault(key, List.of()).get(which)));
        return configs;
    }

    @Property(tries = 300)
    void applyingThemToTheSameClusterChangesNothing(@ForAll("topics") Map<String, Made> topics) {
        ClusterState state = state(topics);

        ExistingTopics existing = ExistingTopics.of(state);
        TopicPolicies read = TopicPolicyFile.parse(TopicPolicyFile.format(existing.policies()), "topics.yaml");

        assertThat(read.topics()).isEqualTo(topics.keySet());
        TopicReport report = read.validate(state);
        assertThat(report.isAsDeclared()).as(report.describe()).isTrue();
        assertThat(report.plan(Mode.REASSIGN, Set.of()).steps()).isEmpty();
        assertThat(TopicPolicyFile.format(read)).isEqualTo(TopicPolicyFile.format(existing.policies()));
    }

    @Property(tries = 300)
    void neitherDoesAFileThatWasWrittenFromABackup(@ForAll("topics") Map<String, Made> topics) {
        ClusterState state = state(topics);
        ClusterBackup backup = ClusterBackup.of(state, Observed.present(Map.of()));

        TopicPolicies read = TopicPolicyFile.parse(
                TopicPolicyFile.format(ExistingTopics.of(backup, Map.of()).policies()), "topics.yaml");

        assertThat(read.topics()).isEqualTo(topics.keySet());
        TopicReport report = read.validate(state);
        assertThat(report.isAsDeclared()).as(report.describe()).isTrue();
        assertThat(report.plan(Mode.REASSIGN, Set.of()).steps()).isEmpty();
    }

    private static ClusterState state(Map<String, Made> topics) {
        Map<String, ConfigSet> configs = new TreeMap<>();
        topics.forEach((name, made) -> {
            Map<String, ConfigValue> values = new TreeMap<>();
            values.put("min.insync.replicas", new ConfigValue("1", ConfigValue.Source.DEFAULT));
            values.put("unclean.leader.election.enable", new ConfigValue("false", ConfigValue.Source.DEFAULT));
            made.configs()
                    .forEach((key, value) -> values.put(key, new ConfigValue(value, ConfigValue.Source.DYNAMIC_TOPIC)));
            configs.put(name, new ConfigSet(values));
        });
        Topic[] seen = topics.entrySet().stream()
                .map(topic -> topic(topic.getKey(), topic.getValue()))
                .toArray(Topic[]::new);
        return healthy(3, 1, seen).toBuilder()
                .topicConfigs(Observed.present(configs))
                .build();
    }

    private static Topic topic(String name, Made made) {
        List<Integer> replicas = List.of(1, 2, 3).subList(0, made.replicas());
        return Clusters.topic(
                name,
                IntStream.range(0, made.partitions())
                        .mapToObj(index -> Clusters.partition(index, replicas, replicas))
                        .toArray(Partition[]::new));
    }
}
