// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.TieredPartition;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.health.BrokerFinding;
import io.quorate.health.ClusterHealth;
import io.quorate.health.HealthFinding;
import io.quorate.health.HealthSection;
import io.quorate.health.QuorumFinding;
import io.quorate.health.monitor.HealthSnapshot;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Converts each snapshot of the health monitor into the gauge values that {@link ClusterMetrics} publishes. */
final class SnapshotSamples {
    private static final double MILLIS = 1000.0;

    private static final List<Family> WITHOUT_TAGS =
            List.of(Family.BROKERS, Family.BROKERS_EXPECTED, Family.BROKERS_FENCED, Family.TOPICS, Family.PARTITIONS);
    private static final List<Family> WITH_TOTAL = List.of(
            Family.OFFLINE, Family.UNDER_REPLICATED, Family.UNDER_MIN_ISR, Family.AT_MIN_ISR, Family.REASSIGNING);

    private static final Map<Family, ToLongFunction<TieredPartition>> TIERED = Map.of(
            Family.TIERED_PENDING, one -> one.offsets().pending(),
            Family.TIERED_BEHIND, one -> one.isBehind() ? 1 : 0,
            Family.TIERED_OVERDUE,
                    one -> one.blocksRetention() ? one.backlog().orElseThrow().overdueBytes() : 0);

    private SnapshotSamples() {}

    /** Returns the series that always exist, with unknown values. */
    static Samples allUnknown() {
        Samples samples = new Samples();
        WITHOUT_TAGS.forEach(family -> samples.put(family, Samples.UNKNOWN));
        WITH_TOTAL.forEach(family -> samples.put(family, Samples.UNKNOWN, Family.TOTAL));
        samples.put(Family.QUORUM_AVAILABLE, Samples.UNKNOWN);
        samples.put(Family.COLLECTION_SECONDS, Samples.UNKNOWN);
        return samples;
    }

    static Samples of(HealthSnapshot snapshot, Limits limits, GroupSamples groups) {
        Samples samples = allUnknown();
        samples.put(Family.COLLECTION_SECONDS, snapshot.collectedIn().toMillis() / MILLIS);
        for (HealthFinding finding : snapshot.health().findings()) {
            samples.put(
                    Family.FINDINGS, 1, finding.id(), finding.severity().name().toLowerCase(Locale.ROOT));
        }
        snapshot.state()
                .ifPresentOrElse(
                        state -> putCluster(state, snapshot.health(), limits, samples),
                        () -> samples.put(Family.QUORUM_AVAILABLE, 0));
        snapshot.groups().value().ifPresent(all -> groups.put(all, snapshot.takenAt(), limits.groups(), samples));
        snapshot.transactions()
                .value()
                .ifPresent(open -> samples.putByTopic(
                        Family.HANGING_TRANSACTIONS,
                        hangingPartitionsByTopic(open),
                        snapshot.transactions().isComplete()
                                && !snapshot.health().isStale(),
                        limits.topics()));
        putTieredStorage(snapshot, limits, samples);
        for (HealthSection section : HealthSection.values()) {
            snapshot.age(section)
                    .ifPresent(age -> samples.put(
                            Family.SECTION_AGE,
                            age.toMillis() / MILLIS,
                            section.name().toLowerCase(Locale.ROOT)));
        }
        return samples;
    }

    private static Map<String, Long> hangingPartitionsByTopic(List<OpenTransaction> open) {
        return open.stream()
                .filter(one -> one.standing() == OpenTransaction.Standing.HANGING)
                .map(OpenTransaction::partition)
                .distinct()
                .collect(Collectors.groupingBy(TopicPartition::topic, Collectors.counting()));
    }

    private static void putTieredStorage(HealthSnapshot snapshot, Limits limits, Samples samples) {
        boolean complete =
                snapshot.tieredStorage().isComplete() && !snapshot.health().isStale();
        snapshot.tieredStorage()
                .value()
                .ifPresent(partitions -> TIERED.forEach((family, value) -> samples.putByTopic(
                        family,
                        partitions.stream()
                                .filter(one -> value.applyAsLong(one) > 0)
                                .collect(Collectors.groupingBy(
                                        one -> one.partition().topic(), Collectors.summingLong(value))),
                        complete,
                        limits.topics())));
    }

    private static void putCluster(ClusterState state, ClusterHealth health, Limits limits, Samples samples) {
        Set<Integer> missing = new TreeSet<>();
        health.finding(BrokerFinding.BrokersMissing.class)
                .ifPresent(finding -> finding.brokers().forEach(broker -> missing.add(broker.nodeId())));
        Set<Integer> behind = new TreeSet<>();
        health.finding(QuorumFinding.Degraded.class).ifPresent(finding -> behind.addAll(finding.behind()));
        ClusterSamples shown = new ClusterSamples(state, health.isStale(), samples);
        shown.putBrokers(missing);
        shown.putLogDirs();
        shown.putPartitions(limits.topics(), health);
        QuorumSamples.put(state, behind, samples);
        if (health.isStale()) {
            samples.put(Family.QUORUM_AVAILABLE, 0);
        }
    }
}
