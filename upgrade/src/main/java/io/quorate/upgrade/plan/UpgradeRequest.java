// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.topology.TopologyChange;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Describes a rolling upgrade to a release, or a rolling restart. Quorate makes a plan from the request. A run is one execution of that
 * plan. Immutable.
 */
public final class UpgradeRequest {
    private final Optional<KafkaVersion> target;
    private final Optional<KafkaVersion> source;
    private final RestartPolicy policy;
    private final Parallelism parallelism;
    private final ConfigChange change;
    private final Map<NodeRole, ConfigChange> roleChanges;
    private final Map<Integer, ConfigChange> nodeChanges;
    private final Set<Integer> chosenNodes;
    private final CanaryRule canaryRule;
    private final Set<String> optionalFeatures;
    private final Set<Integer> controllers;
    private final Map<PreflightCheck, String> overrides;

    private UpgradeRequest(Builder builder) {
        this.target = builder.target;
        this.source = builder.source;
        this.policy = builder.policy;
        this.parallelism = builder.parallelism;
        this.change = builder.change;
        this.roleChanges = withoutEmpty(builder.roleChanges);
        this.nodeChanges = withoutEmpty(builder.nodeChanges);
        this.chosenNodes = Collections.unmodifiableSet(new TreeSet<>(builder.chosenNodes));
        this.canaryRule = builder.canaryRule;
        this.optionalFeatures = Set.copyOf(builder.optionalFeatures);
        this.controllers = Set.copyOf(builder.controllers);
        this.overrides = Map.copyOf(builder.overrides);
    }

    private static <K> Map<K, ConfigChange> withoutEmpty(Map<K, ConfigChange> changes) {
        Map<K, ConfigChange> copy = new TreeMap<>(changes);
        copy.values().removeIf(ConfigChange::isEmpty);
        return Collections.unmodifiableMap(copy);
    }

    /**
     * Returns a builder for a rolling upgrade to a release.
     *
     * @param target the release
     * @return the builder
     */
    public static Builder to(KafkaVersion target) {
        return new Builder(Optional.of(target));
    }

    /** {@return a builder for a rolling restart, which keeps each node's release} */
    public static Builder restart() {
        return new Builder(Optional.empty());
    }

    /**
     * Returns a builder for the restart step of a topology change. A topology change lists the steps that take an existing cluster to a new
     * layout. For each node that must restart, the builder has a {@link ConfigChange} with the node's new and removed settings. As with any
     * config change, the run validates the new settings, reads them back after the restart, and reverts them if necessary. Do not replace
     * the nodes' properties files beforehand, because the run needs the old files to revert the change.
     *
     * @param change the topology change; the steps before its restart step must be complete
     * @return the builder, with {@link Builder#onlyNodes} and a change for each node
     * @throws IllegalArgumentException if the change has no restart step
     */
    public static Builder restartFor(TopologyChange change) {
        Set<Integer> nodes = change.nodes(TopologyChange.Action.RESTART);
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("Cannot restart for a topology change that changes no remaining node."
                    + " Skip the restart if nodes(Action.RESTART) is empty.");
        }
        Builder builder = restart().onlyNodes(nodes);
        nodes.forEach(id ->
                builder.nodeChanges.put(id, new ConfigChange(change.newSettings(id), change.removedSettings(id))));
        return builder;
    }

    /** {@return the release to upgrade to; empty for a rolling restart} */
    public Optional<KafkaVersion> target() {
        return target;
    }

    /** {@return the current release to assume for nodes whose exact release is unknown; empty if it was not set} */
    public Optional<KafkaVersion> source() {
        return source;
    }

    /** {@return the safety policy for stopping nodes} */
    public RestartPolicy policy() {
        return policy;
    }

    /** {@return how many nodes may be down at the same time} */
    public Parallelism parallelism() {
        return parallelism;
    }

    /** {@return your changes to every node's properties file} The plan adds the changes that the upgrade itself needs. */
    public ConfigChange change() {
        return change;
    }

    /** {@return the role-specific config changes, by role} */
    public Map<NodeRole, ConfigChange> roleChanges() {
        return roleChanges;
    }

    /** {@return the node-specific config changes, by node id} */
    public Map<Integer, ConfigChange> nodeChanges() {
        return nodeChanges;
    }

    /** {@return whether the request has a change for all nodes, for a role or for a node} */
    public boolean changesSettings() {
        return !change.isEmpty() || !roleChanges.isEmpty() || !nodeChanges.isEmpty();
    }

    /** {@return the nodes that were passed to {@link Builder#onlyNodes}, in ascending order; empty if that method was not called} */
    public Set<Integer> chosenNodes() {
        return chosenNodes;
    }

    /**
     * Returns whether {@link Builder#onlyNodes} allows the restart of a node. {@link UpgradePlan#rolls()} lists the nodes that are actually
     * restarted.
     *
     * @param nodeId the node
     * @return {@code true} if the node was passed to {@code onlyNodes}, or if that method was not called
     */
    public boolean restarts(int nodeId) {
        return chosenNodes.isEmpty() || chosenNodes.contains(nodeId);
    }

    /** {@return whether the first node of each role is restarted alone, as a canary} */
    public CanaryRule canaryRule() {
        return canaryRule;
    }

    /** {@return the opt-in features to finalize} */
    public Set<String> optionalFeatures() {
        return optionalFeatures;
    }

    /** {@return the controllers that were added with {@link Builder#controller}} The plan also includes the quorum's voters. */
    public Set<Integer> controllers() {
        return controllers;
    }

    /** {@return the overridden preflight checks, each with its reason} */
    public Map<PreflightCheck, String> overrides() {
        return overrides;
    }

    /** Whether the first node of each role is restarted alone, as a canary. */
    public enum CanaryRule {
        /** The first node of each role restarts alone, so a release or config that fails to start affects at most one node. */
        FIRST_OF_EACH_ROLE,
        /** There are no canaries. */
        NONE
    }

    /** {@return the target, the chosen nodes and the config changes, without the values of secrets} */
    @Override
    public String toString() {
        return "UpgradeRequest to " + target.map(KafkaVersion::toString).orElse("restart")
                + (chosenNodes.isEmpty() ? "" : ", only nodes " + chosenNodes)
                + ": " + Changes.allWithScopePrefixes(this).describe();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof UpgradeRequest that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return List.of(
                List.of(target, source, change, roleChanges, nodeChanges, optionalFeatures),
                List.of(policy, parallelism, chosenNodes, canaryRule, controllers, overrides));
    }

    /** Builds an {@link UpgradeRequest}. Not thread-safe. */
    public static final class Builder {
        private final Optional<KafkaVersion> target;
        private Optional<KafkaVersion> source = Optional.empty();
        private RestartPolicy policy = RestartPolicy.DEFAULT;
        private Parallelism parallelism = Parallelism.oneAtATime();
        private ConfigChange change = ConfigChange.NONE;
        private final Map<NodeRole, ConfigChange> roleChanges = new EnumMap<>(NodeRole.class);
        private final Map<Integer, ConfigChange> nodeChanges = new TreeMap<>();
        private Set<Integer> chosenNodes = Set.of();
        private CanaryRule canaryRule = CanaryRule.FIRST_OF_EACH_ROLE;
        private final Set<String> optionalFeatures = new TreeSet<>();
        private final Set<Integer> controllers = new TreeSet<>();
        private final Map<PreflightCheck, String> overrides = new EnumMap<>(PreflightCheck.class);

        private Builder(Optional<KafkaVersion> target) {
            this.target = target;
        }

        /**
         * Sets the current release to assume for nodes whose exact release is unknown. A rollback needs the patch number, which Kafka does
         * not report, although the {@link io.quorate.upgrade.lifecycle.BrokerLifecycle} may. The value is ignored for a node that is known
         * to run another major or minor version.
         *
         * @param value the release
         * @return this builder
         */
        public Builder source(KafkaVersion value) {
            this.source = Optional.of(value);
            return this;
        }

        /**
         * Sets the safety policy for stopping nodes. The default is {@link RestartPolicy#DEFAULT}.
         *
         * @param value the policy
         * @return this builder
         */
        public Builder policy(RestartPolicy value) {
            this.policy = Objects.requireNonNull(value, "policy");
            return this;
        }

        /**
         * Sets how many nodes may be down at the same time. The default is one.
         *
         * @param value the limit
         * @return this builder
         */
        public Builder parallelism(Parallelism value) {
            this.parallelism = Objects.requireNonNull(value, "parallelism");
            return this;
        }

        /**
         * Adds changes to every node's properties file. By default, only the changes that the upgrade needs are made.
         *
         * <p>The changes of several calls are merged. If two calls set or remove the same key, the later one wins.
         *
         * <p>A dynamic retention or roll time that equals the one in the files would hide the change, so the run changes it too. A longer
         * time is set for the whole cluster before the first stop, and a rollback keeps it. A shorter time is set after the last restart,
         * if the request sets it for all its brokers. If the request only removes the setting, the dynamic value stays.
         *
         * @param value the change for all nodes
         * @return this builder
         */
        public Builder change(ConfigChange value) {
            this.change = Changes.merge(change, Objects.requireNonNull(value, "change"));
            return this;
        }

        /**
         * Adds changes for the nodes of one role. By default, there are no changes by role. A change for a role takes precedence over
         * the change for all nodes. A combined node gets the changes for both {@code BROKER} and {@code CONTROLLER}. A change for
         * {@code COMBINED} takes precedence over those two changes.
         *
         * <p>If you set a change for a role in a rolling restart, the run skips dedicated controllers to which no change applies. Brokers
         * are restarted even without a change. To restart the skipped controllers too, pass all nodes to {@link #onlyNodes}.
         *
         * @param role the role; the plan is refused if none of the nodes to restart has this role
         * @param value the change, which is merged with earlier ones for that role; the later value of a key wins
         * @return this builder
         */
        public Builder change(NodeRole role, ConfigChange value) {
            roleChanges.merge(
                    Objects.requireNonNull(role, "role"), Objects.requireNonNull(value, "change"), Changes::merge);
            return this;
        }

        /**
         * Adds changes for one node, such as its {@code advertised.listeners}. This change takes precedence over the change for the
         * node's role and the change for all nodes. The other nodes are still restarted, unless {@link #onlyNodes} excludes them. By
         * default, there are no changes for individual nodes.
         *
         * @param nodeId the node; the plan is refused if this node is not among the nodes to restart
         * @param value the change, which is merged with earlier ones for that node; the later value of a key wins
         * @return this builder
         */
        public Builder change(int nodeId, ConfigChange value) {
            nodeChanges.merge(nodeId, Objects.requireNonNull(value, "change"), Changes::merge);
            return this;
        }

        /**
         * Restarts and changes only these nodes. The safety checks still cover the whole cluster. The default is every node.
         *
         * @param nodeIds the nodes, which replace those of an earlier call; the plan is refused if the cluster lacks one of them
         * @return this builder
         * @throws IllegalArgumentException if the set is empty
         * @throws IllegalStateException if this is an upgrade, which must include every node
         */
        public Builder onlyNodes(Set<Integer> nodeIds) {
            if (target.isPresent()) {
                throw new IllegalStateException("Cannot upgrade only some nodes. Use onlyNodes with"
                        + " UpgradeRequest.restart(), or awaitApproval() to try a release on one node first.");
            }
            if (nodeIds.isEmpty()) {
                throw new IllegalArgumentException("Cannot restart only nodes []: name at least one node.");
            }
            this.chosenNodes = Set.copyOf(nodeIds);
            return this;
        }

        /**
         * Sets whether the first node of each role is restarted alone, as a canary. The default is {@link CanaryRule#FIRST_OF_EACH_ROLE}.
         *
         * @param value the rule
         * @return this builder
         */
        public Builder canaryRule(CanaryRule value) {
            this.canaryRule = Objects.requireNonNull(value, "canaryRule");
            return this;
        }

        /**
         * Adds an opt-in feature to finalize. {@code eligible.leader.replicas.version} is opt-in because it can change the effective
         * {@code min.insync.replicas}. {@code kraft.version} is opt-in because it permanently makes the quorum dynamic. By default, neither
         * feature is changed.
         *
         * @param feature the feature name
         * @return this builder
         */
        public Builder alsoFinalize(String feature) {
            optionalFeatures.add(feature);
            return this;
        }

        /**
         * Adds a controller to the plan. By default, the plan takes its controllers from the quorum's voters. Use this method if a
         * controller is not a voter yet, or if the quorum cannot be described.
         *
         * @param nodeId its node id
         * @return this builder
         */
        public Builder controller(int nodeId) {
            controllers.add(nodeId);
            return this;
        }

        /**
         * Overrides a preflight check, so that its failure does not block the plan. Findings of severity {@code IMPOSSIBLE} still block it.
         *
         * @param check the check to override
         * @param reason why a failure of the check is acceptable. The reason is recorded with the run
         * @return this builder
         * @throws IllegalArgumentException if the reason is blank
         */
        public Builder override(PreflightCheck check, String reason) {
            if (reason.isBlank()) {
                throw new IllegalArgumentException("Cannot override " + check.id() + ": the reason must not be blank");
            }
            overrides.put(check, reason);
            return this;
        }

        /** {@return the request} */
        public UpgradeRequest build() {
            return new UpgradeRequest(this);
        }
    }
}
