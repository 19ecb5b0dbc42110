// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Rules for every topic of a cluster, including topics that you have not declared in a {@link TopicPolicy}. Replication rules also apply to
 * Kafka's internal topics; rules for names and partition counts do not.
 *
 * <p>Immutable and thread-safe.
 */
public final class TopicRules {
    private final int minReplicationFactor;
    private final int minInSyncReplicas;
    private final boolean uncleanAllowed;
    private final @Nullable Pattern namePattern;
    private final @Nullable PartitionRange partitions;
    private final boolean racksSpanned;

    private TopicRules(Builder builder) {
        this.minReplicationFactor = builder.minReplicationFactor;
        this.minInSyncReplicas = builder.minInSyncReplicas;
        this.uncleanAllowed = builder.uncleanAllowed;
        this.namePattern = builder.namePattern;
        this.partitions = builder.partitions;
        this.racksSpanned = builder.racksSpanned;
    }

    /** {@return a builder with no rules set} */
    public static Builder builder() {
        return new Builder();
    }

    /** {@return an empty set of rules, which every topic satisfies} */
    public static TopicRules none() {
        return builder().build();
    }

    /**
     * {@return rules which ensure that a topic keeps its records and stays writable when a broker fails} The replication factor must be at
     * least 3. {@code min.insync.replicas} must be at least 2 and below the replication factor. Unclean leader election must be disabled,
     * and replicas must be spread over racks.
     */
    public static TopicRules highlyAvailable() {
        return builder()
                .minReplicationFactor(3)
                .minInSyncReplicas(2)
                .noUncleanLeaderElection()
                .racksSpanned()
                .build();
    }

    /** {@return the minimum replication factor; empty if unrestricted} */
    public OptionalInt minReplicationFactor() {
        return minReplicationFactor == 0 ? OptionalInt.empty() : OptionalInt.of(minReplicationFactor);
    }

    /**
     * {@return the lowest allowed {@code min.insync.replicas}, or empty if unrestricted} If this rule is set, a topic's min ISR must also
     * be below its replication factor.
     */
    public OptionalInt minInSyncReplicas() {
        return minInSyncReplicas == 0 ? OptionalInt.empty() : OptionalInt.of(minInSyncReplicas);
    }

    /** {@return whether {@code unclean.leader.election.enable} must be {@code false}} */
    public boolean forbidsUncleanLeaderElection() {
        return !uncleanAllowed;
    }

    /** {@return the pattern that topic names must match; empty if unrestricted} */
    public Optional<Pattern> namePattern() {
        return Optional.ofNullable(namePattern);
    }

    /** {@return the allowed partition counts; empty if unrestricted} */
    public Optional<PartitionRange> partitions() {
        return Optional.ofNullable(partitions);
    }

    /** {@return whether the replicas of each partition must span as many racks as possible} */
    public boolean wantsRacksSpanned() {
        return racksSpanned;
    }

    /** Returns whether no rule is set. */
    boolean isEmpty() {
        return minReplicationFactor == 0
                && !needConfigs()
                && namePattern == null
                && partitions == null
                && !racksSpanned;
    }

    /** Tells whether the configs of every topic must be read to check the rules. */
    boolean needConfigs() {
        return minInSyncReplicas > 0 || !uncleanAllowed;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopicRules that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        Optional<String> names = namePattern().map(Pattern::pattern);
        return List.of(minReplicationFactor, minInSyncReplicas, uncleanAllowed, names, partitions(), racksSpanned);
    }

    /** Builds {@link TopicRules}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private int minReplicationFactor;
        private int minInSyncReplicas;
        private boolean uncleanAllowed = true;
        private @Nullable Pattern namePattern;
        private @Nullable PartitionRange partitions;
        private boolean racksSpanned;

        private Builder() {}

        /**
         * Sets the minimum replication factor. By default, there is no restriction.
         *
         * @param replicas the number of replicas; at least 1
         * @return this builder
         * @throws IllegalArgumentException if {@code replicas} is less than 1
         */
        public Builder minReplicationFactor(int replicas) {
            this.minReplicationFactor = positive("minReplicationFactor", replicas);
            return this;
        }

        /**
         * Sets the lowest allowed {@code min.insync.replicas}. A topic's min ISR must also be below its replication factor. By default,
         * there is no restriction.
         *
         * @param replicas the number of replicas; at least 1
         * @return this builder
         * @throws IllegalArgumentException if {@code replicas} is less than 1
         */
        public Builder minInSyncReplicas(int replicas) {
            this.minInSyncReplicas = positive("minInSyncReplicas", replicas);
            return this;
        }

        /**
         * Requires {@code unclean.leader.election.enable} to be {@code false}. By default, either value is allowed.
         *
         * @return this builder
         */
        public Builder noUncleanLeaderElection() {
            this.uncleanAllowed = false;
            return this;
        }

        /**
         * Sets the pattern that the entire topic name must match. By default, there is no restriction.
         *
         * @param pattern a regular expression
         * @return this builder
         */
        public Builder namePattern(String pattern) {
            this.namePattern = Pattern.compile(pattern);
            return this;
        }

        /**
         * Sets the allowed partition counts. By default, there is no restriction.
         *
         * @param minimum the minimum count, at least 1
         * @param maximum the maximum count
         * @return this builder
         */
        public Builder partitionsBetween(int minimum, int maximum) {
            this.partitions = new PartitionRange(minimum, maximum);
            return this;
        }

        /**
         * Requires the replicas of each partition to span as many racks as possible. A rack whose brokers are all offline does not count.
         * A start-up check only warns of a violation, because only an operator can move replicas. By default, any placement is allowed.
         *
         * <p>A rack whose disks are all cordoned or failed still counts, because {@code Quorate.topics()} reads no log dirs.
         *
         * @return this builder
         */
        public Builder racksSpanned() {
            this.racksSpanned = true;
            return this;
        }

        /**
         * {@return the rules, which are immutable}
         *
         * @throws IllegalArgumentException if both minimums are set, and {@code minInSyncReplicas} is not below
         *     {@code minReplicationFactor}
         */
        public TopicRules build() {
            if (minReplicationFactor > 0 && minInSyncReplicas >= minReplicationFactor) {
                throw new IllegalArgumentException("Invalid topic rules: minInSyncReplicas " + minInSyncReplicas
                        + " must be less than minReplicationFactor " + minReplicationFactor + ". Set it to "
                        + (minReplicationFactor - 1) + " or less.");
            }
            return new TopicRules(this);
        }

        private static int positive(String name, int value) {
            if (value < 1) {
                throw new IllegalArgumentException(name + " must be at least 1, not " + value);
            }
            return value;
        }
    }
}
