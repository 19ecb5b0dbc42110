// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.reassignment.execute.PartitionModel.Rules;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.progress.MoveState;
import io.quorate.reassignment.progress.ReassignmentEvent;
import io.quorate.reassignment.progress.ReassignmentProgress;
import io.quorate.reassignment.throttle.DataRate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A job of terabytes for the real executor, on a {@link ControllerModel} with producers and retention, and a simulated clock.
 *
 * <p>Copies share the throttles of their leader and receiver evenly, and what one cannot use goes to the others. A leader is first charged for
 * the in-sync followers of its moving partitions. Retention deletes whole segments, also from a copy.
 */
final class BusyJob {
    static final DataRate THROTTLE = DataRate.ofMegabytesPerSecond(50);
    static final Duration LIMIT = Duration.ofDays(2);
    private static final long SEGMENT = 1L << 30;

    final Rig rig = new Rig();
    final ControllerModel cluster;
    private final ReassignmentGoal goal;

    /** The bytes per second of partitions in a write peak, which retention has not reached yet. */
    final Map<PartitionModel, Double> peaks = new HashMap<>();

    Duration peakLasts = LIMIT;

    /** The bytes per second that round trips allow one copy. */
    private double perCopy = Double.POSITIVE_INFINITY;

    /** The bytes per second that a broker can send, and receive. */
    private double network = 1e9;

    /** The bytes that retention keeps of each partition. */
    private final Map<PartitionModel, Long> retained = new LinkedHashMap<>();

    private final Duration retention;
    private final long began = rig.time.nanos();
    private long simulated = began;

    private record Copy(PartitionModel partition, int receiver) {
        List<Quota> quotas() {
            return List.of(
                    new Quota(partition.leader, ThrottleGateway.LEADER_RATE),
                    new Quota(receiver, ThrottleGateway.FOLLOWER_RATE));
        }
    }

    private record Quota(int broker, String key) {}

    /** Each size, in gigabytes, is that of the partitions of one topic. They have three replicas, on the first {@code used} brokers. */
    private BusyJob(int brokers, int used, ReassignmentGoal goal, int retentionHours, int... sizes) {
        retention = Duration.ofHours(retentionHours);
        cluster = new ControllerModel(
                        Rules.FROM_4_3, IntStream.rangeClosed(1, brokers).toArray())
                .allowingAtOnce(2)
                .usable(10_000_000);
        cluster.logDirs.total = 12_000_000 * ControllerModel.MB;
        for (int size : sizes) {
            String topic = "topic-" + size;
            List<List<Integer>> replicas = IntStream.range(retained.size(), retained.size() + Math.max(24, 2 * used))
                    .mapToObj(i -> List.of(1 + i % used, 1 + (i + 1) % used, 1 + (i + 2) % used))
                    .toList();
            cluster.topic(topic, 2, replicas);
            for (int i = 0; i < replicas.size(); i++) {
                PartitionModel partition = new PartitionModel(replicas.get(i), size * 1_000_000_000L);
                cluster.partitions.put(new TopicPartition(topic, i), partition);
                retained.put(partition, partition.size);
            }
        }
        this.goal = goal;
        rig.throttle = Optional.of(THROTTLE);
        cluster.copying(0);
        cluster.under(this::advance);
    }

    static BusyJob replaceBroker(int retentionHours, int... sizes) {
        return new BusyJob(4, 3, ReassignmentGoal.replaceBroker(3, 4), retentionHours, sizes);
    }

    static BusyJob sevenToFive(int retentionHours, int... sizes) {
        return new BusyJob(7, 7, ReassignmentGoal.decommission(6, 7), retentionHours, sizes);
    }

    static BusyJob threeToSix(int retentionHours, int... sizes) {
        return new BusyJob(6, 3, ReassignmentGoal.addBrokers(4, 5, 6), retentionHours, sizes);
    }

    static BusyJob growToThirty(int retentionHours, int... sizes) {
        return new BusyJob(30, 24, ReassignmentGoal.addBrokers(25, 26, 27, 28, 29, 30), retentionHours, sizes);
    }

    static BusyJob shrinkFromThirty(int retentionHours, int... sizes) {
        return new BusyJob(30, 30, ReassignmentGoal.decommission(10, 20, 30), retentionHours, sizes);
    }

    /** Replaces a dead broker, while the given partitions of the last topic are written at this rate. */
    static BusyJob repair(double megabytesPerSecond, List<Integer> hot, int... sizes) {
        BusyJob job = replaceBroker(168, sizes);
        job.cluster.kill(3);
        hot.forEach(index -> job.peaks.put(
                job.cluster.partition("topic-" + sizes[sizes.length - 1], index), megabytesPerSecond * 1e6));
        return job;
    }

    /** Sets a throttle that is never reached, because each copy or each broker is limited to these MB/s. */
    BusyJob limitedTo(int copy, int broker) {
        rig.throttle = Optional.of(DataRate.ofMegabytesPerSecond(500));
        perCopy = copy * 1e6;
        network = broker * 1e6;
        return this;
    }

    static AdmissionLimits atATime(int copies) {
        return AdmissionLimits.builder()
                .replicasIntoBroker(copies)
                .replicasOutOfBroker(copies)
                .build();
    }

    /** Runs the plan, and detaches after {@code patience}. */
    ReassignmentResult run(AdmissionLimits limits, Duration patience) {
        long end = rig.time.nanos() + patience.toNanos();
        return rig.with(builder -> builder.limits(limits)
                        .pollInterval(Duration.ofSeconds(20))
                        .stallTimeout(Duration.ofMinutes(10)))
                .on(event -> {
                    if (rig.time.nanos() > end) {
                        rig.detach();
                    }
                })
                .run(cluster, Plans.observed(cluster, goal));
    }

    private CallFault advance() {
        double seconds = (rig.time.nanos() - simulated) / 1e9;
        simulated = rig.time.nanos();
        if (simulated - began > peakLasts.toNanos()) {
            peaks.replaceAll((partition, rate) -> 0.0);
        }
        if (seconds > 0) {
            retained.forEach((partition, bytes) -> {
                partition.size += (long) (writeRate(partition) * seconds);
                long expired = peaks.containsKey(partition) ? 0 : (partition.size - bytes) / SEGMENT * SEGMENT;
                partition.size -= expired;
                partition.copied.replaceAll(
                        (node, size) -> partition.isr.contains(node) ? partition.size : Math.max(0, size - expired));
            });
            rates().forEach((copy, rate) -> copy.partition.copy(
                    copy.receiver, (long) (Math.min(rate, perCopy) * seconds), Rules.FROM_4_3, cluster.online));
        }
        return CallFault.none();
    }

    private double writeRate(PartitionModel partition) {
        return peaks.getOrDefault(partition, (double) retained.getOrDefault(partition, 0L) / retention.toSeconds());
    }

    private Map<Copy, Double> rates() {
        List<Copy> left = new ArrayList<>();
        Map<Quota, Double> used = new HashMap<>();
        for (PartitionModel partition : retained.keySet()) {
            for (int node : partition.adding) {
                Copy copy = new Copy(partition, node);
                left.add(copy);
                used.merge(
                        copy.quotas().getFirst(),
                        (partition.isr.size() - 1) * writeRate(partition) / partition.adding.size(),
                        Double::sum);
            }
        }
        var configs = cluster.throttles.set();
        Map<Copy, Double> rates = new LinkedHashMap<>();
        while (!left.isEmpty()) {
            Map<Quota, Double> shares = new LinkedHashMap<>();
            left.forEach(copy -> copy.quotas().forEach(quota -> shares.merge(quota, 1.0, Double::sum)));
            shares.replaceAll((quota, copies) -> {
                String rate = configs.getOrDefault(
                                new ConfigResource(ConfigResource.Type.BROKER, "" + quota.broker), Map.of())
                        .getOrDefault(quota.key, "1e9");
                return Math.max(0, Math.min(network, Double.parseDouble(rate)) - used.getOrDefault(quota, 0.0))
                        / copies;
            });
            var tightest = Collections.min(shares.entrySet(), Map.Entry.comparingByValue());
            left.stream()
                    .filter(copy -> copy.quotas().contains(tightest.getKey()))
                    .forEach(copy -> {
                        rates.put(copy, tightest.getValue());
                        copy.quotas().forEach(quota -> used.merge(quota, tightest.getValue(), Double::sum));
                    });
            left.removeAll(rates.keySet());
        }
        return rates;
    }

    /** The time that the busiest broker needs for its planned bytes, without writes. */
    Duration bound() {
        Map<Quota, Long> bytes = new HashMap<>();
        for (PartitionMove move : Plans.observed(cluster, goal).moves()) {
            PartitionModel partition =
                    cluster.partition(move.partition().topic(), move.partition().partition());
            move.adding()
                    .forEach(node -> new Copy(partition, node)
                            .quotas()
                            .forEach(quota -> bytes.merge(quota, partition.size, Long::sum)));
        }
        return Duration.ofSeconds(
                Collections.max(bytes.values()) / rig.throttle.orElseThrow().bytesPerSecond());
    }

    /** The time until this fraction of the moves was done. */
    Duration timeUntil(double fraction) {
        List<ReassignmentProgress> all = progress();
        return all.stream()
                .filter(seen -> seen.count(MoveState.DONE) >= fraction * seen.total())
                .map(seen -> Duration.between(all.getFirst().at(), seen.at()))
                .findFirst()
                .orElse(LIMIT);
    }

    private List<ReassignmentProgress> progress() {
        return rig.events.stream()
                .flatMap(event -> event instanceof ReassignmentEvent.Advanced advanced
                        ? Stream.of(advanced.progress())
                        : Stream.empty())
                .toList();
    }

    /** The ETA at each poll, as a multiple of the true remaining time, by the fraction of the run that had passed; NaN where there was none. */
    NavigableMap<Double, Double> estimates() {
        List<ReassignmentProgress> all = progress();
        Instant end = all.getLast().at();
        long whole = Duration.between(all.getFirst().at(), end).toSeconds();
        NavigableMap<Double, Double> ratios = new TreeMap<>();
        for (ReassignmentProgress progress : all) {
            double left = (double) Duration.between(progress.at(), end).toSeconds();
            ratios.put(
                    1 - left / whole,
                    progress.eta().map(eta -> eta.toSeconds() / left).orElse(Double.NaN));
        }
        return ratios;
    }
}
