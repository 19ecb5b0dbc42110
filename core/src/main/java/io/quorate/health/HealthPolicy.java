// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.internal.unit.Durations;
import io.quorate.topology.ClusterTopology;
import io.quorate.topology.TopologyNode;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Defines when a cluster is healthy. Every setting has a default. Set at least {@link Builder#expectedBrokers}: without it, a
 * broker that never started and hosts no replicas is not reported as missing.
 *
 * <p>Immutable.
 */
public final class HealthPolicy {
    private final Optional<SortedSet<Integer>> expectedBrokers;
    private final int toleratedBrokers;
    private final int toleratedVoters;
    private final Duration quorumTolerance;
    private final Duration staleRegistrationAfter;
    private final double usableWarning;
    private final double usableCritical;
    private final double leaderImbalance;
    private final Set<HealthSection> ignored;
    private final boolean visibleTopicsOnly;
    private final boolean acceptsRetentionAtRisk;

    private HealthPolicy(Builder builder) {
        this.expectedBrokers = builder.expectedBrokers;
        this.toleratedBrokers = builder.toleratedBrokers;
        this.toleratedVoters = builder.toleratedVoters;
        this.quorumTolerance = builder.quorumTolerance;
        this.staleRegistrationAfter = builder.staleRegistrationAfter;
        this.usableWarning = builder.usableWarning;
        this.usableCritical = builder.usableCritical;
        this.leaderImbalance = builder.leaderImbalance;
        this.ignored = builder.ignored.clone();
        this.visibleTopicsOnly = builder.visibleTopicsOnly;
        this.acceptsRetentionAtRisk = builder.acceptsRetentionAtRisk;
    }

    /** {@return a policy with the default settings} */
    public static HealthPolicy defaults() {
        return builder().build();
    }

    /** {@return a builder} */
    public static Builder builder() {
        return new Builder();
    }

    /** If empty, every broker that is registered or hosts a replica is expected. */
    Optional<SortedSet<Integer>> expectedBrokers() {
        return expectedBrokers;
    }

    int toleratedBrokers() {
        return toleratedBrokers;
    }

    int toleratedVoters() {
        return toleratedVoters;
    }

    Duration quorumTolerance() {
        return quorumTolerance;
    }

    Duration staleRegistrationAfter() {
        return staleRegistrationAfter;
    }

    double usableWarning() {
        return usableWarning;
    }

    double usableCritical() {
        return usableCritical;
    }

    double leaderImbalance() {
        return leaderImbalance;
    }

    boolean isRequired(HealthSection section) {
        return !ignored.contains(section);
    }

    boolean visibleTopicsOnly() {
        return visibleTopicsOnly;
    }

    boolean acceptsRetentionAtRisk() {
        return acceptsRetentionAtRisk;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HealthPolicy that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return List.of(
                List.of(expectedBrokers, toleratedBrokers, toleratedVoters, quorumTolerance, staleRegistrationAfter),
                List.of(
                        usableWarning,
                        usableCritical,
                        leaderImbalance,
                        ignored,
                        visibleTopicsOnly,
                        acceptsRetentionAtRisk));
    }

    /** Builds a {@link HealthPolicy}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private Optional<SortedSet<Integer>> expectedBrokers = Optional.empty();
        private int toleratedBrokers = 1;
        private int toleratedVoters;
        private Duration quorumTolerance = Duration.ofSeconds(5);
        private Duration staleRegistrationAfter = Duration.ofHours(24);
        private double usableWarning = 0.15;
        private double usableCritical = 0.05;
        private double leaderImbalance = 0.10;
        private boolean visibleTopicsOnly;
        private boolean acceptsRetentionAtRisk;
        private EnumSet<HealthSection> ignored = EnumSet.noneOf(HealthSection.class);

        private Builder() {}

        /**
         * Sets which brokers should be online. If not set, every broker that is registered or hosts a replica is expected.
         *
         * @param nodeIds their node ids
         * @return this builder
         */
        public Builder expectedBrokers(Set<Integer> nodeIds) {
            this.expectedBrokers = Optional.of(new TreeSet<>(nodeIds));
            return this;
        }

        /**
         * Sets which brokers should be online. If not set, every broker that is registered or hosts a replica is expected.
         *
         * @param topology the declared topology, whose brokers are expected
         * @return this builder
         */
        public Builder expected(ClusterTopology topology) {
            return expectedBrokers(topology.brokers().stream()
                    .map(TopologyNode::nodeId)
                    .collect(Collectors.toCollection(TreeSet::new)));
        }

        /**
         * Sets how many missing brokers are tolerated. If more are missing, the finding about them is critical. The default is 1. With a
         * replication factor of 3 and {@code min.insync.replicas=2}, one missing broker does not affect producers.
         *
         * @param brokers the number of brokers; must not be negative
         * @return this builder
         * @throws IllegalArgumentException if it is negative
         */
        public Builder toleratedBrokers(int brokers) {
            this.toleratedBrokers = notNegative("toleratedBrokers", brokers);
            return this;
        }

        /**
         * Sets how many voters may be down or lagging without causing a critical finding. Up to this number, the finding is a warning.
         * Above it, the finding is critical if one more failure would lose the metadata quorum, and otherwise still a warning. With the
         * default of 0, a cluster of three combined nodes is critical during every restart. Set the value to 1 to get only a warning.
         *
         * @param voters the number of voters; must not be negative
         * @return this builder
         * @throws IllegalArgumentException if it is negative
         */
        public Builder toleratedVoters(int voters) {
            this.toleratedVoters = notNegative("toleratedVoters", voters);
            return this;
        }

        /**
         * Sets how far a voter or broker may be behind the leader of the metadata quorum. The default is 5 s. The default exceeds
         * {@code controller.quorum.fetch.timeout.ms} (2 s), because the timestamps that the quorum reports are already slightly old when
         * they are read.
         *
         * @param behind the tolerated lag; must be positive
         * @return this builder
         * @throws IllegalArgumentException if it is not positive
         */
        public Builder quorumTolerance(Duration behind) {
            this.quorumTolerance = Durations.requirePositive("quorumTolerance", behind);
            return this;
        }

        /**
         * Sets how long a broker without replicas must be fenced before its registration is reported as stale. The default is 24 h.
         *
         * @param fenced the duration; must be positive
         * @return this builder
         * @throws IllegalArgumentException if it is not positive
         */
        public Builder staleRegistrationAfter(Duration fenced) {
            this.staleRegistrationAfter = Durations.requirePositive("staleRegistrationAfter", fenced);
            return this;
        }

        /**
         * Sets the thresholds for free space in a log dir, as fractions of the size of its disk volume. The defaults are 0.15 and 0.05.
         *
         * @param warning the threshold for a warning, 0 to 1
         * @param critical the threshold for a critical finding, 0 to {@code warning}
         * @return this builder
         * @throws IllegalArgumentException if they are out of range or in the wrong order
         */
        public Builder usable(double warning, double critical) {
            if (!(critical >= 0 && critical <= warning && warning <= 1)) {
                throw new IllegalArgumentException("usable requires 0 <= critical <= warning <= 1, but found warning="
                        + warning + " and critical=" + critical);
            }
            this.usableWarning = warning;
            this.usableCritical = critical;
            return this;
        }

        /**
         * Sets the tolerated leader imbalance, as a fraction of the partitions that have a leader. A partition is imbalanced if its
         * preferred leader is in sync but is not the current leader. The default is 0.10, which matches the default of
         * {@code leader.imbalance.per.broker.percentage}.
         *
         * @param ratio the fraction, from 0 to 1
         * @return this builder
         * @throws IllegalArgumentException if it is out of range
         */
        public Builder leaderImbalance(double ratio) {
            if (!(ratio >= 0 && ratio <= 1)) {
                throw new IllegalArgumentException("leaderImbalance must be between 0 and 1, but is " + ratio);
            }
            this.leaderImbalance = ratio;
            return this;
        }

        /**
         * Sets the sections that are expected to be unavailable. A section is one part of the cluster state, such as the log dirs. An
         * ignored section produces only an INFO finding if access to it is denied, if the cluster does not support it, or if it was not
         * requested. The cluster can then still be healthy. Any other failure to read the section is reported as if the section were not
         * ignored. By default, every section is required.
         *
         * <p>Brokers and topics cannot be ignored. If you ignore the quorum, the health check cannot detect that the brokers' metadata is
         * stale.
         *
         * @param sections the sections to ignore; replaces those of an earlier call
         * @return this builder
         * @throws IllegalArgumentException if brokers or topics are among them
         */
        public Builder ignoring(HealthSection... sections) {
            EnumSet<HealthSection> excused = EnumSet.noneOf(HealthSection.class);
            excused.addAll(Arrays.asList(sections));
            if (excused.contains(HealthSection.BROKERS) || excused.contains(HealthSection.TOPICS)) {
                throw new IllegalArgumentException(
                        "BROKERS and TOPICS cannot be ignored, because every health check needs them; found "
                                + excused);
            }
            this.ignored = excused;
            return this;
        }

        /**
         * Limits the health check to the topics that the principal may describe. Kafka hides all other topics from the principal. With this
         * setting, hidden topics produce an INFO finding. By default, hidden topics make the status {@link HealthStatus#UNKNOWN}.
         *
         * @return this builder
         */
        public Builder visibleTopicsOnly() {
            this.visibleTopicsOnly = true;
            return this;
        }

        /**
         * Makes {@code retention-at-risk} an INFO finding instead of a warning. The finding warns of KAFKA-17584: after a dynamic log
         * config change, a broker may ignore a retention time that is set in hours or minutes. The broker then retains records for seven
         * days instead. Call this method if every broker has the fix, as Kafka 3.7.2 and 3.8.1 do. Quorate cannot detect the fix, because
         * brokers do not report their patch release.
         *
         * @return this builder
         */
        public Builder acceptRetentionAtRisk() {
            this.acceptsRetentionAtRisk = true;
            return this;
        }

        /** {@return the policy} */
        public HealthPolicy build() {
            return new HealthPolicy(this);
        }

        private static int notNegative(String setting, int value) {
            if (value < 0) {
                throw new IllegalArgumentException(setting + " must be 0 or more, but is " + value);
            }
            return value;
        }
    }
}
