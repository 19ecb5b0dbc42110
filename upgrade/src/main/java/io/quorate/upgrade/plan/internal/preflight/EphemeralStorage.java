// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.FileValues;
import io.quorate.upgrade.plan.internal.Observations;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.plan.internal.TopicRiskFindings;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the log dirs and metadata dirs that a restart discards because they are not on persistent storage, and decides whether data is lost
 * with them. Data is lost only if no other node has a copy.
 *
 * <p>{@link NextStartChecks} creates it during the preflight checks, and reports the directories under {@code NEXT_START} and the losses
 * under {@code DATA_LOSS}. Without it, a restart could delete the only copy of a partition or of the metadata without the operator's
 * consent. The constructor does all the work.
 */
final class EphemeralStorage {

    private final ClusterState state;
    private final UpgradeRequest request;

    /** The replicas that each broker loses. */
    private final Map<Integer, Set<TopicPartition>> discardedReplicas = new TreeMap<>();

    private final Map<Integer, Set<String>> discardedDirectories = new TreeMap<>();
    private final Map<Observation, Set<String>> topicsByLoss = new LinkedHashMap<>();

    private EphemeralStorage(ClusterState state, UpgradeRequest request) {
        this.state = state;
        this.request = request;
    }

    /** Finds what the restarts of the request discard. */
    static EphemeralStorage find(UpgradeSurvey survey, UpgradeRequest request, RestartedSettings settings) {
        EphemeralStorage storage = new EphemeralStorage(survey.state(), request);
        storage.recordEphemeralDirs(survey, settings);
        storage.recordLostOnlyCopies();
        return storage;
    }

    private void recordEphemeralDirs(UpgradeSurvey survey, RestartedSettings settings) {
        settings.nextStarts().forEach((node, nextStart) -> {
            Optional<RestartedSettings.Broker> broker =
                    Optional.ofNullable(settings.brokers().get(node));
            // The directories that the node uses at present. They come from the settings that the broker reports;
            // without these, they are taken to be those of the next start.
            NextStart runningConfig = broker.filter(_ -> survey.brokerSettings().containsKey(node))
                    .map(brokerSettings ->
                            FileValues.loadedBy(brokerSettings.before()).asNextStart())
                    .orElse(nextStart);
            if (broker.isPresent()) {
                recordEphemeralLogDirs(node, nextStart, runningConfig);
            }
            if (settings.roles().getOrDefault(node, NodeRole.BROKER).isController()) {
                PendingEdits.metadataDir(runningConfig)
                        .filter(nextStart::isEphemeral)
                        .ifPresent(dir -> recordEphemeralMetadataDir(node, dir));
            }
        });
    }

    private void recordLostOnlyCopies() {
        discardedReplicas.forEach((node, replicas) -> replicas.stream()
                .filter(replica -> !hasOtherCopy(node, replica))
                .forEach(replica -> topicsByLoss
                        .computeIfAbsent(
                                Observations.loss(TopicRiskFindings.onlyCopyLossCause(node), ""), _ -> new TreeSet<>())
                        .add(replica.topic())));
    }

    /** The directories that each node loses in its restart, by node id, whether or not their data has another copy. */
    Map<Integer, Set<String>> discardedDirectories() {
        return discardedDirectories;
    }

    /** The data that has no other copy. Each key is a sentence that describes a loss, and its value is the affected topics. */
    Map<Observation, Set<String>> topicsByLoss() {
        return topicsByLoss;
    }

    /** Records the broker's log dirs that do not survive its restart, and the replicas in them. */
    private void recordEphemeralLogDirs(int node, NextStart nextStart, NextStart runningConfig) {
        List<LogDir> reportedDirs = state.logDirs().orElse(Map.of()).get(node);
        if (reportedDirs == null) {
            // The log dirs were not observed, so assume that a configured dir which is ephemeral holds every replica
            // of the broker.
            PendingEdits.logDirs(runningConfig).stream()
                    .filter(nextStart::isEphemeral)
                    .forEach(dir -> recordDiscarded(node, dir, replicasAssignedTo(node)));
        } else {
            reportedDirs.stream()
                    .filter(dir -> nextStart.isEphemeral(dir.path()))
                    .forEach(dir -> recordDiscarded(
                            node,
                            dir.path(),
                            dir.problem().isPresent()
                                    // A failed log dir reports no replicas, so it is taken to hold those that no other
                                    // dir reports.
                                    ? replicasAssignedTo(node)
                                            .filter(replica -> reportedDirs.stream()
                                                    .noneMatch(other ->
                                                            other.sizes().containsKey(replica)))
                                    // An empty replica has no records to lose.
                                    : dir.sizes().entrySet().stream()
                                            .filter(size -> size.getValue() > 0)
                                            .map(Map.Entry::getKey)));
        }
    }

    private Stream<TopicPartition> replicasAssignedTo(int node) {
        return state.topics().orElse(Map.of()).values().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> partition.replicas().contains(node))
                        .map(partition -> topic.topicPartition(partition.index())));
    }

    private void recordDiscarded(int node, String directory, Stream<TopicPartition> replicas) {
        discardedDirectories.computeIfAbsent(node, _ -> new TreeSet<>()).add(directory);
        replicas.forEach(discardedReplicas.computeIfAbsent(node, _ -> new HashSet<>())::add);
    }

    /**
     * Whether another in-sync replica keeps the partition's records while this broker restarts. A replica that is ephemeral too still
     * counts, because the restarted broker copies the records back before the other one stops. It does not count if the request allows both
     * brokers to be down together.
     */
    private boolean hasOtherCopy(int node, TopicPartition replica) {
        // Two brokers with a replica may be down together if a wave can have several nodes, and the policy protects
        // either no topic or not this one.
        boolean mayStopTogether = request.parallelism().maxNodes() > 1
                && (request.policy().level() == SafetyLevel.NONE
                        || request.policy().interruptibleTopics().contains(replica.topic()));
        return state.topic(replica.topic())
                .filter(topic -> replica.partition() < topic.partitionCount())
                .map(topic -> topic.partitions().get(replica.partition()).isr().stream()
                        .anyMatch(other -> other != node
                                && !(mayStopTogether
                                        && discardedReplicas
                                                .getOrDefault(other, Set.of())
                                                .contains(replica))))
                // The partition is not listed. It was deleted, so nothing is lost, unless the list of topics may be
                // incomplete.
                .orElseGet(() -> InheritedConfigs.gapThatMayHideTopics(state).isEmpty());
    }

    /** Records that a controller loses its metadata dir. If no other voter is caught up, that is a loss which affects every topic. */
    private void recordEphemeralMetadataDir(int node, String directory) {
        recordDiscarded(node, directory, Stream.empty());
        boolean hasOtherCopy = state.quorum().value().stream()
                .anyMatch(quorum -> quorum.voters().stream()
                        .anyMatch(voter -> voter.nodeId() != node && quorum.isCaughtUp(voter, QuorumImpact.TOLERANCE)));
        if (!hasOtherCopy) {
            Set<String> topics = state.topics().orElse(Map.of()).keySet();
            topicsByLoss.put(
                    Observations.loss(
                            "the restart of controller " + node + " discards the only copy of the metadata", ""),
                    new TreeSet<>(topics.isEmpty() ? Set.of("__cluster_metadata") : topics));
        }
    }
}
