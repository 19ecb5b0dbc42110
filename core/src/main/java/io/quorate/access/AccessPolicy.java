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
    private static final AccessPolicy NONE = builder().build();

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

    /** {@return one that declares nothing} */
    public static AccessPolicy none() {
        return NONE;
    }

    /** {@return a builder without any declaration} */
    public static Builder builder() {
        return new Builder();
    }

    /** {@return who may do what} */
    public List<AccessGrant> grants() {
        return grants;
    }

    /** {@return the limits of users, client ids and addresses} */
    public List<QuotaBackup> quotas() {
        return quotas;
    }

    /** {@return the users who log in with SCRAM, with the mechanisms that each needs; none means that any will do} */
    public Map<String, Set<String>> users() {
        return users;
    }

    /** {@return the names about which nobody else declares anything} */
    public Ownership owned() {
        return owned;
    }

    /** {@return whether it says nothing about the access to any cluster} */
    public boolean isEmpty() {
        return grants.isEmpty()
                && quotas.isEmpty()
                && users.isEmpty()
                && owned.names().isEmpty();
    }

    /**
     * Compares what is declared with what was seen. Decides only: nothing is asked of the cluster, nothing is changed. An ACL
     * whose host is a CIDR range counts as unsupported; see {@link #validate(AccessState, Observed)}.
     *
     * @param state what was seen
     * @return every drift at once; what could not be read is one, too
     */
    public AccessReport validate(AccessState state) {
        return AccessComparison.compare(this, state, HostRanges.NOT_KNOWN_TO_WORK);
    }

    /**
     * Like {@link #validate(AccessState)}, for a cluster whose features were read: from {@code metadata.version} 4.4-IV1 on, the host of
     * an ACL may be a CIDR range.
     *
     * @param state what was seen
     * @param features the finalized features of the same cluster
     * @return every drift at once; what could not be read is one, too
     */
    public AccessReport validate(AccessState state, Observed<ClusterFeatures> features) {
        return AccessComparison.compare(this, state, HostRanges.of(features));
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
         * Adds what a principal may do; what several grants give it, adds up.
         *
         * @param grant the grant
         * @return this builder
         */
        public Builder grant(AccessGrant grant) {
            grants.add(grant);
            return this;
        }

        /**
         * Adds the limits of a user, client id or address.
         *
         * @param quota its limits
         * @return this builder
         * @throws IllegalArgumentException if it has some already, or a limit is below zero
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
         * Adds a user who logs in with SCRAM. Its password is nobody's business here.
         *
         * @param name its name
         * @param mechanisms {@code SCRAM-SHA-256}, {@code SCRAM-SHA-512} or both; none means that any will do
         * @return this builder
         * @throws IllegalArgumentException if a mechanism is none of these
         */
        public Builder user(String name, String... mechanisms) {
            for (String mechanism : mechanisms) {
                if (!mechanism.matches("SCRAM-SHA-(256|512)")) {
                    throw new IllegalArgumentException("user " + name
                            + ": a mechanism is SCRAM-SHA-256 or SCRAM-SHA-512, not '" + mechanism + "'");
                }
            }
            Set<String> all = new java.util.TreeSet<>(users.getOrDefault(name, Set.of()));
            all.addAll(List.of(mechanisms));
            users.put(name, Collections.unmodifiableSet(all));
            return this;
        }

        /**
         * Sets what is owned. If not set, nothing: then nothing is ever removed.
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
