// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.ConfigValue.Source;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.bugs.IgnoredDefaults;
import io.quorate.internal.bugs.StartSettings;
import io.quorate.internal.bugs.ThreadCounts;
import io.quorate.internal.config.BrokerSettings;
import io.quorate.internal.config.InheritedConfigs;
import io.quorate.internal.text.Text;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.NodeHistory;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.migration.plan.internal.KraftStart;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.FileValues;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.plan.internal.UpgradeSurveyBuilder;
import io.quorate.upgrade.version.Era;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Stops a roll at the first broker that no longer uses its dynamic configs after its restart, be they the cluster's defaults or its own. A
 * starting broker that rejects one of them can drop the others too (see {@link IgnoredDefaults}). It then runs with the values of its file,
 * such as a shorter retention, and without this check the roll would do the same to every broker.
 *
 * <p>{@link NodeRoller} calls {@link #beforeStop} once the gate has admitted a wave, and {@link #afterStart} once its nodes have rejoined.
 * If the file's values delete records, the broker gets an {@link UrgentStop}, and the {@link StartCheck} keeps it down until its file is
 * corrected. Configs that it already ignored before its stop only cause a warning, and so does any other loss in the rollback of a migration.
 *
 * <p>A migration also stops before a broker's first start in KRaft mode, if {@link KraftStart} finds that it would lose records or
 * listeners.
 */
record DynamicConfigsCheck(RunContext context, Roll roll) {
    /** How long a change of the defaults may take to reach a broker. */
    private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(10);

    /** Checks a first start in KRaft mode, and journals the dynamic configs that the running broker already ignores. */
    void beforeStop(NodeStep step) {
        if (roll.purpose() == Roll.Purpose.KRAFT_MODE
                && context.status(step.nodeId()).isRunning()) {
            requireSafeKraftStart(step.nodeId());
        }
        RunJournal journal = context.journal();
        NodeHistory history = journal.node(step.nodeId());
        // A second attempt keeps the entry of the first, because the first restart may have caused the loss.
        boolean isRepeatedRestart = history.isInterrupted()
                && history.restart(roll.purpose()).update().isBegun();
        if (step.role().isBroker()
                && !isRepeatedRestart
                && context.status(step.nodeId()).isRunning()) {
            String ignoredKeys = String.join(
                    ",", context.gateway().ignoredDefaults(step.nodeId()).orElse(List.of()));
            if (!ignoredKeys.equals(recordedIgnoredKeys(step))) {
                journal.recordIntent(
                        JournalKey.ignoredDefaults(roll.purpose(), step.nodeId()), Map.of("keys", ignoredKeys));
            }
        }
    }

    /**
     * Repeats the plan's check, because dynamic configs may have changed since, and a resumed run need not have a plan that passed. An
     * offline broker is not held up.
     */
    private void requireSafeKraftStart(int node) {
        Map<Integer, BrokerSettings> brokers =
                new RequiredReads(context).read("the configs of the brokers", context.gateway()::brokerSettings);
        if (!brokers.containsKey(node)) {
            return;
        }
        List<PreflightFinding> findings = new KraftStart(
                        brokers, context.plan().request().overrides())
                .findings(this::readSurveyWithOldestRecords);
        if (findings.stream().anyMatch(PreflightFinding::blocks)) {
            List<String> reasons = new ArrayList<>();
            findings.forEach(finding -> reasons.add(finding.describe()));
            reasons.add("Broker " + node
                    + " was not restarted in KRaft mode. Fix this and repeat the call, or call rollBack.");
            throw RunStoppedException.blockedAt(node, Problem.Kind.UNSAFE, reasons);
        }
    }

    private UpgradeSurvey readSurveyWithOldestRecords() {
        ClusterState state = new RequiredReads(context).readState("the topics", observed -> List.of(observed.topics()));
        return new UpgradeSurveyBuilder(state, Era.KRAFT)
                .oldestRecords(Observed.present(context.gateway()
                        .oldestRecords(state.topics().orElse(Map.of()).values())))
                .build();
    }

    /** Ends the run if the broker ignores a dynamic config that it did not ignore before. The next call checks the broker again. */
    void afterStart(NodeStep step) {
        int node = step.nodeId();
        // A broker whose start was rejected may have been stopped since.
        if (!step.role().isBroker() || new StartCheck(context, roll, node).hasRejectedStart()) {
            return;
        }
        List<String> ignoredBeforeStop = List.of(recordedIgnoredKeys(step).split(",", -1));
        // A change that is still spreading looks like a loss, so give new keys some time to disappear.
        Observed<List<String>> ignored = context.poller()
                .timeout(PROPAGATION_TIMEOUT)
                .until(
                        "the cluster's defaults",
                        () -> readIgnoredKeys(node),
                        observed -> ignoredBeforeStop.containsAll(observed.orElse(List.of())))
                .last();
        ignored.gaps()
                .forEach(gap -> context.tracker()
                        .warnOfUnverified(
                                gap,
                                "Could not check whether broker " + node + " uses its dynamic configs: "
                                        + gap.describe() + "."));
        List<String> ignoredKeys = ignored.orElse(List.of());
        if (ignoredKeys.isEmpty()) {
            forgetLostValues(node);
            return;
        }
        String text = "After its restart, broker " + node + " does not use the dynamic "
                + Text.plural(ignoredKeys.size(), "value", "values") + " of " + Text.list(ignoredKeys) + ": "
                + IgnoredDefaults.REMEDY
                + ".";
        List<String> lostKeys = new ArrayList<>(ignoredKeys);
        lostKeys.removeAll(ignoredBeforeStop);
        stopIfFileDeletesRecords(node, lostKeys, text);
        forgetLostValues(node);
        if (!lostKeys.isEmpty() && !NodeUpdate.leavesKraft(roll)) {
            throw FailedRestart.CHECK_AGAIN.prepareEndOfRoll(
                    context.tracker(),
                    step,
                    "lacks dynamic configs",
                    List.of(
                            text,
                            "No further nodes were restarted. The broker applies the values of its file until you fix this. Then repeat the call."));
        }
        context.tracker().warn(text);
    }

    /** Judges the loss of the dynamic values like an edit of a file that had them. */
    private void stopIfFileDeletesRecords(int node, List<String> lostKeys, String finding) {
        if (lostKeys.stream().noneMatch(InheritedConfigs.brokerKeys()::contains)) {
            return;
        }
        // The broker still lists the values that it has rejected.
        BrokerSettings configured =
                StartVerdict.readBrokerSettings(context, node).orElse(new BrokerSettings(Map.of()));
        Map<String, String> lostValues = new TreeMap<>();
        lostKeys.stream()
                .filter(key -> InheritedConfigs.brokerKeys().contains(key) && configured.isDynamic(key))
                .forEach(key -> configured.strongestValue(key).ifPresent(value -> lostValues.put(key, value.value())));
        BrokerSettings inUse = withoutDynamicValues(configured, lostKeys);
        StartVerdict verdict = judgeWithoutLostValues(node, lostValues, inUse, StartVerdict.readClusterState(context));
        if (!new LossConsent(context.plan(), context.journal()).covers(verdict)) {

            RecordedSettings.lostDynamicValues(context.journal(), roll, node)
                    .writeForNoProcess(FileValues.writtenBy(Changes.unchecked(lostValues, Set.of())));
            throw new UrgentStop(context, roll, node)
                    .stopAndExplain(
                            finding + " It has started with the values of its file instead.",
                            verdict,
                            describeCorrection(lostValues));
        }
    }

    /**
     * Returns the dynamic values that the broker lost at its last start and would lose again with this file; none if the file has other
     * thread counts, which may remove the cause. A value that is unreadable in the file may have been put there, and is left out.
     */
    Map<String, String> findValuesLostAgain(int node, FileValues fileValues) {
        RecordedSettings lost = RecordedSettings.lostDynamicValues(context.journal(), roll, node);
        ConfigChange edit = PendingEdits.between(
                RecordedSettings.expected(context.journal(), node).read(), fileValues.asNextStart(), ConfigChange.NONE);
        if (!lost.isOpen() || !Collections.disjoint(Changes.keys(edit), ThreadCounts.KEYS)) {
            return Map.of();
        }
        return PendingEdits.between(fileValues, lost.read().asNextStart(), ConfigChange.NONE)
                .set();
    }

    /** Returns why the broker must not start with {@code settings} if it ignores these dynamic values again; nothing if it may. */
    List<String> obstaclesToStart(
            int node, Map<String, String> lostValues, BrokerSettings settings, ClusterState state) {
        StartVerdict verdict =
                judgeWithoutLostValues(node, lostValues, withoutDynamicValues(settings, lostValues.keySet()), state);
        LossConsent consent = new LossConsent(context.plan(), context.journal());
        return consent.covers(verdict)
                ? List.of()
                : List.of(
                        "Broker " + node + " was not started, because it would delete records with the values of its"
                                + " file. After its last start it used them instead of its dynamic ones.",
                        verdict.describeLosses("Before its next start, " + describeCorrection(lostValues)
                                + ". Then repeat the call, which starts it."),
                        consent.adviceOnAcceptingLoss());
    }

    private StartVerdict judgeWithoutLostValues(
            int node, Map<String, String> lostValues, BrokerSettings inUse, ClusterState state) {
        return StartVerdict.ofStart(
                context,
                roll,
                state,
                new StartVerdict.Start(
                        node,
                        Changes.settingsAfter(Changes.unchecked(lostValues, Set.of()), inUse),
                        FileValues.loadedBy(inUse).asNextStart()));
    }

    private static BrokerSettings withoutDynamicValues(BrokerSettings settings, Collection<String> keys) {
        return StartSettings.withoutValuesAt(
                StartSettings.withoutValuesAt(settings, Source.DYNAMIC_BROKER, keys),
                Source.DYNAMIC_CLUSTER_DEFAULT,
                keys);
    }

    private static String describeCorrection(Map<String, String> lostValues) {
        List<String> lines = lostValues.entrySet().stream()
                .map(value -> value.getKey() + "=" + value.getValue())
                .toList();
        return "put " + Text.and(lines) + " into its file";
    }

    private void forgetLostValues(int node) {
        RecordedSettings lost = RecordedSettings.lostDynamicValues(context.journal(), roll, node);
        if (lost.isOpen()) {
            lost.close();
        }
    }

    /** Reads the keys that the broker ignores, and waits out a transient failure. A denied or unsupported read is returned as a gap. */
    private Observed<List<String>> readIgnoredKeys(int node) {
        Observed<List<String>> observed = context.gateway().ignoredDefaults(node);
        return observed.gaps().stream()
                        .allMatch(gap ->
                                gap.category() == Gap.Category.DENIED || gap.category() == Gap.Category.UNSUPPORTED)
                ? observed
                : Observed.present(new RequiredReads(context)
                        .read(
                                "the configs of broker " + node,
                                () -> context.gateway().ignoredDefaults(node)));
    }

    private String recordedIgnoredKeys(NodeStep step) {
        return context.journal()
                .intent(JournalKey.ignoredDefaults(roll.purpose(), step.nodeId()))
                .orElse(Map.of())
                .getOrDefault("keys", "");
    }
}
