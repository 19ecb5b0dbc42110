// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * What one principal may do.
 *
 * <pre>{@code
 * AccessGrant shop = AccessGrant.toUser("shop")
 *         .role(AccessRole.READ_TOPICS, "orders", "payments.*")
 *         .role(AccessRole.GROUPS, "shop")
 *         .build();
 * }</pre>
 *
 * <p>Immutable and thread-safe.
 */
public final class AccessGrant {
    private static final String ANYWHERE = "*";

    private final String principal;
    private final Set<String> hosts;
    private final Map<AccessRole, Set<String>> roles;
    private final Set<AclBinding> rawAcls;
    private final Set<AclBinding> all;

    private AccessGrant(Builder builder) {
        this.principal = builder.principal;
        this.hosts =
                builder.hosts.isEmpty() ? Set.of(ANYWHERE) : Collections.unmodifiableSet(new TreeSet<>(builder.hosts));
        Map<AccessRole, Set<String>> copy = new EnumMap<>(AccessRole.class);
        builder.roles.forEach((role, names) -> copy.put(role, Collections.unmodifiableSet(new TreeSet<>(names))));
        this.roles = Collections.unmodifiableMap(copy);
        this.rawAcls = Collections.unmodifiableSet(new LinkedHashSet<>(builder.acls));
        Set<AclBinding> expanded = new LinkedHashSet<>();
        roles.forEach((role, names) ->
                names.forEach(name -> hosts.forEach(host -> expanded.addAll(role.acls(principal, host, name)))));
        expanded.addAll(rawAcls);
        this.all = Collections.unmodifiableSet(expanded);
    }

    /**
     * Returns a builder for somebody who logs in with a name.
     *
     * @param name for example {@code shop}, which is {@code User:shop} in ACLs
     * @return the builder
     */
    public static Builder toUser(String name) {
        return to("User:" + name);
    }

    /**
     * Returns a builder.
     *
     * @param principal a type and a name, for example {@code User:CN=shop,O=Shops}
     * @return the builder
     * @throws IllegalArgumentException if it has no type
     */
    public static Builder to(String principal) {
        return new Builder(principal);
    }

    /** {@return who} */
    public String principal() {
        return principal;
    }

    /** {@return from where; {@code *} is anywhere} */
    public Set<String> hosts() {
        return hosts;
    }

    /** {@return by role, the names of topics, groups or whatever it is about} */
    public Map<AccessRole, Set<String>> roles() {
        return roles;
    }

    /** {@return the ACLs that were declared one by one} */
    public Set<AclBinding> rawAcls() {
        return rawAcls;
    }

    /** {@return every ACL that this needs} */
    public Set<AclBinding> acls() {
        return all;
    }

    /** {@return the grant for people, in one line} */
    public String describe() {
        String parts = roles.entrySet().stream()
                .map(role -> role.getKey().word() + " " + String.join(", ", role.getValue()))
                .collect(Collectors.joining("; "));
        String raw = rawAcls.stream().map(AclText::of).collect(Collectors.joining("; "));
        return principal + (hosts.contains(ANYWHERE) ? "" : " from " + String.join(", ", hosts)) + ": " + parts
                + (parts.isEmpty() || raw.isEmpty() ? "" : "; ") + raw;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AccessGrant grant
                && principal.equals(grant.principal)
                && hosts.equals(grant.hosts)
                && roles.equals(grant.roles)
                && rawAcls.equals(grant.rawAcls);
    }

    @Override
    public int hashCode() {
        return List.of(principal, hosts, roles, rawAcls).hashCode();
    }

    @Override
    public String toString() {
        return describe();
    }

    /** Builds an {@link AccessGrant}. Not thread-safe. */
    public static final class Builder {
        private final String principal;
        private final Set<String> hosts = new TreeSet<>();
        private final Map<AccessRole, Set<String>> roles = new EnumMap<>(AccessRole.class);
        private final Set<AclBinding> acls = new LinkedHashSet<>();

        private Builder(String principal) {
            if (!principal.matches("[^:]+:.+")) {
                throw new IllegalArgumentException(
                        "expected a principal with a type and a name, such as User:shop, found '" + principal + "'");
            }
            this.principal = principal;
        }

        /**
         * Restricts the roles to clients from a host. If not set, they count from anywhere.
         *
         * @param address an IP address
         * @return this builder
         */
        public Builder host(String address) {
            hosts.add(address);
            return this;
        }

        /**
         * Adds a role.
         *
         * @param role what the principal does
         * @param names with what; each a name, a beginning of names followed by {@code *}, or {@code *} for all
         * @return this builder
         * @throws IllegalArgumentException if a name is none for this role
         */
        public Builder role(AccessRole role, String... names) {
            return role(role, Arrays.asList(names));
        }

        /**
         * Adds a role.
         *
         * @param role what the principal does
         * @param names with what
         * @return this builder
         * @throws IllegalArgumentException if a name is none for this role
         */
        public Builder role(AccessRole role, Collection<String> names) {
            names.forEach(name -> role.acls(principal, ANYWHERE, name));
            roles.computeIfAbsent(role, any -> new TreeSet<>()).addAll(names);
            return this;
        }

        /**
         * Adds an ACL for which there is no role, or a denial.
         *
         * @param pattern of what
         * @param entry for the same principal, an operation that is allowed or denied
         * @return this builder
         * @throws IllegalArgumentException if it is for another principal, or matches ACLs in place of being one
         */
        public Builder acl(ResourcePattern pattern, AccessControlEntry entry) {
            AclBinding acl = new AclBinding(pattern, entry);
            if (acl.isUnknown() || !entry.principal().equals(principal)) {
                throw new IllegalArgumentException("'" + AclText.of(acl) + "' is not a valid ACL for " + principal
                        + ": it must name this principal and have no UNKNOWN part");
            }
            if (pattern.name().isEmpty()) {
                throw new IllegalArgumentException(
                        "'" + AclText.of(acl) + "' has an empty resource name, which brokers reject; write * for all");
            }
            if (pattern.resourceType() == ResourceType.CLUSTER
                    && !pattern.name().equals(Resource.CLUSTER_NAME)) {
                throw new IllegalArgumentException("'" + AclText.of(acl) + "': brokers accept only the name "
                        + Resource.CLUSTER_NAME + " for the cluster");
            }
            acls.add(acl);
            return this;
        }

        /** {@return the grant} */
        public AccessGrant build() {
            return new AccessGrant(this);
        }
    }
}
