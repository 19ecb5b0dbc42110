// SPDX-License-Identifier: Apache-2.0
package io.quorate.health.monitor;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.health.TopicReadiness;
import io.quorate.health.TopicReadiness.Status;
import io.quorate.internal.gap.GapSubjects;
import io.quorate.internal.text.Text;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Judges whether an application can use its own topics, which are those that it passed to {@link HealthMonitorBuilder#topics}.
 * {@link HealthMonitor} calls it on the monitor's thread after each poll, and serves the result as {@link HealthMonitor#topicReadiness()}.
 * The cluster's health alone does not show that such a topic is missing, or that the principal has lost access to it.
 *
 * <p>It also shortens the pauses between the first polls. Its static methods tell {@link MonitorCycle} which topics need further reads.
 */
final class OwnTopics {
    /** The most pauses that are shortened. At one poll a second, they cover the default timeout of a start-up that creates topics. */
    static final int EARLY_POLLS = 30;

    private static final Duration EARLY_PAUSE = Duration.ofSeconds(1);

    private static final int MAX_REASONS_SHOWN = 5;

    private final Set<String> topics;
    private final ClusterSource source;
    private final Duration interval;
    private final TopicPermissions permissions;
    private final QuorumWatch quorum;
    private final Set<String> everSeen = new HashSet<>();
    private int earlyPollsLeft = EARLY_POLLS;

    OwnTopics(Set<String> topics, ClusterSource source, Duration interval) {
        this.topics = topics;
        this.source = source;
        this.interval = interval;
        this.permissions = new TopicPermissions(topics);
        this.quorum = new QuorumWatch(source, interval);
    }

    /**
     * Returns the topics that have a replica out of sync. Their readiness depends on {@code min.insync.replicas}, so the cached value must
     * be current.
     */
    static Set<String> outOfSync(Set<String> topics, ClusterState state) {
        return topics.stream()
                .filter(name -> state.topic(name)
                        .filter(topic -> !topic.partitions().stream().allMatch(Partition::isFullyInSync))
                        .isPresent())
                .collect(Collectors.toSet());
    }

    /**
     * Returns the topics that have a partition with fewer replicas than {@code min.insync.replicas}, whose leader's release is unknown.
     * Since Kafka 3.7, a leader caps that setting at the number of replicas. An older leader rejects every write with {@code acks=all}.
     */
    static Set<String> withUnknownMinIsrCap(Set<String> topics, ClusterState state) {
        return topics.stream()
                .filter(name ->
                        state.topic(name).flatMap(state.minIsr()::unknownCap).isPresent())
                .collect(Collectors.toSet());
    }

    /**
     * Judges the topics after a poll. If the poll reached the cluster, this method also reads the principal's permissions. The first result
     * other than {@code DOWN} ends the short pauses.
     */
    TopicReadiness updateReadiness(HealthSnapshot snapshot) {
        TopicReadiness readiness = snapshot.state()
                .map(state -> downgradeIfQuorumIsLost(readPermissionsAndJudge(state), state, snapshot.collectedIn()))
                .orElseGet(() -> new TopicReadiness(
                        Status.DOWN,
                        "the cluster is unreachable: " + MonitorCycle.describeCauses(snapshot.health(), 1)));
        if (readiness.status() != Status.DOWN) {
            earlyPollsLeft = 0;
        }
        return readiness;
    }

    private TopicReadiness readPermissionsAndJudge(ClusterState state) {
        Set<String> existingTopics =
                topics.stream().filter(name -> state.topic(name).isPresent()).collect(Collectors.toSet());
        everSeen.addAll(existingTopics);
        // Limited to one interval, so that this optional request does not make the snapshot stale.
        permissions.update(source.readAuthorizedOperations(existingTopics, interval));
        TopicReadiness readiness = judge(state);
        // Downgrade UP to UNKNOWN if SilentBrokers has found a listed broker that does not respond: the metadata that
        // makes the topics look usable may then be outdated.
        return state.brokers().gaps().stream()
                .filter(gap -> gap.category() == Gap.Category.UNREACHABLE && readiness.status() == Status.UP)
                .findFirst()
                .map(silentBrokerGap -> new TopicReadiness(Status.UNKNOWN, silentBrokerGap.describe()))
                .orElse(readiness);
    }

    private TopicReadiness downgradeIfQuorumIsLost(
            TopicReadiness readiness, ClusterState state, Duration pollDuration) {
        return readiness.status() == Status.UP
                        && !topics.isEmpty()
                        && quorum.askIfDueAndCheckIfLost(state.observedAt(), pollDuration)
                ? new TopicReadiness(
                        Status.UNKNOWN,
                        "the controller quorum does not respond, so the topics' leaders and in-sync replicas may be outdated; check the controllers")
                : readiness;
    }

    /** Judges the topics. One whose absence is expected makes the result {@code UNKNOWN}, and hides no failure of another. */
    private TopicReadiness judge(ClusterState state) {
        Map<String, String> absent = new TreeMap<>();
        topics.stream()
                .filter(name -> state.topic(name).isEmpty())
                .forEach(name -> describeExpectedAbsence(name, state).ifPresent(reason -> absent.put(name, reason)));
        Set<String> others = new HashSet<>(topics);
        others.removeAll(absent.keySet());
        TopicReadiness readiness = permissions.applyTo(TopicReadiness.of(others, state));
        if (absent.isEmpty() || readiness.status() == Status.DOWN) {
            return readiness;
        }
        return new TopicReadiness(
                Status.UNKNOWN,
                Text.clauses(List.copyOf(absent.values()), MAX_REASONS_SHOWN)
                        + (others.isEmpty() ? "" : "; " + readiness.reason()));
    }

    private Optional<String> describeExpectedAbsence(String name, ClusterState state) {
        ExpectedAbsences expected = source.expectedAbsences();
        Optional<Gap> gap = GapSubjects.gapsHidingTopic(state, name).findFirst();
        if (gap.isEmpty() && expected.mayComeLater().contains(name) && !everSeen.contains(name)) {
            return Optional.of("topic " + name + " does not exist yet");
        }
        return gap.filter(found -> found.category() == Gap.Category.DENIED
                        && expected.mayBeHidden().contains(name)
                        && !permissions.wasEverUsable(name))
                .map(denied -> "the monitor's principal may not describe topic " + name);
    }

    /**
     * Returns the pause before the next poll, and uses up one of the early polls, whose pauses last at most one second. An application
     * often creates its topics just after its monitor has started, and would otherwise stay unready for a whole interval.
     */
    Duration takeNextPause(Duration usualPause) {
        if (earlyPollsLeft == 0) {
            return usualPause;
        }
        earlyPollsLeft--;
        return Collections.min(List.of(usualPause, EARLY_PAUSE));
    }
}
