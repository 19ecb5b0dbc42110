// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.internal.placement.GoalKind;
import io.quorate.reassignment.plan.internal.placement.IncomingBytes;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaHealth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the warnings that follow from the placements before and after a plan, whichever algorithm made it: risks during the moves, and what
 * the plan leaves unsolved. {@link PlanAssembly} calls it for each new plan without problems, and {@link StoredPlan} for each restored
 * one. {@link SurpriseNotes} has further warnings, for new plans only.
 */
final class PlanNotes {
    /**
     * The most replicas that Kafka's documentation advises for one broker. It only causes a warning, and only if the request sets no limit.
     */
    static final int ADVISABLE_REPLICAS = 4000;

    private final ReplicaMap before;
    private final ReplicaMap after;
    private final ReassignmentRequest request;
    private final int[] changed;
    private final List<PlanWarning> warnings = new ArrayList<>();

    private PlanNotes(ReplicaMap before, ReplicaMap after, ReassignmentRequest request, int[] changed) {
        this.before = before;
        this.after = after;
        this.request = request;
        this.changed = changed;
    }

    static List<PlanWarning> collectWarnings(
            ReplicaMap before, ReplicaMap after, ReassignmentRequest request, int[] changed) {
        PlanNotes notes = new PlanNotes(before, after, request, changed);
        notes.warnIfFactorEqualsMinIsr();
        if (request.goal() instanceof ReassignmentGoal.ChangeReplicationFactor) {
            LowerFactorRisks.warningOfLaggingLeaders(before, after, changed).ifPresent(notes.warnings::add);
        }
        notes.warnOfTooManyReplicas();
        notes.warnOfReplicasLeftOffline();
        notes.warnOfReplicasLeftInFailedLogDirs();
        notes.warnOfRiskyCopies();
        notes.warnOfUnevacuatedLeaders();
        notes.warnOfBrokersWithoutRack();
        notes.warnIfReplacementIsBypassed();
        notes.warnIfOwnDisksHaveRoom();
        request.traffic().ifPresent(notes::warnOfTrafficRateLimitations);
        return notes.warnings;
    }

    private void warnIfFactorEqualsMinIsr() {
        if (request.goal() instanceof ReassignmentGoal.ChangeReplicationFactor change) {
            for (ReplicaMap.Topic topic : before.topics()) {
                int factor = change.factorOf(topic.name());
                if (factor > 1 && factor == topic.minInSyncReplicas() && request.inScope(topic.name())) {
                    warn(
                            PlanWarning.Kind.MIN_ISR,
                            topic.name() + " will have " + factor
                                    + " replicas, equal to its min.insync.replicas: the loss of one broker blocks producers with"
                                    + " acks=all. Lower min.insync.replicas, or"
                                    + " add a replica.");
                }
            }
        }
    }

    private void warnOfBrokersWithoutRack() {
        List<Integer> withoutRack = RequestCheck.liveBrokersWithoutRack(before);
        if (!withoutRack.isEmpty() && request.racks() != RackRule.IGNORE && changed.length > 0) {
            warn(
                    PlanWarning.Kind.RACKS,
                    "broker.rack is not set on " + Text.plural(withoutRack.size(), "broker", "brokers") + " "
                            + Text.and(withoutRack)
                            + ", but is set on others. Brokers without a rack count as one extra rack. Set broker.rack on every broker.");
        }
    }

    private void warnIfReplacementIsBypassed() {
        if (request.goal() instanceof ReassignmentGoal.ReplaceBroker replace) {
            long elsewhere = Arrays.stream(changed)
                    .filter(partition -> before.replicas(partition).contains(replace.broker())
                            && !after.replicas(partition).contains(replace.replacement()))
                    .count();
            if (elsewhere > 0) {
                warn(
                        PlanWarning.Kind.BALANCE,
                        Text.count(elsewhere, "replica goes", "replicas go")
                                + " to other brokers than the replacement, broker " + replace.replacement()
                                + ", because of its rack, its free disk space or the request's limits. Check its broker.rack and its disks.");
            }
        }
    }

    /** Suggests {@code EvenLogDirs} if a broker has a log dir above the limit, but its uncordoned log dirs together are below it. */
    private void warnIfOwnDisksHaveRoom() {
        if (request.goal() instanceof ReassignmentGoal.RelieveDisks relieve) {
            List<Integer> uneven = before.brokers().stream()
                    .filter(broker -> {
                        var room = broker.logDirs().stream()
                                .filter(dir -> !dir.cordoned())
                                .mapToLong(dir -> IncomingBytes.diskSpaceOf(dir).roomUpTo(relieve.maxDiskUsage()))
                                .summaryStatistics();
                        return room.getMin() < 0 && room.getSum() > 0;
                    })
                    .map(PlacementBroker::id)
                    .toList();
            if (!uneven.isEmpty()) {
                warn(
                        PlanWarning.Kind.BALANCE,
                        "The other disks of " + Text.named("broker", uneven)
                                + " have room for what is above the limit. EvenLogDirs would use it, without copying over the network.");
            }
        }
    }

    private void warnOfTrafficRateLimitations(TrafficRates rates) {
        rates.limitations().forEach(limitation -> warn(PlanWarning.Kind.TRAFFIC, limitation));
        Set<String> unratedTopics = new TreeSet<>();
        int unratedPartitions = 0;
        for (int partition = 0; partition < before.partitionCount(); partition++) {
            TopicPartition name = before.name(partition);
            if (!rates.rates().containsKey(name)) {
                unratedTopics.add(name.topic());
                unratedPartitions++;
            }
        }
        if (unratedPartitions > 0) {
            warn(
                    PlanWarning.Kind.TRAFFIC,
                    "No traffic rate for " + unratedPartitions + " of "
                            + Text.count(before.partitionCount(), "partition")
                            + "; partitions without a rate count as idle. Topics: " + Text.list(unratedTopics) + ".");
        }
        int unmatchedRates = rates.rates().size() - (before.partitionCount() - unratedPartitions);
        if (unmatchedRates > 0) {
            warn(
                    PlanWarning.Kind.TRAFFIC,
                    "No matching partition for " + unmatchedRates + " of "
                            + Text.count(rates.rates().size(), "traffic rate")
                            + ". Check the topic names, and the age of the rates.");
        }
        GoalKind kind = GoalKind.of(request.goal());
        if (request.strategy() == PlacementStrategy.TOTALS_ONLY
                || kind == GoalKind.EXPLICIT
                || kind == GoalKind.LOG_DIRS) {
            warn(PlanWarning.Kind.TRAFFIC, "The rates are only shown: this request does not balance traffic.");
        }
    }

    private void warnOfTooManyReplicas() {
        if (request.limits().replicasPerBroker().isPresent()) {
            return;
        }
        int overloadedBrokers = 0;
        int maxReplicas = 0;
        List<BrokerLoad> loads = after.loads();
        List<BrokerLoad> loadsBefore = before.loads();
        for (int i = 0; i < loads.size(); i++) {
            int replicas = loads.get(i).replicas();
            if (replicas > ADVISABLE_REPLICAS && replicas > loadsBefore.get(i).replicas()) {
                overloadedBrokers++;
                maxReplicas = Math.max(maxReplicas, replicas);
            }
        }
        if (overloadedBrokers > 0) {
            warn(
                    PlanWarning.Kind.REPLICAS_PER_BROKER,
                    Text.count(overloadedBrokers, "broker") + " will host more than " + ADVISABLE_REPLICAS
                            + " replicas (up to " + maxReplicas
                            + "), which makes failover and restarts slow. Add brokers.");
        }
    }

    private void warnOfReplicasLeftOffline() {
        int staying = 0;
        for (int slot = 0; slot < after.slotCount(); slot++) {
            boolean offline = after.brokers().get(after.brokerAt(slot)).status() == PlacementBroker.Status.OFFLINE;
            staying += offline ? 1 : 0;
        }
        if (staying > 0) {
            warn(
                    PlanWarning.Kind.OFFLINE,
                    Text.count(staying, "replica stays", "replicas stay")
                            + " on offline brokers. Start those brokers, or decommission them.");
        }
    }

    private void warnOfReplicasLeftInFailedLogDirs() {
        List<Integer> receivers = before.brokers().stream()
                .filter(broker -> broker.status() == PlacementBroker.Status.AVAILABLE)
                .map(PlacementBroker::id)
                .filter(node -> !request.excluded().contains(node))
                .toList();
        int staying = 0;
        int withoutReceiver = 0;
        for (int slot = 0; slot < before.slotCount(); slot++) {
            if (before.isInFailedLogDir(slot)) {
                List<Integer> replicas = after.replicas(PlacementTask.partitionOfSlot(before, slot));
                if (replicas.contains(
                        before.brokers().get(before.brokerAt(slot)).id())) {
                    staying++;
                    withoutReceiver += replicas.containsAll(receivers) ? 1 : 0;
                }
            }
        }
        if (staying > 0) {
            String advice = withoutReceiver == 0
                    ? "use RepairLogDirs for partitions that have an in-sync replica."
                    : "add a broker and use RepairLogDirs: for " + withoutReceiver
                            + " of them, every eligible broker already has a replica of the partition.";
            warn(
                    PlanWarning.Kind.OFFLINE,
                    Text.count(staying, "replica stays", "replicas stay")
                            + " in failed log dirs. Replace the disks, format them (KRaft) and restart their brokers, or "
                            + advice);
        }
    }

    /** Warns of copied partitions that have a single replica, out-of-sync replicas that could catch up, or an unknown size. */
    private void warnOfRiskyCopies() {
        int singleReplicaPartitions = 0;
        int outOfSync = 0;
        int unknownSizes = 0;
        for (int partition : changed) {
            if (ReplicaHealth.hasNewReplica(before, after, partition)) {
                singleReplicaPartitions +=
                        before.replicationFactor(partition) == 1 && after.replicationFactor(partition) == 1 ? 1 : 0;
                unknownSizes += before.size(partition) == ReplicaMap.UNKNOWN_SIZE ? 1 : 0;
                for (int slot = before.firstSlot(partition); slot < before.firstSlot(partition + 1); slot++) {
                    boolean canCatchUp = !ReplicaHealth.isOffline(before, slot);
                    outOfSync += canCatchUp && !before.isInSync(slot) ? 1 : 0;
                }
            }
        }
        if (singleReplicaPartitions > 0) {
            warn(
                    PlanWarning.Kind.SINGLE_REPLICA,
                    "The plan moves the only replica of " + Text.count(singleReplicaPartitions, "partition")
                            + ": such a partition goes offline if its broker fails during the move.");
        }
        if (outOfSync > 0) {
            warn(
                    PlanWarning.Kind.OFFLINE,
                    "The partitions to move have " + Text.count(outOfSync, "out-of-sync replica")
                            + ". If possible, let replicas catch up first.");
        }
        if (unknownSizes > 0) {
            warn(
                    PlanWarning.Kind.SIZES,
                    "The size of " + Text.count(unknownSizes, "partition")
                            + " to move is unknown, and is not included in the byte totals or the disk space check.");
        }
    }

    private void warnOfUnevacuatedLeaders() {
        if (!(request.goal() instanceof ReassignmentGoal.EvacuateLeadership evacuate)) {
            return;
        }
        int staying = 0;
        for (int partition = 0; partition < after.partitionCount(); partition++) {
            int leader = after.brokerAt(after.firstSlot(partition));
            staying += evacuate.brokers().contains(after.brokers().get(leader).id()) ? 1 : 0;
        }
        if (staying > 0) {
            warn(
                    PlanWarning.Kind.SINGLE_REPLICA,
                    "These brokers remain the preferred leader of " + Text.count(staying, "partition")
                            + ": no other replica can lead, or the partition is pinned or out of scope. Add or move replicas.");
        }
    }

    private void warn(PlanWarning.Kind kind, String text) {
        warnings.add(new PlanWarning(kind, text));
    }
}
