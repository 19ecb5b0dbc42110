// SPDX-License-Identifier: Apache-2.0
package io.quorate.access.internal;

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

/**
 * Indexes ACLs by principal and resource. A cluster may have 50,000 ACLs, so each is compared only with those whose principal and resource
 * it can share.
 */
public final class AclIndex {
    public static final String ANYBODY = "User:*";
    private static final String ALL = ResourcePattern.WILDCARD_RESOURCE;

    private final Map<String, Map<ResourceType, Names>> byPrincipal = new HashMap<>();

    public AclIndex(Collection<AclBinding> acls) {
        this(acls, acl -> acl.entry().principal());
    }

    private AclIndex(Collection<AclBinding> acls, Function<AclBinding, String> principal) {
        acls.forEach(acl -> byPrincipal
                .computeIfAbsent(principal.apply(acl), _ -> new EnumMap<>(ResourceType.class))
                .computeIfAbsent(acl.pattern().resourceType(), _ -> new Names())
                .add(acl));
    }

    /** An index that has every ACL under {@link #ANYBODY}, to ask whether a resource has ACLs at all. */
    public static AclIndex ignoringPrincipals(Collection<AclBinding> acls) {
        return new AclIndex(acls, acl -> ANYBODY);
    }

    /** The ACLs that may match a request that the given ACL also matches. */
    public Stream<AclBinding> overlapping(AclBinding acl) {
        String principal = acl.entry().principal();
        Stream<String> affected = principal.equals(ANYBODY) ? byPrincipal.keySet().stream() : Stream.of(principal);
        return affected.flatMap(name -> touching(name, acl.pattern())).filter(other -> AclRules.overlap(acl, other));
    }

    /** The ACLs of the principal or of {@code User:*} that apply to every resource that the pattern matches. */
    public Stream<AclBinding> covering(String principal, ResourcePattern pattern) {
        return names(principal, pattern.resourceType()).flatMap(names -> names.covering(pattern));
    }

    /** The ACLs of the principal or of {@code User:*} that apply to at least one resource that the pattern matches. */
    public Stream<AclBinding> touching(String principal, ResourcePattern pattern) {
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
        private final NavigableMap<String, List<AclBinding>> prefixed = new TreeMap<>();
        /** The lengths of the indexed prefixes. A lookup tries only the name's prefixes of these lengths. */
        private final Set<Integer> prefixLengths = new TreeSet<>();

        void add(AclBinding acl) {
            String name = acl.pattern().name();
            boolean isPrefixed = acl.pattern().patternType() == PatternType.PREFIXED;
            (isPrefixed ? prefixed : literal)
                    .computeIfAbsent(name, _ -> new ArrayList<>(1))
                    .add(acl);
            if (isPrefixed) {
                prefixLengths.add(name.length());
            }
        }

        Stream<AclBinding> covering(ResourcePattern pattern) {
            String name = pattern.name();
            Stream<AclBinding> all = of(literal, ALL);
            if (isAll(pattern)) {
                return all;
            }
            Stream<AclBinding> byPrefix = prefixLengths.stream()
                    .filter(length -> length <= name.length())
                    .flatMap(length -> of(prefixed, name.substring(0, length)));
            Stream<AclBinding> same = pattern.patternType() == PatternType.PREFIXED ? Stream.of() : of(literal, name);
            return Stream.of(all, byPrefix, same).flatMap(some -> some);
        }

        /** The ACLs whose patterns are narrower than the given one, and lie within it. */
        Stream<AclBinding> within(ResourcePattern pattern) {
            if (isAll(pattern)) {
                return Stream.concat(
                        literal.entrySet().stream()
                                .filter(entry -> !entry.getKey().equals(ALL))
                                .flatMap(entry -> entry.getValue().stream()),
                        prefixed.values().stream().flatMap(List::stream));
            }
            if (pattern.patternType() != PatternType.PREFIXED) {
                return Stream.of();
            }
            // A literal name equal to the prefix is narrower than the prefix, but an equal prefix is not.
            String from = pattern.name();
            return Stream.concat(
                    startingWith(literal, from, true)
                            .filter(acl -> !acl.pattern().name().equals(ALL)),
                    startingWith(prefixed, from, false));
        }

        private static Stream<AclBinding> startingWith(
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
