// SPDX-License-Identifier: Apache-2.0
package io.quorate.cluster;

import io.quorate.internal.text.Text;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A marker by which a tool announces to other tools that it is working on a cluster. A claim covers the whole cluster, some nodes, or a
 * role. A role is a name that only one tool can claim at a time; it is unrelated to Kafka's {@code process.roles}. The tool that acquired a
 * claim is its holder. A claim ends when its holder releases it or stops renewing it. Immutable. {@code Quorate.claims()} acquires and
 * reads claims. The factory methods here are for tests.
 */
public final class Claim {
    /** The topic that stores claims. Claims are enabled on a cluster if this topic exists. */
    public static final String TOPIC = "__quorate_claims";

    private final String id;
    private final Set<Integer> nodes;
    private final Optional<String> role;
    private final String holder;
    private final String purpose;
    private final Instant expires;

    private Claim(
            String id, Set<Integer> nodes, Optional<String> role, String holder, String purpose, Instant expires) {
        this.id = id;
        this.nodes = Collections.unmodifiableSet(new TreeSet<>(nodes));
        this.role = role;
        this.holder = Objects.requireNonNull(holder, "holder");
        this.purpose = Objects.requireNonNull(purpose, "purpose");
        this.expires = Objects.requireNonNull(expires, "expires");
    }

    /**
     * {@return a claim on nodes}
     * @param nodes the node ids; an empty set claims the whole cluster
     * @param holder the holder of the claim
     * @param purpose the purpose of the claim
     * @param expires when it ends unless it is renewed
     */
    public static Claim on(Set<Integer> nodes, String holder, String purpose, Instant expires) {
        return new Claim("", nodes, Optional.empty(), holder, purpose, expires);
    }

    /**
     * {@return a copy of this claim that covers a role instead of nodes}
     * @param name the name of the role
     */
    public Claim forRole(String name) {
        return new Claim(id, Set.of(), Optional.of(name), holder, purpose, expires);
    }

    /**
     * {@return a copy of this claim with the given id}
     * @param value the id
     */
    public Claim withId(String value) {
        return new Claim(value, nodes, role, holder, purpose, expires);
    }

    /** {@return the id of the claim, which an operator can pass to {@code Claims.breakClaim} to end the claim} */
    public String id() {
        return id;
    }

    /** {@return the ids of the claimed nodes; empty if the claim is on the whole cluster or on a role} */
    public Set<Integer> nodes() {
        return nodes;
    }

    /** {@return the name of the claimed role, if any; a claim on a role covers no node} */
    public Optional<String> role() {
        return role;
    }

    /** {@return the holder of the claim} */
    public String holder() {
        return holder;
    }

    /** {@return the purpose of the claim} */
    public String purpose() {
        return purpose;
    }

    /** {@return when the claim ends, unless its holder renews it} */
    public Instant expires() {
        return expires;
    }

    /**
     * {@return whether this claim names the node, or is on the whole cluster}
     * @param nodeId the node
     */
    public boolean covers(int nodeId) {
        return role.isEmpty() && (nodes.isEmpty() || nodes.contains(nodeId));
    }

    /**
     * {@return whether both claims are for the same role, or cover a common node}
     * @param other another claim
     */
    public boolean overlaps(Claim other) {
        return role.equals(other.role) && (nodes.isEmpty() || nodes.stream().anyMatch(other::covers));
    }

    /** {@return a description of the claimed resource, for example {@code node 3} or {@code the cluster}} */
    public String subject() {
        return role.map(name -> "role " + name).orElse(nodes.isEmpty() ? "the cluster" : Text.named("node", nodes));
    }

    /** {@return one line with the subject, the holder, the purpose, the expiry and the id} */
    public String describe() {
        return Text.printable(holder + " holds " + subject() + " for \"" + purpose + "\" until "
                + expires.truncatedTo(ChronoUnit.SECONDS) + " unless renewed (claim " + id + ")");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Claim claim && values().equals(claim.values());
    }

    @Override
    public int hashCode() {
        return values().hashCode();
    }

    private List<Object> values() {
        return List.of(id, nodes, role, holder, purpose, expires);
    }

    @Override
    public String toString() {
        return describe();
    }
}
