// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.LogDir;
import io.quorate.health.LogDirFinding.Filling.Explanation;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ReplicaIntake;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/** Explains the fullest log dir for {@link LogDirFinding.Filling}: what fills it, and which reassignment goal could free enough space. */
final class FillingDisk {
    private static final int TOPICS_SHOWN = 3;

    /** The suggested target usage is this far below the warning threshold, so that new records do not raise the warning again at once. */
    private static final double MARGIN = 0.05;

    private final int nodeId;
    private final LogDir dir;
    private final Map<Integer, List<LogDir>> logDirsByBroker;
    private final double targetUsage;

    /** The bytes that must go to end the warning. */
    private final long excess;

    /** {@code usableWarning} is the usable fraction of a volume below which the health check warns. */
    FillingDisk(int nodeId, LogDir dir, Map<Integer, List<LogDir>> logDirsByBroker, double usableWarning) {
        this.nodeId = nodeId;
        this.dir = dir;
        this.logDirsByBroker = logDirsByBroker;
        this.targetUsage = Math.max(1, Math.round(100 * (1 - usableWarning - MARGIN))) / 100.0;
        this.excess = -room(dir, 1 - usableWarning);
    }

    Explanation explain(Optional<String> tiered) {
        return new Explanation(describeContents(), suggestGoal(), tiered);
    }

    private String describeContents() {
        Map<String, Long> topics = new TreeMap<>();
        dir.sizes().forEach((partition, size) -> topics.merge(partition.topic(), size, Long::sum));
        List<String> largest = topics.entrySet().stream()
                .filter(topic -> topic.getValue() > 0)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(TOPICS_SHOWN)
                .map(topic -> topic.getKey() + " " + Text.bytes(topic.getValue()))
                .toList();
        long replicas = sum(dir.sizes());
        LogDir.Space space = dir.space().orElseThrow();
        // On a compressing file system, the replicas can exceed the space in use.
        long other = Math.max(0, space.totalBytes() - space.usableBytes() - replicas);
        return "On broker " + nodeId + ", " + FindingPhrases.truncate(dir.path()) + " holds " + Text.bytes(replicas)
                + " of replicas"
                + (largest.isEmpty() ? "" : " (largest topics: " + Text.list(largest) + ")")
                + "; other files and reserved space take " + Text.bytes(other) + " of its volume.";
    }

    private String suggestGoal() {
        if (sum(dir.sizes()) < excess) {
            return "Moving or deleting its replicas would not free enough.";
        }
        String relieve = "ReassignmentGoal.relieveDisks(" + targetUsage + ")";
        boolean toOthers = canTakeExcess(
                logDirsByBroker.keySet().stream().filter(id -> id != nodeId).toList());
        if (canTakeExcess(List.of(nodeId))) {
            return "Plan ReassignmentGoal.evenLogDirs(" + nodeId + ") to use the broker's other disks"
                    + (toOthers ? ", or " + relieve + " to use other brokers." : ".");
        }
        return toOthers
                ? "Plan " + relieve + " to move replicas to other brokers."
                : "No other broker is known to be able to take enough replicas: add one, then plan " + relieve + ".";
    }

    /**
     * Whether the log dirs of these brokers have room for enough of this log dir's replicas to end the warning. A replica can move to a
     * broker if it fits into one usable log dir there, and if that broker has no other replica of the partition. This is an estimate: only
     * a plan considers racks, and how the replicas fit together.
     */
    private boolean canTakeExcess(List<Integer> brokers) {
        Map<TopicPartition, Long> movable = new HashMap<>();
        long totalRoom = 0;
        for (int broker : brokers) {
            List<LogDir> dirs = logDirsByBroker.getOrDefault(broker, List.of());
            var rooms = dirs.stream()
                    .filter(ReplicaIntake::isOpen)
                    .mapToLong(other -> Math.max(0, room(other, targetUsage)))
                    .summaryStatistics();
            Map<TopicPartition, Long> fitting = new HashMap<>(dir.sizes());
            fitting.values().removeIf(size -> size > rooms.getMax());
            if (broker != nodeId) {
                dirs.forEach(other ->
                        fitting.keySet().removeIf(name -> other.size(name).isPresent()));
            }
            movable.putAll(fitting);
            totalRoom += Math.min(rooms.getSum(), sum(fitting));
        }
        return Math.min(totalRoom, sum(movable)) >= excess;
    }

    /** The bytes that a log dir can take up to this usage; negative above it. */
    private static long room(LogDir dir, double usage) {
        return dir.space()
                .map(space -> space.usableBytes() - (long) (space.totalBytes() * (1 - usage)))
                .orElse(0L);
    }

    private static long sum(Map<TopicPartition, Long> sizes) {
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
