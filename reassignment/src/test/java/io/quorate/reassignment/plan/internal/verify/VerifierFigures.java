// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.verify;

import io.quorate.reassignment.plan.BalanceWeight;
import io.quorate.reassignment.plan.MovementBound;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.PlacementStrategy;
import io.quorate.reassignment.plan.RackRule;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentPlan;
import io.quorate.reassignment.plan.ReplicaMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Recounts the replicas and bytes that a plan moves, and checks its lower bounds. {@link PlanVerifier} calls it after
 * {@link VerifierRules}.
 *
 * <p>A bound comes with a kind of proof and a cut, which is a list of brokers. The proof says that no plan can move less if the brokers of
 * the cut end with as little (overflow) or as much (underflow) as in this plan. Each kind of proof supports this value:
 *
 * <ul>
 *   <li>{@code FORCED}: all replicas after the plan, minus those that the rules for brokers and racks allow to stay where they are.
 *   <li>{@code OVERFLOW}: the same, but each broker of the cut keeps no more than it has after the plan. The bound of
 *       {@code RelieveDisks} is about single disks instead of brokers, and is not recomputed.
 *   <li>{@code UNDERFLOW}: what each broker of the cut has after the plan, minus what it may keep of its old replicas; at least the
 *       value of {@code FORCED}.
 *   <li>{@code POOLS} and {@code FLOW_DUAL}: these proofs are not recomputed. The bound only must not exceed what the plan moves.
 * </ul>
 *
 * <p>The plan's bound in the unit of the request's weight, replicas or bytes, may not be above that value. Neither bound may be above what
 * the plan moves, or below the forced moves. With replica limits or known log dirs, the checks are weaker ({@code Sums.hasCapacityLimits}).
 * For a plan with problems, the bounds are compared only with its totals.
 *
 * <p>A new rule that forces replicas to move must be counted in {@code Sums.addPartition}, or be added to {@code Sums.hasCapacityLimits};
 * otherwise correct bounds are reported as too high.
 */
final class VerifierFigures {
    private final ReassignmentPlan plan;
    private final ReplicaMap before;
    private final ReplicaMap after;
    private final VerifierBrokers brokers;

    VerifierFigures(ReassignmentPlan plan) {
        this.plan = plan;
        this.before = plan.before();
        this.after = plan.after();
        this.brokers = new VerifierBrokers(before, plan.request());
    }

    /** Adds a finding for each wrong figure, and returns the recounted totals with the bounds that the plan's proof supports. */
    MovementBound check(VerifierNotes findings) {
        MovementBound claimed = plan.bound();
        Sums replicas = new Sums(false);
        Sums bytes = new Sums(true);
        checkTotal(findings, "moves", claimed.moves(), replicas.moved);
        checkTotal(findings, "bytes", claimed.bytes(), bytes.moved);
        checkLowerBound(findings, "moves", claimed.moves(), claimed.movesLowerBound(), replicas);
        checkLowerBound(findings, "bytes", claimed.bytes(), claimed.bytesLowerBound(), bytes);
        long movesLowerBound = replicas.supportedLowerBound(claimed);
        long bytesLowerBound = bytes.supportedLowerBound(claimed);
        return new MovementBound(
                replicas.moved, movesLowerBound, bytes.moved, bytesLowerBound, claimed.proof(), claimed.cut());
    }

    private static void checkTotal(VerifierNotes findings, String unit, long claimed, long recounted) {
        if (claimed != recounted) {
            findings.add("The plan's total of " + unit + " is " + claimed + ", but a recount gives " + recounted + ".");
        }
    }

    private void checkLowerBound(VerifierNotes findings, String unit, long moved, long claimedBound, Sums sums) {
        if (moved < claimedBound) {
            findings.add("The plan's total of " + unit + " is " + moved + ", below its own lower bound of "
                    + claimedBound + ".");
        }
        // The proof is about the request's weight, replicas or bytes. In the other unit, only the total limits the
        // bound.
        boolean proofUsesThisUnit = sums.inBytes == (plan.request().weight() == BalanceWeight.BYTES);
        long highestSupportedBound = proofUsesThisUnit ? sums.supportedLowerBound(plan.bound()) : sums.moved;
        if (!sums.hasCapacityLimits
                && claimedBound < sums.forced
                && plan.problems().isEmpty()) {
            findings.add("The plan's lower bound on " + unit + " is " + claimedBound + ", but the forced moves give "
                    + sums.forced + ".");
        }
        if (claimedBound > highestSupportedBound && plan.problems().isEmpty()) {
            findings.add("The plan's lower bound on " + unit + " is " + claimedBound + " ("
                    + plan.bound().proof() + "), but its proof supports at most " + highestSupportedBound + ".");
        }
    }

    /**
     * Whether an uneven spread over racks forces moves. It does not if racks are ignored, if the request only changes the replication
     * factor with {@code FORCED_ONLY}, or if the goal forces no replica off its broker.
     */
    private boolean racksForceMoves() {
        ReassignmentGoal goal = plan.request().goal();
        boolean onlyFactor = goal instanceof ReassignmentGoal.ChangeReplicationFactor
                && plan.request().movement() == MovementPolicy.FORCED_ONLY;
        return plan.request().racks() != RackRule.IGNORE && !onlyFactor && !VerifierBrokers.forcesNoReplicaOff(goal);
    }

    /**
     * Whether the plan need not repair racks. A stored plan that repairs them for these goals remains valid. So racks
     * still count as forcing for a partition from which the plan removes a replica that could have stayed.
     */
    private boolean maySkipRackRepairs() {
        ReassignmentGoal goal = plan.request().goal();
        return plan.request().movement() == MovementPolicy.FORCED_ONLY
                && plan.request().racks() != RackRule.STRICT
                && (goal instanceof ReassignmentGoal.Decommission
                        || goal instanceof ReassignmentGoal.ReplaceBroker
                        || goal instanceof ReassignmentGoal.RepairLogDirs);
    }

    private boolean replacesReplicasInFailedLogDirs() {
        ReassignmentGoal goal = plan.request().goal();
        return goal instanceof ReassignmentGoal.RepairLogDirs
                || (goal instanceof ReassignmentGoal.Rebalance
                        && plan.request().movement() == MovementPolicy.FULL_BALANCE
                        && plan.request().strategy() != PlacementStrategy.TOTALS_ONLY);
    }

    /**
     * Whether racks force moves while the factor of a partition with a replica out of sync falls. A broker that loses such a replica does
     * not get it back, so the forced moves depend on which replica the planner has dropped.
     */
    private boolean mayCloseRacksByLowerFactor() {
        return racksForceMoves()
                && IntStream.range(0, before.partitionCount())
                        .filter(partition -> after.replicationFactor(partition) < before.replicationFactor(partition))
                        .flatMap(partition ->
                                IntStream.range(before.firstSlot(partition), before.firstSlot(partition + 1)))
                        .anyMatch(slot -> !before.isInSync(slot));
    }

    /** The sums over all partitions from which the bounds follow. Every sum is in one unit: replicas, or bytes if {@code inBytes}. */
    private final class Sums {
        private final boolean inBytes;

        /**
         * With replica limits or known log dirs, the forced moves of a partition depend on all other partitions. That is not recomputed, so
         * {@link #forced} is not reliable. The same holds if a lower factor may close a rack. A bound below it is then accepted. So is a {@code FORCED} bound, or an {@code OVERFLOW} bound in
         * bytes, up to the amount that the plan moves.
         */
        private final boolean hasCapacityLimits =
                plan.request().limits().replicasPerTopicAndBroker().isPresent()
                        || plan.request().limits().replicasPerBroker().isPresent()
                        || before.brokers().stream()
                                .anyMatch(broker -> !broker.logDirs().isEmpty())
                        || mayCloseRacksByLowerFactor();

        /** By broker index: its replicas from before the plan that no rule about the broker or the single replica removes. */
        private final long[] keepable = new long[before.brokers().size()];
        /**
         * By broker index: the part of {@link #keepable} that belongs to partitions without a conflict. A partition has a conflict if not
         * all of its keepable replicas can stay, because of racks or a lower replication factor.
         */
        private final long[] keepableWithoutConflict = new long[keepable.length];
        /** By broker index: what it holds after the plan. */
        private final long[] loadAfter = new long[keepable.length];

        private long totalAfter;
        /** What can stay of the partitions that have a conflict. It is not known on which brokers. */
        private long stayingDespiteConflict;
        /** What every valid plan must copy. */
        private long forced;
        /** What this plan copies. */
        private long moved;

        Sums(boolean inBytes) {
            this.inBytes = inBytes;
            for (int partition = 0; partition < before.partitionCount(); partition++) {
                addPartition(partition, inBytes ? Math.max(0, before.size(partition)) : 1);
            }
        }

        /** Adds a partition to all sums; {@code weight} is what one of its replicas counts. */
        private void addPartition(int partition, long weight) {
            List<Integer> from = before.replicas(partition);
            List<Integer> to = after.replicas(partition);
            ReplicaMap.Topic topic = before.topics().get(before.topicOf(partition));
            // A fixed partition is out of scope, pinned, left unchanged by RepairLogDirs, or of a topic that a change
            // of the replication factor does not name. All its replicas may stay.
            boolean isFixed = !plan.request().inScope(topic.name())
                    || plan.request().isPinned(topic.name(), partition - topic.firstPartition())
                    || (plan.request().goal() instanceof ReassignmentGoal.ChangeReplicationFactor change
                            && change.factorOf(topic.name()) <= 0)
                    || (plan.request().goal() instanceof ReassignmentGoal.RepairLogDirs && from.equals(to));
            List<Integer> kept = new ArrayList<>(from);
            if (plan.request().goal() instanceof ReassignmentGoal.ExplicitTarget) {
                kept.retainAll(to);
            } else if (!isFixed
                    && !VerifierBrokers.forcesNoReplicaOff(plan.request().goal())) {
                kept.removeIf(brokers::mustGiveUpReplicas);
                int firstSlot = before.firstSlot(partition);
                // The replacement of a replica in a failed log dir counts as forced only if there is an in-sync replica
                // to copy from, and if this plan does replace it.
                if (replacesReplicasInFailedLogDirs()
                        && from.stream().anyMatch(node -> before.isInSync(firstSlot + from.indexOf(node)))) {
                    kept.removeIf(
                            node -> before.isInFailedLogDir(firstSlot + from.indexOf(node)) && !to.contains(node));
                }
                dropOfflineAndOutOfSync(partition, kept, to.size());
            }
            // A plan that may skip rack repairs has skipped them here if it leaves every keepable replica in place.
            boolean racksApply = !isFixed && racksForceMoves() && !(maySkipRackRepairs() && to.containsAll(kept));
            // The keepable replicas that can stay together: at most the new factor, less those that must change rack.
            int staying = Math.min(kept.size(), to.size()) - (racksApply ? brokers.rackExcess(kept, to.size()) : 0);
            totalAfter += weight * to.size();
            forced += weight * (to.size() - staying);
            for (int node : to) {
                loadAfter[before.brokerIndex(node)] += weight;
                moved += from.contains(node) ? 0 : weight;
            }
            if (staying < kept.size()) {
                stayingDespiteConflict += weight * staying;
            }
            for (int node : kept) {
                keepable[before.brokerIndex(node)] += weight;
                keepableWithoutConflict[before.brokerIndex(node)] += staying < kept.size() ? 0 : weight;
            }
        }

        /**
         * Removes from {@code kept} what a lower replication factor drops first, even if that costs moves: offline replicas, and then
         * out-of-sync replicas other than the preferred leader. Does nothing unless the goal is {@code ChangeReplicationFactor}.
         */
        private void dropOfflineAndOutOfSync(int partition, List<Integer> kept, int replicationFactor) {
            if (plan.request().goal() instanceof ReassignmentGoal.ChangeReplicationFactor) {
                dropWhile(kept, replicationFactor, node -> !brokers.isLive(node));
                List<Integer> replicas = before.replicas(partition);
                int firstSlot = before.firstSlot(partition);
                dropWhile(
                        kept,
                        replicationFactor,
                        node -> !node.equals(replicas.getFirst())
                                && !before.isInSync(firstSlot + replicas.indexOf(node)));
            }
        }

        /** Removes droppable replicas while there are too many, each time the one whose removal leaves the smallest rack excess. */
        private void dropWhile(List<Integer> kept, int replicationFactor, Predicate<Integer> isDroppable) {
            while (kept.size() > replicationFactor && kept.stream().anyMatch(isDroppable)) {
                Integer best = kept.stream()
                        .filter(isDroppable)
                        .min(Comparator.comparingInt(node -> rackExcessWithout(kept, node, replicationFactor)))
                        .orElseThrow();
                kept.remove((Object) best);
            }
        }

        private int rackExcessWithout(List<Integer> kept, Integer node, int replicationFactor) {
            List<Integer> remaining = new ArrayList<>(kept);
            remaining.remove((Object) node);
            return brokers.rackExcess(remaining, replicationFactor);
        }

        /** The highest lower bound that the plan's proof supports; the amount moved if the proof is not recomputed. */
        long supportedLowerBound(MovementBound claimed) {
            return switch (claimed.proof()) {
                case FORCED -> hasCapacityLimits ? moved : forced;
                case OVERFLOW ->
                    (hasCapacityLimits && inBytes) || plan.request().goal() instanceof ReassignmentGoal.RelieveDisks
                            ? moved
                            : Math.max(forced, overflowBound(claimed.cut()));
                case UNDERFLOW -> Math.max(forced, underflowBound(claimed.cut()));
                case POOLS, FLOW_DUAL -> moved;
            };
        }

        /**
         * What must be copied if no broker of the cut keeps more than it holds after the plan. What can stay is limited in two ways, and
         * the smaller limit applies. {@code stayingByPartitions} respects the conflicts, but applies the loads of the cut only to
         * partitions without a conflict. {@code stayingByBrokers} applies those loads to all keepable replicas, but ignores the conflicts.
         */
        private long overflowBound(List<Integer> cut) {
            long stayingByPartitions = stayingDespiteConflict;
            long stayingByBrokers = 0;
            for (int broker = 0; broker < keepable.length; broker++) {
                boolean isInCut = cut.contains(before.brokers().get(broker).id());
                stayingByPartitions += isInCut
                        ? Math.min(keepableWithoutConflict[broker], loadAfter[broker])
                        : keepableWithoutConflict[broker];
                stayingByBrokers += isInCut ? Math.min(keepable[broker], loadAfter[broker]) : keepable[broker];
            }
            return totalAfter - Math.min(stayingByPartitions, stayingByBrokers);
        }

        /** What the brokers of the cut must receive to reach their loads after the plan, even if they keep all that they may. */
        private long underflowBound(List<Integer> cut) {
            long mustArrive = 0;
            for (int node : cut) {
                int broker = before.brokerIndex(node);
                mustArrive += Math.max(0, loadAfter[broker] - keepable[broker]);
            }
            return mustArrive;
        }
    }
}
