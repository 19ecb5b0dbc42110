// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import io.quorate.cluster.Observed;
import io.quorate.problem.Problem;
import io.quorate.upgrade.lifecycle.FencedException;
import io.quorate.upgrade.lifecycle.LifecycleException;
import io.quorate.upgrade.lifecycle.NodeStatus;
import io.quorate.upgrade.version.DetectedVersion;
import io.quorate.upgrade.version.KafkaVersion;
import io.quorate.upgrade.version.ReleaseLine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Tells the lifecycle which releases the run has found, where the lifecycle knows none or Kafka contradicts it. An upgrade does so before
 * it rolls or rolls back, and whenever it checks a node's release. It is public only for other packages of Quorate.
 */
public record FoundReleases(RunContext context) {
    /** Before the roll of an upgrade. The plan's releases are trusted only until a node is updated, because pods share a template. */
    public void recordBeforeUpgrade() {
        recordReleases(List.copyOf(context.plan().nodeIds()), !hasUpdatedAnyNode());
    }

    /**
     * Before a rollback, so that it leaves alone what the run has not changed. If the run was never started, the nodes may have been
     * upgraded by hand, so the plan's releases are not trusted.
     */
    public void recordBeforeRollback() {
        recordReleases(
                context.plan().nodeIds().stream()
                        .filter(node -> !context.journal().mayBeUpdated(node))
                        .toList(),
                context.journal().wasStarted() || hasUpdatedAnyNode());
    }

    /** At the start of a rollback. It does not ask Kafka, because the cluster may respond only after the first node is rolled back. */
    public void recordPreviousRelease(KafkaVersion previous) {
        for (int node : context.plan().nodeIds()) {
            blockOnFailure(() -> RunContext.readIfLifecycleHasNode(() -> {
                context.lifecycle().recordPreviousRelease(context.journal().fence(), node, previous);
                return node;
            }));
        }
    }

    /** Records the minor release that Kafka reports, if the lifecycle reports another. */
    public void recordIfContradicted(DetectedVersion detected) {
        if (detected.line().isPresent() && contradicts(detected, context.status(detected.nodeId()))) {
            record(detected);
        }
    }

    /** Returns what Kafka reports for the nodes. A cluster that does not respond gives an empty map, because it may need its rollback. */
    public Map<Integer, DetectedVersion> tryDetect(Set<Integer> nodes) {
        return nodes.isEmpty()
                ? Map.of()
                : RequiredReads.tryOnce(() -> Observed.present(context.gateway().versions(nodes)))
                        .orElse(Map.of());
    }

    private void recordReleases(List<Integer> nodes, boolean isPlanTrusted) {
        if (context.plan().request().target().isEmpty()) {
            return;
        }
        Map<Integer, NodeStatus> doubtful = new TreeMap<>();
        for (int node : nodes) {
            NodeStatus status = context.status(node);
            boolean isAsPlanned = status.version().isPresent()
                    && status.version().equals(planned(node).flatMap(DetectedVersion::exact));
            if (!isAsPlanned && (status.isRunning() || status.isStopped())) {
                doubtful.put(node, status);
            }
        }
        Map<Integer, DetectedVersion> detected = tryDetect(doubtful.values().stream()
                .filter(NodeStatus::isRunning)
                .map(NodeStatus::nodeId)
                .collect(Collectors.toSet()));
        doubtful.forEach((node, status) -> {
            Optional<DetectedVersion> reported = Optional.ofNullable(detected.get(node))
                    .filter(found -> found.line().isPresent());
            boolean isContradicted =
                    reported.map(found -> contradicts(found, status)).orElseGet(() -> isOutsidePlan(status));
            if (status.version().isEmpty() || isContradicted) {
                // A node that reports another minor release than the target's was not upgraded by hand.
                boolean isNotUpgraded =
                        reported.filter(now -> !now.line().equals(targetLine())).isPresent();
                planned(node)
                        .filter(found ->
                                (isPlanTrusted || isNotUpgraded) && found.line().isPresent())
                        .filter(found ->
                                reported.stream().allMatch(now -> now.line().equals(found.line())))
                        .or(() -> reported)
                        .ifPresent(this::record);
            }
        });
    }

    /** Whether the lifecycle reports neither the planned minor release nor the target's. A run cannot ask every controller itself. */
    private boolean isOutsidePlan(NodeStatus status) {
        Optional<ReleaseLine> line = status.version().map(KafkaVersion::line);
        return !line.equals(planned(status.nodeId()).flatMap(DetectedVersion::line)) && !line.equals(targetLine());
    }

    private Optional<ReleaseLine> targetLine() {
        return context.plan().request().target().map(KafkaVersion::line);
    }

    private Optional<DetectedVersion> planned(int node) {
        return Optional.ofNullable(context.plan().versions().get(node));
    }

    private boolean hasUpdatedAnyNode() {
        return context.plan().nodeIds().stream().anyMatch(context.journal()::mayBeUpdated);
    }

    private static boolean contradicts(DetectedVersion detected, NodeStatus status) {
        return status.isRunning()
                && status.version().isPresent()
                && !status.version().map(KafkaVersion::line).equals(detected.line());
    }

    private void record(DetectedVersion found) {
        blockOnFailure(() -> context.lifecycle().recordRelease(context.journal().fence(), found));
    }

    private static void blockOnFailure(Runnable call) {
        try {
            call.run();
        } catch (FencedException e) {
            throw e;
        } catch (LifecycleException e) {
            throw RunStoppedException.blocked(Problem.Kind.FAILED, String.valueOf(e.getMessage()));
        }
    }
}
