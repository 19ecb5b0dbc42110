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
 * The default planner. It gives every broker its share of <em>each topic</em>. The partitions of a topic usually carry similar traffic
 * and different topics do not, so that balances traffic without knowing it.
 *
 * <ol>
 *   <li>{@link Drops} and {@link HoleFilling} make the moves that are forced. From here on the placement is valid, and {@link MoveRules}
 *       keeps it so.
 *   <li>{@link Objective} gives each load of each broker a band around its share. Being outside costs the square of the distance.
 *       {@link SizeClasses} limits how many small replicas a broker collects, and {@link TopicTolerance} says which topics may stay uneven.
 *   <li>{@link Search} improves one partition at a time ({@link Sweep}). A copied byte has a price, which falls from pass to pass. So
 *       leader changes come before copies, and copies come in the order of their gain per byte.
 *   <li>Then the cost of uneven counts rises until each topic's spread outweighs the brokers' totals, and those outweigh bytes. {@link
 *       Chains} finishes what single changes cannot, and {@link Detours} saves copies that cancel each other out.
 *   <li>{@link Imbalance} discards a result that is hardly better than the cluster is.
 *   <li>{@link FailoverOrder} orders the followers, and {@link SpreadBound} says how few copies were possible.
 * </ol>
 *
 * <h2>Example</h2>
 *
 * <p>Broker 4 joins brokers 1 to 3. Topic {@code orders} has four partitions of 10 GB, and {@code idle} four empty ones, all with three
 * replicas. The new broker's share is 6 of the 24 replicas. By totals alone, the cheapest six are four of {@code idle} and two of {@code
 * orders}. By topic, its share is 3 of the 12 replicas and 1 of the 4 leaders of each:
 *
 * <pre>
 *                  replicas (leaders) before     replicas (leaders) after
 *   broker          1      2      3     4         1      2      3      4
 *   orders        4 (2)  4 (1)  4 (1)   0       3 (1)  3 (1)  3 (1)  3 (1)
 *   idle          4 (1)  4 (2)  4 (1)   0       3 (1)  3 (1)  3 (1)  3 (1)
 * </pre>
 *
 * <p>The first replica of {@code orders} that moves takes broker 1 from 1 above its band to 0, and broker 4 from 3 below to 2 below. That
 * lowers the squared distances from 1 + 9 to 0 + 4. The second gains 4 and the third 2. A fourth would put two brokers outside their
 * bands, so it is not made. The plan has six moves, as few as by totals, and broker 4 gets a quarter of the traffic, not a sixth.
 */
public final class SpreadPlacement {
    private final PlacementTask task;
    private final PlacementFindings findings = new PlacementFindings();

    private SpreadPlacement(PlacementTask task) {
        this.task = task;
    }

    public static Placement place(PlacementTask task) {
        SpreadPlacement planner = new SpreadPlacement(task);
        return task.copies() ? planner.placeReplicas() : planner.placeLeaders();
    }

    /** Chooses other receivers and leaders for the replicas that a relief moves. Each broker gets at most {@code room} more bytes. */
    public static ReplicaMap spread(ReplicaSlots slots, long[] room) {
        SpreadRun run = new SpreadRun(slots, room);
        run.moveReplicas();
        return run.finish();
    }

    private Placement placeLeaders() {
        Found found = reorder();
        SpreadWarnings.add(found.run().layout, found.run().objective, findings);
        return new Placement(found.after(), Placement.NO_MOVES, findings.warnings(), List.of());
    }

    /** A placement, and a run whose loads are those of that placement. */
    private record Found(ReplicaMap after, SpreadRun run) {}

    private Found reorder() {
        SpreadRun run = new SpreadRun(new ReplicaSlots(task), null);
        return run.reorder()
                .map(after -> new Found(after, run))
                .orElseGet(() -> new Found(task.cluster, new SpreadRun(new ReplicaSlots(task), null)));
    }

    private Placement placeReplicas() {
        ReplicaSlots slots = new ReplicaSlots(task);
        if (task.request.weight() == BalanceWeight.BYTES) {
            findings.sizes(task.cluster);
        }
        Drops drops = new Drops(slots);
        drops.run();
        BrokerHeaps emptiest = new BrokerHeaps(
                task,
                broker -> slots.count(broker) < task.brokerCap ? slots.count(broker) / task.capacity[broker] : 1e300);
        new HoleFilling(slots, emptiest, findings).run();
        if (findings.areFatal()) {
            return failed();
        }
        SpreadRun run = new SpreadRun(slots, null);
        boolean isForced = run.layout.open.stream().anyMatch(run.layout::isChanged);
        if (!run.objective.traffic.isEmpty()) {
            run.search.balanceLeaders();
        }
        Imbalance before = Imbalance.ofReplicas(run.layout, run.objective);
        boolean searches = isForced || before.concentrated > 0 || !run.objective.newBrokersAreFull();
        if (searches) {
            run.moveReplicas();
        }
        ReplicaMap after;
        if (isForced
                || (searches
                        && Imbalance.ofReplicas(run.layout, run.objective)
                                .isClearlyLessThan(before, run.order.length))) {
            after = run.finish();
        } else {
            Found found = reorder();
            run = found.run();
            after = found.after();
        }
        findings.racks(run.layout.slots);
        findings.replicasPerBroker(run.layout.slots);
        if (findings.areFatal()) {
            return failed();
        }
        SpreadWarnings.add(run.layout, run.objective, findings);
        return new Placement(after, SpreadBound.of(run.layout, run.objective, drops), findings.warnings(), List.of());
    }

    private Placement failed() {
        return Placement.failed(task.cluster, findings.warnings(), findings.problems());
    }
}
