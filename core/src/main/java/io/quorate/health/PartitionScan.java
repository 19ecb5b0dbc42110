// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.OngoingReassignment;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link HealthCheck} that passes once over all partitions, and finds problems of leaders, ISRs and placement. It allocates
 * objects only for partitions that have a problem.
 */
final class PartitionScan {
    private final ClusterState state;
    private final Roster roster;
    private final BehindTally behind;
    private final Map<String, Map<Integer, List<Integer>>> addingReplicas = new HashMap<>();

    private final boolean[] hostsReplica;
    private final Set<Integer> unregisteredHolders = new TreeSet<>();
    private final OfflineTally offline;
    private final List<TopicPartition> underMinIsr = new ArrayList<>();
    private final List<TopicPartition> atMinIsr = new ArrayList<>();
    private final List<TopicPartition> underReplicated = new ArrayList<>();
    private final List<TopicPartition> rackUnsafe = new ArrayList<>();
    private final List<TopicPartition> single = new ArrayList<>();
    private final List<TopicPartition> singleInternal = new ArrayList<>();
    private final List<PlacementFinding.TopicSetting> minIsrWithoutSpare = new ArrayList<>();
    private final Set<Gap> gaps = new LinkedHashSet<>();
    private int partitionsWithLeader;
    private int imbalanced;

    private PartitionScan(ClusterState state, Roster roster, BehindTally behind) {
        this.state = state;
        this.roster = roster;
        this.behind = behind;
        this.offline = new OfflineTally(roster);
        this.hostsReplica = new boolean[roster.size()];
        for (OngoingReassignment reassignment : state.reassignments().orElse(List.of())) {
            addingReplicas
                    .computeIfAbsent(reassignment.partition().topic(), topic -> new HashMap<>())
                    .put(reassignment.partition().partition(), reassignment.adding());
        }
    }

    static PartitionScan of(ClusterState state, Roster roster, BehindTally behind) {
        PartitionScan scan = new PartitionScan(state, roster, behind);
        state.topics().orElse(Map.of()).values().forEach(scan::add);
        return scan;
    }

    private void add(Topic topic) {
        OptionalInt minIsr = state.minInSyncReplicas(topic.name());
        Optional<Gap> unreported = state.minIsr().unreported(topic.name());
        if (unreported.isPresent()) {
            gaps.add(unreported.get());
        } else if (minIsr.isEmpty() && state.topicConfigs().isComplete()) {
            // The configs have no gap but lack this topic, so it was created after they were read.
            gaps.add(new Gap(Gap.topicConfigsSubject(topic.name()), Gap.Category.VANISHED, "not read"));
        }
        state.minIsr().unknownCap(topic).ifPresent(gaps::add);
        Map<Integer, List<Integer>> moving = addingReplicas.getOrDefault(topic.name(), Map.of());
        int minReplicationFactor = Integer.MAX_VALUE;
        for (int index = 0; index < topic.partitionCount(); index++) {
            int replicas = topic.replicationFactor(index);
            minReplicationFactor = Math.min(minReplicationFactor, topic.targetReplicationFactor(index));
            addPlacement(topic, index);
            if (topic.leader(index) == Partition.NO_LEADER) {
                offline.add(topic, index);
            } else if (replicas > 0) {
                addLeadership(topic, index);
                addInSync(topic, index, minIsr.orElse(0), moving.get(index));
            }
        }
        // A replication factor of 0 means that the cluster does not report the replicas.
        if (minReplicationFactor == 0) {
            topic.replicaGap().ifPresent(gaps::add);
        }
        // Single replicas have a finding of their own.
        if (minIsr.isPresent()
                && minReplicationFactor > 1
                && minIsr.getAsInt() >= minReplicationFactor
                && topic.partitionCount() > 0) {
            minIsrWithoutSpare.add(
                    new PlacementFinding.TopicSetting(topic.name(), minIsr.getAsInt(), minReplicationFactor));
        }
    }

    private void addPlacement(Topic topic, int index) {
        int replicas = topic.replicationFactor(index);
        for (int position = 0; position < replicas; position++) {
            int nodeId = topic.replica(index, position);
            int at = roster.indexOf(nodeId);
            if (at >= 0) {
                hostsReplica[at] = true;
            } else {
                unregisteredHolders.add(nodeId);
            }
        }
        if (roster.racks() > 1 && !topic.isReassigning(index) && roster.isUnevenAcrossRacks(topic, index)) {
            rackUnsafe.add(topic.topicPartition(index));
        }
        if (topic.targetReplicationFactor(index) == 1) {
            (topic.isInternal() ? singleInternal : single).add(topic.topicPartition(index));
        }
    }

    private void addLeadership(Topic topic, int index) {
        partitionsWithLeader++;
        int preferred = topic.replica(index, 0);
        if (topic.leader(index) != preferred && topic.isInSync(index, preferred)) {
            imbalanced++;
        }
    }

    private void addInSync(Topic topic, int index, int highestMinIsr, @Nullable List<Integer> adding) {
        int replicas = topic.replicationFactor(index);
        int inSync = topic.inSyncCount(index);
        if (inSync >= replicas && inSync >= highestMinIsr) {
            return;
        }
        // Brokers may differ in min.insync.replicas. The highest value only rules out problems quickly; the leader's
        // value decides. If it is unknown, 0 keeps the partition from counting as under min ISR.
        int configured = state.minIsr().of(topic.name(), topic.leader(index)).orElse(0);
        int needed = state.minIsr().required(topic, index, configured);
        if (inSync < needed) {
            underMinIsr.add(topic.topicPartition(index));
        }
        if (inSync < replicas && behind.add(topic, index, adding)) {
            underReplicated.add(topic.topicPartition(index));
            if (inSync == needed) {
                atMinIsr.add(topic.topicPartition(index));
            }
        }
    }

    /** The brokers that hold a replica, registered or not. */
    Set<Integer> holders() {
        Set<Integer> holders = new TreeSet<>(unregisteredHolders);
        for (int i = 0; i < hostsReplica.length; i++) {
            if (hostsReplica[i]) {
                holders.add(roster.nodeId(i));
            }
        }
        return holders;
    }

    /** Returns the gaps that the scan found itself: topics whose replicas or effective {@code min.insync.replicas} are unknown. */
    List<Gap> gaps() {
        return List.copyOf(gaps);
    }

    List<HealthFinding> findings(double toleratedImbalance, BehindTally.Since since) {
        List<HealthFinding> findings = new ArrayList<>();
        offline.finding().ifPresent(findings::add);
        if (!underMinIsr.isEmpty()) {
            findings.add(new PartitionFinding.UnderMinIsr(underMinIsr));
        }
        if (!atMinIsr.isEmpty()) {
            findings.add(new PartitionFinding.AtMinIsr(atMinIsr));
        }
        if (!underReplicated.isEmpty()) {
            findings.add(new PartitionFinding.UnderReplicated(underReplicated, behind.brokers(since)));
        }
        if (!rackUnsafe.isEmpty()) {
            findings.add(new PlacementFinding.RackUnsafe(rackUnsafe, roster.racks()));
        }
        if (!minIsrWithoutSpare.isEmpty()) {
            findings.add(new PlacementFinding.MinIsrWithoutSpare(minIsrWithoutSpare));
        }
        if (!single.isEmpty() || !singleInternal.isEmpty()) {
            List<TopicPartition> all = new ArrayList<>(singleInternal);
            all.addAll(single);
            findings.add(new PlacementFinding.SingleReplica(all, singleInternal.size()));
        }
        // A partition is imbalanced if its preferred leader is in sync but does not lead.
        if (imbalanced > toleratedImbalance * partitionsWithLeader) {
            findings.add(new PlacementFinding.LeadersImbalanced(imbalanced, partitionsWithLeader));
        }
        return findings;
    }
}
