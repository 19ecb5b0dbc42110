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

/** The groups of goals that the planner, the texts and the runs treat alike. The tests' verifier classifies goals by itself. */
public enum GoalKind {
    /** Spreads replicas over the brokers that may hold them. */
    BALANCE,
    /** Takes all replicas off brokers. */
    REMOVAL,
    /** Changes replication factors. */
    FACTOR,
    /** Repairs the spread over racks, or the replicas in failed log dirs. */
    REPAIR,
    /** Moves replicas to other brokers until a limit of bytes holds. */
    RELIEF,
    /** Moves replicas between the log dirs of a broker. */
    LOG_DIRS,
    /** Only reorders replicas. */
    LEADERS,
    /** Takes the replicas from the caller. */
    EXPLICIT;

    public static GoalKind of(ReassignmentGoal goal) {
        return switch (goal) {
            case Rebalance _, AddBrokers _, MoveTopics _ -> BALANCE;
            case Decommission _, ReplaceBroker _ -> REMOVAL;
            case ChangeReplicationFactor _ -> FACTOR;
            case RepairLogDirs _, RepairRacks _ -> REPAIR;
            case RelieveBrokers _, RelieveDisks _ -> RELIEF;
            case EvenLogDirs _, EmptyLogDir _ -> LOG_DIRS;
            case BalanceLeaders _, EvacuateLeadership _ -> LEADERS;
            case ExplicitTarget _ -> EXPLICIT;
        };
    }

    /** Returns whether the request's placement strategy decides what the plan balances. */
    public boolean usesStrategy() {
        return switch (this) {
            case BALANCE, REMOVAL, FACTOR, REPAIR, LEADERS -> true;
            case RELIEF, LOG_DIRS, EXPLICIT -> false;
        };
    }
}
