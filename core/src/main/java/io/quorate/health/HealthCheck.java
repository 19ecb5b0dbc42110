// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.Broker;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Observed;
import io.quorate.cluster.TieredPartition;
import io.quorate.group.transaction.OpenTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Evaluates the health of a cluster. It is stateless and sends no requests: the same state always gives the same result.
 *
 * <pre>{@code
 * HealthPolicy policy = HealthPolicy.builder().expectedBrokers(Set.of(1, 2, 3)).build();
 * ClusterHealth verdict = HealthCheck.with(policy).check(quorate.observe());
 * }</pre>
 *
 * <p>The check uses every section of the cluster state, such as brokers, topics and configs. A missing or partial section is reported as a
 * finding, and the cluster is then normally not reported as healthy. For the exceptions, see {@link SightFinding.NotVisible}.
 *
 * <p>Controllers that came back empty are noticed only while no broker follows them, and their log is shorter than a broker's. Their log
 * grows by two records a second, so on a young cluster they are noticed only for a short time. After the active controller's clock has
 * stepped back, a dead voter shows only once it lacks ten records, which can take long with {@code metadata.max.idle.interval.ms=0}.
 *
 * <p>A missing rack is named only with brokers and kafka-clients of 4.0 or newer, which list fenced brokers, and only while a quorum is
 * left to fence them. Without {@code READ} on its topic, a hanging transaction is reported as not observed once its records are 16
 * minutes old.
 *
 * <p>The running time and memory use of the check grow with the partition count; no object is allocated for a healthy partition.
 *
 * <p>Thread-safe.
 */
public final class HealthCheck {
    private final HealthPolicy policy;

    private HealthCheck(HealthPolicy policy) {
        this.policy = Objects.requireNonNull(policy, "policy");
    }

    /**
     * Returns a check.
     *
     * @param policy the health criteria
     * @return the check
     */
    public static HealthCheck with(HealthPolicy policy) {
        return new HealthCheck(policy);
    }

    /**
     * Evaluates a cluster without a previous result. Some problems are reported only after they have lasted for some time, for example the
     * stale registration of a fenced broker that hosts no replicas. This method cannot detect those problems.
     *
     * @param now the observed cluster state
     * @return the cluster health
     */
    public ClusterHealth check(ClusterState now) {
        return check(now, HealthMemory.NONE);
    }

    /**
     * Evaluates a cluster, taking the previous result into account.
     *
     * @param now the observed cluster state
     * @param before the previous result; ignored if it is for another cluster
     * @return the cluster health, which tracks how long conditions have persisted
     */
    public ClusterHealth check(ClusterState now, ClusterHealth before) {
        boolean same = before.clusterId().filter(now.clusterId()::equals).isPresent();
        return check(now, same ? before.memory() : HealthMemory.NONE);
    }

    private ClusterHealth check(ClusterState now, HealthMemory before) {
        Roster roster = Roster.of(now, policy.quorumTolerance());
        LogDirRules logDirs = LogDirRules.of(now, policy);
        Throttles throttles = new Throttles(now);
        BehindTally behind = new BehindTally(now, roster, logDirs, throttles);
        PartitionScan partitions = PartitionScan.of(now, roster, behind);
        HealthMemory memory = remember(now, before, roster, behind);

        List<HealthFinding> findings = new ArrayList<>();
        findings.addAll(QuorumHealthRules.check(now, policy));
        findings.addAll(new BrokerHealthRules(now, policy, roster, partitions.holders()).check(memory));
        findings.addAll(partitions.findings(policy.leaderImbalance(), new BehindTally.Since(memory, now.observedAt())));
        findings.addAll(logDirs.findings());
        throttles.leftBehind().ifPresent(findings::add);
        RetentionAtRisk.find(now, partitions.holders(), policy).ifPresent(findings::add);
        RetentionOverridden.find(now).ifPresent(findings::add);
        RetentionOnlyDynamic.find(now).ifPresent(findings::add);
        RetentionDiffers.find(now).ifPresent(findings::add);
        DefaultsIgnored.find(now).ifPresent(findings::add);
        BrokerConfigsIgnored.find(now).ifPresent(findings::add);
        InternalTopicsUncreatable.find(now, partitions.holders()).ifPresent(findings::add);
        // Unreadable topics have a finding of their own.
        if (now.topics().value().isPresent() && !now.claims().equals(Observed.present(List.of()))) {
            findings.add(new SettingFinding.Claimed(now.claims()));
        }
        findings.addAll(GapRules.check(now, partitions.gaps(), policy));
        return new ClusterHealth(Optional.of(now.clusterId()), now.observedAt(), isStale(now), findings, memory);
    }

    /**
     * Adds findings on transactions and tiered storage, which a {@link ClusterState} does not cover. If either kind of data was requested
     * but could not be read, the status is {@link HealthStatus#DEGRADED} or worse. There are two exceptions, in which the status is not
     * affected. The first is that the cluster does not support the request for the data. The second is that the principal is not authorized
     * to read the data, and the policy ignores the corresponding section ({@link HealthSection#TRANSACTIONS} or
     * {@link HealthSection#TIERED_STORAGE}).
     *
     * @param verdict a result of {@code check}
     * @param transactions the long-running transactions
     * @param tiered the partitions with remote storage
     * @return the given result, extended by the findings on transactions and tiered storage
     */
    public ClusterHealth extend(
            ClusterHealth verdict,
            Observed<List<OpenTransaction>> transactions,
            Observed<List<TieredPartition>> tiered) {
        List<HealthFinding> findings = GapRules.extend(
                verdict.findings(),
                Map.of(HealthSection.TRANSACTIONS, transactions.gaps(), HealthSection.TIERED_STORAGE, tiered.gaps()),
                policy);
        List<TieredPartition> behind = tiered.orElse(List.of()).stream()
                .filter(TieredPartition::isBehind)
                .toList();
        if (!behind.isEmpty()) {
            findings.add(new TieredStorageFinding.UploadsBehind(behind));
        }
        return new ClusterHealth(
                        verdict.clusterId(), verdict.observedAt(), verdict.isStale(), findings, verdict.memory())
                .withTransactions(transactions.orElse(List.of()), verdict.observedAt());
    }

    private boolean isStale(ClusterState now) {
        return GapRules.isQuorumUnreadable(now, policy)
                || now.quorum()
                        .value()
                        .filter(quorum -> quorum.leadership().leaderId() < 0)
                        .isPresent();
    }

    /** Returns the memory for the next check. A part that depends on a section that could not be read keeps its previous value. */
    private static HealthMemory remember(ClusterState now, HealthMemory before, Roster roster, BehindTally behind) {
        List<Integer> fenced = now.brokers().orElse(List.of()).stream()
                .filter(Broker::fenced)
                .map(Broker::nodeId)
                .toList();
        return new HealthMemory(
                now.brokers().value().isEmpty()
                        ? before.fencedSince()
                        : HealthMemory.carryOverStartTimes(before.fencedSince(), fenced, now.observedAt()),
                now.topics().value().isEmpty()
                        ? before.behindSince()
                        : HealthMemory.carryOverStartTimes(before.behindSince(), behind.nodeIds(), now.observedAt()),
                now.brokers().value().isEmpty() || now.topics().value().isEmpty()
                        ? before.phases()
                        : Optional.of(BrokerPhase.next(now, roster, behind.nodeIds(), before.phases())));
    }
}
