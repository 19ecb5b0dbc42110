// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.MetadataQuorum;
import io.quorate.cluster.QuorumReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/** The part of {@link HealthCheck} that checks the metadata quorum and the finalized features. */
final class QuorumHealthRules {
    private static final String METADATA_VERSION = "metadata.version";
    private static final int MAX_VOTERS_WITHOUT_SPARE = 2;

    private QuorumHealthRules() {}

    static List<HealthFinding> check(ClusterState state, HealthPolicy policy) {
        List<HealthFinding> findings = new ArrayList<>();
        state.quorum().value().ifPresent(quorum -> {
            addQuorumFindings(quorum, policy, findings);
            state.features()
                    .value()
                    .filter(features -> !features.isQuorumDynamic())
                    .ifPresent(features -> findings.add(new SettingFinding.StaticQuorum()));
        });
        state.features().value().ifPresent(features -> {
            OptionalInt finalized = features.level(METADATA_VERSION);
            var supported = features.supported().get(METADATA_VERSION);
            if (finalized.isPresent() && supported != null && finalized.getAsInt() < supported.max()) {
                findings.add(new SettingFinding.UpgradeUnfinished(finalized.getAsInt(), supported.max()));
            }
        });
        return findings;
    }

    private static void addQuorumFindings(MetadataQuorum quorum, HealthPolicy policy, List<HealthFinding> findings) {
        if (quorum.leadership().leaderId() < 0) {
            findings.add(new QuorumFinding.WithoutLeader(quorum.leadership().epoch(), ids(quorum.voters())));
            return;
        }
        Map<Boolean, List<QuorumReplica>> byProgress = quorum.voters().stream()
                .collect(Collectors.partitioningBy(voter -> keepsUp(quorum, voter, policy.quorumTolerance())));
        List<QuorumReplica> behind = byProgress.getOrDefault(false, List.of());
        List<List<Integer>> addresses = quorum.groupByAddress(ids(byProgress.getOrDefault(true, List.of())));
        List<List<Integer>> shared =
                addresses.stream().filter(group -> group.size() > 1).toList();
        if (!shared.isEmpty()) {
            findings.add(new QuorumFinding.SharedAddress(shared, addresses.size() - quorum.majority()));
        }
        List<Integer> inUseTwice =
                ids(quorum.voters()).stream().filter(quorum::isIdInUseTwice).toList();
        if (!inUseTwice.isEmpty()) {
            findings.add(new QuorumFinding.SharedId(inUseTwice));
        }
        if (!behind.isEmpty()) {
            findings.add(new QuorumFinding.Degraded(
                    ids(behind), quorum.voters().size(), policy.toleratedVoters(), quorum.replacedVoters()));
        } else if (quorum.voters().size() <= MAX_VOTERS_WITHOUT_SPARE) {
            findings.add(new QuorumFinding.WithoutSpare(quorum.voters().size()));
        }
    }

    /** A voter whose id another node uses is judged by its own progress, whichever of the two has fetched last. */
    private static boolean keepsUp(MetadataQuorum quorum, QuorumReplica voter, Duration tolerance) {
        return quorum.isCaughtUp(voter, tolerance)
                || (quorum.isIdInUseTwice(voter.nodeId())
                        && quorum.behindLeader(voter)
                                .filter(behind -> behind.compareTo(tolerance) <= 0)
                                .isPresent());
    }

    private static List<Integer> ids(List<QuorumReplica> voters) {
        return voters.stream().map(QuorumReplica::nodeId).sorted().toList();
    }
}
