// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.cluster.Observed;
import io.quorate.internal.BrokerSettings;
import io.quorate.internal.IgnoredDefaults;
import io.quorate.internal.text.Text;
import io.quorate.upgrade.internal.run.NodeUpdate;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.UpgradeSurvey;
import io.quorate.upgrade.plan.internal.KraftStart;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.Era;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Stops a roll at the first broker that has lost dynamic configs in its restart: the cluster's defaults, or its own. A migration also stops
 * before a {@link KraftStart} that would lose records or listeners. Its rollback only warns.
 */
record ClusterDefaultsCheck(RunContext context, Roll roll) {
    /** How long a change of the defaults may take to reach a broker. */
    private static final Duration PROPAGATION = Duration.ofSeconds(10);

    /** Journals what the broker lacks already. A second attempt keeps the record of the first, which may have caused the loss. */
    void beforeStop(NodeStep step) {
        if (roll.purpose() == Roll.Purpose.KRAFT_MODE
                && context.status(step.nodeId()).isRunning()) {
            requireSafeKraftStart(step.nodeId());
        }
        RunJournal journal = context.journal();
        boolean isRepeated =
                journal.interrupted().contains(step.nodeId()) && journal.isIntended(Action.SWAP, key(step));
        if (step.role().isBroker()
                && !isRepeated
                && context.status(step.nodeId()).isRunning()) {
            String keys = String.join(
                    ",", context.gateway().ignoredDefaults(step.nodeId()).orElse(List.of()));
            if (!keys.equals(recorded(step))) {
                journal.intend(Action.IGNORED_DEFAULTS, key(step), Map.of("keys", keys));
            }
        }
    }

    /** Dynamic configs may have changed since the plan, and a resumed run has not passed one. An offline broker is not held up. */
    private void requireSafeKraftStart(int node) {
        Map<Integer, BrokerSettings> brokers =
                new RequiredReads(context).read("the configs of the brokers", context.gateway()::brokerSettings);
        if (!brokers.containsKey(node)) {
            return;
        }
        List<PreflightFinding> found =
                new KraftStart(brokers, context.plan().request().overrides()).findings(this::withRecords);
        if (found.stream().anyMatch(PreflightFinding::blocks)) {
            List<String> reasons = new ArrayList<>();
            found.forEach(finding -> reasons.add(finding.describe()));
            reasons.add("Broker " + node
                    + " was not restarted in KRaft mode. Fix this and repeat the call, or call rollBack.");
            throw new RunStoppedException(Outcome.BLOCKED, reasons);
        }
    }

    private UpgradeSurvey withRecords() {
        ClusterState state = new RequiredReads(context).state("the topics", seen -> List.of(seen.topics()));
        return UpgradeSurvey.builder(state, Era.KRAFT)
                .oldestRecords(Observed.present(context.gateway()
                        .oldestRecords(state.topics().orElse(Map.of()).values())))
                .build();
    }

    void afterStart(NodeStep step) {
        if (!step.role().isBroker()) {
            return;
        }
        int node = step.nodeId();
        List<String> before = List.of(recorded(step).split(",", -1));
        Observed<List<String>> ignored = context.poller()
                .timeout(PROPAGATION)
                .until("the cluster's defaults", () -> read(node), seen -> before.containsAll(seen.orElse(List.of())))
                .last();
        ignored.gaps().forEach(gap -> context.tracker()
                .warn("Could not check whether broker " + node + " uses its dynamic configs: " + gap.describe() + "."));
        List<String> keys = ignored.orElse(List.of());
        if (keys.isEmpty()) {
            return;
        }
        String text = "After its restart, broker " + node + " does not use the dynamic "
                + Text.plural(keys.size(), "value", "values") + " of " + Text.list(keys) + ": " + IgnoredDefaults.REMEDY
                + ".";
        if (!before.containsAll(keys) && !NodeUpdate.leavesKraft(roll)) {
            throw FailedRestart.CHECK_AGAIN.end(
                    context,
                    roll,
                    step,
                    "lacks dynamic configs",
                    List.of(
                            text,
                            "No further nodes were restarted. Fix this at once, because the broker applies the values of its file meanwhile. Then repeat the call."));
        }
        context.tracker().warn(text);
    }

    /** Waits out a transient failure. A missing permission only leaves a gap. */
    private Observed<List<String>> read(int node) {
        Observed<List<String>> seen = context.gateway().ignoredDefaults(node);
        return seen.gaps().stream().allMatch(gap -> gap.kind() == Gap.Kind.DENIED || gap.kind() == Gap.Kind.UNSUPPORTED)
                ? seen
                : Observed.present(
                        new RequiredReads(context).read("the configs of broker " + node, () -> context.gateway()
                                .ignoredDefaults(node)));
    }

    private String recorded(NodeStep step) {
        return context.journal()
                .intent(Action.IGNORED_DEFAULTS, key(step))
                .orElse(Map.of())
                .getOrDefault("keys", "");
    }

    private String key(NodeStep step) {
        return RunJournal.restartKey(roll.purpose().name(), step.nodeId());
    }
}
