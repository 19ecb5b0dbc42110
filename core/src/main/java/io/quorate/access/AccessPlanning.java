// SPDX-License-Identifier: Apache-2.0
package io.quorate.access;

import io.quorate.topic.Mode;
import io.quorate.topic.Risk;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;

/** Turns drifts into steps, as far as the mode, the consents and the caller's own access go. */
final class AccessPlanning {
    private AccessPlanning() {}

    static AccessChanges plan(AccessReport report, Mode mode, Set<AccessConsent> consents, Caller caller) {
        List<AccessDrift> planned = new ArrayList<>();
        List<AccessChanges.LeftOut> leftOut = new ArrayList<>();
        for (AccessDrift drift : report.violations()) {
            refusal(drift, mode, consents)
                    .ifPresentOrElse(
                            reason -> leftOut.add(new AccessChanges.LeftOut(drift, reason)), () -> planned.add(drift));
        }
        Set<AccessStep> steps;
        LockOut lockOut;
        // A DENY may be left out because it would lock the caller out, and the ALLOWs that then wait may change who is
        // locked out.
        do {
            steps = planned.stream()
                    .flatMap(drift -> drift.steps().stream())
                    .collect(Collectors.toCollection(LinkedHashSet::new));
            lockOut = LockOut.of(report.state(), steps, caller);
            steps.removeAll(lockOut.steps());
        } while (holdBackAllows(new MissingDenies(report, steps), planned, leftOut));
        for (AccessDrift drift : planned) {
            if (!Collections.disjoint(drift.steps(), lockOut.steps())) {
                leftOut.add(new AccessChanges.LeftOut(drift, lockOut.reason()));
            }
        }
        List<AccessStep> ordered = new ArrayList<>(steps);
        // Nobody is without a right for a moment because it is given by another ACL from now on.
        ordered.sort(java.util.Comparator.comparing(AccessStep.RemoveAcl.class::isInstance));
        return new AccessChanges(report.state().clusterId(), ordered, leftOut);
    }

    /** Without its DENY, an ALLOW would permit what neither the cluster nor the file does. Returns whether any was held back. */
    private static boolean holdBackAllows(
            MissingDenies missing, List<AccessDrift> planned, List<AccessChanges.LeftOut> leftOut) {
        return planned.removeIf(drift -> {
            Optional<AclBinding> deny = missing.restricting(drift);
            deny.ifPresent(acl -> leftOut.add(new AccessChanges.LeftOut(
                    drift, "it waits for the DENY ACL that restricts it: " + AclText.of(acl))));
            return deny.isPresent();
        });
    }

    private static Optional<String> refusal(AccessDrift drift, Mode mode, Set<AccessConsent> consents) {
        if (drift.steps().isEmpty()) {
            return Optional.of(drift.remedy());
        }
        Mode needed = neededMode(drift);
        if (mode.compareTo(needed) < 0) {
            return Optional.of("mode " + needed.word() + " would, the mode is " + mode.word());
        }
        if (needed == Mode.RECONCILE && !consents.contains(new AccessConsent(drift.subject(), drift.risk()))) {
            return Optional.of("there is no consent to " + drift.risk() + " for " + drift.subject());
        }
        return Optional.empty();
    }

    private static Mode neededMode(AccessDrift drift) {
        return switch (drift.kind()) {
            case MISSING_RIGHT, MISSING_LIMIT -> Mode.CREATE_MISSING;
            default -> drift.risk() == Risk.SAFE ? Mode.RECONCILE_SAFE : Mode.RECONCILE;
        };
    }
}
