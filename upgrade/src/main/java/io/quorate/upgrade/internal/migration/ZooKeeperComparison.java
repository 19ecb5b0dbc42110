// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.lifecycle.ZooKeeperNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Compares the topic ids, the partitions and the configs that delete records in ZooKeeper with KRaft's. Warns of what it cannot read. */
record ZooKeeperComparison(RunContext context, ZooKeeperNodes zooKeeper, MigrationAccess.Details controllers) {
    /** {@code repair} has the commands for the ZooKeeper shell without which Kafka's sync would fail, or delete the topic. */
    record Difference(String text, List<String> repair) {}

    private static final String TOPICS = "/brokers/topics/";
    private static final String CONFIGS = "/config/topics/";
    private static final String DEFAULTS = "/config/brokers/<default>";
    private static final String NO_LEADER =
            "{\"version\":1,\"controller_epoch\":0,\"leader\":-1,\"leader_epoch\":0,\"isr\":[]}";
    private static final Pattern ASSIGNED = Pattern.compile("\"(\\d+)\"\\s*:\\s*\\[");
    private static final List<String> TOPIC_KEYS = List.of(
            "cleanup.policy",
            "retention.ms",
            "retention.bytes",
            "local.retention.ms",
            "local.retention.bytes",
            "delete.retention.ms",
            "min.compaction.lag.ms",
            "max.compaction.lag.ms",
            "remote.storage.enable");
    private static final List<String> DEFAULT_KEYS =
            List.of("log.cleanup.policy", "log.retention.ms", "log.retention.bytes");

    /** How long a change may be on its way to ZooKeeper or to the brokers. */
    private static final Duration IN_FLIGHT = Duration.ofSeconds(10);

    /** Only what every read shows, so that a cluster that keeps changing is not refused. */
    List<Difference> differences() {
        List<Difference> lasting = read(this::configDifferences);
        return lasting.isEmpty()
                ? lasting
                : context.poller()
                        .timeout(IN_FLIGHT)
                        .until(
                                "ZooKeeper to match KRaft",
                                () -> {
                                    lasting.retainAll(new HashSet<>(read(this::configDifferences)));
                                    return lasting;
                                },
                                List::isEmpty)
                        .last();
    }

    /** Does not need the controllers. */
    List<Difference> topicDifferences() {
        return read(znodes -> List.of());
    }

    private List<Difference> read(Function<Map<String, Optional<String>>, List<Difference>> configs) {
        Map<String, Topic> topics = new TreeMap<>(new RequiredReads(context)
                .read("the topics", () -> context.gateway().observeReplicas().topics()));
        Set<String> paths = new TreeSet<>(Set.of(DEFAULTS));
        topics.keySet().forEach(name -> paths.addAll(List.of(TOPICS + name, CONFIGS + name)));
        Map<String, Optional<String>> znodes = zooKeeper.readAll(Set.copyOf(paths));
        paths.removeAll(znodes.keySet());
        warnOf(paths, "ZooKeeper's ACLs hide them, or this ZooKeeperNodes does not implement readAll");
        Set<TopicPartition> all = topics.values().stream()
                .flatMap(topic -> partitions(topic, znodes))
                .collect(Collectors.toSet());
        Set<TopicPartition> states = zooKeeper.readPartitionStates(all).keySet();
        List<Difference> found = new ArrayList<>();
        if (!states.isEmpty() || PartitionEpochs.areMissing(zooKeeper, all)) {
            topics.values().forEach(topic -> compare(topic, znodes, states).ifPresent(found::add));
        }
        found.addAll(configs.apply(znodes));
        return found;
    }

    /** Brokers in migration mode miss what ZooKeeper misses. A sync that fails on added partitions shows them in the topic's znode. */
    private static Stream<TopicPartition> partitions(Topic topic, Map<String, Optional<String>> znodes) {
        int assigned = assigned(
                znodes.getOrDefault(TOPICS + topic.name(), Optional.empty()).orElse(""));
        return IntStream.range(0, Math.max(topic.partitionCount(), assigned))
                .mapToObj(index -> new TopicPartition(topic.name(), index));
    }

    private static int assigned(String json) {
        return (int) ASSIGNED.matcher(json)
                .results()
                .map(match -> match.group(1))
                .distinct()
                .count();
    }

    private static Optional<Difference> compare(
            Topic topic, Map<String, Optional<String>> znodes, Set<TopicPartition> states) {
        String path = TOPICS + topic.name();
        Optional<String> json = znodes.getOrDefault(path, Optional.empty());
        List<Integer> missing = partitions(topic, znodes)
                .filter(partition -> !states.contains(partition))
                .map(TopicPartition::partition)
                .toList();
        boolean hasNoState = partitions(topic, znodes).noneMatch(states::contains);
        Optional<String> otherId = json.flatMap(text -> field(text, "topic_id"))
                .filter(id -> !topic.id().equals(Uuid.ZERO_UUID)
                        && !id.equals(topic.id().toString()));
        List<String> repair = new ArrayList<>();
        String text;
        if (hasNoState || otherId.isPresent()) {
            text = otherId.map(id -> "has id " + topic.id() + ", but " + id + " in ZooKeeper")
                    .orElse("is missing in ZooKeeper");
            // The sync creates a topic only if neither of its znodes exists.
            Stream.of(path, CONFIGS + topic.name())
                    .filter(znode -> znodes.getOrDefault(znode, json).isPresent())
                    .forEach(znode -> repair.add("deleteall " + znode));
        } else if (!missing.isEmpty()) {
            text = "lacks " + Text.named("partition", missing) + " in ZooKeeper";
            // The sync overwrites the state of an added partition, but does not create it.
            for (int index : missing) {
                repair.add("create " + path + "/partitions/" + index);
                repair.add("create " + path + "/partitions/" + index + "/state " + NO_LEADER);
            }
        } else if (json.isPresent() && assigned(json.get()) < topic.partitionCount()) {
            text = "has " + topic.partitionCount() + " partitions, but " + assigned(json.get()) + " in ZooKeeper";
        } else {
            return Optional.empty();
        }
        return Optional.of(new Difference("Topic " + topic.name() + " " + text + ".", repair));
    }

    private List<Difference> configDifferences(Map<String, Optional<String>> znodes) {
        Map<ConfigResource, String> paths = znodes.keySet().stream()
                .filter(path -> !path.startsWith(TOPICS))
                .collect(Collectors.toMap(
                        path -> path.equals(DEFAULTS)
                                ? new ConfigResource(ConfigResource.Type.BROKER, "")
                                : ConfigCalls.topic(path.substring(CONFIGS.length())),
                        path -> path));
        var inKraft = controllers.dynamicConfigs(Set.copyOf(paths.keySet()));
        List<Difference> found = new ArrayList<>();
        inKraft.orElse(Map.of()).forEach((resource, values) -> {
            String json = znodes.getOrDefault(paths.remove(resource), Optional.empty())
                    .orElse("");
            for (String key : resource.isDefault() ? DEFAULT_KEYS : TOPIC_KEYS) {
                String wanted = values.getOrDefault(key, "not set");
                String stored = field(json, key).orElse("not set");
                if (!parsed(wanted).equalsIgnoreCase(parsed(stored))) {
                    found.add(new Difference(
                            "Config " + key + " of "
                                    + (resource.isDefault() ? "the cluster" : "topic " + resource.name()) + " is "
                                    + wanted + ", but " + stored + " in ZooKeeper.",
                            List.of()));
                }
            }
        });
        inKraft.gaps().stream()
                .filter(gap -> gap.kind() != Gap.Kind.VANISHED)
                .findFirst()
                .ifPresent(gap -> warnOf(
                        new TreeSet<>(paths.values()),
                        "the controllers did not describe them: " + Text.withoutPeriod(gap.cause())));
        return found;
    }

    private static Optional<String> field(String json, String name) {
        return Pattern.compile("\"" + Pattern.quote(name) + "\"\\s*:\\s*\"([^\"]*)\"")
                .matcher(json)
                .results()
                .map(match -> match.group(1))
                .findFirst();
    }

    /** ZooKeeper has a value as it was typed. Kafka describes it without white space, a plus sign or leading zeros. */
    private static String parsed(String value) {
        return value.replaceAll("\\s|\\\\[nrt]|\\+", "").replaceFirst("^(-?)0+", "$1");
    }

    private void warnOf(Set<String> paths, String reason) {
        if (!paths.isEmpty()) {
            context.tracker()
                    .warn("These znodes were not compared with KRaft: " + Text.list(paths) + ". Cause: " + reason
                            + ".");
        }
    }
}
