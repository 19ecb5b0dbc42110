// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.Gap;
import io.quorate.group.transaction.OpenTransaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The verdict on a cluster at one instant, with all its reasons.
 *
 * <pre>{@code
 * ClusterHealth health = quorate.health();
 * if (health.status() != HealthStatus.HEALTHY) {
 *     System.out.println(health.describe()); // what is wrong, and what to do
 * }
 * }</pre>
 *
 * <p>Immutable. Made by {@link HealthCheck}, or by {@link #unreachable} where nobody answered.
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
     * Returns the verdict on a cluster of which nobody answers, and of which nothing was known before.
     *
     * @param gap why nobody could be asked
     * @param at when that was seen
     * @return critical and stale, with one finding
     */
    public static ClusterHealth unreachable(Gap gap, Instant at) {
        return new ClusterHealth(
                Optional.empty(), at, true, List.of(new SightFinding.Unreachable(gap)), HealthMemory.NONE);
    }

    /**
     * Returns the verdict on the same cluster when nobody answers any more. It remembers since when brokers were gone.
     *
     * @param gap why nobody could be asked
     * @param at when that was seen
     * @return critical and stale, with one finding
     */
    public ClusterHealth lost(Gap gap, Instant at) {
        return new ClusterHealth(clusterId, at, true, List.of(new SightFinding.Unreachable(gap)), memory);
    }

    /**
     * Returns the verdict with what was seen of transactions, which {@code ClusterObserver} does not look at.
     *
     * @param open the transactions that have been open for long
     * @param at when they were seen
     * @return the verdict, with a finding if some of them hang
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
     * Returns which cluster it is.
     *
     * @return its id, or empty if nobody ever answered
     */
    public Optional<String> clusterId() {
        return clusterId;
    }

    /**
     * Returns when the cluster was looked at.
     *
     * @return the time at which reading began
     */
    public Instant observedAt() {
        return observedAt;
    }

    /**
     * Returns the verdict.
     *
     * @return the worst status of any finding; {@link HealthStatus#HEALTHY} if there is none
     */
    public HealthStatus status() {
        return findings.stream().map(HealthFinding::status).reduce(HealthStatus.HEALTHY, HealthStatus::worse);
    }

    /**
     * Tells whether what was seen may be old: no quorum vouches for it, so brokers tell what they heard last.
     *
     * @return {@code true} if the quorum could not be read or has no leader, or if nobody answered
     */
    public boolean isStale() {
        return stale;
    }

    /** {@return everything that is wrong or could not be seen} */
    public List<HealthFinding> findings() {
        return findings;
    }

    /**
     * Returns the findings by what has to be fixed: what follows from a broker that is gone stands with it.
     *
     * @return each finding once, as a cause or as an effect; the worst first
     */
    public List<HealthCause> causes() {
        return HealthCause.of(findings);
    }

    /**
     * Finds a finding by its kind.
     *
     * @param kind for example {@code PartitionFinding.Offline.class}
     * @param <T> the kind
     * @return the finding, or empty if there is none of that kind
     */
    public <T extends HealthFinding> Optional<T> finding(Class<T> kind) {
        return findings.stream().filter(kind::isInstance).map(kind::cast).findFirst();
    }

    /**
     * Returns the names of all findings.
     *
     * @return {@link HealthFinding#id() ids}, the worst first
     */
    public List<String> findingIds() {
        return findings.stream().map(HealthFinding::id).toList();
    }

    /**
     * Returns the verdict as text for people. It stays short whatever the size of the cluster.
     *
     * @return a line for the verdict and a few for each finding
     */
    public String describe() {
        String head = status() + ": cluster " + clusterId.orElse("(never seen)") + " at " + observedAt
                + (stale ? " (stale: without a quorum, brokers may report what is no longer true)" : "");
        return findings.isEmpty()
                ? head + "\nNothing is wrong, and everything was seen."
                : causes().stream().map(HealthCause::describe).collect(Collectors.joining("\n", head + "\n", ""));
    }

    /**
     * Returns the verdict as a JSON object with {@code clusterId}, {@code observedAt}, {@code status}, {@code stale},
     * {@code findings} and {@code causes}. See {@code docs/json.md}.
     *
     * @return the JSON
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
