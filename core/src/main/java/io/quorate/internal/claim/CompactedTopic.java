// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.claim;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.admin.UsableReplicas;
import io.quorate.internal.admin.WriteMode;
import io.quorate.internal.connection.ClientSettings;
import io.quorate.internal.poll.Poller;
import io.quorate.internal.text.Text;
import io.quorate.time.Time;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and configures the compacted topic with one partition that holds claims or a journal. It is called when claims are enabled and
 * when a topic journal is opened. Left to the brokers' defaults, such a topic could lose records or have the clients' timestamps, and a
 * claim could get two holders. The static methods help the clients of such a topic to get past a frozen broker.
 *
 * <p>Failures are {@code KafkaException}s.
 */
public record CompactedTopic(AdminCalls calls, String name, Time time) {
    public static final String COMPACT = "compact";

    private static final String CLEANUP_POLICY = "cleanup.policy";
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    private static final Logger LOGGER = LoggerFactory.getLogger(CompactedTopic.class);
    private static final String UNCLEAN_ELECTION = "unclean.leader.election.enable";

    /**
     * The configs that are set on the topic itself, so that they do not follow the brokers' defaults. The package's safety argument
     * assumes them: acknowledged records survive, expiry is measured by the leader's clock, and compaction spares recent records.
     */
    private static final Map<String, String> PINNED_CONFIGS = Map.of(
            UNCLEAN_ELECTION, "false", "message.timestamp.type", "LogAppendTime", "min.compaction.lag.ms", "600000");

    /**
     * Returns a copy of the settings with these brokers, if there are any, as bootstrap servers. The configured servers may include a
     * frozen broker.
     */
    public static Map<String, Object> withBootstrapServers(Collection<Node> brokers, Map<String, ?> settings) {
        Map<String, Object> copy = new HashMap<>(settings);
        List<String> addresses = brokers.stream()
                .filter(node -> !node.isEmpty())
                .map(node -> (node.host().contains(":") ? "[" + node.host() + "]" : node.host()) + ":" + node.port())
                .toList();
        if (!addresses.isEmpty()) {
            copy.put(ClientSettings.BOOTSTRAP, String.join(",", addresses));
            copy.remove("client.dns.lookup"); // advertised names are not DNS aliases that need resolving
        }
        return copy;
    }

    /**
     * Repeats an attempt after a transient failure, until the time limit. Each attempt should use a new client, and is passed its timeout:
     * 1 s plus half of the time spent so far, but no more than the time left. So a frozen broker costs little, and a slow one eventually
     * gets enough time.
     */
    public static <T> T retryWithGrowingTimeout(Duration limit, Function<Duration, T> attempt) {
        long start = Time.system().nanos();
        Duration spent = Duration.ZERO;
        while (true) {
            try {
                return attempt.apply(Collections.min(List.of(spent.dividedBy(2).plusSeconds(1), limit.minus(spent))));
            } catch (KafkaException e) {
                spent = RETRY_PAUSE.plusNanos(Time.system().nanos() - start);
                if (!AdminErrors.isTransient(e) || spent.plus(RETRY_PAUSE).compareTo(limit) >= 0) {
                    throw e;
                }
                Poller.pause(Time.system(), RETRY_PAUSE, "a broker");
            }
        }
    }

    /** Reads the topic's cleanup policy; empty if the topic does not exist. */
    public Optional<String> readCleanupPolicy() {
        return readConfig().map(config -> config.get(CLEANUP_POLICY).value());
    }

    private Optional<Config> readConfig() {
        Reply<Config> reply = calls.configs().describe(ConfigCalls.topicResource(name));
        return reply.error().map(AdminErrors::classify).equals(Optional.of(AdminErrors.Kind.NOT_FOUND))
                ? Optional.empty()
                : Optional.of(reply.get());
    }

    /**
     * Sets those of {@link #PINNED_CONFIGS} that the topic does not set itself. A value that
     * somebody set on the topic stays. Using the topic needs no ACL to alter configs, so a failure to set them is only logged.
     */
    public void pinMissingConfigs() {
        List<AlterConfigOp> missing = readConfig().stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> PINNED_CONFIGS.containsKey(entry.name())
                        && entry.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .map(entry -> new AlterConfigOp(
                        new ConfigEntry(entry.name(), PINNED_CONFIGS.get(entry.name())), AlterConfigOp.OpType.SET))
                .toList();
        if (!missing.isEmpty()) {
            calls.configs()
                    .alter(Map.of(ConfigCalls.topicResource(name), missing), WriteMode.APPLY)
                    .values()
                    .forEach(e -> LOGGER.warn(
                            "Could not set {} on topic {}, so it follows the brokers' defaults: {}",
                            PINNED_CONFIGS,
                            name,
                            AdminErrors.reason(e)));
        }
    }

    /**
     * Creates the topic unless it exists, and returns its cleanup policy, which the caller must check. Logs a warning if an existing topic
     * allows unclean leader election.
     */
    public String ensureExists() {
        Optional<Config> existingConfig = readConfig();
        if (existingConfig
                .map(config -> config.get(UNCLEAN_ELECTION))
                .map(ConfigEntry::value)
                .equals(Optional.of("true"))) {
            LOGGER.warn(
                    "Topic {} has {}=true, so an outage can lose its records and admit two holders. Set it to false.",
                    name,
                    UNCLEAN_ELECTION);
        }
        return existingConfig.map(config -> config.get(CLEANUP_POLICY).value()).orElseGet(this::createAndAwait);
    }

    /** Creates the topic with up to three replicas, waits until its configs can be read, and returns its cleanup policy. */
    private String createAndAwait() {
        int brokers = calls.cluster().describe().get().nodes().size();
        return UsableReplicas.createWithUpTo(Math.max(1, Math.min(3, brokers)), this::createAndAwait);
    }

    private String createAndAwait(int replicas) {
        return createAndAwait(replicas, Math.max(1, replicas - 1));
    }

    /** Creates the topic unless it exists, waits until its configs can be read, and returns its cleanup policy. */
    public String createAndAwait(int replicas, int minInSyncReplicas) {
        Map<String, String> configs = new HashMap<>(PINNED_CONFIGS);
        configs.put(CLEANUP_POLICY, COMPACT);
        configs.put("min.insync.replicas", String.valueOf(minInSyncReplicas));
        // Small segments and early cleaning remove obsolete records soon, so that a new reader has little to read.
        configs.put("segment.bytes", "16777216");
        configs.put("min.cleanable.dirty.ratio", "0.1");
        NewTopic topic = new NewTopic(name, 1, (short) replicas).configs(configs);
        boolean wasReportedToExist = !createUnlessItExists(topic);
        // Poll, because the broker that is asked may not know the topic yet. With ZooKeeper, a topic that is still
        // being deleted is also reported to exist, so after that answer the creation is repeated while the topic is
        // not found.
        Supplier<Optional<String>> poll = () -> {
            Optional<String> policy = readCleanupPolicy();
            return policy.isEmpty() && wasReportedToExist && createUnlessItExists(topic) ? readCleanupPolicy() : policy;
        };
        return Poller.every(RETRY_PAUSE, time)
                .timeout(calls.callTimeout())
                .until("topic " + name, poll, Optional::isPresent)
                .last()
                .orElseThrow(() -> new KafkaException("topic " + name
                        + (wasReportedToExist ? " exists or is still being deleted" : " was created")
                        + ", but did not become visible within " + Text.duration(calls.callTimeout())));
    }

    /** Sends the creation. Returns false if the controller answers that the topic exists, as when another process has just created it. */
    private boolean createUnlessItExists(NewTopic topic) {
        var failures = AdminCalls.writeAndRecheck(
                List.of(name),
                names -> calls.topics().create(List.of(topic), WriteMode.APPLY),
                names -> _ -> Recheck.appliedIf(readCleanupPolicy().isPresent()));
        boolean exists =
                failures.values().removeIf(error -> AdminErrors.classify(error) == AdminErrors.Kind.ALREADY_DONE);
        AdminErrors.throwFirst(failures);
        return !exists;
    }
}
