// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.admin.Reply;
import io.quorate.internal.client.ClientFeature;
import io.quorate.internal.connection.BootstrapAddresses;
import io.quorate.internal.connection.PollingAdmin;
import io.quorate.internal.poll.BackgroundRead;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Pings single brokers to find those that do not respond. {@link AdminSource} calls it during a poll, on behalf of {@link SilentBrokers}.
 * The pings must work in an outage of ZooKeeper and with an application's principal, so they need neither ZooKeeper nor any ACL beyond
 * DESCRIBE on the observed topics.
 */
final class BrokerPings {
    private static final int MAX_LEADERS = 3;

    private BrokerPings() {}

    /**
     * Chooses up to three online brokers that lead a partition of the observed topics, in different racks if possible. The same seed
     * chooses the same brokers until leadership changes, so that the client does not connect to ever more brokers. Brokers that are only
     * followers are left out, because an application need not reach them.
     */
    static Set<Integer> chooseLeadersToPing(ClusterState state, long seed) {
        if (state.onlineBrokers().size() == 1) {
            return Set.of(); // the only broker has just answered the poll
        }
        Set<Integer> leaders = state.topics().orElse(Map.of()).values().stream()
                .flatMap(topic -> IntStream.range(0, topic.partitionCount()).mapToObj(topic::leader))
                .collect(Collectors.toSet());
        List<Broker> shuffledLeaders = state.brokers().orElse(List.of()).stream()
                .filter(broker -> !broker.fenced() && leaders.contains(broker.nodeId()))
                .sorted(Comparator.comparingLong(broker -> new SplittableRandom(seed + broker.nodeId()).nextLong()))
                .toList();
        // Take the first leader of each rack, and then fill up with the other leaders.
        Set<String> coveredRacks = new HashSet<>();
        return Stream.concat(
                        shuffledLeaders.stream().filter(broker -> coveredRacks.add(String.valueOf(broker.rack()))),
                        shuffledLeaders.stream())
                .map(Broker::nodeId)
                .distinct()
                .limit(MAX_LEADERS)
                .collect(Collectors.toSet());
    }

    /**
     * Pings each of {@code brokers}, and returns those that did not respond in time.
     *
     * @param calls must have a time limit, which all pings share
     * @param settings the client settings, for direct connections to single brokers
     */
    static Set<Integer> findUnresponsive(
            AdminCalls calls, Map<String, Object> settings, ClusterState state, Set<Integer> brokers) {
        Map<Integer, Reply<?>> replies = new HashMap<>();
        if (ClientFeature.NODE_FEATURES.isAvailable()) {
            brokers.forEach(broker -> replies.put(broker, calls.cluster().describeFeatures(broker)));
            return brokersWithoutResponse(replies, brokers);
        }
        // Before 4.2, kafka-clients cannot address ApiVersions to a chosen broker. Instead, ask each broker for the
        // start offset of one partition that it leads. This step gets half of the time, and the direct connections
        // below get the rest.
        Collection<Topic> topics = state.topics().orElse(Map.of()).values();
        LeaderCalls leaderCalls = calls.within(calls.timeLeft().dividedBy(2)).leaders(topics);
        for (Topic topic : topics) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                // Use the first partition of each wanted leader that has another in-sync replica. If the leader were
                // the only one, LeaderCalls would first ask it for its configs, which an application may not read.
                if (topic.inSyncCount(index) > 1
                        && brokers.contains(topic.leader(index))
                        && !replies.containsKey(topic.leader(index))) {
                    replies.put(
                            topic.leader(index),
                            leaderCalls
                                    .listOffsets(OffsetQuery.START, List.of(topic.topicPartition(index)))
                                    .only());
                }
            }
        }
        // Brokers that did not respond, or lead no suitable partition, get a short direct connection without a login.
        // These connections are tried in parallel.
        Set<Integer> notYetResponding = brokersWithoutResponse(replies, brokers);
        Map<Integer, BackgroundRead<Boolean>> connectionChecks = new HashMap<>();
        for (Broker broker : state.brokers().orElse(List.of())) {
            if (notYetResponding.contains(broker.nodeId())) {
                Map<String, Object> directSettings = new HashMap<>(settings);
                directSettings.put("bootstrap.servers", BootstrapAddresses.format(broker.endpoint()));
                PollingAdmin check = new PollingAdmin("health", () -> directSettings, calls.timeLeft());
                connectionChecks.put(
                        broker.nodeId(),
                        new BackgroundRead<>("a broker's response", check::anyBootstrapServerResponds));
            }
        }
        // Wait for each check, and drop the brokers that responded.
        connectionChecks.values().removeIf(BackgroundRead::get);
        return connectionChecks.keySet();
    }

    /**
     * Returns the brokers that were not asked, or whose reply is a transient error such as a timeout. Any other error counts as a response.
     */
    private static Set<Integer> brokersWithoutResponse(Map<Integer, Reply<?>> replies, Set<Integer> brokers) {
        return brokers.stream()
                .filter(broker -> !replies.containsKey(broker)
                        || replies.get(broker)
                                .error()
                                .filter(AdminErrors::isTransient)
                                .isPresent())
                .collect(Collectors.toSet());
    }
}
