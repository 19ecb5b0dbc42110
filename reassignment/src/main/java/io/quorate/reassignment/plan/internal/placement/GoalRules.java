// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

import io.quorate.cluster.Gap;
import io.quorate.cluster.TopicVisibility;
import io.quorate.reassignment.plan.MovementPolicy;
import io.quorate.reassignment.plan.ReassignmentGoal;
import io.quorate.reassignment.plan.ReassignmentGoal.AddBrokers;
import io.quorate.reassignment.plan.ReassignmentGoal.BalanceLeaders;
import io.quorate.reassignment.plan.ReassignmentGoal.ChangeReplicationFactor;
import io.quorate.reassignment.plan.ReassignmentGoal.Decommission;
import io.quorate.reassignment.plan.ReassignmentGoal.EmptyLogDir;
import io.quorate.reassignment.plan.ReassignmentGoal.EvacuateLeadership;
import io.quorate.reassignment.plan.ReassignmentGoal.EvenLogDirs;
import io.quorate.reassignment.plan.ReassignmentGoal.ExplicitTarget;
import io.quorate.reassignment.plan.ReassignmentGoal.MoveTopics;
import io.quorate.reassignment.plan.ReassignmentGoal.Rebalance;
import io.quorate.reassignment.plan.ReassignmentGoal.RelieveBrokers;
import io.quorate.reassignment.plan.ReassignmentGoal.RelieveDisks;
import io.quorate.reassignment.plan.ReassignmentGoal.RepairLogDirs;
import io.quorate.reassignment.plan.ReassignmentGoal.RepairRacks;
import io.quorate.reassignment.plan.ReassignmentGoal.ReplaceBroker;
import io.quorate.reassignment.plan.ReassignmentRequest;
import java.util.Optional;
import java.util.Set;

/** What follows from a goal, for the planner and for runs: its default movement, and the topics that must be visible. */
public final class GoalRules {
    private GoalRules() {}

    /** {@return the movement policy that applies if the request sets none} */
    public static MovementPolicy defaultMovement(ReassignmentGoal goal) {
        return switch (goal) {
            case Rebalance _, MoveTopics _ -> MovementPolicy.FULL_BALANCE;
            case AddBrokers _ -> MovementPolicy.NEW_BROKERS_ONLY;
            case Decommission _,
                    ReplaceBroker _,
                    ChangeReplicationFactor _,
                    RelieveBrokers _,
                    RelieveDisks _,
                    EvenLogDirs _,
                    EmptyLogDir _,
                    RepairLogDirs _,
                    RepairRacks _,
                    BalanceLeaders _,
                    EvacuateLeadership _,
                    ExplicitTarget _ -> MovementPolicy.FORCED_ONLY;
        };
    }

    /**
     * Returns whether the goal only moves data off brokers or disks that store too many bytes.
     *
     * @return {@code true} for {@link RelieveBrokers}, {@link RelieveDisks}, {@link EvenLogDirs} and {@link EmptyLogDir}
     */
    public static boolean relieves(ReassignmentGoal goal) {
        return switch (goal) {
            case RelieveBrokers _, RelieveDisks _, EvenLogDirs _, EmptyLogDir _ -> true;
            case Rebalance _,
                    AddBrokers _,
                    Decommission _,
                    ReplaceBroker _,
                    MoveTopics _,
                    ChangeReplicationFactor _,
                    RepairLogDirs _,
                    RepairRacks _,
                    BalanceLeaders _,
                    EvacuateLeadership _,
                    ExplicitTarget _ -> false;
        };
    }

    /** {@return whether the goal covers everything that a broker hosts, and is therefore refused if topics are hidden} */
    public static boolean requiresAllTopicsVisible(ReassignmentGoal goal) {
        return switch (goal) {
            case Decommission _,
                    ReplaceBroker _,
                    EvacuateLeadership _,
                    RelieveBrokers _,
                    RelieveDisks _,
                    EvenLogDirs _,
                    EmptyLogDir _ -> true;
            case Rebalance _,
                    AddBrokers _,
                    MoveTopics _,
                    ChangeReplicationFactor _,
                    RepairLogDirs _,
                    RepairRacks _,
                    BalanceLeaders _,
                    ExplicitTarget _ -> false;
        };
    }

    /**
     * Checks whether topics that a request needs might be hidden from the principal, and so be missing from the cluster's topic listing.
     * If the goal names its topics explicitly, the result is always empty.
     *
     * @param visibility whether the listing omits topics that the principal may not describe
     * @return the reason why topics may be missing, and the remedy; empty if the listing suffices
     */
    public static Optional<Gap> omittedTopics(ReassignmentRequest request, TopicVisibility visibility) {
        ReassignmentGoal goal = request.goal();
        boolean namesTopics = goal instanceof ExplicitTarget
                || goal instanceof MoveTopics
                || (goal instanceof ChangeReplicationFactor change && change.replicationFactor() == 0);
        Set<String> hidden = visibility.hiddenTopics();
        // Topics outside the scope fill disks, too.
        return visibility
                .gap()
                .filter(gap -> !namesTopics
                        && (hidden.isEmpty()
                                || relieves(goal)
                                || hidden.stream().anyMatch(request::inScope)));
    }
}
