// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.plan;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.reassignment.plan.internal.placement.GoalRules;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The input of the reassignment planner: a goal (such as a rebalance), the topics that may move, and the limits of the plan.
 *
 * <p>Immutable, and as thread-safe as the predicates it was given.
 */
public final class ReassignmentRequest {
    private static final PartitionFilter NO_PARTITION = (topic, partition) -> false;

    private final ReassignmentGoal goal;
    private final MovementPolicy movement;
    private final BalanceWeight weight;
    private final RackRule racks;
    private final Predicate<String> scope;
    private final boolean filtered;
    private final PartitionFilter pinned;
    private final Set<Integer> excluded;
    private final Set<Integer> dataLossAllowedOn;
    private final Set<Integer> unsafeLogDirMovesAllowedOn;
    private final boolean keepsDisk;
    private final Map<Integer, Double> capacities;
    private final Limits limits;
    private final PlacementStrategy strategy;
    private final Optional<TrafficRates> traffic;

    private ReassignmentRequest(Builder builder) {
        this.goal = builder.goal;
        this.movement = builder.movement;
        this.weight = builder.weight;
        this.racks = builder.racks;
        this.scope = builder.scope;
        this.pinned = builder.pinned;
        this.filtered = builder.filtered;
        this.excluded = Collections.unmodifiableSet(new TreeSet<>(builder.excluded));
        this.dataLossAllowedOn = Collections.unmodifiableSet(new TreeSet<>(builder.dataLossAllowedOn));
        this.capacities = Collections.unmodifiableMap(new TreeMap<>(builder.capacities));
        this.unsafeLogDirMovesAllowedOn =
                Collections.unmodifiableSet(new TreeSet<>(builder.unsafeLogDirMovesAllowedOn));
        this.keepsDisk = builder.keepsDisk;
        this.limits = builder.limits();
        this.strategy = builder.strategy;
        this.traffic = builder.traffic;
    }

    /** Selects partitions by topic name and partition number, so that no object has to be allocated for each partition. */
    @FunctionalInterface
    public interface PartitionFilter {
        /**
         * Returns whether a partition matches.
         *
         * @param topic the topic's name
         * @param partition the partition's number
         * @return {@code true} if it matches
         */
        boolean matches(String topic, int partition);
    }

    /**
     * The limits of a plan.
     *
     * @param replicasPerTopicAndBroker the maximum number of replicas of one topic that a broker may hold; empty for no limit
     * @param replicasPerBroker the maximum number of replicas that a broker may hold; empty for no limit
     * @param byteTolerance the fraction by which the bytes stored on a broker may differ from the mean, for example 0.05 for 5%. It applies
     *     when the plan balances by {@link BalanceWeight#BYTES}
     * @param searchSteps how many steps the search for a provably optimal plan may take; empty for the default of
     *     {@link Builder#searchSteps}
     */
    public record Limits(
            OptionalInt replicasPerTopicAndBroker,
            OptionalInt replicasPerBroker,
            double byteTolerance,
            Optional<Long> searchSteps) {}

    /**
     * Returns a request with default settings.
     *
     * @param goal the goal
     * @return the request
     */
    public static ReassignmentRequest of(ReassignmentGoal goal) {
        return builder(goal).build();
    }

    /**
     * Returns a builder.
     *
     * @param goal the goal
     * @return the builder
     */
    public static Builder builder(ReassignmentGoal goal) {
        return new Builder(goal);
    }

    /** {@return the goal} */
    public ReassignmentGoal goal() {
        return goal;
    }

    /** {@return the policy that determines which replicas the plan may move} */
    public MovementPolicy movement() {
        return movement;
    }

    /** {@return the quantity to balance} */
    public BalanceWeight weight() {
        return weight;
    }

    /** {@return how the planner chooses the leaders and the replicas to move} */
    public PlacementStrategy strategy() {
        return strategy;
    }

    /** {@return the traffic to balance; empty if none was given} */
    public Optional<TrafficRates> traffic() {
        return traffic;
    }

    /** {@return how replicas are spread over racks} */
    public RackRule racks() {
        return racks;
    }

    /**
     * Returns whether a topic is in scope. If a topic is out of scope, its partitions are not moved, but they are included in the load of
     * their brokers.
     *
     * @param topic its name
     * @return {@code true} if it may be changed
     */
    public boolean inScope(String topic) {
        return scope.test(topic)
                && (!(goal instanceof ReassignmentGoal.MoveTopics move)
                        || move.topics().contains(topic));
    }

    boolean hasTopicFilter() {
        return filtered;
    }

    /**
     * Returns whether a partition is pinned. A pinned partition is not changed, even if its topic is in scope.
     *
     * @param topic the topic's name
     * @param partition the partition's number
     * @return {@code true} if the filter passed to {@link Builder#pin} matches the partition
     */
    public boolean isPinned(String topic, int partition) {
        return pinned.matches(topic, partition);
    }

    /** {@return the node ids of the brokers that receive neither replicas nor leadership, in ascending order} */
    public Set<Integer> excluded() {
        return excluded;
    }

    /** {@return the brokers that may receive replicas even if their retention or cleanup policy would delete existing records} */
    public Set<Integer> dataLossAllowedOn() {
        return dataLossAllowedOn;
    }

    /** {@return the brokers that may risk records in a move between log dirs, as set by {@link Builder#allowUnsafeLogDirMovesOn}} */
    public Set<Integer> unsafeLogDirMovesAllowedOn() {
        return unsafeLogDirMovesAllowedOn;
    }

    /** {@return whether the disk of an emptied log dir stays in use, as set by {@link Builder#keepDisk}} */
    public boolean keepsDisk() {
        return keepsDisk;
    }

    /** {@return the relative broker capacities that the request sets, by node id; a standard broker has capacity 1} */
    public Map<Integer, Double> capacities() {
        return capacities;
    }

    /** {@return the limits of the plan} */
    public Limits limits() {
        return limits;
    }

    @Override
    public String toString() {
        return goal + ", " + movement + ", " + weight + ", racks " + racks;
    }

    /** Compares by value. Filters are compared with their own {@code equals}, so two lambdas match only if they are the same object. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ReassignmentRequest that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return List.of(
                List.of(goal, filtered ? List.of(scope) : List.of(), pinned, excluded),
                List.of(dataLossAllowedOn, unsafeLogDirMovesAllowedOn, keepsDisk),
                List.of(movement, weight, racks, capacities, limits, strategy, traffic));
    }

    /** Builds a {@link ReassignmentRequest}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final ReassignmentGoal goal;
        private MovementPolicy movement;
        private BalanceWeight weight;
        private RackRule racks = RackRule.BEST_EFFORT;
        private Predicate<String> scope = topic -> true;
        private boolean filtered;
        private PartitionFilter pinned = NO_PARTITION;
        private Set<Integer> excluded = Set.of();
        private Set<Integer> dataLossAllowedOn = Set.of();
        private Set<Integer> unsafeLogDirMovesAllowedOn = Set.of();
        private boolean keepsDisk;
        private Map<Integer, Double> capacities = Map.of();
        private OptionalInt replicasPerTopicAndBroker = OptionalInt.empty();
        private OptionalInt replicasPerBroker = OptionalInt.empty();
        private PlacementStrategy strategy = PlacementStrategy.SPREAD_TOPICS;
        private Optional<TrafficRates> traffic = Optional.empty();
        private double byteTolerance = 0.05;
        private Optional<Long> searchSteps = Optional.empty();

        private Builder(ReassignmentGoal goal) {
            this.goal = Objects.requireNonNull(goal, "goal");
            this.movement = GoalRules.defaultMovement(goal);
            this.weight = GoalRules.relieves(goal) ? BalanceWeight.BYTES : BalanceWeight.COUNT;
        }

        /**
         * Sets the policy that limits how much the plan may move. If not set, the goal's default policy is used.
         *
         * @param policy the policy
         * @return this builder
         */
        public Builder movement(MovementPolicy policy) {
            this.movement = Objects.requireNonNull(policy, "policy");
            return this;
        }

        /**
         * Sets the quantity to balance. If the goal only relieves overfull brokers or disks, or moves replicas between log dirs, the
         * default is {@link BalanceWeight#BYTES}. Otherwise, the default is {@link BalanceWeight#COUNT}.
         *
         * @param balance the weight
         * @return this builder
         */
        public Builder weight(BalanceWeight balance) {
            this.weight = Objects.requireNonNull(balance, "balance");
            return this;
        }

        /**
         * Sets how the planner chooses the leaders and the replicas to move. The default is {@link PlacementStrategy#SPREAD_TOPICS}.
         *
         * @param strategy the strategy
         * @return this builder
         */
        public Builder strategy(PlacementStrategy strategy) {
            this.strategy = Objects.requireNonNull(strategy, "strategy");
            return this;
        }

        /**
         * Makes the planner also balance traffic across the brokers, and show that traffic in the plan.
         *
         * @param rates the traffic rates, taken from your monitoring system or from a sample
         * @return this builder
         */
        public Builder traffic(TrafficRates rates) {
            this.traffic = Optional.of(rates);
            return this;
        }

        /**
         * Sets how replicas are spread over racks. The default is {@link RackRule#BEST_EFFORT}.
         *
         * @param rule the rule
         * @return this builder
         */
        public Builder racks(RackRule rule) {
            this.racks = Objects.requireNonNull(rule, "rule");
            return this;
        }

        /**
         * Sets which topics may be changed. By default, all topics may be changed, including internal topics.
         *
         * @param topics a filter on topic names
         * @return this builder
         */
        public Builder topics(Predicate<String> topics) {
            this.scope = Objects.requireNonNull(topics, "topics");
            this.filtered = true;
            return this;
        }

        /**
         * Sets which partitions stay as they are. By default, no partition is pinned.
         *
         * @param partitions a filter on topic name and partition number
         * @return this builder
         */
        public Builder pin(PartitionFilter partitions) {
            this.pinned = Objects.requireNonNull(partitions, "partitions");
            return this;
        }

        /**
         * Sets which brokers receive neither replicas nor leadership. The default is none. Even without this setting, offline brokers
         * receive neither, and brokers without a usable log dir receive no replicas.
         * A plan may move replicas away from an excluded broker. An excluded broker keeps its preferred leadership of the
         * partitions that stay on it, unless the goal moves leadership off that broker, or off a broker that leads in its place.
         * An excluded or offline broker becomes the preferred leader only if a partition keeps no other replica that may lead.
         *
         * @param brokers their node ids
         * @return this builder
         */
        public Builder exclude(Set<Integer> brokers) {
            this.excluded = Set.copyOf(brokers);
            return this;
        }

        /**
         * Lets these brokers receive replicas and leadership even if they would delete records that the current leader keeps. Records can
         * be lost because a replica uses its own broker's retention settings and cleanup policy, unless the topic overrides them. By
         * default, a plan that would lose records is refused, and so is one for which that cannot be ruled out. A loss on one of these
         * brokers causes only a warning. This setting is stored with the plan.
         *
         * @param brokers their node ids
         * @return this builder
         */
        public Builder allowDataLossOn(Set<Integer> brokers) {
            this.dataLossAllowedOn = Set.copyOf(brokers);
            return this;
        }

        /**
         * Lets these brokers copy a partition's only in-sync replica to another log dir on Kafka 3.7 and 3.8 with KRaft, where a restart
         * during the copy can lose records. By default, such a plan is refused. This accepts no other loss, and is stored with the plan.
         *
         * @param brokers their node ids
         * @return this builder
         */
        public Builder allowUnsafeLogDirMovesOn(Set<Integer> brokers) {
            this.unsafeLogDirMovesAllowedOn = Set.copyOf(brokers);
            return this;
        }

        /**
         * Declares that the disk of the log dir that {@link ReassignmentGoal.EmptyLogDir} empties will not be removed. The run then
         * succeeds even if the log dir holds a controller's metadata log; by default, it ends as incomplete. Other goals ignore this
         * setting. It is stored with the plan.
         *
         * @return this builder
         */
        public Builder keepDisk() {
            this.keepsDisk = true;
            return this;
        }

        /**
         * Sets the brokers' relative capacities. A broker missing from the map has the capacity of its {@link PlacementBroker}, usually 1.
         *
         * <p>If the map is empty (the default) and every {@code PlacementBroker} has capacity 1, capacities are proportional to disk size,
         * which Kafka reports since 3.3. A broker's disk size counts as the size of its smallest log dir times its number of log dirs,
         * because Kafka chooses a log dir by its partition count, not by its free space.
         *
         * @param byBroker the capacity of each broker, by node id; each must be greater than 0
         * @return this builder
         * @throws IllegalArgumentException if a capacity is not a finite number above 0
         */
        public Builder capacities(Map<Integer, Double> byBroker) {
            byBroker.forEach((broker, capacity) -> {
                if (!(capacity > 0) || capacity.isInfinite()) {
                    throw new IllegalArgumentException("The capacity of broker " + broker
                            + " must be a number above 0 (1 for a standard broker), not " + capacity);
                }
            });
            this.capacities = Map.copyOf(byBroker);
            return this;
        }

        /**
         * Sets the maximum number of replicas of one topic that a broker may hold. If not set, there is no limit. An
         * {@link ReassignmentGoal.ExplicitTarget} that exceeds the limit gets a warning, and is not refused.
         *
         * <p>No broker receives replicas beyond the limit. A broker that is above it already may stay there, because a plan does not move
         * pinned or out-of-scope partitions, and some goals, such as a relief or a repair of log dirs, move only the replicas that they are
         * about.
         *
         * @param replicas the limit; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if the value is less than 1
         */
        public Builder maxReplicasPerTopicAndBroker(int replicas) {
            this.replicasPerTopicAndBroker = OptionalInt.of(atLeastOne("maxReplicasPerTopicAndBroker", replicas));
            return this;
        }

        /**
         * Sets the maximum number of replicas that a broker may hold. If not set, there is no limit, and the plan warns if a broker holds
         * more than 4,000 replicas (the maximum that the Kafka documentation advises).
         *
         * <p>{@code RelieveBrokers} and {@code RelieveDisks} give no broker replicas beyond the limit, but make no move for a broker that is
         * above it already. Neither do the goals that change only leaders or log dirs.
         *
         * @param replicas the limit; must be at least 1
         * @return this builder
         * @throws IllegalArgumentException if the value is less than 1
         */
        public Builder maxReplicasPerBroker(int replicas) {
            this.replicasPerBroker = OptionalInt.of(atLeastOne("maxReplicasPerBroker", replicas));
            return this;
        }

        /**
         * Sets the fraction by which the bytes stored on a broker may differ from the mean. The default is 0.05 (5%).
         *
         * @param share the fraction; must be greater than 0 and less than 1
         * @return this builder
         * @throws IllegalArgumentException if the value is out of range
         */
        public Builder byteTolerance(double share) {
            if (!(share > 0 && share < 1)) {
                throw new IllegalArgumentException("byteTolerance must be above 0 and below 1, not " + share);
            }
            this.byteTolerance = share;
            return this;
        }

        /**
         * Limits the steps that {@link PlacementStrategy#TOTALS_ONLY} may take in its search for a provably optimal plan. At the limit, the
         * planner returns the best plan so far, with a warning. If not set, the search is unlimited in clusters with fewer than 200,000
         * replicas, and limited in larger clusters. The limit is a number of steps, not a time, so that the same input gives the same plan
         * everywhere.
         *
         * @param steps the maximum number of steps; 0 disables this search
         * @return this builder
         * @throws IllegalArgumentException if the value is negative
         */
        public Builder searchSteps(long steps) {
            if (steps < 0) {
                throw new IllegalArgumentException("searchSteps must be 0 or more, not " + steps);
            }
            this.searchSteps = Optional.of(steps);
            return this;
        }

        /** {@return the request} */
        public ReassignmentRequest build() {
            return new ReassignmentRequest(this);
        }

        private Limits limits() {
            return new Limits(replicasPerTopicAndBroker, replicasPerBroker, byteTolerance, searchSteps);
        }

        private static int atLeastOne(String name, int value) {
            if (value < 1) {
                throw new IllegalArgumentException(name + " must be at least 1, not " + value);
            }
            return value;
        }
    }
}
