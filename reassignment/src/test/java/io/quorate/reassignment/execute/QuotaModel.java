// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.reassignment.internal.moves.Route;
import io.quorate.reassignment.internal.throttle.ThrottleGateway;
import io.quorate.time.Time;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Producers of one partition, and the replication quota of its leader. As in Kafka's {@code ReplicationQuotaManager}, the last
 * 11 s count, in-sync followers are charged but never held back, and the others fetch whenever the quota is not exceeded.
 */
final class QuotaModel implements Supplier<CallFault> {
    private static final int WINDOW_SECONDS = 11;

    long inflow;
    /** If positive, retention cuts the logs back by this much whenever it has been written. */
    long segment;
    /** Partitions of the same leader that nobody writes to. All copies share the quota evenly. */
    final List<PartitionModel> idle = new ArrayList<>();
    /** The bytes per second that the network allows each copy. */
    long bandwidth = Long.MAX_VALUE;

    private final ControllerModel cluster;
    private final PartitionModel partition;
    private final Time time;
    private final Deque<Long> charged = new ArrayDeque<>();
    private long second;
    private long unexpired;

    QuotaModel(ControllerModel cluster, PartitionModel partition, Time time, long inflow) {
        this.cluster = cluster;
        this.partition = partition;
        this.time = time;
        this.inflow = inflow;
        this.second = time.nanos() / 1_000_000_000;
        cluster.copying(0);
        cluster.under(this);
    }

    @Override
    public CallFault get() {
        for (; second < time.nanos() / 1_000_000_000; second++) {
            partition.size += inflow;
            partition.isr.forEach(node -> partition.copied.put(node, partition.size));
            if (charged.size() == WINDOW_SECONDS) {
                charged.removeFirst();
            }
            long inSync = (partition.isr.size() - 1) * inflow;
            long used = charged.stream().mapToLong(Long::longValue).sum();
            // What the in-sync followers take in a whole window is never there for a copy.
            long free = Math.max(0, WINDOW_SECONDS * (rate() - inSync) - used);
            List<PartitionModel> all = new ArrayList<>(idle);
            all.add(partition);
            int copies = all.stream().mapToInt(each -> behind(each).size()).sum();
            long share = Math.min(bandwidth, free / Math.max(1, copies));
            for (PartitionModel each : all) {
                behind(each).forEach(node -> each.copy(node, share, PartitionModel.Rules.FROM_4_3, cluster.online));
            }
            charged.addLast(share * copies);
            expire();
        }
        return CallFault.none();
    }

    private static List<Integer> behind(PartitionModel partition) {
        return Route.without(partition.replicas, partition.isr);
    }

    private void expire() {
        unexpired += inflow;
        if (segment > 0 && unexpired >= segment) {
            unexpired -= segment;
            partition.size -= segment;
            partition.copied.replaceAll((node, size) -> Math.max(0, size - segment));
        }
    }

    private long rate() {
        return Long.parseLong(cluster.throttles
                .set()
                .getOrDefault(new ConfigResource(ConfigResource.Type.BROKER, "" + partition.leader), Map.of())
                .getOrDefault(ThrottleGateway.LEADER_RATE, "1000000000"));
    }
}
