// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.Topic;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Counts each broker's out-of-sync replicas and finds the likely causes. {@link PartitionScan} fills it during one health check. */
final class BehindTally {
    /** A smaller difference in size is ignored, because it may be only the segment that is being written or deleted. */
    private static final long FAR_BEHIND_BYTES = 1 << 20;

    private final ClusterState state;
    private final Roster roster;
    private final LogDirRules logDirs;
    private final Throttles throttles;
    private final Map<Integer, Tally> byBroker = new TreeMap<>();

    BehindTally(ClusterState state, Roster roster, LogDirRules logDirs, Throttles throttles) {
        this.state = state;
        this.roster = roster;
        this.logDirs = logDirs;
        this.throttles = throttles;
    }

    private static final class Tally {
        private final Set<BehindBroker.Cause> causes = EnumSet.noneOf(BehindBroker.Cause.class);
        private int outOfSyncReplicas;
        private long missingBytes;
    }

    /** What the health checks remember, and the current time. They show how long a broker has been behind, and whether it restarted. */
    record Since(HealthMemory memory, Instant now) {}

    /**
     * Counts the out-of-sync replicas of a partition against their brokers.
     *
     * @param adding the replicas that a reassignment is adding, which are expected to be out of sync; null if there is no reassignment
     * @return whether any replica was counted; false if every out-of-sync replica is being added
     */
    boolean add(Topic topic, int index, @Nullable List<Integer> adding) {
        boolean found = false;
        for (int position = 0; position < topic.replicationFactor(index); position++) {
            int nodeId = topic.replica(index, position);
            if (!topic.isInSync(index, nodeId) && (adding == null || !adding.contains(nodeId))) {
                Tally tally = byBroker.computeIfAbsent(nodeId, id -> new Tally());
                tally.outOfSyncReplicas++;
                tally.missingBytes += missingBytes(topic, index, nodeId);
                if (adding != null) {
                    tally.causes.add(BehindBroker.Cause.REASSIGNMENT);
                }
                if (throttles.limitsFollower(topic.name(), index, topic.leader(index), nodeId)) {
                    tally.causes.add(BehindBroker.Cause.THROTTLED);
                }
                found = true;
            }
        }
        return found;
    }

    /** Returns how much smaller the broker's replica is than the largest; 0 if its log dirs were not read, or the difference is small. */
    private long missingBytes(Topic topic, int index, int nodeId) {
        List<LogDir> dirs = state.logDirs().orElse(Map.of()).get(nodeId);
        if (dirs == null) {
            return 0;
        }
        TopicPartition partition = topic.topicPartition(index);
        long own = dirs.stream().mapToLong(dir -> dir.size(partition).orElse(0)).sum();
        long missing = state.sizeOf(partition).orElse(0) - own;
        return missing < FAR_BEHIND_BYTES ? 0 : missing;
    }

    Set<Integer> nodeIds() {
        return byBroker.keySet();
    }

    /** The brokers that are behind, the one with the most out-of-sync replicas first. */
    List<BehindBroker> brokers(Since since) {
        return byBroker.entrySet().stream()
                .map(entry -> diagnoseBroker(entry.getKey(), entry.getValue(), since))
                .sorted(Comparator.comparingInt(BehindBroker::partitions)
                        .reversed()
                        .thenComparingInt(BehindBroker::nodeId))
                .toList();
    }

    private BehindBroker diagnoseBroker(int nodeId, Tally tally, Since since) {
        Set<BehindBroker.Cause> causes = EnumSet.copyOf(tally.causes);
        if (!roster.isOnline(nodeId)) {
            causes.add(BehindBroker.Cause.BROKER_DOWN);
        } else if (roster.silent().containsKey(nodeId)) {
            // The broker is listed as online, but has stopped fetching the metadata log.
            causes.add(BehindBroker.Cause.BROKER_SILENT);
        } else if (since.memory().phase(nodeId).isPresent()) {
            // A phase is a stage of an outage or restart (BrokerPhase). An online broker has one only if an earlier
            // check found it offline and it has not caught up since.
            causes.add(BehindBroker.Cause.RESTARTED);
        }
        if (logDirs.hasFailed(nodeId)) {
            causes.add(BehindBroker.Cause.LOG_DIR_FAILED);
        } else if (tally.missingBytes > 0) {
            causes.add(BehindBroker.Cause.FAR_BEHIND);
        }
        if (logDirs.isFull(nodeId)) {
            causes.add(BehindBroker.Cause.LOG_DIR_FULL);
        }
        if (causes.isEmpty()) {
            causes.add(BehindBroker.Cause.UNEXPLAINED);
        }
        return new BehindBroker(
                nodeId,
                tally.outOfSyncReplicas,
                HealthMemory.durationSince(since.memory().behindSince(), nodeId, since.now()),
                tally.missingBytes,
                causes);
    }
}
