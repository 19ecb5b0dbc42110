// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.totals;

import io.quorate.internal.text.Text;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlanWarning;
import io.quorate.reassignment.plan.internal.placement.Bands;
import io.quorate.reassignment.plan.internal.placement.BrokerHeaps;
import io.quorate.reassignment.plan.internal.placement.Drops;
import io.quorate.reassignment.plan.internal.placement.FairShares;
import io.quorate.reassignment.plan.internal.placement.HoleFilling;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.placement.PlacementFindings;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import io.quorate.reassignment.plan.internal.placement.SizeOrder;
import java.util.List;

/**
 * Places replicas so that each broker's replica count is within its band, with the fewest moves. {@code ReassignmentPlanner} calls it when
 * it balances totals only, unless the request balances bytes.
 *
 * <p>A greedy placement comes first, and the exact search completes it only if a lower bound cannot prove it optimal:
 *
 * <ol>
 *   <li>{@link Drops} removes the replicas that cannot stay.
 *   <li>{@link FairShares} computes the {@link Bands}. With {@code FORCED_ONLY}, a band allows any count up to the broker cap instead.
 *   <li>{@link HoleFilling} places the missing replicas on the least loaded brokers. If it cannot place one, the placement fails.
 *   <li>{@link SurplusShedding} moves replicas from full brokers to empty ones, small partitions first. With {@code NEW_BROKERS_ONLY},
 *       {@link NewBrokerBands} adjusts the bands before that. With {@code FORCED_ONLY}, only the replicas that step 3 placed are evened
 *       out.
 *   <li>{@link ClosedFormBound} usually proves that no plan needs fewer moves. If it does not, or if a broker is still outside its band,
 *       {@link FlowRepair} searches for the optimum.
 *   <li>{@link CountPlanByteBound} computes a lower bound on the bytes. The bytes are kept low, but not minimized.
 * </ol>
 *
 * <p>Each step keeps the rules of {@link ReplicaSlots} for racks, the topic cap, disks, and frozen or locked replicas. The number of moves
 * is proven to be the minimum, unless the search stops early or the topic cap or a disk has blocked a move; the result then reports the gap
 * to the bound. A band that cannot be reached causes a warning, and a broker that stays above the broker cap is a problem. Apart from the
 * search, the cost is a fixed number of passes over the replicas, with a heap look-up in the racks for each replica that might move.
 *
 * <p>Example, from {@code TotalsExamplesTest}: {@code FULL_BALANCE} on four brokers without racks, of which broker 3 is empty. There are 12
 * replicas, so each broker's band is [3, 3].
 *
 * <pre>{@code
 * size in MB    10    20    30    40    50    60    replicas on brokers 0 to 3
 * before        0,1   1,2   2,0   0,1   1,2   2,0   4 4 4 0
 * after         0,3   1,3   2,3   0,1   1,2   2,0   3 3 3 3
 * }</pre>
 *
 * <p>Nothing is dropped. Step 4 moves one follower of each of the three smallest partitions to broker 3. Brokers 0 to 2 were each one
 * replica above their bands, so the bound is 3 moves as well, and no search is needed. The plan copies 60 MB. The bound on bytes is 40 MB,
 * the smallest replicas of those brokers (10 + 10 + 20); it ignores that broker 3 can hold only one replica of the first partition.
 */
public final class CountPlacement {
    /** With fewer slots than this, the search has no step budget by default. {@code ReassignmentRequest.Builder} documents the number. */
    private static final int UNLIMITED_SEARCH_SLOTS = 200_000;

    /** The default budget in larger clusters, in replicas examined: a few passes over a million partitions, or about a second. */
    private static final long LARGE_CLUSTER_STEP_BUDGET = 5_000_000;

    /**
     * The load of a broker that has reached the broker cap, with {@code FORCED_ONLY}. It ranks the broker last, whereas
     * {@code Double.MAX_VALUE} would exclude it. So a hole is filled even if only such brokers can take it, and the search can then make
     * room.
     */
    private static final double LOAD_AT_CAP = 1e300;

    private final PlacementTask task;
    private final ReplicaSlots slots;
    private final PlacementFindings findings = new PlacementFindings();

    private CountPlacement(ReplicaSlots slots) {
        this.task = slots.task;
        this.slots = slots;
    }

    public static Placement place(PlacementTask task) {
        return ReplicaSlots.placeBelowHighUsageIfPossible(task, slots -> new CountPlacement(slots).place());
    }

    private Placement place() {
        Drops drops = new Drops(slots);
        drops.run();
        ClosedFormBound closedForm = new ClosedFormBound(slots, drops.forcedMoves());
        MovementPolicy policy = task.request.movement();
        Bands bands =
                policy == MovementPolicy.FORCED_ONLY ? Bands.upToBrokerCap(slots) : FairShares.replicaCountBands(slots);
        BrokerHeaps heaps = new BrokerHeaps(
                task,
                policy == MovementPolicy.FORCED_ONLY
                        ? broker -> slots.replicaCount(broker) < task.brokerCap
                                ? slots.replicaCount(broker) / task.capacity[broker]
                                : LOAD_AT_CAP
                        : broker -> slots.replicaCount(broker) - bands.share[broker]);
        HoleFilling holes = new HoleFilling(slots, heaps, findings);
        holes.fillHoles();
        if (findings.hasProblems()) {
            return findings.toFailedPlacement(task.cluster);
        }
        if (policy == MovementPolicy.FORCED_ONLY) {
            holes.evenOutNewReplicas();
        }
        int[] smallFirst = SizeOrder.smallestFirst(task.cluster);
        if (policy == MovementPolicy.FULL_BALANCE) {
            moveIntoBands(bands, bands.low, drops.forcedMoves(), smallFirst);
        } else if (policy == MovementPolicy.NEW_BROKERS_ONLY) {
            moveIntoBands(
                    bands, NewBrokerBands.widenBandsAndGetKeepCounts(slots, bands), drops.forcedMoves(), smallFirst);
        }
        MovementBound bound = repairAndComputeBound(closedForm, bands, drops.forcedBytes(), smallFirst);
        if (findings.hasProblems()) {
            return findings.toFailedPlacement(task.cluster);
        }
        return new Placement(slots.toReplicaMap(), bound, findings.warnings(), List.of());
    }

    /**
     * Moves brokers into their bands, first by changes that add no move, and then by moving any replicas.
     *
     * @param keepCounts by broker: the replica count down to which it gives replicas while it is within its band
     * @param forcedMoves the number of holes that the drops left
     * @param smallFirst all partitions, from small to large
     */
    private void moveIntoBands(Bands bands, int[] keepCounts, long forcedMoves, int[] smallFirst) {
        SurplusShedding shedding = new SurplusShedding(slots, bands, keepCounts);
        shedding.shedWithoutExtraMoves(smallFirst);
        // If there are moves, all of them are forced, and a band is still missed, then redirecting a chain of those
        // copies may improve the balance without adding a move.
        if (slots.moveCount() > 0 && slots.moveCount() == forcedMoves && !bands.areMetBy(slots)) {
            // The budget for finding such chains is one step for each slot.
            new FlowRepair(slots, bands, Math.min(stepBudget(), slots.slotCount())).augmentAlongFreePaths();
        }
        shedding.shedAnyReplicas(smallFirst);
    }

    /**
     * Runs the exact search if the greedy placement misses a band or exceeds the closed-form bound, adds the final warnings and problems to
     * the findings, and returns the moves and bytes with their lower bounds. The search changes the slots, and bands that were not reached
     * are widened.
     */
    private MovementBound repairAndComputeBound(
            ClosedFormBound closedForm, Bands bands, long forcedBytes, int[] smallFirst) {
        boolean racksEven = slots.racksAreEven();
        boolean provenOptimal = false;
        if (slots.hasHitLimit()) {
            closedForm.loosenForLimits();
        }
        MovementBound bound = closedForm.toMovementBound(slots.moveCount(), bands, racksEven);
        boolean bandsReached = bands.areMetBy(slots);
        if (!bandsReached || bound.gap() > 0) {
            FlowRepair repair = new FlowRepair(slots, bands, stepBudget());
            // The search proves nothing once the topic cap or a disk has blocked a move.
            provenOptimal = repair.repairToOptimum() && !slots.hasHitLimit();
            bandsReached = bands.areMetBy(slots) && !repair.hasWidenedBands();
            // The bound must refer to the balance that was reached.
            bands.widenToCurrentCounts(slots);
            // The search itself may have been the first to run into such a limit.
            if (slots.hasHitLimit()) {
                closedForm.loosenForLimits();
            }
            bound = closedForm.toMovementBound(slots.moveCount(), bands, racksEven);
            if (!provenOptimal && repair.isOutOfBudget() && bound.gap() > 0) {
                findings.warn(
                        PlanWarning.Kind.BUDGET,
                        "The exact search stopped after " + Text.count(repair.stepsTaken(), "step") + "; at most "
                                + bound.gap() + " of " + Text.count(bound.moves(), "move")
                                + " could be saved. Increase searchSteps to continue.");
            }
        }
        findings.checkRackSpread(slots);
        findings.checkBrokerCap(slots);
        if (!bandsReached) {
            findings.warnOfUnevenCounts(slots, bands);
        }
        long minMoves = provenOptimal ? bound.moves() : bound.movesLowerBound();
        boolean provenOnlyByFlow = provenOptimal && bound.gap() > 0;
        // Under those limits, the drops may have removed more than was necessary, so their bytes are no bound.
        long minBytes = Math.max(
                slots.hasHitLimit() ? 0 : forcedBytes,
                CountPlanByteBound.minBytesToCopy(slots, bands, closedForm, minMoves, smallFirst));
        return new MovementBound(
                bound.moves(),
                minMoves,
                slots.movedBytes(),
                minBytes,
                provenOnlyByFlow ? MovementBound.Proof.FLOW_DUAL : bound.proof(),
                provenOnlyByFlow ? List.of() : bound.cut());
    }

    /** The number of replicas that one {@link FlowRepair} may examine. */
    private long stepBudget() {
        return task.request
                .limits()
                .searchSteps()
                .orElse(slots.slotCount() < UNLIMITED_SEARCH_SLOTS ? Long.MAX_VALUE : LARGE_CLUSTER_STEP_BUDGET);
    }
}
