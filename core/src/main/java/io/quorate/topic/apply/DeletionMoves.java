// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.apply;

import io.quorate.internal.document.JsonObject;
import io.quorate.internal.planning.StoredPlanJson;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import io.quorate.topic.apply.RecordDeletionPlan.AffectedGroup;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Which commits a {@link RecordDeletionPlan} moves to the new log start offset, and what keeps it from moving the others. Only
 * {@link Choice#ALL} is a fact of the plan. The rest is stored in optional fields, so that the fingerprints of released tickets hold.
 *
 * @param choice the groups that the caller wants to have moved
 * @param obstacles why a commit could not be moved at planning time, by {@link DeletionRules#key}
 */
record DeletionMoves(Choice choice, Map<List<Object>, Obstacle> obstacles) {
    static final String STOPPED_FIELD = "movesStoppedGroups";
    private static final String OBSTACLE_FIELD = "obstacle";

    enum Choice {
        /** The default: every group without an obstacle. */
        STOPPED,
        /** Every group; nothing is deleted if one cannot be moved. */
        ALL,
        NONE,
        /** No group, because the ticket is of a release that had no such default, or the plan deletes the whole topic. */
        UNSTATED
    }

    /** The names are a stored format. */
    enum Obstacle {
        MEMBERS,
        NO_READ_ON_GROUP,
        NO_READ_ON_TOPIC;

        String describe(AffectedGroup group) {
            return toProblem(group).message();
        }

        Reason toProblem(AffectedGroup group) {
            Subject subject = new Subject.Group(group.groupId());
            String topic = group.partition().topic();
            return switch (this) {
                case MEMBERS -> Reason.of(GroupNotEmptyException.class, subject, "it has members");
                case NO_READ_ON_GROUP ->
                    Reason.of(GroupAuthorizationException.class, subject, "the principal lacks READ on the group");
                case NO_READ_ON_TOPIC ->
                    Reason.of(
                            TopicAuthorizationException.class,
                            new Subject.Topic(topic),
                            "the principal lacks READ on topic " + topic);
            };
        }
    }

    DeletionMoves {
        obstacles = Map.copyOf(obstacles);
    }

    DeletionMoves withChoice(Choice other) {
        return new DeletionMoves(other, obstacles);
    }

    Optional<Obstacle> obstacle(AffectedGroup group) {
        return Optional.ofNullable(obstacles.get(DeletionRules.key(group)));
    }

    /** Returns whether the plan tells its reader that the commit is moved. */
    boolean isMoved(AffectedGroup group) {
        return group.needsMove()
                && (choice == Choice.ALL
                        || (choice == Choice.STOPPED && obstacle(group).isEmpty()));
    }

    /** Returns what becomes of the commit, as a clause that follows the group's loss; empty if the commit stays in range. */
    String describeOutcome(AffectedGroup group) {
        if (!group.needsMove()) {
            return "";
        }
        Optional<String> obstacle = obstacle(group).map(found -> found.describe(group));
        if (isMoved(group)) {
            return ", and is moved to the new start"
                    + obstacle.map(why -> "; nothing is deleted while " + why).orElse("");
        }
        return ", and may skip the kept records too: it is not moved"
                + obstacle.filter(_ -> choice == Choice.STOPPED)
                        .map(why -> ", because " + why)
                        .orElse("");
    }

    JsonObject addToPlan(JsonObject plan) {
        plan.put("movesGroups", choice == Choice.ALL);
        return choice == Choice.STOPPED || choice == Choice.NONE
                ? plan.put(STOPPED_FIELD, choice == Choice.STOPPED)
                : plan;
    }

    JsonObject addToGroup(JsonObject json, AffectedGroup group) {
        obstacle(group).ifPresent(obstacle -> json.put(OBSTACLE_FIELD, obstacle.name()));
        return json;
    }

    static DeletionMoves read(StoredPlanJson json, boolean movesGroups) {
        Map<List<Object>, Obstacle> obstacles = new HashMap<>();
        var _ = json.list("groups", String.class, group -> {
            String groupId = group.get("groupId").text();
            group.optional(OBSTACLE_FIELD, field -> field.enumConstant(Obstacle.class))
                    .ifPresent(found -> obstacles.put(List.of(groupId, StoredPlanJson.toPartition(group)), found));
            return groupId;
        });
        Choice stated = json.get(STOPPED_FIELD)
                .mapIfPresent(field -> field.valueAs(Boolean.class) ? Choice.STOPPED : Choice.NONE)
                .orElse(Choice.UNSTATED);
        return new DeletionMoves(movesGroups ? Choice.ALL : stated, obstacles);
    }
}
