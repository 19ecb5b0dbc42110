// SPDX-License-Identifier: Apache-2.0
package io.quorate.topic;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;

/**
 * The resource names that a declaration manages. These names are called <em>owned</em> names. A declaration, such as a policy file,
 * describes the desired state of resources. The resources are topics, groups, transactional ids and users. If an existing resource matches
 * an owned name but is not declared, Quorate reports a difference between the cluster and the declaration. Resources with other names are
 * never removed, and the declaration's topic patterns and topic rules do not apply to them.
 *
 * @param names the owned names. Each entry is a literal name, a prefix followed by {@code *}, or {@code *} for the whole cluster
 */
public record Ownership(Set<String> names) {
    private static final String ALL = "*";

    /**
     * Copies the names.
     *
     * @throws IllegalArgumentException if a name is empty
     */
    public Ownership {
        for (String name : names) {
            if (name.isBlank()) {
                throw new IllegalArgumentException("an owned name must not be empty; use * for all names");
            }
        }
        names = java.util.Collections.unmodifiableSet(new TreeSet<>(names));
    }

    /** {@return an ownership that includes no names} */
    public static Ownership none() {
        return new Ownership(Set.of());
    }

    /**
     * Returns an ownership of the given names.
     *
     * @param names the owned names or prefixes
     * @return the ownership
     * @throws IllegalArgumentException if a name is empty
     */
    public static Ownership of(String... names) {
        return new Ownership(new TreeSet<>(List.of(names)));
    }

    /**
     * Returns whether a name is owned.
     *
     * @param name a topic name, group id, transactional id or user name
     * @return {@code true} if it matches an owned name or prefix
     */
    public boolean owns(String name) {
        return names.stream().anyMatch(owned -> covers(owned, name));
    }

    /** {@return whether the whole cluster is owned} */
    public boolean ownsAll() {
        return names.contains(ALL);
    }

    /**
     * Returns whether an ACL's resource pattern is entirely owned. A pattern that also matches names outside this ownership is not owned.
     *
     * @param pattern the resource pattern
     * @return {@code true} if every name that it matches is owned
     */
    public boolean owns(ResourcePattern pattern) {
        boolean isNamed = switch (pattern.resourceType()) {
            case TOPIC, GROUP, TRANSACTIONAL_ID -> true;
            default -> false;
        };
        if (ownsAll() || !isNamed || pattern.name().equals(ALL)) {
            return ownsAll();
        }
        return pattern.patternType() == PatternType.PREFIXED
                ? names.stream().anyMatch(owned -> owned.endsWith(ALL) && covers(owned, pattern.name()))
                : owns(pattern.name());
    }

    /**
     * Finds an overlap between two ownerships.
     *
     * @param other the other ownership
     * @return a name in {@code other} that overlaps with this ownership; empty if they are disjoint
     */
    public Optional<String> overlap(Ownership other) {
        return other.names.stream()
                .filter(theirs -> names.stream().anyMatch(ours -> overlap(ours, theirs)))
                .findFirst();
    }

    private static boolean overlap(String one, String other) {
        return covers(one, beginning(other)) || covers(other, beginning(one));
    }

    private static String beginning(String owned) {
        return owned.endsWith(ALL) ? owned.substring(0, owned.length() - 1) : owned;
    }

    private static boolean covers(String owned, String name) {
        return owned.endsWith(ALL) ? name.startsWith(beginning(owned)) : owned.equals(name);
    }
}
