// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.Observed;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.risk.InheritedChange;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.NodeRole;
import io.quorate.upgrade.plan.UpgradePlanner;
import io.quorate.upgrade.plan.UpgradeRequest;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.PinRules;
import io.quorate.upgrade.plan.internal.StartHazards;
import io.quorate.upgrade.plan.internal.waves.ClusterNodes;
import io.quorate.upgrade.version.Era;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * Predicts each broker's settings after a request's restarts, and which configs of topics change because they inherit them. It reports
 * nothing itself: the preflight checks judge its prediction, and {@link UpgradePlanner} takes the plan's pin changes from it.
 *
 * <p>The request alone does not show what a broker will use. The prediction therefore includes the pins that the run changes (dynamic
 * retention or roll times that repeat those in the files; see {@link PinRules}) and the Kafka bugs that can shorten the retention at a
 * start ({@link StartHazards}). {@link Preflight} makes one prediction for the request alone, and one that also has the
 * {@link PendingEdits}: changes that somebody has made to a broker's file since it started.
 *
 * <p>Each stage is a value: the {@link PredictedNodes} with their new files, the {@link PredictedStart} of each broker, and the
 * {@link InheritedEffects} on topics.
 */
public final class RestartedSettings {
    /** A broker's settings before and after the request. {@code before} is empty if they could not be read. */
    record Broker(BrokerSettings before, BrokerSettings after) {
        boolean isRead() {
            return !before.values().isEmpty();
        }
    }

    private final Map<Integer, NodeRole> roles;
    private final List<PinChange> pinChanges;
    private final Map<Integer, NextStart> nextStarts;
    private final PredictedNodes nodes;
    private final Map<Integer, PredictedStart> starts;
    private final InheritedEffects inherited;

    /** Predicts the effect of the request alone. */
    public RestartedSettings(UpgradeSurvey survey, UpgradeRequest request) {
        this(survey, request, Map.of());
    }

    /** Predicts as if the request also contained the pending edits of the nodes' files, except that those edits change no pin. */
    static RestartedSettings withPendingEdits(UpgradeSurvey survey, UpgradeRequest request) {
        return new RestartedSettings(survey, request, survey.nextStarts());
    }

    private RestartedSettings(
            UpgradeSurvey survey, UpgradeRequest request, Map<Integer, Observed<NextStart>> observedNextStarts) {
        Map<Integer, BrokerSettings> withSynonyms = new TreeMap<>();
        survey.brokerSettings().forEach((node, values) -> withSynonyms.put(node, new BrokerSettings(values)));
        this.roles = ClusterNodes.of(survey, request.controllers()).roles();
        PredictedNodes requested = PredictedNodes.afterRequest(survey, request, roles);
        // The pins follow the request alone, because a pending edit must not change one.
        this.pinChanges = requested.pinRules().findPinChanges(withSynonyms);
        this.nextStarts = knownStarts(
                observedNextStarts, node -> isStoppedByRun(survey, request, requested.changeFor(node), node));
        this.nodes = requested.withPendingEdits(withSynonyms, nextStarts).withPinChanges(pinChanges);
        this.starts = predictStarts(survey, request, nodes, nextStarts);
        this.inherited = InheritedEffects.find(
                survey.state(),
                nodes,
                starts,
                pinChanges,
                nodes.judgeableKeys(requested.brokers().keySet(), request));
    }

    private static Map<Integer, NextStart> knownStarts(
            Map<Integer, Observed<NextStart>> observed, IntPredicate isIncluded) {
        Map<Integer, NextStart> known = new TreeMap<>();
        observed.forEach((node, next) ->
                next.value().filter(_ -> isIncluded.test(node)).ifPresent(start -> known.put(node, start)));
        return known;
    }

    private static Map<Integer, PredictedStart> predictStarts(
            UpgradeSurvey survey, UpgradeRequest request, PredictedNodes nodes, Map<Integer, NextStart> nextStarts) {
        Map<Integer, PredictedStart> starts = new TreeMap<>();
        nodes.brokers()
                .forEach((node, broker) -> starts.put(
                        node,
                        survey.era() == Era.KRAFT && request.restarts(node)
                                ? PredictedStart.withKraft(
                                        broker,
                                        Optional.ofNullable(survey.versions().get(node)),
                                        request.target()
                                                .or(() -> Optional.ofNullable(nextStarts.get(node))
                                                        .flatMap(NextStart::release)),
                                        nodes.removedCordonedDirs(node))
                                : PredictedStart.asConfigured(broker.after())));
        return starts;
    }

    /**
     * Whether the run will stop this node. Of the nodes that the request restarts, it does not stop one that is down, nor a KRaft node that
     * already runs the target and gets no new settings.
     */
    private boolean isStoppedByRun(UpgradeSurvey survey, UpgradeRequest request, ConfigChange change, int node) {
        NodeRole role = roles.get(node);
        boolean isSkipped = survey.era() == Era.KRAFT
                && request.target().isPresent()
                && change.isEmpty()
                && request.target()
                        .equals(Optional.ofNullable(survey.statuses().get(node)).flatMap(NodeStatus::version));
        return role != null
                && Changes.restarts(request, node, role)
                && !isSkipped
                && !SurveyedNodes.isStopped(survey, node);
    }

    /** Returns what the nodes that the run stops would start with, where that could be read. Empty for the request alone. */
    Map<Integer, NextStart> nextStarts() {
        return nextStarts;
    }

    /** Returns the pending edits of the brokers that have any. They are also part of {@link #changes()}. */
    Map<Integer, ConfigChange> pendingEdits() {
        return nodes.pendingEdits();
    }

    PinRules pinRules() {
        return nodes.pinRules();
    }

    /** Returns the directories that a broker's dynamic cordon names, and that its next start takes out of its log dirs. */
    List<String> removedCordonedDirs(int node) {
        return nodes.removedCordonedDirs(node);
    }

    /** Whether the effect of a key's change can be predicted: it gets no new value, or one that Kafka can parse and that has no variable. */
    boolean isJudgeable(int node, String key) {
        return nodes.isJudgeable(node, key);
    }

    /** Returns the changes of pins that the run has to make. */
    public List<PinChange> pinChanges() {
        return pinChanges;
    }

    /** Returns the Kafka bugs, as text for messages, whose effects are part of {@link #inheritedChanges()}. */
    Set<String> startBugs() {
        Set<String> bugs = new TreeSet<>();
        starts.values().forEach(start -> start.bug().ifPresent(bugs::add));
        return bugs;
    }

    /**
     * Returns, by broker, the retention and roll times that it may lose when it starts ({@link RetentionReset}). With ZooKeeper, a start
     * loses none.
     */
    Map<Integer, Map<String, Long>> lostTimes() {
        Map<Integer, Map<String, Long>> times = new TreeMap<>();
        nodes.brokers().forEach((node, broker) -> {
            if (Objects.requireNonNull(starts.get(node)).mayLoseTimes()) {
                times.put(node, RetentionReset.lostTimes(broker.after()));
            }
        });
        return times;
    }

    Map<Integer, NodeRole> roles() {
        return roles;
    }

    /** Returns the change of each node's file. Has an entry for every node, including dedicated controllers. */
    Map<Integer, ConfigChange> changes() {
        return nodes.changes();
    }

    ConfigChange changeFor(int node) {
        return nodes.changeFor(node);
    }

    Map<Integer, Broker> brokers() {
        return nodes.brokers();
    }

    /** Returns the topic configs that change because the topics inherit them from their brokers. */
    List<InheritedChange> inheritedChanges() {
        return inherited.inRun();
    }

    /** The changes of retention and cleanup policy that topics inherit when the request is rolled back. */
    List<InheritedChange> rollbackRetentionChanges() {
        return inherited.ofRetentionInRollback();
    }

    /** Returns the highest {@code min.insync.replicas} that a topic has during the run: its current value, or a new one that it inherits. */
    int highestMinIsr(String topic, int currentMinIsr) {
        return Math.max(currentMinIsr, inherited.newMinIsrByTopic().getOrDefault(topic, currentMinIsr));
    }
}
