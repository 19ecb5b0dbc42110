// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.gap.FailedLogins;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.gap.ZooKeeperMode;
import io.quorate.problem.Subject;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The part of {@link HealthCheck} that turns gaps into findings. Each gap goes into one of three findings:
 *
 * <ul>
 *   <li>{@link SightFinding.NotVisible} if it is expected: the cluster does not support the read, the policy excuses it, or it cannot
 *       change the result at present. It lowers the status only if it concerns a decisive section that the policy requires.
 *   <li>{@link QuorumFinding.Unreadable} for any other gap of the quorum.
 *   <li>{@link SightFinding.NotObserved} for the rest, which always lowers the status.
 * </ul>
 */
final class GapRules {
    /** Without one of these sections, it is unknown whether the cluster works. The check can do without the others. */
    private static final Set<HealthSection> DECISIVE =
            EnumSet.of(HealthSection.QUORUM, HealthSection.TOPICS, HealthSection.TOPIC_CONFIGS);

    /** The kinds of gap that follow from the release, the ACLs or the request, rather than from a failure. */
    private static final Set<Gap.Category> BY_CHOICE =
            EnumSet.of(Gap.Category.UNSUPPORTED, Gap.Category.DENIED, Gap.Category.NOT_ASKED);

    private final HealthPolicy policy;
    private final List<Gap> notObserved = new ArrayList<>();
    private final List<Gap> notVisible = new ArrayList<>();
    private final List<HealthFinding> findings = new ArrayList<>();
    private HealthStatus status = HealthStatus.DEGRADED;
    private HealthSeverity severity = HealthSeverity.INFO;

    private GapRules(HealthPolicy policy) {
        this.policy = policy;
    }

    /** Returns the findings about the gaps of the state, and about {@code scanGaps}, which the scan of the partitions found. */
    static List<HealthFinding> check(ClusterState state, List<Gap> scanGaps, HealthPolicy policy) {
        GapRules rules = new GapRules(policy);
        if (state.topics().value().isPresent()) {
            rules.addVisibility(state.topicVisibility());
        }
        Set<Gap> noted = rules.addHarmlessGaps(state);
        for (HealthSection section : HealthSection.values()) {
            section.in(state).stream()
                    .flatMap(part -> part.gaps().stream())
                    .filter(gap -> !noted.contains(gap))
                    .forEach(gap -> rules.add(section, gap));
        }
        scanGaps.forEach(gap -> rules.add(HealthSection.TOPIC_CONFIGS, gap));
        return rules.findings();
    }

    /**
     * Adds the gaps of parts that are read separately. Without them it is still known whether the cluster works, so they make it degraded,
     * not unknown.
     */
    static List<HealthFinding> extend(
            List<HealthFinding> found, Map<HealthSection, List<Gap>> more, HealthPolicy policy) {
        GapRules rules = new GapRules(policy);
        found.forEach(rules::takeOverFinding);
        Set<Gap> reported = new HashSet<>(rules.notObserved);
        reported.addAll(rules.notVisible);
        new TreeMap<>(more).forEach((section, gaps) -> {
            for (Gap gap : gaps) {
                // Skip what was not requested, what was not found any more, and gaps that are already reported.
                if (gap.category() != Gap.Category.NOT_ASKED
                        && gap.category() != Gap.Category.VANISHED
                        && reported.add(gap)) {
                    (isExpectedGap(section, gap, policy) ? rules.notVisible : rules.notObserved).add(gap);
                }
            }
        });
        return rules.findings();
    }

    /**
     * Records the gaps that cannot change the result at present as not visible, and returns them. They are the quorum of a cluster that
     * uses ZooKeeper, and the denied configs of topics whose replicas are all in sync.
     */
    private Set<Gap> addHarmlessGaps(ClusterState state) {
        Set<Gap> noted = new HashSet<>();
        if (ZooKeeperMode.isKnownZooKeeperCluster(state)) {
            noted.addAll(state.quorum().gaps());
            notVisible.add(ZooKeeperMode.ZOOKEEPER_NOT_CHECKED);
        }
        List<Gap> denied = state.topicConfigs().gaps().stream()
                .filter(gap -> gap.category() == Gap.Category.DENIED && !FailedLogins.isFailedLogin(gap))
                .filter(gap -> GapSubjects.affectedTopic(gap)
                        .flatMap(state::topic)
                        .filter(GapRules::isInSync)
                        .isPresent())
                .toList();
        if (!denied.isEmpty()) {
            String uncapped =
                    state.minIsr().isCapped() ? "" : ", or before Kafka 3.7 if it exceeds the replication factor";
            notVisible.add(denied.getFirst()
                    .about(new Subject.Other(
                            "min.insync.replicas, which needs DESCRIBE_CONFIGS on the topic and matters once a replica is out of sync"
                                    + uncapped)));
            notVisible.addAll(denied);
            noted.addAll(denied);
        }
        return noted;
    }

    private static boolean isInSync(Topic topic) {
        return topic.replicaGap().isEmpty()
                && IntStream.range(0, topic.partitionCount())
                        .allMatch(index -> topic.inSyncCount(index) >= topic.targetReplicationFactor(index));
    }

    private void takeOverFinding(HealthFinding finding) {
        if (finding instanceof SightFinding.NotObserved before) {
            notObserved.addAll(before.gaps());
            status = before.status();
        } else if (finding instanceof SightFinding.NotVisible before) {
            notVisible.addAll(before.gaps());
            severity = before.severity();
        } else {
            findings.add(finding);
        }
    }

    /** Whether the quorum could not be read although it should be readable, so that the brokers' metadata may be stale. */
    static boolean isQuorumUnreadable(ClusterState state, HealthPolicy policy) {
        return state.quorum().value().isEmpty()
                && !isExpectedGap(HealthSection.QUORUM, state.quorum().gaps().getFirst(), policy);
    }

    private static boolean isExpectedGap(HealthSection section, Gap gap, HealthPolicy policy) {
        return gap.category() == Gap.Category.UNSUPPORTED
                || (!policy.isRequired(section) && BY_CHOICE.contains(gap.category()));
    }

    private void add(HealthSection section, Gap gap) {
        if (isExpectedGap(section, gap, policy)) {
            notVisible.add(gap);
            if (policy.isRequired(section) && DECISIVE.contains(section)) {
                severity = HealthSeverity.WARNING;
            }
        } else if (section == HealthSection.QUORUM) {
            findings.add(new QuorumFinding.Unreadable(gap));
        } else {
            notObserved.add(gap);
            // VANISHED means deleted during the poll or too new to be known, so the next poll will not have the gap.
            status = status.worse(
                    gap.category() == Gap.Category.VANISHED ? HealthStatus.DEGRADED : HealthStatus.UNKNOWN);
        }
    }

    private List<HealthFinding> findings() {
        if (!notObserved.isEmpty()) {
            findings.add(new SightFinding.NotObserved(notObserved, status));
        }
        if (!notVisible.isEmpty()) {
            findings.add(new SightFinding.NotVisible(notVisible, severity));
        }
        return findings;
    }

    /**
     * Records that the topic list is partial or unverified. The visibility check relies on log dirs, so a policy that ignores log dirs
     * accepts an unverified list. Only {@code visibleTopicsOnly} accepts a list that is known to be partial.
     */
    private void addVisibility(TopicVisibility visibility) {
        Gap gap = visibility.gap().orElse(null);
        if (gap == null || gap.category() == Gap.Category.NOT_ASKED) {
            return;
        }
        boolean partial = visibility.status() == TopicVisibility.Status.PARTIAL;
        boolean uncheckable = gap.category() == Gap.Category.UNSUPPORTED || !policy.isRequired(HealthSection.LOG_DIRS);
        if (policy.visibleTopicsOnly() || (!partial && uncheckable)) {
            notVisible.add(
                    gap.about(
                            new Subject.Other(
                                    partial
                                            ? "hidden topics: the topic list is partial"
                                            : "any hidden topics: the topic list is unverified, and assumeAllTopicsVisible() is not set")));
        } else {
            add(HealthSection.TOPICS, gap);
        }
    }
}
