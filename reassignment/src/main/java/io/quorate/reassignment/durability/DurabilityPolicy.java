// SPDX-License-Identifier: Apache-2.0
package io.quorate.reassignment.durability;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ControllerEndpoint;
import io.quorate.cluster.Topic;
import io.quorate.internal.gap.ZooKeeperMode;
import io.quorate.internal.text.Text;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replication factor, {@code min.insync.replicas} and number of controllers that a cluster should have.
 *
 * <p>Immutable. The default is {@code DurabilityPolicy.builder().build()}. It requires three controllers. For all topics, including
 * internal topics, it requires three replicas and {@code min.insync.replicas=2}.
 *
 * <p>A plan lists the steps that make a cluster meet the policy. Retiring (permanently removing) a node or raising the default
 * {@code min.insync.replicas} can also affect topics that are hidden from the principal. A plan with either step is therefore refused
 * unless Quorate can confirm that the principal may describe every topic. Any other plan changes only the topics that the principal may
 * describe. If the policy might apply to a topic that is hidden from the principal, the {@link DurabilityChecklist} reports that the policy
 * is not met.
 *
 * <p>Planning needs read access to the broker configs and, with KRaft, the quorum. With ZooKeeper, a plan has no quorum steps.
 *
 * <p>A controller with an empty disk cannot vote, because the quorum lists its old disk. A plan replaces that entry once the controller has
 * caught up. The old disk must have been silent for 5 s, so a second node that was started with a voter's id does not get its vote.
 *
 * <p>If {@code zookeeper.connect} names fewer than three servers, the plan does not call the policy met, and the plan and its result list
 * the ensemble as unverified. The run still succeeds, because one name may stand for several servers. A policy with one controller accepts
 * a single server.
 */
public final class DurabilityPolicy {

    private final int replicationFactor;
    private final int minInSyncReplicas;
    private final boolean exact;
    private final int controllers;
    private final Predicate<String> topics;
    private final boolean filtered;
    private final Map<Integer, List<ControllerEndpoint>> controllerEndpoints;
    private final Set<Integer> retired;
    private final Set<Integer> dataLossAllowedOn;

    private DurabilityPolicy(Builder builder) {
        this.replicationFactor = builder.replicationFactor;
        this.minInSyncReplicas = builder.minInSyncReplicas;
        this.exact = builder.exact;
        this.controllers = builder.controllers;
        this.topics = builder.topics;
        this.filtered = builder.filtered;
        this.controllerEndpoints = Map.copyOf(builder.controllerEndpoints);
        this.retired = Set.copyOf(builder.retired);
        this.dataLossAllowedOn = Collections.unmodifiableSet(new TreeSet<>(builder.dataLossAllowedOn));
    }

    /** {@return a builder} */
    public static Builder builder() {
        return new Builder();
    }

    /** {@return the minimum number of replicas for each partition, which is 2 or more} */
    public int replicationFactor() {
        return replicationFactor;
    }

    /** {@return the required {@code min.insync.replicas}, which is at least 1 and smaller than the replication factor} */
    public int minInSyncReplicas() {
        return minInSyncReplicas;
    }

    /** {@return whether values that exceed the policy are lowered to match it; {@code false} if values are only raised} */
    public boolean isExact() {
        return exact;
    }

    /** {@return the number of voters in the controller quorum} */
    public int controllers() {
        return controllers;
    }

    /**
     * Returns whether the policy applies to a topic.
     *
     * @param topicName its name
     * @return {@code true} if the topic should be made durable
     */
    public boolean covers(String topicName) {
        return topics.test(topicName);
    }

    /** The names of the cluster's topics that the topic filter accepts; empty if the policy has no filter. */
    Optional<List<String>> scope(ClusterState state) {
        return filtered ? Optional.of(covered(state).stream().map(Topic::name).toList()) : Optional.empty();
    }

    /** {@return the controller endpoints that were set with {@link Builder#controllerEndpoint}, by node id} */
    public Map<Integer, List<ControllerEndpoint>> controllerEndpoints() {
        return controllerEndpoints;
    }

    /** {@return the permanently removed nodes} */
    public Set<Integer> retired() {
        return retired;
    }

    /** {@return the brokers that may receive replicas even if their retention or cleanup policy would delete existing records} */
    public Set<Integer> dataLossAllowedOn() {
        return dataLossAllowedOn;
    }

    List<Topic> covered(ClusterState state) {
        return state.topics().orElse(Map.of()).values().stream()
                .filter(topic -> covers(topic.name()))
                .toList();
    }

    /** {@return the policy as human-readable text} */
    public String describe() {
        return describeReplication() + ", " + Text.count(controllers, "controller");
    }

    /** Describes the part of the policy that applies to a cluster. One that uses ZooKeeper has no controllers to count. */
    String describeFor(ClusterState state) {
        return ZooKeeperMode.hasOnlyZooKeeperBrokers(state) ? describeReplication() : describe();
    }

    private String describeReplication() {
        return "replication factor " + (exact ? "exactly " : "") + replicationFactor + ", min.insync.replicas="
                + minInSyncReplicas;
    }

    @Override
    public String toString() {
        return "DurabilityPolicy of " + describe();
    }

    /** Compares by value. Filters are compared with their own {@code equals}, so two lambdas match only if they are the same object. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DurabilityPolicy that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return List.of(
                List.of(replicationFactor, minInSyncReplicas, exact, filtered ? List.of(topics) : List.of()),
                List.of(controllers, controllerEndpoints, retired, dataLossAllowedOn));
    }

    /** Builds a {@link DurabilityPolicy}. Not thread-safe. */
    public static final class Builder {
        private final Map<Integer, List<ControllerEndpoint>> controllerEndpoints = new HashMap<>();
        private final Set<Integer> retired = new TreeSet<>();
        private Set<Integer> dataLossAllowedOn = Set.of();
        private int replicationFactor = 3;
        private int minInSyncReplicas = 2;
        private boolean exact;
        private int controllers = 3;
        private Predicate<String> topics = name -> true;
        private boolean filtered;

        private Builder() {}

        /**
         * Sets the minimum number of replicas for each partition. The default is 3.
         *
         * @param factor the replication factor; must be at least 2
         * @return this builder
         */
        public Builder replicationFactor(int factor) {
            this.replicationFactor = factor;
            return this;
        }

        /**
         * Sets {@code min.insync.replicas}. The default is 2.
         *
         * @param replicas the value; must be at least 1 and smaller than the replication factor. If the two were equal, the loss of one
         *     broker would stop every {@code acks=all} producer
         * @return this builder
         */
        public Builder minInSyncReplicas(int replicas) {
            this.minInSyncReplicas = replicas;
            return this;
        }

        /**
         * Makes the plan also lower values that exceed the policy. The plan first lowers {@code min.insync.replicas}, and then removes the
         * extra replicas. If not set, values are only raised.
         *
         * @return this builder
         */
        public Builder exactly() {
            this.exact = true;
            return this;
        }

        /**
         * Sets the number of voters in the controller quorum. The default is 3. A plan adds no voter beyond this number, even to
         * replace a retired one, and names the running controllers that it leaves without a vote.
         *
         * @param count the number of voters; must be odd, because an even number tolerates no more failures than the odd number below it
         * @return this builder
         */
        public Builder controllers(int count) {
            this.controllers = count;
            return this;
        }

        /**
         * Sets which topics should be made durable. The default is all topics, including internal ones.
         *
         * @param covered a filter on topic names
         * @return this builder
         */
        public Builder topics(Predicate<String> covered) {
            this.topics = covered;
            this.filtered = true;
            return this;
        }

        /**
         * Sets a controller's endpoint. By default, Quorate reads it from the node's broker configs, or else from its voter entry.
         * You must therefore set it for a dedicated controller that is not a voter yet, or that has a new disk and a new address.
         *
         * @param nodeId the controller's node id
         * @param endpoint its controller listener
         * @return this builder
         */
        public Builder controllerEndpoint(int nodeId, ControllerEndpoint endpoint) {
            this.controllerEndpoints.put(nodeId, List.of(endpoint));
            return this;
        }

        /**
         * Names permanently removed nodes, such as a broker that was emptied and stopped. Executing the plan unregisters them and removes
         * them from the quorum's voters. If a node is still running or still hosts replicas, it is left alone, and the
         * {@link DurabilityChecklist} reports that the policy is not met. If not set, no node is retired. Before Kafka 4.0, a stopped
         * broker is indistinguishable from an unregistered broker, so every new plan unregisters these nodes again.
         *
         * <p>Unregistering a controller needs {@code metadata.version} 4.4 and kafka-clients 4.4. Otherwise, the result's {@code
         * unverified()} says that the controller stays registered.
         *
         * @param nodeIds their node ids
         * @return this builder
         */
        public Builder retire(Set<Integer> nodeIds) {
            this.retired.addAll(nodeIds);
            return this;
        }

        /**
         * Lets these brokers receive replicas and leadership even if their retention or cleanup policy deletes records that the current
         * leader keeps. If a plan would lose records on these brokers, the plan is accepted with a warning. By default, the loss is not
         * allowed on any broker. A plan that is restored from JSON keeps this permission.
         *
         * @param brokers their node ids
         * @return this builder
         */
        public Builder allowDataLossOn(Set<Integer> brokers) {
            this.dataLossAllowedOn = Set.copyOf(brokers);
            return this;
        }

        /**
         * {@return the immutable policy}
         *
         * @throws IllegalArgumentException if the values are invalid or inconsistent; the message lists every problem
         */
        public DurabilityPolicy build() {
            StringBuilder wrong = new StringBuilder();
            if (replicationFactor < 2) {
                wrong.append(" replicationFactor=" + replicationFactor
                        + " tolerates no broker failure; use at least 2, preferably 3.");
            }
            if (minInSyncReplicas < 1 || minInSyncReplicas >= replicationFactor) {
                wrong.append(
                        " minInSyncReplicas=" + minInSyncReplicas + " must be at least 1 and below replicationFactor="
                                + replicationFactor + ", or the loss of one broker blocks every acks=all producer.");
            }
            if (controllers < 1 || controllers % 2 == 0) {
                wrong.append(" controllers=").append(controllers).append(" must be an odd number.");
            }
            if (!wrong.isEmpty()) {
                throw new IllegalArgumentException("Invalid durability policy:" + wrong);
            }
            return new DurabilityPolicy(this);
        }
    }
}
