// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.internal.acl.AclText;
import io.quorate.internal.text.Text;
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
 * The permissions of one principal, expressed as roles and individual ACLs.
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
     * Returns a builder for a principal of type {@code User}.
     *
     * @param name the user name, for example {@code shop} for the principal {@code User:shop}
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
     * @throws IllegalArgumentException if the principal has no type
     */
    public static Builder to(String principal) {
        return new Builder(principal);
    }

    /** {@return the principal, for example {@code User:shop}} */
    public String principal() {
        return principal;
    }

    /** {@return the client hosts that the roles apply to; {@code *} matches any host} */
    public Set<String> hosts() {
        return hosts;
    }

    /** {@return the resource names, such as topics or groups, by role} */
    public Map<AccessRole, Set<String>> roles() {
        return roles;
    }

    /** {@return the ACLs that were declared individually rather than through a role} */
    public Set<AclBinding> rawAcls() {
        return rawAcls;
    }

    /** {@return all ACLs of this grant, including those that its roles expand to} */
    public Set<AclBinding> acls() {
        return all;
    }

    /** {@return a human-readable, one-line description of the grant} */
    public String describe() {
        String parts = roles.entrySet().stream()
                .map(role -> role.getKey().word() + " " + String.join(", ", role.getValue()))
                .collect(Collectors.joining("; "));
        String raw = rawAcls.stream().map(AclText::of).collect(Collectors.joining("; "));
        return Text.printable(principal + (hosts.contains(ANYWHERE) ? "" : " from " + String.join(", ", hosts)) + ": "
                + parts + (parts.isEmpty() || raw.isEmpty() ? "" : "; ") + raw);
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
         * Restricts the roles to clients that connect from the given host. By default, the roles apply to any host.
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
         * @param role the role to grant
         * @param names the resource names. Each is a literal name, a prefix followed by {@code *}, or {@code *} alone for all resources
         * @return this builder
         * @throws IllegalArgumentException if a name is not valid for this role
         */
        public Builder role(AccessRole role, String... names) {
            return role(role, Arrays.asList(names));
        }

        /**
         * Adds a role.
         *
         * @param role the role to grant
         * @param names the resource names or prefixes
         * @return this builder
         * @throws IllegalArgumentException if a name is not valid for this role
         */
        public Builder role(AccessRole role, Collection<String> names) {
            names.forEach(name -> role.acls(principal, ANYWHERE, name));
            roles.computeIfAbsent(role, _ -> new TreeSet<>()).addAll(names);
            return this;
        }

        /**
         * Adds an individual ACL, such as a DENY or a permission that no role covers.
         *
         * @param pattern the resource pattern
         * @param entry the operation to allow or deny, for this grant's principal
         * @return this builder
         * @throws IllegalArgumentException if the ACL is for another principal, has an {@code UNKNOWN} component, or has an invalid
         *     resource name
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
