// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import java.util.List;

/**
 * The patterns and rules of one declaration, and the topics to which they apply. Merged {@link TopicPolicies} can have several scopes.
 *
 * <p>If the declaration owns names ({@code owned}), its patterns and rules apply only to those. Otherwise its rules apply to the whole
 * cluster, and its patterns to the names that no other declaration owns ({@code foreign} holds the names that others own).
 */
record PolicyScope(List<TopicPolicy> patterns, TopicRules rules, Ownership owned, Ownership foreign) {
    PolicyScope {
        patterns = List.copyOf(patterns);
    }

    boolean isEmpty() {
        return patterns.isEmpty() && rules.isEmpty();
    }

    boolean hasRulesFor(String topic) {
        return !rules.isEmpty() && isInside(topic);
    }

    List<TopicPolicy> patternsFor(String topic) {
        return !patterns.isEmpty() && isInside(topic) && !foreign.owns(topic)
                ? patterns.stream().filter(policy -> policy.appliesTo(topic)).toList()
                : List.of();
    }

    private boolean isInside(String topic) {
        return owned.names().isEmpty() || owned.owns(topic);
    }
}
