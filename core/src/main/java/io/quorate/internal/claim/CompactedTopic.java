// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.claim;

import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.ClientSettings;
import io.quorate.internal.admin.ConfigCalls;
import io.quorate.internal.admin.Recheck;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.admin.WriteMode;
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

/** A compacted topic with one partition, as journals and claims use it. Failures are {@code KafkaException}s. */
public record CompactedTopic(AdminCalls calls, String name, Time time) {
    public static final String COMPACT = "compact";

    private static final String CLEANUP_POLICY = "cleanup.policy";
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Logger LOGGER = LoggerFactory.getLogger(CompactedTopic.class);
    private static final String UNCLEAN = "unclean.leader.election.enable";

    /** The safety argument of ADR 18 rests on these, so they must not follow the brokers' defaults. */
    private static final Map<String, String> PINNED =
            Map.of(UNCLEAN, "false", "message.timestamp.type", "LogAppendTime", "min.compaction.lag.ms", "600000");

    /** The settings with these brokers, if there are any, as bootstrap servers. The stated ones may include a frozen broker. */
    public static Map<String, Object> via(Collection<Node> brokers, Map<String, ?> settings) {
        Map<String, Object> own = new HashMap<>(settings);
        List<String> addresses = brokers.stream()
                .filter(node -> !node.isEmpty())
                .map(node -> (node.host().contains(":") ? "[" + node.host() + "]" : node.host()) + ":" + node.port())
                .toList();
        if (!addresses.isEmpty()) {
            own.put(ClientSettings.BOOTSTRAP, String.join(",", addresses));
            own.remove("client.dns.lookup"); // advertised names are no aliases
        }
        return own;
    }

    /**
     * Repeats an attempt that times out, with a new client each time. The time that it is given starts at 1 s, so that a frozen broker costs
     * little, and grows with the time spent, so that a slow one is not starved.
     */
    public static <T> T withGrowingPatience(Duration limit, Function<Duration, T> attempt) {
        long start = Time.system().nanos();
        Duration spent = Duration.ZERO;
        while (true) {
            try {
                return attempt.apply(Collections.min(List.of(spent.dividedBy(2).plusSeconds(1), limit.minus(spent))));
            } catch (KafkaException e) {
                spent = PAUSE.plusNanos(Time.system().nanos() - start);
                if (!AdminErrors.isTransient(e) || spent.plus(PAUSE).compareTo(limit) >= 0) {
                    throw e;
                }
                Poller.pause(Time.system(), PAUSE, "a broker");
            }
        }
    }

    /** Empty if the topic does not exist. */
    public Optional<String> cleanupPolicy() {
        return config().map(config -> config.get(CLEANUP_POLICY).value());
    }

    private Optional<Config> config() {
        Reply<Config> reply = calls.configs().describe(ConfigCalls.topic(name));
        return reply.error().map(AdminErrors::classify).equals(Optional.of(AdminErrors.Kind.NOT_FOUND))
                ? Optional.empty()
                : Optional.of(reply.get());
    }

    /** Adds the settings that the topic of an earlier release lacks. That release needed no ACL for it, so a failure is a warning. */
    public void pin() {
        List<AlterConfigOp> missing = config().stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> PINNED.containsKey(entry.name())
                        && entry.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .map(entry -> new AlterConfigOp(
                        new ConfigEntry(entry.name(), PINNED.get(entry.name())), AlterConfigOp.OpType.SET))
                .toList();
        if (!missing.isEmpty()) {
            calls.configs()
                    .alter(Map.of(ConfigCalls.topic(name), missing), WriteMode.APPLY)
                    .values()
                    .forEach(e -> LOGGER.warn(
                            "Could not set {} on topic {}, so it follows the brokers' defaults: {}",
                            PINNED,
                            name,
                            AdminErrors.reason(e)));
        }
    }

    /** Creates the topic unless it exists, and returns its cleanup policy. */
    public String ensure() {
        Optional<Config> found = config();
        if (found.map(config -> config.get(UNCLEAN)).map(ConfigEntry::value).equals(Optional.of("true"))) {
            LOGGER.warn(
                    "Topic {} has {}=true, so an outage can lose its records and admit two holders. Set it to false.",
                    name,
                    UNCLEAN);
        }
        return found.map(config -> config.get(CLEANUP_POLICY).value()).orElseGet(this::create);
    }

    private String create() {
        int replicas =
                Math.max(1, Math.min(3, calls.cluster().describe().get().nodes().size()));
        Map<String, String> configs = new HashMap<>(PINNED);
        configs.put(CLEANUP_POLICY, COMPACT);
        configs.put("min.insync.replicas", String.valueOf(Math.max(1, replicas - 1)));
        // What has ended is gone soon, so that a new reader reads little.
        configs.put("segment.bytes", "16777216");
        configs.put("min.cleanable.dirty.ratio", "0.1");
        NewTopic topic = new NewTopic(name, 1, (short) replicas).configs(configs);
        boolean wasSaidToExist = !createUnlessItExists(topic);
        // The broker that is asked may not have heard of the topic yet. With ZooKeeper, a topic is also said to exist
        // until its deletion
        // has ended, so the creation is repeated.
        Supplier<Optional<String>> poll = () -> {
            Optional<String> policy = cleanupPolicy();
            return policy.isEmpty() && wasSaidToExist && createUnlessItExists(topic) ? cleanupPolicy() : policy;
        };
        return Poller.every(PAUSE, time)
                .timeout(calls.callTimeout())
                .until("topic " + name, poll, Optional::isPresent)
                .last()
                .orElseThrow(() -> new KafkaException("topic " + name
                        + (wasSaidToExist ? " exists or is still being deleted" : " was created")
                        + ", but did not become visible within " + Text.duration(calls.callTimeout())));
    }

    /** Returns false if the controller says that the topic exists. One that another process created first is checked like any other. */
    private boolean createUnlessItExists(NewTopic topic) {
        var failures = AdminCalls.writeAndRecheck(
                List.of(name),
                names -> calls.topics().create(List.of(topic), WriteMode.APPLY),
                names -> any -> Recheck.appliedIf(cleanupPolicy().isPresent()));
        boolean exists =
                failures.values().removeIf(error -> AdminErrors.classify(error) == AdminErrors.Kind.ALREADY_DONE);
        AdminErrors.throwFirst(failures);
        return !exists;
    }
}
