// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.backup.QuotaBackup;
import io.quorate.cluster.ClusterFeatures;
import io.quorate.cluster.Observed;
import io.quorate.topic.Ownership;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The declared ACLs, quotas and users of a cluster.
 *
 * <pre>{@code
 * AccessPolicy policy = AccessPolicy.builder()
 *         .grant(AccessGrant.toUser("shop").role(AccessRole.WRITE_TOPICS, "orders").build())
 *         .user("shop")
 *         .owned(Ownership.of("shop.*"))
 *         .build();
 * }</pre>
 *
 * <p>Immutable and thread-safe.
 */
public final class AccessPolicy {

    private final List<AccessGrant> grants;
    private final List<QuotaBackup> quotas;
    private final Map<String, Set<String>> users;
    private final Ownership owned;

    private AccessPolicy(Builder builder) {
        this.grants = List.copyOf(builder.grants);
        this.quotas = List.copyOf(builder.quotas);
        this.users = Collections.unmodifiableMap(new TreeMap<>(builder.users));
        this.owned = builder.owned;
    }

    /** {@return an empty builder} */
    public static Builder builder() {
        return new Builder();
    }

    /** {@return the declared ACLs, by principal} */
    public List<AccessGrant> grants() {
        return grants;
    }

    /** {@return the quotas of users, client ids and IP addresses} */
    public List<QuotaBackup> quotas() {
        return quotas;
    }

    /** {@return the SCRAM users with their required mechanisms; an empty set accepts any mechanism} */
    public Map<String, Set<String>> users() {
        return users;
    }

    /** {@return the names of the resources, users and clients that this policy manages exclusively; no other policy may use them} */
    public Ownership owned() {
        return owned;
    }

    /** {@return whether the policy declares no ACLs, quotas or users, and manages no names exclusively} */
    public boolean isEmpty() {
        return grants.isEmpty()
                && quotas.isEmpty()
                && users.isEmpty()
                && owned.names().isEmpty();
    }

    /**
     * Compares the policy with an observed state. Makes no calls to the cluster. This overload does not know whether the cluster supports
     * CIDR ranges as hosts, so it reports ACLs with such a host as unsupported. To allow them, use
     * {@link #validate(AccessState, Observed)}.
     *
     * @param state the observed ACLs, quotas and users
     * @return all differences, including anything that could not be read
     */
    public AccessReport validate(AccessState state) {
        return AccessComparison.compare(this, state, HostRanges.NOT_KNOWN_TO_WORK);
    }

    /**
     * Like {@link #validate(AccessState)}, but also takes the cluster's features into account. The host of an ACL may be a CIDR range if
     * {@code metadata.version} is 4.4-IV1 or later.
     *
     * @param state the observed ACLs, quotas and users
     * @param features the finalized features of the same cluster
     * @return all differences, including anything that could not be read
     */
    public AccessReport validate(AccessState state, Observed<ClusterFeatures> features) {
        return AccessComparison.compare(this, state, HostRanges.of(features));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AccessPolicy that && values().equals(that.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<?> values() {
        return List.of(grants, quotas, users, owned);
    }

    /** Builds an {@link AccessPolicy}. Not thread-safe. */
    public static final class Builder {
        private final List<AccessGrant> grants = new ArrayList<>();
        private final List<QuotaBackup> quotas = new ArrayList<>();
        private final Set<String> limited = new HashSet<>();
        private final Map<String, Set<String>> users = new TreeMap<>();
        private Ownership owned = Ownership.none();

        private Builder() {}

        /**
         * Adds ACLs for a principal. Several grants for one principal are combined.
         *
         * @param grant the principal and its permissions
         * @return this builder
         */
        public Builder grant(AccessGrant grant) {
            grants.add(grant);
            return this;
        }

        /**
         * Adds the quota of a user, client id or IP address.
         *
         * @param quota the entity and its values
         * @return this builder
         * @throws IllegalArgumentException if the entity already has a quota, or a value is negative
         */
        public Builder quota(QuotaBackup quota) {
            quota.limits().forEach((key, limit) -> {
                if (limit.isNaN() || limit < 0) {
                    throw new IllegalArgumentException(
                            quota.subject() + ": " + key + " must be 0 or more, not " + limit);
                }
            });
            if (!limited.add(quota.subject())) {
                throw new IllegalArgumentException("the " + quota.subject() + " is declared twice; keep one");
            }
            quotas.add(quota);
            return this;
        }

        /**
         * Declares a SCRAM user. Passwords are not part of a policy.
         *
         * @param name the user name
         * @param mechanisms {@code SCRAM-SHA-256}, {@code SCRAM-SHA-512} or both; if none is given, any mechanism is accepted
         * @return this builder
         * @throws IllegalArgumentException for any other mechanism
         */
        public Builder user(String name, String... mechanisms) {
            for (String mechanism : mechanisms) {
                if (!mechanism.matches("SCRAM-SHA-(256|512)")) {
                    throw new IllegalArgumentException("user " + name
                            + ": the mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512, not '" + mechanism + "'");
                }
            }
            Set<String> all = new java.util.TreeSet<>(users.getOrDefault(name, Set.of()));
            all.addAll(List.of(mechanisms));
            users.put(name, Collections.unmodifiableSet(all));
            return this;
        }

        /**
         * Sets the names of the resources, users and clients that this policy manages exclusively. By default, there are no such names.
         * When {@code AccessReconciler} applies the policy, it removes an ACL or quota that the policy does not declare only if the ACL's
         * resource or the quota's entity matches these names, and you pass an {@link AccessConsent} for the removal.
         *
         * @param names the names
         * @return this builder
         */
        public Builder owned(Ownership names) {
            this.owned = names;
            return this;
        }

        /** {@return the policy} */
        public AccessPolicy build() {
            return new AccessPolicy(this);
        }
    }
}
