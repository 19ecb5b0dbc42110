// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Fails any simulated run in which a stop or a start destroys records or metadata, unless its test expects that. */
final class SimulatedLosses {
    private final SimulatedCluster cluster;

    /** For a test that gives consent, or that shows what no run can know beforehand. */
    boolean areExpected;

    SimulatedLosses(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    void stopping(SimulatedNode node, Set<String> ephemeral) {
        if (ephemeral.stream().noneMatch(logDirs(node.loaded)::startsWith)) {
            return;
        }
        if (cluster.partitions.stream().anyMatch(partition -> partition.isr.equals(Set.of(node.nodeId)))) {
            lose("the last in-sync replica, on the ephemeral storage of node " + node.nodeId);
        }
        // The rollback of a migration removes the controllers, once every broker reads ZooKeeper again.
        boolean isInZooKeeper =
                cluster.nodes.values().stream().allMatch(any -> any.loaded.containsKey("zookeeper.connect"));
        if (node.role.isController()
                && !isInZooKeeper
                && cluster.observe()
                        .quorum()
                        .value()
                        .filter(quorum -> quorum.leadership().leaderId() >= 0
                                && quorum.voters().size() > 1)
                        .isEmpty()) {
            lose("the metadata on the ephemeral storage of node " + node.nodeId);
        }
    }

    void started(SimulatedNode node, Map<String, String> before) {
        cluster.oldestRecords.forEach((topic, oldest) -> {
            long age = Duration.between(oldest, cluster.now()).toMillis();
            if (node.role.isBroker() && retention(node, before) >= age && retention(node, node.loaded) < age) {
                lose("records of " + topic + ", to the retention of broker " + node.nodeId);
            }
        });
    }

    private static String logDirs(Map<String, String> file) {
        return file.getOrDefault("log.dirs", "/tmp/kafka-logs");
    }

    private long retention(SimulatedNode node, Map<String, String> file) {
        return Stream.of(
                        millis(cluster.dynamic, node.nodeId + "/log.retention.ms", 1),
                        millis(cluster.dynamic, "cluster/log.retention.ms", 1),
                        millis(file, "log.retention.ms", 1),
                        millis(file, "log.retention.minutes", 60_000),
                        millis(file, "log.retention.hours", 3_600_000))
                .flatMap(Optional::stream)
                .findFirst()
                .orElse(Duration.ofDays(7).toMillis());
    }

    private static Optional<Long> millis(Map<String, String> settings, String key, long unit) {
        return Optional.ofNullable(settings.get(key))
                .map(value -> value.matches("\\d+") ? Long.parseLong(value) * unit : Long.MAX_VALUE);
    }

    private void lose(String what) {
        if (!areExpected) {
            throw new AssertionError("Lost without consent: " + what);
        }
    }
}
