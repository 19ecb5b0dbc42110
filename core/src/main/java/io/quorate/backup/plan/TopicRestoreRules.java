// SPDX-License-Identifier: Apache-2.0
package io.quorate.backup.plan;

import io.quorate.backup.ClusterBackup;
import io.quorate.backup.ConfigBackup;
import io.quorate.backup.ConfigScope;
import io.quorate.backup.TopicBackup;
import io.quorate.cluster.ConfigSet;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.cluster.Topic;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.ReplicaIntake;
import io.quorate.internal.topic.ReplicationFactorEvidence;
import io.quorate.internal.topic.StreamsApplications;
import io.quorate.problem.Problem;
import io.quorate.problem.Subject;
import io.quorate.topic.Risk;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the topics for {@link RestorePlanner}: creates missing topics, and compares the partition count and replication factor of existing
 * ones with the backup. Adding partitions needs consent, and so does creating a topic under its {@link RunningConsumers}. Any other
 * difference is only reported.
 */
final class TopicRestoreRules {
    private static final RestoreSection SECTION = RestoreSection.TOPICS;

    private final ClusterBackup backup;
    private final RestoreTarget target;
    private final RestoreOptions options;
    private final Optional<Gap> replicaGap;

    TopicRestoreRules(ClusterBackup backup, RestoreTarget target, RestoreOptions options) {
        this.backup = backup;
        this.target = target;
        this.options = options;
        this.replicaGap = target.state().replicaGap();
    }

    void decide(Steps steps) {
        var saved = steps.savedOrReportGaps(SECTION, backup.topics());
        if (saved.isEmpty()) {
            return;
        }
        var seen = steps.observedOrRefuse(SECTION, target.cluster().topics());
        if (seen.isEmpty()) {
            return;
        }
        LogStartRules logStarts = new LogStartRules(backup, target, options);
        RunningConsumers consumers = new RunningConsumers(backup, target, options, logStarts);
        saved.get().forEach((name, topic) -> {
            Topic there = target.state().topics().orElse(Map.of()).get(name);
            if (there != null) {
                planPartitionCount(topic, there, logStarts, steps);
                compareReplicationFactors(topic, there, steps);
                if (topic.replicas().size() > there.partitionCount()) {
                    warnOfStreamsApplications(name, seen.get().keySet(), steps);
                }
            } else if (steps.confirmAbsentOrRefuse(
                    new RestoreItem.OfTopic(name), Observed.of(name, gapsThatMayHide(name)))) {
                planMissingTopic(name, topic, consumers, steps);
            }
        });
        seen.get().keySet().stream()
                .filter(name -> !saved.get().containsKey(name))
                .forEach(name -> steps.keepUnlessLimited(Phrases.topic(name)));
    }

    private void warnOfStreamsApplications(String topic, Set<String> topics, Steps steps) {
        var groups = target.cluster().groups().orElse(Map.of());
        List<String> readers = groups.entrySet().stream()
                .filter(group -> group.getValue().offsets().orElse(Map.of()).keySet().stream()
                        .anyMatch(one -> one.topic().equals(topic)))
                .map(Map.Entry::getKey)
                .toList();
        new StreamsApplications(groups.keySet(), topics)
                .warningsForAddedPartitions(topic, readers)
                .forEach(warning -> steps.warn(new RestoreItem.OfTopic(topic), warning));
    }

    private void planMissingTopic(String name, TopicBackup topic, RunningConsumers consumers, Steps steps) {
        RestoreItem item = new RestoreItem.OfTopic(name);
        ConfigBackup configs =
                backup.configs(ConfigScope.TOPIC).orElse(Map.of()).get(name);
        Set<Integer> factors = topic.replicas().stream().map(List::size).collect(Collectors.toCollection(TreeSet::new));
        Optional<Objection> ofBrokers = findObjectionOfBrokers(topic, factors);
        if (configs == null) {
            steps.refuse(
                    item,
                    Problem.Kind.UNSAFE,
                    "its configs are not in the backup, and the defaults might delete records",
                    "create it manually with the right configs");
        } else if (factors.contains(0)) {
            steps.refuse(
                    item,
                    Problem.Kind.UNSAFE,
                    "its replication factor is unknown: the source cluster did not report replica lists",
                    "create the topic, and plan again");
        } else if (ofBrokers.isPresent()) {
            steps.refuse(
                    item,
                    Problem.Kind.INVALID,
                    ofBrokers.get().reason(),
                    ofBrokers.get().remedy());
        } else if (factors.size() != 1) {
            steps.refuse(
                    item,
                    Problem.Kind.UNSUPPORTED,
                    "its partitions have different replication factors: " + factors,
                    "Kafka cannot create such a topic: create it manually"
                            + " with the lowest, and add replicas by reassignment");
        } else {
            consumers.createOrRefuse(
                    new RestoreStep.CreateTopic(name, topic.replicas(), options.placement(), configs.values()), steps);
        }
    }

    private record Objection(String reason, String remedy) {}

    /** Returns why the target's brokers cannot take the replicas of a missing topic, which has these replication factors. */
    private Optional<Objection> findObjectionOfBrokers(TopicBackup topic, Set<Integer> factors) {
        Set<Integer> online = target.state().onlineBrokers();
        Set<Integer> unavailableBrokers = new TreeSet<>();
        topic.replicas().forEach(unavailableBrokers::addAll);
        Set<Integer> closed = new TreeSet<>(online);
        closed.removeAll(ReplicaIntake.brokers(target.state(), ReplicaIntake::isPossible));
        boolean namesClosedBroker = !Collections.disjoint(unavailableBrokers, closed);
        String whyClosed = "the log dirs of " + Text.named("broker", closed) + " are cordoned or have failed";
        unavailableBrokers.removeAll(online);
        if (options.placement() == Placement.AS_IN_BACKUP && !unavailableBrokers.isEmpty()) {
            return Optional.of(new Objection(
                    "it had replicas on brokers " + unavailableBrokers + ", but the online brokers are "
                            + new TreeSet<>(online),
                    "start these brokers, or let the brokers choose (Placement.BROKERS_CHOOSE)"));
        }
        if (factors.stream().anyMatch(factor -> factor > online.size())) {
            return Optional.of(new Objection(
                    "its replication factor is " + Text.and(factors) + ", but only "
                            + Text.count(online.size(), "broker is", "brokers are") + " online",
                    "start more brokers, or create it with fewer replicas and raise the replication factor later"));
        }
        if (factors.stream().anyMatch(factor -> factor > online.size() - closed.size())) {
            return Optional.of(
                    new Objection(
                            "its replication factor is " + Text.and(factors) + ", but " + whyClosed + ", which leaves "
                                    + Text.count(online.size() - closed.size(), "broker"),
                            "remove cordoned.log.dirs or repair the disks, or create it with fewer replicas and raise the replication factor later"));
        }
        if (options.placement() == Placement.AS_IN_BACKUP && namesClosedBroker) {
            return Optional.of(
                    new Objection(
                            whyClosed + ", and it had replicas there",
                            "remove cordoned.log.dirs or repair the disks, or let the brokers choose (Placement.BROKERS_CHOOSE)"));
        }
        return Optional.empty();
    }

    private void planPartitionCount(TopicBackup topic, Topic there, LogStartRules logStarts, Steps steps) {
        RestoreItem item = new RestoreItem.OfTopic(there.name());
        int wanted = topic.replicas().size();
        int now = there.partitionCount();
        ConfigSet configs = target.state().topicConfigs().orElse(Map.of()).get(there.name());
        boolean compacted =
                wanted > now && configs != null && new InheritedConfigs(target.state()).isCompactedOnAnyBroker(configs);
        List<Risk> risks = compacted ? List.of(Risk.ORDERING, Risk.DATA_LOSS) : List.of(Risk.ORDERING);
        boolean accepted = options.acceptedRisks(item).containsAll(risks);
        Optional<String> skipping = wanted > now ? logStarts.describeSkippingByGrowth(there.name()) : Optional.empty();
        List<Risk> allRisks = Stream.concat(risks.stream(), skipping.map(_ -> Risk.SKIPPED_RECORDS).stream())
                .toList();
        String furtherReason = skipping.map("; "::concat).orElse("");
        if (compacted && !accepted) {
            String reason = "it is compacted and has fewer partitions; more would leave old values of keys behind"
                    + furtherReason;
            steps.refuse(
                    item,
                    Problem.Kind.NEEDS_CONSENT,
                    reason,
                    steps.askForConsent(item, allRisks) + "; for a topic of Kafka Streams, reset the"
                            + " application instead, which recreates it");
        } else if (wanted > now && accepted) {
            steps.addAcceptedRisks(item, risks);
            ReplicationFactorEvidence.findObjectionToAddingPartitions(
                            there, target.state().reassignments())
                    .ifPresentOrElse(
                            reason -> steps.refuse(item, reason.kind(), reason.message(), "then plan again"),
                            () -> logStarts.growOrRefuse(
                                    new RestoreStep.AddPartitions(there.name(), now, wanted), steps));
        } else if (wanted > now) {
            steps.refuse(
                    item,
                    Problem.Kind.NEEDS_CONSENT,
                    "expected " + Text.count(wanted, "partition") + ", found " + now
                            + "; adding partitions maps keys to different partitions" + furtherReason,
                    steps.askForConsent(item, allRisks));
        } else if (wanted < now && ClusterIdentityRules.isSameTopic(backup, target, there)) {
            steps.addNotPossible(
                    item, "it has grown from " + wanted + " to " + now + " partitions, and Kafka cannot remove any");
        } else if (wanted < now) {
            steps.refuse(
                    item,
                    Problem.Kind.INVALID,
                    "expected " + Text.count(wanted, "partition") + ", found " + now
                            + "; Kafka cannot remove partitions",
                    "keep it, or delete it with its records and plan again");
        } else {
            steps.addSame(item);
        }
    }

    private static void compareReplicationFactors(TopicBackup topic, Topic there, Steps steps) {
        RestoreItem item = new RestoreItem.OfTopic(there.name());
        // An empty replica list in the backup, like a replication factor of 0 at the target, means that the cluster did
        // not report the replicas. There is then nothing to compare.
        if (there.replicaGap().isPresent() && !topic.replicas().contains(List.of())) {
            steps.keep("the replication factor of " + item.subject() + ", which the cluster does not report");
        }
        List<Integer> partitionsWithFewerReplicas = there.partitions().stream()
                .map(partition -> partition.index())
                .filter(index -> index < topic.replicas().size()
                        && there.replicationFactor(index) > 0
                        && there.targetReplicationFactor(index)
                                < topic.replicas().get(index).size())
                .toList();
        if (!partitionsWithFewerReplicas.isEmpty()) {
            int first = partitionsWithFewerReplicas.getFirst();
            steps.refuse(
                    new RestoreItem.Other(SECTION, item.subject() + " replicas"),
                    Problem.Kind.UNSUPPORTED,
                    "fewer replicas than in the backup in " + Text.named("partition", partitionsWithFewerReplicas)
                            + " (partition " + first
                            + " has " + there.targetReplicationFactor(first) + " instead of "
                            + topic.replicas().get(first).size() + ")",
                    "raise the replication factor by reassignment");
        }
    }

    /**
     * Returns the gaps that could hide this topic at the target. Neither the denial of another topic nor unreported or unconfirmed replica
     * lists say anything about whether this topic exists.
     */
    List<Gap> gapsThatMayHide(String name) {
        return target.cluster().topics().gaps().stream()
                .filter(gap -> !replicaGap.equals(Optional.of(gap)))
                .filter(gap -> !GapSubjects.isOfReplicationFactor(gap))
                .filter(gap -> gap.category() != Gap.Category.DENIED
                        || !(gap.subject() instanceof Subject.Topic)
                        || GapSubjects.isOfTopic(gap, name))
                .toList();
    }
}
