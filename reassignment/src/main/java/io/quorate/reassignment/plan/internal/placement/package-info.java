// SPDX-License-Identifier: Apache-2.0
/**
 * The planner's data model, and the steps that its algorithms share. This page is also the map of the whole planner.
 *
 * <h2>Which goal uses which algorithm</h2>
 *
 * <p>{@code GoalKind} groups the goals that are treated alike, and {@code GoalBrokers} has the brokers to which a goal gives a role.
 *
 * <p>{@code ReassignmentPlanner} checks the request, and then takes the first of these cases that applies. Each returns a
 * {@link Placement}.
 *
 * <ol>
 *   <li>{@code ExplicitTarget} uses {@code TargetPlacement} in the package {@code targeted}, which checks the replicas that the caller
 *       named.
 *   <li>{@code EvenLogDirs} and {@code EmptyLogDir} use {@code LogDirBalance} in {@code targeted}, which moves replicas within a broker.
 *   <li>{@code RelieveBrokers} and {@code RelieveDisks} use {@code Relief} in {@code targeted}, which takes replicas off what is too full.
 *       Unless the strategy is {@code TOTALS_ONLY}, the package {@code spread} then improves the receivers and leaders of those replicas.
 *   <li>{@code RepairLogDirs} uses {@code SpreadPlacement} in {@code spread} with any strategy. So does a {@code Rebalance} that replaces
 *       replicas in failed log dirs.
 *   <li>With the strategy {@code TOTALS_ONLY}, the other goals use the package {@code totals}: {@code CountPlacement} balances replica
 *       counts, and {@code BytePlacement} bytes. {@code LeaderGoals} in the package {@code leaders} then chooses the preferred leaders.
 *       {@code BalanceLeaders} and {@code EvacuateLeadership} copy nothing, and use only {@code LeaderGoals}. A cluster without partitions
 *       always takes this case instead of 4 or 6.
 *   <li>With any other strategy, including the default, the other goals use {@code SpreadPlacement}, a local search that places both
 *       replicas and leaders. If it reports {@code NoRoom}, the planner tries case 5, and returns that result with a warning if it has no
 *       problems.
 * </ol>
 *
 * <p>In cases 3 to 6, {@code LeaderCorrection} in the package {@code leaders} then replaces the new preferred leaders that cannot lead, and
 * {@code LowerFactorRisks} refuses a result that may drop the last complete replica of a partition.
 *
 * <p>{@code PlanAssembly} turns the placement into a plan. If the plan was made from an observed cluster, the packages
 * {@code retention} and {@code bugs} add their findings. The package {@code verify} takes no part in planning:
 * {@code ReassignmentPlan.verify} uses it to check a finished plan without the algorithms' code.
 *
 * <h2>The shared steps</h2>
 *
 * <p>When cases 4 to 6 copy replicas, they use this package in this order:
 *
 * <ol>
 *   <li>{@link PlacementTask} translates the request into arrays that do not change, and {@link ReplicaSlots} holds the placement that
 *       does.
 *   <li>{@link Drops} removes the replicas that cannot stay.
 *   <li>{@link FairShares} computes how much each broker should hold. ({@code spread} does this after step 4, and {@code CountPlacement}
 *       skips it if only forced moves are allowed.)
 *   <li>{@link HoleFilling} places the missing replicas.
 *   <li>The algorithm improves the balance with moves that {@link ReplicaSlots} allows.
 *   <li>{@link PlacementFindings} checks the result, and collects problems and warnings.
 * </ol>
 *
 * <h2>The data model</h2>
 *
 * <p>There is no object per partition or replica. Everything is an index from 0 into arrays, and -1 means "none".
 *
 * <ul>
 *   <li>A <em>broker</em> is an index into {@code ReplicaMap.brokers()}, which is sorted by node id. It is not the node id. Requests,
 *       messages and plans use node ids.
 *   <li>A <em>rack</em> is an index in the order of the rack names, and a <em>topic</em> an index into {@code ReplicaMap.topics()}.
 *   <li>A <em>partition</em> is a cluster-wide index that runs through all topics. It is not the partition's number within its topic.
 *   <li>A <em>slot</em> is the position of one replica in an array of all replicas. The slots of a partition are consecutive, and the first
 *       is that of the preferred leader. {@link ReplicaSlots} records the <em>original</em> and the <em>current</em> broker of each slot.
 *       It numbers the slots as the {@code ReplicaMap} does, unless a replication factor grows: that partition then gets extra slots.
 *   <li>A <em>hole</em> is an empty slot of a partition that has fewer replicas than its target replication <em>factor</em>.
 *   <li>A <em>move</em> is a replica on a broker that originally had none of its partition, so it costs one copy. A <em>forced</em> move
 *       fills a hole. To return a replica to its original broker, or to reorder a partition's replicas, is not a move.
 * </ul>
 *
 * <p>The request decides what may change:
 *
 * <ul>
 *   <li>A broker <em>keeps</em> if its replicas may stay, and <em>receives</em> if it may also get new ones ({@link BrokerRoles}). The
 *       <em>substitute</em> of a broker is its replacement in {@code ReplaceBroker}.
 *   <li>A <em>frozen</em> partition does not change, for example because it is pinned or out of scope. Its replicas still count as load.
 *   <li>A <em>locked</em> slot may not move: each slot of a frozen partition, and the preferred leader's slot while a partition's factor
 *       changes. Only {@link Drops} may still remove such a leader, if the factor falls and the leader or the partition is offline. While
 *       the factor falls, the replicas that may be the last complete ones of an offline partition are locked too ({@link ReplicaHealth}).
 *   <li>A <em>lost</em> replica is in a failed log dir, and is replaced on another broker.
 *   <li>The request's <em>topic cap</em> limits the replicas of one topic on a broker, and its <em>broker cap</em> all replicas on a
 *       broker.
 * </ul>
 *
 * <p>The balance is described for each broker:
 *
 * <ul>
 *   <li>Its <em>load</em> is how much it holds of the balanced quantity, such as replicas or bytes. Its <em>capacity</em> is its relative
 *       size, which is 1 for a standard broker.
 *   <li>Its <em>share</em> is the load that it would have in the most even placement if replicas could be split.
 *   <li>Its <em>band</em> is the range of loads around the share that counts as balanced. For replica counts, it is the share rounded down
 *       and up ({@link Bands}). The two ends of the band are called the broker's <em>low</em> and <em>high</em>.
 *   <li>Its <em>pool</em> is the group of brokers whose shares were fixed at the same <em>level</em>, which is load per unit of capacity.
 *       There are several pools if a limit, such as the spread over racks, keeps some brokers from reaching the level of the others.
 * </ul>
 *
 * <p>An array is named after its elements, and each field says what its index is. For example, {@code rackOf[broker]} is a rack,
 * {@code targetFactor[partition]} a number of replicas, and {@code currentBroker[slot]} a broker.
 *
 * <h2>Example</h2>
 *
 * <p>Nodes 11 to 13 are in rack a, and nodes 14 and 15 in rack b. The request decommissions node 15 with {@code FULL_BALANCE} and
 * {@code TOTALS_ONLY}. Only the topic {@code orders} is in scope, so partition 0 is frozen. {@code PlacementExamplesTest} checks all
 * numbers.
 *
 * <pre>{@code
 * name                audit-0   orders-0  orders-1  orders-2  orders-3
 * node ids            11  14    11  14    15  11    11  14    12  15
 * partition           0         1         2         3         4
 * slot                0   1     2   3     4   5     6   7     8   9
 * original broker     0   3     0   3     4   0     0   3     1   4
 * after Drops         0   3     0   3    -1   0     0   3     1  -1     two holes
 * after HoleFilling   0   3     0   3     3   0     0   3     1   3     two forced moves
 *
 * node id             11    12    13    14    15
 * broker              0     1     2     3     4
 * rack                0     0     0     1     1
 * keeps, receives     yes   yes   yes   yes   no
 * original replicas   4     1     0     3     2
 * share               5/3   5/3   5/3   5     0
 * band                1-2   1-2   1-2   5-5   0-0
 * pool                0     0     0     1     2
 * after HoleFilling   4     1     0     5     0
 * in the plan         2     2     1     5     0
 * }</pre>
 *
 * <p>Each partition needs one replica in each rack. Broker 3 is all that remains of rack b, so its share is 5 and it fills both holes. The
 * other three brokers share the 5 replicas of rack a. Broker 0 is then 2 above its band, so {@code totals} moves two of its replicas within
 * the rack. The plan has 4 moves, which is also its lower bound.
 *
 * <h2>Where the constraints are</h2>
 *
 * <p>A new rule on which broker may hold a replica touches the places below. The topic cap is the closest model: search for
 * {@code topicCap} and {@code replicasPerTopicAndBroker}.
 *
 * <ol>
 *   <li><em>The request.</em> {@code ReassignmentRequest} needs a builder method, and must compare the rule in {@code equals}.
 *       {@code RequestCheck} refuses unknown names and contradictions. {@code StoredRequest} must write and read the rule, or a stored plan
 *       loses it. {@code MoveFacts} changes only if an approval must cover the rule, as it covers racks and excluded brokers but not caps.
 *   <li><em>The data.</em> {@link PlacementTask} translates the rule into arrays. A rule that depends on what a broker holds, such as one
 *       that keeps two topics apart, needs counts like {@link TopicLoad}, which counts only under a topic cap. {@link ReplicaSlots} updates
 *       them in its constructor, {@code put} and {@code subtractFromLoads}. A rule about whole brokers needs only {@link BrokerRoles} for
 *       this item and the next.
 *   <li><em>The test.</em> {@link ReplicaSlots#mayTake} is the one test that all algorithms ask, so they need no change themselves.
 *       {@code mayMove} is the wrong place: it adds racks and locks, but {@link HoleFilling}, {@code Relief}, {@code MoveRules} in
 *       {@code spread} and the main passes of {@code SurplusShedding} and {@code ByteShift} do not call it. So is
 *       {@code mayTakeForBalance}, which forced moves do not ask. A return to the original broker is tested too, but {@code mayTake}
 *       accepts it early, so the rule must come before that branch.
 *   <li><em>Replicas that break the rule already</em> stay unless {@link Drops} removes them. It skips frozen partitions, and does not run
 *       for a relief or a leader goal.
 *   <li><em>The lower bounds</em> assume that each drop was unavoidable and that racks can be even. So the rule must set
 *       {@link ReplicaSlots#hasHitLimit} when it refuses a broker or chooses a drop. {@code CountPlacement} then loosens
 *       {@code ClosedFormBound}, and with it {@code CountPlanByteBound}, and discards the proof of {@code FlowRepair}.
 *       {@code EvenBytesBound} reads the flag too. {@code SpreadBound} does not: it tests for a topic cap, and needs a test for the new
 *       rule. {@link FairShares} and {@link BrokerSetLimits} ignore the flag as well. They can stay, but their shares may be out of reach.
 *   <li><em>The wording.</em> {@link PlacementFindings} names the possible causes when no broker may take a replica, and must check the
 *       result if a remaining violation is to be reported. {@code MoveReasons} reports a move that the rule forces as {@code BALANCE} or
 *       {@code NEW_BROKER}, unless {@code MoveReason} gets a constant for it.
 *   <li><em>Explicit targets.</em> {@code TargetPlacement} never asks {@code mayTake}, and needs its own check. (It has none for the topic
 *       cap.)
 *   <li><em>The tests' verifier</em> needs an independent check in {@code VerifierRules}, or in {@code VerifierBrokers} for whole brokers. As for
 *       the topic cap, {@code VerifierRules} must not call the rule's moves needless under {@code FORCED_ONLY}, and {@code VerifierFigures}
 *       must accept more forced moves than it can recompute.
 *   <li><em>The run</em> chooses receivers too, with its own copy of the rules and counts in {@code ReplacementBrokers} (package
 *       {@code reassignment.internal.admission}). It does so when a planned receiver is gone, is full or has lost the copy to a failed
 *       disk, and when it finds a partition that the plan does not know on a broker that must be emptied.
 * </ol>
 *
 * <p>The choice of leaders and of log dirs needs nothing, because it does not change which brokers hold a partition.
 *
 * <p>{@code mayTake} is enough for a rule that looks only at the receiver, and that a departing replica cannot break. Keeping two topics on
 * different brokers is such a rule. {@code ChainBalancer} and {@code Detours} test several moves before they make any, but each of those
 * moves has a different receiver. ({@code FlowRepair} tests each move again just before it makes it.) A rule that spans brokers, such as
 * one about two topics in a rack, must also be checked for the combined moves in those two classes. A rule that a departure can break, such
 * as keeping two topics together, needs that check too, and one wherever a replica is taken off a broker: {@code mayTake} is not told the
 * giver.
 */
@NullMarked
package io.quorate.reassignment.plan.internal.placement;

import org.jspecify.annotations.NullMarked;
