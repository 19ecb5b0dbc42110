// SPDX-License-Identifier: Apache-2.0
/**
 * The default planner: a local search that spreads each topic over the brokers, and balances replica counts, leaders, disks and traffic.
 * Start at {@link SpreadPlacement}, which explains the algorithm. The package {@code placement} explains the data model.
 *
 * <h2>Which goal runs what</h2>
 *
 * <ul>
 *   <li>Goals that copy replicas ({@code AddBrokers}, {@code Rebalance}, {@code MoveTopics}, {@code Decommission}, {@code ReplaceBroker},
 *       {@code RepairRacks}, {@code RepairLogDirs}, {@code ChangeReplicationFactor}) run the forced moves of {@code placement}, the replica
 *       phase, the leader phase and {@link SpreadBound}. {@code ReplaceBroker} and {@code ChangeReplicationFactor} skip the leader phase.
 *   <li>{@code BalanceLeaders} and {@code EvacuateLeadership} run only the leader phase.
 *   <li>For {@code RelieveBrokers} and {@code RelieveDisks}, the package {@code targeted} chooses the replicas that move. Both phases then
 *       improve their receivers and leaders.
 * </ul>
 *
 * <p>The strategy {@code TOTALS_ONLY} does not use this package, except for {@code RepairLogDirs}. If the limits leave no room for a
 * placement here, {@code ReassignmentPlanner} may fall back to balancing totals.
 *
 * <p>{@link SpreadRun} runs the phases. The <em>replica phase</em> is {@link Search}, {@link ChainBalancer} and {@link Detours}. The
 * <em>leader phase</em> is {@link Search}, {@link ChainBalancer} and {@link FailoverOrder}. The search is a {@link FallingPriceSearch} up
 * to 50,000 partitions and a {@link PacedSearch} above that. Both change partitions through {@link Sweep}.
 *
 * <h2>Where things are decided</h2>
 *
 * <ul>
 *   <li>{@link MoveRules} has the hard rules for moving a replica. Every move that this package chooses is checked there, but the forced
 *       moves are not.
 *   <li>{@link Layout} holds the current placement, and decides which partitions may change and which brokers may lead.
 *   <li>{@link Objective} has the preferences, as costs: one {@link Load} for each balanced quantity, and {@link SizeClasses}.
 *       {@link TopicCounts} and {@link TopicTolerance} give the cost of an uneven topic. {@link Sweep} adds these costs up.
 *   <li>{@link Imbalance} decides whether the result is worth a plan, and {@link SpreadWarnings} reports what stays uneven. Both ask
 *       {@link ConcentratedTopics}.
 * </ul>
 *
 * <h2>Terms</h2>
 *
 * <ul>
 *   <li>A <em>leader</em> is always the preferred leader, the first broker of a partition's replica list.
 *   <li>A topic is <em>spread</em> if each broker's count of its replicas, or leaders, is inside the band for that topic. <em>Totals</em>
 *       are a broker's counts over all topics.
 *   <li>A <em>penalty</em> is the sum of the brokers' squared distances from their bands. A <em>cost</em> is a weighted penalty, or the
 *       price of a change. A <em>marginal cost</em> is the cost with one replica or leader on a broker, minus the cost without it. It is
 *       negative on a broker that needs more.
 *   <li><em>Rates</em> are the partitions' traffic in bytes per second, which a request may supply.
 * </ul>
 */
@NullMarked
package io.quorate.reassignment.plan.internal.spread;

import org.jspecify.annotations.NullMarked;
