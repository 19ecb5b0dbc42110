// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.cluster.ClusterState;
import io.quorate.internal.text.Lines;
import io.quorate.internal.text.Text;
import io.quorate.internal.topic.InternalTopics;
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
 * The declaration of a cluster's topics: single topics, patterns of names, and rules for all topics.
 *
 * <pre>{@code
 * TopicPolicies policies = TopicPolicies.builder()
 *         .rules(TopicRules.highlyAvailable())
 *         .topic(TopicPolicy.named("orders").partitions(12).replicationFactor(3).minInSyncReplicas(2).keyed().build())
 *         .build();
 * TopicReport report = policies.validate(state);
 * }</pre>
 *
 * <p>A policy declares the settings of one topic or pattern. Patterns do not apply to a topic that is declared by name. If several patterns
 * match a topic, all apply. A declaration can list the topic names and prefixes that it manages, which are called its
 * {@linkplain Builder#owned owned} names. The declaration's patterns and rules then apply only to topics with those names. A
 * {@linkplain TopicDrift drift} is a difference between a topic and its declaration. A drift is either a violation or only informational.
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
    private final boolean onlyIfUnsafe;
    private final boolean ownTopicsOnly;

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
        this.onlyIfUnsafe = builder.onlyIfUnsafe;
        this.ownTopicsOnly = builder.ownTopicsOnly;
    }

    /** {@return a builder with no policies or rules} */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Merges several declarations, for example one for each team. The patterns and rules of each declaration still apply only to that
     * declaration's owned names. However, if one declaration is {@linkplain Builder#exact() exact}, the whole merged result is exact: an
     * undeclared topic is a violation if any of the declarations owns its name. If a declaration owns no names, its patterns apply to the
     * names that no other declaration owns.
     *
     * @param declarations the declarations
     * @return the merged policies
     * @throws IllegalArgumentException if two declarations contain the same topic, own the same names, or are for different clusters
     */
    public static TopicPolicies merge(List<TopicPolicies> declarations) {
        TopicPolicies merged = JoinedPolicies.of(declarations);
        return !declarations.isEmpty() && declarations.stream().allMatch(one -> one.onlyIfUnsafe)
                ? merged.failingIfUnsafe()
                : merged;
    }

    /**
     * Compares the policies with an observed state. Makes no calls to the cluster.
     *
     * @param state the observed brokers, topics and topic configs. The configs must include the {@link #configKeys}. When you read the
     *     state, pass the {@link #topics} to {@code ClusterObserver.Builder.topicsByName}
     * @return all differences, including anything that could not be read
     */
    public TopicReport validate(ClusterState state) {
        return new TopicValidation(this, state).report();
    }

    /** {@return the policies, in the order they were declared} */
    public List<TopicPolicy> policies() {
        return policies;
    }

    /**
     * {@return the rules for all topics, or for all {@linkplain #owned() owned} topics}
     *
     * <p>After a {@link #merge}, validation checks the rules of every declaration, but this method returns at most one rule set: the first
     * one that covers all the merged topics. If several declarations have owned names, none of their rule sets covers all topics, so only a
     * declaration without owned names can supply the result. Without such a declaration, the result is empty.
     */
    public TopicRules rules() {
        return scopes.stream()
                .filter(scope ->
                        scope.owned().names().isEmpty() || scope.owned().equals(owned))
                .map(PolicyScope::rules)
                .filter(rules -> !rules.isEmpty())
                .findFirst()
                .orElse(TopicRules.none());
    }

    /** {@return the distinct rule sets that validation checks, each for its declaration's topics} Only a {@link #merge} has several. */
    public List<TopicRules> ruleSets() {
        return scopes.stream()
                .map(PolicyScope::rules)
                .filter(rules -> !rules.isEmpty())
                .distinct()
                .toList();
    }

    /**
     * {@return whether these policies were {@linkplain #merge merged} from declarations whose patterns or rules apply to different owned
     * names} A single policy file cannot express such policies.
     */
    public boolean hasMultipleOwners() {
        return scopes.stream()
                .anyMatch(scope -> !scope.isEmpty() && !scope.owned().equals(owned));
    }

    /** {@return the owned names, which no other declaration may use} */
    public Ownership owned() {
        return owned;
    }

    /**
     * Returns a copy with some policies replaced.
     *
     * @param change a function that returns the replacement for a policy. To keep a policy, return it unchanged
     * @return policies with the same rules and cluster id
     * @throws IllegalArgumentException in the same cases as {@link Builder#build()}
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
     * Returns a copy that forbids undeclared topics among the owned names, as {@link Builder#exact()} does.
     *
     * @param names the topic names and prefixes for the copy to own if these policies own none yet; otherwise ignored
     * @return policies with the same rules and cluster id
     * @throws IllegalArgumentException in the same cases as {@link Builder#build()}
     */
    public TopicPolicies exactFor(Ownership names) {
        Builder exact = copy().exact();
        if (names.names().isEmpty() || !owned.names().isEmpty()) {
            return exact.build(scopes);
        }
        return exact.owned(names)
                .build(scopes.stream()
                        .map(scope -> new PolicyScope(scope.patterns(), scope.rules(), names, Ownership.none()))
                        .toList());
    }

    /**
     * Returns a copy in which a drift is harmful only if it leaves a topic unusable or less durable than declared. A harmful drift fails
     * {@code TopicReconciler.require}, the check that an application runs at start-up. With this option, the previous version of an
     * application can still start after a newer version has, for example, shortened a topic's retention.
     *
     * <p>The check still fails if a topic:
     *
     * <ul>
     *   <li>is missing, or cannot be described, for example because the brokers are unreachable or access to the topic is denied;
     *   <li>was deleted and recreated, so that its id differs from the {@linkplain TopicPolicy.Builder#id id in its policy};
     *   <li>has fewer replicas or a lower min ISR than declared, or allows unclean leader election contrary to its policy;
     *   <li>has a value ({@code compact} or {@code delete}) in its {@code cleanup.policy} that the declared {@code cleanup.policy} lacks;
     *   <li>has a different partition count from a topic that it is {@linkplain TopicPolicy.Builder#coPartitionedWith co-partitioned with};
     *   <li>has a policy that misspells a config key; or
     *   <li>breaks a rule other than the rules for names and partition counts.
     * </ul>
     *
     * <p>If the topic's policy is {@linkplain TopicPolicy#isExact() exact} (it forbids undeclared config overrides), the check also fails
     * for an undeclared override that sets min ISR below 2, allows unclean leader election or enables compaction. Everything else is a
     * warning, even for an exact policy. For example, too few partitions and a lower {@code max.message.bytes} are only warnings.
     *
     * <p>This option does not affect reports or plans, and is not written to a policy file. A {@link #merge} keeps the option only if every
     * merged declaration has it.
     *
     * @return the same declaration, with a more lenient {@link #isHarmful}
     */
    public TopicPolicies failingIfUnsafe() {
        Builder lenient = copy();
        lenient.onlyIfUnsafe = true;
        return new TopicPolicies(lenient, scopes);
    }

    /**
     * Returns a copy whose rules apply only to topics that are declared by name, match a pattern, or match an owned name or prefix.
     * Validation then skips all other topics, such as those of other teams. Even without this restriction, a rule violation in those topics
     * is never {@linkplain #isHarmful harmful}. The restriction is not written to a policy file, and is lost in a {@link #merge}.
     *
     * @return the restricted copy. {@code TopicReconciler.require} applies this restriction automatically
     */
    public TopicPolicies forOwnTopics() {
        Builder narrow = copy();
        narrow.ownTopicsOnly = true;
        return new TopicPolicies(narrow, scopes);
    }

    private Builder copy() {
        Builder copy = new Builder();
        copy.policies.addAll(policies);
        copy.owned = owned;
        copy.undeclared = undeclared;
        copy.clusterId = clusterId;
        copy.onlyIfUnsafe = onlyIfUnsafe;
        copy.ownTopicsOnly = ownTopicsOnly;
        return copy;
    }

    List<PolicyScope> scopes() {
        return scopes;
    }

    /** The severity of an owned topic that exists but is not declared. */
    TopicDrift.Severity undeclared() {
        return undeclared;
    }

    /** {@return the id of the cluster that the policies are for; empty for any cluster} */
    public Optional<String> clusterId() {
        return Optional.ofNullable(clusterId);
    }

    /** {@return the topics that are declared by name, in alphabetical order} */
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

    /** Returns whether the topic is owned, declared by name, or matched by a pattern. Patterns do not apply to Kafka's internal topics. */
    boolean isOwn(String topic) {
        return owned.owns(topic)
                || byName.containsKey(topic)
                || (!InternalTopics.contains(topic) && !applyingTo(topic).isEmpty());
    }

    boolean hasRulesFor(PolicyScope scope, String topic) {
        return scope.hasRulesFor(topic) && (!ownTopicsOnly || isOwn(topic));
    }

    List<TopicRules> rulesFor(String topic) {
        return scopes.stream()
                .filter(scope -> hasRulesFor(scope, topic))
                .map(PolicyScope::rules)
                .toList();
    }

    /**
     * Returns whether validation must read a topic's configs. Reading the configs requires the DESCRIBE_CONFIGS ACL.
     *
     * @param topic the topic name
     * @return {@code true} if a policy or a rule applies to its configs
     */
    public boolean needsConfigs(String topic) {
        return applyingTo(topic).stream()
                        .anyMatch(
                                policy -> policy.isExact() || !policy.configs().isEmpty())
                || rulesFor(topic).stream().anyMatch(TopicRules::needConfigs);
    }

    /**
     * Returns whether a drift would harm an application that relies on these policies. A drift is harmful if the cluster provides less than
     * declared: a topic is missing, or has fewer partitions, fewer replicas or a shorter retention. A drift is harmless if the cluster
     * provides more than declared, a tuning config differs, or the principal may not read the configs. A broken rule is harmful only if the
     * topic is declared by name, matches a pattern, or matches an owned name or prefix.
     *
     * <p>A different retention is harmless if the topic is declared with {@code cleanup.policy=compact}. Different compaction settings are
     * harmless if it is declared with {@code cleanup.policy=delete}. Informational drifts are always harmless, and so is the drift that
     * reports that two patterns declare contradictory values. So is a broken rack rule, because a broker in a new rack breaks it without
     * making any topic less safe.
     *
     * <p>If the topic's policy is {@linkplain TopicPolicy#isExact() exact} (it forbids undeclared config overrides), every violation except
     * those two is harmful, even extra partitions, a longer retention or unreadable configs. {@link #failingIfUnsafe()} makes
     * fewer drifts count as harmful, even for an exact policy.
     *
     * @param drift a drift that {@link #validate} reported for these policies
     * @return {@code true} if the application should not start
     */
    public boolean isHarmful(TopicDrift drift) {
        return drift.severity() == TopicDrift.Severity.VIOLATION
                && Harm.isHarmful(drift, this)
                && (!onlyIfUnsafe || Harm.isUnsafe(drift));
    }

    /** {@return the keys of the topic configs that validation needs, in alphabetical order} */
    public Set<String> configKeys() {
        Set<String> keys = new TreeSet<>();
        policies.forEach(policy -> keys.addAll(policy.configs().keySet()));
        return keys;
    }

    /**
     * Returns whether validation needs to describe a topic. Other topics are skipped, which saves time and requires fewer ACLs.
     *
     * @param topic the topic name
     * @return {@code true} if the topic matches an owned name or prefix, if a policy or a rule applies to it, or if its name differs from a
     *     declared name only in '.' and '_'
     */
    public boolean concerns(String topic) {
        return foldedNames.contains(TopicNames.folded(topic))
                || owned.owns(topic)
                || scopes.stream()
                        .anyMatch(scope -> hasRulesFor(scope, topic)
                                || !scope.patternsFor(topic).isEmpty());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopicPolicies that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return List.of(policies, scopes, owned, undeclared, clusterId(), onlyIfUnsafe, ownTopicsOnly);
    }

    /** Builds {@link TopicPolicies}. Not thread-safe. */
    @CanIgnoreReturnValue
    public static final class Builder {
        private final List<TopicPolicy> policies = new ArrayList<>();
        private TopicRules rules = TopicRules.none();
        private Ownership owned = Ownership.none();
        private TopicDrift.Severity undeclared = TopicDrift.Severity.REMARK;
        private @Nullable String clusterId;
        private boolean onlyIfUnsafe;
        private boolean ownTopicsOnly;

        private Builder() {}

        /**
         * Adds a policy. If no policy is added, only the rules are checked.
         *
         * @param policy the policy for a topic or a pattern
         * @return this builder
         */
        public Builder topic(TopicPolicy policy) {
            policies.add(policy);
            return this;
        }

        /**
         * Sets the rules for all topics. By default, there are no rules.
         *
         * @param all the rules
         * @return this builder
         */
        public Builder rules(TopicRules all) {
            this.rules = all;
            return this;
        }

        /**
         * Sets the owned names, which are the topic names and prefixes that this declaration manages. Patterns and rules then apply only to
         * topics with these names, and an undeclared topic with such a name is a drift. By default, patterns and rules apply to all topics.
         *
         * @param names the names
         * @return this builder
         */
        public Builder owned(Ownership names) {
            this.owned = names;
            return this;
        }

        /**
         * Reports a violation for each existing topic that has an {@linkplain #owned owned} name, but is neither declared by name nor
         * matched by a pattern. By default, such a topic is reported for information only.
         *
         * @return this builder
         */
        public Builder exact() {
            this.undeclared = TopicDrift.Severity.VIOLATION;
            return this;
        }

        /**
         * Restricts the policies to one cluster. On any other cluster, nothing is validated or changed. By default, the policies apply to
         * any cluster.
         *
         * @param id the cluster id
         * @return this builder
         */
        public Builder clusterId(String id) {
            this.clusterId = id;
            return this;
        }

        /**
         * Builds the policies.
         *
         * @return immutable policies
         * @throws IllegalArgumentException if two topic names are equal or collide (differ only in '.' and '_'), or if a policy violates
         *     the rules; the message lists every reason
         */
        public TopicPolicies build() {
            List<TopicPolicy> patterns =
                    policies.stream().filter(policy -> policy.topic().isEmpty()).toList();
            return build(List.of(new PolicyScope(patterns, rules, owned, Ownership.none())));
        }

        @SuppressWarnings("ReferenceEquality") // another scope may have an equal pattern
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
                                + " differ only in '.' and '_', which Kafka rejects; rename one");
                    }
                });
                problems.addAll(CoPartitioning.declarationProblems(policy, policies));
                scopes.stream()
                        .filter(scope -> policy.topic()
                                .map(scope::hasRulesFor)
                                .orElse(scope.patterns().stream().anyMatch(own -> own == policy)))
                        .forEach(scope -> problems.addAll(RuleCheck.declarationProblems(scope.rules(), policy)));
            }
            if (!problems.isEmpty()) {
                throw new IllegalArgumentException("Invalid topic policies (" + Text.count(problems.size(), "problem")
                        + Lines.under("):", "- ", problems));
            }
            return new TopicPolicies(this, scopes);
        }
    }
}
