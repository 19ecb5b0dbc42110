// SPDX-License-Identifier: Apache-2.0
package io.quorate.upgrade.execute;

import io.quorate.claim.ClaimException;
import io.quorate.claim.Claims;
import io.quorate.claim.HeldClaim;
import io.quorate.cluster.Claim;
import io.quorate.problem.Problem;
import io.quorate.problem.Reason;
import io.quorate.problem.Subject;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The claim of another tool on nodes of a simulated cluster. It conflicts with those of a run as {@link Claims.Work} describes. */
final class SimulatedClaims {
    final Set<Integer> nodesOfOtherTool = new TreeSet<>();

    HeldClaim take(Claims.Work work, Set<Integer> nodes) {
        boolean conflicts = switch (work) {
            case STOP -> true;
            case CHANGE, START -> nodes.isEmpty() || !Collections.disjoint(nodes, nodesOfOtherTool);
            case RECOVER -> false;
        };
        if (conflicts && !nodesOfOtherTool.isEmpty()) {
            throw refusal();
        }
        return HeldClaim.none();
    }

    private ClaimException refusal() {
        try {
            var constructor =
                    ClaimException.class.getDeclaredConstructor(String.class, List.class, List.class, Optional.class);
            constructor.setAccessible(true);
            String message = "Could not claim the nodes: the storage team holds " + nodesOfOtherTool + ".";
            return constructor.newInstance(
                    message,
                    List.of(Reason.of(Problem.Kind.CONFLICT, new Subject.Cluster(), message)),
                    List.of(Claim.on(nodesOfOtherTool, "storage team", "new disks", Instant.MAX)),
                    Optional.empty());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The constructor of ClaimException has changed.", e);
        }
    }
}
