// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic.yaml;

import io.quorate.access.AccessPolicy;
import io.quorate.policy.ClusterPolicy;
import io.quorate.topic.Ownership;
import io.quorate.topic.TopicPolicies;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Merges several policy files into one {@link ClusterPolicy}, for {@link ClusterPolicyFile#read}. Refuses files that conflict. */
final class PolicyFileMerge {
    /** The policies of one file, and the places of what it owns and declares. */
    record ParsedFile(String source, TopicPolicies topics, AccessPolicy access, PolicyFileInventory inventory) {
        ClusterPolicy policy() {
            return new ClusterPolicy(topics, access);
        }
    }

    private PolicyFileMerge() {}

    static ClusterPolicy merge(List<ParsedFile> parts) {
        if (parts.isEmpty()) {
            throw new IllegalArgumentException("Cannot read policies: no file was given.");
        }
        if (parts.size() == 1) {
            return parts.get(0).policy();
        }
        String sources = parts.stream().map(ParsedFile::source).collect(Collectors.joining(", "));
        List<String> problems = new ArrayList<>();
        for (int one = 0; one < parts.size(); one++) {
            for (int other = one + 1; other < parts.size(); other++) {
                problems.addAll(parts.get(one)
                        .inventory()
                        .conflictsWith(parts.get(other).inventory()));
            }
        }
        addDisagreements(parts, "clusterId", part -> part.topics().clusterId(), problems);
        // The rules of a file that owns names apply only to those names, so only the other files must agree.
        addDisagreements(
                parts.stream()
                        .filter(part -> part.topics().owned().names().isEmpty())
                        .toList(),
                "rules",
                part -> Optional.of(PolicyWriter.rules(part.topics().rules())).filter(words -> !words.isEmpty()),
                problems);
        if (!problems.isEmpty()) {
            throw new TopicPolicyFileException(sources, problems, null);
        }
        try {
            AccessPolicy.Builder access = AccessPolicy.builder();
            Set<String> owned = new TreeSet<>();
            for (ParsedFile part : parts) {
                AccessPolicy some = part.access();
                some.grants().forEach(access::grant);
                some.quotas().forEach(access::quota);
                some.users().forEach((name, mechanisms) -> access.user(name, mechanisms.toArray(String[]::new)));
                owned.addAll(some.owned().names());
            }
            return new ClusterPolicy(
                    TopicPolicies.merge(parts.stream().map(ParsedFile::topics).toList()),
                    access.owned(new Ownership(owned)).build());
        } catch (IllegalArgumentException e) {
            throw new TopicPolicyFileException(sources, List.of(sources + ": " + e.getMessage()), e);
        }
    }

    /** Adds a problem for each file whose value of a cluster-wide setting differs from that of the first file that has one. */
    private static <T> void addDisagreements(
            List<ParsedFile> parts, String what, Function<ParsedFile, Optional<T>> get, List<String> problems) {
        Optional<ParsedFile> first =
                parts.stream().filter(part -> get.apply(part).isPresent()).findFirst();
        Optional<T> value = first.flatMap(get);
        parts.stream()
                .filter(part -> get.apply(part).isPresent() && !get.apply(part).equals(value))
                .forEach(part -> problems.add(part.source() + ": its value of " + what + " differs from that in "
                        + first.map(ParsedFile::source).orElse("") + "; keep it in one file"));
    }
}
