// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.degraded;

import io.quorate.reassignment.plan.LogDirMove;
import io.quorate.reassignment.plan.PartitionMove;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReassignmentPlanner;
import io.quorate.reassignment.plan.ReassignmentRequest;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Disk;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Host;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Log;
import io.quorate.reassignment.plan.degraded.DegradedCluster.Replica;
import java.util.List;
import java.util.stream.Collectors;

/** A plan with its cluster. It works out what the plan leaves behind from the moves alone, and prints the whole case for a failure. */
record Outcome(DegradedCluster cluster, ReassignmentPlan plan) {
    static Outcome of(RandomInput input, ReassignmentRequest.Builder request) {
        return new Outcome(
                input.cluster(), ReassignmentPlanner.plan(input.cluster().observe(), request.build()));
    }

    /** Returns the partitions to judge: none if the plan is refused. */
    List<Log> logs() {
        return plan.isExecutable() ? cluster.logs() : List.of();
    }

    List<Integer> replicasAfter(Log log) {
        return plan.moves().stream()
                .filter(move -> move.partition().equals(log.name()))
                .map(PartitionMove::to)
                .findFirst()
                .orElse(log.brokers());
    }

    List<Integer> added(Log log) {
        return replicasAfter(log).stream()
                .filter(id -> !log.brokers().contains(id))
                .toList();
    }

    List<Integer> dropped(Log log) {
        return log.brokers(replica -> !replicasAfter(log).contains(replica.broker()));
    }

    boolean isExcluded(int broker) {
        return plan.request().excluded().contains(broker);
    }

    boolean warnsOf(PlanWarning.Kind kind) {
        return plan.warnings().stream().anyMatch(warning -> warning.kind() == kind);
    }

    /** Returns the disks that the plan names as destinations. */
    List<Disk> namedDisks() {
        return plan.logDirMoves().stream().map(this::destination).toList();
    }

    /** Returns the bytes that the plan copies to a broker. Kafka reports no size for a partition without a leader, so it counts as 0. */
    long incomingBytes(Host host) {
        return logs().stream()
                .filter(log -> log.leader() >= 0 && added(log).contains(host.id()))
                .mapToLong(Log::bytes)
                .sum();
    }

    /** Returns the bytes on the working disks of a broker after the plan and the copies in flight. */
    long bytesAfter(Host host) {
        long bytes = incomingBytes(host);
        for (Disk disk : host.disks()) {
            bytes += disk.failed() ? 0 : cluster.settledBytes(disk);
        }
        for (Log log : logs()) {
            if (dropped(log).contains(host.id())
                    && log.brokers(Replica::isOnline).contains(host.id())) {
                bytes -= log.bytes();
            }
        }
        return bytes;
    }

    /** Returns the used fraction of a broker's only disk after the plan. With several disks, the broker chooses among them. */
    double usageAfter(Host host) {
        return (double) bytesAfter(host) / DegradedCluster.DISK_BYTES;
    }

    private Disk destination(LogDirMove move) {
        return cluster.host(move.broker()).disks().stream()
                .filter(disk -> disk.path().equals(move.logDir()))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public String toString() {
        return plan.request() + ", " + plan.request().strategy() + ", excluded "
                + plan.request().excluded() + "\n" + lines(cluster.hosts()) + lines(cluster.logs()) + plan.describe();
    }

    private static String lines(List<?> values) {
        return values.stream().map(value -> value + "\n").collect(Collectors.joining());
    }
}
