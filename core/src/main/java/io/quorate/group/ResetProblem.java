// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import io.quorate.cluster.Gap;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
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
        return Text.printable(subject() + ": " + detail());
    }

    /** A problem that Quorate has found by itself, whose kind follows from its category. */
    static ResetProblem of(Category category, Subject subject, String detail) {
        return new ResetProblem(
                category,
                switch (category) {
                    case GROUP_MISSING -> Reason.of(GroupIdNotFoundException.class, subject, detail);
                    case GROUP_NOT_EMPTY -> Reason.of(GroupNotEmptyException.class, subject, detail);
                    case OUT_OF_RANGE, AFTER_LAST_RECORD -> Reason.of(OffsetOutOfRangeException.class, subject, detail);
                    case MOVED_SINCE -> Reason.outdated(subject, detail);
                    case NO_COMMIT, NOTHING_MEANT -> Reason.of(Kind.INVALID, subject, detail);
                    case UNREADABLE, NOT_WRITTEN -> Reason.of(Kind.FAILED, subject, detail);
                });
    }

    /** A problem with the kind of the gap that has caused it. */
    static ResetProblem unreadable(Gap gap, Subject subject, String detail) {
        return new ResetProblem(Category.UNREADABLE, gap.withMessage(detail).about(subject));
    }

    static ResetProblem notWritten(TopicPartition partition, KafkaException error) {
        return new ResetProblem(
                Category.NOT_WRITTEN, AdminErrors.commitProblem(new Subject.Partition(partition), error));
    }

    /** {@return one human-readable line} */
    public String describe() {
        return category + " " + message();
    }
}
