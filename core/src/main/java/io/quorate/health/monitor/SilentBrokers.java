// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds dead brokers that stay listed and in their ISRs, as they do while the quorum or ZooKeeper is down. Used by one thread. */
final class SilentBrokers {
    /** The default {@code zookeeper.session.timeout.ms}, and twice KRaft's session. Within it, Kafka deals with a crash by itself. */
    private static final Duration SESSION = Duration.ofSeconds(18);

    private final ClusterSource source;
    private final Duration interval;
    private final Map<Integer, Instant> silentSince = new TreeMap<>();

    SilentBrokers(ClusterSource source, Duration interval) {
        this.source = source;
        this.interval = interval;
    }

    /** Adds a gap for each listed broker that has not responded at any poll for a whole session. */
    ClusterState addTo(ClusterState state) {
        Set<Integer> silent =
                state.quorum().value().isPresent() ? Set.of() : source.unresponsive(state, relevant(state), interval);
        silentSince.keySet().retainAll(silent);
        silent.forEach(broker -> silentSince.putIfAbsent(broker, state.observedAt()));
        if (silent.isEmpty()) {
            return state;
        }
        List<Gap> gaps = new ArrayList<>(state.brokers().gaps());
        silentSince.forEach((broker, since) -> {
            if (!since.plus(SESSION).isAfter(state.observedAt())) {
                gaps.add(
                        new Gap(
                                "broker " + broker,
                                Gap.Kind.UNREACHABLE,
                                "it is listed as online but does not respond; check it, the network, and the quorum or ZooKeeper, without which a dead broker stays listed"));
            }
        });
        return state.toBuilder()
                .brokers(Observed.of(state.brokers().orElse(List.of()), gaps))
                .build();
    }

    /** An application's writes depend only on the in-sync replicas of its topics. */
    private Set<Integer> relevant(ClusterState state) {
        if (source.ownTopics().isEmpty()) {
            return state.onlineBrokers();
        }
        return state.topics().orElse(Map.of()).values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.isr().stream())
                .filter(state.onlineBrokers()::contains)
                .collect(Collectors.toSet());
    }
}
