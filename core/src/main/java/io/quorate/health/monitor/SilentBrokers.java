// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.problem.Subject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds dead brokers that are still listed as online and in their ISRs, as they are while the controller quorum or ZooKeeper is down. From
 * the metadata alone, the monitor would take such brokers for healthy. {@link MonitorCycle} passes each state that it has read through this
 * class, on the monitor's thread.
 */
final class SilentBrokers {
    /**
     * How long a broker must be silent before it is reported. This is the default {@code zookeeper.session.timeout.ms}, and twice KRaft's
     * default broker session. Within that time, a working cluster deals with a crash by itself.
     */
    static final Duration SESSION_TIMEOUT = Duration.ofSeconds(18);

    private final ClusterSource source;
    private final Duration interval;

    /** By broker id, the time of the first poll in the broker's current run of missed pings. */
    private final Map<Integer, Instant> silentSince = new TreeMap<>();

    SilentBrokers(ClusterSource source, Duration interval) {
        this.source = source;
        this.interval = interval;
    }

    /**
     * Pings brokers if necessary, and returns the state with a gap for each broker that has missed every ping for a whole session timeout.
     */
    ClusterState pingAndAddGaps(ClusterState state) {
        // A quorum that could be read has an active controller, which fences dead brokers, so no ping is needed. The
        // state has no quorum with ZooKeeper, when the read of the quorum failed, and in a monitor of own topics.
        // With KRaft, the source then pings only a few leaders of own topics, and no broker for a monitor of the
        // whole cluster.
        Set<Integer> silent = state.quorum().value().isPresent()
                ? Set.of()
                : source.findUnresponsiveBrokers(state, relevantBrokers(state), interval);
        silentSince.keySet().retainAll(silent);
        silent.forEach(broker -> silentSince.putIfAbsent(broker, state.observedAt()));
        if (silent.isEmpty()) {
            return state;
        }
        List<Gap> gaps = new ArrayList<>(state.brokers().gaps());
        silentSince.forEach((broker, since) -> {
            if (!since.plus(SESSION_TIMEOUT).isAfter(state.observedAt())) {
                gaps.add(
                        new Gap(
                                new Subject.Broker(broker),
                                Gap.Category.UNREACHABLE,
                                "it is listed as online but does not respond; check it, the network, and the quorum or ZooKeeper, without which a dead broker stays listed"));
            }
        });
        return state.toBuilder()
                .brokers(Observed.of(state.brokers().orElse(List.of()), gaps))
                .build();
    }

    /**
     * Returns the online brokers whose silence matters. For the whole cluster, these are all of them. For own topics, these are only the
     * members of the topics' ISRs, because an application's writes depend on no other broker.
     */
    private Set<Integer> relevantBrokers(ClusterState state) {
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
