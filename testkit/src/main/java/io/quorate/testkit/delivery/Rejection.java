// SPDX-License-Identifier: Apache-2.0
package io.quorate.testkit.delivery;

import io.quorate.testkit.cluster.NodeState;
import io.quorate.testkit.cluster.TestCluster;
import io.quorate.testkit.delivery.Footprint.Partition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Makes the brokers reject the records of some topics by changing the topics' configs, and detects the rejections in the brokers' metrics.
 * {@link OutageFaults} uses it to fail sends. {@link BrokerFaults} uses its counts and its config change for min ISR.
 */
final class Rejection {
    /** A record that is older than a millisecond gets INVALID_TIMESTAMP. Before Kafka 3.6, there is only the last config. */
    private static final Map<String, String> BY_AGE = Map.of(
            "message.timestamp.type", "CreateTime",
            "message.timestamp.before.max.ms", "0",
            "message.timestamp.after.max.ms", "0",
            "message.timestamp.difference.max.ms", "0");

    /**
     * For topics with a transactional producer: 78 bytes is the size of a transaction marker. The timestamp limits apply to markers too,
     * and a coordinator never repeats a rejected marker, so its transaction would hang. Other topics are not limited by size, because a
     * producer first splits a batch and sends it again.
     */
    private static final Map<String, String> BY_SIZE = Map.of("max.message.bytes", "78");

    /** How long the brokers may take to apply a config. */
    private static final Duration APPLIED = Duration.ofMillis(500);

    private final CheckRun run;
    private final TestCluster cluster;
    private final Set<String> sizeLimitedTopics;
    private final Map<String, Double> initialCountByTopic = new TreeMap<>();
    private List<Partition> ends = List.of();

    /** Starts to count what the brokers reject, for whatever reason. */
    Rejection(CheckRun run, TestCluster cluster, Collection<String> topics, Set<String> sizeLimitedTopics) {
        this.run = run;
        this.cluster = cluster;
        this.sizeLimitedTopics = sizeLimitedTopics;
        topics.forEach(topic -> initialCountByTopic.put(topic, readRejectionMeter(topic)));
    }

    /** Prepares to reject the records of some topics: by size if a transactional producer writes the topic, and otherwise by age. */
    static Rejection of(CheckRun run, TestCluster cluster, Collection<String> topics) throws InterruptedException {
        List<Partition> written = run.writtenSinceStart();
        Set<String> withMarkers = new HashSet<>();
        for (String topic : run.footprint().usesTransactions(written) ? topics : List.<String>of()) {
            List<Partition> partitions = written.stream()
                    .filter(one -> one.name().topic().equals(topic))
                    .toList();
            if (run.footprint().hasProducer(partitions, Rejection::isTransactional)) {
                withMarkers.add(topic);
            }
        }
        return new Rejection(run, cluster, topics, withMarkers);
    }

    private static boolean isTransactional(ProducerState producer) {
        return producer.coordinatorEpoch().isPresent()
                || producer.currentTransactionStartOffset().isPresent();
    }

    /** Runs a step while records get an error that producers do not retry. */
    void rejectDuring(CheckRun.Step step) throws InterruptedException {
        Map<String, Map<String, String>> configs = new HashMap<>();
        initialCountByTopic
                .keySet()
                .forEach(topic -> configs.put(topic, sizeLimitedTopics.contains(topic) ? BY_SIZE : BY_AGE));
        withConfigs(cluster.admin(), configs, () -> {
            run.sleep(APPLIED);
            ends = run.footprint().sample();
            step.run();
            // The timestamp limits admit very young records, so note each topic that has grown despite them.
            for (String topic : topicsAppendedTo()) {
                if (configs.containsKey(topic) && !sizeLimitedTopics.contains(topic)) {
                    run.subjectsUsing(topic)
                            .forEach(subject -> subject.evidence()
                                    .limits
                                    .add("a complete outage of " + topic
                                            + " (records younger than 1 ms got through; raise linger.ms)"));
                }
            }
        });
    }

    /** The topics for which a broker has counted a rejection. */
    List<String> topicsWithRejections() {
        return initialCountByTopic.keySet().stream()
                .filter(topic -> readRejectionMeter(topic) > initialCountByTopic.getOrDefault(topic, 0.0))
                .toList();
    }

    /**
     * The topics with a rejection that made a send fail. A rejection by size is not enough, because older producers split a batch without
     * end. It also takes a transaction marker, or an application that has {@code reacted} to the failure.
     */
    List<String> topicsWithFailedSends(Predicate<Subject> reacted) throws InterruptedException {
        // A producer that has given up has written its marker at once, and its transaction is still listed as aborted.
        // Without such a transaction, look for topics that have grown: only markers fit the size limit.
        boolean aborted =
                sizeLimitedTopics.isEmpty() || run.footprint().hasTransaction(TransactionState.COMPLETE_ABORT::equals);
        Set<String> topicsWithMarker = aborted ? sizeLimitedTopics : topicsAppendedTo();
        return topicsWithRejections().stream()
                .filter(topic -> !sizeLimitedTopics.contains(topic)
                        || topicsWithMarker.contains(topic)
                        || run.subjectsUsing(topic).stream().anyMatch(reacted))
                .toList();
    }

    private Set<String> topicsAppendedTo() throws InterruptedException {
        return Footprint.topics(run.footprint().writtenSince(ends));
    }

    private double readRejectionMeter(String topic) {
        String meter = sizeLimitedTopics.contains(topic) ? "BytesRejectedPerSec" : "FailedProduceRequestsPerSec";
        String name = "kafka.server:type=BrokerTopicMetrics,name=" + meter + ",topic=" + topic;
        return cluster.nodes().stream()
                .filter(node -> node.state() == NodeState.RUNNING)
                .mapToDouble(node -> node.metric(name, "Count").orElse(0))
                .sum();
    }

    /** Sets those of the configs that the brokers know, runs a step, and restores them, also on failure. */
    static void withConfigs(Admin admin, Map<String, Map<String, String>> byTopic, CheckRun.Step step)
            throws InterruptedException {
        var resources = byTopic.keySet().stream().map(Footprint::resource).toList();
        Map<ConfigResource, Config> configs =
                Footprint.get("topic configs", admin.describeConfigs(resources).all());
        Map<ConfigResource, Collection<AlterConfigOp>> change = new HashMap<>();
        Map<ConfigResource, Collection<AlterConfigOp>> restore = new HashMap<>();
        configs.forEach((topic, config) -> Objects.requireNonNull(byTopic.get(topic.name()))
                .forEach((name, value) -> {
                    ConfigEntry old = config.get(name);
                    if (old != null) {
                        // An inherited value is restored by deleting the override, so that the topic inherits it again.
                        boolean own = old.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
                        change.computeIfAbsent(topic, key -> new ArrayList<>())
                                .add(new AlterConfigOp(new ConfigEntry(name, value), OpType.SET));
                        restore.computeIfAbsent(topic, key -> new ArrayList<>())
                                .add(new AlterConfigOp(old, own ? OpType.SET : OpType.DELETE));
                    }
                }));
        try {
            Footprint.get(
                    "change of topic configs",
                    admin.incrementalAlterConfigs(change).all());
            step.run();
        } finally {
            Footprint.get(
                    "reset of topic configs",
                    admin.incrementalAlterConfigs(restore).all());
        }
    }
}
