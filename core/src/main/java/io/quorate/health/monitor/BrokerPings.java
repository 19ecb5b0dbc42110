// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Topic;
import io.quorate.internal.Background;
import io.quorate.internal.ClientFeature;
import io.quorate.internal.admin.Addresses;
import io.quorate.internal.admin.AdminCalls;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.admin.LeaderCalls;
import io.quorate.internal.admin.OffsetQuery;
import io.quorate.internal.admin.PollingAdmin;
import io.quorate.internal.admin.Reply;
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

/** Finds the brokers that do not respond, with requests that need neither ZooKeeper nor any ACL beyond DESCRIBE on the observed topics. */
final class BrokerPings {
    private static final int MAX_LEADERS = 3;

    private BrokerPings() {}

    /**
     * A few leaders, in different racks if possible. A seed keeps its choice, so that connections do not add up. Followers are left out,
     * because an application need not reach them.
     */
    static Set<Integer> someLeaders(ClusterState state, long seed) {
        if (state.onlineBrokers().size() == 1) {
            return Set.of(); // it has just answered the poll
        }
        Set<Integer> leaders = state.topics().orElse(Map.of()).values().stream()
                .flatMap(topic -> IntStream.range(0, topic.partitionCount()).mapToObj(topic::leader))
                .collect(Collectors.toSet());
        List<Broker> ranked = state.brokers().orElse(List.of()).stream()
                .filter(broker -> !broker.fenced() && leaders.contains(broker.nodeId()))
                .sorted(Comparator.comparingLong(broker -> new SplittableRandom(seed + broker.nodeId()).nextLong()))
                .toList();
        Set<String> racks = new HashSet<>();
        return Stream.concat(ranked.stream().filter(one -> racks.add(String.valueOf(one.rack()))), ranked.stream())
                .map(Broker::nodeId)
                .distinct()
                .limit(MAX_LEADERS)
                .collect(Collectors.toSet());
    }

    /** The calls must have a time limit. */
    static Set<Integer> unresponsive(
            AdminCalls calls, Map<String, Object> settings, ClusterState state, Set<Integer> brokers) {
        Map<Integer, Reply<?>> replies = new HashMap<>();
        if (ClientFeature.NODE_FEATURES.isAvailable()) {
            brokers.forEach(broker -> replies.put(broker, calls.cluster().features(broker)));
            return without(replies, brokers);
        }
        // Older clients cannot address ApiVersions to a broker, but they can ask a leader for an offset.
        Collection<Topic> topics = state.topics().orElse(Map.of()).values();
        LeaderCalls leaders = calls.within(calls.timeLeft().dividedBy(2)).leaders(topics);
        for (Topic topic : topics) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                // LeaderCalls would first ask a sole in-sync replica for its configs, which an application may not
                // read.
                if (topic.inSyncCount(index) > 1
                        && brokers.contains(topic.leader(index))
                        && !replies.containsKey(topic.leader(index))) {
                    replies.put(
                            topic.leader(index),
                            leaders.offsets(OffsetQuery.START, List.of(topic.topicPartition(index)))
                                    .only());
                }
            }
        }
        // The others get a short connection without a login.
        Set<Integer> others = without(replies, brokers);
        Map<Integer, Background<Boolean>> checks = new HashMap<>();
        for (Broker broker : state.brokers().orElse(List.of())) {
            if (others.contains(broker.nodeId())) {
                Map<String, Object> direct = new HashMap<>(settings);
                direct.put("bootstrap.servers", Addresses.format(broker.endpoint()));
                PollingAdmin check = new PollingAdmin("health", () -> direct, calls.timeLeft());
                checks.put(broker.nodeId(), new Background<>("a broker's response", check::responds));
            }
        }
        checks.values().removeIf(Background::get);
        return checks.keySet();
    }

    /** The brokers without a response. An error that is not transient is a response too. */
    private static Set<Integer> without(Map<Integer, Reply<?>> replies, Set<Integer> brokers) {
        return brokers.stream()
                .filter(broker -> !replies.containsKey(broker)
                        || replies.get(broker)
                                .error()
                                .filter(AdminErrors::isTransient)
                                .isPresent())
                .collect(Collectors.toSet());
    }
}
