// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.acl;

import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Formats ACLs, and formats and parses resource names. A name that ends with {@code *} is a prefix, and {@code *} alone matches all names.
 */
public final class AclText {
    private static final String ALL = ResourcePattern.WILDCARD_RESOURCE;

    private AclText() {}

    /**
     * Formats an ACL as human-readable text.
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
     * Parses a resource name into a resource pattern.
     *
     * @param type the resource type
     * @param name a literal name, a prefix followed by {@code *}, or {@code *}
     * @return the resource pattern
     * @throws IllegalArgumentException if the name is empty
     */
    public static ResourcePattern pattern(ResourceType type, String name) {
        if (name.isBlank()) {
            throw new IllegalArgumentException("a " + word(type) + " name must not be empty; use * for all names");
        }
        boolean isPrefix = name.endsWith(ALL) && !name.equals(ALL);
        return isPrefix
                ? new ResourcePattern(type, name.substring(0, name.length() - 1), PatternType.PREFIXED)
                : new ResourcePattern(type, name, PatternType.LITERAL);
    }

    /**
     * Formats a resource pattern in the syntax that {@link #pattern} parses.
     *
     * @param pattern the resource pattern
     * @return the name; empty if it would not parse back to the same pattern
     */
    public static Optional<String> name(ResourcePattern pattern) {
        String name = pattern.patternType() == PatternType.PREFIXED ? pattern.name() + ALL : pattern.name();
        return !name.isBlank() && pattern(pattern.resourceType(), name).equals(pattern)
                ? Optional.of(name)
                : Optional.empty();
    }

    /** For example {@code prefixed topic shop.}. */
    public static String describe(ResourcePattern pattern) {
        return pattern.patternType().name().toLowerCase(Locale.ROOT) + " " + word(pattern.resourceType()) + " "
                + pattern.name();
    }

    public static String word(ResourceType type) {
        return type.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
