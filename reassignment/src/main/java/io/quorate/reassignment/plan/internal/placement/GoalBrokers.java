// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan.internal.placement;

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
import java.util.Set;

/**
 * The brokers to which a goal gives a role, by node id. Used by the planner and by runs; the verifier finds them by itself.
 *
 * @param removed the brokers that the goal takes everything off
 * @param added the brokers that the goal names as new
 * @param evacuated the brokers that keep their replicas, but should not lead
 */
public record GoalBrokers(Set<Integer> removed, Set<Integer> added, Set<Integer> evacuated) {
    public static GoalBrokers of(ReassignmentGoal goal) {
        return switch (goal) {
            case AddBrokers add -> new GoalBrokers(Set.of(), add.brokers(), Set.of());
            case Decommission decommission -> new GoalBrokers(decommission.brokers(), Set.of(), Set.of());
            case ReplaceBroker replace ->
                new GoalBrokers(Set.of(replace.broker()), Set.of(replace.replacement()), Set.of());
            case EvacuateLeadership evacuate -> new GoalBrokers(Set.of(), Set.of(), evacuate.brokers());
            case Rebalance _,
                    MoveTopics _,
                    ChangeReplicationFactor _,
                    RelieveBrokers _,
                    RelieveDisks _,
                    EvenLogDirs _,
                    EmptyLogDir _,
                    RepairLogDirs _,
                    RepairRacks _,
                    BalanceLeaders _,
                    ExplicitTarget _ -> new GoalBrokers(Set.of(), Set.of(), Set.of());
        };
    }
}
