// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Implements {@link TopicPolicies#merge}. The patterns and rules of each declaration keep their own {@link PolicyScope}. */
final class JoinedPolicies {
    private JoinedPolicies() {}

    static TopicPolicies of(List<TopicPolicies> declarations) {
        requireMergeable(declarations);
        TopicPolicies.Builder all = TopicPolicies.builder();
        Set<String> owned = new TreeSet<>();
        for (TopicPolicies one : declarations) {
            one.policies().forEach(all::topic);
            one.clusterId().ifPresent(all::clusterId);
            owned.addAll(one.owned().names());
            if (one.undeclared() == TopicDrift.Severity.VIOLATION) {
                all.exact();
            }
        }
        // The patterns of a declaration that owns no names must leave out the names that the others own.
        Ownership ownedByAny = new Ownership(owned);
        return all.owned(ownedByAny)
                .build(declarations.stream()
                        .flatMap(one -> one.scopes().stream())
                        .filter(scope -> !scope.isEmpty())
                        .map(scope -> new PolicyScope(
                                scope.patterns(),
                                scope.rules(),
                                scope.owned(),
                                scope.owned().names().isEmpty() ? ownedByAny : Ownership.none()))
                        .toList());
    }

    private static void requireMergeable(List<TopicPolicies> declarations) {
        List<String> problems = new ArrayList<>();
        Set<String> clusters = declarations.stream()
                .flatMap(one -> one.clusterId().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        if (clusters.size() > 1) {
            problems.add("they are for different clusters, " + clusters);
        }
        for (int one = 0; one < declarations.size(); one++) {
            Ownership ours = declarations.get(one).owned();
            for (TopicPolicies other : declarations.subList(one + 1, declarations.size())) {
                ours.overlap(other.owned())
                        .ifPresent(name -> problems.add(
                                "ownership of " + ours.names() + " overlaps with " + name + " in another declaration"));
            }
        }
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException("Cannot merge topic policies: " + String.join("; ", problems) + ".");
        }
    }
}
