// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.migration;

import io.quorate.cluster.Gap;
import io.quorate.observe.ClusterObservationException;
import io.quorate.problem.Problem;
import io.quorate.upgrade.internal.roll.ServerLog;
import io.quorate.upgrade.internal.run.JournalKey;
import io.quorate.upgrade.internal.run.RunContext;
import io.quorate.upgrade.internal.run.RunStoppedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Watches the KRaft quorum take over from the ZooKeeper controller, and recognizes a takeover that has failed. The run asks it while a
 * broker rejoins in migration mode, before the first restart in KRaft mode, and at the beginning of a start or a rollback.
 *
 * <p>From the quorum's claim of {@code /controller} until its first call to the brokers, the brokers have no controller, and report old or
 * empty metadata. A slow copy looks the same as a failed call, so only a controller's log can tell them apart. Without this class, the run
 * would wait for its timeout during an outage, and then blame another cause.
 */
record Takeover(RunContext context, MigrationScope scope, ControllerFailback failback) {

    /** Kafka 3.9 logs these errors if it cannot build its client, cannot log in, or is not authorized. */
    private static final Pattern FAILED_CALL = Pattern.compile(
            "SendRPCsToBrokersEvent|targetBrokerId=.*failed authentication|Received error CLUSTER_AUTHORIZATION_FAILED");

    private static final String REMEDY = "correct the request's controller settings for the inter-broker listener,"
            + " plan again and call start, which restarts the controllers, or call rollBack. Both accept a plan whose"
            + " checks fail because of the outage";

    /**
     * Describes what the brokers are waiting for. Empty if they reach a controller, or if the quorum has not taken over. Records the
     * beginning and the end of the wait in the journal. Ends the run if a controller logs that it cannot call the brokers, because waiting
     * cannot help then.
     */
    Optional<String> pollAndDescribeWait() {
        if (brokersReachAController()) {
            if (isPending()) {
                context.journal().recordResult(JournalKey.TAKEOVER);
            }
            return Optional.empty();
        }
        if (!failback.isQuorumInCharge()) {
            return Optional.empty();
        }
        recordPending();
        findLoggedError(FAILED_CALL).ifPresent(error -> {
            throw RunStoppedException.blocked(
                    Problem.Kind.FAILED,
                    List.of(
                            "The controllers have taken over, but cannot call the brokers. This is an outage: no leader can"
                                    + " change, and new producers may be unable to write.",
                            "The log of " + error + ".",
                            "Do not restart any broker. To end the outage, " + REMEDY + "."));
        });
        return Optional.of("the controllers have taken over, but the brokers have not heard from them"
                + findLoggedError(Pattern.compile(".+"))
                        .map(error -> " (the log of " + error + ")")
                        .orElse("")
                + ". The copy of a large cluster can take minutes. If the controllers log that they cannot call the brokers, "
                + REMEDY);
    }

    void awaitFirstCallToBrokers() {
        context.await(
                "the controllers to call the brokers",
                context.settings().gateTimeout(),
                () -> pollAndDescribeWait().stream().toList());
    }

    /**
     * Whether the quorum is in charge and the brokers reach no controller, after the journal or a controller's log has shown trouble with
     * the takeover.
     */
    boolean isStuck() {
        return (isPending() || findLoggedError(FAILED_CALL).isPresent())
                && failback.isQuorumInCharge()
                && !brokersReachAController();
    }

    /**
     * Records that the brokers are waiting. The record outlasts the error in a controller's log, which a restart of the controllers clears.
     */
    void recordPending() {
        if (!isPending()) {
            context.journal().recordIntent(JournalKey.TAKEOVER, Map.of());
        }
    }

    /** Whether this run has ever found the brokers waiting for the quorum, even if that wait is over. */
    boolean wasDelayed() {
        return context.journal().hasIntent(JournalKey.TAKEOVER);
    }

    private boolean isPending() {
        return wasDelayed() && !context.journal().hasResult(JournalKey.TAKEOVER);
    }

    /** Tests the connection with a read of the reassignments, because only the active controller can list them. */
    private boolean brokersReachAController() {
        try {
            return context.gateway().observe().reassignments().gaps().stream()
                    .noneMatch(
                            gap -> gap.category() == Gap.Category.UNREACHABLE || gap.category() == Gap.Category.FAILED);
        } catch (ClusterObservationException e) {
            return e.gap().category() == Gap.Category.DENIED; // The run's other reads report a denial.
        }
    }

    /** The last matching error in the log of the first running controller that has one. */
    private Optional<String> findLoggedError(Pattern message) {
        return scope.controllers().stream()
                .filter(node -> context.status(node).isRunning())
                .flatMap(node -> ServerLog.lastError(context.lifecycle(), node, message)
                        .map(error -> "controller " + node + " says: " + error)
                        .stream())
                .findFirst();
    }
}
