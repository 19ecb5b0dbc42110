// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Internal, public only for other packages of Quorate: how ACLs and the names in them are written. A name that ends with {@code
 * *} stands for all names that begin so, and {@code *} for all names.
 */
public final class AclText {
    private static final String ALL = ResourcePattern.WILDCARD_RESOURCE;

    private AclText() {}

    /**
     * Returns an ACL for people.
     *
     * @param acl the ACL
     * @return for example {@code allow User:shop from * READ on literal topic orders}
     */
    public static String of(AclBinding acl) {
        return String.join(
                " ",
                acl.entry().permissionType().name().toLowerCase(Locale.ROOT),
                acl.entry().principal(),
                "from",
                acl.entry().host(),
                acl.entry().operation().name(),
                "on",
                acl.pattern().patternType().name().toLowerCase(Locale.ROOT),
                acl.pattern().resourceType().name().toLowerCase(Locale.ROOT),
                acl.pattern().name());
    }

    /**
     * Reads a name as people write it.
     *
     * @param type what is named
     * @param name a name, the beginning of names followed by {@code *}, or {@code *}
     * @return the pattern for Kafka
     * @throws IllegalArgumentException if it is empty
     */
    public static ResourcePattern pattern(ResourceType type, String name) {
        if (name.isBlank()) {
            throw new IllegalArgumentException("a " + word(type) + " name must not be empty; use * for all names");
        }
        boolean isBeginning = name.endsWith(ALL) && !name.equals(ALL);
        return isBeginning
                ? new ResourcePattern(type, name.substring(0, name.length() - 1), PatternType.PREFIXED)
                : new ResourcePattern(type, name, PatternType.LITERAL);
    }

    /**
     * Writes what {@link #pattern} reads.
     *
     * @param pattern a pattern of Kafka
     * @return the name; empty if it would be read as something else
     */
    public static Optional<String> name(ResourcePattern pattern) {
        String name = pattern.patternType() == PatternType.PREFIXED ? pattern.name() + ALL : pattern.name();
        return !name.isBlank() && pattern(pattern.resourceType(), name).equals(pattern)
                ? Optional.of(name)
                : Optional.empty();
    }

    /** For example {@code prefixed topic shop.}. */
    static String describe(ResourcePattern pattern) {
        return pattern.patternType().name().toLowerCase(Locale.ROOT) + " " + word(pattern.resourceType()) + " "
                + pattern.name();
    }

    static String word(ResourceType type) {
        return type.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
