// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.spread;

import io.quorate.reassignment.plan.BalanceWeight;
import io.quorate.reassignment.plan.ReplicaMap;
import io.quorate.reassignment.plan.internal.placement.BrokerHeaps;
import io.quorate.reassignment.plan.internal.placement.Drops;
import io.quorate.reassignment.plan.internal.placement.HoleFilling;
import io.quorate.reassignment.plan.internal.placement.Placement;
import io.quorate.reassignment.plan.internal.placement.PlacementFindings;
import io.quorate.reassignment.plan.internal.placement.PlacementTask;
import io.quorate.reassignment.plan.internal.placement.ReplicaSlots;
import java.util.List;

/**
 * The default planner. It gives every broker its share of <em>each topic</em>. The partitions of a topic usually carry similar traffic and
 * different topics do not, so this balances traffic without knowing it.
 *
 * <ol>
 *   <li>{@link Drops} and {@link HoleFilling} make the forced moves. From here on the placement is valid, and {@link MoveRules} keeps it
 *       valid.
 *   <li>{@link Objective} gives each load of each broker a band around its share. Being outside the band costs the square of the distance.
 *       {@link SizeClasses} discourages a broker from collecting small replicas, and {@link TopicTolerance} says which topics may stay
 *       uneven.
 *   <li>{@link Search} improves one partition at a time ({@link Sweep}). A copied byte has a price, which falls from pass to pass. So
 *       leader changes come before copies, and copies come in the order of their gain per byte. Above 50,000 partitions,
 *       {@link PacedSearch} makes a single pass at one price instead.
 *   <li>The cost of uneven counts then rises until each topic's spread outweighs the brokers' totals, and the totals outweigh bytes.
 *       {@link ChainBalancer} finishes what single changes cannot, and {@link Detours} saves copies that cancel each other out.
 *   <li>If no move was forced and {@link Imbalance} finds the result hardly better than the cluster is, the copies are discarded. The
 *       planner then starts again from the cluster as it is, and changes leaders only.
 *   <li>The leaders are spread in the same way as the replicas in step 4, but without copies. {@link FailoverOrder} orders the followers,
 *       and {@link SpreadBound} computes a lower bound on the copies.
 * </ol>
 *
 * <p>The same input always gives the same result, but the search is a heuristic and may stop short of the best balance. The number of
 * passes is limited, and a pass takes time roughly in proportion to the number of replicas. Planning fails only if the findings are fatal,
 * for example because a forced move has no receiver. A missed balance leads at most to a warning ({@link SpreadWarnings}).
 *
 * <h2>Example</h2>
 *
 * <p>Broker 4 joins brokers 1 to 3. Topic {@code orders} has four partitions of 10 GiB, and {@code idle} has four empty ones, all with
 * three replicas. The new broker's share is 6 of the 24 replicas. By totals alone, the cheapest six are four of {@code idle} and two of
 * {@code orders}. By topic, its share is 3 of the 12 replicas and 1 of the 4 leaders of each:
 *
 * <pre>
 *                  replicas (leaders) before     replicas (leaders) after
 *   broker          1      2      3     4         1      2      3      4
 *   orders        4 (2)  4 (1)  4 (1)   0       3 (1)  3 (1)  3 (1)  3 (1)
 *   idle          4 (1)  4 (2)  4 (1)   0       3 (1)  3 (1)  3 (1)  3 (1)
 * </pre>
 *
 * <p>The first replica of {@code orders} that moves takes an old broker from 1 above its band to 0, and broker 4 from 3 below to 2 below.
 * That lowers their squared distances from 1 + 9 to 0 + 4, a gain of 6. The second move gains 4 and the third gains 2. A fourth would put
 * two brokers outside their bands, so it is not made. The plan has six moves, as few as by totals, and broker 4 gets a quarter of the
 * replicas of {@code orders}, not a sixth. {@code SpreadExamplesTest} runs this example.
 */
public final class SpreadPlacement {
    private final PlacementTask task;
    private final PlacementFindings findings = new PlacementFindings();

    private SpreadPlacement(PlacementTask task) {
        this.task = task;
    }

    /** Plans a task for {@code ReassignmentPlanner}. A goal that copies no replicas changes only leaders. */
    public static Placement place(PlacementTask task) {
        SpreadPlacement planner = new SpreadPlacement(task);
        return task.mayCopyReplicas() ? planner.placeReplicas() : planner.placeLeaders();
    }

    /**
     * Improves the receivers and leaders of the replicas that {@code RelieveBrokers} or {@code RelieveDisks} has moved. No other replica
     * moves, and none returns to its old broker.
     *
     * @param roomBytes the bytes that each broker may still receive, by broker index; updated as replicas move
     */
    public static ReplicaMap spreadMovedReplicas(ReplicaSlots slots, long[] roomBytes) {
        SpreadRun run = new SpreadRun(slots, roomBytes);
        run.moveReplicas();
        return run.chooseLeadersAndFinish();
    }

    private Placement placeLeaders() {
        PlacementAndRun leadersOnly = balanceLeadersOnly();
        SpreadWarnings.addBalanceWarnings(leadersOnly.run().layout, leadersOnly.run().objective, findings);
        return new Placement(leadersOnly.after(), Placement.NO_MOVES, findings.warnings(), List.of());
    }

    /** A placement, and a run whose loads describe that placement, so that warnings can be derived from them. */
    private record PlacementAndRun(ReplicaMap after, SpreadRun run) {}

    /**
     * Balances the leaders of the cluster as it is. If that gains too little, returns the unchanged cluster with a fresh run, because the
     * first run's loads describe the discarded leaders.
     */
    private PlacementAndRun balanceLeadersOnly() {
        SpreadRun run = new SpreadRun(new ReplicaSlots(task), null);
        return run.balanceLeadersOnly()
                .map(after -> new PlacementAndRun(after, run))
                .orElseGet(() -> new PlacementAndRun(task.cluster, new SpreadRun(new ReplicaSlots(task), null)));
    }

    private Placement placeReplicas() {
        ReplicaSlots slots = new ReplicaSlots(task);
        if (task.request.weight() == BalanceWeight.BYTES) {
            findings.checkSizesAreKnown(task.cluster);
        }
        Drops drops = new Drops(slots);
        drops.run();
        BrokerHeaps emptiestBrokers = new BrokerHeaps(
                task,
                // Replicas per unit of capacity. A broker that has reached the cap comes last.
                broker -> slots.replicaCount(broker) < task.brokerCap
                        ? slots.replicaCount(broker) / task.capacity[broker]
                        : 1e300);
        new HoleFilling(slots, emptiestBrokers, findings).fillHoles();
        if (findings.hasProblems()) {
            return findings.toFailedPlacement(task.cluster);
        }
        SpreadRun run = new SpreadRun(slots, null);
        boolean hasForcedMoves = run.layout.changeablePartitions.stream().anyMatch(run.layout::hasChangedReplicas);
        // Traffic depends on the leaders. Balance them first, so that copies get no credit for what leader changes
        // achieve.
        if (!run.objective.trafficLoads.isEmpty()) {
            run.search.balanceLeaders();
        }
        Imbalance imbalanceBefore = Imbalance.ofReplicas(run.layout, run.objective);
        // New brokers that have about their share need no second plan, unless a topic is still concentrated.
        boolean needsSearch =
                hasForcedMoves || imbalanceBefore.concentratedTopics > 0 || !run.objective.newBrokersAreFull();
        if (needsSearch) {
            run.moveReplicas();
        }
        // Keep the copies if some were forced, or if they clearly improve the balance. Otherwise change leaders only.
        ReplicaMap after;
        if (hasForcedMoves
                || (needsSearch
                        && Imbalance.ofReplicas(run.layout, run.objective)
                                .isClearlyLessThan(imbalanceBefore, run.visitOrder.length))) {
            after = run.chooseLeadersAndFinish();
        } else {
            PlacementAndRun leadersOnly = balanceLeadersOnly();
            run = leadersOnly.run();
            after = leadersOnly.after();
        }
        findings.checkRackSpread(run.layout.slots);
        findings.checkBrokerCap(run.layout.slots);
        if (findings.hasProblems()) {
            return findings.toFailedPlacement(task.cluster);
        }
        SpreadWarnings.addBalanceWarnings(run.layout, run.objective, findings);
        return new Placement(
                after, SpreadBound.computeLowerBound(run.layout, run.objective, drops), findings.warnings(), List.of());
    }
}
