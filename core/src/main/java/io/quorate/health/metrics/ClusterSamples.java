// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.metrics;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Topic;
import io.quorate.health.ClusterHealth;
import io.quorate.health.SightFinding;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Adds the values about brokers, log dirs and partitions to the {@link Samples} of one snapshot. Only topics that have a problem or a
 * reassignment get their own series.
 */
final class ClusterSamples {
    /** The host and port of a broker that is not registered. */
    private static final String NOWHERE = "unknown";

    private final ClusterState state;
    private final boolean stale;
    private final Samples samples;

    /**
     * @param stale whether the brokers' metadata may be out of date, because the quorum is unreadable or has no leader. Problems are then
     *     still reported, but values that look healthy are unknown
     */
    ClusterSamples(ClusterState state, boolean stale, Samples samples) {
        this.state = state;
        this.stale = stale;
        this.samples = samples;
    }

    void putBrokers(Set<Integer> missing) {
        state.brokers().value().ifPresent(all -> {
            int online = (int) all.stream().filter(Broker::isOnline).count();
            samples.put(Family.BROKERS, unknownIfStale(online));
            samples.put(Family.BROKERS_FENCED, unknownIfStale(all.size() - online));
            samples.put(Family.BROKERS_EXPECTED, unknownIfStale(online + missing.size()));
            Set<Integer> unregistered = new TreeSet<>(missing);
            for (Broker broker : all) {
                unregistered.remove(broker.nodeId());
                samples.put(
                        Family.BROKER_ONLINE,
                        broker.isOnline() ? unknownIfStale(1) : 0,
                        String.valueOf(broker.nodeId()),
                        broker.endpoint().host(),
                        String.valueOf(broker.endpoint().port()));
            }
            unregistered.forEach(
                    nodeId -> samples.put(Family.BROKER_ONLINE, 0, String.valueOf(nodeId), NOWHERE, NOWHERE));
        });
    }

    private double unknownIfStale(double value) {
        return stale ? Samples.UNKNOWN : value;
    }

    void putLogDirs() {
        state.logDirs().orElse(Map.of()).forEach((nodeId, dirs) -> dirs.forEach(dir -> putLogDir(nodeId, dir)));
    }

    private void putLogDir(int nodeId, LogDir dir) {
        String broker = String.valueOf(nodeId);
        samples.put(Family.LOG_DIR_ONLINE, dir.problem().isPresent() ? 0 : 1, broker, dir.path());
        dir.space()
                .filter(space -> space.totalBytes() > 0)
                .ifPresent(space -> samples.put(
                        Family.LOG_DIR_USABLE, (double) space.usableBytes() / space.totalBytes(), broker, dir.path()));
    }

    void putPartitions(int maxTopics, ClusterHealth health) {
        state.topics().value().ifPresent(topics -> {
            Tally tally = new Tally();
            topics.values().forEach(tally::add);
            boolean complete = !stale && state.topics().isComplete() && !lacksTopicsInScope(health);
            samples.put(Family.TOPICS, unknownIfStale(topics.size()));
            samples.put(Family.PARTITIONS, unknownIfStale(tally.partitions));
            samples.putByTopic(Family.OFFLINE, tally.offline, complete, maxTopics);
            samples.putByTopic(
                    Family.UNDER_REPLICATED, tally.underReplicated, complete && !tally.replicasUnknown, maxTopics);
            samples.putByTopic(Family.UNDER_MIN_ISR, tally.underMinIsr, complete && !tally.minIsrUnknown, maxTopics);
            samples.putByTopic(Family.AT_MIN_ISR, tally.atMinIsr, complete && !tally.minIsrUnknown, maxTopics);
        });
        state.reassignments().value().ifPresent(ongoing -> {
            Map<String, Integer> byTopic = new HashMap<>();
            for (OngoingReassignment reassignment : ongoing) {
                byTopic.merge(reassignment.partition().topic(), 1, Integer::sum);
            }
            samples.putByTopic(
                    Family.REASSIGNING, byTopic, !stale && state.reassignments().isComplete(), maxTopics);
        });
    }

    /** The health policy decides whether hidden topics count. */
    private boolean lacksTopicsInScope(ClusterHealth health) {
        return health.finding(SightFinding.NotObserved.class)
                .flatMap(finding -> state.topicVisibility().gap().filter(finding.gaps()::contains))
                .isPresent();
    }

    private final class Tally {
        private final Map<String, Integer> offline = new HashMap<>();
        private final Map<String, Integer> underReplicated = new HashMap<>();
        private final Map<String, Integer> underMinIsr = new HashMap<>();
        private final Map<String, Integer> atMinIsr = new HashMap<>();
        private int partitions;
        private boolean minIsrUnknown;
        private boolean replicasUnknown;

        private void add(Topic topic) {
            partitions += topic.partitionCount();
            int minIsr = state.minInSyncReplicas(topic.name()).orElse(-1);
            replicasUnknown |= topic.replicaGap().isPresent();
            minIsrUnknown |= minIsr < 0
                    || replicasUnknown
                    || state.minIsr().unknownCap(topic).isPresent();
            for (int index = 0; index < topic.partitionCount(); index++) {
                int replicas = topic.replicationFactor(index);
                int isr = inSync(topic, index, replicas);
                count(offline, topic, topic.leader(index) < 0);
                boolean lacking = isr < topic.targetReplicationFactor(index);
                count(underReplicated, topic, lacking);
                // minIsr is the highest value of any broker, or -1 if unknown; it only rules out problems quickly, and
                // the leader's value decides. No replicas means that the cluster does not report them.
                if (minIsr >= 0 && replicas > 0 && isr < Math.max(replicas, minIsr)) {
                    int configured =
                            state.minIsr().of(topic.name(), topic.leader(index)).orElse(minIsr);
                    int needed = state.minIsr().required(topic, index, configured);
                    count(underMinIsr, topic, isr < needed);
                    count(atMinIsr, topic, lacking && isr == needed);
                }
            }
        }

        private static int inSync(Topic topic, int index, int replicas) {
            int isr = 0;
            for (int position = 0; position < replicas; position++) {
                if (topic.isInSync(index, topic.replica(index, position))) {
                    isr++;
                }
            }
            return isr;
        }

        private static void count(Map<String, Integer> byTopic, Topic topic, boolean counts) {
            if (counts) {
                byTopic.merge(topic.name(), 1, Integer::sum);
            }
        }
    }
}
