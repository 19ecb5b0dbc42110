// SPDX-License-Identifier: Apache-2.0
package io.quorate.internal.planning;

import io.quorate.cluster.Claim;
import io.quorate.cluster.ClusterState;
import io.quorate.cluster.Gap;
import io.quorate.internal.text.Text;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Words the warning that a plan's run will be held up by claims, with which tools reserve the nodes that they work on. The planners of
 * reassignments, durability changes and upgrades call it, so that the operator learns of the obstacle before starting the run.
 */
public final class ClaimWarning {
    private ClaimWarning() {}

    /**
     * Returns a warning that names the blocking claims or, if none was found, says that the claims could not be read. Empty if neither is
     * so.
     *
     * @param blocksRun whether a claim on nodes or on the cluster blocks the run; claims on a role are never counted
     * @param consequence what the run does about a blocking claim, as the start of a sentence, such as "The run is refused"
     */
    public static Optional<String> describeClaimObstacle(
            ClusterState state, Predicate<Claim> blocksRun, String consequence) {
        List<Claim> blockingClaims = state.claims().orElse(List.of()).stream()
                .filter(claim -> claim.role().isEmpty() && blocksRun.test(claim))
                .toList();
        if (!blockingClaims.isEmpty()) {
            return Optional.of(consequence + " while " + Text.clauses(blockingClaims, 3)
                    + ". Wait for that work, or break the claim with Claims.breakClaim.");
        }
        // Warn of unreadable claims only if the claims were asked for and the topics could be read.
        return state.claims().gaps().stream()
                .filter(gap -> gap.category() != Gap.Category.NOT_ASKED
                        && state.topics().value().isPresent())
                .findFirst()
                .map(gap -> "The run cannot proceed while claims are unreadable: "
                        + Text.withoutPeriod(gap.cause())
                        + ". To repair an outage regardless, use quorate.withClaims(Claims::ignoringUnreadable).");
    }
}
