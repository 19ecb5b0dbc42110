// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.internal.text.Text;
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

/** Collects what stands in the way of a placement, once per topic or broker, and what its reader should know. */
public final class PlacementFindings {
    private static final int NAMED = 5;

    private final TreeMap<String, PlanProblem> byTopic = new TreeMap<>();
    private final List<PlanProblem> problems = new ArrayList<>();
    private final List<PlanWarning> warnings = new ArrayList<>();

    /** No broker can take a replica that a partition should have. */
    void unplaced(ReplicaSlots slots, int partition) {
        PlacementTask task = slots.task;
        TopicPartition name = task.cluster.name(partition);
        int usable = slots.filled(partition);
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            usable += task.receives[broker] && !slots.holds(partition, broker) ? 1 : 0;
        }
        PlanProblem problem = usable < task.factor[partition]
                ? new PlanProblem.TooFewBrokers(name.topic(), task.factor[partition], usable)
                : new PlanProblem.NoRoom(-1, noRoomFor(task, name, partition));
        byTopic.putIfAbsent(name.topic() + " " + problem.getClass().getSimpleName(), problem);
    }

    private static String noRoomFor(PlacementTask task, TopicPartition name, int partition) {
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
        List<PlanProblem> all = new ArrayList<>(byTopic.values());
        all.addAll(problems);
        return all;
    }

    public List<PlanWarning> warnings() {
        return List.copyOf(warnings);
    }

    public boolean areFatal() {
        return !byTopic.isEmpty() || !problems.isEmpty();
    }

    /** Checks that sizes are known, for a request that balances bytes. */
    public void sizes(ReplicaMap cluster) {
        long unknown = IntStream.range(0, cluster.partitionCount())
                .filter(partition -> cluster.size(partition) < 0)
                .count();
        if (unknown == cluster.partitionCount() && unknown > 0) {
            problems.add(
                    new PlanProblem.NotSeen(
                            "sizes",
                            "all partition sizes are unknown, so bytes cannot be balanced. Provide sizes, or use BalanceWeight.COUNT."));
        } else if (unknown > 0) {
            warn(
                    PlanWarning.Kind.SIZES,
                    "The size of " + Text.count(unknown, "partition")
                            + " is unknown and counts as 0. Read the log dirs again.");
        }
    }

    /** Reports partitions with two replicas in one rack, if that can be repaired, is new, or defeats the purpose of the goal. */
    public void racks(ReplicaSlots slots) {
        PlacementTask task = slots.task;
        if (task.rackCount == 1) {
            return;
        }
        int[] shared = IntStream.range(0, task.cluster.partitionCount())
                .filter(slots::sharesRack)
                .toArray();
        int[] open = Arrays.stream(shared)
                .filter(partition -> !task.frozen.get(partition))
                .toArray();
        if (open.length > 0 && task.request.racks() == RackRule.STRICT) {
            problems.add(new PlanProblem.RacksNotSpread(
                    names(task, open), open.length, "two replicas stay in one rack (" + widest(task, open) + ")."));
            return;
        }
        boolean asked = task.request.goal() instanceof ReassignmentGoal.RepairRacks;
        RackSpread spread = new RackSpread(
                task,
                broker -> task.receives[broker]
                        || (task.request.movement() == MovementPolicy.NEW_BROKERS_ONLY && task.mayLead(broker)));
        Map<String, IntStream.Builder> byRemedy = new TreeMap<>();
        for (int partition : shared) {
            spread.of(slots, partition);
            boolean repairable = spread.crowded() >= 0;
            boolean worse =
                    pairsInOneRack(slots, partition, slots::now) > pairsInOneRack(slots, partition, slots::origin);
            boolean grows = task.factor[partition] > task.cluster.replicationFactor(partition);
            if ((repairable || worse || grows || asked) && isRequested(task, partition)) {
                boolean blocked = asked || (slots.limited() && (worse || task.repairsRacks()));
                byRemedy.computeIfAbsent(remedy(task, repairable, blocked), any -> IntStream.builder())
                        .add(partition);
            }
        }
        byRemedy.forEach((remedy, found) -> {
            int[] partitions = found.build().toArray();
            warn(
                    PlanWarning.Kind.RACKS,
                    Text.count(partitions.length, "partition has", "partitions have") + " two replicas in one rack ("
                            + String.join(", ", names(task, partitions)) + (partitions.length > NAMED ? ", ..." : "")
                            + "): " + widest(task, partitions) + ". " + remedy);
        });
    }

    private static boolean isRequested(PlacementTask task, int partition) {
        TopicPartition name = task.cluster.name(partition);
        return !task.frozen.get(partition)
                || (!task.changesFactor
                        && task.request.inScope(name.topic())
                        && !task.request.isPinned(name.topic(), name.partition()));
    }

    private static int pairsInOneRack(ReplicaSlots slots, int partition, IntUnaryOperator brokerAt) {
        int pairs = 0;
        for (int slot = slots.first(partition); slot < slots.end(partition); slot++) {
            for (int other = slots.first(partition); other < slot; other++) {
                int a = brokerAt.applyAsInt(slot);
                int b = brokerAt.applyAsInt(other);
                pairs += a >= 0 && b >= 0 && slots.task.rackOf[a] == slots.task.rackOf[b] ? 1 : 0;
            }
        }
        return pairs;
    }

    private static List<String> names(PlacementTask task, int[] partitions) {
        return Arrays.stream(partitions)
                .limit(NAMED)
                .mapToObj(partition -> task.cluster.name(partition).toString())
                .toList();
    }

    private static String widest(PlacementTask task, int[] partitions) {
        int replicas = Arrays.stream(partitions)
                .map(partition -> task.factor[partition])
                .max()
                .orElse(0);
        long racks = IntStream.range(0, task.brokerCount())
                .filter(broker -> task.keeps[broker])
                .map(broker -> task.rackOf[broker])
                .distinct()
                .count();
        return "up to " + Text.count(replicas, "replica") + ", " + Text.count(racks, "rack");
    }

    private static String remedy(PlacementTask task, boolean repairable, boolean blocked) {
        if (!repairable) {
            return task.request.goal() instanceof ReassignmentGoal.MoveTopics
                    ? "Include brokers from more racks to spread them."
                    : "Add brokers in other racks to spread them.";
        }
        return blocked
                ? "Pinned partitions, the request's limits or a lack of disk space keep them there."
                : "There are enough racks: spread them with the goal RepairRacks.";
    }

    /** Tells that some brokers end outside of the bands that the policy asks for. */
    public void balance(ReplicaSlots slots, Bands bands) {
        int fewest = Integer.MAX_VALUE;
        int most = 0;
        for (int broker = 0; broker < bands.low.length; broker++) {
            if (slots.task.receives[broker]) {
                fewest = Math.min(fewest, slots.count(broker));
                most = Math.max(most, slots.count(broker));
            }
        }
        warn(
                PlanWarning.Kind.BALANCE,
                "Brokers end up with " + fewest + " to " + most
                        + " replicas: pinned or out-of-scope partitions, or the request's limits, prevent a better balance.");
    }

    /** Looks for brokers above the limit of the request, or above what is advisable. */
    public void replicasPerBroker(ReplicaSlots slots) {
        PlacementTask task = slots.task;
        for (int broker = 0; broker < task.brokerCount(); broker++) {
            int id = task.cluster.brokers().get(broker).id();
            int count = slots.count(broker);
            if (count > task.brokerCap) {
                problems.add(new PlanProblem.NoRoom(
                        id,
                        "it would host " + Text.count(count, "replica") + ", but the request allows " + task.brokerCap
                                + ". Add brokers, raise the limit, or move pinned and out-of-scope partitions."));
            }
        }
    }
}
