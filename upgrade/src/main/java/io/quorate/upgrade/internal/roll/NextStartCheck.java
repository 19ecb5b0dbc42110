// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.roll;

import io.quorate.cluster.Observed;
import io.quorate.internal.InheritedConfigs;
import io.quorate.internal.admin.AdminErrors;
import io.quorate.upgrade.internal.run.HostWait;
import io.quorate.upgrade.internal.run.RequiredReads;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.lifecycle.ConfigChange;
import io.quorate.upgrade.lifecycle.NextStart;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.plan.NodeStep;
import io.quorate.upgrade.plan.PreflightFinding;
import io.quorate.upgrade.plan.Roll;
import io.quorate.upgrade.plan.internal.Changes;
import io.quorate.upgrade.plan.internal.PendingEdits;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import io.quorate.upgrade.version.KafkaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/**
 * Judges what a node starts with beside the run's own change: before its stop, as far as the lifecycle can read that, and after its start,
 * from what the broker reports. A node that is down is never held up.
 */
record NextStartCheck(RunContext context, Roll roll) {

    private static final String START_ID = "startId";
    private static final String UNREADABLE = "unreadable";
    private static final String RELEASE = "release";

    void beforeStop(NodeStep step) {
        int node = step.nodeId();
        NodeStatus status = context.status(node);
        if (!status.isRunning()) {
            return;
        }
        Map<String, Optional<String>> expected = new TreeMap<>(step.role().isBroker() ? loaded(node) : Map.of());
        NextStart next =
                context.lifecycle().nextStart(node, PendingEdits.KEYS).value().orElse(null);
        if (next != null) {
            ConfigChange own = context.update().ownChange(context, node, roll);
            ConfigChange edit = PendingEdits.between(expected, next, own);
            if (context.update().restores(roll) && roll.purpose() != Roll.Purpose.BACK) {
                // The rollback of a migration replaces the whole file.
                own = Changes.merge(edit, own);
                edit = ConfigChange.NONE;
            }
            NextStart running = expected.isEmpty() ? next : PendingEdits.startWith(expected);
            boolean losesStorage = Stream.concat(
                            PendingEdits.logDirs(running).stream(), PendingEdits.metadataDir(running).stream())
                    .anyMatch(next::isEphemeral);
            boolean changesRelease = roll.version().isEmpty()
                    && next.release().isPresent()
                    && !next.release().equals(status.version());
            if (!edit.isEmpty() || losesStorage || changesRelease) {
                requireSafeStop(status, own, next);
            }
            edit.set().forEach((key, value) -> expected.put(key, Optional.of(value)));
            edit.unset().forEach(key -> expected.put(key, Optional.empty()));
        }
        record(status, expected);
    }

    private void requireSafeStop(NodeStatus status, ConfigChange own, NextStart next) {
        int node = status.nodeId();
        boolean isRollback = context.update().restores(roll);
        StartVerdict verdict = StartVerdict.beforeStop(context, roll, node, own, next);
        String seen = verdict.finding().map(PreflightFinding::describe).orElse("");
        if (!(isRollback ? verdict.isAcceptedUnseenBy(context.plan()) : verdict.isAcceptedBy(context.plan()))) {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    List.of(
                            "Node " + node + " was not stopped, because its restart would lose records.",
                            verdict.describeLosses(verdict.remedy()),
                            seen,
                            "Then repeat the call. An override needs a new plan of the same request, which continues this run."));
        }
        if (verdict.finding().filter(PreflightFinding::blocks).isEmpty()) {
            if (!PendingEdits.areFoundIn(context.plan().preflight()) && !seen.isEmpty()) {
                context.tracker().warn(seen);
            }
        } else if (isRollback && status.version().isPresent()) {
            context.journal()
                    .intend(
                            Action.KEEP_RELEASE,
                            String.valueOf(node),
                            Map.of(RELEASE, status.version().get().toString()));
            context.tracker()
                    .warn("The rollback installs " + status.version().get() + " on node " + node + " again: " + seen);
        } else {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    List.of(
                            "Node " + node + " was not stopped, because it could not start again.",
                            seen,
                            "Then repeat the call."));
        }
    }

    /** Part of a node's update, because a lifecycle may install only on a stopped node. */
    void keepRelease(int node) {
        context.journal()
                .intent(Action.KEEP_RELEASE, String.valueOf(node))
                .filter(any -> context.update().restores(roll))
                .map(values -> values.get(RELEASE))
                .map(KafkaVersion::of)
                .ifPresent(release -> new HostWait(context, node).update(() -> context.lifecycle()
                        .install(context.journal().fence(), node, release)));
    }

    /** Keeps an open record of an earlier process, because the present one may run with the edit that it is to reveal. */
    private void record(NodeStatus status, Map<String, Optional<String>> expected) {
        String startId = status.startId().orElse("");
        if (expected.isEmpty()
                || recorded(status.nodeId())
                        .filter(open -> !startId.equals(open.get(START_ID)))
                        .isPresent()) {
            return;
        }
        record(status.nodeId(), startId, expected);
    }

    private void record(int node, String startId, Map<String, Optional<String>> expected) {
        NextStart start = PendingEdits.startWith(expected);
        Map<String, String> values = new TreeMap<>(start.settings());
        values.put(UNREADABLE, String.join(",", start.unreadable().keySet()));
        values.put(START_ID, startId);
        context.journal().intend(Action.EXPECTED_SETTINGS, String.valueOf(node), values);
    }

    private Optional<Map<String, String>> recorded(int node) {
        return context.journal()
                .intent(Action.EXPECTED_SETTINGS, String.valueOf(node))
                .filter(any -> !context.journal().isDone(Action.EXPECTED_SETTINGS, String.valueOf(node)));
    }

    /** Comes before the broker gets its leaders back, because followers delete what their leader has deleted. */
    void afterStart(NodeStep step) {
        int node = step.nodeId();
        Map<String, Optional<String>> loaded = step.role().isBroker() ? loaded(node) : Map.of();
        if (loaded.isEmpty() && step.role().isBroker()) {
            context.tracker()
                    .note("Not verified which settings broker " + node
                            + " started with, because its configs could not be read");
        }
        if (loaded.isEmpty() || context.journal().isDone(Action.EXPECTED_SETTINGS, String.valueOf(node))) {
            return;
        }
        Optional<Map<String, String>> recorded = recorded(node);
        Map<String, Optional<String>> expected =
                recorded.map(NextStartCheck::parse).orElseGet(() -> ofOtherBrokers(node));
        ConfigChange own = context.update().ownChange(context, node, roll);
        NextStart started = PendingEdits.startWith(loaded);
        ConfigChange edit = PendingEdits.between(expected, started, own);
        if (!edit.isEmpty()) {
            String seen = "Broker " + node + " started with settings that "
                    + (recorded.isPresent() ? "the plan could not see" : "the other brokers do not have") + " ("
                    + edit.describe() + ").";
            ConfigChange back = PendingEdits.between(loaded, PendingEdits.startWith(expected), own);
            StartVerdict verdict = StartVerdict.afterStart(context, roll, node, back, started);
            if (!verdict.isAcceptedUnseenBy(context.plan())) {
                record(node, "", expected);
                throw stop(node, seen, verdict);
            }
            recorded.ifPresent(any -> context.tracker().warn(seen + " A rollback does not undo them."));
        }
        context.journal().done(Action.EXPECTED_SETTINGS, String.valueOf(node), Map.of());
    }

    private RunStoppedException stop(int node, String seen, StartVerdict verdict) {
        context.tracker().failed(node, "started with settings that delete records");
        // So that a repeated call restarts this process, with the corrected file.
        new NodeRestart(context, roll, node).intend();
        return new RunStoppedException(
                Outcome.BLOCKED,
                List.of(
                        seen + " It was not given its leaders back, and no further nodes were restarted.",
                        verdict.describeLosses(
                                "Stop this broker at once: it may have deleted these records already, and the other replicas delete them too"
                                        + " when it becomes their leader, which Kafka arranges within minutes. Correct its configuration. For each partition of these topics that has"
                                        + " a leader elsewhere, delete the directory on this broker, so that it is copied again. Then repeat the call."),
                        "To accept the loss, set the new value on these topics, or plan again with override(PreflightCheck.DATA_LOSS, reason)."));
    }

    private static Map<String, Optional<String>> parse(Map<String, String> recorded) {
        Map<String, Optional<String>> values = new TreeMap<>();
        PendingEdits.KEYS.forEach(key -> values.put(key, Optional.ofNullable(recorded.get(key))));
        List.of(recorded.getOrDefault(UNREADABLE, "").split(",", -1)).forEach(values::remove);
        return values;
    }

    /** A broker that was down is expected to have the topic defaults that all others share. */
    private Map<String, Optional<String>> ofOtherBrokers(int node) {
        return RequiredReads.attempt(context.gateway()::brokerSettings).orElse(Map.of()).entrySet().stream()
                .filter(other -> other.getKey() != node)
                .map(other -> PendingEdits.loaded(other.getValue(), InheritedConfigs.brokerKeys()))
                .reduce((shared, other) -> {
                    shared.entrySet().retainAll(other.entrySet());
                    return shared;
                })
                .orElse(Map.of());
    }

    private Map<String, Optional<String>> loaded(int node) {
        return loaded(context, node, PendingEdits.KEYS);
    }

    /** Empty for a broker that refuses this client or is out of the cluster, because its restart may be its repair. */
    static Map<String, Optional<String>> loaded(RunContext context, int node, Set<String> keys) {
        return new RequiredReads(context).read("the configs of broker " + node, () -> {
            try {
                return Observed.present(context.gateway().staticSettings(node, keys));
            } catch (KafkaException e) {
                return AdminErrors.isTransient(e) && context.gateway().answers(node, SignsOfLife.PROBE)
                        ? Observed.unavailable(AdminErrors.gap("configs of broker " + node, e))
                        : Observed.present(Map.of());
            }
        });
    }
}
