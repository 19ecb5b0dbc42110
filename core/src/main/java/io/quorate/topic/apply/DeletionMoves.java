// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.internal.topic.GroupStanding;
import io.quorate.problem.Reason;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which commits a {@link RecordDeletionPlan} moves to the new log start offset, and what keeps it from moving the others. Only
 * {@link Choice#ALL} is a fact of the plan. The rest is stored in optional fields, so that the fingerprints of released tickets hold.
 *
 * @param choice the groups that the caller wants to have moved
 * @param standings those that were not {@link GroupStanding#STOPPED} at planning time, by {@link DeletionRules#key}
 */
record DeletionMoves(Choice choice, Map<List<Object>, GroupStanding> standings) {
    static final String STOPPED_FIELD = "movesStoppedGroups";
    private static final String OBSTACLE_FIELD = "obstacle";
    private static final String NEVER_HAD_MEMBERS_FIELD = "neverHadMembers";

    enum Choice {
        /** The default: every group without an obstacle. */
        STOPPED,
        /** Every group; nothing is deleted if one cannot be moved. */
        ALL,
        NONE,
        /** No group, because the ticket is of a release that had no such default, or the plan deletes the whole topic. */
        UNSTATED
    }

    DeletionMoves {
        standings = Map.copyOf(standings);
    }

    DeletionMoves withChoice(Choice other) {
        return new DeletionMoves(other, standings);
    }

    GroupStanding standing(AffectedGroup group) {
        return standings.getOrDefault(DeletionRules.key(group), GroupStanding.STOPPED);
    }

    Optional<Reason> obstacle(AffectedGroup group) {
        return standing(group).obstacle(group.groupId(), group.partition().topic());
    }

    /** Returns whether the plan tells its reader that the commit is moved. */
    boolean isMoved(AffectedGroup group) {
        return group.needsMove()
                && (choice == Choice.ALL
                        || (choice == Choice.STOPPED && obstacle(group).isEmpty()));
    }

    /**
     * Returns whether the group may be out of range after the deletion. Members without a commit may be anywhere in the log. A plan that
     * must move every commit is refused for one that it cannot move.
     */
    boolean mayLoseItsPosition(AffectedGroup group) {
        if (!group.needsMove()) {
            return standing(group) == GroupStanding.MEMBERS;
        }
        return !isMoved(group) || standing(group) == GroupStanding.NEVER_HAD_MEMBERS;
    }

    /** Returns what becomes of the group, as a clause that follows its loss; empty if there is nothing to add. */
    String describeOutcome(AffectedGroup group, DeletionSkips skips) {
        boolean maySkip = mayLoseItsPosition(group) && skips.keepsRecordsIn(group.partition());
        String skipping = ", and may skip the kept records too: ";
        if (!group.needsMove()) {
            return maySkip ? skipping + "it has members, whose position is unknown" : "";
        }
        Optional<String> obstacle = obstacle(group).map(Reason::message);
        if (!isMoved(group)) {
            return (maySkip ? skipping + "it is not moved" : ", and is not moved")
                    + obstacle.filter(_ -> choice == Choice.STOPPED)
                            .map(why -> ", because " + why)
                            .orElse("");
        }
        return maySkip
                ? skipping
                        + "its commit is moved, but it never had members, so a consumer that uses assign() may be running"
                : ", and is moved to the new start"
                        + obstacle.map(why -> "; nothing is deleted while " + why)
                                .orElse("");
    }

    JsonObject addToPlan(JsonObject plan) {
        plan.put("movesGroups", choice == Choice.ALL);
        return choice == Choice.STOPPED || choice == Choice.NONE
                ? plan.put(STOPPED_FIELD, choice == Choice.STOPPED)
                : plan;
    }

    JsonObject addToGroup(JsonObject json, AffectedGroup group) {
        GroupStanding standing = standing(group);
        if (standing == GroupStanding.NEVER_HAD_MEMBERS) {
            return json.put(NEVER_HAD_MEMBERS_FIELD, true);
        }
        return standing.canBeMoved() ? json : json.put(OBSTACLE_FIELD, standing.name());
    }

    static DeletionMoves read(StoredPlanJson json, boolean movesGroups) {
        Map<List<Object>, GroupStanding> standings = new HashMap<>();
        var _ = json.list("groups", String.class, group -> {
            String groupId = group.get("groupId").text();
            group.optional(OBSTACLE_FIELD, field -> field.enumConstant(GroupStanding.class))
                    .or(() -> group.optional(
                            NEVER_HAD_MEMBERS_FIELD,
                            field -> field.valueAs(Boolean.class)
                                    ? GroupStanding.NEVER_HAD_MEMBERS
                                    : GroupStanding.STOPPED))
                    .ifPresent(found -> standings.put(List.of(groupId, StoredPlanJson.toPartition(group)), found));
            return groupId;
        });
        Choice stated = json.get(STOPPED_FIELD)
                .mapIfPresent(field -> field.valueAs(Boolean.class) ? Choice.STOPPED : Choice.NONE)
                .orElse(Choice.UNSTATED);
        return new DeletionMoves(movesGroups ? Choice.ALL : stated, standings);
    }
}
