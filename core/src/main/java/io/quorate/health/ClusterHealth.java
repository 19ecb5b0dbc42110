// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.group.transaction.OpenTransaction;
import io.quorate.internal.text.Lines;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The health of a cluster at one instant: a status and the findings behind it. A finding describes a problem, or data that could not be
 * read. A result is <em>stale</em> if the observed state may be out of date.
 *
 * <pre>{@code
 * ClusterHealth health = quorate.health();
 * if (health.status() != HealthStatus.HEALTHY) {
 *     System.out.println(health.describe()); // what is wrong, and what to do
 * }
 * }</pre>
 *
 * <p>Immutable. Created by {@link HealthCheck}, or by {@link #unreachable} if no broker responded.
 */
public final class ClusterHealth {
    private static final Comparator<HealthFinding> WORST_FIRST = Comparator.comparing(HealthFinding::status)
            .thenComparing(HealthFinding::severity)
            .reversed();

    private final Optional<String> clusterId;
    private final Instant observedAt;
    private final boolean stale;
    private final List<HealthFinding> findings;
    private final HealthMemory memory;

    ClusterHealth(
            Optional<String> clusterId,
            Instant observedAt,
            boolean stale,
            Collection<HealthFinding> findings,
            HealthMemory memory) {
        this.clusterId = clusterId;
        this.observedAt = observedAt;
        this.stale = stale;
        this.findings = findings.stream().sorted(WORST_FIRST).toList();
        this.memory = memory;
    }

    /**
     * Returns the health of an unreachable cluster for which there is no earlier health result.
     *
     * @param gap why the cluster is unreachable
     * @param at when that was observed
     * @return a health result that is critical and stale, and has one finding
     */
    public static ClusterHealth unreachable(Gap gap, Instant at) {
        return new ClusterHealth(
                Optional.empty(), at, true, List.of(new SightFinding.Unreachable(gap)), HealthMemory.NONE);
    }

    /**
     * Returns the health of this cluster after it has become unreachable. The result remembers how long each broker has been offline.
     *
     * @param gap why the cluster is unreachable
     * @param at when that was observed
     * @return a health result that is critical and stale, and has one finding
     */
    public ClusterHealth lost(Gap gap, Instant at) {
        return new ClusterHealth(clusterId, at, true, List.of(new SightFinding.Unreachable(gap)), memory);
    }

    /**
     * Returns a copy of this result that includes findings about transactions. The transactions are passed separately because
     * {@code ClusterObserver} does not read transactions.
     *
     * @param open the transactions that have been open for a long time
     * @param at when they were observed
     * @return the health, with a finding if any of the transactions is hanging
     */
    public ClusterHealth withTransactions(List<OpenTransaction> open, Instant at) {
        List<OpenTransaction> hanging = open.stream()
                .filter(one -> one.standing() == OpenTransaction.Standing.HANGING)
                .toList();
        if (hanging.isEmpty()) {
            return this;
        }
        List<HealthFinding> all = new ArrayList<>(findings);
        all.add(new TransactionFinding.Hanging(hanging, at));
        return new ClusterHealth(clusterId, observedAt, stale, all, memory);
    }

    /**
     * Returns a copy of this result with findings about the brokers' TLS certificates, which replace any earlier ones. Monitors and
     * {@code Quorate.connect(...).health()} already do this.
     *
     * @param certificates the certificate that each broker presents on the client's listener, by node id
     * @param at when they were read
     * @return the health, with {@link ExpiringCertificates} if any of them expires soon
     */
    public ClusterHealth withCertificates(Observed<Map<Integer, X509Certificate>> certificates, Instant at) {
        List<HealthFinding> all = new ArrayList<>(findings);
        all.removeIf(finding -> finding instanceof ExpiringCertificates || finding instanceof UnreadCertificates);
        ExpiringCertificates.find(certificates.orElse(Map.of()), at).ifPresent(all::add);
        if (!certificates.isComplete()) {
            all.add(new UnreadCertificates(certificates.gaps()));
        }
        return new ClusterHealth(clusterId, observedAt, stale, all, memory);
    }

    /** {@return the cluster id, or empty if no broker has ever responded} */
    public Optional<String> clusterId() {
        return clusterId;
    }

    /** {@return the time at which Quorate began to read the cluster} */
    public Instant observedAt() {
        return observedAt;
    }

    /** {@return the overall status, which is the worst status of any finding; {@link HealthStatus#HEALTHY} if there are no findings} */
    public HealthStatus status() {
        return findings.stream().map(HealthFinding::status).reduce(HealthStatus.HEALTHY, HealthStatus::worse);
    }

    /**
     * {@return whether the observed state may be out of date} If the quorum could not be read or has no leader, or if no broker responded,
     * the result is {@code true}. If the controller quorum is lost, brokers keep reporting the last metadata that they received.
     */
    public boolean isStale() {
        return stale;
    }

    /** {@return every problem, and everything that could not be read} */
    public List<HealthFinding> findings() {
        return findings;
    }

    /**
     * {@return the findings grouped by root cause, with the most severe cause first} The consequences of a failed broker are listed under
     * that broker's finding. Each finding appears once, either as a cause or as an effect.
     */
    public List<HealthCause> causes() {
        return HealthCause.groupByCause(findings);
    }

    /**
     * Finds a finding by its kind.
     *
     * @param kind the class of the finding, for example {@code PartitionFinding.Offline.class}
     * @param <T> the kind
     * @return the finding, or empty if there is none of that kind
     */
    public <T extends HealthFinding> Optional<T> finding(Class<T> kind) {
        return findings.stream().filter(kind::isInstance).map(kind::cast).findFirst();
    }

    /** {@return the {@link HealthFinding#id() ids} of all findings, the most severe first} */
    public List<String> findingIds() {
        return findings.stream().map(HealthFinding::id).toList();
    }

    /**
     * {@return a human-readable report, with a line for the status and a few lines for each finding} The report stays short regardless of
     * the size of the cluster.
     */
    public String describe() {
        boolean reached = findings.stream().noneMatch(SightFinding.Unreachable.class::isInstance);
        String head = status() + ": cluster " + clusterId.orElse("(unknown id)") + " at " + observedAt
                + (stale && reached ? " (stale: without a quorum, brokers may report what is no longer true)" : "");
        return findings.isEmpty()
                ? head + "\nAll checks ran and found no problems."
                : head + "\n" + causes().stream().map(HealthCause::describe).collect(Lines.joiningBlocks());
    }

    /**
     * {@return the health as a JSON object with {@code clusterId}, {@code observedAt}, {@code status}, {@code stale},
     * {@code findings} and {@code causes}} See {@code docs/json.md}.
     */
    public String toJson() {
        return HealthJson.of(this);
    }

    @Override
    public String toString() {
        return status() + " " + findingIds();
    }

    HealthMemory memory() {
        return memory;
    }
}
