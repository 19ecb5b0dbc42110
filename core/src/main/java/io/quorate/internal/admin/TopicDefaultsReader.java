// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.admin;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Endpoint;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.gap.GapSubjects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks each broker of some topics which defaults they inherit from it, with no ACL but {@code DESCRIBE_CONFIGS} on those topics. Topic
 * declarations, config changes and restores use it before a change that could delete records under another broker's default.
 *
 * <p>A topic's description has the defaults of the broker that answers, and {@code Admin} cannot address that request. But it prefers a
 * broker to which it has an idle connection. So each broker gets a short-lived client that connects to no other. Callers share
 * these clients in {@link SharedRounds}, so a connection has at most one for each broker. Only a caller with less than 20 s left has
 * its own.
 *
 * <p>An answer is discarded if the client's metrics show that it has used another broker.
 *
 * <ul>
 *   <li>The brokers are asked concurrently, for at most 5 s, the call timeout, or a quarter of the caller's remaining time. The wait
 *       for another caller's round comes on top.
 *   <li>A declaration also asks them before it adds partitions to a topic that inherits {@code cleanup.policy}, because any of them may
 *       compact it. A start-up check with nothing to change asks no broker.
 *   <li>The answers only add risks. A plan's facts keep the value of the broker that described the topic first, so stored tickets mean the
 *       same.
 *   <li>A silent broker leaves a warning, because applications must be able to start during a restart. So does an application's own
 *       {@code Admin}, whose settings are unknown, unless it may read the brokers' configs.
 * </ul>
 */
public final class TopicDefaultsReader {
    private static final Logger LOG = LoggerFactory.getLogger(TopicDefaultsReader.class);

    /** The brokers are asked concurrently, so this is the most that silent ones cost together. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);

    /** How long a client gets to close after its calls have ended. */
    private static final Duration CLOSE_WAIT = Duration.ofMillis(500);

    private static final ConfigSet NO_ANSWER = new ConfigSet(Map.of());

    private final AdminCalls calls;

    /** A broker to ask. */
    public record Target(String clusterId, int nodeId, Endpoint endpoint) {}

    /** Asks which values a topic inherits from a broker. */
    public record Question(Target target, String topic) {}

    public TopicDefaultsReader(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Returns the state with the {@linkplain ClusterState#describedTopicDefaults() defaults} of the online brokers of these topics. It
     * leaves out a broker whose configs the state has, or that has just failed to respond. Without topics, it sends no request.
     */
    public ClusterState readInto(ClusterState state, Collection<Topic> topics) {
        return readInto(state, topics, state.brokerConfigs().gaps());
    }

    /** The same for a caller that has read the brokers' configs apart from the state, with these gaps. */
    public ClusterState readInto(ClusterState state, Collection<Topic> topics, List<Gap> brokerConfigGaps) {
        Map<Integer, List<String>> topicsByBroker = new TreeMap<>();
        for (Topic topic : topics) {
            InheritedConfigs.replicaBrokers(topic, state.onlineBrokers()).stream()
                    .filter(broker -> needsAsking(state, broker, brokerConfigGaps))
                    .forEach(broker -> topicsByBroker
                            .computeIfAbsent(broker, _ -> new ArrayList<>())
                            .add(topic.name()));
        }
        if (topicsByBroker.isEmpty()) {
            return state;
        }
        Duration limit = timeLimit();
        Map<Integer, ConfigSet> defaults = new TreeMap<>();
        topicsByBroker.keySet().forEach(broker -> defaults.put(broker, NO_ANSWER));
        defaults.putAll(LibraryConnection.of(calls.admin())
                .map(connection -> askInNextRound(connection, state, topicsByBroker, limit))
                .orElseGet(() -> readBrokerConfigs(topicsByBroker.keySet(), brokerConfigGaps, limit)));
        return state.toBuilder().describedTopicDefaults(defaults).build();
    }

    /** Returns how long a read before a change may take. Most of the caller's time is left for the change itself. */
    public Duration timeLimit() {
        return Collections.min(
                List.of(MAX_WAIT, calls.callTimeout(), calls.timeLeft().dividedBy(4)));
    }

    private static boolean needsAsking(ClusterState state, int broker, List<Gap> brokerConfigGaps) {
        return state.broker(broker).filter(Broker::isOnline).isPresent()
                && !state.brokerConfigs().orElse(Map.of()).containsKey(broker)
                && brokerConfigGaps.stream()
                        .noneMatch(gap -> gap.category() == Gap.Category.UNREACHABLE
                                && gap.subject().equals(GapSubjects.brokerConfigsSubject(broker)));
    }

    /** The settings of an application's own client are unknown, so no other can be created. Its principal may have the cluster's ACL. */
    private Map<Integer, ConfigSet> readBrokerConfigs(
            Collection<Integer> brokers, List<Gap> earlierGaps, Duration limit) {
        if (earlierGaps.stream().anyMatch(gap -> gap.category() == Gap.Category.DENIED)) {
            return Map.of();
        }
        return new OnlineBrokerConfigs(calls.within(limit))
                .observe(
                        brokers,
                        config -> new ConfigSet(InheritedConfigs.topicDefaultsWithSources(
                                ConfigCalls.valuesInUse(config, InheritedConfigs.brokerKeys()::contains))),
                        GapSubjects::brokerConfigsSubject)
                .orElse(Map.of());
    }

    /**
     * Leaves most of the caller's time for the change. A caller that cannot spare two rounds has one of its own, because a silent broker in
     * another caller's round would otherwise cost it the answers of all brokers.
     */
    private Map<Integer, ConfigSet> askInNextRound(
            LibraryConnection connection,
            ClusterState state,
            Map<Integer, List<String>> topicsByBroker,
            Duration limit) {
        List<Question> questions = new ArrayList<>();
        topicsByBroker.forEach((nodeId, topics) -> {
            Target target = new Target(
                    state.clusterId(),
                    nodeId,
                    state.broker(nodeId).orElseThrow().endpoint());
            topics.forEach(topic -> questions.add(new Question(target, topic)));
        });
        Duration twoRounds = MAX_WAIT.multipliedBy(2);
        Map<Question, ConfigSet> answers = calls.timeLeft().dividedBy(2).compareTo(twoRounds) < 0
                ? askWithNewClients(connection, Set.copyOf(questions), limit)
                : connection
                        .topicDefaultsRounds()
                        .read(
                                questions,
                                limit,
                                (all, roundLimit) -> askWithNewClients(connection, all, roundLimit),
                                twoRounds.plus(CLOSE_WAIT.multipliedBy(2)));
        Map<Integer, Map<String, ConfigValue>> values = new TreeMap<>();
        questions.forEach(question -> values.computeIfAbsent(question.target().nodeId(), _ -> new HashMap<>())
                .putAll(answers.getOrDefault(question, NO_ANSWER).values()));
        Map<Integer, ConfigSet> defaults = new TreeMap<>();
        values.forEach((nodeId, ofBroker) -> defaults.put(nodeId, new ConfigSet(ofBroker)));
        return defaults;
    }

    /** One round, with one client for each broker. */
    private static Map<Question, ConfigSet> askWithNewClients(
            LibraryConnection connection, Set<Question> questions, Duration limit) {
        Deadline deadline = Deadline.after(limit);
        Map<Target, CompletableFuture<Map<String, ConfigSet>>> answers = new HashMap<>();
        questions.stream()
                .collect(groupingBy(Question::target, mapping(Question::topic, toList())))
                .forEach((target, topics) ->
                        answers.put(target, SharedWork.start(() -> ask(connection, target, topics, deadline))));
        // Creating a client can block in a login. Its thread still closes it if this one has stopped waiting.
        Deadline waitEnd = Deadline.after(limit.plus(CLOSE_WAIT));
        Map<Question, ConfigSet> defaults = new HashMap<>();
        answers.forEach((target, answer) -> {
            if (SharedWork.endsWithin(answer, waitEnd.timeLeft())) {
                answer.join().forEach((topic, values) -> defaults.put(new Question(target, topic), values));
            }
        });
        return defaults;
    }

    private static Map<String, ConfigSet> ask(
            LibraryConnection connection, Target target, List<String> topics, Deadline deadline) {
        try {
            Admin client = connection.createClientOf(target.endpoint());
            try {
                return describeAt(client, target, topics, deadline);
            } finally {
                client.close(Duration.ZERO);
            }
        } catch (KafkaException e) {
            LOG.debug("Could not ask broker {} for the defaults of its topics", target.nodeId(), e);
            return Map.of();
        }
    }

    private static Map<String, ConfigSet> describeAt(
            Admin client, Target target, List<String> topics, Deadline deadline) {
        Duration left = deadline.timeLeft();
        AdminCalls direct = new AdminCalls(client, left).withoutRetries().within(left);
        // This request opens the connection that the client then prefers. A denial does that too.
        Optional<KafkaException> silence =
                direct.cluster().ping(target.nodeId()).error().filter(AdminErrors::isTransient);
        if (silence.isPresent()) {
            throw silence.get();
        }
        // From here, the broker's advertised address may lead to a broker of another cluster that has the same id.
        if (!target.clusterId().equals(direct.cluster().describe().get().clusterId())) {
            return Map.of();
        }
        // Most topics inherit the same values, which are kept once.
        Map<ConfigSet, ConfigSet> distinct = new ConcurrentHashMap<>();
        Map<String, ConfigSet> defaults = direct.configs()
                .describe(
                        topics,
                        ConfigCalls::topicResource,
                        (topic, config) ->
                                distinct.computeIfAbsent(new ConfigSet(inheritedValues(config)), values -> values))
                .observed(Gap::topicSubject)
                .orElse(Map.of());
        return hasUsedAnotherBroker(client, target.nodeId()) ? Map.of() : defaults;
    }

    private static Map<String, ConfigValue> inheritedValues(Config topic) {
        Map<String, ConfigValue> values = new HashMap<>();
        topic.entries()
                .forEach(entry -> ConfigCalls.toConfigValue(entry, entry.value(), entry.source())
                        .filter(value -> value.source() != ConfigValue.Source.DYNAMIC_TOPIC)
                        .ifPresent(value -> values.put(entry.name(), value)));
        values.keySet().retainAll(InheritedConfigs.topicKeys());
        return values;
    }

    /**
     * A client whose connection breaks turns to another broker, whose answer must not be taken for this one's. It has metrics for each node
     * that it has used, in which a bootstrap server has a negative id.
     */
    private static boolean hasUsedAnotherBroker(Admin client, int nodeId) {
        return client.metrics().keySet().stream()
                .map(metric -> metric.tags().getOrDefault("node-id", ""))
                .anyMatch(node -> node.matches("node-\\d+") && !node.equals("node-" + nodeId));
    }
}
