// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Describes a rolling upgrade to a release, or a rolling restart. Immutable. */
public final class UpgradeRequest {
    private final Optional<KafkaVersion> target;
    private final Optional<KafkaVersion> source;
    private final RestartPolicy policy;
    private final Parallelism parallelism;
    private final ConfigChange change;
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
        this.canaryRule = builder.canaryRule;
        this.optionalFeatures = Set.copyOf(builder.optionalFeatures);
        this.controllers = Set.copyOf(builder.controllers);
        this.overrides = Map.copyOf(builder.overrides);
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

    /** {@return the release to upgrade to; empty for a rolling restart} */
    public Optional<KafkaVersion> target() {
        return target;
    }

    /** {@return the release that every node runs now; empty if it was not set} */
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

    /** {@return the changes to every node's properties file, in addition to those that the upgrade needs} */
    public ConfigChange change() {
        return change;
    }

    /** {@return whether the first node of each role is restarted alone, as a canary} */
    public CanaryRule canaryRule() {
        return canaryRule;
    }

    /** {@return the opt-in features to finalize} */
    public Set<String> optionalFeatures() {
        return optionalFeatures;
    }

    /** {@return the controllers that were listed in addition to the quorum's voters} */
    public Set<Integer> controllers() {
        return controllers;
    }

    /** {@return the overridden preflight checks, each with its reason} */
    public Map<PreflightCheck, String> overrides() {
        return overrides;
    }

    /** Whether the first node of each role is restarted alone, as a canary. */
    public enum CanaryRule {
        /** Every roll has canaries, so a release or config that fails to start affects at most one node. */
        FIRST_OF_EACH_ROLE,
        /** There are no canaries. */
        NONE
    }

    /** Builds an {@link UpgradeRequest}. Not thread-safe. */
    public static final class Builder {
        private final Optional<KafkaVersion> target;
        private Optional<KafkaVersion> source = Optional.empty();
        private RestartPolicy policy = RestartPolicy.DEFAULT;
        private Parallelism parallelism = Parallelism.oneAtATime();
        private ConfigChange change = ConfigChange.NONE;
        private CanaryRule canaryRule = CanaryRule.FIRST_OF_EACH_ROLE;
        private final Set<String> optionalFeatures = new TreeSet<>();
        private final Set<Integer> controllers = new TreeSet<>();
        private final Map<PreflightCheck, String> overrides = new EnumMap<>(PreflightCheck.class);

        private Builder(Optional<KafkaVersion> target) {
            this.target = target;
        }

        /**
         * Sets the exact release that every node runs now. A rollback needs the patch number, which Kafka does not report. The default is
         * the release that the lifecycle reports.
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
         * Sets the changes to every node's properties file. If not set, only the changes that the upgrade needs are made.
         *
         * @param value the change
         * @return this builder
         */
        public Builder change(ConfigChange value) {
            this.change = Objects.requireNonNull(value, "change");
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
         * Adds an opt-in feature to finalize: {@code eligible.leader.replicas.version}, because it can change the effective {@code
         * min.insync.replicas}, and {@code kraft.version}, because it permanently makes the quorum dynamic. If not set, they are
         * unchanged.
         *
         * @param feature the feature name
         * @return this builder
         */
        public Builder alsoFinalize(String feature) {
            optionalFeatures.add(feature);
            return this;
        }

        /**
         * Adds a controller that is not a voter yet, or whose quorum cannot be read. If not set, the voters are the controllers.
         *
         * @param nodeId its node id
         * @return this builder
         */
        public Builder controller(int nodeId) {
            controllers.add(nodeId);
            return this;
        }

        /**
         * Overrides a preflight check, so that its failure does not block the plan. Findings of severity {@code IMPOSSIBLE} still block
         * it.
         *
         * @param check the check to override
         * @param reason why that is acceptable; recorded with the run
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
