// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.targeted;

import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.reassignment.plan.LogDirRoom;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.PlanProblem;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.BrokerHeaps;
import io.quorate.reassignment.plan.internal.placement.IncomingBytes;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.placement.PlacementFindings;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import io.quorate.reassignment.plan.internal.spread.SpreadPlacement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Plans {@code RelieveBrokers} and {@code RelieveDisks}: moves replicas off the brokers or disks that are above a limit, and copies few
 * bytes to do so. No other replica moves, and no receiver is filled beyond the limit.
 *
 * <p>A <em>unit</em> is what the limit applies to: a broker for {@code RelieveBrokers}, and a log dir for {@code RelieveDisks}. Its
 * <em>excess</em> is the bytes that it holds above the limit. A receiver is always another broker, and its <em>room</em> is the bytes that
 * it may still get.
 *
 * <ol>
 *   <li>Compute the excess of each unit and the room of each broker.
 *   <li>Each unit, the largest excess first, gives replicas that are just enough to remove its excess ({@link Shedding}). Each replica goes
 *       to the broker with the most room that the placement rules allow ({@link #tryMove}).
 *   <li>For {@code RelieveBrokers} only: a broker that gave more than its excess now has room, so step 2 is repeated for the others. At the
 *       end, all moves are discarded if no broker's excess shrank by more than {@link Shedding#negligibleGain}.
 *   <li>Unless the strategy is {@code TOTALS_ONLY}, {@link SpreadPlacement} may choose other receivers and leaders for the same replicas,
 *       so that their topics are spread better.
 * </ol>
 *
 * <p>Steps 2 and 3 are greedy, and never take a move back. They give up on a unit once each of its replicas has been offered and no broker
 * has gained room. The plan then keeps the moves that were found, and warns. It reports a lower bound, but need not reach it. After one
 * scan of all slots, these steps handle only the replicas of the units that have an excess.
 *
 * <h2>Example</h2>
 *
 * <p>Three equal brokers hold 180 GB in partitions of one replica. Each has a share of 60 GB, so {@code RelieveBrokers(1.2)} sets a limit
 * of 72 GB.
 *
 * <pre>{@code
 * broker   replicas (GB)   before   excess   room   after step 2
 * 0        7, 20, 30, 50      107       35      0             70
 * 1        40                  40        0     32             47
 * 2        33                  33        0     39             63
 * }</pre>
 *
 * <p>For the excess of 35 GB, {@link Cover} chooses 30 and 7. The 30 go to broker 2, which has the most room. That leaves it 9 GB of room,
 * so the 7 go to broker 1. The plan copies 37 GB in two moves. Its lower bounds are 35 GB and one move, because the 50 alone would remove
 * the excess. {@code TargetedExamplesTest} runs this example, and one in which step 3 is needed.
 */
public final class Relief {
    private final PlacementTask task;
    private final ReplicaSlots slots;

    /** True for {@code RelieveDisks}. If false, each broker is one unit, and a unit index is also a broker index. */
    private final boolean relievesDisks;

    private final PlacementFindings findings = new PlacementFindings();

    /** By broker index: the index of its first unit. One more element at the end holds the number of units. */
    private final int[] firstUnit;

    /** By unit: its bytes above the limit before any move, or 0. */
    private final long[] excessBytes;

    /** By broker index: the bytes that it may still receive. Each move reduces the room of its receiver. */
    private final long[] roomBytes;

    private Relief(PlacementTask task) {
        this.task = task;
        this.slots = new ReplicaSlots(task);
        this.roomBytes = new long[task.brokerCount()];
        this.firstUnit = new int[task.brokerCount() + 1];
        this.relievesDisks = task.request.goal() instanceof ReassignmentGoal.RelieveDisks;
        for (int broker = 0; broker < roomBytes.length; broker++) {
            firstUnit[broker + 1] =
                    firstUnit[broker] + (relievesDisks ? logDirsOf(broker).size() : 1);
        }
        this.excessBytes = new long[firstUnit[roomBytes.length]];
    }

    public static Placement place(PlacementTask task, ReassignmentGoal.RelieveDisks goal) {
        return new Relief(task).relieveDisks(goal.maxDiskUsage());
    }

    public static Placement place(PlacementTask task, ReassignmentGoal.RelieveBrokers goal) {
        return new Relief(task).relieveBrokers(goal.maxShare());
    }

    private List<LogDirRoom> logDirsOf(int broker) {
        return task.cluster.brokers().get(broker).logDirs();
    }

    /**
     * Measures each disk against a fraction of its size, and plans. A disk of unknown size has neither excess nor room, and a cordoned disk
     * has no room. The plan fails if the size of no disk is known.
     */
    private Placement relieveDisks(double maxDiskUsage) {
        boolean anyDiskSizeKnown = false;
        for (int broker = 0; broker < roomBytes.length; broker++) {
            for (int dir = 0; dir < logDirsOf(broker).size(); dir++) {
                LogDirRoom disk = logDirsOf(broker).get(dir);
                long roomToLimit = IncomingBytes.diskSpaceOf(disk).roomUpTo(maxDiskUsage);
                anyDiskSizeKnown |= IncomingBytes.diskSpaceOf(disk).isKnown();
                excessBytes[firstUnit[broker] + dir] = Math.max(0, -roomToLimit);
                // The room is a sum over the disks. IncomingBytes checks that the replicas also fit each single disk.
                roomBytes[broker] += disk.cordoned() ? 0 : Math.max(0, roomToLimit);
            }
        }
        return anyDiskSizeKnown
                ? planRelief()
                : failed(List.of(new PlanProblem.NotSeen(
                        "the disk sizes",
                        "no broker reports its disk size (this needs Kafka 3.3). Use RelieveBrokers instead.",
                        Problem.Kind.UNSUPPORTED)));
    }

    /**
     * Measures each broker against a multiple of its share, and plans. The bytes of all brokers are shared among the online brokers, by
     * capacity. An offline broker has neither excess nor room.
     */
    private Placement relieveBrokers(double maxShare) {
        double totalBytes = 0;
        double onlineCapacity = 0;
        for (int broker = 0; broker < roomBytes.length; broker++) {
            totalBytes += slots.storedBytes(broker);
            onlineCapacity += task.isOnline(broker) ? task.capacity[broker] : 0;
        }
        for (int broker = 0; broker < roomBytes.length; broker++) {
            long roomToLimit = task.isOnline(broker)
                    ? (long) (maxShare * totalBytes * task.capacity[broker] / onlineCapacity)
                            - slots.storedBytes(broker)
                    : 0;
            excessBytes[broker] = Math.max(0, -roomToLimit);
            roomBytes[broker] = Math.max(0, roomToLimit);
        }
        return planRelief();
    }

    /** Runs steps 2 to 4 of the class comment, once the excess and the room are known. */
    private Placement planRelief() {
        int[][] movableSlots = movableSlotsByUnit();
        List<Integer> fullestFirst = IntStream.range(0, excessBytes.length)
                .filter(unit -> excessBytes[unit] > 0)
                .boxed()
                .sorted(Comparator.comparingLong(unit -> -excessBytes[unit]))
                .toList();
        long[] remainingExcess = shedExcess(fullestFirst, movableSlots);
        TreeSet<Integer> overloadedBrokerIds = new TreeSet<>();
        TreeSet<Integer> stillAboveLimit = new TreeSet<>();
        // A disk has a fixed limit, so any relief counts. A share changes with every record, so the relief of a
        // broker must pass a threshold.
        boolean worthwhile = relievesDisks;
        for (int unit : fullestFirst) {
            worthwhile |= excessBytes[unit] - remainingExcess[unit]
                    > Shedding.negligibleGain(
                            sizesOf(movableSlots[unit]), task.request.limits().byteTolerance());
            // The two sets are merged below, so overloadedBrokerIds ends with every broker that had an excess.
            (remainingExcess[unit] > 0 ? stillAboveLimit : overloadedBrokerIds)
                    .add(task.cluster.brokers().get(brokerOf(unit)).id());
        }
        if (!stillAboveLimit.isEmpty()) {
            findings.warn(
                    PlanWarning.Kind.BALANCE,
                    "Usage stays above the limit on " + Text.plural(stillAboveLimit.size(), "broker", "brokers") + " "
                            + Text.and(stillAboveLimit)
                            + ": the remaining replicas are pinned, too large, or would put other brokers above the limit. Add"
                            + " brokers, or raise the limit.");
        }
        overloadedBrokerIds.addAll(stillAboveLimit);
        if (!worthwhile && slots.moveCount() > 0) {
            findings.warn(
                    PlanWarning.Kind.BALANCE,
                    "Moves would barely relieve " + Text.named("broker", overloadedBrokerIds)
                            + ", so none is planned. A lower byteTolerance plans them.");
            // Fresh slots hold the placement before the plan, so this discards the moves.
            return checkRacksAndFinish(
                    new ReplicaSlots(task),
                    task.cluster,
                    new MovementBound(0, 0, 0, 0, MovementBound.Proof.OVERFLOW, List.copyOf(overloadedBrokerIds)));
        }
        MovementBound bound = movementBound(movableSlots, remainingExcess, List.copyOf(overloadedBrokerIds));
        ReplicaMap after = task.request.strategy() == PlacementStrategy.TOTALS_ONLY || slots.moveCount() == 0
                ? slots.toReplicaMap()
                : SpreadPlacement.spreadMovedReplicas(slots, roomBytes);
        return checkRacksAndFinish(slots, after, bound);
    }

    /**
     * Moves replicas off the units, in the given order, and returns by unit the excess that remains, or 0. Repeats the pass as long as a
     * broker gains room by giving more than its excess, because that broker can take what fitted nowhere else.
     */
    private long[] shedExcess(List<Integer> units, int[][] movableSlots) {
        // The heaps prefer the lowest load, so the load is the negated room. A broker that has reached the limit on
        // replicas gets a load that no search accepts.
        BrokerHeaps receivers = new BrokerHeaps(
                task,
                broker -> slots.replicaCount(broker) < task.brokerCap ? -(double) roomBytes[broker] : Double.MAX_VALUE);
        long[] remainingExcess = excessBytes.clone();
        boolean madeRoom = true;
        while (madeRoom) {
            for (int unit : units) {
                int broker = brokerOf(unit);
                int[] unmoved = Arrays.stream(movableSlots[unit])
                        .filter(slot -> slots.currentBroker(slot) == broker)
                        .toArray();
                remainingExcess[unit] = Shedding.shedBytes(
                        unmoved, sizesOf(unmoved), remainingExcess[unit], slot -> tryMove(slot, receivers));
            }
            madeRoom = false;
            for (int unit : units) {
                // A negative excess means that the unit gave more than it had to. A broker (its unit is its index)
                // gains that much room. A disk gains none: its space is free only after Kafka has deleted the replica.
                if (remainingExcess[unit] < 0 && !relievesDisks) {
                    roomBytes[unit] = -remainingExcess[unit];
                    receivers.updateLoad(unit);
                    madeRoom = true;
                }
                remainingExcess[unit] = Math.max(0, remainingExcess[unit]);
            }
        }
        if (!relievesDisks) {
            // Step 4 must not fill a relieved broker again merely to spread topics.
            units.forEach(broker -> roomBytes[broker] = 0);
        }
        return remainingExcess;
    }

    /**
     * Counts the moves, and computes lower bounds for any plan that removes as much excess from each unit as this one does. Each unit adds
     * the bounds of its {@link Cover}. For {@code RelieveBrokers}, a relieved broker may also have received replicas in step 3. What it adds
     * is therefore capped at its net loss, which is all that {@code PlanVerifier} can confirm.
     */
    private MovementBound movementBound(
            int[][] movableSlots, long[] remainingExcess, List<Integer> overloadedBrokerIds) {
        ReplicaSlots before = new ReplicaSlots(task);
        LongSummaryStatistics moved = new LongSummaryStatistics();
        long movesLowerBound = 0;
        long bytesLowerBound = 0;
        for (int unit = 0; unit < excessBytes.length; unit++) {
            if (excessBytes[unit] > 0) {
                int broker = brokerOf(unit);
                Arrays.stream(movableSlots[unit])
                        .filter(slot -> slots.currentBroker(slot) != broker)
                        .forEach(slot -> moved.accept(slots.size(partitionOf(slot))));
                Cover cover = new Cover(sizesOf(movableSlots[unit]), excessBytes[unit] - remainingExcess[unit]);
                movesLowerBound += Math.min(
                        cover.countLowerBound(),
                        relievesDisks
                                ? Integer.MAX_VALUE
                                : Math.max(0, before.replicaCount(broker) - slots.replicaCount(broker)));
                bytesLowerBound += Math.min(
                        cover.bytesLowerBound(),
                        relievesDisks ? Long.MAX_VALUE : before.storedBytes(broker) - slots.storedBytes(broker));
            }
        }
        return new MovementBound(
                moved.getCount(),
                movesLowerBound,
                moved.getSum(),
                bytesLowerBound,
                MovementBound.Proof.OVERFLOW,
                overloadedBrokerIds);
    }

    private long[] sizesOf(int[] replicaSlots) {
        return Arrays.stream(replicaSlots)
                .mapToLong(slot -> slots.size(partitionOf(slot)))
                .toArray();
    }

    /** Returns the placement, or a failure if a partition that moves breaks a strict rack rule. A relief makes no move to repair racks. */
    private Placement checkRacksAndFinish(ReplicaSlots placed, ReplicaMap after, MovementBound bound) {
        findings.checkRackSpread(placed);
        return findings.hasProblems()
                ? failed(findings.problems())
                : new Placement(after, bound, findings.warnings(), List.of());
    }

    /**
     * Returns, by unit, the slots whose replicas may leave, in ascending order of size. Leaves out frozen partitions, replicas that are
     * empty or of unknown size, and all slots of a unit without an excess.
     */
    private int[][] movableSlotsByUnit() {
        List<List<Integer>> slotsByUnit = new ArrayList<>();
        for (long excess : excessBytes) {
            slotsByUnit.add(excess > 0 ? new ArrayList<>() : List.of());
        }
        for (int partition = 0; partition < task.cluster.partitionCount(); partition++) {
            for (int slot = slots.firstSlot(partition); slot < slots.endSlot(partition); slot++) {
                int unit = unitOf(slot);
                if (unit >= 0 && excessBytes[unit] > 0 && slots.size(partition) > 0 && !task.frozen.get(partition)) {
                    slotsByUnit.get(unit).add(slot);
                }
            }
        }
        return slotsByUnit.stream()
                .map(unit -> unit.stream()
                        .sorted(Comparator.comparingLong(slot -> slots.size(partitionOf(slot))))
                        .mapToInt(Integer::intValue)
                        .toArray())
                .toArray(int[][]::new);
    }

    /**
     * The unit that holds the replica of a slot. For {@code RelieveDisks}, it is -1 if the replica is in a failed log dir, if the broker
     * has no known log dir, or if it has several and it is not known which one holds the replica. Valid only before any move.
     */
    private int unitOf(int slot) {
        // A relief changes no replication factor, so ReplicaSlots and the cluster number their slots alike.
        if (relievesDisks && task.cluster.isInFailedLogDir(slot)) {
            return -1;
        }
        int broker = slots.currentBroker(slot);
        int unitCount = firstUnit[broker + 1] - firstUnit[broker];
        int dir = unitCount == 1 ? 0 : task.cluster.logDirAt(slot);
        return dir < 0 || unitCount == 0 ? -1 : firstUnit[broker] + dir;
    }

    private int brokerOf(int unit) {
        int broker = 0;
        while (firstUnit[broker + 1] <= unit) {
            broker++;
        }
        return broker;
    }

    private int partitionOf(int slot) {
        return PlacementTask.partitionOfSlot(task.cluster, slot);
    }

    /**
     * Moves the replica of a slot to the broker with the most room, and returns false if no broker may take it. The receiver must:
     *
     * <ul>
     *   <li>have room for the replica, and be below the request's limit on replicas (both are part of its load in {@code receivers});
     *   <li>be in the same rack, or in one that holds fewer replicas of the partition ({@link BrokerHeaps#leastLoadedTarget});
     *   <li>not have held a replica of the partition before the plan;
     *   <li>pass the rules that all algorithms share ({@link ReplicaSlots#mayTake}).
     * </ul>
     */
    private boolean tryMove(int slot, BrokerHeaps receivers) {
        int partition = partitionOf(slot);
        int from = slots.currentBroker(slot);
        long size = slots.size(partition);
        // The load must be strictly below the given value, so nextUp(-size) asks for room >= size.
        int to = receivers.leastLoadedTarget(
                from,
                partition,
                slots,
                Math.nextUp(-(double) size),
                broker ->
                        slots.originalSlot(partition, broker) == ReplicaSlots.NONE && slots.mayTake(partition, broker));
        if (to < 0) {
            return false;
        }
        slots.put(partition, slot, to);
        roomBytes[to] -= size;
        receivers.updateLoad(to);
        return true;
    }

    private Placement failed(List<PlanProblem> problems) {
        return Placement.failed(task.cluster, findings.warnings(), problems);
    }
}
