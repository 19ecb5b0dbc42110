// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.plan;

import io.quorate.cluster.Observed;
import io.quorate.internal.BrokerKeys;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.RetentionReset;
import io.quorate.internal.ThreadCounts;
import io.quorate.internal.config.InheritedChange;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.PinRules;
import io.quorate.upgrade.plan.internal.StartHazards;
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

/** The settings of each broker before and after a request, and what topics inherit of the difference. */
final class RestartedSettings {
    private static final String MIN_ISR = "min.insync.replicas";

    /** A broker whose settings could not be read has none before. */
    record Broker(BrokerSettings before, BrokerSettings after) {
        boolean isRead() {
            return !before.values().isEmpty();
        }
    }

    private final Map<Integer, NodeRole> roles;
    private final Map<Integer, ConfigChange> changes = new TreeMap<>();
    private final Map<Integer, Broker> brokers = new TreeMap<>();
    private final List<InheritedChange> inherited;
    private final List<InheritedChange> retentionOfRollback;
    private final Map<String, Integer> minIsr = new HashMap<>();
    private final Map<Integer, Map<String, Long>> lostTimes = new TreeMap<>();
    private final List<PinChange> pins;
    private final Set<String> startBugs = new TreeSet<>();

    private final Map<Integer, NextStart> nextStarts = new TreeMap<>();
    private final Map<Integer, ConfigChange> edits = new TreeMap<>();

    /** Of the request alone. */
    RestartedSettings(UpgradeSurvey survey, UpgradeRequest request) {
        this(survey, request, Map.of());
    }

    /** As if the request also had the edits that wait in the nodes' files, except that those move no pin. */
    static RestartedSettings withPendingEdits(UpgradeSurvey survey, UpgradeRequest request) {
        return new RestartedSettings(survey, request, survey.nextStarts());
    }

    private RestartedSettings(
            UpgradeSurvey survey, UpgradeRequest request, Map<Integer, Observed<NextStart>> reported) {
        this.roles = ClusterNodes.of(survey, request.controllers()).roles();
        roles.forEach((node, role) -> changes.put(node, Changes.of(request, node, role)));

        Set<Integer> ids =
                new TreeSet<>(survey.state().brokerConfigs().orElse(Map.of()).keySet());
        roles.keySet().stream()
                .filter(node -> roles.get(node) != NodeRole.CONTROLLER)
                .forEach(ids::add);
        for (int node : ids) {
            BrokerSettings before = Optional.ofNullable(survey.brokerSettings().get(node))
                    .map(BrokerSettings::new)
                    .or(() -> Optional.ofNullable(survey.state()
                                    .brokerConfigs()
                                    .orElse(Map.of())
                                    .get(node))
                            .map(BrokerSettings::of))
                    .orElseGet(() -> new BrokerSettings(Map.of()));
            ConfigChange change = changes.getOrDefault(node, request.change());
            brokers.put(node, new Broker(before, Changes.applied(change, before)));
        }
        Map<Integer, BrokerSettings> withSynonyms = new TreeMap<>();
        survey.brokerSettings().forEach((node, values) -> withSynonyms.put(node, new BrokerSettings(values)));
        this.pins = pinRules().find(withSynonyms);
        reported.forEach((node, next) -> next.value()
                .filter(any -> isStoppedByRun(survey, request, node))
                .ifPresent(known -> nextStarts.put(node, known)));
        withSynonyms.forEach(this::addEdits);
        Set<String> keys = new TreeSet<>();
        ids.forEach(node -> Changes.keys(changes.getOrDefault(node, request.change())).stream()
                .filter(key -> isJudgeable(node, key))
                .forEach(keys::add));
        brokers.replaceAll((node, broker) ->
                broker.isRead() ? new Broker(broker.before(), withPins(node, broker.after(), pin -> true)) : broker);
        // A broker that is down is taken to be like the others.
        boolean anyRead = brokers.values().stream().anyMatch(Broker::isRead);
        Map<Integer, InheritedChange.Defaults> defaults = new TreeMap<>();
        Map<Integer, InheritedChange.Defaults> back = new TreeMap<>();
        brokers.forEach((node, broker) -> {
            BrokerSettings started = survey.era() == Era.KRAFT && request.restarts(node)
                    ? worstCase(survey, request, node, broker)
                    : broker.after();
            if ((broker.isRead() || !anyRead) && (!change(node).isEmpty() || !started.equals(broker.before()))) {
                defaults.put(node, InheritedChange.Defaults.of(broker.before(), started));
                BrokerSettings restored = Changes.applied(edits.getOrDefault(node, ConfigChange.NONE), broker.before());
                back.put(node, InheritedChange.Defaults.of(started, withPins(node, restored, PinChange::isRaise)));
            }
        });
        Set<String> topicKeys = new TreeSet<>(InheritedChange.topicKeys(keys));
        Set<String> retentionKeys = new TreeSet<>(topicKeys);
        retentionKeys.retainAll(StartHazards.RETENTION);
        this.retentionOfRollback = InheritedChange.of(survey.state(), retentionKeys, back, Optional.empty());
        if (!startBugs.isEmpty()) {
            topicKeys.addAll(StartHazards.RETENTION);
        }
        this.inherited = InheritedChange.of(survey.state(), topicKeys, defaults, Optional.empty());
        inherited.stream()
                .filter(change -> change.key().equals(MIN_ISR) && !change.isOfUnseenTopics())
                .forEach(change -> change.after()
                        .map(value -> value.value().strip())
                        .filter(text -> text.matches("\\d{1,9}"))
                        .ifPresent(text -> minIsr.merge(change.topic().name(), Integer.valueOf(text), Math::max)));
    }

    /** A run does not stop a node that is down, nor a KRaft node that has the target and gets no settings. */
    private boolean isStoppedByRun(UpgradeSurvey survey, UpgradeRequest request, int node) {
        NodeRole role = roles.get(node);
        boolean isSkipped = survey.era() == Era.KRAFT
                && request.target().isPresent()
                && change(node).isEmpty()
                && request.target()
                        .equals(Optional.ofNullable(survey.statuses().get(node)).flatMap(NodeStatus::version));
        return role != null && Changes.restarts(request, node, role) && !isSkipped && !survey.isStopped(node);
    }

    private void addEdits(int node, BrokerSettings running) {
        NextStart next = nextStarts.get(node);
        ConfigChange edit = next == null
                ? ConfigChange.NONE
                : PendingEdits.between(PendingEdits.loaded(running, PendingEdits.KEYS), next, change(node));
        if (!edit.isEmpty()) {
            edits.put(node, edit);
            changes.merge(node, edit, Changes::merge);
            brokers.put(node, new Broker(running, Changes.applied(change(node), running)));
        }
    }

    /** Of the nodes that the run stops, as far as they were read. */
    Map<Integer, NextStart> nextStarts() {
        return nextStarts;
    }

    /** The pending edits of the brokers that have any. They are part of {@link #changes()}. */
    Map<Integer, ConfigChange> edits() {
        return edits;
    }

    PinRules pinRules() {
        Map<Integer, BrokerSettings> after = new TreeMap<>();
        brokers.forEach((node, broker) -> after.put(node, broker.after()));
        return new PinRules(after, this::change);
    }

    private BrokerSettings withPins(int node, BrokerSettings broker, Predicate<PinChange> filter) {
        BrokerSettings changed = broker;
        for (PinChange pin : pins) {
            changed = filter.test(pin) ? pin.applyTo(node, changed) : changed;
        }
        return changed;
    }

    /** The settings that a KRaft broker uses after its start. Records the {@link StartHazards} that it meets. */
    private BrokerSettings worstCase(UpgradeSurvey survey, UpgradeRequest request, int node, Broker broker) {
        Optional<DetectedVersion> running =
                Optional.ofNullable(survey.versions().get(node));
        boolean resetsNow = running.flatMap(DetectedVersion::exact)
                .map(StartHazards::resetsRetention)
                .orElseGet(() -> RetentionReset.mayAffect(broker.before()));
        Optional<KafkaVersion> next = request.target()
                .or(() -> Optional.ofNullable(nextStarts.get(node)).flatMap(NextStart::release));
        boolean resets = next.map(StartHazards::resetsRetention).orElse(resetsNow);
        if (resets) {
            lostTimes.put(node, RetentionReset.lost(broker.after()));
        }
        Optional<ReleaseLine> line = next.map(KafkaVersion::line).or(() -> running.flatMap(DetectedVersion::line));
        if (line.flatMap(release -> StartHazards.certainRejection(broker.after(), release))
                .isPresent()) {
            startBugs.add(ThreadCounts.BUG);
            return StartHazards.afterRejection(broker.after());
        }
        boolean isLostAlready =
                resetsNow && RetentionReset.lost(broker.before()).containsKey(RetentionReset.RETENTION);
        if (resets
                && !isLostAlready
                && StartHazards.lostRetention(broker.after()).isPresent()) {
            startBugs.add(RetentionReset.BUG);
            return StartHazards.withSevenDays(broker.after());
        }
        return broker.after();
    }

    List<PinChange> pins() {
        return pins;
    }

    /** The bugs whose effects are part of {@link #inherited()}. */
    Set<String> startBugs() {
        return startBugs;
    }

    /** By broker, the times that it may lose when it starts ({@link RetentionReset}). With ZooKeeper, a start loses none. */
    Map<Integer, Map<String, Long>> lostTimes() {
        return lostTimes;
    }

    /** Whether the new value is one that Kafka can parse, and is known here. */
    boolean isJudgeable(int node, String key) {
        String value = change(node).set().get(key);
        return value == null
                || (!BrokerKeys.hasVariable(value)
                        && BrokerKeys.complaint(key, value).isEmpty());
    }

    Map<Integer, NodeRole> roles() {
        return roles;
    }

    /** Has an entry for every node. */
    Map<Integer, ConfigChange> changes() {
        return changes;
    }

    ConfigChange change(int node) {
        return changes.getOrDefault(node, ConfigChange.NONE);
    }

    Map<Integer, Broker> brokers() {
        return brokers;
    }

    List<InheritedChange> inherited() {
        return inherited;
    }

    /** The changes of retention and cleanup policy that topics inherit when the request is rolled back. */
    List<InheritedChange> retentionOfRollback() {
        return retentionOfRollback;
    }

    /** The highest {@code min.insync.replicas} that a topic has during the run. */
    int highestMinIsr(String topic, int now) {
        return Math.max(now, minIsr.getOrDefault(topic, now));
    }
}
