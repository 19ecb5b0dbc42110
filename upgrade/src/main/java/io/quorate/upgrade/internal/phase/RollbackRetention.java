// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.phase;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.cluster.Observed;
import io.quorate.internal.bugs.RetentionReset;
import io.quorate.internal.bugs.StartSettings;
import io.quorate.internal.bugs.ThreadCounts;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.risk.InheritedChange;
import io.quorate.internal.risk.RecordLoss;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.roll.LossConsent;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PinChange;
import io.quorate.upgrade.plan.internal.StartHazards;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.Era;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Ends a rollback that would delete records because of one of the {@link StartHazards}: Kafka bugs by which a starting KRaft broker uses a
 * shorter retention than its configs say. The previous release may have such a bug, or the previous settings may trigger one.
 *
 * <p>It first lets {@link KeptRetention} decide which values stay, because the prediction depends on them.
 *
 * <p>The rollback calls this before its undo roll, and before it rolls back controllers to regain a quorum. The plan cannot decide it,
 * because dynamic configs may have changed since the plan was made.
 */
record RollbackRetention(RunContext context, Roll undoRoll) {
    /**
     * Like {@link #requireNoRecordsLost(Consumer)}, for the repair of a quorum. That goes on with a warning if a node is interrupted or
     * down and no broker reports its configs, because the brokers may need the quorum in order to respond.
     */
    void requireNoRecordsLost() {
        if (keepValuesAndNeedPrediction()) {
            Observed<Map<Integer, BrokerSettings>> brokers = RequiredReads.tryOnce(context.gateway()::brokerSettings);
            boolean mayNeedRepair = !context.journal().interruptedNodes().isEmpty()
                    || !context.stoppedNodesOfRun().isEmpty()
                    || RunStoppedException.firstDenial(brokers.gaps()).isPresent();
            if (!isRead(brokers) && (mayNeedRepair || !mayStopBroker())) {
                warnOfUncheckedRetention(brokers);
            } else {
                requireNoLoss(isRead(brokers) ? brokers.orElse(Map.of()) : awaitBrokerSettings(), heldBack -> {});
            }
        }
    }

    /**
     * Ends the run if a topic would lose records, or if a running broker awaits its rollback and no broker reports its configs. If a broker
     * would meet a bug but no records would be deleted, only warns.
     *
     * @param restoreStoppedNodesExcept runs before a refusal or a wait, so that neither keeps nodes down. It gets the brokers that would
     *     meet a bug
     */
    void requireNoRecordsLost(Consumer<Set<Integer>> restoreStoppedNodesExcept) {
        if (!keepValuesAndNeedPrediction()) {
            return;
        }
        Observed<Map<Integer, BrokerSettings>> brokers = RequiredReads.tryOnce(context.gateway()::brokerSettings);
        if (isRead(brokers)) {
            requireNoLoss(brokers.orElse(Map.of()), restoreStoppedNodesExcept);
        } else if (new LossConsent(context.plan(), context.journal()).hasNewReason() || !mayStopBroker()) {
            warnOfUncheckedRetention(brokers);
        } else {
            restoreStoppedNodesExcept.accept(Set.of());
            requireNoLoss(awaitBrokerSettings(), restoreStoppedNodesExcept);
        }
    }

    /** Whether a broker that is not known to be down has something to undo. */
    private boolean mayStopBroker() {
        return context.plan().brokerIds().stream().anyMatch(node -> {
            NodeStatus status = context.status(node);
            boolean hasOtherRelease = undoRoll.version().isPresent()
                    && status.version().isPresent()
                    && !status.version().equals(undoRoll.version());
            return !status.isStopped()
                    && (hasOtherRelease || context.journal().node(node).awaitsRollback());
        });
    }

    /** Lets {@link KeptRetention} decide. Returns false for a cluster with ZooKeeper, whose brokers have none of the bugs. */
    private boolean keepValuesAndNeedPrediction() {
        KeptRetention kept = new KeptRetention(context, undoRoll);
        kept.keepValuesThatHoldRecords();
        kept.skipNodesWithNothingToRestore();
        return context.plan().era() == Era.KRAFT;
    }

    private void requireNoLoss(Map<Integer, BrokerSettings> brokers, Consumer<Set<Integer>> beforeRefusal) {
        Map<Integer, InheritedChange.Defaults> defaultsByBroker = new TreeMap<>();
        Set<String> causes = new TreeSet<>();
        for (int node : context.plan().brokerIds()) {
            // A broker that is down is assumed to have the settings of another, without the thread counts that are set
            // dynamically for that broker alone.
            Optional.ofNullable(brokers.get(node))
                    .or(() -> brokers.values().stream()
                            .findFirst()
                            .map(other ->
                                    StartSettings.withoutValuesAt(other, Source.DYNAMIC_BROKER, ThreadCounts.KEYS)))
                    .flatMap(broker -> predictDefaultsAndAddCause(node, broker, causes))
                    .ifPresent(found -> defaultsByBroker.put(node, found));
        }
        Set<String> affectedTopics = defaultsByBroker.isEmpty() ? Set.of() : topicsThatLoseRecords(defaultsByBroker);
        if (!affectedTopics.isEmpty()) {
            List<String> reasons = new ArrayList<>(List.of("The rollback would delete records of "
                    + Text.named("topic", affectedTopics) + ", so no node was stopped."));
            reasons.addAll(causes);
            reasons.add("Then repeat the call.");
            reasons.addAll(RunStoppedException.reasonsIfBlocked(() -> beforeRefusal.accept(defaultsByBroker.keySet())));
            throw RunStoppedException.blocked(Problem.Kind.UNSAFE, reasons);
        }
        causes.forEach(context.tracker()::warn);
    }

    /** One broker is enough, because it stands for those that cannot be read. */
    private static boolean isRead(Observed<Map<Integer, BrokerSettings>> brokers) {
        return brokers.isComplete() || !brokers.orElse(Map.of()).isEmpty();
    }

    private Map<Integer, BrokerSettings> awaitBrokerSettings() {
        try {
            return new RequiredReads(context).read("the brokers' retention", () -> {
                Observed<Map<Integer, BrokerSettings>> brokers =
                        context.gateway().brokerSettings();
                return isRead(brokers) ? Observed.present(brokers.orElse(Map.of())) : brokers;
            });
        } catch (RunStoppedException unread) {
            if (unread.outcome() != Outcome.BLOCKED) {
                throw unread;
            }
            throw unread.followedBy(
                    "The rollback could not check whether the brokers keep their retention, so it stopped no node. "
                            + new LossConsent(context.plan(), context.journal()).adviceOnAcceptingLoss());
        }
    }

    private void warnOfUncheckedRetention(Observed<?> brokers) {
        context.tracker()
                .warnOfUnverified(
                        brokers.gaps().getFirst(),
                        "Could not check whether the brokers keep their retention in the rollback: "
                                + brokers.gaps().getFirst().describe() + ".");
    }

    /**
     * Predicts how a broker starts after its rollback. If it would meet a bug, adds the cause and its remedy to {@code causes}, and returns
     * the defaults that topics should inherit from it together with those that they would inherit. Otherwise returns empty.
     */
    private Optional<InheritedChange.Defaults> predictDefaultsAndAddCause(
            int node, BrokerSettings currentSettings, Set<String> causes) {
        Optional<KafkaVersion> runningRelease = context.status(node).version();
        if (!context.journal().mayBeUpdated(node)
                && (undoRoll.version().isEmpty() || runningRelease.equals(undoRoll.version()))) {
            // The rollback has nothing to undo on this broker.
            return Optional.empty();
        }
        BrokerSettings restoredSettings =
                Changes.settingsAfter(new PreviousSettings(context, node).knownValues(), currentSettings);
        Optional<KafkaVersion> release = undoRoll.version().or(() -> runningRelease);
        // First bug: a dynamic thread count is more than twice or less than half the one in the restored file, so the
        // broker rejects it, and its other dynamic configs with it.
        Optional<ThreadCounts.Jump> rejectedCount =
                release.flatMap(known -> StartHazards.threadCountAtRiskOnEveryStart(restoredSettings, known.line()));
        if (rejectedCount.isPresent()) {
            boolean isPerBroker = rejectedCount.get().perBroker();
            causes.add(
                    "After the rollback, " + (isPerBroker ? "broker " + node + " rejects its" : "brokers reject their")
                            + " dynamic configs (" + ThreadCounts.BUG
                            + "). Set " + (isPerBroker ? "that broker's" : "the cluster's") + " dynamic "
                            + rejectedCount.get().key() + " to between half and twice its static value of "
                            + rejectedCount.get().file() + " with quorate.configs().");
            return Optional.of(InheritedChange.Defaults.of(
                    restoredSettings, StartSettings.worstCaseAfterRejection(restoredSettings)));
        }
        // Second bug: with any dynamic log config, a retention in hours or minutes becomes seven days.
        boolean mayResetRetention =
                release.map(StartHazards::resetsRetention).orElseGet(() -> RetentionReset.mayAffect(currentSettings));
        Optional<Long> lostRetention =
                StartSettings.lostRetention(restoredSettings).filter(time -> mayResetRetention);
        lostRetention.ifPresent(time -> causes.add(
                "After the rollback, brokers with a dynamic log setting use seven days instead of their retention in hours or minutes ("
                        + RetentionReset.BUG + "). Pin the longest retention of any broker: "
                        + PinChange.describeCall(PinChange.CLUSTER, RetentionReset.RETENTION_KEY, time) + "."));
        return lostRetention.map(time ->
                InheritedChange.Defaults.of(restoredSettings, StartSettings.withSevenDayRetention(restoredSettings)));
    }

    /** Returns the topics that hold records which they would lose under the predicted defaults. */
    private Set<String> topicsThatLoseRecords(Map<Integer, InheritedChange.Defaults> defaultsByBroker) {
        ClusterState state = new RequiredReads(context).readState("the topics", observed -> List.of(observed.topics()));
        List<InheritedChange> changes =
                InheritedChange.findAll(state, StartHazards.RETENTION_KEYS, defaultsByBroker, Optional.empty());
        // This state has no log sizes, so every log may exceed a limit in bytes, with or without tiered storage.
        return RecordLoss.findTopicsAtRisk(changes, state, context.gateway()::oldestRecords, true);
    }
}
