// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import io.quorate.cluster.ClusterState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a cluster's topics: single topics, patterns of names, and rules for all.
 *
 * <pre>{@code
 * TopicPolicies policies = TopicPolicies.builder()
 *         .rules(TopicRules.highlyAvailable())
 *         .topic(TopicPolicy.named("orders").partitions(12).replicationFactor(3).minInSyncReplicas(2).keyed().build())
 *         .build();
 * TopicReport report = policies.validate(state);
 * }</pre>
 *
 * <p>Where a topic has a policy of its own name, patterns do not apply to it; of several patterns all apply. Whoever {@linkplain
 * Builder#owned owns} names says something about these alone with patterns and rules.
 * Immutable and thread-safe.
 */
public final class TopicPolicies {
    private final List<TopicPolicy> policies;
    private final Map<String, TopicPolicy> byName = new TreeMap<>();
    private final List<TopicPolicy> coPartitioned;
    private final Set<String> foldedNames;
    private final List<PolicyScope> scopes;
    private final Ownership owned;
    private final TopicDrift.Severity undeclared;
    private final @Nullable String clusterId;

    private TopicPolicies(Builder builder, List<PolicyScope> scopes) {
        this.policies = List.copyOf(builder.policies);
        this.scopes = List.copyOf(scopes);
        this.foldedNames = policies.stream()
                .flatMap(policy -> Stream.concat(policy.topic().stream(), policy.coPartitionedWith().stream()))
                .map(TopicNames::folded)
                .collect(Collectors.toSet());
        policies.forEach(policy -> policy.topic().ifPresent(name -> byName.put(name, policy)));
        this.coPartitioned = policies.stream()
                .filter(policy -> !policy.coPartitionedWith().isEmpty())
                .toList();
        this.owned = builder.owned;
        this.undeclared = builder.undeclared;
        this.clusterId = builder.clusterId;
    }

    /** {@return a builder without policies and rules} */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Makes one declaration of several, for example one for each team. What each says with patterns and rules stays about what it
     * owns; patterns of one that owns no names are about what no other owns.
     *
     * @param declarations the declarations
     * @return all of them
     * @throws IllegalArgumentException if two are about the same topic or own the same names, or are for different clusters
     */
    public static TopicPolicies together(List<TopicPolicies> declarations) {
        return JoinedPolicies.of(declarations);
    }

    /**
     * Compares what is declared with what was seen. Decides only: nothing is asked of the cluster, nothing is changed.
     *
     * @param state what was seen: brokers, topics and their configs, with {@link #configKeys} among those that were read
     *     and {@link #topics} among the topics that were asked for by name
     * @return every drift at once; what could not be read is one, too
     */
    public TopicReport validate(ClusterState state) {
        return new TopicValidation(this, state).report();
    }

    /** {@return the policies, in the order they were declared} */
    public List<TopicPolicy> policies() {
        return policies;
    }

    /**
     * Returns the rules for all topics, or for all that are {@linkplain #owned() owned}.
     *
     * @return the rules; if several declarations were put {@linkplain #together together}, those for the whole cluster
     */
    public TopicRules rules() {
        return scopes.stream()
                .filter(scope ->
                        scope.owned().names().isEmpty() || scope.owned().equals(owned))
                .map(PolicyScope::rules)
                .filter(rules -> !rules.wantNothing())
                .findFirst()
                .orElse(TopicRules.none());
    }

    /**
     * Tells whether this was put {@linkplain #together together} of declarations with patterns or rules about different names, so that no
     * single file can say the same.
     *
     * @return {@code true} if it was
     */
    public boolean isOfSeveralOwners() {
        return scopes.stream()
                .anyMatch(scope -> !scope.isEmpty() && !scope.owned().equals(owned));
    }

    /** {@return the names that are owned: nobody else declares topics with them} */
    public Ownership owned() {
        return owned;
    }

    /**
     * Returns the same with other policies for some topics.
     *
     * @param change returns the policy to take instead of one, or the same
     * @return policies with the same rules, for the same cluster
     * @throws IllegalArgumentException as {@link Builder#build()}
     */
    public TopicPolicies with(UnaryOperator<TopicPolicy> change) {
        Builder changed = copy();
        changed.policies.replaceAll(change);
        return changed.build(scopes.stream()
                .map(scope -> new PolicyScope(
                        scope.patterns().stream().map(change).toList(), scope.rules(), scope.owned(), scope.foreign()))
                .toList());
    }

    /**
     * Returns the same for somebody who answers for all topics of some names: one that exists and that nobody declared is a violation.
     *
     * @param names what is owned; counts if these policies do not say it themselves
     * @return policies with the same rules, for the same cluster
     * @throws IllegalArgumentException as {@link Builder#build()}
     */
    public TopicPolicies exactFor(Ownership names) {
        Builder exact = copy().exact();
        if (names.names().isEmpty() || !owned.names().isEmpty()) {
            return exact.build(scopes);
        }
        return exact.rules(rules()).owned(names).build();
    }

    private Builder copy() {
        Builder copy = new Builder();
        copy.policies.addAll(policies);
        copy.owned = owned;
        copy.undeclared = undeclared;
        copy.clusterId = clusterId;
        return copy;
    }

    List<PolicyScope> scopes() {
        return scopes;
    }

    /** How bad it is if a topic is there that is owned, and nobody declared it. */
    TopicDrift.Severity undeclared() {
        return undeclared;
    }

    /**
     * Returns the cluster that the policies are for.
     *
     * @return its id; empty if any cluster will do
     */
    public Optional<String> clusterId() {
        return Optional.ofNullable(clusterId);
    }

    /**
     * Returns the topics that have a policy of their own name.
     *
     * @return the names, in alphabetical order
     */
    public Set<String> topics() {
        return new TreeSet<>(byName.keySet());
    }

    /** The policies of single topics, in alphabetical order. */
    Map<String, TopicPolicy> byName() {
        return byName;
    }

    /** A topic's own policy, or else the patterns that match it. */
    List<TopicPolicy> applyingTo(String topic) {
        TopicPolicy own = byName.get(topic);
        return own != null
                ? List.of(own)
                : scopes.stream()
                        .flatMap(scope -> scope.patternsFor(topic).stream())
                        .toList();
    }

    List<TopicPolicy> coPartitioned() {
        return coPartitioned;
    }

    List<TopicRules> rulesFor(String topic) {
        return scopes.stream()
                .filter(scope -> scope.hasRulesFor(topic))
                .map(PolicyScope::rules)
                .toList();
    }

    /**
     * Tells whether the configs of a topic must be read to validate it, which needs the ACL DESCRIBE_CONFIGS.
     *
     * @param topic its name
     * @return {@code true} if a policy or a rule is about its configs
     */
    public boolean needsConfigs(String topic) {
        return applyingTo(topic).stream()
                        .anyMatch(
                                policy -> policy.isExact() || !policy.configs().isEmpty())
                || rulesFor(topic).stream().anyMatch(TopicRules::needConfigs);
    }

    /**
     * Tells whether a drift would harm an application that relies on these policies. Less than declared does: a missing topic, fewer
     * partitions or replicas, a shorter retention. More than declared does not, nor does a tuning config or a value that may not be
     * read. Every violation of an {@linkplain TopicPolicy#isExact() exact} policy or of a rule counts as harmful.
     *
     * @param drift one of a report of these policies
     * @return {@code true} if the application should not start
     */
    public boolean isHarmful(TopicDrift drift) {
        return drift.severity() == TopicDrift.Severity.VIOLATION && Harm.of(drift, applyingTo(drift.topic()));
    }

    /**
     * Returns the configs of topics that must be read to validate.
     *
     * @return the keys, in alphabetical order
     */
    public Set<String> configKeys() {
        Set<String> keys = new TreeSet<>();
        policies.forEach(policy -> keys.addAll(policy.configs().keySet()));
        return keys;
    }

    /**
     * Tells whether a topic must be looked at to validate: others cost time, and may not be this application's to see.
     *
     * @param topic its name
     * @return {@code true} if a policy or a rule is about it, or its name is in the way of a declared one
     */
    public boolean concerns(String topic) {
        return foldedNames.contains(TopicNames.folded(topic))
                || owned.owns(topic)
                || scopes.stream()
                        .anyMatch(scope -> scope.hasRulesFor(topic)
                                || !scope.patternsFor(topic).isEmpty());
    }

    /** Builds {@link TopicPolicies}. Not thread-safe. */
    public static final class Builder {
        private final List<TopicPolicy> policies = new ArrayList<>();
        private TopicRules rules = TopicRules.none();
        private Ownership owned = Ownership.none();
        private TopicDrift.Severity undeclared = TopicDrift.Severity.REMARK;
        private @Nullable String clusterId;

        private Builder() {}

        /**
         * Adds a policy. If none is added, only the rules are checked.
         *
         * @param policy of a topic or of a pattern
         * @return this builder
         */
        public Builder topic(TopicPolicy policy) {
            policies.add(policy);
            return this;
        }

        /**
         * Sets the rules for all topics. If not set, there are none.
         *
         * @param all the rules
         * @return this builder
         */
        public Builder rules(TopicRules all) {
            this.rules = all;
            return this;
        }

        /**
         * Sets the names that are owned. Patterns and rules are then about topics with these names alone, and a topic with such a name that
         * nobody declared is a drift. If not set, they are about all topics.
         *
         * @param names the names
         * @return this builder
         */
        public Builder owned(Ownership names) {
            this.owned = names;
            return this;
        }

        /**
         * Makes it a violation if a topic is owned and nobody declared it. If not called, that is a remark.
         *
         * @return this builder
         */
        public Builder exact() {
            this.undeclared = TopicDrift.Severity.VIOLATION;
            return this;
        }

        /**
         * Sets the cluster that the policies are for: on another one nothing is validated or changed. If not set, any
         * cluster will do.
         *
         * @param id the cluster's id
         * @return this builder
         */
        public Builder clusterId(String id) {
            this.clusterId = id;
            return this;
        }

        /**
         * Returns the policies.
         *
         * @return immutable policies
         * @throws IllegalArgumentException if two policies have the same name, or names that Kafka cannot have side by
         *     side, or one breaks the rules; the message lists every reason
         */
        public TopicPolicies build() {
            List<TopicPolicy> patterns =
                    policies.stream().filter(policy -> policy.topic().isEmpty()).toList();
            return build(List.of(new PolicyScope(patterns, rules, owned, Ownership.none())));
        }

        TopicPolicies build(List<PolicyScope> scopes) {
            List<String> problems = new ArrayList<>();
            Map<String, String> names = new HashMap<>();
            for (TopicPolicy policy : policies) {
                policy.topic().ifPresent(name -> {
                    String same = names.put(name.replace('.', '_'), name);
                    if (name.equals(same)) {
                        problems.add("topic " + name + " is declared twice; keep one");
                    } else if (same != null) {
                        problems.add("topics " + same + " and " + name
                                + " differ only in '.' and '_', which Kafka refuses; rename one");
                    }
                });
                problems.addAll(CoPartitioning.declared(policy, policies));
                scopes.stream()
                        .filter(scope -> policy.topic()
                                .map(scope::hasRulesFor)
                                .orElse(scope.patterns().contains(policy)))
                        .forEach(scope -> problems.addAll(RuleCheck.declared(scope.rules(), policy)));
            }
            if (!problems.isEmpty()) {
                throw new IllegalArgumentException("Did not make policies for topics, " + problems.size()
                        + " problems:\n- " + String.join("\n- ", problems));
            }
            return new TopicPolicies(this, scopes);
        }
    }
}
