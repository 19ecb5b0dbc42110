// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue;
import io.quorate.cluster.Observed;
import io.quorate.internal.config.BrokerKeys;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.EffectiveConfigs;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.config.Tiering;
import io.quorate.internal.risk.InheritedChange;
import io.quorate.internal.risk.RecordLoss;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.secret.Secrets;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.lifecycle.SwapOrder;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.FileValues;
import io.quorate.upgrade.plan.internal.PendingEdits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which values a rollback keeps: a longer retention, or tiered storage, if the previous value would delete records. It journals
 * them as {@link KeptSettings}, which take the place of the previous values. What cannot be kept is left to {@code RollbackCheck}, which
 * blocks. {@link RollbackRetention} calls it before the undo roll, and {@link PreviousSettings} before it restores a node, because a repair
 * may come earlier, and records age during the roll.
 *
 * <p>If one broker would delete records, every broker keeps its longer value, because partitions move between them. It waits for no read,
 * so that it cannot hold up a repair. If the topics cannot be read, they are assumed to need the value, unless this call has judged
 * them before. Otherwise a cluster whose only broker is stopped for its restore would always keep the value.
 */
record KeptRetention(RunContext context, Roll undoRoll) {
    private static final List<String> RETENTION_LIMITS = List.of("retention.ms", "retention.bytes");

    /** A broker with tiered storage needs these settings too. */
    private static final List<String> TIERING_PREFIXES = List.of("remote.log.", "rsm.config.", "rlmm.config.");

    /** Stands for the brokers' settings if none can be read. */
    private static final BrokerSettings KAFKA_DEFAULTS = new BrokerSettings(Map.of(
            "log.retention.hours", List.of(new ConfigValue("168", ConfigValue.Source.DEFAULT)),
            "log.retention.bytes", List.of(new ConfigValue("-1", ConfigValue.Source.DEFAULT))));

    /**
     * A broker that the rollback would change.
     *
     * @param presentValues its values of the keys that the run has changed
     * @param isOnlyStaged whether it is a pod that the run has not given the new values, which its template may have all the same
     */
    private record Broker(
            int node,
            ConfigChange presentValues,
            BrokerSettings present,
            BrokerSettings restored,
            boolean isOnlyStaged) {
        InheritedChange.Defaults defaults() {
            return InheritedChange.Defaults.of(present, restored);
        }

        boolean shortens(String limit) {
            return InheritedChange.findForKey(InheritedConfigs.UNOBSERVED_TOPIC, Optional.empty(), defaults(), limit)
                    .filter(KeptRetention::mayDeleteRecords)
                    .isPresent();
        }

        boolean losesTiering() {
            return Tiering.isEnabled(present) && !Tiering.isEnabled(restored);
        }
    }

    /** Journals the values to keep, and names them. Sends no request unless the run has changed a retention or tiered storage. */
    void keepValuesThatHoldRecords() {
        if (!context.isRollingBack()
                || context.plan().brokerIds().stream()
                        .flatMap(node -> previous(node).changedKeys().stream())
                        .noneMatch(key -> key.equals(Tiering.BROKER_ENABLE_KEY)
                                || RETENTION_LIMITS.stream().anyMatch(limit -> setsLimit(key, limit)))) {
            return;
        }
        Map<Integer, BrokerSettings> online =
                RequiredReads.tryOnce(context.gateway()::brokerSettings).orElse(Map.of());
        List<Broker> brokers = describeChangedBrokers(online);
        boolean isClusterRead = !online.isEmpty();
        if (brokers.stream()
                .anyMatch(broker ->
                        broker.losesTiering() || RETENTION_LIMITS.stream().anyMatch(broker::shortens))) {
            Optional<ClusterState> state = RequiredReads.tryOnce(
                            () -> Observed.present(context.gateway().observeAll()))
                    .value()
                    .filter(observed -> observed.topics().value().isPresent());
            isClusterRead &= state.isPresent();
            if (state.isPresent() || !context.retentionJudgement().hasReadCluster()) {
                RETENTION_LIMITS.forEach(limit -> keepLimitIfNeeded(limit, brokers, state));
                keepTieringIfNeeded(brokers, state);
            }
        }
        if (isClusterRead) {
            context.retentionJudgement().recordThatClusterWasRead();
        }
        warnOfKeptValues();
    }

    private List<Broker> describeChangedBrokers(Map<Integer, BrokerSettings> online) {
        List<Broker> brokers = new ArrayList<>();
        for (int node : context.plan().brokerIds()) {
            Set<String> keys = previous(node).changedKeys();
            ConfigChange planned = context.plan().change(node);
            boolean mayBeUpdated = context.journal().mayBeUpdated(node);
            boolean isPod = context.lifecycle().swapOrder() == SwapOrder.INSTALL_STOP_START;
            if (keys.isEmpty() || (!mayBeUpdated && !isPod)) {
                continue;
            }
            BrokerSettings reported = online.get(node);
            FileValues seen = reported != null
                    ? FileValues.loadedBy(reported)
                    : context.readNextStart(node).map(FileValues::validIn).orElse(FileValues.UNKNOWN);
            FileValues values = FileValues.writtenBy(planned).with(seen).only(keys::contains);
            // A broker that is down is assumed to have the other settings of one that runs.
            BrokerSettings base = reported != null
                    ? reported
                    : online.values().stream().findFirst().orElse(KAFKA_DEFAULTS);
            BrokerSettings present = Changes.settingsAfter(values.asChange(), base);
            BrokerSettings restored = Changes.settingsAfter(valuesAfterRollback(node), present);
            boolean isOnlyStaged = isPod
                    && InheritedChange.Defaults.of(present, restored)
                            .equals(InheritedChange.Defaults.of(present, present))
                    && Tiering.isEnabled(present) == Tiering.isEnabled(restored);
            if (isOnlyStaged) {
                values = values.with(planned);
                present = Changes.settingsAfter(planned, base);
            }
            // A broker reports the value of a reference, and the file must keep the reference.
            Map<String, String> references = new TreeMap<>(planned.set());
            references.values().removeIf(value -> !BrokerKeys.hasVariable(value));
            brokers.add(new Broker(
                    node, values.with(FileValues.setting(references)).asChange(), present, restored, isOnlyStaged));
        }
        return brokers;
    }

    /** A broker that did not report its previous values is assumed to have had those of the others. */
    private ConfigChange valuesAfterRollback(int node) {
        ConfigChange ofOthers = context.plan().brokerIds().stream()
                .map(other -> previous(other).journaledValues())
                .reduce(ConfigChange.NONE, Changes::merge);
        return Changes.merge(
                filterKeys(ofOthers, previous(node).unknownKeys()::contains),
                previous(node).valuesToRestore());
    }

    private void keepLimitIfNeeded(String limit, List<Broker> brokers, Optional<ClusterState> state) {
        List<Broker> shortened =
                brokers.stream().filter(broker -> broker.shortens(limit)).toList();
        List<Broker> updated =
                shortened.stream().filter(broker -> !broker.isOnlyStaged()).toList();
        if (!updated.isEmpty()
                && state.map(observed -> deletesRecords(observed, limit, updated))
                        .orElse(true)) {
            keep(shortened, key -> setsLimit(key, limit));
        }
    }

    private boolean deletesRecords(ClusterState state, String limit, List<Broker> brokers) {
        var defaults = brokers.stream().collect(Collectors.toMap(Broker::node, Broker::defaults));
        boolean isTieringEnabled = brokers.stream().anyMatch(broker -> Tiering.isEnabled(broker.present()));
        List<InheritedChange> changes =
                InheritedChange.findAll(state, Set.of(limit), defaults, Optional.empty()).stream()
                        .filter(KeptRetention::mayDeleteRecords)
                        .toList();
        return changes.stream().anyMatch(InheritedChange::isOfUnobservedTopics)
                || !RecordLoss.findTopicsAtRisk(changes, state, context.gateway()::oldestRecords, isTieringEnabled)
                        .isEmpty();
    }

    /**
     * Keeps tiered storage if a topic uses it. Unlike a longer retention, it can be the reason why a broker does not start. So if the
     * topics are unknown, it is kept only if a broker has completed its restart with it.
     */
    private void keepTieringIfNeeded(List<Broker> brokers, Optional<ClusterState> state) {
        List<Broker> tiered = brokers.stream().filter(Broker::losesTiering).toList();
        boolean isUsed = state.stream()
                .anyMatch(observed -> observed.topics().orElse(Map.of()).keySet().stream()
                        .anyMatch(topic -> EffectiveConfigs.of(observed, topic).isTiered()));
        boolean areTopicsKnown = state.filter(observed -> observed.topicConfigs()
                                .isComplete()
                        && InheritedConfigs.gapThatMayHideTopics(observed).isEmpty())
                .isPresent();
        if (tiered.stream()
                        .filter(broker -> !broker.isOnlyStaged())
                        .anyMatch(broker -> isUsed
                                || (!areTopicsKnown
                                        && context.journal().node(broker.node()).isForwardRestartDone()))
                && tiered.stream().allMatch(this::canKeepTiering)) {
            keep(tiered, key -> TIERING_PREFIXES.stream().anyMatch(key::startsWith));
        }
    }

    /**
     * Tiered storage cannot be kept if the previous release lacks it, if the journal would have to hold a secret, or if it may need other
     * changed settings: a listener, or those under a prefix of the user's choice.
     */
    private boolean canKeepTiering(Broker broker) {
        return undoRoll.version().stream()
                        .allMatch(release ->
                                BrokerKeys.isKnown(Tiering.BROKER_ENABLE_KEY, release.major(), release.minor()))
                && previous(broker.node()).changedKeys().stream()
                        .noneMatch(key -> key.endsWith("listeners") || key.endsWith(".impl.prefix"))
                && broker.presentValues().set().entrySet().stream()
                        .filter(setting -> TIERING_PREFIXES.stream().anyMatch(setting.getKey()::startsWith))
                        .noneMatch(setting -> Secrets.isSecret(setting.getKey(), setting.getValue()));
    }

    /** Dedicated controllers keep the same keys, so that they need no restart for them. */
    private void keep(List<Broker> brokers, Predicate<String> isKept) {
        brokers.forEach(broker ->
                addKeptValues(broker.node(), filterKeys(broker.presentValues(), isKept), broker.isOnlyStaged()));
        context.plan().nodeIds().stream()
                .filter(node -> !context.plan().brokerIds().contains(node)
                        && context.journal().mayBeUpdated(node))
                .forEach(node -> addKeptValues(node, filterKeys(context.plan().change(node), isKept), false));
    }

    private void addKeptValues(int node, ConfigChange values, boolean areOnlyStaged) {
        KeptSettings kept = new KeptSettings(context.journal(), node);
        ConfigChange merged = Changes.merge(kept.values(), values);
        if (!merged.equals(kept.values())) {
            kept.record(merged, areOnlyStaged);
        }
    }

    private void warnOfKeptValues() {
        Map<List<ConfigChange>, Set<Integer>> nodesByValues = new LinkedHashMap<>();
        for (int node : context.plan().nodeIds()) {
            ConfigChange kept = new KeptSettings(context.journal(), node).values();
            if (!kept.isEmpty()) {
                ConfigChange before = filterKeys(previous(node).journaledValues(), Changes.keys(kept)::contains);
                nodesByValues
                        .computeIfAbsent(List.of(kept, before), _ -> new TreeSet<>())
                        .add(node);
            }
        }
        nodesByValues.forEach((values, nodes) -> context.tracker()
                .warn("The rollback keeps these settings on " + Text.named("node", nodes)
                        + ", because the previous ones could delete records: "
                        + values.get(0).describe() + ". To go back all the same, start a restart with "
                        + (values.get(1).isEmpty()
                                ? "the previous values"
                                : "this change: " + values.get(1).describe())
                        + ". If that deletes records, it needs override(PreflightCheck.DATA_LOSS, reason)."));
    }

    /**
     * Records the rollback of each node as done that keeps all that the run has changed on it. The roll still restarts such a node if it
     * reports other settings.
     */
    void skipNodesWithNothingToRestore() {
        for (int node : context.plan().nodeIds()) {
            if (context.journal().mayBeUpdated(node) && hasNothingToRestore(node)) {
                context.journal().recorderOf(Roll.Purpose.BACK, node).recordDone();
            }
        }
    }

    private boolean hasNothingToRestore(int node) {
        ConfigChange kept = new KeptSettings(context.journal(), node).values();
        if (kept.isEmpty()
                || !context.journal().node(node).isForwardRestartDone()
                || context.journal().interruptedNodes().contains(node)) {
            return false;
        }
        Predicate<String> isRestored = key -> !Changes.keys(kept).contains(key);
        NodeStatus status = context.status(node);
        FileValues keptValues = FileValues.writtenBy(kept).only(PendingEdits.COMPARED_KEYS::contains);
        return status.isRunning()
                && (context.plan().request().target().isEmpty()
                        || (status.version().isPresent() && status.version().equals(undoRoll.version())))
                && previous(node).unknownKeys().stream().noneMatch(isRestored)
                && filterKeys(previous(node).journaledValues(), isRestored)
                        .equals(filterKeys(context.plan().change(node), isRestored))
                // The revert of another pod may have taken the values out of a shared template.
                && context.readNextStart(node).stream()
                        .allMatch(file -> PendingEdits.between(keptValues, file, ConfigChange.NONE)
                                .isEmpty());
    }

    /** A value that is not a number is no longer retention, and may be what keeps its broker from starting. */
    private static boolean mayDeleteRecords(InheritedChange change) {
        return change.before().stream().anyMatch(value -> value.value().strip().matches("-?\\d+"))
                && change.risksDataLoss();
    }

    private static boolean setsLimit(String brokerKey, String limit) {
        return InheritedConfigs.topicKeyOf(brokerKey).equals(Optional.of(limit));
    }

    private PreviousSettings previous(int node) {
        return new PreviousSettings(context, node);
    }

    static ConfigChange filterKeys(ConfigChange change, Predicate<String> isIncluded) {
        return FileValues.writtenBy(change).only(isIncluded).asChange();
    }
}
