// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** ACLs by principal and resource: a cluster may have 50,000, and each is compared with those that touch it alone. */
final class AclIndex {
    static final String ANYBODY = "User:*";
    private static final String ALL = ResourcePattern.WILDCARD_RESOURCE;

    private final Map<String, Map<ResourceType, Names>> byPrincipal = new HashMap<>();

    AclIndex(Collection<AclBinding> acls) {
        this(acls, acl -> acl.entry().principal());
    }

    private AclIndex(Collection<AclBinding> acls, Function<AclBinding, String> principal) {
        acls.forEach(acl -> byPrincipal
                .computeIfAbsent(principal.apply(acl), any -> new EnumMap<>(ResourceType.class))
                .computeIfAbsent(acl.pattern().resourceType(), any -> new Names())
                .add(acl));
    }

    /** An index that has every ACL under {@link #ANYBODY}, to ask whether a resource has ACLs at all. */
    static AclIndex ignoringPrincipals(Collection<AclBinding> acls) {
        return new AclIndex(acls, acl -> ANYBODY);
    }

    /** Those that match a request that this ACL matches, too. */
    Stream<AclBinding> overlapping(AclBinding acl) {
        String principal = acl.entry().principal();
        Stream<String> affected = principal.equals(ANYBODY) ? byPrincipal.keySet().stream() : Stream.of(principal);
        return affected.flatMap(name -> touching(name, acl.pattern())).filter(other -> AclRules.overlap(acl, other));
    }

    /** Those for a principal, or for anybody, that are about all that a pattern is about. */
    Stream<AclBinding> covering(String principal, ResourcePattern pattern) {
        return names(principal, pattern.resourceType()).flatMap(names -> names.covering(pattern));
    }

    /** Those that are about some of it, or all. */
    Stream<AclBinding> touching(String principal, ResourcePattern pattern) {
        return names(principal, pattern.resourceType())
                .flatMap(names -> Stream.concat(names.covering(pattern), names.within(pattern)));
    }

    private Stream<Names> names(String principal, ResourceType type) {
        Stream<String> principals = principal.equals(ANYBODY) ? Stream.of(ANYBODY) : Stream.of(principal, ANYBODY);
        return principals.flatMap(name ->
                Stream.ofNullable(byPrincipal.getOrDefault(name, Map.of()).get(type)));
    }

    private static final class Names {
        private final NavigableMap<String, List<AclBinding>> literal = new TreeMap<>();
        private final NavigableMap<String, List<AclBinding>> beginnings = new TreeMap<>();
        /** A name is looked up with as many beginnings as there are lengths of them, not with all it has. */
        private final Set<Integer> lengths = new TreeSet<>();

        void add(AclBinding acl) {
            String name = acl.pattern().name();
            boolean isBeginning = acl.pattern().patternType() == PatternType.PREFIXED;
            (isBeginning ? beginnings : literal)
                    .computeIfAbsent(name, any -> new ArrayList<>(1))
                    .add(acl);
            if (isBeginning) {
                lengths.add(name.length());
            }
        }

        Stream<AclBinding> covering(ResourcePattern pattern) {
            String name = pattern.name();
            Stream<AclBinding> all = of(literal, ALL);
            if (isAll(pattern)) {
                return all;
            }
            Stream<AclBinding> longer = lengths.stream()
                    .filter(length -> length <= name.length())
                    .flatMap(length -> of(beginnings, name.substring(0, length)));
            Stream<AclBinding> same = pattern.patternType() == PatternType.PREFIXED ? Stream.of() : of(literal, name);
            return Stream.of(all, longer, same).flatMap(some -> some);
        }

        /** Those that are about less than the pattern. */
        Stream<AclBinding> within(ResourcePattern pattern) {
            if (isAll(pattern)) {
                return Stream.concat(
                        literal.entrySet().stream()
                                .filter(entry -> !entry.getKey().equals(ALL))
                                .flatMap(entry -> entry.getValue().stream()),
                        beginnings.values().stream().flatMap(List::stream));
            }
            if (pattern.patternType() != PatternType.PREFIXED) {
                return Stream.of();
            }
            String from = pattern.name();
            return Stream.concat(
                    after(literal, from, true)
                            .filter(acl -> !acl.pattern().name().equals(ALL)),
                    after(beginnings, from, false));
        }

        private static Stream<AclBinding> after(
                NavigableMap<String, List<AclBinding>> names, String from, boolean inclusive) {
            return names.tailMap(from, inclusive).entrySet().stream()
                    .takeWhile(entry -> entry.getKey().startsWith(from))
                    .flatMap(entry -> entry.getValue().stream());
        }

        private static Stream<AclBinding> of(Map<String, List<AclBinding>> names, String name) {
            return names.getOrDefault(name, List.of()).stream();
        }

        private static boolean isAll(ResourcePattern pattern) {
            return pattern.patternType() == PatternType.LITERAL
                    && pattern.name().equals(ALL);
        }
    }
}
