// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.availability.QuorumImpact;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.LogDir;
import io.quorate.internal.InheritedConfigs;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.plan.internal.PendingEdits;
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

/** Finds what restarts discard because it is not on persistent storage. That is a loss only where no other node has a copy. */
final class EphemeralStorage {

    private final ClusterState state;
    private final UpgradeRequest request;

    /** The replicas that each broker loses. */
    private final Map<Integer, Set<TopicPartition>> discarded = new TreeMap<>();

    private final Map<Integer, Set<String>> directories = new TreeMap<>();
    private final Map<String, Set<String>> losses = new LinkedHashMap<>();

    EphemeralStorage(UpgradeSurvey survey, UpgradeRequest request, RestartedSettings settings) {
        this.state = survey.state();
        this.request = request;
        settings.nextStarts().forEach((node, next) -> {
            Optional<RestartedSettings.Broker> broker =
                    Optional.ofNullable(settings.brokers().get(node));
            NextStart running = broker.filter(any -> survey.brokerSettings().containsKey(node))
                    .map(read -> PendingEdits.startWith(PendingEdits.loaded(read.before(), PendingEdits.KEYS)))
                    .orElse(next);
            if (broker.isPresent()) {
                replicas(node, next, running);
            }
            if (settings.roles().getOrDefault(node, NodeRole.BROKER).isController()) {
                PendingEdits.metadataDir(running).filter(next::isEphemeral).ifPresent(dir -> metadata(node, dir));
            }
        });
        discarded.forEach((node, replicas) -> replicas.stream()
                .filter(replica -> !hasOtherCopy(node, replica))
                .forEach(replica -> losses.computeIfAbsent(
                                "the restart of broker " + node + " discards the only copy of its records",
                                any -> new TreeSet<>())
                        .add(replica.topic())));
    }

    /** The directories that each node loses. */
    Map<Integer, Set<String>> directories() {
        return directories;
    }

    /** The topics of each sentence. */
    Map<String, Set<String>> losses() {
        return losses;
    }

    private void replicas(int node, NextStart next, NextStart running) {
        List<LogDir> reported = state.logDirs().orElse(Map.of()).get(node);
        if (reported == null) {
            PendingEdits.logDirs(running).stream()
                    .filter(next::isEphemeral)
                    .forEach(dir -> discard(node, dir, assignedTo(node)));
        } else {
            reported.stream()
                    .filter(dir -> next.isEphemeral(dir.path()))
                    .forEach(dir -> discard(
                            node,
                            dir.path(),
                            dir.problem().isPresent()
                                    // A failed log dir reports nothing, so it has the replicas that no other reports.
                                    ? assignedTo(node).filter(replica -> reported.stream()
                                            .noneMatch(other -> other.sizes().containsKey(replica)))
                                    : dir.sizes().entrySet().stream()
                                            .filter(size -> size.getValue() > 0)
                                            .map(Map.Entry::getKey)));
        }
    }

    private Stream<TopicPartition> assignedTo(int node) {
        return state.topics().orElse(Map.of()).values().stream().flatMap(topic -> topic.partitions().stream()
                .filter(partition -> partition.replicas().contains(node))
                .map(partition -> topic.topicPartition(partition.index())));
    }

    private void discard(int node, String directory, Stream<TopicPartition> replicas) {
        directories.computeIfAbsent(node, any -> new TreeSet<>()).add(directory);
        replicas.forEach(discarded.computeIfAbsent(node, any -> new HashSet<>())::add);
    }

    /** A broker that loses its replica too still counts, because it copies it back, unless both may be down together. */
    private boolean hasOtherCopy(int node, TopicPartition replica) {
        boolean mayStopTogether = request.parallelism().maxNodes() > 1
                && (request.policy().level() == SafetyLevel.NONE
                        || request.policy().interruptibleTopics().contains(replica.topic()));
        return state.topic(replica.topic())
                .filter(topic -> replica.partition() < topic.partitionCount())
                .map(topic -> topic.partitions().get(replica.partition()).isr().stream()
                        .anyMatch(other -> other != node
                                && !(mayStopTogether
                                        && discarded
                                                .getOrDefault(other, Set.of())
                                                .contains(replica))))
                // The topic is deleted, unless it may be hidden.
                .orElseGet(() -> InheritedConfigs.unseen(state).isEmpty());
    }

    private void metadata(int node, String directory) {
        discard(node, directory, Stream.empty());
        boolean hasOtherCopy = state.quorum().value().stream().anyMatch(quorum -> quorum.voters().stream()
                .anyMatch(voter -> voter.nodeId() != node && quorum.isCaughtUp(voter, QuorumImpact.TOLERANCE)));
        if (!hasOtherCopy) {
            Set<String> topics = state.topics().orElse(Map.of()).keySet();
            losses.put(
                    "the restart of controller " + node + " discards the only copy of the metadata",
                    new TreeSet<>(topics.isEmpty() ? Set.of("__cluster_metadata") : topics));
        }
    }
}
