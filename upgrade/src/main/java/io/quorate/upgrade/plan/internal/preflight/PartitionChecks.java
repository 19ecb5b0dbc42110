// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Partition;
import io.quorate.cluster.Topic;
import io.quorate.cluster.TopicVisibility;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.remedy.LostNodeRemedies;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.plan.Observation;
import io.quorate.upgrade.plan.PreflightCheck;
import io.quorate.upgrade.plan.RestartPolicy;
import io.quorate.upgrade.plan.SafetyLevel;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Observations;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The preflight checks of partitions: each has a leader and its min ISR ({@code AVAILABILITY}), can spare a replica ({@code REDUNDANCY}),
 * is fully in sync ({@code REPLICATION}), does not allow unclean elections ({@code UNCLEAN_ELECTION}) and is not being moved
 * ({@code REASSIGNMENTS}).
 *
 * <p>{@link Preflight} runs them for every plan. Without them, the operator would learn of such a partition only when the gate refuses a
 * stop in the middle of a roll. A partition is <i>protected</i> if the policy's safety level is at least
 * {@code HEALTHY_PARTITIONS_STAY_HEALTHY} and a restarted broker has a replica of it.
 *
 * <ul>
 *   <li>{@code AVAILABILITY} fails for a protected partition, and warns of any other. At every level, it fails if topics or their replicas
 *       could not be read. For hidden topics, see {@link #addHiddenTopicsFinding}.
 *   <li>{@code REDUNDANCY} fails for a protected partition unless its topic is interruptible, and never warns. At every level, it fails if
 *       topic configs could not be read.
 *   <li>{@code REPLICATION} fails for a protected partition, and with {@code FULLY_REPLICATED} for every partition. It warns of any other.
 *   <li>{@code UNCLEAN_ELECTION} only warns.
 *   <li>{@code REASSIGNMENTS} fails for every partition that is being moved, protected or not. With {@code SafetyLevel.NONE} it only warns.
 * </ul>
 */
final class PartitionChecks {
    private static final String THROTTLE_REMEDY =
            " Then remove the throttles, for example with ThrottleJanitor: a restarted broker"
                    + " catches up at the throttled rate, and does not rejoin the ISR while producers write faster.";

    private final ClusterState state;
    private final RestartPolicy policy;
    private final List<Observation> availabilityProblems = new ArrayList<>();
    private final List<Observation> replicationProblems = new ArrayList<>();
    private final List<Observation> redundancyProblems = new ArrayList<>();
    private final List<Observation> uncleanElectionWarnings = new ArrayList<>();

    /** Problems that are only warnings, because the policy tolerates them or their partitions have no replica on a restarted broker. */
    private final Map<PreflightCheck, List<Observation>> nonBlockingProblems = new EnumMap<>(PreflightCheck.class);

    private final RestartedSettings settings;

    /** The nodes to which the request is limited; empty if it is not limited, so that every broker is restarted. */
    private final Set<Integer> chosenNodes;

    PartitionChecks(UpgradeSurvey survey, UpgradeRequest request, RestartedSettings settings) {
        this.state = survey.state();
        this.policy = request.policy();
        this.settings = settings;
        this.chosenNodes = request.chosenNodes();
    }

    void check(Findings findings) {
        availabilityProblems.addAll(Findings.describeGaps(state.topics()));
        redundancyProblems.addAll(Findings.describeGaps(state.topicConfigs()));
        for (Topic topic : state.topics().orElse(Map.of()).values()) {
            addTopicProblems(topic);
        }
        Optional<Gap> visibilityGap = state.topicVisibility().gap().filter(gap -> policy.level() != SafetyLevel.NONE);
        visibilityGap.ifPresent(gap -> addHiddenTopicsFinding(findings, gap));
        // If topics may be hidden, AVAILABILITY already has a finding. Add another only if the visible topics fail the
        // check.
        if (visibilityGap.isEmpty() || !availabilityProblems.isEmpty()) {
            addFinding(
                    findings,
                    PreflightCheck.AVAILABILITY,
                    availabilityProblems,
                    "Fix these partitions first: restarts will not repair them, and make the cause harder to find.");
        }
        findings.addFailedOrPassed(
                PreflightCheck.REDUNDANCY,
                redundancyProblems,
                state.brokers().orElse(List.of()).size() == 1
                        ? "A single broker cannot restart without an outage. To accept that, use a RestartPolicy with"
                                + " SafetyLevel.NONE."
                        : "Increase the replication factor, or list the topics in"
                                + " RestartPolicy.interruptibleTopics if an outage is acceptable.");
        addFinding(
                findings,
                PreflightCheck.REPLICATION,
                replicationProblems,
                "Wait until every replica has joined the ISR. " + LostNodeRemedies.REMOVE_BROKER);
        findings.addWarningOrPassed(
                PreflightCheck.UNCLEAN_ELECTION,
                uncleanElectionWarnings,
                "Acknowledged records can be lost if the last in-sync"
                        + " replica fails. Disable it during the upgrade.");
        checkReassignments(findings);
    }

    /** Fails the check if there are obstacles. Otherwise warns of its non-blocking problems, or passes it if there are none. */
    private void addFinding(Findings findings, PreflightCheck check, List<Observation> obstacles, String remedy) {
        if (obstacles.isEmpty()) {
            findings.addWarningOrPassed(check, nonBlockingProblemsOf(check), "This does not stop the run.");
        } else {
            findings.addFailed(check, obstacles, remedy);
        }
    }

    private List<Observation> nonBlockingProblemsOf(PreflightCheck check) {
        return nonBlockingProblems.computeIfAbsent(check, _ -> new ArrayList<>());
    }

    /**
     * Whether the gate, the run's safety check before each stop, protects this partition: the safety level covers partitions, and a
     * restarted broker has a replica of it. The policy's interruptible topics are not taken into account here.
     */
    private boolean isProtectedByGate(Topic topic, int index) {
        return policy.level().demands(SafetyLevel.HEALTHY_PARTITIONS_STAY_HEALTHY)
                && (chosenNodes.isEmpty()
                        || topic.partition(index).replicas().stream().anyMatch(chosenNodes::contains));
    }

    /**
     * Reports that topics are, or may be, hidden from the principal. No override applies, because the user cannot judge topics that the
     * report does not show.
     */
    private void addHiddenTopicsFinding(Findings findings, Gap gap) {
        List<Observation> observations = List.of(Observations.plain(gap.cause()).causedBy(gap));
        if (state.topicVisibility().status() == TopicVisibility.Status.PARTIAL) {
            // Topics are known to be hidden.
            findings.addImpossible(
                    PreflightCheck.AVAILABILITY,
                    observations,
                    "Then plan again: a restart could take hidden topics offline.");
        } else if (gap.category() == Gap.Category.UNREACHABLE) {
            // The cluster did not answer, which may be temporary.
            findings.addWarning(
                    PreflightCheck.AVAILABILITY,
                    observations,
                    "The run repeats this check, and stops no node until it passes.");
        } else {
            // It cannot be verified that every topic is visible, and the caller has not declared it.
            findings.addImpossible(
                    PreflightCheck.AVAILABILITY,
                    observations,
                    "If this principal may describe every topic, call assumeAllTopicsVisible() on the builder of Quorate. Then plan again.");
        }
    }

    /** Adds the problems of one topic to the lists that {@link #check} reports. */
    private void addTopicProblems(Topic topic) {
        if (IntStream.range(0, topic.partitionCount()).anyMatch(index -> topic.replicationFactor(index) == 0)) {
            availabilityProblems.add(Observations.plain(
                    "the replicas of " + topic.name() + " are unknown: the cluster does not report them"));
            return;
        }
        OptionalInt minIsr = state.minInSyncReplicas(topic.name());
        if (minIsr.isEmpty() && state.topicConfigs().isComplete()) {
            redundancyProblems.add(Observations.plain("min.insync.replicas of " + topic.name() + " was not read"));
        }
        // Stays at MAX_VALUE if the gate protects no partition of the topic, so that no lack of redundancy is found.
        int minProtectedReplicationFactor = Integer.MAX_VALUE;
        for (int index = 0; index < topic.partitionCount(); index++) {
            int replicas = topic.replicationFactor(index);
            int inSync = topic.inSyncCount(index);
            boolean isProtected = isProtectedByGate(topic, index);
            List<Observation> outages =
                    isProtected ? availabilityProblems : nonBlockingProblemsOf(PreflightCheck.AVAILABILITY);
            if (topic.leader(index) == Partition.NO_LEADER) {
                outages.add(Observations.plain(topic.topicPartition(index) + " has no leader"));
            } else if (minIsr.isPresent() && inSync < state.minIsr().required(topic, index, minIsr.getAsInt())) {
                outages.add(Observations.plain(topic.topicPartition(index) + " has "
                        + Text.count(inSync, "in-sync replica") + " and min.insync.replicas=" + minIsr.getAsInt()));
            }
            if (inSync < replicas) {
                // FULLY_REPLICATED requires every replica in the cluster to be in sync, also on brokers that are not
                // restarted.
                (isProtected || policy.level() == SafetyLevel.FULLY_REPLICATED
                                ? replicationProblems
                                : nonBlockingProblemsOf(PreflightCheck.REPLICATION))
                        .add(Observations.plain(topic.topicPartition(index) + " has " + inSync + " of "
                                + Text.count(replicas, "replica") + " in sync"));
            }
            minProtectedReplicationFactor =
                    isProtected ? Math.min(minProtectedReplicationFactor, replicas) : minProtectedReplicationFactor;
        }
        addRedundancyProblem(topic, minProtectedReplicationFactor, minIsr.orElse(1));
        if (EffectiveConfigs.of(state, topic.name()).allowsUncleanElection()) {
            uncleanElectionWarnings.add(Observations.ofTopic(topic.name(), "has unclean.leader.election.enable=true"));
        }
    }

    /**
     * Records the topic if it cannot spare a replica even when all are in sync, unless the policy accepts its outage. Uses the highest
     * {@code min.insync.replicas} that the topic has during the run, because the request may raise it.
     */
    private void addRedundancyProblem(Topic topic, int replicationFactor, int currentMinIsr) {
        if (policy.interruptibleTopics().contains(topic.name()) || topic.partitionCount() == 0) {
            return;
        }
        int minIsr = settings.highestMinIsr(topic.name(), currentMinIsr);
        // While a broker is down, the min ISR (capped at the number of replicas) plus the policy's margin must stay in
        // sync, and always at least one replica.
        int requiredInSync = Math.max(Math.min(minIsr, replicationFactor) + policy.isrMargin(), 1);
        if (replicationFactor <= requiredInSync) {
            redundancyProblems.add(Observations.ofTopic(
                    topic.name(),
                    "has " + Text.count(replicationFactor, "replica")
                            + (minIsr == currentMinIsr ? " and " : " and would get ") + "min.insync.replicas=" + minIsr
                            + (policy.isrMargin() == 0 ? "" : " with a margin of " + policy.isrMargin())
                            + ", so none of its brokers can be stopped safely"));
        }
    }

    /**
     * Describes the topics whose replication is throttled and that have to catch up after a restart. A throttle takes effect only if both
     * the topic's list of throttled replicas and a broker's rate are set for the same side, leader or follower.
     */
    private List<String> describeThrottledTopics() {
        List<String> throttledReplicasKeys = Stream.of("leader", "follower")
                .filter(side -> state.brokerConfigs().orElse(Map.of()).values().stream()
                        .anyMatch(broker -> broker.value(side + ".replication.throttled.rate")
                                .isPresent()))
                .map(side -> side + ".replication.throttled.replicas")
                .toList();
        List<String> throttledTopics = new ArrayList<>();
        state.topicConfigs().orElse(Map.of()).forEach((name, configs) -> {
            if (throttledReplicasKeys.stream()
                            .anyMatch(key -> !configs.value(key).orElse("").isBlank())
                    && state.topic(name).filter(this::hasToCatchUp).isPresent()) {
                throttledTopics.add("the replication of " + name + " is throttled");
            }
        });
        return throttledTopics;
    }

    /** Whether a restarted broker has a replica of the topic that must catch up with a leader on another broker. */
    private boolean hasToCatchUp(Topic topic) {
        return topic.partitions().stream()
                .map(Partition::replicas)
                .anyMatch(replicas -> replicas.size() > 1
                        && (chosenNodes.isEmpty() || replicas.stream().anyMatch(chosenNodes::contains)));
    }

    /**
     * The {@code REASSIGNMENTS} check. It fails if a reassignment is in progress or the reassignments could not be read; with
     * {@code SafetyLevel.NONE} these are warnings. It only warns if the release cannot list reassignments. If nothing is found, it warns of
     * replication throttles that are still set.
     */
    private void checkReassignments(Findings findings) {
        List<Observation> obstacles = new ArrayList<>();
        List<Observation> warnings = new ArrayList<>();
        for (Gap gap : state.reassignments().gaps()) {
            (gap.category() == Gap.Category.UNSUPPORTED ? warnings : obstacles).add(Observations.unread(gap));
        }
        state.reassignments()
                .orElse(List.of())
                .forEach(ongoing -> obstacles.add(
                        Observations.plain(ongoing.partition() + " is being reassigned to " + ongoing.target())));
        if (obstacles.isEmpty() || policy.level() == SafetyLevel.NONE) {
            warnings.addAll(obstacles);
            List<String> throttles = obstacles.isEmpty() ? describeThrottledTopics() : List.of();
            warnings.addAll(Observations.plain(throttles));
            findings.addWarningOrPassed(
                    PreflightCheck.REASSIGNMENTS,
                    warnings,
                    "Make sure that no reassignment is in progress." + (throttles.isEmpty() ? "" : THROTTLE_REMEDY));
        } else {
            findings.addFailed(
                    PreflightCheck.REASSIGNMENTS, obstacles, "Wait for the reassignment to finish, or cancel it.");
        }
    }
}
