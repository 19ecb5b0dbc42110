// SPDX-License-Identifier: Apache-2.0
/**
 * Balances how many partitions each broker is the preferred leader of. It only reorders replicas, which copies no data, and it counts each
 * broker's total, not each topic.
 *
 * <p>{@code ReassignmentPlanner} uses this package whenever it plans by totals: with the strategy {@code TOTALS_ONLY}, and as its fallback
 * when the default strategy finds no room. The default strategy itself chooses leaders in {@code internal.spread}. Whatever the
 * strategy, {@code RepairLogDirs} and the goals of {@code internal.targeted} do not use the steps below.
 *
 * <ol>
 *   <li>{@code LeaderGoals} is the entry point, and decides which partitions may be reordered and which brokers may lead. It plans
 *       {@code BalanceLeaders} and {@code EvacuateLeadership} alone. For goals that move replicas, it runs after {@code internal.totals}
 *       has placed them.
 *   <li>{@code LeaderBalance} runs the algorithm, and explains it with examples.
 *   <li>{@code LeaderBands} computes how many partitions each broker should lead.
 *   <li>{@code LeaderFlow} reaches those counts with a minimum-cost flow. {@code HandoverMatrix} holds the arcs of its graph, and at the
 *       end writes the chosen leaders into the replica order.
 * </ol>
 *
 * <p>{@code LeaderCorrection} is separate from these steps. It runs with every strategy and for every goal that chooses brokers or leaders,
 * and replaces the new preferred leaders that cannot lead.
 */
@NullMarked
package io.quorate.reassignment.plan.internal.leaders;

import org.jspecify.annotations.NullMarked;
