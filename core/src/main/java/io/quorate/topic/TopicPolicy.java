// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.config.ConfigType;
import io.quorate.internal.config.EffectiveConfigs;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of one topic, or of every topic whose name matches a pattern. Settings that are not declared are not checked. A
 * <i>violation</i> is a way in which a topic breaks its declaration, such as a different replication factor. By default, an undeclared
 * config override is not a violation, and is reported for information only.
 *
 * <pre>{@code
 * TopicPolicy orders = TopicPolicy.named("orders")
 *         .partitions(12)
 *         .replicationFactor(3)
 *         .minInSyncReplicas(2)
 *         .keyed() // more partitions would change the order of records
 *         .build();
 * }</pre>
 *
 * <p>Immutable and thread-safe. {@link TopicPolicies} combines several policies.
 */
public final class TopicPolicy {
    static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";

    private final TopicNames names;
    private final @Nullable PartitionRange partitions;
    private final @Nullable Integer replicationFactor;
    private final Map<String, String> configs;
    private final Set<Trait> traits;
    private final @Nullable Uuid id;
    private final String owner;
    private final Set<String> coPartitionedWith;

    private TopicPolicy(Builder builder) {
        this.names = builder.names;
        this.partitions = builder.partitions;
        this.replicationFactor = builder.replicationFactor;
        this.configs = Collections.unmodifiableMap(new TreeMap<>(builder.configs));
        this.traits = Collections.unmodifiableSet(builder.traits.clone());
        this.id = builder.id;
        this.owner = builder.owner;
        this.coPartitionedWith = Collections.unmodifiableSet(new TreeSet<>(builder.coPartitionedWith));
    }

    /** The flags of a policy; each is set by a method of the builder. */
    enum Trait {
        KEYED,
        EXACT,
        PINNED,
        DEFAULT_FACTOR
    }

    /**
     * Starts a policy for one topic.
     *
     * @param topic the topic name
     * @return the builder
     * @throws IllegalArgumentException if the name is invalid or reserved for Kafka
     */
    public static Builder named(String topic) {
        return new Builder(TopicNames.exactly(topic));
    }

    /**
     * Starts a policy for every topic whose entire name matches a pattern. The policy is used to check topics, never to create them.
     *
     * @param pattern a {@linkplain Pattern regular expression}
     * @return the builder
     * @throws IllegalArgumentException if the pattern is invalid
     */
    public static Builder matching(String pattern) {
        return new Builder(TopicNames.matching(pattern));
    }

    /**
     * Returns whether the policy applies to a topic.
     *
     * @param topic the name
     * @return {@code true} if the name equals the policy's topic name or matches its pattern
     */
    public boolean appliesTo(String topic) {
        return names.contains(topic);
    }

    /** {@return the name of the topic; empty for a pattern} */
    public Optional<String> topic() {
        return names.name();
    }

    /** {@return the name of the topic, or the pattern between slashes} */
    public String subject() {
        return names.toString();
    }

    /** {@return the allowed partition counts; empty if not declared} */
    public Optional<PartitionRange> partitions() {
        return Optional.ofNullable(partitions);
    }

    /** {@return the replication factor; empty if not declared} */
    public OptionalInt replicationFactor() {
        return replicationFactor == null ? OptionalInt.empty() : OptionalInt.of(replicationFactor);
    }

    /** {@return the declared configs, keyed by Kafka config name, including {@code min.insync.replicas}} */
    public Map<String, String> configs() {
        return configs;
    }

    /** {@return whether the policy declares a keyed or compacted topic} Adding partitions to such a topic breaks per-key ordering. */
    public boolean isKeyed() {
        return traits.contains(Trait.KEYED) || EffectiveConfigs.of(configs).compacts();
    }

    /**
     * {@return whether the policy is exact} An exact policy reports each undeclared config override as a violation. Every violation of an
     * exact policy counts as {@linkplain TopicPolicies#isHarmful harmful}. If an application checks its topics at start-up, a harmful
     * violation makes that check fail.
     */
    public boolean isExact() {
        return traits.contains(Trait.EXACT);
    }

    /** {@return whether declared values must be set on the topic itself, even if the brokers' defaults are the same} */
    public boolean pinsDefaults() {
        return traits.contains(Trait.PINNED);
    }

    /** {@return the required topic id; empty if not declared} */
    public Optional<Uuid> id() {
        return Optional.ofNullable(id);
    }

    /** {@return the contact for the topic; an empty string if not declared} */
    public String owner() {
        return owner;
    }

    /** {@return whether a new topic gets the cluster's default replication factor} */
    public boolean usesDefaultReplicationFactor() {
        return traits.contains(Trait.DEFAULT_FACTOR);
    }

    /** {@return the topics that must have as many partitions as this one} */
    public Set<String> coPartitionedWith() {
        return coPartitionedWith;
    }

    /** {@return a builder with everything that this policy declares} */
    public Builder toBuilder() {
        Builder builder = new Builder(names).owner(owner);
        builder.partitions = partitions;
        builder.replicationFactor = replicationFactor;
        builder.id = id;
        builder.configs.putAll(configs);
        builder.traits.addAll(traits);
        builder.coPartitionedWith.addAll(coPartitionedWith);
        return builder;
    }

    @Override
    public String toString() {
        return "TopicPolicy " + names + (owner.isEmpty() ? "" : " of " + owner);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopicPolicy that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return Arrays.asList(subject(), partitions, replicationFactor, configs, traits, id, owner, coPartitionedWith);
    }

    /** Builds a {@link TopicPolicy}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final TopicNames names;
        private final Map<String, String> configs = new TreeMap<>();
        private final EnumSet<Trait> traits = EnumSet.noneOf(Trait.class);
        private final Set<String> coPartitionedWith = new TreeSet<>();
        private @Nullable PartitionRange partitions;
        private @Nullable Integer replicationFactor;
        private @Nullable Uuid id;
        private String owner = "";

        private Builder(TopicNames names) {
            this.names = names;
        }

        /**
         * Sets the exact partition count. If no count is set, any count is accepted. A missing topic is then created only if it
         * {@linkplain #coPartitionedWith takes its count from another topic}.
         *
         * @param count the partition count; must be at least 1
         * @return this builder
         */
        public Builder partitions(int count) {
            return partitionsBetween(count, count);
        }

        /**
         * Sets a range of allowed partition counts.
         *
         * @param minimum the lowest allowed count, which is also the count of a new topic; must be at least 1
         * @param maximum the highest allowed count, or {@link Integer#MAX_VALUE} for no limit
         * @return this builder
         */
        public Builder partitionsBetween(int minimum, int maximum) {
            this.partitions = new PartitionRange(minimum, maximum);
            return this;
        }

        /**
         * Sets the replication factor. By default, any replication factor is accepted, and Quorate chooses one for a new topic.
         *
         * @param replicas the number of replicas; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if it is less than 1
         */
        public Builder replicationFactor(int replicas) {
            if (replicas < 1) {
                throw new IllegalArgumentException(
                        "replicationFactor of " + names + " must be at least 1, not " + replicas);
            }
            this.replicationFactor = replicas;
            traits.remove(Trait.DEFAULT_FACTOR);
            return this;
        }

        /**
         * Gives a new topic the cluster's default replication factor. An existing topic may have any replication factor. Needs Kafka 2.4 or
         * later.
         *
         * @return this builder
         */
        public Builder defaultReplicationFactor() {
            this.replicationFactor = null;
            traits.add(Trait.DEFAULT_FACTOR);
            return this;
        }

        /**
         * Requires this topic to have the same partition count as another topic. Equal counts are needed to join two topics by key. If this
         * topic has to be created, it gets the other topic's count.
         *
         * @param topic the other topic, which need not be declared
         * @return this builder
         * @throws IllegalArgumentException if it is not a valid topic name
         */
        public Builder coPartitionedWith(String topic) {
            coPartitionedWith.add(TopicNames.exactly(topic).toString());
            return this;
        }

        /**
         * Sets {@code min.insync.replicas}. If not set, it is not checked.
         *
         * @param replicas the number of replicas; must be at least 1
         * @return this builder
         */
        public Builder minInSyncReplicas(int replicas) {
            return config(MIN_INSYNC_REPLICAS, String.valueOf(replicas));
        }

        /**
         * Sets {@code retention.ms}. If not set, it is not checked.
         *
         * @param time how long records are retained
         * @return this builder
         */
        public Builder retention(Duration time) {
            return config("retention.ms", String.valueOf(time.toMillis()));
        }

        /**
         * Sets {@code retention.ms} and {@code retention.bytes} to no limit. If not set, neither is checked.
         *
         * @return this builder
         */
        public Builder retainForever() {
            return config("retention.ms", "-1").config("retention.bytes", "-1");
        }

        /**
         * Sets {@code retention.bytes} of each partition. If not set, it is not checked.
         *
         * @param bytes the limit in bytes
         * @return this builder
         */
        public Builder retentionBytes(long bytes) {
            return config("retention.bytes", String.valueOf(bytes));
        }

        /**
         * Sets {@code cleanup.policy}. If not set, it is not checked.
         *
         * @param policy the cleanup policy
         * @return this builder
         */
        public Builder cleanupPolicy(CleanupPolicy policy) {
            return config("cleanup.policy", policy.value());
        }

        /**
         * Sets {@code cleanup.policy} to {@code compact}.
         *
         * @return this builder
         */
        public Builder compacted() {
            return cleanupPolicy(CleanupPolicy.COMPACT);
        }

        /**
         * Sets {@code compression.type}. If not set, it is not checked.
         *
         * @param codec the codec that brokers store batches with
         * @return this builder
         */
        public Builder compression(Compression codec) {
            return config("compression.type", codec.name().toLowerCase(Locale.ROOT));
        }

        /**
         * Sets any topic config. Configs that are not declared are not checked.
         *
         * @param key the Kafka config name
         * @param value the value, in Kafka's format
         * @return this builder
         * @throws IllegalArgumentException if the key already has a different value, or the value has the wrong type
         */
        public Builder config(String key, String value) {
            Objects.requireNonNull(value, key);
            ConfigType.problem(key, value).ifPresent(problem -> {
                throw new IllegalArgumentException("Invalid policy for topic " + names + ": " + problem + ".");
            });
            String before = configs.putIfAbsent(key, value);
            if (before != null && !ConfigType.same(key, before, value)) {
                throw new IllegalArgumentException("Invalid policy for topic " + names + ": " + key
                        + " is declared twice, as " + before + " and as " + value + ". Keep one.");
            }
            return this;
        }

        /**
         * Declares that the order of records with the same key matters, so adding partitions carries the risk {@link Risk#DATA_LOSS}.
         * Compacted topics always count as keyed.
         *
         * @return this builder
         */
        public Builder keyed() {
            traits.add(Trait.KEYED);
            return this;
        }

        /**
         * Reports each undeclared config override as a violation. Every violation of this policy then counts as
         * {@linkplain TopicPolicies#isHarmful harmful}. If an application checks its topics at start-up, a harmful violation makes that
         * check fail. By default, undeclared overrides are reported for information only.
         *
         * @return this builder
         */
        public Builder exact() {
            traits.add(Trait.EXACT);
            return this;
        }

        /**
         * Requires declared values to be set on the topic itself. If you do not call this method, the topic may also inherit a declared
         * value from the broker default, although that default can change later.
         *
         * @return this builder
         */
        public Builder pinDefaults() {
            traits.add(Trait.PINNED);
            return this;
        }

        /**
         * Sets the required topic id. A different id shows that the topic was deleted and recreated.
         *
         * @param topicId the id
         * @return this builder
         */
        public Builder id(Uuid topicId) {
            this.id = Objects.requireNonNull(topicId, "topicId");
            return this;
        }

        /**
         * Sets the contact for the topic.
         *
         * @param note the contact details, which are shown in reports
         * @return this builder
         */
        public Builder owner(String note) {
            this.owner = Objects.requireNonNull(note, "note");
            return this;
        }

        /**
         * Builds the policy.
         *
         * @return an immutable policy
         * @throws IllegalArgumentException if the settings contradict each other, or if {@code min.insync.replicas} is at least the
         *     replication factor, so that losing one broker would stop writes. A factor of 1 is exempt. The message lists every reason
         */
        public TopicPolicy build() {
            TopicPolicy policy = new TopicPolicy(this);
            PolicyChecks.requireConsistent(policy);
            return policy;
        }
    }
}
