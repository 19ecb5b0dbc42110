// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.execute;

import io.quorate.cluster.Topic;
import io.quorate.reassignment.internal.run.ReplicaTarget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;

/**
 * Records the harm that the requests of a run do to a {@link ControllerModel}. It judges what becomes of a partition, and uses none of
 * the product's rules. A run is not blamed for what {@link Weather} does to a partition after the run last saw it.
 */
final class HarmModel {
    /** What a run must never do. */
    enum Kind {
        /** A step removed the leader, and its successor deleted records. */
        LOSS_BY_STEP,
        /** An elected leader deleted records. */
        LOSS_BY_ELECTION,
        /** A request left fewer replicas in sync than before, and too few for {@code acks=all}. */
        STOPPED_WRITES,
        /** The reassignment of another client was cancelled or overwritten. */
        FOREIGN_CANCELLATION,
        /** The finished move of another client was taken back to the replicas from before the run. */
        FOREIGN_REVERSAL
    }

    record Harm(Kind kind, TopicPartition partition, String detail) {}

    /** A reassignment of the run that is not complete yet, with the size of the ISR when it was requested. */
    private record Step(int inSync, String description) {}

    private static final int HOURS_OF_OLD_RECORDS = 240;

    /** The brokers that the run is to empty, also of the replicas that other clients put there. */
    final Set<Integer> drained = new HashSet<>();

    private final ControllerModel cluster;
    private final List<Harm> found = new ArrayList<>();
    private final Map<TopicPartition, Step> steps = new HashMap<>();
    private final Map<TopicPartition, Set<Set<Integer>>> attempted = new HashMap<>();
    private final Map<TopicPartition, List<Integer>> originals = new HashMap<>();
    private final Set<TopicPartition> requestedLastByTheRun = new HashSet<>();
    private final Map<TopicPartition, List<Integer>> targetsOfOthers = new HashMap<>();
    private final Map<TopicPartition, Integer> inSyncAsShown = new HashMap<>();

    /** Brokers answer one look late, so a disturbance is first unknown to them, and then unseen until the run reads the topic. */
    private final Set<TopicPartition> unknownToBrokers = new HashSet<>();

    private final Set<TopicPartition> unseen = new HashSet<>();
    private boolean isWatching;

    HarmModel(ControllerModel cluster) {
        this.cluster = cluster;
    }

    /** From now on harms are recorded, and a leader with a short retention deletes the old records. */
    void watch() {
        isWatching = true;
        originals.putAll(cluster.replicas());
        afterCall();
    }

    List<Harm> found() {
        return List.copyOf(found);
    }

    /** Returns the partitions that are being copied because the run asked for it. */
    List<TopicPartition> copiesOfTheRun() {
        return cluster.partitions.entrySet().stream()
                .filter(entry -> !entry.getValue().adding.isEmpty())
                .map(Map.Entry::getKey)
                .filter(requestedLastByTheRun::contains)
                .toList();
    }

    void disturb(TopicPartition name) {
        unknownToBrokers.add(name);
        unseen.add(name);
        steps.remove(name);
        applyRetention(cluster.partition(name.topic(), name.partition()));
    }

    void disturbAll() {
        cluster.partitions.keySet().forEach(this::disturb);
    }

    void forget(String topic) {
        cluster.partitions.keySet().stream()
                .filter(name -> name.topic().equals(topic))
                .forEach(name -> {
                    disturb(name);
                    targetsOfOthers.remove(name);
                });
    }

    void recordOthersRequest(TopicPartition name, List<Integer> target) {
        PartitionModel partition = cluster.partition(name.topic(), name.partition());
        disturb(name);
        requestedLastByTheRun.remove(name);
        List<Integer> before = new ArrayList<>(partition.replicas);
        before.removeAll(partition.adding);
        // Submitting the original replicas starts no copy. It is an attempt to cancel, which may wedge the run's own.
        if (!Set.copyOf(before).equals(Set.copyOf(target)) || !isReassigning(partition)) {
            targetsOfOthers.put(name, target);
        } else {
            targetsOfOthers.remove(name);
        }
    }

    void recordOthersCancellation(TopicPartition name) {
        disturb(name);
        targetsOfOthers.remove(name);
    }

    void recordLook(Map<String, Topic> shown) {
        if (isWatching) {
            shown.forEach((name, topic) -> topic.partitions()
                    .forEach(partition -> inSyncAsShown.put(
                            topic.topicPartition(partition.index()),
                            partition.isr().size())));
            unseen.removeIf(name -> shown.containsKey(name.topic()) && !unknownToBrokers.contains(name));
            unknownToBrokers.clear();
        }
    }

    /** Notes a request, whether or not it arrives. The run cannot tell it from the same request of another client. */
    void recordAttempt(Map<TopicPartition, Optional<List<Integer>>> targets) {
        targets.forEach((name, target) -> target.ifPresent(
                nodes -> attempted.computeIfAbsent(name, _ -> new HashSet<>()).add(Set.copyOf(nodes))));
    }

    /** Returns the replicas of each target; none for a cancellation. */
    static Map<TopicPartition, Optional<List<Integer>>> asKafkaGetsThem(Map<TopicPartition, ReplicaTarget> request) {
        Map<TopicPartition, Optional<List<Integer>>> targets = new LinkedHashMap<>();
        request.forEach(
                (name, target) -> targets.put(name, target.toAdmin().map(NewPartitionReassignment::targetReplicas)));
        return targets;
    }

    void beforeReassignment(TopicPartition name, PartitionModel partition, List<Integer> target) {
        List<Integer> foreign = targetsOfOthers.remove(name);
        requestedLastByTheRun.add(name);
        if (!isAnswerableFor(name)) {
            return;
        }
        String description = describe(partition) + " was reassigned to " + target;
        if (foreign != null && isReassigning(partition) && !wasAttempted(name, foreign)) {
            found.add(new Harm(Kind.FOREIGN_CANCELLATION, name, description));
        } else if (foreign != null
                && !wasAttempted(name, foreign)
                && Collections.disjoint(foreign, drained)
                && target.equals(originals.get(name))
                && !Set.copyOf(target).equals(Set.copyOf(foreign))) {
            found.add(new Harm(Kind.FOREIGN_REVERSAL, name, description));
        }
        steps.put(name, new Step(inSyncAsFarAsKnown(name, partition), description));
    }

    void beforeCancellation(TopicPartition name, PartitionModel partition) {
        steps.remove(name);
        if (!isReassigning(partition)) {
            return;
        }
        List<Integer> foreign = targetsOfOthers.remove(name);
        if (!isAnswerableFor(name)) {
            return;
        }
        String description = describe(partition) + " was cancelled";
        if (foreign != null && !wasAttempted(name, foreign) && !isWedgedCopyOfTheRun(name, partition)) {
            found.add(new Harm(Kind.FOREIGN_CANCELLATION, name, description));
        }
        long left = partition.isr.stream()
                .filter(node -> !partition.adding.contains(node))
                .count();
        int factor = partition.replicas.size() - partition.adding.size();
        if (left < inSyncAsFarAsKnown(name, partition) && left < neededForWrites(name, factor)) {
            found.add(new Harm(Kind.STOPPED_WRITES, name, description));
        }
    }

    void beforeElection(TopicPartition name, PartitionModel partition) {
        if (isAnswerableFor(name) && losesRecords(partition, partition.replicas.getFirst())) {
            found.add(new Harm(Kind.LOSS_BY_ELECTION, name, describe(partition) + " elected its preferred leader"));
        }
    }

    void afterCall() {
        if (!isWatching) {
            return;
        }
        cluster.partitions.forEach((name, partition) -> {
            Step step = isReassigning(partition) ? null : steps.remove(name);
            if (step != null) {
                judgeCompletedStep(name, partition, step);
            }
            applyRetention(partition);
        });
    }

    private void judgeCompletedStep(TopicPartition name, PartitionModel partition, Step step) {
        if (losesRecords(partition, partition.leader)) {
            found.add(new Harm(Kind.LOSS_BY_STEP, name, step.description() + ", and became " + describe(partition)));
        }
        int inSync = partition.isr.size();
        if (inSync < step.inSync() && inSync < neededForWrites(name, partition.replicas.size())) {
            found.add(new Harm(Kind.STOPPED_WRITES, name, step.description() + ", and became " + describe(partition)));
        }
    }

    private void applyRetention(PartitionModel partition) {
        partition.hasOldRecords &= !keepsTooLittle(partition.leader);
    }

    private boolean losesRecords(PartitionModel partition, int leader) {
        return partition.hasOldRecords && keepsTooLittle(leader);
    }

    private boolean keepsTooLittle(int broker) {
        String hours = cluster.retentionHours.get(broker);
        return hours != null && Integer.parseInt(hours) < HOURS_OF_OLD_RECORDS;
    }

    private int neededForWrites(TopicPartition name, int factor) {
        return Math.min(factor, cluster.minIsr.getOrDefault(name.topic(), 1));
    }

    /** A replica may have caught up since the run looked. */
    private int inSyncAsFarAsKnown(TopicPartition name, PartitionModel partition) {
        return Math.min(partition.isr.size(), inSyncAsShown.getOrDefault(name, Integer.MAX_VALUE));
    }

    private boolean isAnswerableFor(TopicPartition name) {
        return isWatching && !unseen.contains(name);
    }

    private boolean wasAttempted(TopicPartition name, List<Integer> target) {
        return attempted.getOrDefault(name, Set.of()).contains(Set.copyOf(target));
    }

    /** Another client has overwritten a step of the run, and Kafka still adds that step's replicas. Only a cancellation ends this. */
    private boolean isWedgedCopyOfTheRun(TopicPartition name, PartitionModel partition) {
        return partition.isWedged()
                && attempted.getOrDefault(name, Set.of()).stream().anyMatch(step -> step.containsAll(partition.adding));
    }

    private static boolean isReassigning(PartitionModel partition) {
        return !partition.adding.isEmpty() || !partition.removing.isEmpty();
    }

    private static String describe(PartitionModel partition) {
        return "%s (leader %d, ISR %s, adding %s, removing %s)"
                .formatted(partition.replicas, partition.leader, partition.isr, partition.adding, partition.removing);
    }
}
