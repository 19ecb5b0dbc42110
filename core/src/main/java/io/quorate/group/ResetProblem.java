// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.error.OutdatedPlanException;
import io.quorate.internal.text.Reasons;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.StoredSubjects;
import io.quorate.problem.Subject;
import java.util.Optional;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;

/**
 * A reason why an offset reset was refused or failed.
 *
 * @param category the category of problem
 * @param reason the kind, the group or the partition, and the details with the remedy
 */
public record ResetProblem(Category category, Reason reason) implements Problem {
    /**
     * The category of problem.
     */
    public enum Category {
        /** There is no such group. */
        GROUP_MISSING,
        /** The group has active members, which would ignore or overwrite the new offsets. */
        GROUP_NOT_EMPTY,
        /** The group does not consume partitions, or this kafka-clients version cannot alter the offsets of its group type. */
        WRONG_TYPE,
        /** The requested offset is outside the range of the partition's log. */
        OUT_OF_RANGE,
        /** The requested time is in the future, or after the last record of every partition. */
        AFTER_LAST_RECORD,
        /** The requested offset is relative to the committed offset, but the group has no committed offset. */
        NO_COMMIT,
        /**
         * The request covers no partition, so there is nothing to reset. A request that names no topics or partitions covers those in
         * which the group has committed offsets, and a new group, for example, has none. An empty selection, or a {@link
         * ResetTarget.Offsets} without offsets, has the same effect. Name the topics or partitions in the request.
         */
        NOTHING_MEANT,
        /** The committed offset, the topic or the cluster has changed since the plan was created. */
        MOVED_SINCE,
        /** Required state could not be read, so nothing is changed. */
        UNREADABLE,
        /**
         * Kafka did not confirm the new commit. If the request timed out, the commit may still take effect, and {@code detail} mentions
         * this possibility.
         */
        NOT_WRITTEN
    }

    @Override
    public Kind kind() {
        return reason.kind();
    }

    @Override
    public Subject subject() {
        return reason.subject();
    }

    @Override
    public Optional<Class<? extends Throwable>> errorType() {
        return reason.errorType();
    }

    /** {@return the details and the remedy} */
    public String detail() {
        return reason.message();
    }

    @Override
    public String message() {
        return subject() + ": " + detail();
    }

    /** BRIDGE. */
    public ResetProblem(Category category, String subject, String detail) {
        this(
                category,
                Reasons.toProblem(
                        StoredSubjects.parse(subject),
                        switch (category) {
                            case GROUP_MISSING -> Reasons.typed(detail, GroupIdNotFoundException::new);
                            case GROUP_NOT_EMPTY -> Reasons.typed(detail, GroupNotEmptyException::new);
                            case OUT_OF_RANGE, AFTER_LAST_RECORD ->
                                Reasons.typed(detail, OffsetOutOfRangeException::new);
                            case MOVED_SINCE -> Reasons.typed(detail, OutdatedPlanException::new);
                            default -> detail;
                        }));
    }

    /** {@return one human-readable line} */
    public String describe() {
        return Reasons.carry(withMessage(category + " " + message())); // BRIDGE
    }
}
