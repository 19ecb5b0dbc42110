// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan.internal.preflight;

import io.quorate.cluster.Observed;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.bugs.StaleCordon;
import io.quorate.internal.bugs.StartSettings;
import io.quorate.internal.bugs.ThreadCounts;
import io.quorate.internal.config.BrokerKeys;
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
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Predicts each broker's settings after a request's restarts, and which configs of topics change because they inherit them. It reports
 * nothing itself: the preflight checks judge its prediction, and {@link UpgradePlanner} takes the plan's pin changes from it.
 *
 * <p>The request alone does not show what a broker will use. The prediction therefore includes the pins that the run changes (dynamic
 * retention or roll times that repeat those in the files; see {@link PinRules}) and the Kafka bugs that can shorten the retention at a
 * start ({@link StartHazards}). {@link Preflight} makes one prediction for the request alone, and one that also has the
 * {@link PendingEdits}: changes that somebody has made to a broker's file since it started.
 */
public final class RestartedSettings {
    private static final String MIN_ISR = "min.insync.replicas";

    /** A broker's settings before and after the request. {@code before} is empty if they could not be read. */
    record Broker(BrokerSettings before, BrokerSettings after) {
        boolean isRead() {
            return !before.values().isEmpty();
        }
    }

    private final Map<Integer, NodeRole> roles;
    private final Map<Integer, ConfigChange> changes = new TreeMap<>();
    private final Map<Integer, Broker> brokers = new TreeMap<>();
    private final List<InheritedChange> inheritedChanges;
    private final List<InheritedChange> rollbackRetentionChanges;

    /** For each topic that inherits a new {@code min.insync.replicas}, the highest new value on any of its brokers. */
    private final Map<String, Integer> newMinIsrByTopic = new HashMap<>();

    private final Map<Integer, Map<String, Long>> lostTimes = new TreeMap<>();
    private final List<PinChange> pinChanges;
    private final Set<String> startBugs = new TreeSet<>();

    private final Map<Integer, NextStart> nextStarts = new TreeMap<>();
    private final Map<Integer, ConfigChange> pendingEdits = new TreeMap<>();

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
        this.roles = ClusterNodes.of(survey, request.controllers()).roles();
        roles.forEach((node, role) -> changes.put(node, Changes.forNode(request, node, role)));

        // 1. Apply the request to each broker. Prefer the settings that were read with synonyms, because only they show
        // the values that a dynamic config hides.
        Set<Integer> brokerIds =
                new TreeSet<>(survey.state().brokerConfigs().orElse(Map.of()).keySet());
        roles.keySet().stream()
                .filter(node -> roles.get(node) != NodeRole.CONTROLLER)
                .forEach(brokerIds::add);
        for (int node : brokerIds) {
            BrokerSettings before = Optional.ofNullable(survey.brokerSettings().get(node))
                    .map(BrokerSettings::new)
                    .or(() -> Optional.ofNullable(survey.state()
                                    .brokerConfigs()
                                    .orElse(Map.of())
                                    .get(node))
                            .map(BrokerSettings::of))
                    .orElseGet(() -> new BrokerSettings(Map.of()));
            ConfigChange change = changes.getOrDefault(node, request.change());
            brokers.put(node, new Broker(before, Changes.settingsAfter(change, before)));
        }
        Map<Integer, BrokerSettings> withSynonyms = new TreeMap<>();
        survey.brokerSettings().forEach((node, values) -> withSynonyms.put(node, new BrokerSettings(values)));
        // 2. Find the pin changes, and only then add the pending edits, which must not change a pin.
        this.pinChanges = pinRules().findPinChanges(withSynonyms);
        observedNextStarts.forEach((node, next) -> next.value()
                .filter(_ -> isStoppedByRun(survey, request, node))
                .ifPresent(known -> nextStarts.put(node, known)));
        withSynonyms.forEach(this::addPendingEdits);
        // 3. Collect the changed keys whose new values can be judged, and apply the pin changes.
        Set<String> changedKeys = new TreeSet<>();
        brokerIds.forEach(node -> Changes.keys(changes.getOrDefault(node, request.change())).stream()
                .filter(key -> isJudgeable(node, key))
                .forEach(changedKeys::add));
        brokers.replaceAll((node, broker) -> broker.isRead()
                ? new Broker(broker.before(), withPinChanges(node, broker.after(), pin -> true))
                : broker);
        // 4. Find how each broker's topic defaults change in the run, and in a rollback. A broker that could not be
        // read is assumed to be like the others, so it is left out unless none was read.
        boolean anyRead = brokers.values().stream().anyMatch(Broker::isRead);
        Map<Integer, InheritedChange.Defaults> defaultsInRun = new TreeMap<>();
        Map<Integer, InheritedChange.Defaults> defaultsInRollback = new TreeMap<>();
        brokers.forEach((node, broker) -> {
            BrokerSettings afterStart = survey.era() == Era.KRAFT && request.restarts(node)
                    ? predictStartAndRecordHazards(survey, request, node, broker)
                    : broker.after();
            // Skip a broker whose file does not change, and which starts with the settings that it has now.
            if ((broker.isRead() || !anyRead) && (!changeFor(node).isEmpty() || !afterStart.equals(broker.before()))) {
                defaultsInRun.put(node, InheritedChange.Defaults.of(broker.before(), afterStart));
                // A rollback undoes the request, but keeps the pending edits and the raised pins.
                BrokerSettings afterRollback =
                        Changes.settingsAfter(pendingEdits.getOrDefault(node, ConfigChange.NONE), broker.before());
                defaultsInRollback.put(
                        node,
                        InheritedChange.Defaults.of(
                                afterStart, withPinChanges(node, afterRollback, PinChange::isRaise)));
            }
        });
        // 5. Find the topics that inherit these changes. A start bug can change the retention even if no key does.
        Set<String> topicKeys = new TreeSet<>(InheritedChange.topicKeys(changedKeys));
        Set<String> retentionKeys = new TreeSet<>(topicKeys);
        retentionKeys.retainAll(StartHazards.RETENTION_KEYS);
        this.rollbackRetentionChanges =
                InheritedChange.findAll(survey.state(), retentionKeys, defaultsInRollback, Optional.empty());
        if (!startBugs.isEmpty()) {
            topicKeys.addAll(StartHazards.RETENTION_KEYS);
        }
        this.inheritedChanges = InheritedChange.findAll(survey.state(), topicKeys, defaultsInRun, Optional.empty());
        // 6. Record the highest new min.insync.replicas that each visible topic inherits.
        inheritedChanges.stream()
                .filter(change -> change.key().equals(MIN_ISR) && !change.isOfUnobservedTopics())
                .forEach(change -> change.after()
                        .map(value -> value.value().strip())
                        .filter(text -> text.matches("\\d{1,9}"))
                        .ifPresent(text ->
                                newMinIsrByTopic.merge(change.topic().name(), Integer.valueOf(text), Math::max)));
    }

    /**
     * Whether the run will stop this node. Of the nodes that the request restarts, it does not stop one that is down, nor a KRaft node that
     * already runs the target and gets no new settings.
     */
    private boolean isStoppedByRun(UpgradeSurvey survey, UpgradeRequest request, int node) {
        NodeRole role = roles.get(node);
        boolean isSkipped = survey.era() == Era.KRAFT
                && request.target().isPresent()
                && changeFor(node).isEmpty()
                && request.target()
                        .equals(Optional.ofNullable(survey.statuses().get(node)).flatMap(NodeStatus::version));
        return role != null
                && Changes.restarts(request, node, role)
                && !isSkipped
                && !SurveyedNodes.isStopped(survey, node);
    }

    /** Merges a broker's pending edits, if it has any, into its change and its predicted settings. */
    private void addPendingEdits(int node, BrokerSettings running) {
        NextStart next = nextStarts.get(node);
        ConfigChange edit = next == null
                ? ConfigChange.NONE
                : PendingEdits.between(
                        PendingEdits.loadedValues(running, PendingEdits.COMPARED_KEYS), next, changeFor(node));
        if (!edit.isEmpty()) {
            pendingEdits.put(node, edit);
            changes.merge(node, edit, Changes::merge);
            brokers.put(node, new Broker(running, Changes.settingsAfter(changeFor(node), running)));
        }
    }

    /** Returns what the nodes that the run stops would start with, where that could be read. Empty for the request alone. */
    Map<Integer, NextStart> nextStarts() {
        return nextStarts;
    }

    /** Returns the pending edits of the brokers that have any. They are also part of {@link #changes()}. */
    Map<Integer, ConfigChange> pendingEdits() {
        return pendingEdits;
    }

    PinRules pinRules() {
        Map<Integer, BrokerSettings> after = new TreeMap<>();
        brokers.forEach((node, broker) -> after.put(node, broker.after()));
        return new PinRules(after, this::changeFor);
    }

    private BrokerSettings withPinChanges(int node, BrokerSettings broker, Predicate<PinChange> filter) {
        BrokerSettings changed = broker;
        for (PinChange pin : pinChanges) {
            changed = filter.test(pin) ? pin.settingsAfter(node, changed) : changed;
        }
        return changed;
    }

    /**
     * Returns the settings that a KRaft broker uses after its start, in the worst case of the {@link StartHazards}. Also records the bugs
     * that it meets and the times that it may lose.
     */
    private BrokerSettings predictStartAndRecordHazards(
            UpgradeSurvey survey, UpgradeRequest request, int node, Broker broker) {
        Optional<DetectedVersion> running =
                Optional.ofNullable(survey.versions().get(node));
        // A release "resets" if it has the RetentionReset bug. If the exact running release is unknown, the broker's
        // settings decide whether it may have the bug.
        boolean runningReleaseResets = running.flatMap(DetectedVersion::exact)
                .map(StartHazards::resetsRetention)
                .orElseGet(() -> RetentionReset.mayAffect(broker.before()));
        Optional<KafkaVersion> nextRelease = request.target()
                .or(() -> Optional.ofNullable(nextStarts.get(node)).flatMap(NextStart::release));
        boolean nextReleaseResets =
                nextRelease.map(StartHazards::resetsRetention).orElse(runningReleaseResets);
        if (nextReleaseResets) {
            lostTimes.put(node, RetentionReset.lostTimes(broker.after()));
        }
        Optional<ReleaseLine> line =
                nextRelease.map(KafkaVersion::line).or(() -> running.flatMap(DetectedVersion::line));
        if (!removedCordonedDirs(node).isEmpty()) {
            startBugs.add(StaleCordon.KEY);
            return StartSettings.worstCaseAfterRejection(broker.after());
        }
        // A rejected thread count can cost the broker all its dynamic configs.
        if (line.flatMap(release -> StartHazards.threadCountAtRiskOnEveryStart(broker.after(), release))
                .isPresent()) {
            startBugs.add(ThreadCounts.BUG);
            return StartSettings.worstCaseAfterRejection(broker.after());
        }
        // The bug shortens a longer or unlimited retention to seven days. That is no change if the bug has already
        // reset the retention of the running broker.
        boolean isLostAlready = runningReleaseResets
                && RetentionReset.lostTimes(broker.before()).containsKey(RetentionReset.RETENTION_KEY);
        if (nextReleaseResets
                && !isLostAlready
                && StartSettings.lostRetention(broker.after()).isPresent()) {
            startBugs.add(RetentionReset.BUG);
            return StartSettings.withSevenDayRetention(broker.after());
        }
        return broker.after();
    }

    /** Returns the directories that a broker's dynamic cordon names, and that its next start takes out of its log dirs. */
    List<String> removedCordonedDirs(int node) {
        Broker broker = brokers.get(node);
        if (broker == null) {
            return List.of();
        }
        List<String> removed = StaleCordon.missingDirs(broker.after());
        // A broker whose cordon is stale already loses nothing more.
        return StaleCordon.missingDirs(broker.before()).isEmpty() ? removed : List.of();
    }

    /** Returns the changes of pins that the run has to make. */
    public List<PinChange> pinChanges() {
        return pinChanges;
    }

    /** Returns the Kafka bugs, as text for messages, whose effects are part of {@link #inheritedChanges()}. */
    Set<String> startBugs() {
        return startBugs;
    }

    /**
     * Returns, by broker, the retention and roll times that it may lose when it starts ({@link RetentionReset}). With ZooKeeper, a start
     * loses none.
     */
    Map<Integer, Map<String, Long>> lostTimes() {
        return lostTimes;
    }

    /** Whether the effect of a key's change can be predicted: it gets no new value, or one that Kafka can parse and that has no variable. */
    boolean isJudgeable(int node, String key) {
        String value = changeFor(node).set().get(key);
        return value == null
                || (!BrokerKeys.hasVariable(value)
                        && BrokerKeys.expectedIfInvalid(key, value).isEmpty());
    }

    Map<Integer, NodeRole> roles() {
        return roles;
    }

    /** Returns the change of each node's file. Has an entry for every node, including dedicated controllers. */
    Map<Integer, ConfigChange> changes() {
        return changes;
    }

    ConfigChange changeFor(int node) {
        return changes.getOrDefault(node, ConfigChange.NONE);
    }

    Map<Integer, Broker> brokers() {
        return brokers;
    }

    /** Returns the topic configs that change because the topics inherit them from their brokers. */
    List<InheritedChange> inheritedChanges() {
        return inheritedChanges;
    }

    /** The changes of retention and cleanup policy that topics inherit when the request is rolled back. */
    List<InheritedChange> rollbackRetentionChanges() {
        return rollbackRetentionChanges;
    }

    /** Returns the highest {@code min.insync.replicas} that a topic has during the run: its current value, or a new one that it inherits. */
    int highestMinIsr(String topic, int currentMinIsr) {
        return Math.max(currentMinIsr, newMinIsrByTopic.getOrDefault(topic, currentMinIsr));
    }
}
