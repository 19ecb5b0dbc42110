// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.internal.run;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.quorate.claim.ClaimException;
import io.quorate.claim.Claims;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.Gap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes the claims by which a run and other tools keep out of each other's way. Without them, two tools could each find it safe to stop a
 * different broker at the same time.
 *
 * <p>The run holds a claim only while it works on nodes, from before their stop to their last check, or changes a feature level. It holds
 * none while it waits at the gate, so that another tool can repair what it is waiting for.
 */
public record RunClaims(RunContext context) {
    /** Does work that no other claim may hold up, such as starting a node that the run has left down. The claim only announces the work. */
    public void runWithRecoveryClaim(Set<Integer> nodes, Runnable work) {
        HeldClaim claim = takeClaim(Claims.Work.RECOVER, nodes);
        try (claim) {
            work.run();
        }
    }

    /**
     * Like {@link #runWithRecoveryClaim}, but the work does not get the nodes that are down and that another tool has claimed, which may have
     * stopped them on purpose. Only a node that the run itself has left down is exempt from claims. Returns the nodes that were left out.
     */
    @CanIgnoreReturnValue
    public Set<Integer> recoverUnclaimedNodes(Set<Integer> nodes, Consumer<Set<Integer>> work) {
        Set<Integer> exempt = new TreeSet<>();
        Set<Integer> leftOut = new TreeSet<>();
        List<HeldClaim> claims = new ArrayList<>();
        try {
            for (int node : nodes) {
                if (context.journal().node(node).mayBeLeftDown()
                        || !context.status(node).isStopped()) {
                    exempt.add(node);
                    continue;
                }
                try {
                    claims.add(takeClaim(Claims.Work.START, Set.of(node)));
                } catch (ClaimException _) {
                    leftOut.add(node);
                }
            }
            if (!exempt.isEmpty()) {
                claims.add(takeClaim(Claims.Work.RECOVER, exempt));
            }
            Set<Integer> unclaimed = new TreeSet<>(nodes);
            unclaimed.removeAll(leftOut);
            if (!unclaimed.isEmpty()) {
                work.accept(unclaimed);
            }
            return leftOut;
        } finally {
            claims.forEach(HeldClaim::close);
        }
    }

    /** Waits until one of the nodes may be started, as far as claims go. Ends the run after the gate timeout. */
    public void awaitEndOfAnyClaim(Set<Integer> nodes) {
        awaitClaim(() -> takeFirstFreeClaim(List.copyOf(nodes))).close();
    }

    private HeldClaim takeFirstFreeClaim(List<Integer> nodes) {
        try {
            return takeClaim(Claims.Work.START, Set.of(nodes.getFirst()));
        } catch (ClaimException e) {
            if (nodes.size() == 1) {
                throw e;
            }
            return takeFirstFreeClaim(nodes.subList(1, nodes.size()));
        }
    }

    /**
     * Claims the nodes of a wave before their stop. If that fails at first, waits until it would succeed and returns empty, without a
     * claim: the gate's decision is out of date by then, so the caller must decide again.
     */
    public Optional<HeldClaim> claimForRestart(Set<Integer> nodes) {
        return takeNowOrWaitUntilFree(() -> {
            try {
                return takeClaim(Claims.Work.STOP, nodes);
            } catch (ClaimException e) {
                // A claim to stop conflicts with claims on any node. Nodes that are down already only need a claim to
                // start, which conflicts only with claims on the same nodes.
                if (nodes.stream().allMatch(node -> context.status(node).isStopped())) {
                    return takeClaim(Claims.Work.START, nodes);
                }
                throw e;
            }
        });
    }

    /** Returns the claim if the first attempt gets it. Otherwise waits until it can be taken, releases it again, and returns empty. */
    private Optional<HeldClaim> takeNowOrWaitUntilFree(Supplier<HeldClaim> attempt) {
        try {
            return Optional.of(attempt.get());
        } catch (ClaimException _) {
            awaitClaim(attempt).close();
            return Optional.empty();
        }
    }

    /** Runs the checks, claims the whole cluster, and makes the change. After each wait for the claim, the checks are repeated. */
    public void changeClusterWithClaim(Runnable checks, Runnable change) {
        Optional<HeldClaim> claimed = Optional.empty();
        while (claimed.isEmpty()) {
            checks.run();
            claimed = takeNowOrWaitUntilFree(() -> takeClaim(Claims.Work.CHANGE, Set.of()));
        }
        try (HeldClaim claim = claimed.get()) {
            requireHeld(claim);
            change.run();
        }
    }

    /** Ends the run if the claim was lost. Never call it between the stop and the start of a node, which would stay down. */
    public static void requireHeld(HeldClaim claim) {
        try {
            claim.requireHeld();
        } catch (ClaimException e) {
            throw blockedBy(e);
        }
    }

    /** Repeats the attempt until it gets the claim. Ends the run after the gate timeout, or at once if waiting cannot help. */
    private HeldClaim awaitClaim(Supplier<HeldClaim> attempt) {
        List<HeldClaim> taken = new ArrayList<>();
        context.awaitResolved("a claim", context.settings().gateTimeout(), () -> {
            try {
                taken.add(attempt.get());
                return List.of();
            } catch (ClaimException e) {
                // Another holder may finish, and a failed read of the claims may be transient.
                boolean isWorthWaiting = !e.rivals().isEmpty()
                        || e.gap()
                                .filter(gap -> gap.category() != Gap.Category.DENIED
                                        && gap.category() != Gap.Category.UNSUPPORTED)
                                .isPresent();
                if (!isWorthWaiting) {
                    throw blockedBy(e);
                }
                return List.of(RunProblems.decisive(e.problems())
                        .withMessage(String.valueOf(e.getMessage()).replaceFirst("\\.$", "")));
            }
        });
        return taken.getFirst();
    }

    private HeldClaim takeClaim(Claims.Work work, Set<Integer> nodes) {
        String purpose = context.plan()
                .request()
                .target()
                .map(release -> "upgrade to " + release)
                .orElse("rolling restart");
        return context.gateway()
                .claim(work, nodes, purpose + ", run " + context.journal().runId());
    }

    private static RunStoppedException blockedBy(ClaimException e) {
        return RunStoppedException.blockedBy(
                RunProblems.decisive(e.problems()),
                List.of(String.valueOf(e.getMessage()), "Repeat the call to continue."));
    }
}
