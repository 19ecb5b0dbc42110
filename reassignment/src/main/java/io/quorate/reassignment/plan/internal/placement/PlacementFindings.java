// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.reassignment.internal.disk.DiskSpace;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Collects the problems and warnings of one placement. The algorithm calls the checks that it needs: for sizes before it starts, and for
 * racks and the broker cap on its result. {@link HoleFilling} adds the replicas that it cannot place. Any problem fails the placement.
 */
public final class PlacementFindings {
    /** The most partitions that a message lists by name. */
    private static final int MAX_NAMED_PARTITIONS = 5;

    /** The problems of unplaced replicas, keyed by topic and kind of problem, so that each topic reports each kind once. */
    private final TreeMap<String, PlanProblem> topicProblems = new TreeMap<>();

    private final List<PlanProblem> otherProblems = new ArrayList<>();
    private final List<PlanWarning> warnings = new ArrayList<>();

    /**
     * Records that no broker may take a missing replica. The problem is {@code TooFewBrokers} if the partition's holders and the other
     * receivers are fewer than its factor. Otherwise disk space or a cap is the cause, and the problem is {@code NoRoom}.
     */
    void addUnplacedReplicaProblem(ReplicaSlots slots, int partition) {
        PlacementTask task = slots.task;
        TopicPartition name = task.cluster.name(partition);
        int usableBrokers = slots.filledSlotCount(partition);
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            usableBrokers += task.receives[broker] && !slots.holds(partition, broker) ? 1 : 0;
        }
        PlanProblem problem = usableBrokers < task.targetFactor[partition]
                ? new PlanProblem.TooFewBrokers(name.topic(), task.targetFactor[partition], usableBrokers)
                : new PlanProblem.NoRoom(-1, describeNoRoom(task, name, partition));
        topicProblems.putIfAbsent(name.topic() + " " + problem.getClass().getSimpleName(), problem);
    }

    private static String describeNoRoom(PlacementTask task, TopicPartition name, int partition) {
        String cap = task.topicCap == PlacementTask.NO_CAP
                ? ""
                : ", or already hosts the request's limit of " + Text.count(task.topicCap, "replica") + " of the topic";
        return "each broker that could take a replica of " + name + " ("
                + Text.bytes(Math.max(0, task.cluster.size(partition)))
                + ") has too little free space in its log dirs (required in each: " + DiskSpace.REQUIRED + ")"
                + cap + ". Free space, add brokers or larger disks, or plan fewer topics at a time.";
    }

    public void warn(PlanWarning.Kind kind, String text) {
        warnings.add(new PlanWarning(kind, text));
    }

    public List<PlanProblem> problems() {
        List<PlanProblem> all = new ArrayList<>(topicProblems.values());
        all.addAll(otherProblems);
        return all;
    }

    public List<PlanWarning> warnings() {
        return List.copyOf(warnings);
    }

    public boolean hasProblems() {
        return !topicProblems.isEmpty() || !otherProblems.isEmpty();
    }

    /** Returns the result of an algorithm that gives up because of these problems. */
    public Placement toFailedPlacement(ReplicaMap cluster) {
        return Placement.failed(cluster, warnings(), problems());
    }

    /** For a request that balances bytes, adds a problem if all partition sizes are unknown, and a warning if some are. */
    public void checkSizesAreKnown(ReplicaMap cluster) {
        long unknown = IntStream.range(0, cluster.partitionCount())
                .filter(partition -> cluster.size(partition) < 0)
                .count();
        if (unknown == cluster.partitionCount() && unknown > 0) {
            otherProblems.add(new PlanProblem.NotSeen(
                    "sizes",
                    "all partition sizes are unknown, so bytes cannot be balanced. Provide sizes, or use BalanceWeight.COUNT.",
                    Problem.Kind.INVALID));
        } else if (unknown > 0) {
            warn(
                    PlanWarning.Kind.SIZES,
                    "The size of " + Text.count(unknown, "partition")
                            + " is unknown and counts as 0. Read the log dirs again.");
        }
    }

    /**
     * Reports the partitions that end up with two replicas in one rack.
     *
     * <p>With {@link RackRule#STRICT}, that is a problem, except for partitions that are frozen or that a relief does not move.
     * {@code StrictRackNotes} warns of those. With another rule, there is one warning for each remedy. A
     * partition that the request covers is included if it could be spread better, the plan spreads it worse, its factor grows, or the goal
     * is to repair racks. The others are no worse than before, and cannot be improved.
     */
    public void checkRackSpread(ReplicaSlots slots) {
        PlacementTask task = slots.task;
        if (task.rackCount == 1) {
            return;
        }
        int[] sharingRack = IntStream.range(0, task.cluster.partitionCount())
                .filter(slots::hasTwoInOneRack)
                .toArray();
        if (task.request.racks() == RackRule.STRICT) {
            refuseSharedRacks(slots, sharingRack);
            return;
        }
        boolean goalIsRackRepair = task.request.goal() instanceof ReassignmentGoal.RepairRacks;
        // With NEW_BROKERS_ONLY the old brokers do not receive, but count here: a later repair could use them.
        RackSpread spread = new RackSpread(
                task,
                broker -> task.receives[broker]
                        || (task.request.movement() == MovementPolicy.NEW_BROKERS_ONLY && task.mayLead(broker)));
        Map<String, IntStream.Builder> byRemedy = new TreeMap<>();
        for (int partition : sharingRack) {
            spread.computeForPartition(slots, partition);
            boolean repairable = spread.crowdedRack() >= 0;
            boolean gotWorse = pairsInOneRack(slots, partition, slots::currentBroker)
                    > pairsInOneRack(slots, partition, slots::originalBroker);
            boolean factorGrows = task.targetFactor[partition] > task.cluster.replicationFactor(partition);
            if ((repairable || gotWorse || factorGrows || goalIsRackRepair) && isCoveredByRequest(task, partition)) {
                // Blocked means that RepairRacks is no remedy. Either it is the goal already, or the topic cap or disk
                // space was hit while this plan worsened the partition's spread or tried to repair racks itself.
                boolean blocked = goalIsRackRepair || (slots.hasHitLimit() && (gotWorse || task.repairsRacks()));
                byRemedy.computeIfAbsent(rackRemedy(task, repairable, blocked), _ -> IntStream.builder())
                        .add(partition);
            }
        }
        byRemedy.forEach((remedy, found) -> {
            int[] partitions = found.build().toArray();
            warn(
                    PlanWarning.Kind.RACKS,
                    Text.count(partitions.length, "partition has", "partitions have") + " two replicas in one rack ("
                            + String.join(", ", firstPartitionNames(task, partitions))
                            + (partitions.length > MAX_NAMED_PARTITIONS ? ", ..." : "")
                            + "): " + describeReplicasAndRacks(task, partitions) + ". " + remedy);
        });
    }

    private void refuseSharedRacks(ReplicaSlots slots, int[] sharingRack) {
        PlacementTask task = slots.task;
        int[] refused = Arrays.stream(sharingRack)
                .filter(partition -> GoalRules.relieves(task.request.goal())
                        ? hasMoved(slots, partition)
                        : !task.frozen.get(partition))
                .toArray();
        if (refused.length > 0) {
            otherProblems.add(new PlanProblem.RacksNotSpread(
                    firstPartitionNames(task, refused),
                    refused.length,
                    "two replicas stay in one rack (" + describeReplicasAndRacks(task, refused) + ")."));
        }
    }

    private static boolean hasMoved(ReplicaSlots slots, int partition) {
        return IntStream.range(slots.firstSlot(partition), slots.endSlot(partition))
                .anyMatch(slot -> slots.currentBroker(slot) != slots.originalBroker(slot));
    }

    /**
     * Returns whether the request applies to a partition. That includes one which is frozen only because {@code RepairLogDirs} replaces
     * none of its replicas.
     */
    private static boolean isCoveredByRequest(PlacementTask task, int partition) {
        TopicPartition name = task.cluster.name(partition);
        return !task.frozen.get(partition)
                || (!task.changesFactor
                        && task.request.inScope(name.topic())
                        && !task.request.isPinned(name.topic(), name.partition()));
    }

    private static int pairsInOneRack(ReplicaSlots slots, int partition, IntUnaryOperator brokerAt) {
        int pairs = 0;
        for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
            for (int other = slots.firstSlot(partition); other < slot; other++) {
                int a = brokerAt.applyAsInt(slot);
                int b = brokerAt.applyAsInt(other);
                pairs += a >= 0 && b >= 0 && slots.task.rackOf[a] == slots.task.rackOf[b] ? 1 : 0;
            }
        }
        return pairs;
    }

    private static List<String> firstPartitionNames(PlacementTask task, int[] partitions) {
        return Arrays.stream(partitions)
                .limit(MAX_NAMED_PARTITIONS)
                .mapToObj(partition -> task.cluster.name(partition).toString())
                .toList();
    }

    private static String describeReplicasAndRacks(PlacementTask task, int[] partitions) {
        int replicas = Arrays.stream(partitions)
                .map(partition -> task.targetFactor[partition])
                .max()
                .orElse(0);
        long racks = IntStream.range(0, task.brokerCount())
                .filter(broker -> task.keeps[broker])
                .map(broker -> task.rackOf[broker])
                .distinct()
                .count();
        return "up to " + Text.count(replicas, "replica") + ", " + Text.count(racks, "rack");
    }

    private static String rackRemedy(PlacementTask task, boolean repairable, boolean blocked) {
        if (!repairable) {
            return task.request.goal() instanceof ReassignmentGoal.MoveTopics
                    ? "Include brokers from more racks to spread them."
                    : "Add brokers in other racks to spread them.";
        }
        return blocked
                ? "Pinned partitions, the request's limits or a lack of disk space keep them there."
                : "There are enough racks: spread them with the goal RepairRacks.";
    }

    /**
     * Warns that some brokers end up outside their bands, with the range of the receivers' replica counts. The caller has found that they
     * do.
     */
    public void warnOfUnevenCounts(ReplicaSlots slots, Bands bands) {
        int fewest = Integer.MAX_VALUE;
        int most = 0;
        for (int broker = 0; broker < bands.low.length; broker++) {
            if (slots.task.receives[broker]) {
                fewest = Math.min(fewest, slots.replicaCount(broker));
                most = Math.max(most, slots.replicaCount(broker));
            }
        }
        warn(
                PlanWarning.Kind.BALANCE,
                "Brokers end up with " + fewest + " to " + most
                        + " replicas: pinned or out-of-scope partitions, disk space, or the request's limits prevent a better balance.");
    }

    /** Adds a problem for each broker that holds more replicas than the broker cap. */
    public void checkBrokerCap(ReplicaSlots slots) {
        PlacementTask task = slots.task;
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            int id = task.cluster.brokers().get(broker).id();
            int count = slots.replicaCount(broker);
            if (count > task.brokerCap) {
                otherProblems.add(new PlanProblem.NoRoom(
                        id,
                        "it would host " + Text.count(count, "replica") + ", but the request allows " + task.brokerCap
                                + ". Add brokers, raise the limit, or move pinned and out-of-scope partitions."));
            }
        }
    }
}
