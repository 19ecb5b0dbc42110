// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.Gap;
import io.quorate.observe.ClusterObservationException;
import io.quorate.upgrade.internal.roll.ServerLog;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunJournal.Action;
import io.quorate.upgrade.internal.run.RunStoppedException;
import io.quorate.upgrade.progress.UpgradeResult.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Watches the controllers take over. From their claim in ZooKeeper until their first call to the brokers, the brokers have no controller and
 * report old or empty metadata. A slow copy looks the same as a failed call, so only a controller's log can tell them apart.
 */
record Takeover(RunContext context, MigrationScope scope, ControllerFailback failback) {
    private static final String KEY = "takeover";

    /** Kafka 3.9 logs these errors if it cannot build its client, cannot log in, or is not authorized. */
    private static final Pattern FAILED_CALL = Pattern.compile(
            "SendRPCsToBrokersEvent|targetBrokerId=.*failed authentication|Received error CLUSTER_AUTHORIZATION_FAILED");

    private static final String REMEDY = "correct the request's controller settings for the inter-broker listener,"
            + " plan again and call start, which restarts the controllers, or call rollBack. Both accept a plan whose"
            + " checks fail because of the outage";

    /** What the brokers are waiting for, if anything. Ends the run if waiting cannot help. */
    Optional<String> missing() {
        if (brokersReachAController()) {
            if (isPending()) {
                context.journal().done(Action.MIGRATION, KEY, Map.of());
            }
            return Optional.empty();
        }
        if (!failback.isQuorumInCharge()) {
            return Optional.empty();
        }
        recordPending();
        logged(FAILED_CALL).ifPresent(error -> {
            throw new RunStoppedException(
                    Outcome.BLOCKED,
                    List.of(
                            "The controllers have taken over, but cannot call the brokers. This is an outage: no leader can"
                                    + " change, and new producers may be unable to write.",
                            "The log of " + error + ".",
                            "Do not restart any broker. To end the outage, " + REMEDY + "."));
        });
        return Optional.of("the controllers have taken over, but the brokers have not heard from them"
                + logged(Pattern.compile(".+"))
                        .map(error -> " (the log of " + error + ")")
                        .orElse("")
                + ". The copy of a large cluster can take minutes. If the controllers log that they cannot call the brokers, "
                + REMEDY);
    }

    void await() {
        context.await("the controllers to call the brokers", context.settings().gateTimeout(), () -> missing().stream()
                .toList());
    }

    /** Whether an earlier call left the brokers without a controller, and they still have none. */
    boolean isStuck() {
        return (isPending() || logged(FAILED_CALL).isPresent())
                && failback.isQuorumInCharge()
                && !brokersReachAController();
    }

    /** Outlasts the error in the log, which a restart of the controllers clears. */
    void recordPending() {
        if (!isPending()) {
            context.journal().intend(Action.MIGRATION, KEY, Map.of());
        }
    }

    boolean wasDelayed() {
        return context.journal().isIntended(Action.MIGRATION, KEY);
    }

    private boolean isPending() {
        return wasDelayed() && !context.journal().isDone(Action.MIGRATION, KEY);
    }

    /** Only the active controller can list reassignments. */
    private boolean brokersReachAController() {
        try {
            return context.gateway().observe().reassignments().gaps().stream()
                    .noneMatch(gap -> gap.kind() == Gap.Kind.UNREACHABLE || gap.kind() == Gap.Kind.FAILED);
        } catch (ClusterObservationException e) {
            return e.gap().kind() == Gap.Kind.DENIED; // The run's other reads report a denial.
        }
    }

    private Optional<String> logged(Pattern message) {
        return scope.controllers().stream()
                .filter(node -> context.status(node).isRunning())
                .flatMap(node -> ServerLog.lastError(context.lifecycle(), node, message)
                        .map(error -> "controller " + node + " says: " + error)
                        .stream())
                .findFirst();
    }
}
