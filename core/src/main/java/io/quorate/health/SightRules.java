// SPDX-License-Identifier: Apache-2.0
package io.quorate.health;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.FailedLogins;
import io.quorate.internal.GapSubjects;
import io.quorate.internal.ZooKeeperMode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Judges what could not be read. A gap lowers the status while it could change the verdict, and is a note otherwise. */
final class SightRules {
    /** A release that does not tell these hides whether the cluster works; the others can be done without. */
    private static final Set<HealthSection> DECISIVE =
            EnumSet.of(HealthSection.QUORUM, HealthSection.TOPICS, HealthSection.TOPIC_CONFIGS);

    /** What the one who asks decided, or somebody for him, in contrast to what went wrong. */
    private static final Set<Gap.Kind> BY_CHOICE =
            EnumSet.of(Gap.Kind.UNSUPPORTED, Gap.Kind.DENIED, Gap.Kind.NOT_ASKED);

    private final HealthPolicy policy;
    private final List<Gap> missing = new ArrayList<>();
    private final List<Gap> invisible = new ArrayList<>();
    private final List<HealthFinding> findings = new ArrayList<>();
    private HealthStatus status = HealthStatus.DEGRADED;
    private HealthSeverity severity = HealthSeverity.INFO;

    private SightRules(HealthPolicy policy) {
        this.policy = policy;
    }

    /** The findings; {@code unread} are things that a complete section does not have. */
    static List<HealthFinding> check(ClusterState state, List<Gap> unread, HealthPolicy policy) {
        SightRules rules = new SightRules(policy);
        if (state.topics().value().isPresent()) {
            rules.addVisibility(state.topicVisibility());
        }
        Set<Gap> noted = rules.addNotes(state);
        for (HealthSection section : HealthSection.values()) {
            section.in(state).stream()
                    .flatMap(part -> part.gaps().stream())
                    .filter(gap -> !noted.contains(gap))
                    .forEach(gap -> rules.add(section, gap));
        }
        unread.forEach(gap -> rules.add(HealthSection.TOPIC_CONFIGS, gap));
        return rules.findings();
    }

    /**
     * Adds the gaps of parts that are read separately. Without them it is still known whether the cluster works, so they make it degraded,
     * not unknown.
     */
    static List<HealthFinding> extend(
            List<HealthFinding> found, Map<HealthSection, List<Gap>> more, HealthPolicy policy) {
        SightRules rules = new SightRules(policy);
        found.forEach(rules::keep);
        Set<Gap> told = new HashSet<>(rules.missing);
        told.addAll(rules.invisible);
        new TreeMap<>(more).forEach((section, gaps) -> {
            for (Gap gap : gaps) {
                if (gap.kind() != Gap.Kind.NOT_ASKED && gap.kind() != Gap.Kind.VANISHED && told.add(gap)) {
                    (isInvisible(section, gap, policy) ? rules.invisible : rules.missing).add(gap);
                }
            }
        });
        return rules.findings();
    }

    /** Notes the gaps that cannot change the verdict now, and returns them. */
    private Set<Gap> addNotes(ClusterState state) {
        Set<Gap> noted = new HashSet<>();
        if (ZooKeeperMode.isCertain(state)) {
            noted.addAll(state.quorum().gaps());
            invisible.add(ZooKeeperMode.ZOOKEEPER_NOT_CHECKED);
        }
        List<Gap> denied = state.topicConfigs().gaps().stream()
                .filter(gap -> gap.kind() == Gap.Kind.DENIED && !FailedLogins.caused(gap))
                .filter(gap -> GapSubjects.topicOf(gap)
                        .flatMap(state::topic)
                        .filter(SightRules::isInSync)
                        .isPresent())
                .toList();
        if (!denied.isEmpty()) {
            String uncapped =
                    state.minIsr().isCapped() ? "" : ", or before Kafka 3.7 if it exceeds the replication factor";
            invisible.add(new Gap(
                    "min.insync.replicas, which needs DESCRIBE_CONFIGS on the topic and matters once a replica is out of sync"
                            + uncapped,
                    Gap.Kind.DENIED,
                    denied.get(0).cause()));
            invisible.addAll(denied);
            noted.addAll(denied);
        }
        return noted;
    }

    private static boolean isInSync(Topic topic) {
        return topic.replicaGap().isEmpty()
                && IntStream.range(0, topic.partitionCount())
                        .allMatch(index -> topic.inSyncCount(index) >= topic.targetReplicationFactor(index));
    }

    private void keep(HealthFinding finding) {
        if (finding instanceof SightFinding.NotObserved before) {
            missing.addAll(before.gaps());
            status = before.status();
        } else if (finding instanceof SightFinding.NotVisible before) {
            invisible.addAll(before.gaps());
            severity = before.severity();
        } else {
            findings.add(finding);
        }
    }

    /** Tells whether nobody vouches for what brokers tell, although somebody should. */
    static boolean isQuorumUnreadable(ClusterState state, HealthPolicy policy) {
        return state.quorum().value().isEmpty()
                && !isInvisible(HealthSection.QUORUM, state.quorum().gaps().get(0), policy);
    }

    private static boolean isInvisible(HealthSection section, Gap gap, HealthPolicy policy) {
        return gap.kind() == Gap.Kind.UNSUPPORTED || (!policy.isToBeSeen(section) && BY_CHOICE.contains(gap.kind()));
    }

    private void add(HealthSection section, Gap gap) {
        if (isInvisible(section, gap, policy)) {
            invisible.add(gap);
            if (policy.isToBeSeen(section) && DECISIVE.contains(section)) {
                severity = HealthSeverity.WARNING;
            }
        } else if (section == HealthSection.QUORUM) {
            findings.add(new QuorumFinding.Unreadable(gap));
        } else {
            missing.add(gap);
            // Deleted while we looked, or too new: gone at the next look.
            status = status.worse(gap.kind() == Gap.Kind.VANISHED ? HealthStatus.DEGRADED : HealthStatus.UNKNOWN);
        }
    }

    private List<HealthFinding> findings() {
        if (!missing.isEmpty()) {
            findings.add(new SightFinding.NotObserved(missing, status));
        }
        if (!invisible.isEmpty()) {
            findings.add(new SightFinding.NotVisible(invisible, severity));
        }
        return findings;
    }

    /** The check relies on log dirs, so a policy that excludes them accepts an unverified topic list, but not one known to be partial. */
    private void addVisibility(TopicVisibility visibility) {
        Gap gap = visibility.gap().orElse(null);
        if (gap == null || gap.kind() == Gap.Kind.NOT_ASKED) {
            return;
        }
        boolean partial = visibility.status() == TopicVisibility.Status.PARTIAL;
        boolean uncheckable = gap.kind() == Gap.Kind.UNSUPPORTED || !policy.isToBeSeen(HealthSection.LOG_DIRS);
        if (policy.visibleTopicsOnly() || (!partial && uncheckable)) {
            invisible.add(new Gap(
                    partial
                            ? "hidden topics: the topic list is partial"
                            : "any hidden topics: the topic list is unverified, and assumeAllTopicsVisible() is not set",
                    gap.kind(),
                    gap.cause()));
        } else {
            add(HealthSection.TOPICS, gap);
        }
    }
}
