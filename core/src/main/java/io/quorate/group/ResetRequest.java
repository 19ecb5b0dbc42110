// SPDX-License-Identifier: Apache-2.0
package io.quorate.group;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A request to reset the offsets of a group. Immutable. */
public final class ResetRequest {
    private final String groupId;
    private final ResetTarget target;
    private final Set<String> topics;
    private final Set<TopicPartition> partitions;
    private final OutOfRange outOfRange;
    private final boolean create;
    private final boolean unchecked;
    private final boolean selects;

    private ResetRequest(Builder builder) {
        this.selects = builder.selects;
        this.groupId = builder.groupId;
        this.target = builder.target;
        this.topics = builder.topics;
        this.partitions = Set.copyOf(builder.partitions);
        this.outOfRange = builder.outOfRange;
        this.create = builder.create;
        this.unchecked = builder.unchecked;
    }

    /** How a reset handles a target offset outside the log. Brokers do not check whether a committed offset is inside the log. */
    public enum OutOfRange {
        /** Refuse the reset. */
        REFUSE,
        /** Use the log start or log end offset instead. */
        CLAMP
    }

    /**
     * Returns a builder.
     *
     * @param groupId the group
     * @param target the offsets to reset to
     * @return the builder
     */
    public static Builder builder(String groupId, ResetTarget target) {
        return new Builder(groupId, target);
    }

    /** {@return the group} */
    public String groupId() {
        return groupId;
    }

    /** {@return the offsets to reset to} */
    public ResetTarget target() {
        return target;
    }

    /** {@return the topics whose partitions are all selected} */
    public Set<String> topics() {
        return topics;
    }

    /** {@return the individually selected partitions} */
    public Set<TopicPartition> partitions() {
        return partitions;
    }

    /** {@return how the reset handles a target offset outside the log} */
    public OutOfRange outOfRange() {
        return outOfRange;
    }

    boolean mayCreate() {
        return create;
    }

    boolean allowsUnchecked() {
        return unchecked;
    }

    /** Whether topics or partitions were set, even to none. */
    boolean hasExplicitSelection() {
        return selects;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ResetRequest request && values().equals(request.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    @Override
    public String toString() {
        return "reset of group " + groupId + " to " + target
                + (topics.isEmpty() ? "" : " in topics " + new TreeSet<>(topics))
                + (partitions.isEmpty() ? "" : " in partitions " + partitions);
    }

    private List<Object> values() {
        return List.of(groupId, target, topics, partitions, outOfRange, create, unchecked, selects);
    }

    /** Builds a {@link ResetRequest}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final String groupId;
        private final ResetTarget target;
        private final Set<TopicPartition> partitions = new HashSet<>();
        private Set<String> topics = Set.of();
        private OutOfRange outOfRange = OutOfRange.REFUSE;
        private boolean create;
        private boolean unchecked;
        private boolean selects;

        private Builder(String groupId, ResetTarget target) {
            this.groupId = Objects.requireNonNull(groupId, "groupId");
            this.target = Objects.requireNonNull(target, "target");
        }

        /**
         * Selects all partitions of these topics. If you call neither this method nor {@link #partitions}, a {@link ResetTarget.Offsets}
         * target selects the partitions that it lists, and any other target selects the partitions that have committed offsets. Passing an
         * empty set does not give you this default: an empty set selects nothing, and a reset that selects nothing is refused.
         *
         * @param names the topics
         * @return this builder
         */
        public Builder topics(Set<String> names) {
            this.topics = Set.copyOf(names);
            this.selects = true;
            return this;
        }

        /**
         * Selects these partitions. See {@link #topics} for the default selection and for the meaning of an empty set.
         *
         * @param some the partitions
         * @return this builder
         */
        public Builder partitions(Set<TopicPartition> some) {
            this.partitions.addAll(some);
            this.selects = true;
            return this;
        }

        /**
         * Sets how the reset handles a target that is out of range. The default is {@link OutOfRange#REFUSE}. A target is out of range if
         * it is:
         *
         * <ul>
         *   <li>an offset outside the log
         *   <li>a time in the future, unless each selected partition is empty or has a record at or after that time
         *   <li>a past time that is later than every record in the selected partitions, if the group has not read all those records. The
         *       reset would move the group to the log end offsets, and so skip the unread records
         * </ul>
         *
         * @param what whether to refuse the reset or to clamp the target
         * @return this builder
         */
        public Builder outOfRange(OutOfRange what) {
            this.outOfRange = Objects.requireNonNull(what, "what");
            return this;
        }

        /**
         * Allows the reset to create a missing group as an empty classic group. By default, the reset of a missing group is refused,
         * because Kafka would create a group for a misspelled name.
         *
         * <p>Consumers and Streams applications can join that group with any protocol, but share consumers cannot. Create a share group
         * with {@code Admin.alterShareGroupOffsets} instead.
         *
         * @return this builder
         */
        public Builder createGroup() {
            this.create = true;
            return this;
        }

        /**
         * Allows a reset to an {@code Offset}, {@code Offsets} or {@code Shift} target even if a partition's leader is offline or cannot
         * report its log end offset. The target offset cannot be checked against that partition's log. If the offset turns out to be
         * outside the log, {@code auto.offset.reset} decides where the group resumes.
         *
         * <p>It also allows a reset by time to move the group forward although the records before the target could not be read, which needs
         * {@code Quorate.connect} and {@code READ} on the topic. Kafka treats records without a timestamp as old, so the group may skip
         * recent ones. Kafka's Java producer always sets a timestamp.
         *
         * @return this builder
         */
        public Builder allowUncheckedOffsets() {
            this.unchecked = true;
            return this;
        }

        /** {@return the request} */
        public ResetRequest build() {
            return new ResetRequest(this);
        }
    }
}
