// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.topic;

import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Optional;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/** Whether the caller can commit offsets for a group in a topic that the group reads. The names are a stored format of tickets. */
public enum GroupStanding {
    /** The group has had members, and has none now. */
    STOPPED,
    /**
     * Kafka knows only the group's commits. They come from a tool, or from a consumer that uses {@code assign()}. Such a consumer may be
     * running, and then ignores the commits of others.
     */
    NEVER_HAD_MEMBERS,
    /** The group has members, or may have. */
    MEMBERS,
    NO_READ_ON_GROUP,
    NO_READ_ON_TOPIC,
    /** A share group has start offsets instead of commits, and its config {@code share.auto.offset.reset} decides on a missing one. */
    SHARE_GROUP;

    /** Returns whether Kafka would accept a commit for the group. Any other group counts as running. */
    public boolean canBeMoved() {
        return this == STOPPED || this == NEVER_HAD_MEMBERS;
    }

    /** Returns why the group cannot be moved, with a message that can follow "because"; empty if it can be moved. */
    public Optional<Reason> obstacle(String groupId, String topic) {
        Subject group = new Subject.Group(groupId);
        return switch (this) {
            case STOPPED, NEVER_HAD_MEMBERS -> Optional.empty();
            case MEMBERS -> Optional.of(Reason.of(GroupNotEmptyException.class, group, "it has members"));
            case NO_READ_ON_GROUP ->
                Optional.of(
                        Reason.of(GroupAuthorizationException.class, group, "the principal lacks READ on the group"));
            case NO_READ_ON_TOPIC ->
                Optional.of(Reason.of(
                        TopicAuthorizationException.class,
                        new Subject.Topic(topic),
                        "the principal lacks READ on topic " + topic));
            case SHARE_GROUP -> Optional.of(Reason.of(Problem.Kind.UNSUPPORTED, group, "it is a share group"));
        };
    }
}
