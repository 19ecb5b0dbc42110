// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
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
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Finds where ZooKeeper differs from KRaft in topic ids, in partitions, and in the configs that delete records. {@link ZooKeeperSync} calls
 * it before and after a sync. After a rollback ZooKeeper's values apply, so an unnoticed difference could lose a topic or its records.
 *
 * <p>The topics are read from the brokers, and the configs from the controllers. Znodes that cannot be read or compared only cause a
 * warning.
 */
record ZooKeeperComparison(RunContext context, ZooKeeperNodes zooKeeper, MigrationAccess.Details details) {
    /**
     * One difference between ZooKeeper and KRaft.
     *
     * @param text the sentence that describes it to the operator
     * @param repairCommands the commands for the ZooKeeper shell without which Kafka's sync would fail, or delete the topic; empty if the sync
     *     needs no help
     */
    record Difference(String text, List<String> repairCommands) {}

    private static final String TOPICS_PATH = "/brokers/topics/";
    private static final String TOPIC_CONFIGS_PATH = "/config/topics/";
    private static final String CLUSTER_DEFAULTS_PATH = "/config/brokers/<default>";

    /** The state, without a leader, with which the operator creates a missing state znode. The sync then overwrites it. */
    private static final String LEADERLESS_STATE =
            "{\"version\":1,\"controller_epoch\":0,\"leader\":-1,\"leader_epoch\":0,\"isr\":[]}";

    /** Matches a partition's number and the start of its list of replicas in a topic's znode, such as <code>"0":[</code>. */
    private static final Pattern ASSIGNED_PARTITION = Pattern.compile("\"(\\d+)\"\\s*:\\s*\\[");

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
    private static final List<String> CLUSTER_DEFAULT_KEYS =
            List.of("log.cleanup.policy", "log.retention.ms", "log.retention.bytes");

    /** How long a change may be on its way to ZooKeeper or to the brokers. */
    private static final Duration PROPAGATION_TIME = Duration.ofSeconds(10);

    /**
     * Returns the differences in topics and configs that last. If the first read finds some, it reads again for a while, and keeps only
     * those that every read shows. So a cluster that keeps changing is not refused.
     */
    List<Difference> lastingDifferences() {
        return keepLasting(() -> readAndCompare(this::configDifferences));
    }

    /** Returns the lasting differences in the configs of the cluster and of these topics. Does not need the brokers. */
    List<Difference> lastingConfigDifferences(Set<String> topics) {
        Set<String> paths = new TreeSet<>(Set.of(CLUSTER_DEFAULTS_PATH));
        topics.forEach(name -> paths.add(TOPIC_CONFIGS_PATH + name));
        return keepLasting(() -> configDifferences(readZnodes(paths)));
    }

    private List<Difference> keepLasting(Supplier<List<Difference>> compare) {
        List<Difference> lasting = compare.get();
        return lasting.isEmpty()
                ? lasting
                : context.poller()
                        .timeout(PROPAGATION_TIME)
                        .until(
                                "ZooKeeper to match KRaft",
                                () -> {
                                    lasting.retainAll(new HashSet<>(compare.get()));
                                    return lasting;
                                },
                                List::isEmpty)
                        .last();
    }

    /** Compares only the topics, in one read. Does not need the controllers. */
    List<Difference> topicDifferences() {
        return readAndCompare(znodes -> List.of());
    }

    /**
     * Reads the topics and their znodes once. Returns the differences in topics, and those that {@code compareConfigs} finds in the znodes.
     */
    private List<Difference> readAndCompare(Function<Map<String, Optional<String>>, List<Difference>> compareConfigs) {
        Map<String, Topic> topics = new TreeMap<>(new RequiredReads(context)
                .read("the topics", () -> context.gateway().observeReplicas().topics()));
        Set<String> paths = new TreeSet<>(Set.of(CLUSTER_DEFAULTS_PATH));
        topics.keySet().forEach(name -> paths.addAll(List.of(TOPICS_PATH + name, TOPIC_CONFIGS_PATH + name)));
        Map<String, Optional<String>> znodes = readZnodes(paths);
        Set<TopicPartition> allPartitions = topics.values().stream()
                .flatMap(topic -> knownPartitions(topic, znodes))
                .collect(Collectors.toSet());
        Set<TopicPartition> partitionsWithState =
                zooKeeper.readPartitionStates(allPartitions).keySet();
        List<Difference> found = new ArrayList<>();
        // If the states exist but cannot be read, skip the topics: every one would look missing.
        if (!partitionsWithState.isEmpty() || PartitionEpochs.areAllStateZnodesAbsent(zooKeeper, allPartitions)) {
            topics.values()
                    .forEach(topic ->
                            compareTopic(topic, znodes, partitionsWithState).ifPresent(found::add));
        }
        found.addAll(compareConfigs.apply(znodes));
        return found;
    }

    private Map<String, Optional<String>> readZnodes(Set<String> paths) {
        Map<String, Optional<String>> znodes = zooKeeper.readAll(Set.copyOf(paths));
        Set<String> unread = new TreeSet<>(paths);
        unread.removeAll(znodes.keySet());
        warnOfUncomparedZnodes(
                unread,
                Problem.Kind.UNSUPPORTED,
                "ZooKeeper's ACLs hide them, or this ZooKeeperNodes does not implement readAll");
        return znodes;
    }

    /**
     * The partitions that the brokers or the topic's znode know. The brokers' count is not enough: in migration mode they miss the changes
     * that ZooKeeper misses, whereas a sync that fails on added partitions leaves them in the topic's znode.
     */
    private static Stream<TopicPartition> knownPartitions(Topic topic, Map<String, Optional<String>> znodes) {
        int countInZnode = countAssignedPartitions(znodes.getOrDefault(TOPICS_PATH + topic.name(), Optional.empty())
                .orElse(""));
        return IntStream.range(0, Math.max(topic.partitionCount(), countInZnode))
                .mapToObj(index -> new TopicPartition(topic.name(), index));
    }

    private static int countAssignedPartitions(String json) {
        return (int) ASSIGNED_PARTITION
                .matcher(json)
                .results()
                .map(match -> match.group(1))
                .distinct()
                .count();
    }

    /** Compares one topic with its znodes. {@code partitionsWithState} are the partitions that have a state znode. */
    private static Optional<Difference> compareTopic(
            Topic topic, Map<String, Optional<String>> znodes, Set<TopicPartition> partitionsWithState) {
        String path = TOPICS_PATH + topic.name();
        Optional<String> json = znodes.getOrDefault(path, Optional.empty());
        List<Integer> partitionsWithoutState = knownPartitions(topic, znodes)
                .filter(partition -> !partitionsWithState.contains(partition))
                .map(TopicPartition::partition)
                .toList();
        boolean hasNoState = knownPartitions(topic, znodes).noneMatch(partitionsWithState::contains);
        Optional<String> otherId = json.flatMap(text -> jsonStringField(text, "topic_id"))
                .filter(id -> !topic.id().equals(Uuid.ZERO_UUID)
                        && !id.equals(topic.id().toString()));
        List<String> repairCommands = new ArrayList<>();
        String text;
        if (hasNoState || otherId.isPresent()) {
            // ZooKeeper lacks the topic, or has another one with the same name.
            text = otherId.map(id -> "has id " + topic.id() + ", but " + id + " in ZooKeeper")
                    .orElse("is missing in ZooKeeper");
            // The sync creates a topic only if neither of its znodes exists, so any that remain must be deleted. A
            // znode that could not be read is taken to exist if the topic's znode does.
            Stream.of(path, TOPIC_CONFIGS_PATH + topic.name())
                    .filter(znode -> znodes.getOrDefault(znode, json).isPresent())
                    .forEach(znode -> repairCommands.add("deleteall " + znode));
        } else if (!partitionsWithoutState.isEmpty()) {
            text = "lacks " + Text.named("partition", partitionsWithoutState) + " in ZooKeeper";
            // The sync overwrites the state znode of an added partition, but does not create it.
            for (int index : partitionsWithoutState) {
                repairCommands.add("create " + path + "/partitions/" + index);
                repairCommands.add("create " + path + "/partitions/" + index + "/state " + LEADERLESS_STATE);
            }
        } else if (json.isPresent() && countAssignedPartitions(json.get()) < topic.partitionCount()) {
            // Every state znode exists, and only the topic's own znode is out of date. That needs no commands.
            text = "has " + topic.partitionCount() + " partitions, but " + countAssignedPartitions(json.get())
                    + " in ZooKeeper";
        } else {
            return Optional.empty();
        }
        return Optional.of(new Difference("Topic " + topic.name() + " " + text + ".", repairCommands));
    }

    /** Compares the retention and cleanup configs in the znodes of topics and of the cluster's defaults with the controllers' values. */
    private List<Difference> configDifferences(Map<String, Optional<String>> znodes) {
        Map<ConfigResource, String> paths = znodes.keySet().stream()
                .filter(path -> !path.startsWith(TOPICS_PATH))
                .collect(Collectors.toMap(
                        path -> path.equals(CLUSTER_DEFAULTS_PATH)
                                ? new ConfigResource(ConfigResource.Type.BROKER, "")
                                : ConfigCalls.topicResource(path.substring(TOPIC_CONFIGS_PATH.length())),
                        path -> path));
        var inKraft = details.dynamicConfigs(Set.copyOf(paths.keySet()));
        List<Difference> found = new ArrayList<>();
        inKraft.orElse(Map.of()).forEach((resource, values) -> {
            String json = znodes.getOrDefault(paths.remove(resource), Optional.empty())
                    .orElse("");
            for (String key : resource.isDefault() ? CLUSTER_DEFAULT_KEYS : TOPIC_KEYS) {
                String kraftValue = values.getOrDefault(key, "not set");
                String zooKeeperValue = jsonStringField(json, key).orElse("not set");
                if (!normalizeValue(kraftValue).equalsIgnoreCase(normalizeValue(zooKeeperValue))) {
                    found.add(new Difference(
                            "Config " + key + " of "
                                    + (resource.isDefault() ? "the cluster" : "topic " + resource.name()) + " is "
                                    + kraftValue + ", but " + zooKeeperValue + " in ZooKeeper.",
                            List.of()));
                }
            }
        });
        // The loop above has removed every resource that the controllers described, so the rest was not compared.
        inKraft.gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.VANISHED)
                .findFirst()
                .ifPresent(gap -> warnOfUncomparedZnodes(
                        new TreeSet<>(paths.values()),
                        gap.kind(),
                        "the controllers did not describe them: " + Text.withoutPeriod(gap.cause())));
        return found;
    }

    private static Optional<String> jsonStringField(String json, String name) {
        return Pattern.compile("\"" + Pattern.quote(name) + "\"\\s*:\\s*\"([^\"]*)\"")
                .matcher(json)
                .results()
                .map(match -> match.group(1))
                .findFirst();
    }

    /**
     * Makes a config value comparable. ZooKeeper has the value as it was typed, whereas Kafka describes it without white space, a plus sign
     * or leading zeros.
     */
    private static String normalizeValue(String value) {
        return value.replaceAll("\\s|\\\\[nrt]|\\+", "").replaceFirst("^(-?)0+", "$1");
    }

    private void warnOfUncomparedZnodes(Set<String> paths, Problem.Kind kind, String reason) {
        if (!paths.isEmpty()) {
            context.tracker()
                    .warnOfUnverified(
                            kind,
                            ZooKeeperSync.ZOOKEEPER_COPY,
                            "These znodes were not compared with KRaft: " + Text.list(paths) + ". Cause: " + reason
                                    + ".");
        }
    }
}
